import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { FakeCluster, readyCluster } from '../testing/fake-cluster.ts';

/** Removes owner reference and labels of an object, so that it belongs to something else. */
function disown(cluster: FakeCluster, key: string): void {
  const object = cluster.objects.get(key);
  assert.ok(object, `${key} exists`);
  cluster.objects.set(key, { ...object, metadata: { ...object.metadata, ownerReferences: [], labels: {} } });
}

describe('an object of something else that has a name of the cluster', () => {
  test('is not overwritten when the cluster is created', () => {
    const cluster = new FakeCluster();
    const metadata = { name: 'test-peers', namespace: 'default' };
    cluster.objects.set('Service/test-peers', { apiVersion: 'v1', kind: 'Service', metadata });
    assert.deepEqual(cluster.plan().steps, []);
    cluster.reconcile();
    assert.match(cluster.condition('Accepted').message, /^Service test-peers already exists/);
  });

  test('stops the operator, and every condition that is concerned says so', () => {
    const cluster = readyCluster();
    disown(cluster, 'Service/test-client');
    cluster.edit({ image: 'good:2' });
    const events = cluster.run(10);
    assert.equal(cluster.status.phase, 'Blocked');
    for (const type of ['Ready', 'Progressing', 'Accepted', 'Updated'] as const) {
      const { status, reason } = cluster.condition(type);
      assert.deepEqual([status, reason], ['False', 'NameConflict'], type);
    }
    assert.deepEqual(
      events.filter(({ type }) => type === 'Warning').map(({ reason }) => reason),
      ['NameConflict'],
    );
  });

  test('does not hide that a member is absent, or that the quorum is lost', () => {
    const cluster = readyCluster();
    disown(cluster, 'Service/test-client');
    cluster.edit({ image: 'good:2' });
    cluster.hang('test-1');
    cluster.run(5);
    assert.equal(cluster.condition('MembersHealthy').reason, 'MembersNotReady');
    cluster.hang('test-2');
    cluster.run(5);
    assert.equal(cluster.status.phase, 'Unavailable');
    assert.equal(cluster.condition('Available').reason, 'NoQuorum');
  });

  test('stops the operator only until it is deleted', () => {
    const cluster = readyCluster();
    disown(cluster, 'Service/test-client');
    cluster.edit({ image: 'good:2' });
    cluster.run(5);
    cluster.objects.delete('Service/test-client');
    cluster.run();
    assert.deepEqual(cluster.outdated, []);
    assert.equal(cluster.status.phase, 'Ready');
  });

  test('is named with its owner, and the advice is never to delete what another cluster uses', () => {
    const cluster = new FakeCluster();
    const owner = { apiVersion: 'zabkeeper.dev/v1alpha1', kind: 'CoordinationCluster', name: 'zoo', uid: 'other' };
    const metadata = { name: 'test', namespace: 'default', ownerReferences: [owner] };
    cluster.objects.set('PodDisruptionBudget/test', { apiVersion: 'v1', kind: 'PodDisruptionBudget', metadata });
    cluster.reconcile();
    assert.equal(
      cluster.status.message,
      'PodDisruptionBudget test (of CoordinationCluster zoo) already exists and does not belong to this cluster. Create this cluster ' +
        'again under another name',
    );
  });
});

test('objects of an earlier cluster of the same name are waited for, since Kubernetes deletes them', () => {
  const cluster = readyCluster();
  const service = cluster.objects.get('Service/test-client');
  assert.ok(service);
  cluster.delete();
  cluster.reconcile();
  cluster.objects.set('Service/test-client', service);
  cluster.create({});
  cluster.run(3);
  const { reason, message } = cluster.condition('Ready');
  assert.equal(reason, 'WaitingForEarlierCluster');
  assert.match(message, /: Service test-client$/);
  assert.deepEqual([cluster.status.phase, cluster.condition('Accepted').status], ['Bootstrapping', 'True']);
  cluster.objects.delete('Service/test-client');
  cluster.run();
  assert.equal(cluster.status.phase, 'Ready');
});

test('a Secret without a password is not overwritten, and no member is restarted because of it', () => {
  const cluster = readyCluster();
  cluster.overrideObserved((observed) => ({ ...observed, superUser: undefined }));
  assert.deepEqual(cluster.plan().steps, []);
  cluster.reconcile();
  assert.equal(cluster.condition('Accepted').reason, 'SecretDamaged');
  assert.match(cluster.condition('Accepted').message, /^Secret test-operator has no password\. Delete the Secret/);
});
