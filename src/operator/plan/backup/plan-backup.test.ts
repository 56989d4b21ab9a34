import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { parseCoordinationCluster } from '../../../api/coordination-cluster.ts';
import { backupLocation } from '../../resources/backup/backup-jobs.ts';
import { planBackup } from './plan-backup.ts';
import { FakeBackupCluster, type AttemptOutcome } from '../testing/fake-backup-cluster.ts';

describe('a backup', () => {
  test('is taken by one Job, and its status describes the stored snapshot', () => {
    const cluster = new FakeBackupCluster();
    cluster.run();
    const { conditions, ...status } = cluster.status;
    assert.deepEqual(status, {
      observedGeneration: 1,
      phase: 'Complete',
      startedAt: '2026-01-01T00:00:00.000Z',
      completedAt: '2026-01-01T00:00:10.000Z',
      location: 's3://backups/default/zoo/monday-uid-b.gz',
      zxid: '0x1',
      znodes: 5,
      digest: '0x9',
      sizeBytes: 100,
      sha256: 'ab',
      member: 'zoo-1',
      serverVersion: '1',
      clusterUid: 'uid-c',
    });
    assert.deepEqual(
      conditions?.map(({ type, status: value, reason }) => [type, value, reason]),
      [['Complete', 'True', 'Verified']],
    );
    assert.deepEqual(cluster.eventReasons, ['Normal BackupStarted', 'Normal BackupCompleted']);
  });

  test('waits until the cluster is available', () => {
    const cluster = new FakeBackupCluster();
    cluster.isClusterAvailable = false;
    cluster.run();
    assert.equal(cluster.status.phase, 'Pending');
    assert.equal(cluster.message, 'CoordinationCluster zoo is not available. 0 of 3 voters serve');
    assert.equal(cluster.status.message, cluster.message, 'kubectl get shows what is wrong');
    assert.deepEqual(cluster.eventReasons, ['Warning ClusterNotAvailable']);
    cluster.isClusterAvailable = true;
    cluster.reconcile();
    assert.deepEqual([cluster.status.phase, cluster.status.message], ['Running', undefined]);
    cluster.run();
    assert.deepEqual([cluster.status.phase, cluster.status.message], ['Complete', undefined]);
  });

  test('waits while the cluster does not match the schema of the operator; an existing one can be removed all the same', () => {
    const cluster = new FakeBackupCluster({ deletionPolicy: 'Delete' });
    cluster.clusterSchemaErrors = 'spec.replicas: expected number';
    cluster.run();
    assert.equal(cluster.status.phase, 'Pending');
    assert.match(
      cluster.message,
      /\(spec\.replicas: expected number\)\. Install the same version of the operator and its CRDs$/,
    );
    assert.deepEqual(cluster.eventReasons, ['Warning ClusterUnsupported']);
    cluster.clusterSchemaErrors = undefined;
    cluster.run();
    assert.equal(cluster.status.phase, 'Complete');
    cluster.clusterSchemaErrors = 'spec.replicas: expected number';
    cluster.delete();
    cluster.run();
    assert.deepEqual([cluster.isGone, cluster.stored.isPresent], [true, false]);
  });

  test('is retried by Kubernetes, and fails for good after five attempts', () => {
    const cluster = new FakeBackupCluster();
    cluster.run(2, 'fails');
    cluster.reconcile();
    assert.match(cluster.status.message ?? '', /2 attempts failed, and the last error was: /);
    cluster.reconcile();
    assert.equal(cluster.status.phase, 'Running');
    assert.match(
      cluster.message,
      /2 attempts failed, and the last error was: ZK_BACKUP_FAILED: no answer; Kubernetes tries again/,
    );
    cluster.run(8, 'fails');
    assert.equal(cluster.status.phase, 'Failed');
    assert.match(
      cluster.message,
      /^No snapshot is stored: 5 attempts failed, .*\. Correct the cause and create another/,
    );
    cluster.run();
    assert.equal(cluster.status.phase, 'Failed');
  });

  test('fails at its deadline with the reason why its pod could not start', () => {
    const cluster = new FakeBackupCluster({ activeDeadlineSeconds: 60 });
    cluster.run(3, 'cannot start');
    assert.equal(cluster.job?.spec.activeDeadlineSeconds, 60);
    cluster.exceedDeadline();
    cluster.reconcile();
    assert.equal(cluster.status.phase, 'Failed');
    assert.match(
      cluster.message,
      /\(60 s\), because its pod could not start: .*"keys" not found.*, then create another/,
    );
    assert.equal(cluster.eventReasons.at(-1), 'Warning BackupFailed');
  });
});

