import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { parseCoordinationBackup, type CoordinationBackup } from '../../../api/coordination-backup.ts';
import { mountsRestoreSource } from '../../resources/backup/restore.ts';
import type { Observed } from '../model/observed.ts';
import { bootstrapChange } from './bootstrap-decision.ts';
import { FakeCluster } from '../testing/fake-cluster.ts';
import { BACKUP_CLAIM } from '../testing/fake-snapshot-checks.ts';

const sha256 = 'ab'.repeat(32);
const bucket = { bucket: 'backups', endpoint: 'http://s3:7070', credentialsSecretRef: { name: 'keys' } };

interface BackupOptions {
  readonly namespace?: string;
  readonly status?: object;
  readonly destination?: object;
  readonly restorableIn?: string;
  readonly deletionTimestamp?: string;
}

function backup(options: BackupOptions = {}): CoordinationBackup {
  const { namespace = 'default', restorableIn, deletionTimestamp } = options;
  return parseCoordinationBackup({
    apiVersion: 'zabkeeper.dev/v1alpha1',
    kind: 'CoordinationBackup',
    metadata: {
      name: 'monday',
      namespace,
      uid: 'uid-7',
      ...(restorableIn === undefined ? {} : { annotations: { 'zabkeeper.dev/restorable-in': restorableIn } }),
      ...(deletionTimestamp === undefined ? {} : { deletionTimestamp }),
    },
    spec: { clusterRef: { name: 'zoo' }, destination: options.destination ?? { s3: bucket } },
    status: options.status ?? { phase: 'Complete', sha256 },
  } as Parameters<typeof parseCoordinationBackup>[0]);
}

/** A cluster that restores, after some reconciles in which the operator observes these objects. */
function reconciledWith(restore: object, objects: Partial<Observed>, spec: object = {}): FakeCluster {
  const cluster = new FakeCluster({ ...spec, bootstrap: { restore } });
  cluster.overrideObserved((observed) => ({ ...observed, ...objects }));
  cluster.run(2);
  return cluster;
}

describe('spec.bootstrap.restore', () => {
  const own = { backup: { name: 'monday' } };
  const foreign = { backup: { name: 'monday', namespace: 'other' } };
  const volume = { volume: { claimName: 'disk', file: 'a.gz' } };

  test('is resolved to one file, which the latch records, whatever happens to the backup afterwards', () => {
    const cluster = reconciledWith(own, { restoreBackup: backup() });
    assert.deepEqual(cluster.status.bootstrap?.restoreFrom, {
      s3: { ...bucket, key: 'default/zoo/monday-uid-7.gz' },
      sha256,
    });
  });

  test('can name a backup of another namespace that allows it', () => {
    const cluster = reconciledWith(foreign, { restoreBackup: backup({ namespace: 'other', restorableIn: 'default' }) });
    assert.equal(cluster.status.bootstrap?.origin, 'Restored');
  });

  test('can name a volume that only one node can mount: one member restores, and releases it once the others have joined', () => {
    const cluster = reconciledWith(volume, { restoreClaim: BACKUP_CLAIM });
    assert.deepEqual([cluster.status.bootstrap?.origin, cluster.status.bootstrap?.replicas], ['Restored', 1]);
    for (let second = 0; second < 60 && cluster.status.phase !== 'Ready'; second++) cluster.run(1);
    assert.equal(cluster.status.phase, 'Ready');
    assert.deepEqual(cluster.lastWrites, [5, 5, 5]);
    assert.deepEqual(cluster.restarted, ['test-0']);
    assert.deepEqual([...cluster.pods.values()].filter(mountsRestoreSource), []);
  });

  test('is not begun again if version 0.3 began it from a volume with all members', () => {
    const { resource, status } = reconciledWith(volume, { restoreClaim: BACKUP_CLAIM });
    const { bootstrap } = status;
    assert.ok(bootstrap?.restoreFrom);
    const restore = { field: 'spec.bootstrap.restore', source: bootstrap.restoreFrom } as const;
    assert.equal(bootstrapChange(resource, { ...bootstrap, replicas: 3 }, restore), undefined);
    assert.equal(
      bootstrapChange(resource, { ...bootstrap, replicas: 5 }, restore),
      'spec.replicas changed from 5 to 3',
    );
  });

  test('waits for a backup that is running', () => {
    const cluster = reconciledWith(own, { restoreBackup: backup({ status: { phase: 'Running' } }) });
    assert.deepEqual([cluster.status.phase, cluster.condition('Accepted').status], ['Bootstrapping', 'True']);
    assert.equal(cluster.condition('Ready').reason, 'WaitingForBackup');
  });

  const unavailable: Readonly<
    Record<string, readonly [restore: object, observed: Partial<Observed>, message: RegExp]>
  > = {
    'does not exist': [own, {}, /^CoordinationBackup default\/monday does not exist\. Create it/],
    'has another schema': [
      own,
      { restoreBackupSchemaErrors: 'spec.destination: expected object' },
      /schema of this operator \(spec\.destination: .*\)\. Install the same version of the operator and its CRDs/,
    ],
    failed: [
      own,
      { restoreBackup: backup({ status: { phase: 'Failed' } }) },
      /failed and has no snapshot\. Name another/,
    ],
    'is being deleted': [
      own,
      { restoreBackup: backup({ deletionTimestamp: '2026-01-01T00:00:00Z' }) },
      /is being deleted\. Name another backup/,
    ],
    'is in another namespace that does not allow it': [
      foreign,
      { restoreBackup: backup({ namespace: 'other', restorableIn: 'a, b' }) },
      /does not exist, or does not allow .* zabkeeper\.dev\/restorable-in=default$/,
    ],
    'does not exist in another namespace, which the message does not reveal': [
      foreign,
      {},
      /does not exist, or does not allow .* zabkeeper\.dev\/restorable-in=default$/,
    ],
    'is in a namespace that the operator cannot read': [
      foreign,
      { isRestoreBackupForbidden: true },
      /no permission to read CoordinationBackup other\/monday\. .* name the location of the snapshot/,
    ],
    'is on a volume of another namespace': [
      foreign,
      {
        restoreBackup: backup({
          namespace: 'other',
          restorableIn: '*',
          destination: { volume: { claimName: 'disk' } },
        }),
      },
      /pods of another namespace cannot mount\. Restore in namespace other/,
    ],
    'is on a volume that does not exist': [volume, {}, /^PersistentVolumeClaim disk does not exist\. Create it/],
  };
  for (const [what, [restore, observed, message]] of Object.entries(unavailable)) {
    test(`blocks the cluster if the backup ${what}`, () => {
      const cluster = reconciledWith(restore, observed);
      assert.equal(cluster.status.phase, 'Blocked');
      assert.equal(cluster.status.bootstrap, undefined);
      assert.equal(cluster.condition('Accepted').reason, 'RestoreSourceUnavailable');
      assert.match(cluster.condition('Accepted').message, message);
      assert.deepEqual([...cluster.objects.keys()], [], 'nothing is created');
    });
  }
});
