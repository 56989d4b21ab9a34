import type { Step } from '../plan/model/result.ts';
import type { FakePod } from '../plan/testing/fake-pod.ts';
import { isMeantToServe } from './checkers/no-harm.ts';
import type { Action } from './operations.ts';
import type { SimulatedNode } from './world/node.ts';
import { USERS_SECRET, type World } from './world/world.ts';

function onOneOf<T>(
  candidates: (world: World) => readonly T[],
  act: (one: T, world: World) => string | undefined,
): Action {
  return (world) => {
    const all = candidates(world);
    return all.length === 0 ? undefined : act(world.random.pick(all), world);
  };
}

const nodesInUse = ({ kubernetes, pods }: World): SimulatedNode[] =>
  kubernetes.nodes.filter((node) => [...pods.values()].some((pod) => kubernetes.nodeOf(pod) === node));
const running = ({ kubernetes }: World): string[] => kubernetes.runningServers.map(({ name }) => name);

/** The members that can lose their data while the ensemble keeps its quorum. */
const redundant = (world: World): string[] =>
  world.clientsMayConnect && world.leader !== undefined && world.margin > 0 ? running(world) : [];

/** The machine runs, and is not cordoned. */
export function repairNode(node: SimulatedNode): string {
  [node.diedAtMs, node.isCordoned, node.rejectsPods] = [undefined, false, false];
  return `${node.name} returns`;
}

const killNode = onOneOf(nodesInUse, (node, { kubernetes }) => {
  kubernetes.stop(node);
  return `${node.name} dies`;
});

const killZone = onOneOf(nodesInUse, ({ zone }, { kubernetes }) => {
  for (const node of kubernetes.nodes) if (node.zone === zone) kubernetes.stop(node);
  return `zone ${zone} dies`;
});

const drainNode = onOneOf(nodesInUse, (node, world) => {
  node.isCordoned = true;
  for (const [name, pod] of world.pods) if (pod.spec?.nodeName === node.name) world.killPod(name);
  return `${node.name} is drained`;
});

/** As when a static pod that the scheduler does not see takes the node's memory. */
export const fillNode = onOneOf(nodesInUse, (node, world) => {
  node.rejectsPods = true;
  for (const [name, pod] of world.pods) if (pod.spec?.nodeName === node.name) world.killPod(name);
  return `the kubelet of ${node.name} rejects all pods`;
});

/**
 * Only a new pod shows whether a kubelet admits pods again. So if a pod on another node takes the place of a rejected voter each time,
 * the operator has to keep ending that pod, and comes to rest only when the fault ends.
 */
export function admitFreedVoter(step: Step): Action {
  return (world) => {
    const { kubernetes, pods } = world;
    const full = kubernetes.nodes.find(({ rejectsPods }) => rejectsPods);
    const rival = step.do === 'delete' && step.kind === 'Pod' ? pods.get(step.name) : undefined;
    if (full === undefined || rival?.spec?.nodeName === undefined || rival.spec.nodeName === full.name)
      return undefined;
    const staying = [...pods.values()].filter((pod) => pod !== rival);
    const isFreed = (pod: FakePod): boolean =>
      pod.spec?.nodeName === undefined && kubernetes.nodesFor(pod, staying).includes(full);
    const rejected = staying.filter(
      ({ metadata: { name } }) => kubernetes.rejectedNames.has(name) && world.isVoter(name),
    );
    if (!rejected.some(isFreed)) return undefined;
    full.rejectsPods = false;
    return `the kubelet of ${full.name} admits pods again`;
  };
}

/** A drain that respects the budget evicts a voter after the operator has decided to end another one. */
export function evictBefore(step: Step): Action {
  return (world) => {
    const names = world.budget.healthyPods.map(({ metadata }) => metadata.name);
    if (step.do !== 'delete' || !names.includes(step.name) || world.budget.disruptionsAllowed === 0) return undefined;
    const other = names.find((name) => name !== step.name && world.isVoter(name));
    if (other === undefined || !world.random.chance(0.5)) return undefined;
    world.killPod(other);
    return `${other} is evicted`;
  };
}

/** As a cloud does with a spot instance. */
const deleteNode = onOneOf(nodesInUse, (node, world) => {
  world.deleteNode(node);
  if (world.random.chance(0.5)) return `${node.name} is deleted`;
  world.addNode(node.zone);
  return `${node.name} is replaced by a new node`;
});

