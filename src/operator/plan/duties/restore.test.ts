import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { parseCoordinationBackup, type CoordinationBackup } from '../../../api/coordination-backup.ts';
import { mountsRestoreSource, RESTORE_CONTAINER } from '../../resources/backup/restore.ts';
import type { Job } from '../../resources/kubernetes.ts';
import { INITIALIZE_FLAG } from '../../resources/pod-template.ts';
import type { MemberReport } from '../model/member-report.ts';
import type { Observed } from '../model/observed.ts';
import { bootstrapChange } from '../state/bootstrap-decision.ts';
import { FakeCluster } from '../testing/fake-cluster.ts';
import { BACKUP_CLAIM, type CheckOutcome } from '../testing/fake-snapshot-checks.ts';

const sha256 = 'ab'.repeat(32);
const bucket = { bucket: 'backups', endpoint: 'http://s3:7070', credentialsSecretRef: { name: 'keys' } };
const today = { s3: { ...bucket, key: 'today.gz' } };
const yesterday = { s3: { ...bucket, key: 'yesterday.gz' } };

function restoringCluster(restore: object, spec: object = {}): FakeCluster {
  return new FakeCluster({ ...spec, bootstrap: { restore } });
}

function serverTemplate({ statefulSet }: FakeCluster) {
  const spec = statefulSet?.spec.template.spec;
  assert.ok(spec, 'the StatefulSet exists');
  return spec;
}

describe('a cluster that is restored from a snapshot', () => {
  test('starts its members with a restore container instead of permission to begin with an empty tree', () => {
    const cluster = restoringCluster({ ...today, sha256 });
    cluster.run(3);
    const { initContainers: [restore] = [], containers } = serverTemplate(cluster);
    assert.equal(restore?.name, RESTORE_CONTAINER);
    assert.equal(
      restore.args.join(' '),
      `restore s3://backups/today.gz /data --if-empty --sha256 ${sha256} --s3-endpoint http://s3:7070`,
    );
    assert.ok(!containers[0]?.args.includes(INITIALIZE_FLAG));
    cluster.run(7);
    assert.equal(cluster.status.phase, 'Ready');
    const { phase, origin, restoreFrom } = cluster.status.bootstrap ?? {};
    assert.deepEqual([phase, origin, restoreFrom], ['Completed', 'Restored', { ...today, sha256 }]);
    assert.deepEqual(cluster.lastWrites, [5, 5, 5]);
  });

  test('begins at minEpoch, and waits if the image cannot', () => {
    const cluster = restoringCluster({ ...today, minEpoch: 5000 });
    cluster.run(10);
    assert.match(cluster.status.message ?? '', /image is too old for minEpoch/);
    assert.equal(cluster.pods.size, 0);
    cluster.snapshotChecks.outcome = { sha256, nextEpoch: 1100 };
    cluster.snapshotChecks.deleteFinishedJobs();
    cluster.run(12);
    const { phase, bootstrap } = cluster.status;
    assert.deepEqual([phase, bootstrap?.restoreFrom?.checked?.epoch], ['Ready', 5000]);
  });

  test('protects the arguments of its pods from variable expansion, which could reveal a secret', () => {
    const cluster = restoringCluster({ s3: { ...bucket, key: '$(AWS_SECRET_ACCESS_KEY)/5$$.gz' } });
    cluster.reconcile();
    const job = [...cluster.objects.values()].find(({ kind }) => kind === 'Job') as Job;
    const { containers } = job.spec.template.spec as { containers: { args: string[] }[] };
    cluster.run(3);
    const { initContainers = [] } = serverTemplate(cluster);
    assert.deepEqual(
      // Kubernetes replaces $$ by $, and does not expand what follows.
      [...containers, ...initContainers].map(({ args }) => args[1]),
      Array(2).fill('s3://backups/$$(AWS_SECRET_ACCESS_KEY)/5$$$$.gz'),
    );
  });

  test('restores only once: a member that loses its volume later synchronizes from the others', () => {
    const cluster = restoringCluster(today);
    cluster.run(9);
    assert.equal(serverTemplate(cluster).initContainers, undefined);
    assert.ok(cluster.write());
    cluster.run(2);
    cluster.loseVolume('data-test-1');
    cluster.run(8);
    assert.deepEqual(cluster.lastWrites, [6, 6, 6]);
    assert.deepEqual(cluster.restarted, [], 'removing the restore container restarts no member');
  });

  test('restores only once, also in the first pods, whose template had the restore container', () => {
    const cluster = restoringCluster(today);
    cluster.run(9);
    assert.ok(cluster.write());
    for (const name of ['test-0', 'test-1', 'test-2']) {
      cluster.wipeDisk(name);
      assert.equal(cluster.disks.get(`data-${name}`)?.lastWrite, undefined, 'the snapshot is older than the others');
      cluster.run(2);
    }
    assert.deepEqual(cluster.lastWrites, [6, 6, 6]);
    assert.deepEqual(cluster.restarted, []);
  });

  test('starts after an outage of all nodes even if the Secret of the bucket is gone', () => {
    const cluster = restoringCluster(today);
    cluster.run(9);
    assert.ok(cluster.write());
    const waiting = { reason: 'CreateContainerConfigError', message: 'secret "keys" not found' };
    const status = {
      phase: 'Pending',
      conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: cluster.now }],
      initContainerStatuses: [{ name: RESTORE_CONTAINER, state: { waiting } }],
      containerStatuses: [],
    };
    for (const [name, pod] of cluster.pods) cluster.pods.set(name, { ...pod, process: 'pending', status });
    cluster.run(20);
    assert.deepEqual(cluster.lastWrites, [6, 6, 6]);
    assert.equal(cluster.status.phase, 'Ready');
  });

  test('goes by the container of zabctl if an injected sidecar keeps the check from ending', () => {
    const cluster = restoringCluster(today);
    cluster.snapshotChecks.hasSidecar = true;
    cluster.run(12);
    assert.equal(cluster.status.phase, 'Ready');
    assert.deepEqual(cluster.snapshotChecks.observe().jobs, []);
  });

  test('does not replace the volumes of an earlier cluster', () => {
    const cluster = restoringCluster(today);
    cluster.run(9);
    cluster.delete();
    cluster.reconcile();
    cluster.create({ bootstrap: { restore: today } });
    cluster.run(3);
    assert.equal(cluster.status.phase, 'Blocked');
    assert.match(
      cluster.condition('Accepted').message,
      /a restore never replaces data\. Remove spec\.bootstrap\.restore /,
    );
    assert.doesNotMatch(cluster.condition('Accepted').message, /delete/i);
  });
});

