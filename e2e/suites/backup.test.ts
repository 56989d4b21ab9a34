import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { removeBackupSource, startBackupSource } from './support/backup-source.ts';
import { createBackup, createBackupVolume, getBackup, senderRole, waitForBackup } from './support/backups.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { S3Server } from './support/s3-server.ts';
import type { Writer } from './support/writer.ts';

// Backups and restores while a client writes. backup-faults.test.ts has schedules, and backups that do not succeed at once.

/** A restore adds /zookeeper/timeline. */
const TIMELINE_ZNODES = 1;

const cluster = new ClusterUnderTest('e2e-backup');
const { namespace } = cluster;
const restoredFromBucket = new ClusterUnderTest('e2e-restored');
const restoredFromVolume = new ClusterUnderTest(namespace, 'from-volume');
const clusterRef = { name: cluster.name };
let s3: S3Server;
let writer: Writer;

before(async () => {
  ({ s3, writer } = await startBackupSource(cluster));
});

after(async () => {
  await removeBackupSource(cluster);
  await kubectl(['delete', 'namespace', restoredFromBucket.namespace, '--ignore-not-found', '--wait=false']);
});

test('backups to a bucket and to a volume are taken from a follower and verified', async () => {
  await createBackupVolume(namespace, 'backups', '256Mi');
  await createBackup(namespace, 'to-bucket', { clusterRef, destination: s3.destination() });
  // One at a time: while one follower sends a snapshot, a hiccup of the other one rightly leaves the next backup to the leader.
  const inBucket = await waitForBackup(namespace, 'to-bucket');
  const volume = { volume: { claimName: 'backups', path: 'of/zoo' } };
  await createBackup(namespace, 'to-volume', { clusterRef, destination: volume });
  const onVolume = await waitForBackup(namespace, 'to-volume');
  for (const { status } of [inBucket, onVolume]) {
    assert.equal(await senderRole(namespace, status), 'following');
    assert.match(status.member ?? '', /^zoo-[0-2]$/);
    assert.match(status.zxid ?? '', /^0x[0-9a-f]+$/);
    assert.ok((status.sizeBytes ?? 0) > 36_000_000, `${status.sizeBytes} bytes`);
    assert.ok((status.znodes ?? 0) > 30);
  }
  const key = `e2e/${namespace}/zoo/to-bucket-${inBucket.metadata.uid}.gz`;
  assert.equal(inBucket.status.location, `s3://backups/${key}`);
  assert.equal(onVolume.status.location, `volume://backups/of/zoo/zoo/to-volume-${onVolume.metadata.uid}.gz`);
  const stored = (await s3.objects()).find(({ path }) => path === key);
  assert.deepEqual([stored?.bytes, stored?.sha256], [inBucket.status.sizeBytes, inBucket.status.sha256]);
});

test('a cluster of another namespace restores a backup once its annotation permits that', async () => {
  const spec = { bootstrap: { restore: { backup: { name: 'to-bucket', namespace } } } };
  await restoredFromBucket.create(spec);
  await S3Server.createCredentials(restoredFromBucket.namespace);
  const annotation = `zabkeeper.dev/restorable-in=${restoredFromBucket.namespace}`;
  await restoredFromBucket.waitForCondition('Accepted', {
    reason: 'RestoreSourceUnavailable',
    message: new RegExp(`run: kubectl -n ${namespace} annotate coordinationbackup to-bucket ${annotation}$`),
  });
  assert.deepEqual(await restoredFromBucket.pods(), [], 'no member is started');
  await kubectl(['-n', namespace, 'annotate', 'cb', 'to-bucket', annotation]);
  await restoredFromBucket.waitUntilReady();
  assert.equal((await restoredFromBucket.status()).bootstrap?.origin, 'Restored');
  const destination = { s3: { ...s3.destination().s3, prefix: 'restored' } };
  await createBackup(restoredFromBucket.namespace, 'again', { clusterRef, destination });
  const source = await getBackup(namespace, 'to-bucket');
  const copy = await waitForBackup(restoredFromBucket.namespace, 'again');
  assert.equal(copy.status.digest, source?.status?.digest);
  assert.equal(copy.status.znodes, (source?.status?.znodes ?? 0) + TIMELINE_ZNODES);
  await kubectl(['-n', restoredFromBucket.namespace, 'delete', 'cb', '--all']);
  await restoredFromBucket.remove();
});

test('a cluster restores a snapshot by its location, and explains a wrong location', async () => {
  const source = await getBackup(namespace, 'to-volume');
  assert.ok(source?.status?.location);
  const file = source.status.location.replace('volume://backups/of/zoo/', '');
  const volume = { claimName: 'backups', path: 'of/zoo', file };
  // Only one node at a time can mount this volume, and the cluster has three members.
  const restore = (from: object) => apply(restoredFromVolume.manifest({ bootstrap: { restore: from } }));
  await restore({ volume: { ...volume, path: 'of/another' } });
  await restoredFromVolume.waitForCondition('Accepted', {
    reason: 'SnapshotUnusable',
    message: /of\/another\/.* cannot be restored: .*no such file.*\. Correct spec\.bootstrap\.restore/,
  });
  // Kubernetes must not replace this by the value of an environment variable: the message would show a secret.
  const key = '$(AWS_SECRET_ACCESS_KEY).gz';
  await restore({ s3: { ...s3.destination().s3, key } });
  await restoredFromVolume.waitForCondition('Accepted', {
    reason: 'SnapshotUnusable',
    message:
      /s3:\/\/backups\/e2e\/\$\(AWS_SECRET_ACCESS_KEY\)\.gz cannot be restored: .*\. Correct spec\.bootstrap\.restore/,
  });
  assert.deepEqual(await restoredFromVolume.pods(), [], 'no member is started');
  await restore({ volume, sha256: source.status.sha256 });
  // Two phases, each of which can take the usual time: the members restore one by one, and then restart one by one without the volume.
  await restoredFromVolume.waitUntilReady(360_000);
  assert.doesNotMatch(JSON.stringify(await restoredFromVolume.pods()), /"claimName":"backups"/);
  const name = 'of-restored';
  await createBackup(namespace, name, { clusterRef: { name: restoredFromVolume.name }, destination: s3.destination() });
  const copy = await waitForBackup(namespace, name);
  assert.equal(copy.status.digest, source.status.digest);
  assert.equal(copy.status.znodes, (source.status.znodes ?? 0) + TIMELINE_ZNODES);
  await kubectl(['-n', namespace, 'delete', 'cc', restoredFromVolume.name, '--wait=false']);
});

test('the writer has lost neither an acknowledged write nor its session', async () => {
  await writer.stopAndVerify();
});
