import assert from 'node:assert/strict';
import { chown, mkdir, mkdtemp, readFile, readdir, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { MEMBER_FILE } from '../server/storage/formats/file-names.ts';
import { lockDirectory } from '../server/storage/node/instance-lock.ts';
import { FileStore } from './stores/file-store.ts';
import { restore } from './restore.ts';
import { inspectSnapshot } from './snapshot-file.ts';
import { temporaryDirectory } from './testing/temporary-directory.ts';
import { EMPTY_SNAPSHOT, sampleSnapshot } from './testing/snapshots.ts';

test('a restore writes the tree and the epochs, without sessions and ephemeral znodes, and with the same bytes for every member', async (t) => {
  const directory = await temporaryDirectory(t);
  const backup = join(directory, 'backup.gz');
  await writeFile(backup, gzipSync(sampleSnapshot()));
  const members = [1, 2].map((id) => join(directory, `member-${id}`));
  // The empty directories and the myid of a new volume do not prevent a restore.
  await mkdir(join(directory, 'member-2', 'version-2'), { recursive: true });
  await writeFile(join(directory, 'member-2', 'myid'), '2\n');
  for (const dataDir of members) {
    const restored = await restore(new FileStore(backup), dataDir, {});
    assert.equal(restored?.backup.summary.ephemerals, 1);
    const data = join(dataDir, 'version-2');
    assert.deepEqual(await readdir(data), ['acceptedEpoch', 'currentEpoch', 'snapshot.700000003']);
    assert.equal(await readFile(join(data, 'currentEpoch'), 'utf8'), '7');
    const file = join(data, 'snapshot.700000003');
    const { summary } = await inspectSnapshot(new FileStore(file).read(), file);
    assert.deepEqual([summary.znodes, summary.ephemerals, summary.sessions], [6, 0, 0]);
    assert.equal(summary.digest, restored.digest);
  }
  const [one, two] = await Promise.all(members.map((m) => readFile(join(m, 'version-2', 'snapshot.700000003'))));
  assert.deepEqual(one, two);
});

test('a restore fails for a damaged backup, a running server, existing data, and the configuration of another ensemble', async (t) => {
  const directory = await temporaryDirectory(t);
  const [good, bad, dataDir] = [join(directory, 'good'), join(directory, 'bad'), join(directory, 'data')];
  await writeFile(good, sampleSnapshot());
  await writeFile(bad, sampleSnapshot().subarray(0, -20));
  await assert.rejects(restore(new FileStore(bad), dataDir, {}), { code: 'ZK_SNAPSHOT_CORRUPT' });
  assert.deepEqual(await readdir(dataDir), ['.zabkeeper.lock'], 'the failed restore leaves no files');

  const lock = await lockDirectory(dataDir);
  await assert.rejects(restore(new FileStore(good), dataDir, {}), { code: 'ZK_DATA_IN_USE' });
  lock.release();

  const dataLogDir = join(directory, 'log');
  await mkdir(join(dataLogDir, 'version-2'), { recursive: true });
  await writeFile(join(dataLogDir, 'version-2', 'log.1'), '');
  await assert.rejects(restore(new FileStore(good), dataDir, { dataLogDir }), {
    code: 'ZK_RESTORE_REJECTED',
    message: /log\.1 belongs to existing data/,
  });

  const otherConfiguration = join(dataDir, 'zoo.cfg.dynamic.500000001');
  await writeFile(otherConfiguration, 'server.1=other-host:2888:3888:participant\n');
  for (const onlyIfEmpty of [false, true]) {
    await assert.rejects(restore(new FileStore(good), dataDir, { onlyIfEmpty }), {
      code: 'ZK_RESTORE_REJECTED',
      message: /zoo\.cfg\.dynamic\.500000001 is the configuration of another ensemble/,
    });
  }
  await rm(otherConfiguration);

  await restore(new FileStore(good), dataDir, {});
  const before = await readdir(join(dataDir, 'version-2'));
  await assert.rejects(restore(new FileStore(good), dataDir, {}), { code: 'ZK_RESTORE_REJECTED' });
  assert.equal(await restore(new FileStore(good), dataDir, { onlyIfEmpty: true }), undefined);
  assert.deepEqual(await readdir(join(dataDir, 'version-2')), before);

  // A server that has been a member, and whose data was deleted, synchronizes from the leader instead.
  await writeFile(join(dataDir, MEMBER_FILE), '');
  await rm(join(dataDir, 'version-2'), { recursive: true });
  assert.equal(await restore(new FileStore(good), dataDir, { onlyIfEmpty: true }), undefined);
  await assert.rejects(readdir(join(dataDir, 'version-2')), { code: 'ENOENT' });
});

test('restored files belong to the owner of the data directory, and so does the lock file after a failed restore', async (t) => {
  if (process.getuid?.() !== 0) return t.skip('only root can change the owner of a file');
  const directory = await temporaryDirectory(t);
  const [backup, dataDir] = [join(directory, 'backup'), join(directory, 'data')];
  await mkdir(dataDir);
  await chown(dataDir, 1234, 4321);
  await writeFile(backup, 'no snapshot');
  await assert.rejects(restore(new FileStore(backup), dataDir, {}), { code: 'ZK_SNAPSHOT_CORRUPT' });
  const hasOwner = async (name: string) => {
    const { uid, gid } = await stat(join(dataDir, name));
    assert.deepEqual([uid, gid], [1234, 4321], name);
  };
  await hasOwner('.zabkeeper.lock');
  await writeFile(backup, EMPTY_SNAPSHOT);
  await restore(new FileStore(backup), dataDir, {});
  for (const name of await readdir(dataDir, { recursive: true })) await hasOwner(name);
  assert.deepEqual((await readdir(join(dataDir, 'version-2'))).toSorted(), [
    'acceptedEpoch',
    'currentEpoch',
    'snapshot.0',
  ]);
});

test('a restore does not follow a symbolic link at version-2', async (t) => {
  const directory = await temporaryDirectory(t);
  const backup = join(directory, 'backup');
  await writeFile(backup, EMPTY_SNAPSHOT);
  for (const target of [join(directory, 'elsewhere'), join(directory, 'nowhere')]) {
    const dataDir = await mkdtemp(join(directory, 'data-'));
    if (target.endsWith('elsewhere')) await mkdir(target);
    await symlink(target, join(dataDir, 'version-2'));
    await assert.rejects(restore(new FileStore(backup), dataDir, {}), {
      code: 'ZK_RESTORE_REJECTED',
      message: /version-2 is a symbolic link/,
    });
  }
  assert.deepEqual(await readdir(join(directory, 'elsewhere')), []);
});