describe('an operator that was down while the Job ran', () => {
  test('records the Events of start and end', () => {
    const cluster = new FakeBackupCluster();
    // The finalizer and the Job.
    cluster.reconcile(2);
    assert.equal(cluster.resource.status, undefined);
    cluster.run();
    assert.deepEqual(cluster.eventReasons, ['Normal BackupStarted', 'Normal BackupCompleted']);
  });

  test('records the start once, also where it finds that the result is lost', () => {
    const cluster = new FakeBackupCluster();
    // The finalizer, the Job and the Event.
    cluster.reconcile(3);
    cluster.tick();
    cluster.jobs.deletePods();
    cluster.run();
    assert.deepEqual(cluster.eventReasons, [
      'Normal BackupStarted',
      'Normal ResultLost',
      'Normal BackupResumed',
      'Normal BackupCompleted',
    ]);
  });

  test('has a stored snapshot verified by another Job where the result is lost, instead of taking another one', () => {
    for (const lose of ['deletePods', 'deleteFinishedJobs'] as const) {
      const cluster = new FakeBackupCluster();
      cluster.reconcile();
      cluster.tick();
      cluster.jobs[lose]();
      cluster.run();
      const { phase, startedAt } = cluster.status;
      assert.deepEqual([phase, cluster.stored.count], ['Complete', 1], lose);
      assert.equal(startedAt, '2026-01-01T00:00:00.000Z', 'retention and alerts go by the age of the snapshot');
    }
  });
});

