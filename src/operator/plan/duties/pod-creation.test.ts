import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Step } from '../model/result.ts';
import { FakeCluster, readyCluster } from '../testing/fake-cluster.ts';

function isRetry(step: Step): boolean {
  return step.do === 'patchMetadata' && step.kind === 'StatefulSet';
}

/** Runs the operator until a condition holds, and returns how many seconds that took. */
function secondsUntil(cluster: FakeCluster, condition: () => boolean): number {
  for (let second = 0; second < 60; second++) {
    if (condition()) return second;
    cluster.run(1);
  }
  return Infinity;
}

test('a pod that a ResourceQuota rejected is created within ten seconds after the quota was raised', () => {
  const cluster = readyCluster();
  cluster.kubernetes.podsMax = 2;
  cluster.killPod('test-1');
  cluster.run(25);
  assert.equal(cluster.condition('MembersHealthy').reason, 'PodRejected');
  cluster.kubernetes.podsMax = 3;
  assert.ok(secondsUntil(cluster, () => cluster.pods.has('test-1')) <= 10);
  cluster.run(5);
  assert.deepEqual([cluster.status.phase, cluster.restarted], ['Ready', []]);
});

test('a quota that is too small for a new cluster or for new members delays them only until it is raised', () => {
  const cluster = new FakeCluster();
  cluster.kubernetes.podsMax = 2;
  cluster.run(25);
  cluster.kubernetes.podsMax = 3;
  assert.ok(secondsUntil(cluster, () => cluster.status.phase === 'Ready') <= 20);
  cluster.edit({ observers: { replicas: 1 } });
  cluster.run(25);
  assert.equal(cluster.condition('AtDesiredScale').reason, 'JoinBlocked');
  cluster.kubernetes.podsMax = 4;
  assert.ok(secondsUntil(cluster, () => cluster.pods.has('test-observer-9')) <= 10);
});

test('Kubernetes is asked again every few seconds, and not for pods that are no longer wanted', () => {
  const cluster = readyCluster();
  cluster.kubernetes.podsMax = 3;
  cluster.edit({ replicas: 5 });
  let retries = 0;
  for (let second = 0; second < 40; second++) {
    retries += cluster.plan().steps.filter(isRetry).length;
    cluster.run(1);
  }
  assert.ok(retries >= 4 && retries <= 5, `${retries} attempts in 40 seconds`);
  cluster.edit({ replicas: 3 });
  cluster.run(10);
  assert.equal(cluster.kubernetes.podCreationErrors.size, 1, 'the Event is still there');
  assert.ok(!cluster.plan().steps.some(isRetry));
});

test('Kubernetes is made to try again for a pod that is missing without an Event, as after its name was taken', () => {
  const cluster = readyCluster();
  cluster.stopNode(0);
  const { now } = cluster;
  cluster.run(3);
  assert.equal(cluster.statefulSet?.metadata.annotations?.['zabkeeper.dev/pod-creation-retried-at'], now);
});
