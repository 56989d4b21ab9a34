import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pod } from '../../resources/kubernetes.ts';
import { readyCluster, type FakeCluster } from '../testing/fake-cluster.ts';
import { clusterWithWrites, recover, restore } from '../testing/recovery-requests.ts';

const replacement = { afterSeconds: 10, perDayMax: 3 };

/** From now on, the server of a member does not answer, and its pod is observed with this change. */
function obstruct(cluster: FakeCluster, podName: string, change: (pod: Pod) => Pod): void {
  cluster.hang(podName);
  cluster.overrideObserved((observed) => ({
    ...observed,
    pods: observed.pods.map((pod) => (pod.metadata.name === podName ? change(pod) : pod)),
  }));
}

test('a scheduling gate is named after a minute, and leads to no replacement', () => {
  const cluster = readyCluster({ replacement });
  const creationTimestamp = cluster.now;
  obstruct(cluster, 'test-1', (pod) => ({
    ...pod,
    metadata: { ...pod.metadata, creationTimestamp },
    spec: { schedulingGates: [{ name: 'example.com/gate' }] },
    status: { phase: 'Pending', conditions: [{ type: 'PodScheduled', status: 'False', reason: 'SchedulingGated' }] },
  }));
  cluster.run(5);
  assert.equal(cluster.condition('Ready').reason, 'MembersNotReady');
  cluster.run(70);
  assert.equal(cluster.condition('Ready').reason, 'PodRejected');
  assert.match(cluster.status.message ?? '', /\(scheduling gate example\.com\/gate\)\. Check the controller that /);
  assert.equal(cluster.status.replacements, undefined);
});

/** The kubelet has ended the pod and confirmed its deletion. */
function holdByFinalizer(cluster: FakeCluster, podName: string, deletionGracePeriodSeconds = 0): void {
  const deletion = { deletionTimestamp: cluster.now, deletionGracePeriodSeconds, finalizers: ['example.com/hold'] };
  obstruct(cluster, podName, (pod) => ({
    ...pod,
    metadata: { ...pod.metadata, ...deletion },
    spec: { ...pod.spec, nodeName: 'healthy' },
    status: { phase: 'Succeeded' },
  }));
}

function assertBlamesFinalizer({ status: { message = '' } }: FakeCluster): void {
  assert.match(message, /finalizer example\.com\/hold.*Check the controller that has to remove the finalizer/);
  assert.doesNotMatch(message, /node/);
}

test('a pod that only a finalizer holds is not taken for one on a lost node', () => {
  const cluster = readyCluster({ replacement });
  holdByFinalizer(cluster, 'test-1');
  cluster.run(70);
  assert.equal(cluster.condition('Ready').reason, 'PodStuckTerminating');
  assertBlamesFinalizer(cluster);
  assert.equal(cluster.status.replacements, undefined);
});

test('a finalizer is not blamed while the kubelet has not confirmed the end of the pod', () => {
  const cluster = readyCluster();
  holdByFinalizer(cluster, 'test-1', 30);
  cluster.run(70);
  assert.match(cluster.status.message ?? '', /its node is lost/);
});

test('a restore that a finalizer would block is rejected with the name of the finalizer', () => {
  const cluster = readyCluster();
  holdByFinalizer(cluster, 'test-1');
  cluster.run(70);
  restore(cluster);
  cluster.run(3);
  assert.equal(cluster.status.recovery?.phase, 'Rejected');
  assert.match(cluster.status.recovery.message ?? '', /example\.com\/hold\)\. Check the controller /);
});

test('a recovery that waits for a finalizer names it', () => {
  const cluster = clusterWithWrites();
  cluster.loseNode(0);
  cluster.wipeDisk('test-2');
  cluster.run(2);
  recover(cluster);
  cluster.run(2);
  holdByFinalizer(cluster, 'test-0');
  cluster.run(90);
  assert.equal(cluster.status.recovery?.phase, 'Stopping');
  assertBlamesFinalizer(cluster);
});

const REJECTED = { phase: 'Failed', reason: 'OutOfcpu', message: "Pod was rejected: Node didn't have enough resource" };

/** The StatefulSet recreates a failed pod at once, so the pod is always new. */
function rejectByKubelet(cluster: FakeCluster, podName: string): void {
  obstruct(cluster, podName, (pod) => ({
    ...pod,
    metadata: { ...pod.metadata, creationTimestamp: cluster.now },
    spec: { ...pod.spec, nodeName: 'full' },
    status: REJECTED,
  }));
}