const loseData = onOneOf(redundant, (name, world) => {
  const [what, lose] = world.random.pick([
    ['its files are damaged', () => world.corruptData(name)],
    ['its disk is wiped', () => world.wipeDisk(name)],
    ['its PersistentVolume is lost', () => world.losePersistentVolume(`data-${name}`)],
  ] as const);
  lose();
  return `${name}: ${what}`;
});

/** As a careless `kubectl delete pvc`. The data stays for as long as the pod does. */
const deleteClaim = onOneOf(running, (name, world) => {
  if (world.isTakingOver || world.leader === undefined || !isMeantToServe(world)) return undefined;
  world.deleteClaim(`data-${name}`);
  return `kubectl delete pvc data-${name}`;
});

const restartPod = onOneOf(running, (name, world) => {
  world.killPod(name);
  return `${name} restarts`;
});

const hang = onOneOf(redundant, (name, world) => {
  const isVolume = world.random.chance(0.5);
  if (isVolume) world.kubernetes.hangingVolumes.add(world.claims.get(`data-${name}`)?.metadata.uid);
  else world.hang(name);
  return `${name}: its ${isVolume ? 'volume' : 'process'} hangs`;
});

const meddle: Action = (world) => {
  const [what, act] = world.random.pick([
    ['kubectl rollout restart', () => world.rolloutRestart()],
    ['the Secret of the super user is deleted', () => world.deleteSecret()],
    ['a cluster test-observer is created', () => world.createNamesake()],
  ] as const);
  act();
  return what;
};

const cutOffOperator = onOneOf(running, (name, world) => {
  if (world.random.chance(0.5)) world.isOperatorCutOff = true;
  else world.unreachable.add(name);
  return `the operator cannot reach ${world.isOperatorCutOff ? 'any member' : name}`;
});

export const reconnectOperator: Action = (world) => {
  if (!world.isOperatorCutOff && world.unreachable.size === 0) return undefined;
  world.isOperatorCutOff = false;
  world.unreachable.clear();
  return 'the operator reaches all members';
};

const toggleQuota: Action = ({ kubernetes, pods }) => {
  kubernetes.podsMax = kubernetes.podsMax === Infinity ? pods.size : Infinity;
  return `a quota allows ${kubernetes.podsMax} pods`;
};

const toggleSourceServer = onOneOf(
  ({ source }) => source,
  (server, { foreignServers }) => {
    const index = foreignServers.indexOf(server);
    if (index === -1) foreignServers.push(server);
    else foreignServers.splice(index, 1);
    return `${server.name} ${index === -1 ? 'starts' : 'stops'}`;
  },
);

const orphanPods: Action = ({ kubernetes, statefulSet, isTakingOver }) => {
  if (statefulSet === undefined || isTakingOver) return undefined;
  const { name, uid = '' } = statefulSet.metadata;
  kubernetes.delete({ do: 'delete', kind: 'StatefulSet', name, uid, keepsDependents: true });
  return 'kubectl delete statefulset --cascade=orphan';
};

const addNode: Action = (world) => {
  world.addNode();
  return 'a node is added';
};

/** As when a tool that synchronizes Secrets prunes one. Running pods keep their files. */
export const loseUsers: Action = ({ manifest, objects }) =>
  manifest.clientAuthentication.usersSecret && objects.delete('Secret/users')
    ? 'the Secret of the users is deleted'
    : undefined;

export const returnUsers: Action = ({ kubernetes, objects }) => {
  if (objects.has('Secret/users')) return undefined;
  kubernetes.apply(USERS_SECRET);
  return 'the Secret of the users is created again';
};

/** What happens to nodes, pods, volumes and the operator's network, with weights. */
export const FAULTS: readonly (readonly [number, Action])[] = [
  [8, killNode],
  [2, killZone],
  [5, drainNode],
  [5, deleteNode],
  [12, onOneOf(({ kubernetes }) => kubernetes.nodes.filter((node) => !node.isUp || node.isCordoned), repairNode)],
  [2, addNode],
  [7, restartPod],
  [3, loseData],
  [2, deleteClaim],
  [3, hang],
  [2, meddle],
  [3, cutOffOperator],
  [20, reconnectOperator],
  [1, toggleQuota],
  [8, toggleSourceServer],
  [1, orphanPods],
];