describe('the snapshot is checked before any member is created', () => {
  test('by one Job, and the status says what the cluster waits for', () => {
    const cluster = restoringCluster(today);
    cluster.reconcile();
    cluster.reconcile();
    assert.deepEqual(
      [...cluster.objects.values()].map(({ kind }) => kind),
      ['Job'],
    );
    assert.deepEqual([cluster.status.phase, cluster.condition('Accepted').status], ['Bootstrapping', 'True']);
    assert.equal(cluster.condition('Progressing').reason, 'CheckingSnapshot');
    assert.match(cluster.condition('Ready').message, /s3:\/\/backups\/today\.gz/);
    cluster.run(9);
    assert.equal(cluster.status.phase, 'Ready');
    assert.equal(cluster.snapshotChecks.reads, 1);
  });

  test('and every member must restore the same file', () => {
    const cluster = restoringCluster(today);
    cluster.run(3);
    assert.equal(cluster.status.bootstrap?.restoreFrom?.sha256, sha256);
    const [restore] = serverTemplate(cluster).initContainers ?? [];
    assert.ok(restore?.args.join(' ').includes(`--sha256 ${sha256}`));
  });

  test('and blocks the cluster if it is unusable, until the manifest names another one', () => {
    const cluster = restoringCluster(today);
    cluster.snapshotChecks.outcome = { error: 'ZK_BACKUP_FAILED: reading s3://backups/today.gz: NoSuchKey (404)' };
    const events = cluster.run(3);
    assert.equal(cluster.status.phase, 'Blocked');
    assert.equal(cluster.condition('Accepted').reason, 'SnapshotUnusable');
    assert.match(cluster.condition('Accepted').message, /NoSuchKey .* Correct spec\.bootstrap\.restore/);
    assert.deepEqual(
      events.filter(({ type }) => type === 'Warning').map(({ reason }) => reason),
      ['SnapshotUnusable'],
    );
    cluster.snapshotChecks.outcome = { sha256 };
    cluster.edit({ bootstrap: { restore: yesterday } });
    cluster.run(9);
    assert.equal(cluster.status.phase, 'Ready');
    assert.equal(cluster.status.bootstrap?.restoreFrom?.s3?.key, 'yesterday.gz');
  });

  test('repeatedly while it is unusable, and meanwhile the status keeps the last result', () => {
    const cluster = restoringCluster(today);
    cluster.snapshotChecks.outcome = { error: 'no such object' };
    cluster.run(3);
    const before = cluster.condition('Accepted');
    cluster.snapshotChecks.deleteFinishedJobs();
    cluster.reconcile();
    assert.deepEqual(cluster.condition('Accepted'), before);
    cluster.tick();
    cluster.reconcile();
    assert.deepEqual(cluster.condition('Accepted'), before);
    assert.equal(cluster.snapshotChecks.reads, 2);
    cluster.snapshotChecks.outcome = { sha256 };
    cluster.snapshotChecks.deleteFinishedJobs();
    cluster.run(9);
    assert.equal(cluster.status.phase, 'Ready');
  });

  test('and a pod that cannot start for that is reported, and starts once the cause is gone', () => {
    const cluster = restoringCluster(today);
    cluster.snapshotChecks.outcome = 'cannot start';
    cluster.run(3);
    assert.match(cluster.condition('Accepted').message, /\(secret "keys" not found\)\. Create the missing Secret/);
    cluster.snapshotChecks.outcome = { sha256 };
    cluster.run(9);
    assert.equal(cluster.status.phase, 'Ready');
  });

  test('and rejected if it has another checksum than the manifest demands', () => {
    const cluster = restoringCluster({ ...today, sha256: 'cd'.repeat(32) });
    cluster.run(3);
    assert.match(cluster.condition('Accepted').message, /the file has SHA-256 abab\w+, but cdcd\w+ is required/);
    assert.equal(cluster.status.bootstrap, undefined);
  });

  test('and the Job is deleted when the manifest names another one', () => {
    const cluster = restoringCluster(today);
    cluster.reconcile();
    cluster.edit({ bootstrap: { restore: yesterday } });
    cluster.reconcile();
    assert.equal(cluster.snapshotChecks.observe().jobs.length, 1);
  });

  test('so that the ensemble is formed once, from a checked snapshot, wherever the operator crashes', async () => {
    const action = fc.oneof(
      fc.nat({ max: 3 }).map((writesMax) => ({ writesMax })),
      fc.constantFrom('tick' as const, 'pods are deleted' as const, 'Jobs are deleted' as const),
      fc
        .constantFrom<CheckOutcome>({ sha256 }, { error: 'no such object' }, 'cannot start')
        .map((outcome) => ({ outcome })),
    );
    await fc.assert(
      fc.property(fc.array(action, { maxLength: 30 }), (actions) => {
        const cluster = restoringCluster(today);
        for (const step of actions) {
          if (step === 'tick') cluster.tick();
          else if (step === 'pods are deleted') cluster.snapshotChecks.deletePods();
          else if (step === 'Jobs are deleted') cluster.snapshotChecks.deleteFinishedJobs();
          else if ('writesMax' in step) cluster.reconcile(step.writesMax);
          else cluster.snapshotChecks.outcome = step.outcome;
          const { bootstrap } = cluster.status;
          assert.ok(bootstrap === undefined || bootstrap.restoreFrom?.sha256 === sha256, 'the snapshot was checked');
          assert.ok(cluster.statefulSet === undefined || bootstrap !== undefined, 'the latch is written first');
        }
        cluster.snapshotChecks.outcome = { sha256 };
        cluster.snapshotChecks.deleteFinishedJobs();
        cluster.run(12);
        assert.equal(cluster.status.phase, 'Ready');
      }),
    );
  });
});

