import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PodDisruptionBudget } from '../../../resources/kubernetes.ts';
import { replaceAnnotation } from '../../../resources/names.ts';
import { failWithReport, hangVolume } from '../../testing/failing-volumes.ts';
import { readyCluster, type FakeCluster } from '../../testing/fake-cluster.ts';

const replacement = { afterSeconds: 10, perDayMax: 2 };

function phases({ status }: FakeCluster): string[] {
  return (status.replacements ?? []).map(({ member, cause, phase }) => `${member} ${cause} ${phase}`);
}

function claimUid({ claims }: FakeCluster, podName: string): string | undefined {
  return claims.get(`data-${podName}`)?.metadata.uid;
}

function request(cluster: FakeCluster, podName: string): void {
  cluster.annotate(replaceAnnotation(podName), claimUid(cluster, podName) ?? '');
}

function assertReady(cluster: FakeCluster, voters: readonly number[]): void {
  assert.deepEqual([cluster.status.phase, cluster.voters], ['Ready', voters], cluster.status.message ?? '');
}

/** A cluster in which test-3 stands in for test-1, whose node does not answer. */
function withStandIn(): FakeCluster {
  const cluster = readyCluster({ replacement });
  cluster.disconnectNode(1);
  cluster.runUnderWrites(20);
  return cluster;
}

test('a stand-in replaces the member of a lost node, whose pod and volume stay until it returns with them', () => {
  const cluster = readyCluster({ replacement });
  const identity = () => [cluster.pods.get('test-1')?.metadata.uid, claimUid(cluster, 'test-1')];
  const before = identity();
  cluster.disconnectNode(1);
  cluster.runUnderWrites(9);
  assert.deepEqual(phases(cluster), []);
  const reasons = cluster.runUnderWrites(11).map(({ reason }) => reason);
  assertReady(cluster, [1, 3, 4]);
  assert.deepEqual(reasons.slice(0, 3), ['ReplacingMember', 'MemberLeaving', 'MemberJoining']);
  assert.ok(reasons.includes('MemberSetAside'));
  assert.deepEqual([phases(cluster), cluster.status.readiness], [['test-1 Unresponsive SetAside'], '3/3']);
  assert.match(cluster.condition('MembersHealthy').message, /test-1 is set aside/);

  cluster.unfreezeNode(1);
  cluster.runUnderWrites(8);
  assert.deepEqual([cluster.voters, cluster.endpoints.includes('test-1')], [[1, 3, 4], false]);
  assert.ok(cluster.runUnderWrites(15).some(({ reason }) => reason === 'ReplacementCompleted'));
  assertReady(cluster, [1, 2, 3]);
  assert.deepEqual([identity(), cluster.claims.size, cluster.endpoints.length], [before, 3, 3]);
});

test('the volume of a stand-in is deleted once if spec.storage.whenScaled deletes it too', () => {
  const cluster = withStandIn();
  cluster.editStorage({ whenScaled: 'Delete' });
  cluster.unfreezeNode(1);
  cluster.run(20);
  assert.deepEqual([cluster.voters, cluster.claims.size], [[1, 2, 3], 3]);
});

test('a StatefulSet that is deleted just after the stand-in has joined returns with room for it', () => {
  const cluster = readyCluster({ replacement });
  cluster.disconnectNode(1);
  for (let second = 0; second < 20 && !cluster.voters.includes(4); second++) cluster.run(1);
  cluster.objects.delete('StatefulSet/test');
  cluster.run(5);
  assertReady(cluster, [1, 3, 4]);
});

test('a member on a flapping node does not return', () => {
  const cluster = withStandIn();
  for (let round = 0; round < 3; round++) {
    cluster.unfreezeNode(1);
    cluster.run(6);
    cluster.freezeNode(1);
    cluster.run(1);
  }
  assert.deepEqual(phases(cluster), ['test-1 Unresponsive SetAside']);
});

test('without spec.replacement nothing is replaced, and the status names the field', () => {
  const cluster = readyCluster();
  cluster.loseNode(1);
  cluster.kubernetes.nowMs += 3_600_000;
  cluster.run(5);
  assert.deepEqual([cluster.condition('MembersHealthy').reason, cluster.pods.size], ['PodStuckTerminating', 3]);
  assert.match(cluster.status.message ?? '', /kubectl zab replace test-1\. If you set spec\.replacement/);
});