test('a pod that its kubelet keeps rejecting blocks an update, is explained, and can be scaled away', () => {
  const cluster = readyCluster({ replicas: 5 });
  cluster.edit({ image: 'zabkeeper:next' });
  const before = cluster.pods.get('test-4')?.metadata.uid;
  while ([before, undefined].includes(cluster.pods.get('test-4')?.metadata.uid)) cluster.run(1);
  rejectByKubelet(cluster, 'test-4');
  cluster.run(5);
  for (const type of ['MembersHealthy', 'Progressing'] as const) assert.equal(cluster.condition(type).status, 'False');
  const { reason, message } = cluster.condition('MembersHealthy');
  assert.equal(reason, 'PodRejected');
  assert.match(message, /\(OutOfcpu on node full: Pod was rejected: Node didn't have enough resource\)\. .*cordon/);
  cluster.edit({ replicas: 3 });
  cluster.run(60);
  assert.deepEqual(cluster.voters, [1, 2, 3]);
});

const PENDING = { phase: 'Pending', conditions: [{ type: 'PodScheduled', status: 'True' }] };
const UNSCHEDULABLE = { phase: 'Pending', conditions: [{ type: 'PodScheduled', status: 'False' }] };

/** One reconcile sees the member's pod with this status and age, or no pod. */
function reconcileWith(cluster: FakeCluster, podName: string, status: Pod['status'], ageSeconds = 0) {
  const creationTimestamp = new Date(Date.parse(cluster.now) - 1000 * ageSeconds).toISOString();
  const change = (pod: Pod): Pod[] =>
    status === undefined ? [] : [{ ...pod, metadata: { ...pod.metadata, creationTimestamp }, status }];
  cluster.hang(podName);
  cluster.overrideObserved((observed) => ({
    ...observed,
    pods: observed.pods.flatMap((pod) => (pod.metadata.name === podName ? change(pod) : pod)),
  }));
  return cluster.run(1);
}

for (const [podName, reason] of [
  ['test-1', 'PodRejected'],
  ['test-3', 'JoinBlocked'],
] as const) {
  test(`the status stays ${reason} while the rejected pods of ${podName} come and go`, () => {
    const cluster = readyCluster();
    if (podName === 'test-3') cluster.edit({ replicas: 5 });
    while (!cluster.pods.has(podName)) cluster.run(1);
    for (let second = 0; second < 10; second++) reconcileWith(cluster, podName, REJECTED);
    const { status } = cluster;
    assert.equal(cluster.condition('Ready').reason, reason);
    for (const next of [undefined, UNSCHEDULABLE, PENDING, REJECTED]) {
      assert.deepEqual(reconcileWith(cluster, podName, next), []);
      assert.deepEqual(cluster.status, status);
    }
  });
}

test('a rejection is forgotten when a kubelet admits the next pod, or when that pod finds no node', () => {
  const starting = { ...PENDING, containerStatuses: [{ name: 'zabkeeper' }] };
  for (const [status, ageSeconds, reason] of [
    [starting, 0, 'MembersNotReady'],
    [UNSCHEDULABLE, 20, 'Unschedulable'],
  ] as const) {
    const cluster = readyCluster();
    reconcileWith(cluster, 'test-1', REJECTED);
    reconcileWith(cluster, 'test-1', status, ageSeconds);
    assert.deepEqual(
      [cluster.condition('Ready').reason, cluster.status.members?.[1]?.podRejection],
      [reason, undefined],
    );
  }
});

test('a member is rebuilt while a kubelet keeps rejecting another one of five', () => {
  const cluster = readyCluster({ replicas: 5 });
  const uid = cluster.claims.get('data-test-2')?.metadata.uid;
  rejectByKubelet(cluster, 'test-1');
  cluster.corruptData('test-2');
  cluster.run(60);
  assert.notEqual(cluster.claims.get('data-test-2')?.metadata.uid, uid);
  assert.ok(cluster.serving.includes('test-2'));
});

test('a new member that its kubelet keeps rejecting blocks scaling', () => {
  const cluster = readyCluster();
  cluster.edit({ replicas: 5 });
  while (!cluster.pods.has('test-3')) cluster.run(1);
  rejectByKubelet(cluster, 'test-3');
  cluster.run(5);
  assert.equal(cluster.condition('Progressing').reason, 'JoinBlocked');
});
