import * as fc from 'fast-check';
import type { CoordinationClusterSpec } from '../../../api/coordination-cluster.ts';
import { fenceAnnotation, RESTART_ANNOTATION } from '../../resources/names.ts';
import type { FakeCluster } from './fake-cluster.ts';

/** For tests: something that can happen to a cluster. */
export type Action = (cluster: FakeCluster) => void;

/** Gives an action the name that fast-check prints for a failing scenario. */
function named(name: string, action: Action): Action {
  return Object.assign(action, { [fc.toStringMethod]: () => name });
}

/** An action on the CoordinationCluster; none where it is deleted. */
function onResource(name: string, action: Action): Action {
  return named(name, (cluster) => {
    if (!cluster.isGone) action(cluster);
  });
}

function edit(change: Partial<CoordinationClusterSpec>): Action {
  return onResource(`edit ${JSON.stringify(change)}`, (cluster) => cluster.edit(change));
}

function editStorage(change: Partial<CoordinationClusterSpec['storage']>): Action {
  return onResource(`edit storage ${JSON.stringify(change)}`, (cluster) => cluster.editStorage(change));
}

function setFence(podName: string, isFenced: boolean): Action {
  return onResource(`${isFenced ? 'fence' : 'unfence'} ${podName}`, (cluster) =>
    cluster.annotate(fenceAnnotation(podName), String(isFenced)),
  );
}

const sixSeconds = named('6 seconds pass', (cluster) => void cluster.run(6));
const oneSecond = named('1 second passes', (cluster) => void cluster.run(1));
const tick = named('1 second passes without an operator', (cluster) => cluster.tick());
const write = named('a client writes', (cluster) => void cluster.write());
const rolloutRestart = named('kubectl rollout restart', (cluster) => cluster.rolloutRestart());
const deleteSecret = named("the Secret and the operator's key are lost", (cluster) => {
  cluster.deleteSecret();
  cluster.operatorKey = cluster.now;
});
const orphanPods = named('kubectl delete statefulset --cascade=orphan', (cluster) => {
  cluster.objects.delete('StatefulSet/test');
});
const requestRestart = onResource('kubectl annotate cc zabkeeper.dev/restarted-at', (cluster) =>
  cluster.annotate(RESTART_ANNOTATION, cluster.now),
);
const enlargeVolumes = onResource('double spec.storage.size', (cluster) => {
  const { size } = cluster.resource.spec.storage;
  cluster.editStorage({ size: `${2 * Number.parseInt(size)}Gi` });
});
const createNamesake = named('a cluster test-observer is created', (cluster) => cluster.createNamesake());
const deleteNamesake = named('the cluster test-observer is deleted', (cluster) => cluster.deleteNamesake());
const deleteCluster = onResource('kubectl delete cc', (cluster) => cluster.delete());

const ordinal = fc.nat({ max: 4 });
const retention = fc.constantFrom('Retain' as const, 'Delete' as const);

