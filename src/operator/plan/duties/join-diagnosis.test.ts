import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SERVER_EXIT_CODES } from '../../../common/exit-codes.ts';
import type { ContainerStatus } from '../../resources/kubernetes.ts';
import type { PlannedEvent } from '../model/result.ts';
import { readyCluster, type FakeCluster } from '../testing/fake-cluster.ts';

/** Three members serve, five are wanted, and the process of the fourth hangs. */
function clusterWithFailingJoiner(): FakeCluster {
  const cluster = readyCluster({ replicas: 3 });
  cluster.edit({ replicas: 5 });
  for (let second = 0; second < 20 && !cluster.pods.has('test-3'); second++) cluster.run(1);
  cluster.hang('test-3');
  return cluster;
}

/** From now on, Kubernetes reports this status of the joiner's container. */
function setContainerStatus(cluster: FakeCluster, status: Omit<ContainerStatus, 'name'>): void {
  const containerStatuses = [{ name: 'server', ...status }];
  cluster.overrideObserved((observed) => ({
    ...observed,
    pods: observed.pods.map((pod) =>
      pod.metadata.name === 'test-3' ? { ...pod, status: { ...pod.status, containerStatuses } } : pod,
    ),
  }));
}

function warnings(events: readonly PlannedEvent[]): PlannedEvent[] {
  return events.filter(({ type }) => type === 'Warning');
}

const crashLoop = { waiting: { reason: 'CrashLoopBackOff' } };
const terminated = (exitCode: number, message: string) => ({ terminated: { exitCode, message } });

const causes: Readonly<Record<string, readonly [status: Omit<ContainerStatus, 'name'>, message: RegExp]>> = {
  'whose disk is full': [
    { state: crashLoop, lastState: terminated(SERVER_EXIT_CODES.diskFull, 'ENOSPC: no space left on device') },
    /its volume is full \(ENOSPC.*\)\. Raise spec\.storage\.size .*, or set spec\.replicas back to 3\. /,
  ],
  'whose image cannot be pulled': [
    { image: 'missing:1', state: { waiting: { reason: 'ImagePullBackOff' } } },
    /the image cannot be pulled \(ImagePullBackOff: missing:1\)\. Correct spec\.image /,
  ],
  'that crashes': [
    { state: crashLoop, lastState: terminated(SERVER_EXIT_CODES.failed, 'ZK_UNKNOWN: went wrong') },
    /\(ZK_UNKNOWN: went wrong\)\. See kubectl logs pod\/test-3 --previous, or set spec\.replicas back to 3\. /,
  ],
};

for (const [what, [status, expected]] of Object.entries(causes)) {
  test(`a new member ${what} is reported once, with a remedy, and the others are healthy`, () => {
    const cluster = clusterWithFailingJoiner();
    setContainerStatus(cluster, status);
    const [event, ...others] = warnings(cluster.run());
    assert.equal(event?.reason, 'JoinBlocked');
    assert.match(event.message, /^test-3 cannot join: /);
    assert.match(event.message, expected);
    assert.deepEqual(others, []);
    assert.equal(cluster.status.phase, 'Blocked');
    for (const type of ['AtDesiredScale', 'Ready', 'Accepted'] as const) {
      assert.equal(cluster.condition(type).reason, 'JoinBlocked', type);
    }
    assert.equal(cluster.condition('Available').status, 'True');
    assert.equal(cluster.condition('MembersHealthy').status, 'True');
  });
}

test('a new member with a full volume is reported with the size of that volume', () => {
  const cluster = clusterWithFailingJoiner();
  cluster.kubernetes.expand('data-test-3', '50Gi');
  setContainerStatus(cluster, { state: terminated(SERVER_EXIT_CODES.diskFull, 'ENOSPC') });
  cluster.run();
  assert.match(cluster.condition('AtDesiredScale').message, /Raise spec\.storage\.size above 50Gi/);
});

test('a new member that hangs is reported after initLimit, which the leader waits for it, and a minute', () => {
  const cluster = clusterWithFailingJoiner();
  assert.deepEqual(warnings(cluster.run(70)), []);
  assert.equal(cluster.condition('AtDesiredScale').reason, 'ChangingMembership');
  const [event] = warnings(cluster.run(20));
  assert.equal(event?.reason, 'JoinBlocked');
  assert.match(event.message, /it has not been ready for over a minute\. See kubectl describe pod\/test-3/);
});

test('a new member without a pod is reported with the message of Kubernetes', () => {
  const cluster = readyCluster({ replicas: 3 });
  cluster.stopNode(3);
  const podCreationErrors = new Map([['test-3', 'pods "test-3" is forbidden: exceeded quota: small']]);
  cluster.overrideObserved((observed) => ({ ...observed, podCreationErrors }));
  cluster.edit({ replicas: 5 });
  const [event] = warnings(cluster.run());
  assert.equal(event?.reason, 'JoinBlocked');
  assert.match(event.message, /exceeded quota: small\)\. Correct the cause, such as a ResourceQuota/);
});

test('after a join is called off, the cluster is not ready while Kubernetes may still create the pod', () => {
  const cluster = readyCluster({ replicas: 3 });
  cluster.stopNode(3);
  cluster.edit({ replicas: 5 });
  cluster.run(5);
  assert.deepEqual([cluster.statefulSet?.spec.replicas, cluster.pods.size], [4, 3]);
  cluster.edit({ replicas: 3 });
  for (const what of ['the StatefulSet is too large', 'Kubernetes has not seen its new size']) {
    cluster.reconcile();
    assert.match(
      cluster.condition('Ready').message,
      /^Waiting until Kubernetes has resized the StatefulSet test$/,
      what,
    );
    assert.equal(cluster.statefulSet?.spec.replicas, 3);
  }
  cluster.tick();
  cluster.reconcile();
  assert.equal(cluster.condition('Ready').status, 'True');
});

test('a new observer that cannot join is reported too', () => {
  const cluster = readyCluster({ replicas: 3 });
  cluster.edit({ observers: { replicas: 1 } });
  cluster.run(1);
  cluster.tick();
  cluster.hang('test-observer-9');
  const [event] = warnings(cluster.run(100));
  assert.equal(event?.reason, 'JoinBlocked');
  assert.match(event.message, /^test-observer-9 .*, or lower spec\.observers\.replicas \(1\)\. /);
});

test('a new member joins by itself once the cause is gone', () => {
  const cluster = clusterWithFailingJoiner();
  cluster.run(100);
  assert.equal(cluster.condition('AtDesiredScale').reason, 'JoinBlocked');
  cluster.killPod('test-3');
  cluster.run();
  assert.deepEqual(cluster.voters, [1, 2, 3, 4, 5]);
  assert.equal(cluster.status.phase, 'Ready');
});