test('a hanging volume is deleted only after the stand-in votes, and the member returns with a new one', () => {
  const cluster = readyCluster({ replacement });
  const before = claimUid(cluster, 'test-0');
  hangVolume(cluster, 'test-0');
  cluster.runUnderWrites(45);
  assertReady(cluster, [1, 2, 3]);
  assert.deepEqual(phases(cluster), ['test-0 VolumeHangs Completed']);
  assert.notEqual(claimUid(cluster, 'test-0'), before);
});

test('a volume that may have the only right data is kept', () => {
  const divergence = { atMs: 0, zxid: '0x1', hashes: { 1: 'a', 2: 'b', 3: 'a' } };
  const diverged = readyCluster({ replacement });
  failWithReport(diverged, 'test-1', { divergence, sickness: { cause: 'slowDisk' } });
  const disputed = readyCluster({ replacement });
  disputed.reportChanges.set('test-0', { treeComparison: { outcome: 'undecided' } });
  hangVolume(disputed, 'test-1');
  for (const cluster of [diverged, disputed]) {
    const before = claimUid(cluster, 'test-1');
    cluster.run(30);
    assert.deepEqual([cluster.voters, claimUid(cluster, 'test-1')], [[1, 3, 4], before]);
  }
  assert.deepEqual(phases(diverged), ['test-1 DataDiffers SetAside']);
});

test('a member that is set aside gets its new volume while another one waits for a stand-in', () => {
  const cluster = withStandIn();
  const before = new Set(['test-1', 'test-2'].map((name) => claimUid(cluster, name)));
  cluster.kubernetes.podsMax = 4;
  request(cluster, 'test-2');
  cluster.runUnderWrites(5);
  assert.deepEqual(phases(cluster), ['test-1 Unresponsive SetAside', 'test-2 Requested Replacing']);
  request(cluster, 'test-1');
  cluster.unfreezeNode(1);
  cluster.runUnderWrites(90);
  assertReady(cluster, [1, 2, 3]);
  assert.ok(['test-1', 'test-2'].every((name) => !before.has(claimUid(cluster, name))));
});

test('the volume in a lost zone is set aside, until a person gives it up', () => {
  const cluster = readyCluster({ replacement });
  const before = claimUid(cluster, 'test-2');
  cluster.setVolumeReachable('test-2', false);
  cluster.runUnderWrites(30);
  assertReady(cluster, [1, 2, 4]);
  assert.deepEqual([phases(cluster), claimUid(cluster, 'test-2')], [['test-2 Unschedulable SetAside'], before]);
  request(cluster, 'test-2');
  cluster.runUnderWrites(30);
  assertReady(cluster, [1, 2, 3]);
});

test('a member that is set aside is rebuilt when its volume is lost', () => {
  const cluster = withStandIn();
  cluster.unfreezeNode(1);
  cluster.losePersistentVolume('data-test-1');
  cluster.runUnderWrites(30);
  assertReady(cluster, [1, 2, 3]);
});

test('members that fail together are not replaced', () => {
  const cluster = readyCluster({ replicas: 5, replacement });
  for (const ordinal of [1, 4]) cluster.disconnectNode(ordinal);
  cluster.run(20);
  assert.deepEqual([cluster.condition('MembersHealthy').reason, cluster.pods.size], ['ReplacementBlocked', 5]);
  assert.match(cluster.status.message ?? '', /^test-1 .* not in sync either.*test-4/);
});

test('a member that only the operator or only its kubelet cannot reach is not replaced, nor one with a wrong image', () => {
  const unreachable = readyCluster({ replacement });
  unreachable.unreachable.add('test-1');
  const unready = readyCluster({ replacement });
  const conditions = [{ type: 'Ready', status: 'False', lastTransitionTime: unready.now }];
  unready.unreachable.add('test-1');
  unready.overrideObserved((observed) => ({
    ...observed,
    pods: observed.pods.map((pod) =>
      pod.metadata.name === 'test-1' ? { ...pod, status: { ...pod.status, conditions } } : pod,
    ),
  }));
  const misconfigured = readyCluster({ replacement });
  misconfigured.edit({ image: 'crashing:1' });
  for (const cluster of [unreachable, unready, misconfigured]) {
    cluster.run(25);
    assert.deepEqual(phases(cluster), []);
  }
});

test('while no node has room the member keeps its vote, and the replacement ends if it recovers', () => {
  const cluster = readyCluster({ replacement });
  cluster.kubernetes.podsMax = 3;
  cluster.disconnectNode(1);
  cluster.run(20);
  assert.deepEqual([cluster.condition('MembersHealthy').reason, cluster.voters], ['JoinBlocked', [1, 2, 3]]);
  cluster.unfreezeNode(1);
  cluster.run(10);
  assertReady(cluster, [1, 2, 3]);
  assert.deepEqual([phases(cluster), cluster.claims.size], [['test-1 Unresponsive Completed'], 3]);
});

