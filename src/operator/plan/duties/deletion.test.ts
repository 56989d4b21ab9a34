import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { CLUSTER_FINALIZER } from '../../resources/names.ts';
import type { Plan } from '../model/result.ts';
import { FakeCluster, readyCluster } from '../testing/fake-cluster.ts';

/** What a plan deletes, as `Kind name`, and `release` where it removes the finalizer. */
function summarize({ steps }: Plan): string[] {
  return steps.map((step) => (step.do === 'delete' ? `${step.kind} ${step.name}` : 'release'));
}

describe('the deletion of a cluster', () => {
  test('retains the volumes by default', () => {
    const cluster = readyCluster();
    cluster.delete();
    const [event] = cluster.reconcile();
    assert.ok(cluster.isGone);
    assert.equal(event?.reason, 'VolumesRetained');
    assert.match(event.message, /^Retained data-test-0, data-test-1, data-test-2\. /);
  });

  test('with whenDeleted: Delete deletes the members, then their volumes, then releases the resource', () => {
    const cluster = readyCluster({ storage: { whenDeleted: 'Delete' } });
    cluster.delete();
    const stages: string[][] = [];
    const events = [];
    while (!cluster.isGone) {
      stages.push(summarize(cluster.plan()));
      events.push(...cluster.reconcile());
    }
    const claims = [0, 1, 2].map((n) => `PersistentVolumeClaim data-test-${n}`);
    assert.deepEqual(stages, [['StatefulSet test'], claims, ['release']]);
    assert.ok(
      events.every(({ type }) => type === 'Normal'),
      'members that terminate are no fault',
    );
  });

  test('deletes pods whose StatefulSet was deleted without them', () => {
    const cluster = readyCluster({ storage: { whenDeleted: 'Delete' } });
    cluster.objects.delete('StatefulSet/test');
    cluster.delete();
    cluster.run(5);
    assert.ok(cluster.isGone);
    assert.deepEqual([cluster.pods.size, cluster.claims.size], [0, 0]);
  });

  test('does not touch a StatefulSet of something else, keeps the volumes that it may use, and completes', () => {
    const cluster = readyCluster({ storage: { whenDeleted: 'Delete' } });
    const set = cluster.statefulSet;
    assert.ok(set);
    const metadata = { ...set.metadata, ownerReferences: [], labels: {} };
    cluster.objects.set('StatefulSet/test', { ...set, metadata });
    cluster.delete();
    const events = cluster.run(5);
    assert.ok(cluster.isGone);
    assert.ok(cluster.statefulSet);
    assert.deepEqual([cluster.pods.size, cluster.claims.size], [3, 3]);
    assert.deepEqual(
      events.map(({ type, reason }) => `${type} ${reason}`),
      ['Warning VolumesRetained'],
    );
    assert.match(events[0]?.message ?? '', /^Retained data-test-0, data-test-1, data-test-2 instead of deleting them/);
  });

  test('completes beside a running cluster whose StatefulSet has the name of its observers', () => {
    const cluster = readyCluster({ storage: { whenDeleted: 'Delete' } });
    cluster.createNamesake();
    cluster.edit({ observers: { replicas: 1 } });
    cluster.run(3);
    cluster.delete();
    const events = cluster.run(5);
    assert.ok(cluster.isGone);
    assert.equal(cluster.claims.size, 0);
    assert.ok(events.every(({ type }) => type === 'Normal'));
  });
});

describe('the deletion of a cluster that was never formed', () => {
  test('deletes its volumes, which hold no data, so that they do not block the next cluster of this name', () => {
    const cluster = new FakeCluster();
    cluster.stopNode(2);
    cluster.run(3);
    assert.equal(cluster.claims.size, 2);
    cluster.delete();
    const events = cluster.run(5);
    assert.ok(cluster.isGone);
    assert.equal(cluster.claims.size, 0);
    assert.deepEqual(
      events.filter(({ reason }) => reason === 'VolumeDeleted').map(({ message }) => message),
      [0, 1].map((n) => `Deleting volume data-test-${n}: the ensemble was never formed, so the volume holds no data`),
    );
  });

  test('retains volumes that an earlier cluster left behind, whatever the manifest says', () => {
    const cluster = readyCluster({ replicas: 5 });
    cluster.delete();
    cluster.reconcile();
    for (const n of [0, 1, 2]) cluster.loseVolume(`data-test-${n}`);
    cluster.create({ replicas: 5, storage: { whenDeleted: 'Delete' } });
    // As in a manifest that was exported from an existing cluster.
    cluster.perform({ do: 'setFinalizers', finalizers: [CLUSTER_FINALIZER] });
    cluster.run(3);
    assert.equal(cluster.condition('Accepted').reason, 'ExistingVolumesUnusable');
    cluster.delete();
    cluster.run(5);
    assert.ok(cluster.isGone);
    assert.deepEqual([...cluster.claims.keys()].sort(), ['data-test-3', 'data-test-4']);
  });
});

describe('kubectl delete --cascade=orphan', () => {
  const orders: Readonly<Record<string, (cluster: FakeCluster) => ReturnType<FakeCluster['reconcile']>>> = {
    'before the operator acts': (cluster) => {
      cluster.orphanObjects();
      return cluster.reconcile();
    },
    'after the operator acts': (cluster) => {
      const events = cluster.reconcile();
      cluster.orphanObjects();
      return events;
    },
  };
  for (const [when, finish] of Object.entries(orders)) {
    test(`leaves members and volumes as they are where Kubernetes removes the owner references ${when}`, () => {
      const cluster = readyCluster({ storage: { whenDeleted: 'Delete' } });
      cluster.deleteWithOrphans();
      const events = finish(cluster);
      assert.ok(cluster.isGone);
      assert.ok(cluster.statefulSet);
      assert.deepEqual([cluster.serving.length, cluster.claims.size], [3, 3]);
      assert.deepEqual(
        events.map(({ reason }) => reason),
        ['MembersOrphaned'],
      );
      assert.match(events[0]?.message ?? '', /--cascade=orphan: test, data-test-0, /);
    });
  }

  test('retains the volumes also where the StatefulSet is gone', () => {
    const cluster = readyCluster({ storage: { whenDeleted: 'Delete' } });
    cluster.objects.delete('StatefulSet/test');
    cluster.deleteWithOrphans();
    cluster.orphanObjects();
    cluster.reconcile();
    assert.ok(cluster.isGone);
    assert.equal(cluster.claims.size, 3);
  });
});