describe('a restore that is stuck', () => {
  test('is retried with another snapshot that the manifest names', () => {
    const storage = { size: '1Gi', whenDeleted: 'Retain', whenScaled: 'Retain', storageClassName: 'missing' } as const;
    const cluster = restoringCluster(today, { storage });
    cluster.run(5);
    assert.equal(cluster.status.bootstrap?.restoreFrom?.s3?.key, 'today.gz');
    cluster.run(70);
    cluster.edit({ bootstrap: { restore: yesterday } });
    cluster.run(12);
    assert.equal(cluster.status.bootstrap?.restoreFrom?.s3?.key, 'yesterday.gz');
    cluster.editStorage({ storageClassName: 'fast' });
    cluster.run(12);
    assert.equal(cluster.status.phase, 'Ready');
  });

  test('is retried with a minEpoch that the manifest has gained', () => {
    const cluster = restoringCluster(today, { storage: { storageClassName: 'missing' } });
    cluster.snapshotChecks.outcome = { sha256, nextEpoch: 1100 };
    cluster.run(75);
    assert.equal(cluster.status.bootstrap?.restoreFrom?.checked?.epoch, 1100);
    cluster.edit({ bootstrap: { restore: { ...today, minEpoch: 5000 } } });
    cluster.run(12);
    assert.equal(cluster.status.bootstrap?.restoreFrom?.checked?.epoch, 5000);
  });

  test('is not retried if a client has written after the snapshot, by the epoch of the transaction', () => {
    const cluster = restoringCluster(today);
    cluster.stopNode(2);
    cluster.run(8);
    assert.equal(cluster.status.bootstrap?.phase, 'Started');
    cluster.corruptData('test-1');
    const [[name, before] = []] = [...cluster.observe().reports];
    assert.ok(name !== undefined && before !== undefined);
    // The snapshot ends in epoch 1, the first leader had epoch 2, and the current one has epoch 3.
    const serving = {
      ...before,
      serving: true,
      epoch: 3,
      configuration: { ...before.configuration, version: '200000000' },
    };
    const looking = { ...serving, serving: false, state: 'looking', epoch: 0 } as const;
    const initial = { ...serving, configuration: { ...before.configuration, version: '0' } };
    const isRetried = (report: MemberReport, lastZxid: string): boolean => {
      const reports = new Map([[name, { ...report, lastZxid }]]);
      return cluster.plan({ ...cluster.observe(), reports }).steps.some((step) => step.do === 'delete');
    };
    for (const report of [serving, looking, initial]) assert.ok(isRetried(report, '0x100000005'));
    for (const report of [serving, looking]) assert.ok(!isRetried(report, '0x200000001'));
    assert.ok(!isRetried(initial, '0x300000001'));
  });
});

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
  const cluster = restoringCluster(restore, spec);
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
