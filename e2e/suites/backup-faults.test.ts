import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { CertificateAuthority } from '../support/certificates.ts';
import { waitFor } from '../support/wait-for.ts';
import { removeBackupSource, startBackupSource } from './support/backup-source.ts';
import {
  backupPod,
  createBackup,
  failureMessages,
  getBackup,
  isSendingSnapshot,
  verifyInterruptedBackup,
  waitForBackup,
  waitForObstacle,
} from './support/backups.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { countEvents } from './support/events.ts';
import { killProcess } from './support/faults.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { S3Server } from './support/s3-server.ts';
import type { Writer } from './support/writer.ts';

// Schedules, and backups that meet an obstacle or are interrupted, while a client writes.

const cluster = new ClusterUnderTest('e2e-backup-faults');
const { namespace } = cluster;
const clusterRef = { name: cluster.name };
let s3: S3Server;
let writer: Writer;

before(async () => {
  ({ s3, writer } = await startBackupSource(cluster));
  await createBackup(namespace, 'to-bucket', { clusterRef, destination: s3.destination() });
  await waitForBackup(namespace, 'to-bucket');
});

after(() => removeBackupSource(cluster));

async function startSchedule(): Promise<void> {
  await apply({
    apiVersion: 'zabkeeper.dev/v1alpha1',
    kind: 'CoordinationBackupSchedule',
    metadata: { name: 'minutely', namespace },
    spec: {
      schedule: '* * * * *',
      timeZone: 'Europe/Berlin',
      retention: { maxCount: 1 },
      backupTemplate: { clusterRef, destination: s3.destination() },
    },
  });
}

test('a schedule creates backups and keeps as many as spec.retention says', async () => {
  await startSchedule();
  const scheduled = async () =>
    (await kubectl(['-n', namespace, 'get', 'cb', '-l', 'zabkeeper.dev/schedule=minutely', '-o', 'name']))
      .split('\n')
      .filter((line) => line !== '');
  const first = await waitFor('the schedule has created a backup', async () => (await scheduled())[0], {
    timeoutMs: 240_000,
    intervalMs: 500,
  });
  await waitFor('the first backup is deleted', async () => !(await scheduled()).includes(first), {
    timeoutMs: 300_000,
    intervalMs: 500,
  });
  // While a backup runs, the previous one is still there. On a busy machine, the next one would start before that ends.
  await kubectl(['-n', namespace, 'patch', 'cbs', 'minutely', '--type=merge', '-p', '{"spec":{"suspend":true}}']);
  await waitFor('one is left', async () => (await scheduled()).length === 1, { timeoutMs: 240_000, intervalMs: 500 });
});

test('the status of a backup explains why it cannot run, and the backup continues once the cause is corrected', async () => {
  const { s3: bucket } = s3.destination();
  const otherAuthority = new CertificateAuthority('another authority').certificate;
  const withSecret = (name: string) => ({ s3: { ...bucket, credentialsSecretRef: { name } } });
  const missing = (secret: string) => new RegExp(`${secret}" not found\\)\\. Create the missing Secret`);
  // First and alone: the kubelet must report the missing Secret before the deadline.
  await createBackup(namespace, 'no-secret', {
    clusterRef,
    destination: withSecret('never-created'),
    activeDeadlineSeconds: 60,
  });
  await waitForObstacle(namespace, 'no-secret', 'PodCannotStart', missing('never-created'));
  await createBackup(namespace, 'wrong-ca', {
    clusterRef,
    destination: { s3: { ...bucket, caBundle: otherAuthority } },
  });
  await waitForObstacle(
    namespace,
    'wrong-ca',
    'Running',
    /1 attempt failed, .*set the certificate of that authority as caBundle/,
  );
  await createBackup(namespace, 'late-secret', { clusterRef, destination: withSecret('created-later') });
  await createBackup(namespace, 'no-account', {
    clusterRef,
    destination: { s3: { ...bucket, serviceAccountName: 'backups' } },
  });
  await waitForObstacle(namespace, 'late-secret', 'PodCannotStart', missing('created-later'));
  await S3Server.createCredentials(namespace, 'created-later');
  await waitForObstacle(
    namespace,
    'no-account',
    'PodCannotStart',
    /Kubernetes does not create the pod \(.*serviceaccount "backups" not found\)/,
  );
  await kubectl(['-n', namespace, 'create', 'serviceaccount', 'backups']);
  await waitForObstacle(namespace, 'no-secret', 'DeadlineExceeded', missing('never-created'));
  assert.equal((await getBackup(namespace, 'no-secret'))?.status?.phase, 'Failed');
  await Promise.all([waitForBackup(namespace, 'late-secret'), waitForBackup(namespace, 'no-account')]);
  assert.deepEqual(await countEvents(namespace, 'PodCannotStart'), { PodCannotStart: 3 });
  await kubectl(['-n', namespace, 'delete', 'cb', 'wrong-ca', 'no-secret', '--wait=false']);
});

