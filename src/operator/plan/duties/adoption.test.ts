import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { isOwnedBy } from '../shared/ownership.ts';
import { withOwners } from '../testing/fake-api-server.ts';
import { FakeCluster, readyCluster } from '../testing/fake-cluster.ts';

function orphanAndApply(cluster: FakeCluster, spec: object = {}): void {
  cluster.deleteWithOrphans();
  cluster.orphanObjects();
  cluster.reconcile();
  cluster.create(spec);
}

describe('a cluster that finds its objects without an owner', () => {
  test('adopts them without a restart, wherever the operator crashes', () => {
    const spec = { observers: { replicas: 1 }, storage: { transactionLog: { size: '1Gi' } } };
    for (let writes = 0; writes <= 12; writes += 2) {
      const cluster = new FakeCluster(spec);
      cluster.run(20);
      const mark = cluster.objects.get('ConfigMap/test-bootstrapped');
      orphanAndApply(cluster, spec);
      cluster.reconcile(writes);
      cluster.runUnderWrites(10);
      assert.deepEqual([cluster.status.phase, cluster.status.bootstrap?.origin], ['Ready', 'ExistingVolumes']);
      assert.deepEqual(cluster.restarted, []);
      assert.ok([...cluster.objects.values()].every((object) => isOwnedBy(cluster.resource, object)));
      // The pods of the bootstrap still read the key of the first cluster.
      const adopted = cluster.objects.get('ConfigMap/test-bootstrapped');
      assert.deepEqual({ ...adopted, metadata: undefined }, { ...mark, metadata: undefined });
    }
  });

  test('does not adopt members that may still begin with an empty tree', () => {
    const cluster = new FakeCluster({ image: 'missing:1' });
    cluster.run(5);
    orphanAndApply(cluster);
    cluster.run(5);
    assert.equal(cluster.condition('Ready').reason, 'NameConflict');
  });
});

describe('the CA of a deleted cluster', () => {
  test('belongs to the retained volumes, and the next cluster continues with it', () => {
    const cluster = readyCluster();
    const authorities = cluster.status.tls?.authorities;
    cluster.delete();
    cluster.reconcile();
    const owners = cluster.objects.get('Secret/test-ca')?.metadata.ownerReferences ?? [];
    assert.deepEqual(
      owners.map(({ name }) => name),
      ['data-test-0', 'data-test-1', 'data-test-2'],
    );
    cluster.create({});
    assert.ok(cluster.run(12).every(({ type }) => type === 'Normal'));
    assert.deepEqual([cluster.status.phase, cluster.status.tls?.authorities], ['Ready', authorities]);
  });

  test('stays if Kubernetes deletes the dependents first, also after all volumes were replaced', () => {
    const cluster = readyCluster();
    const authorities = cluster.status.tls?.authorities;
    for (const [name, claim] of cluster.claims)
      cluster.claims.set(name, { ...claim, metadata: { ...claim.metadata, uid: cluster.kubernetes.newUid() } });
    cluster.run(1);
    cluster.deleteInForeground();
    cluster.reconcile();
    cluster.create({});
    cluster.run(12);
    assert.deepEqual([cluster.status.phase, cluster.status.tls?.authorities], ['Ready', authorities]);
  });

  test('stays if the cluster was paused before its volumes became owners', () => {
    const cluster = readyCluster();
    cluster.edit({ paused: true });
    const ca = cluster.objects.get('Secret/test-ca');
    assert.ok(ca);
    cluster.objects.set('Secret/test-ca', withOwners(ca, ca.metadata.ownerReferences?.slice(0, 1) ?? []));
    cluster.run(1);
    cluster.delete();
    cluster.reconcile();
    assert.equal(cluster.objects.get('Secret/test-ca')?.metadata.ownerReferences?.length, 3);
  });

  for (const deletion of ['delete', 'deleteInForeground'] as const)
    test(`is deleted if the volumes are (${deletion})`, () => {
      const cluster = readyCluster({ storage: { whenDeleted: 'Delete' } });
      cluster[deletion]();
      cluster.run(5);
      assert.deepEqual([...cluster.objects.keys()], []);
    });
});
