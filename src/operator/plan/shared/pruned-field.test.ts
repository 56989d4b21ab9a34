import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseCoordinationBackup, type CoordinationBackup } from '../../../api/coordination-backup.ts';
import { clusterReferencing } from '../backup/backup-references.ts';
import { planBackup } from '../backup/plan-backup.ts';
import { FakeBackupCluster } from '../testing/fake-backup-cluster.ts';
import { FakeCluster, readyCluster } from '../testing/fake-cluster.ts';

const REMEDY = /Install the same version of the operator and its CRDs/;

function backupTo(destination: object): CoordinationBackup {
  const manifest = {
    apiVersion: 'zabkeeper.dev/v1alpha1',
    kind: 'CoordinationBackup',
    metadata: { name: 'today', namespace: 'default', uid: '1', creationTimestamp: '2026-01-01T00:00:00Z' },
    spec: { clusterRef: { name: 'test' }, destination },
  };
  return parseCoordinationBackup(manifest);
}

describe('after CRDs of another version have pruned a field', () => {
  for (const bootstrap of [{}, { restore: {} }, { restore: { archive: {} } }]) {
    it(`a new cluster with the bootstrap ${JSON.stringify(bootstrap)} says so, forms no ensemble, and can be deleted`, () => {
      const cluster = new FakeCluster({ bootstrap });
      cluster.run(5);
      assert.match(cluster.status.message ?? '', REMEDY);
      assert.equal(cluster.statefulSet, undefined);
      assert.equal(clusterReferencing(backupTo({ s3: { bucket: 'backups' } }), [cluster.resource]), undefined);
      cluster.delete();
      cluster.run(5);
      assert.ok(cluster.isGone);
    });
  }

  for (const isDeleted of [false, true]) {
    it(`the Job of a ${isDeleted ? 'deleted' : 'running'} backup stays while its pod cannot start`, () => {
      const cluster = new FakeBackupCluster({ deletionPolicy: 'Delete' });
      if (isDeleted) {
        cluster.run();
        cluster.delete();
      }
      cluster.run(4, 'cannot start');
      cluster.edit({ destination: {} });
      cluster.reconcile();
      assert.equal(cluster.jobs.unfinished.length, 1);
      assert.match(cluster.message, /cannot start/);
    });
  }

  it('a running cluster says so, and keeps its members', () => {
    const cluster = readyCluster();
    cluster.edit({ restore: { confirm: cluster.status.confirmationToken ?? '' } });
    cluster.run(5);
    assert.match(cluster.status.message ?? '', REMEDY);

    const { archive } = new FakeCluster({ archive: { destination: {} } }).resource.spec;
    cluster.edit({ restore: undefined, archive });
    cluster.run(5);
    assert.match(cluster.condition('ArchiveHealthy').message, REMEDY);
    assert.deepEqual(cluster.restarted, []);
  });

  it('a backup says so, and starts no Job', () => {
    const { resource: cluster, now } = readyCluster();
    const observed = { cluster, now, pods: [], restoringClusters: [] };
    const { steps, status } = planBackup(backupTo({}), observed, {
      defaultImage: 'image',
      operatorNamespace: 'operator',
    });
    assert.deepEqual(steps, []);
    assert.match(status?.message ?? '', REMEDY);
  });
});