const verifyInterrupted = (name: string, fault: () => Promise<unknown>): Promise<void> =>
  verifyInterruptedBackup(s3, { clusterName: cluster.name, name }, fault);

test('another pod completes a backup whose pod is killed', async () => {
  await verifyInterrupted('pod-killed', async () => {
    const pod = await waitFor('the pod of the backup runs', () => backupPod(namespace, 'pod-killed'));
    await kubectl(['-n', namespace, 'delete', 'pod', pod, '--grace-period=0', '--force']);
  });
});

test('another member sends the snapshot if the first one is killed meanwhile', async () => {
  let killed: string | undefined;
  await verifyInterrupted('member-killed', async () => {
    const name = await waitFor('one member is sending a snapshot', async () => {
      const members = (await cluster.pods()).map(({ metadata }) => metadata.name);
      const isSending = await Promise.all(members.map(async (member) => await isSendingSnapshot(namespace, member)));
      return isSending.filter(Boolean).length === 1 ? members[isSending.indexOf(true)] : undefined;
    });
    killed = name;
    await killProcess(await cluster.pod(name));
  });
  const messages = await failureMessages(namespace, 'member-killed');
  assert.match(messages, /ZK_BACKUP_FAILED: .*broke before the snapshot was complete/, `${killed} was sending`);
  await cluster.waitUntilReady();
});

test('a backup completes after the S3 server is killed', async () => {
  await verifyInterrupted('server-killed', async () => {
    const pod = await s3.pod();
    assert.ok(pod);
    await killProcess(pod, 'server');
    await waitFor('the S3 server is ready again', () => s3.isReady(), { timeoutMs: 60_000, intervalMs: 300 });
  });
});

test('the stored snapshot is removed with its backup only if spec.deletionPolicy is Delete', async () => {
  await kubectl(['-n', namespace, 'delete', 'cb', 'pod-killed', 'to-bucket', '--timeout=90s'], { timeoutMs: 100_000 });
  const paths = (await s3.objects()).map(({ path }) => path);
  assert.ok(!paths.some((path) => path.includes('/pod-killed-')), paths.join(' '));
  assert.ok(
    paths.some((path) => path.includes('/to-bucket-')),
    paths.join(' '),
  );
});

test('a removal that no node can run continues once spec.jobs is corrected', async () => {
  const setJobs = (jobs: object) =>
    kubectl(['-n', namespace, 'patch', 'cc', cluster.name, '--type=merge', '-p', JSON.stringify({ spec: { jobs } })]);
  // The request is above the default limit.
  await setJobs({ scheduling: { nodeSelector: { pool: 'misspelled' } }, resources: { requests: { memory: '600Mi' } } });
  await kubectl(['-n', namespace, 'delete', 'cb', 'member-killed', '--wait=false']);
  await waitForObstacle(namespace, 'member-killed', 'PodCannotStart', /correct spec\.jobs\.scheduling/);
  await setJobs({ scheduling: null });
  await waitFor('the backup is gone', async () => (await getBackup(namespace, 'member-killed')) === undefined, {
    timeoutMs: 120_000,
  });
  assert.ok(!(await s3.objects()).some(({ path }) => path.includes('/member-killed-')));
});

test('the writer has lost neither an acknowledged write nor its session', async () => {
  await writer.stopAndVerify();
});
