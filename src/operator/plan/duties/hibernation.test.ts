import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { INITIALIZE_FLAG } from '../../resources/pod-template.ts';
import { FakeCluster, readyCluster } from '../testing/fake-cluster.ts';

function hibernatedCluster(): FakeCluster {
  const cluster = readyCluster();
  cluster.edit({ hibernated: true });
  cluster.run();
  return cluster;
}

describe('a hibernated ensemble', () => {
  test('has no pods, and keeps its volumes and its client Service', () => {
    const cluster = readyCluster();
    cluster.edit({ hibernated: true });
    const events = cluster.run();
    assert.deepEqual([cluster.pods.size, cluster.claims.size], [0, 3]);
    assert.ok(cluster.clientsMayConnect);
    assert.equal(cluster.status.phase, 'Hibernated');
    assert.equal(cluster.condition('Available').reason, 'Hibernated');
    assert.equal(cluster.condition('MembersHealthy').status, 'Unknown');
    assert.deepEqual(
      events.map(({ type, reason }) => `${type} ${reason}`),
      ['Normal Hibernating', 'Normal Hibernated'],
    );
  });

  test('continues with all its data and without a bootstrap', () => {
    const cluster = readyCluster();
    for (let write = 0; write < 5; write++) assert.ok(cluster.write());
    const { bootstrap } = cluster.status;
    cluster.edit({ hibernated: true });
    cluster.run();
    cluster.edit({ hibernated: false });
    const events = cluster.run();
    assert.equal(cluster.status.phase, 'Ready');
    assert.deepEqual(cluster.status.bootstrap, bootstrap);
    assert.ok(!cluster.statefulSet?.spec.template.spec.containers[0]?.args.includes(INITIALIZE_FLAG));
    assert.deepEqual(cluster.lastWrites, [5, 5, 5]);
    assert.ok(events.every(({ type }) => type === 'Normal'));
  });

  test('is not Ready while members still serve that their StatefulSet is about to end', () => {
    const cluster = readyCluster();
    cluster.edit({ hibernated: true });
    cluster.reconcile();
    cluster.edit({ hibernated: false });
    assert.deepEqual([cluster.statefulSet?.spec.replicas, cluster.serving.length], [0, 3]);
    cluster.reconcile();
    assert.equal(cluster.status.phase, 'WakingUp');
    cluster.run();
    assert.equal(cluster.status.phase, 'Ready');
  });

  test('shows the phase WakingUp while its members start', () => {
    const cluster = hibernatedCluster();
    cluster.edit({ hibernated: false });
    const phases = new Set<string | undefined>();
    for (let second = 0; second < 10; second++) {
      cluster.run(1);
      phases.add(cluster.status.phase);
    }
    assert.deepEqual([...phases], ['WakingUp', 'Ready']);
  });

  test('reports a member that cannot start when it wakes up', () => {
    const cluster = hibernatedCluster();
    cluster.edit({ hibernated: false, image: 'missing:1' });
    cluster.run(5);
    assert.deepEqual([cluster.status.phase, cluster.condition('Ready').reason], ['Unavailable', 'ImageUnavailable']);
  });

  test('applies edits of the manifest when it wakes up, without another restart', () => {
    const cluster = hibernatedCluster();
    cluster.edit({ image: 'good:2' });
    cluster.run();
    assert.equal(cluster.pods.size, 0);
    cluster.edit({ hibernated: false });
    cluster.run();
    assert.equal(cluster.status.phase, 'Ready');
    assert.deepEqual(cluster.restarted, []);
  });

  test('can be deleted', () => {
    const cluster = hibernatedCluster();
    cluster.delete();
    cluster.reconcile();
    assert.ok(cluster.isGone);
    assert.equal(cluster.claims.size, 3);
  });
});

test('a cluster that is created hibernated is bootstrapped when it wakes up', () => {
  const cluster = new FakeCluster({ hibernated: true });
  cluster.run();
  assert.equal(cluster.pods.size, 0);
  assert.equal(cluster.status.phase, 'Hibernated');
  cluster.edit({ hibernated: false });
  cluster.run();
  assert.equal(cluster.status.phase, 'Ready');
});

test('a pod that does not terminate is reported during the hibernation', () => {
  const cluster = readyCluster();
  cluster.loseNode(0);
  cluster.edit({ hibernated: true });
  cluster.kubernetes.nowMs += 90_000;
  cluster.reconcile();
  assert.match(
    cluster.condition('Ready').message,
    /^Waiting for the pods to terminate: test-0 \(the pod does not terminate, .*: node-0\), test-1, test-2$/,
  );
});
