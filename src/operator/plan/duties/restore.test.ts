import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { RESTORE_CONTAINER } from '../../resources/backup/restore.ts';
import type { Job } from '../../resources/kubernetes.ts';
import { INITIALIZE_FLAG } from '../../resources/pod-template.ts';
import type { MemberReport } from '../model/member-report.ts';
import { FakeCluster } from '../testing/fake-cluster.ts';
import type { CheckOutcome } from '../testing/fake-snapshot-checks.ts';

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
