import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { createBackup, waitForBackup } from './support/backups.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { countEvents } from './support/events.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { OperatorUnderTest } from './support/operator-under-test.ts';
import { S3Server } from './support/s3-server.ts';
import { minutesBetween, ScheduleUnderTest, timeOf } from './support/schedule.ts';

// Takes, restores, schedules and deletes backups with an operator that crashes after every write that changes something.

/** Enough for tens of restarts of the operator on a busy machine. */
const READY_TIMEOUT_MS = 480_000;

const cluster = new ClusterUnderTest('e2e-backup-crashes');
const { namespace } = cluster;
const clusterRef = { name: cluster.name };
const spec = {
  replicas: 1,
  storage: { size: '256Mi', whenDeleted: 'Delete' },
  config: { 'admin.rateLimiterIntervalInMS': 100 },
};
let operator: OperatorUnderTest;
let s3: S3Server;
let schedule: ScheduleUnderTest;

before(async () => {
  operator = await OperatorUnderTest.start({
    watchNamespace: namespace,
    failpoints: 'crash-after-every-write=/state/changes',
  });
  await cluster.create(spec);
  const [client, server] = await Promise.all([
    ClientPod.start(namespace),
    S3Server.start(namespace),
    cluster.waitUntilReady(READY_TIMEOUT_MS),
  ]);
  s3 = server;
  await client.run('populate', cluster.address, '/bulk', '10', '1000');
});

after(async () => {
  await kubectl(['-n', namespace, 'delete', 'cbs,cb', '--all', '--timeout=120s'], { timeoutMs: 130_000 });
  await cluster.remove();
  await operator?.stop();
});

test('one Job takes a backup, and each of its Events is recorded once', async () => {
  await createBackup(namespace, 'first', { clusterRef, destination: s3.destination(), deletionPolicy: 'Delete' });
  const { status } = await waitForBackup(namespace, 'first');
  const stored = (await s3.objects()).filter(({ path }) => path.endsWith('.gz'));
  assert.deepEqual(
    stored.map(({ sha256 }) => sha256),
    [status.sha256],
  );
  const jobs = await kubectl(['-n', namespace, 'get', 'jobs', '-o', 'name']);
  assert.equal(jobs.trim().split('\n').length, 1, jobs);
  assert.deepEqual(await countEvents(namespace, 'BackupStarted', 'BackupCompleted'), {
    BackupStarted: 1,
    BackupCompleted: 1,
  });
});

test('a new cluster restores the backup with the same data', async () => {
  await kubectl(['-n', namespace, 'delete', 'cc', '--all', '--timeout=400s'], { timeoutMs: 410_000 });
  await apply(cluster.manifest({ ...spec, bootstrap: { restore: { backup: { name: 'first' } } } }));
  await cluster.waitUntilReady(READY_TIMEOUT_MS);
  await createBackup(namespace, 'second', { clusterRef, destination: s3.destination() });
  const [first, second] = [await waitForBackup(namespace, 'first'), await waitForBackup(namespace, 'second')];
  assert.equal(second.status.digest, first.status.digest);
});

test('the stored snapshot of a deleted backup is removed, and no other', async () => {
  // A backup of the schedule may run at the same time.
  schedule = await ScheduleUnderTest.create(namespace, 'minutely', { clusterRef, destination: s3.destination() });
  await kubectl(['-n', namespace, 'delete', 'cb', 'first', '--timeout=400s'], { timeoutMs: 410_000 });
  const paths = await waitFor('the bucket can be listed', async () => (await s3.objects()).map(({ path }) => path));
  assert.ok(!paths.some((path) => path.includes('/first-')), paths.join(' '));
  assert.ok(
    paths.some((path) => path.includes('/second-')),
    paths.join(' '),
  );
});

test('a schedule creates one backup for each time, and its retention keeps the last complete one', async () => {
  await schedule.waitForBackups(2);
  // Further backups would show nothing new, and this operator is slow.
  await schedule.suspend();
  const left = await schedule.waitForRetention();
  assert.deepEqual(schedule.gaps, [], 'after the first complete backup there always is one');
  assert.equal(left.metadata.name, schedule.observedBackups.at(-1), 'the last backup is left');

  const events = await schedule.eventSubjects();
  assert.deepEqual(events.BackupScheduled, schedule.observedBackups.map(timeOf), 'each time has one backup, one Event');
  // A time can have both Events: skipped while another backup was running, and decided again after a crash when that one had ended.
  const decided = [...new Set([...events.BackupScheduled, ...events.BackupSkipped])].toSorted();
  assert.deepEqual(decided, minutesBetween(decided[0] ?? '', decided.at(-1) ?? ''), 'no time is ignored');
  const expired = schedule.observedBackups.slice(0, -1);
  assert.deepEqual(events.BackupExpired, expired);
  assert.deepEqual(events.SnapshotRemoved, expired);

  const stored = (await s3.objects()).filter(({ path }) => path.includes(`/${schedule.name}-`));
  const key = `e2e/${namespace}/${cluster.name}/${left.metadata.name}-${left.metadata.uid}.gz`;
  assert.deepEqual(stored.map(({ path }) => path).toSorted(), [key, `${key}.json`]);
  assert.equal(stored.find(({ path }) => path === key)?.sha256, left.status.sha256);
});
