import assert from 'node:assert/strict';
import { chown, mkdir, mkdtemp, readFile, readdir, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { MEMBER_FILE } from '../../state/storage/formats/file-names.ts';
import { lockDirectory } from '../../state/storage/node/instance-lock.ts';
import { BackupHistory } from '../sources/backup-history.ts';
import { nextEpochOf } from './restore-marks.ts';
import { FileStore } from '../stores/file-store.ts';
import { restore } from './restore.ts';
import { inspectSnapshot } from '../streams/snapshot-file.ts';
import { temporaryDirectory } from '../../common/testing/temporary-directory.ts';
import { backupAt, EMPTY_SNAPSHOT, sampleSnapshot } from '../testing/snapshots.ts';

test('a restore writes the tree and the epochs, without sessions and ephemeral znodes, and with the same bytes for every member', async (t) => {
  const directory = await temporaryDirectory(t);
  const backup = join(directory, 'backup.gz');
  await writeFile(backup, gzipSync(sampleSnapshot()));
  const members = [1, 2].map((id) => join(directory, `member-${id}`));
  // The empty directories and the myid of a new volume do not prevent a restore.
  await mkdir(join(directory, 'member-2', 'version-2'), { recursive: true });
  await writeFile(join(directory, 'member-2', 'myid'), '2\n');
  for (const dataDir of members) {
    const restored = await restore(backupAt(backup), dataDir, {});
    assert.equal(restored?.branch.ephemerals, 1);
    const data = join(dataDir, 'version-2');
    assert.deepEqual(await readdir(data), ['acceptedEpoch', 'currentEpoch', 'snapshot.44c00000000']);
    assert.equal(await readFile(join(data, 'currentEpoch'), 'utf8'), '1100');
    const file = join(data, 'snapshot.44c00000000');
    const { summary } = await inspectSnapshot(new FileStore(file).read(), file);
    assert.deepEqual([summary.znodes, summary.ephemerals, summary.sessions], [7, 0, 0]);
    assert.deepEqual(summary.timeline, {
      id: restored.timeline.id,
      parent: undefined,
      branchZxid: 0x700000003,
      firstEpoch: 1100,
    });
    assert.equal(summary.digest, restored.digest);
  }
  const [one, two] = await Promise.all(members.map((m) => readFile(join(m, 'version-2', 'snapshot.44c00000000'))));
  assert.deepEqual(one, two);
});

test('a restore fails for a damaged backup, a running server, existing data, and the configuration of another ensemble', async (t) => {
  const directory = await temporaryDirectory(t);
  const [good, bad, dataDir] = [join(directory, 'good'), join(directory, 'bad'), join(directory, 'data')];
  await writeFile(good, sampleSnapshot());
  await writeFile(bad, sampleSnapshot().subarray(0, -20));
  await assert.rejects(restore(backupAt(bad), dataDir, {}), { code: 'ZK_SNAPSHOT_CORRUPT' });
  assert.deepEqual(await readdir(dataDir), ['.zabkeeper.lock'], 'the failed restore leaves no files');

  const lock = await lockDirectory(dataDir);
  await assert.rejects(restore(backupAt(good), dataDir, {}), { code: 'ZK_DATA_IN_USE' });
  lock.release();

  const dataLogDir = join(directory, 'log');
  await mkdir(join(dataLogDir, 'version-2'), { recursive: true });
  await writeFile(join(dataLogDir, 'version-2', 'log.1'), '');
  await assert.rejects(restore(backupAt(good), dataDir, { dataLogDir }), {
    code: 'ZK_RESTORE_REJECTED',
    message: /log\.1 belongs to existing data/,
  });

  const otherConfiguration = join(dataDir, 'zoo.cfg.dynamic.500000001');
  await writeFile(otherConfiguration, 'server.1=other-host:2888:3888:participant\n');
  for (const onlyIfEmpty of [false, true]) {
    await assert.rejects(restore(backupAt(good), dataDir, { onlyIfEmpty }), {
      code: 'ZK_RESTORE_REJECTED',
      message: /zoo\.cfg\.dynamic\.500000001 is the configuration of another ensemble/,
    });
  }
  await rm(otherConfiguration);

  await restore(backupAt(good), dataDir, {});
  const before = await readdir(join(dataDir, 'version-2'));
  await assert.rejects(restore(backupAt(good), dataDir, {}), { code: 'ZK_RESTORE_REJECTED' });
  assert.equal(await restore(backupAt(good), dataDir, { onlyIfEmpty: true }), undefined);
  assert.deepEqual(await readdir(join(dataDir, 'version-2')), before);

  // A server that has been a member, and whose data was deleted, synchronizes from the leader instead.
  await writeFile(join(dataDir, MEMBER_FILE), '');
  await rm(join(dataDir, 'version-2'), { recursive: true });
  assert.equal(await restore(backupAt(good), dataDir, { onlyIfEmpty: true }), undefined);
  await assert.rejects(readdir(join(dataDir, 'version-2')), { code: 'ENOENT' });
});

test('restored files belong to the owner of the data directory, and so does the lock file after a failed restore', async (t) => {
  if (process.getuid?.() !== 0) return t.skip('only root can change the owner of a file');
  const directory = await temporaryDirectory(t);
  const [backup, dataDir] = [join(directory, 'backup'), join(directory, 'data')];
  await mkdir(dataDir);
  await chown(dataDir, 1234, 4321);
  await writeFile(backup, 'no snapshot');
  await assert.rejects(restore(backupAt(backup), dataDir, {}), { code: 'ZK_SNAPSHOT_CORRUPT' });
  const hasOwner = async (name: string) => {
    const { uid, gid } = await stat(join(dataDir, name));
    assert.deepEqual([uid, gid], [1234, 4321], name);
  };
  await hasOwner('.zabkeeper.lock');
  await writeFile(backup, EMPTY_SNAPSHOT);
  await restore(backupAt(backup), dataDir, {});
  for (const name of await readdir(dataDir, { recursive: true })) await hasOwner(name);
  assert.deepEqual((await readdir(join(dataDir, 'version-2'))).toSorted(), [
    'acceptedEpoch',
    'currentEpoch',
    'snapshot.3e800000000',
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
    await assert.rejects(restore(backupAt(backup), dataDir, {}), {
      code: 'ZK_RESTORE_REJECTED',
      message: /version-2 is a symbolic link/,
    });
  }
  assert.deepEqual(await readdir(join(directory, 'elsewhere')), []);
});

async function epochsOf(dataDir: string): Promise<number[]> {
  const files = ['currentEpoch', 'acceptedEpoch'].map((name) => join(dataDir, 'version-2', name));
  return await Promise.all(files.map(async (file) => Number(await readFile(file, 'utf8'))));
}

test('each restore of a backup accepts a higher epoch than those before, and the next suggested epoch is above all', async (t) => {
  const directory = await temporaryDirectory(t);
  const backup = join(directory, 'backup');
  await writeFile(backup, sampleSnapshot());
  const restoreInto = async (name: string, epoch?: number, onWarning: (message: string) => void = assert.fail) => {
    await restore(backupAt(backup), join(directory, name), { epoch, onWarning });
    return await epochsOf(join(directory, name));
  };
  const nextEpoch = async () => await nextEpochOf(await backupAt(backup)(), assert.fail);
  assert.equal(await nextEpoch(), 1100);
  assert.deepEqual(await restoreInto('a'), [1100, 1100]);
  assert.deepEqual(await restoreInto('b'), [1100, 1200]);
  assert.equal(await nextEpoch(), 2200);
  for (const name of ['c', 'd']) assert.deepEqual(await restoreInto(name, 2200), [2200, 2200]);
  const warnings: string[] = [];
  assert.deepEqual(await restoreInto('e', 8, (message) => warnings.push(message)), [8, 8]);
  assert.match(warnings.join('\n'), /^.* already knows of epoch 2200, .* --epoch 3200$/);
  assert.equal(await nextEpoch(), 3200, 'a lower epoch does not lower the mark');
  await new FileStore(backup).remove();
  assert.deepEqual(await readdir(directory), ['a', 'b', 'c', 'd', 'e']);
});

test('a restore that cannot read or write its mark warns and succeeds', async (t) => {
  const directory = await temporaryDirectory(t);
  const backup = join(directory, 'backup');
  await writeFile(backup, sampleSnapshot());
  await mkdir(join(directory, '.backup.restored'));
  const warnings: string[] = [];
  await restore(backupAt(backup), join(directory, 'data'), { onWarning: (message) => warnings.push(message) });
  assert.match(
    warnings.join('\n'),
    /earlier restores from this source are unknown.*\n.*only with --epoch 2100 or higher/,
  );
  assert.deepEqual(await readdir(directory), ['.backup.restored', 'backup', 'data']);
});

test('a restore of a restored ensemble names the parent timeline, and rejects epochs and targets that do not fit', async (t) => {
  const directory = await temporaryDirectory(t);
  const [backup, first, second] = [join(directory, 'backup'), join(directory, 'first'), join(directory, 'second')];
  await writeFile(backup, sampleSnapshot());
  await restore(backupAt(backup), first, { newTimeline: 'first' });
  const again = backupAt(join(first, 'version-2', 'snapshot.44c00000000'));
  for (const epoch of [1100, 1_000_001]) {
    await assert.rejects(restore(again, second, { epoch }), {
      code: 'ZK_RESTORE_REJECTED',
      message: /from 1101 to 1000000.*2100/,
    });
  }
  await assert.rejects(restore(again, second, { target: { type: 'time', timeMs: 5 } }), {
    code: 'ZK_TARGET_UNAVAILABLE',
    message: /only one state, 0x44c00000000/,
  });
  await assert.rejects(restore(again, second, { timeline: 'other' }), { message: /its timeline is first/ });
  await restore(again, second, { newTimeline: 'second' });
  const { summary } = await new BackupHistory(
    new FileStore(join(second, 'version-2', 'snapshot.83400000000')),
  ).inspect();
  assert.deepEqual(summary.timeline, { id: 'second', parent: 'first', branchZxid: 0x44c00000000, firstEpoch: 2100 });
  assert.equal(summary.znodes, 7);
});

test('a member that keeps its data does not open the source', async (t) => {
  const directory = await temporaryDirectory(t);
  const [backup, dataDir] = [join(directory, 'backup'), join(directory, 'data')];
  await writeFile(backup, sampleSnapshot());
  await restore(backupAt(backup), dataDir, {});
  const unreachable = () => assert.fail('the store is away');
  assert.equal(await restore(unreachable, dataDir, { onlyIfEmpty: true }), undefined);
  assert.equal(await restore(unreachable, dataDir, { replace: true, epoch: 1100 }), undefined);
});

test('members with a myid get one accepted epoch, as Apache ZooKeeper needs, and the next restore a higher one', async (t) => {
  const directory = await temporaryDirectory(t);
  const backup = join(directory, 'backup');
  await writeFile(backup, sampleSnapshot());
  const epochs = [];
  for (const [index, id] of [1, 2, 3, 3, 1, 2].entries()) {
    const dataDir = join(directory, `data-${index}`);
    await mkdir(dataDir);
    await writeFile(join(dataDir, 'myid'), `${id}\n`);
    await restore(backupAt(backup), dataDir, {});
    epochs.push(Number(await readFile(join(dataDir, 'version-2', 'acceptedEpoch'), 'utf8')));
  }
  assert.deepEqual(epochs, [1100, 1100, 1100, 1200, 1200, 1200]);
});