describe('a deleted backup', () => {
  test('keeps its stored snapshot by default, and an Event says where it is', () => {
    const cluster = new FakeBackupCluster();
    cluster.run();
    cluster.delete();
    cluster.run();
    assert.deepEqual([cluster.isGone, cluster.stored.isPresent], [true, true]);
    assert.match(cluster.events.at(-1)?.message ?? '', /^Retained s3:\/\/backups\//);
  });

  test('with deletionPolicy: Delete is gone once a Job has removed its snapshot', () => {
    const cluster = new FakeBackupCluster({ deletionPolicy: 'Delete' });
    cluster.run();
    cluster.delete();
    cluster.run();
    assert.deepEqual([cluster.isGone, cluster.stored.isPresent], [true, false]);
    assert.equal(cluster.eventReasons.at(-1), 'Normal SnapshotRemoved');
  });

  test('leaves no snapshot behind, wherever the operator crashed before and after the deletion', () => {
    for (let before = 0; before < 5; before++) {
      for (let after = 0; after < 5; after++) {
        const cluster = new FakeBackupCluster({ deletionPolicy: 'Delete' });
        cluster.reconcile(before);
        cluster.tick();
        cluster.delete();
        cluster.reconcile(after);
        cluster.run();
        assert.ok(cluster.isGone);
        assert.equal(cluster.stored.isPresent, false, `crashed after ${before} and after ${after} writes`);
      }
    }
  });

  test('keeps its snapshot while a cluster is being bootstrapped from it', () => {
    const cluster = new FakeBackupCluster({ deletionPolicy: 'Delete' });
    cluster.run();
    const restoreFrom = backupLocation(cluster.resource);
    const copy = (phase: 'Started' | 'Completed') =>
      parseCoordinationCluster({
        apiVersion: 'zabkeeper.dev/v1alpha1',
        kind: 'CoordinationCluster',
        metadata: { name: 'copy', namespace: 'other', uid: 'uid-d' },
        spec: {},
        status: {
          bootstrap: {
            phase,
            id: 'uid-d',
            origin: 'Restored',
            replicas: 3,
            startedAt: '2026-01-01T00:00:00Z',
            restoreFrom,
          },
        },
      });
    cluster.restoringClusters = [copy('Started')];
    cluster.delete();
    cluster.run();
    assert.equal(cluster.stored.isPresent, true);
    assert.match(cluster.message, /because CoordinationCluster other\/copy is restoring it\. Wait for the end/);
    assert.equal(cluster.events.filter(({ reason }) => reason === 'StillNeeded').length, 1);
    cluster.restoringClusters = undefined;
    cluster.run();
    assert.equal(cluster.stored.isPresent, true);
    assert.match(
      cluster.message,
      /does not match the schema .* Install the same version of the operator and its CRDs$/,
    );
    cluster.restoringClusters = [copy('Completed')];
    cluster.run();
    assert.deepEqual([cluster.isGone, cluster.stored.isPresent], [true, false]);
  });

  test('says why the pod that removes its snapshot cannot start, and how to keep the snapshot instead', () => {
    const cluster = new FakeBackupCluster({ deletionPolicy: 'Delete' });
    cluster.run();
    cluster.delete();
    cluster.run(4, 'cannot start');
    assert.match(cluster.message, /Create the missing Secret.*, or set spec\.deletionPolicy to Retain/);
    cluster.run();
    assert.ok(cluster.isGone);
  });

  test('gets another Job if the pod that removes its snapshot cannot start, and the cluster is corrected', () => {
    const cluster = new FakeBackupCluster({ deletionPolicy: 'Delete' });
    cluster.run();
    cluster.jobOptions = { scheduling: { nodeSelector: { pool: 'misspelled' } } };
    cluster.delete();
    cluster.run(4, 'cannot start');
    const [stuck] = cluster.jobs.unfinished;
    cluster.run(4, 'cannot start');
    assert.equal(cluster.jobs.unfinished[0]?.metadata.uid, stuck?.metadata.uid, 'the same manifest keeps the Job');
    cluster.jobOptions = { scheduling: { nodeSelector: { pool: 'jobs' } } };
    cluster.run(2, 'cannot start');
    assert.deepEqual(
      cluster.jobs.unfinished.map(({ spec }) => spec.template.spec['nodeSelector']),
      [{ pool: 'jobs' }],
    );
    cluster.run();
    assert.deepEqual([cluster.isGone, cluster.stored.isPresent], [true, false]);
  });

  test('stays while its snapshot cannot be removed, until deletionPolicy is set to Retain', () => {
    const cluster = new FakeBackupCluster({ deletionPolicy: 'Delete' });
    cluster.run();
    cluster.delete();
    cluster.run(9, 'fails');
    assert.equal(cluster.status.phase, 'Deleting');
    assert.match(
      cluster.message,
      /could not be removed: .*delete Job remove-uid-b to try again, or set spec\.deletionPolicy/,
    );
    cluster.edit({ deletionPolicy: 'Retain' });
    cluster.reconcile();
    assert.ok(cluster.isGone);
  });
});

test('under random faults and crashes a backup is stored once, complete only where it is stored, and its Events come once', async () => {
  const action = fc.oneof(
    fc.nat({ max: 4 }).map((writesMax) => ({ writesMax })),
    fc
      .constantFrom<AttemptOutcome>('succeeds', 'fails', 'is killed after storing', 'cannot start')
      .map((outcome) => ({ outcome })),
    fc.constantFrom('pods are deleted' as const, 'Jobs are deleted' as const, 'reconcile' as const),
    fc.boolean().map((isAvailable) => ({ isAvailable })),
  );
  await fc.assert(
    fc.property(
      fc.array(action, { maxLength: 40 }),
      fc.boolean(),
      fc.constantFrom('Delete', 'Retain'),
      (actions, isDeleted, deletionPolicy) => {
        const cluster = new FakeBackupCluster({ deletionPolicy });
        for (const step of actions) {
          if (step === 'pods are deleted') cluster.jobs.deletePods();
          else if (step === 'Jobs are deleted') cluster.jobs.deleteFinishedJobs();
          else if (step === 'reconcile') cluster.reconcile();
          else if ('writesMax' in step) cluster.reconcile(step.writesMax);
          else if ('outcome' in step) cluster.tick(step.outcome);
          else cluster.isClusterAvailable = step.isAvailable;
          assert.ok(cluster.stored.count <= 1, 'stored once');
          assert.ok(
            cluster.status.phase !== 'Complete' || cluster.stored.isPresent,
            'complete only where it is stored',
          );
        }
        cluster.isClusterAvailable = true;
        cluster.run(12);
        assert.match(cluster.status.phase ?? '', /^(Complete|Failed)$/);
        const reasons = cluster.events.map(({ reason }) => reason);
        const starts = reasons.filter((reason) => reason === 'BackupStarted').length;
        const ends = reasons.filter((reason) => reason === 'BackupCompleted' || reason === 'BackupFailed').length;
        assert.ok(starts > 0 && ends > 0, reasons.join(', '));
        // What Kubernetes deletes before the operator has recorded it is done, and recorded, again.
        const isAnythingLost = actions.some((step) => typeof step === 'string' && step.endsWith('are deleted'));
        if (!isAnythingLost) assert.deepEqual([starts, ends], [1, 1], reasons.join(', '));
        if (!isDeleted) return;
        cluster.delete();
        cluster.run();
        assert.ok(cluster.isGone);
        if (deletionPolicy === 'Delete') assert.equal(cluster.stored.isPresent, false);
      },
    ),
    { numRuns: 300 },
  );
});

test('a backup that was restored with its status, and has a new UID, keeps its location', () => {
  const { resource } = new FakeBackupCluster();
  const key = 'default/zoo/monday-0b6f1c1e-7a53-4c0e-9d55-3f2a8c4e6b10.gz';
  assert.equal(backupLocation({ ...resource, status: { location: `s3://backups/${key}` } }).s3?.key, key);
});

test('deleting the copy of a backup, as after a drill, leaves the snapshot to the original', () => {
  const cluster = new FakeBackupCluster({ deletionPolicy: 'Delete' });
  cluster.run();
  cluster.delete();
  const { metadata, status, ...rest } = cluster.resource;
  const original = '0b6f1c1e-7a53-4c0e-9d55-3f2a8c4e6b10';
  const location = `s3://backups/default/zoo/monday-${original}.gz`;
  const stepsFor = (uid: string) =>
    planBackup(
      { ...rest, metadata: { ...metadata, uid }, status: { ...status, location } },
      { now: metadata.deletionTimestamp ?? '', pods: [], restoringClusters: [] },
      { defaultImage: 'zabkeeper:test', operatorNamespace: 'zabkeeper-system' },
    ).steps;
  assert.partialDeepStrictEqual(stepsFor(original), [{ do: 'create', kind: 'Job' }]);
  assert.partialDeepStrictEqual(stepsFor('7c1d2e3f-7a53-4c0e-9d55-3f2a8c4e6b10'), [
    { do: 'setFinalizers', announce: { reason: 'SnapshotRetained' } },
  ]);
});