test('a stand-in is replaced too, up to the daily limit, which a request ignores', () => {
  const cluster = withStandIn();
  cluster.disconnectNode(3);
  cluster.run(20);
  assertReady(cluster, [1, 3, 5]);
  cluster.disconnectNode(4);
  cluster.run(20);
  assert.match(cluster.status.message ?? '', /perDayMax is reached, with 2/);
  request(cluster, 'test-4');
  cluster.run(10);
  assert.deepEqual(cluster.voters, [1, 3, 6]);
  cluster.disconnectNode(5);
  cluster.run(2);
  cluster.kubernetes.nowMs += 24 * 3_600_000;
  cluster.run(10);
  assert.deepEqual(cluster.voters, [1, 3, 7]);
});

test('a request replaces a healthy member, also the only voter, and never leaves fewer voters', () => {
  for (const replicas of [1, 3]) {
    const cluster = readyCluster({ replicas });
    const [voters, before] = [cluster.voters, claimUid(cluster, 'test-0')];
    request(cluster, 'test-0');
    for (let second = 0; second < 30; second++) {
      cluster.runUnderWrites(1);
      assert.ok(cluster.voters.length >= replicas);
    }
    assertReady(cluster, voters);
    assert.deepEqual(phases(cluster), ['test-0 Requested Completed']);
    assert.notEqual(claimUid(cluster, 'test-0'), before);
  }
});

test('a request that is withdrawn in time leaves the member its volume', () => {
  const cluster = readyCluster();
  const before = claimUid(cluster, 'test-1');
  request(cluster, 'test-1');
  cluster.run(2);
  cluster.annotate(replaceAnnotation('test-1'), '');
  cluster.run(15);
  assertReady(cluster, [1, 2, 3]);
  assert.deepEqual([phases(cluster), claimUid(cluster, 'test-1')], [['test-1 Requested Completed'], before]);
});

test('a voter and an observer that fail together are replaced one after the other', () => {
  const cluster = readyCluster({ replacement });
  cluster.edit({ observers: { replicas: 2 } });
  cluster.run(10);
  for (const ordinal of [1, 9]) cluster.disconnectNode(ordinal);
  cluster.run(30);
  assertReady(cluster, [1, 3, 4]);
  assert.deepEqual(cluster.ensemble.committed?.observers, [11, 12]);
  for (const ordinal of [1, 9]) cluster.unfreezeNode(ordinal);
  cluster.run(30);
  assert.deepEqual([cluster.ensemble.committed?.observers, cluster.claims.size], [[10, 11], 5]);
});

test('nine voters have no id for a stand-in', () => {
  const cluster = readyCluster({ replicas: 9, replacement });
  cluster.disconnectNode(1);
  cluster.run(12);
  assert.match(cluster.status.message ?? '', /no server id is left/);
});

test('a member that is set aside is not taken for a stand-in when the ids have run out', () => {
  const cluster = readyCluster({ replicas: 7, replacement: { ...replacement, perDayMax: 3 } });
  for (const ordinal of [0, 1, 2]) {
    cluster.disconnectNode(ordinal);
    cluster.run(30);
  }
  assert.match(cluster.status.message ?? '', /^test-2 .* no server id is left/);
  assert.deepEqual(phases(cluster), ['test-0 Unresponsive SetAside', 'test-1 Unresponsive SetAside']);
});

test('a member that is set aside gets its new volume if the ensemble cannot grow without it', () => {
  const cluster = withStandIn();
  const before = claimUid(cluster, 'test-1');
  cluster.edit({ replicas: 9 });
  request(cluster, 'test-1');
  cluster.unfreezeNode(1);
  cluster.run(90);
  assertReady(cluster, [1, 2, 3, 4, 5, 6, 7, 8, 9]);
  assert.notEqual(claimUid(cluster, 'test-1'), before);
});

test('updates, scaling and drains do not wait for a member that is set aside', () => {
  const cluster = withStandIn();
  cluster.loseNode(1);
  const { spec } = cluster.objects.get('PodDisruptionBudget/test') as PodDisruptionBudget;
  assert.deepEqual([spec.maxUnavailable, spec.selector.matchExpressions?.at(-1)?.values], [2, ['test-1']]);
  cluster.edit({ image: 'zabkeeper:next', replicas: 5 });
  cluster.runUnderWrites(35);
  assertReady(cluster, [1, 3, 4, 5, 6]);
  assert.deepEqual(cluster.outdated, ['test-1']);
});