/** Any action: time passes, the operator crashes, a person changes something, nodes, pods or disks fail. */
export const randomAction: fc.Arbitrary<Action> = fc.oneof(
  { weight: 6, arbitrary: fc.constantFrom(sixSeconds, oneSecond, write) },
  { weight: 2, arbitrary: fc.constant(tick) },
  {
    weight: 4,
    arbitrary: fc
      .nat({ max: 10 })
      .map((writes) =>
        named(`the operator crashes after ${writes} writes`, (cluster) => void cluster.reconcile(writes)),
      ),
  },
  {
    weight: 2,
    arbitrary: ordinal.map((n) => named(`pod ${n} is killed`, (cluster) => cluster.killPod(`test-${n}`))),
  },
  {
    weight: 4,
    arbitrary: fc
      .tuple(ordinal, fc.boolean())
      .map(([n, isUp]) =>
        isUp
          ? named(`node ${n} starts`, (cluster) => cluster.startNode(n))
          : named(`node ${n} stops`, (cluster) => cluster.stopNode(n)),
      ),
  },
  {
    weight: 3,
    arbitrary: fc
      .tuple(ordinal, fc.boolean())
      .map(([n, isFrozen]) =>
        isFrozen
          ? named(`node ${n} freezes`, (cluster) => cluster.freezeNode(n))
          : named(`node ${n} continues`, (cluster) => cluster.unfreezeNode(n)),
      ),
  },
  { weight: 2, arbitrary: ordinal.map((n) => named(`node ${n} is lost`, (cluster) => cluster.loseNode(n))) },
  {
    weight: 3,
    arbitrary: fc
      .tuple(ordinal, fc.constantFrom<DataLoss>('volume deleted', 'PersistentVolume lost', 'data corrupt'))
      .map(([n, loss]) => named(`member ${n}: ${loss}`, (cluster) => loseDataSafely(cluster, n, loss))),
  },
  {
    weight: 3,
    arbitrary: ordinal.map((n) => named(`disk ${n} is wiped under its pod`, (cluster) => wipeDiskSafely(cluster, n))),
  },
  {
    weight: 3,
    arbitrary: fc.tuple(ordinal, fc.boolean()).map(([n, isUnreachable]) =>
      named(`the operator ${isUnreachable ? 'cannot' : 'can'} reach pod ${n}`, ({ unreachable }) => {
        if (isUnreachable) unreachable.add(`test-${n}`);
        else unreachable.delete(`test-${n}`);
      }),
    ),
  },
  {
    weight: 2,
    arbitrary: fc
      .nat({ max: 2 })
      .map((count) =>
        named(`${count} reconfigurations are lost`, (cluster) => void (cluster.lostReconfigurations = count)),
      ),
  },
  {
    weight: 4,
    arbitrary: fc.oneof(
      fc.constantFrom(1, 3, 5).map((replicas) => edit({ replicas })),
      fc.constantFrom('good:1', 'good:2', 'missing:1', 'crashing:1').map((image) => edit({ image })),
      fc.boolean().map((paused) => edit({ paused })),
      retention.map((whenDeleted) => editStorage({ whenDeleted })),
      retention.map((whenScaled) => editStorage({ whenScaled })),
      fc.nat({ max: 2 }).map((replicas) => edit({ observers: { replicas } })),
    ),
  },
  {
    weight: 3,
    arbitrary: fc.oneof(
      fc.constantFrom(rolloutRestart, requestRestart, deleteSecret, orphanPods, enlargeVolumes),
      fc.tuple(ordinal, fc.boolean()).map(([n, isFenced]) => setFence(`test-${n}`, isFenced)),
      fc.boolean().map((hibernated) => edit({ hibernated })),
      ordinal.map((n) => named(`pod ${n} hangs`, (cluster) => cluster.hang(`test-${n}`))),
    ),
  },
  {
    weight: 2,
    arbitrary: fc
      .constantFrom(2, 4, Infinity)
      .map((max) => named(`a quota allows ${max} pods`, ({ kubernetes }) => void (kubernetes.podsMax = max))),
  },
  { weight: 1, arbitrary: fc.constantFrom(createNamesake, deleteNamesake) },
  { weight: 1, arbitrary: fc.constant(deleteCluster) },
  {
    weight: 3,
    arbitrary: fc.constantFrom(1, 3, 5).map((replicas) =>
      named(`created with ${replicas} replicas`, (cluster) => {
        if (cluster.isGone) cluster.create({ replicas });
      }),
    ),
  },
);

/** All nodes are up, no quota prevents pods, the operator reaches every pod, and no other cluster has a name that this one needs. */
export function repairFaults(cluster: FakeCluster): void {
  for (let n = 0; n < 12; n++) {
    cluster.startNode(n);
    cluster.unfreezeNode(n);
  }
  cluster.kubernetes.podsMax = Infinity;
  cluster.unreachable.clear();
  cluster.deleteNamesake();
}

type DataLoss = 'volume deleted' | 'PersistentVolume lost' | 'data corrupt';

/** Loses the data of one member, if the ensemble can survive that: all others must have every acknowledged write. */
function loseDataSafely(cluster: FakeCluster, n: number, loss: DataLoss): void {
  if (cluster.leader === undefined || !isFullyReplicated(cluster)) return;
  const podName = `test-${n}`;
  if (loss === 'volume deleted') cluster.loseVolume(`data-${podName}`);
  else if (loss === 'PersistentVolume lost') cluster.losePersistentVolume(`data-${podName}`);
  else cluster.corruptData(podName);
}

/** Wipes the disk of one member, if the ensemble can survive that: no other voter may have lost data. Some may be behind or down. */
export function wipeDiskSafely(cluster: FakeCluster, n: number): void {
  const { voters, disks, kubernetes } = cluster;
  const hasData = (id: number): boolean => {
    const claimName = `data-test-${id - 1}`;
    const { lastWrite, configuration } = disks.get(claimName) ?? {};
    return lastWrite !== undefined && configuration !== undefined && kubernetes.isUsable(claimName);
  };
  const others = voters.filter((id) => id !== n + 1);
  if (voters.length >= 3 && others.every(hasData)) cluster.wipeDisk(`test-${n}`);
}

/** Whether each of three or more voters serves and has every acknowledged write. */
function isFullyReplicated({ voters, serving, disks, ensemble }: FakeCluster): boolean {
  const isInSync = (id: number): boolean => {
    const { lastWrite = -1 } = disks.get(`data-test-${id - 1}`) ?? {};
    return lastWrite >= ensemble.acknowledged && serving.includes(`test-${id - 1}`);
  };
  return voters.length >= 3 && voters.every(isInSync);
}
