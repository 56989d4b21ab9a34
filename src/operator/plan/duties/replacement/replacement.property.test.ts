import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { replaceAnnotation } from '../../../resources/names.ts';
import { hangVolume } from '../../testing/failing-volumes.ts';
import { readyCluster, type FakeCluster } from '../../testing/fake-cluster.ts';
import { repairFaults } from '../../testing/random-scenarios.ts';

// FakeCluster checks at each write that no acknowledged write is lost, and that no volume is deleted which the ensemble needs; see
// testing/safety-rules.ts.

const replacement = { afterSeconds: 10, perDayMax: 3 };

const FAULTS = {
  'a node is disconnected': (cluster, n) => cluster.disconnectNode(n),
  'a node is lost': (cluster, n) => cluster.loseNode(n),
  'a volume hangs': (cluster, n) => hangVolume(cluster, `test-${n}`),
  'the zone of a volume is lost': (cluster, n) => cluster.setVolumeReachable(`test-${n}`, false),
} satisfies Record<string, (cluster: FakeCluster, ordinal: number) => void>;

const ACTIONS = {
  ...FAULTS,
  'a node returns': (cluster, n) => {
    cluster.unfreezeNode(n);
    cluster.startNode(n);
  },
  'a zone of two nodes is lost': (cluster, n) => [n, n + 1].forEach((one) => cluster.disconnectNode(one)),
  'a replacement is requested': (cluster, n) =>
    cluster.annotate(replaceAnnotation(`test-${n}`), cluster.claims.get(`data-test-${n}`)?.metadata.uid ?? ''),
  'a request is withdrawn': (cluster, n) => cluster.annotate(replaceAnnotation(`test-${n}`), ''),
  'the operator is cut off': (cluster, n) => void cluster.unreachable.add(`test-${n}`),
  'the operator reaches all': (cluster) => cluster.unreachable.clear(),
  'no node has room': ({ kubernetes, pods }) => void (kubernetes.podsMax = pods.size),
  'nodes have room': ({ kubernetes }) => void (kubernetes.podsMax = Infinity),
  'the image changes': (cluster, n) => cluster.edit({ image: `good:${n}` }),
  'the scale changes': (cluster, n) => cluster.edit({ replicas: n % 2 === 0 ? 3 : 5 }),
  'the observers change': (cluster, n) => cluster.edit({ observers: { replicas: n % 3 } }),
  'the node of an observer is disconnected': (cluster, n) => cluster.disconnectNode(9 + (n % 2)),
  'a reconfiguration is lost': (cluster) => void (cluster.lostReconfigurations = 1),
} satisfies Record<string, (cluster: FakeCluster, ordinal: number) => void>;

const keysOf = <T extends object>(table: T) => fc.constantFrom(...(Object.keys(table) as (keyof T)[]));

/** For each second, after how many writes the operator is killed. */
const crashes = (maxLength: number) =>
  fc.array(fc.oneof(fc.nat({ max: 12 }), fc.constant(Infinity)), { maxLength, size: 'max' });

function runWithCrashes(cluster: FakeCluster, writesMax: readonly number[]): void {
  for (const writes of writesMax) {
    cluster.reconcile(writes);
    cluster.write();
    cluster.tick();
    // After a write that only a quorum has, the fake may change its leader between two steps, and an update would seem to restart it early.
    if (cluster.outdated.length === 0) cluster.write();
    const { replacements = [] } = cluster.status;
    assert.ok(replacements.filter(({ phase }) => phase === 'Replacing').length <= 1, 'one member at a time');
    assert.ok(replacements.filter(({ cause }) => cause !== 'Requested').length <= replacement.perDayMax);
  }
}

function runUntil(cluster: FakeCluster, isDone: () => boolean): void {
  for (let second = 0; second < 300 && !isDone(); second++) runWithCrashes(cluster, [Infinity]);
  assert.ok(isDone(), `${cluster.status.message} ${JSON.stringify(cluster.status.replacements)}`);
}

test('after one lasting fault the ensemble has all its voters again, wherever the operator is killed', () => {
  fc.assert(
    fc.property(keysOf(FAULTS), fc.nat({ max: 2 }), crashes(25), (fault, ordinal, writesMax) => {
      const cluster = readyCluster({ replacement });
      const { uid } = cluster.pods.get(`test-${ordinal}`)?.metadata ?? {};
      FAULTS[fault](cluster, ordinal);
      cluster.kubernetes.nowMs += replacement.afterSeconds * 1000;
      runWithCrashes(cluster, writesMax);
      runUntil(cluster, () => cluster.status.replacements?.length === 1 && cluster.status.phase === 'Ready');
      const serving = cluster.voters.filter((id) => cluster.serving.includes(`test-${id - 1}`));
      assert.deepEqual([cluster.voters.length, serving.length], [3, 3]);
      if (fault.startsWith('a node'))
        assert.equal(cluster.pods.get(`test-${ordinal}`)?.metadata.uid, uid, 'no second pod has its server id');
    }),
    { numRuns: 6 },
  );
});

test('whichever members the operator cannot reach, it replaces none', () => {
  fc.assert(
    fc.property(fc.subarray([0, 1, 2], { minLength: 1 }), (ordinals) => {
      const cluster = readyCluster({ replacement });
      for (const ordinal of ordinals) cluster.unreachable.add(`test-${ordinal}`);
      cluster.kubernetes.nowMs += 3_600_000;
      cluster.run(3);
      assert.deepEqual([cluster.status.replacements, cluster.pods.size], [undefined, 3]);
    }),
    { numRuns: 5 },
  );
});

test('after any faults and requests, every member has its place back once all nodes are up', () => {
  const period = fc.tuple(keysOf(ACTIONS), fc.nat({ max: 4 }), fc.constantFrom(0, 10_000), crashes(10));
  fc.assert(
    fc.property(fc.constantFrom(3, 5), fc.array(period, { maxLength: 10, size: 'max' }), (replicas, periods) => {
      const cluster = readyCluster({ replicas, replacement });
      for (const [action, ordinal, pauseMs, writesMax] of periods) {
        ACTIONS[action](cluster, ordinal);
        cluster.kubernetes.nowMs += pauseMs;
        runWithCrashes(cluster, writesMax);
      }
      repairFaults(cluster);
      cluster.restartHungPods();
      for (let ordinal = 0; ordinal < 5; ordinal++) cluster.setVolumeReachable(`test-${ordinal}`, true);
      cluster.run(2);
      runUntil(cluster, () => {
        const { phase, replacements = [] } = cluster.status;
        return phase === 'Ready' && replacements.every((one) => one.phase === 'Completed');
      });
      const ids = Array.from({ length: cluster.resource.spec.replicas }, (_, index) => index + 1);
      assert.deepEqual(
        [cluster.voters, cluster.pods.size],
        [ids, ids.length + cluster.resource.spec.observers.replicas],
      );
    }),
    { numRuns: 8 },
  );
});