test('a member that fails during an update is replaced, and the update continues', () => {
  const cluster = readyCluster({ replacement });
  cluster.loseNode(1);
  cluster.edit({ image: 'zabkeeper:next' });
  cluster.runUnderWrites(40);
  assertReady(cluster, [1, 3, 4]);
});

test('a member gets its place back from a stand-in that has failed', () => {
  const cluster = readyCluster({ replacement: { afterSeconds: 10, perDayMax: 1 } });
  cluster.disconnectNode(1);
  cluster.runUnderWrites(20);
  cluster.disconnectNode(3);
  cluster.unfreezeNode(1);
  cluster.runUnderWrites(15);
  cluster.kubernetes.nowMs += 300_000;
  cluster.runUnderWrites(10);
  assert.deepEqual(cluster.voters, [1, 2, 3]);
});

test('a stand-in that fails before it joins is passed over', () => {
  const cluster = readyCluster({ replacement });
  cluster.disconnectNode(1);
  for (let second = 0; second < 20 && !cluster.pods.has('test-3'); second++) cluster.run(1);
  cluster.disconnectNode(3);
  cluster.run(20);
  assert.deepEqual(phases(cluster), ['test-1 Unresponsive Replacing']);
  cluster.kubernetes.nowMs += 120_000;
  cluster.runUnderWrites(15);
  assertReady(cluster, [1, 3, 5]);
  for (const ordinal of [1, 3]) cluster.unfreezeNode(ordinal);
  cluster.runUnderWrites(40);
  assertReady(cluster, [1, 2, 3]);
});

test('an observer that waits for its stand-in does not delay the replacement of a voter, and scaling says that it waits', () => {
  const cluster = readyCluster({ replacement: { afterSeconds: 10, perDayMax: 3 } });
  cluster.edit({ observers: { replicas: 1 } });
  cluster.run(10);
  cluster.kubernetes.podsMax = 4;
  cluster.disconnectNode(9);
  cluster.run(15);
  cluster.edit({ observers: { replicas: 2 } });
  cluster.run(1);
  assert.equal(cluster.condition('AtDesiredScale').status, 'False');
  cluster.disconnectNode(1);
  cluster.run(15);
  cluster.kubernetes.podsMax = Infinity;
  cluster.run(30);
  assert.deepEqual(cluster.voters, [1, 3, 4]);
});

test('volumes that a scale-down has retained meanwhile stay when the member returns', () => {
  const cluster = withStandIn();
  for (const replicas of [5, 3]) {
    cluster.edit({ replicas });
    cluster.run(15);
  }
  cluster.unfreezeNode(1);
  cluster.run(25);
  assertReady(cluster, [1, 2, 3]);
  assert.deepEqual(
    [3, 4, 5].map((ordinal) => claimUid(cluster, `test-${ordinal}`) !== undefined),
    [false, true, true],
  );
});

test('only a failed mount of the claim leads to a replacement', () => {
  for (const [error, expected] of [
    ['FailedMount: MountVolume.SetUp failed for volume "users" : secret "users" not found', []],
    ['FailedAttachVolume: AttachVolume.Attach failed for volume "pvc-1"', ['test-1 MountFailed Replacing']],
  ] as const) {
    const cluster = readyCluster({ replacement });
    cluster.hang('test-1');
    const conditions = [{ type: 'Ready', status: 'False', lastTransitionTime: cluster.now }];
    cluster.overrideObserved((observed) => ({
      ...observed,
      mountErrors: new Map([['test-1', error]]),
      pods: observed.pods.map((pod) =>
        pod.metadata.name === 'test-1' ? { ...pod, status: { phase: 'Pending', conditions } } : pod,
      ),
    }));
    cluster.run(2);
    cluster.kubernetes.nowMs += 120_000;
    cluster.run(2);
    assert.deepEqual(phases(cluster), expected);
  }
});

test('an ensemble with a member that is set aside hibernates and wakes up with its writes', () => {
  const cluster = readyCluster({ replacement });
  cluster.setVolumeReachable('test-2', false);
  cluster.runUnderWrites(30);
  cluster.edit({ hibernated: true });
  cluster.run(15);
  assert.deepEqual([cluster.status.phase, cluster.pods.size], ['Hibernated', 0]);
  cluster.edit({ hibernated: false });
  cluster.runUnderWrites(30);
  assertReady(cluster, [1, 2, 4]);
});
