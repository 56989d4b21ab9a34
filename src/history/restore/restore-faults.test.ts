import assert from 'node:assert/strict';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { streamSnapshotFile } from '../../state/snapshots/snapshot-stream.ts';
import { createDatabase } from '../../state/database/database.ts';
import { OpCode } from '../../protocol/opcodes.ts';
import { restore } from './restore.ts';
import { FileSystemFaults } from '../testing/file-system-faults.ts';
import { backupAt } from '../testing/snapshots.ts';

const scratch = fs.mkdtempSync(join(tmpdir(), 'zabctl-faults-'));
const backup = join(scratch, 'backup');
after(() => fs.rmSync(scratch, { recursive: true }));

// Large enough for several writes.
fs.writeFileSync(backup, Buffer.concat([...streamSnapshotFile(filled().snapshot())]));

// As after the restore of another member. Writing the mark may fail without failing the restore.
const epoch = 1100;
fs.writeFileSync(join(scratch, '.backup.restored'), String(epoch));

function filled() {
  const database = createDatabase({ watchSink: () => undefined });
  const acl = [{ perms: 31, scheme: 'world', id: 'anyone' }];
  for (let i = 1; i <= 4; i++) {
    const header = { sessionId: 1n, cxid: i, zxid: 0x700000000 + i, timeMs: i, type: OpCode.create };
    const data = Buffer.alloc(100_000, i);
    database.apply(header, { type: OpCode.create, path: `/n${i}`, data, acl, ephemeral: false, parentCVersion: -1 });
  }
  return database;
}

let directories = 0;
async function run(disk: FileSystemFaults) {
  const dataDir = join(scratch, `data-${directories++}`, 'of a member');
  const outcome = await disk
    .during(() => restore(backupAt(backup), dataDir, { epoch }))
    .then(
      () => 'restored',
      (error: unknown) => error,
    );
  return { dataDir, outcome, files: filesOf(join(dataDir, 'version-2')) };
}

/** Content of the files by name; undefined if the directory does not exist. */
function filesOf(directory: string): Record<string, string> | undefined {
  if (!fs.existsSync(directory)) return undefined;
  return Object.fromEntries(
    fs.readdirSync(directory).map((name) => [name, fs.readFileSync(join(directory, name), 'latin1')]),
  );
}

test('all files are durable before they appear in the data directory', async () => {
  const disk = new FileSystemFaults(scratch, 0, 'none');
  const { files, outcome } = await run(disk);
  assert.equal(outcome, 'restored');
  assert.deepEqual(Object.keys(files ?? {}), ['acceptedEpoch', 'currentEpoch', 'snapshot.44c00000000']);
  const published = disk.log.indexOf('renameSync version-2.restoring version-2');
  const last = (what: string) => disk.log.lastIndexOf(what);
  for (const name of ['restoring', 'acceptedEpoch', 'currentEpoch']) {
    assert.ok(last(`writeSync ${name}`) !== -1 && last(`writeSync ${name}`) < last(`fsyncSync ${name}`), name);
    assert.ok(last(`chownSync ${name}`) < last(`fsyncSync ${name}`), name);
    assert.ok(last(`fsyncSync ${name}`) < last('fsyncSync version-2.restoring'), name);
  }
  assert.ok(last('fsyncSync version-2.restoring') < published);
  assert.ok(disk.log.findLastIndex((change) => change.startsWith('writeSync')) < published);
  assert.ok(last('fsyncSync of a member') > published, 'the name version-2 is durable');
  // So are the names of the directories that the restore created.
  for (const name of ['data-0', basename(scratch)]) assert.ok(last(`fsyncSync ${name}`) !== -1, name);
});

test('after an error or a crash at any change of the disk, there is all data or none, and the next restore succeeds', async () => {
  const healthy = new FileSystemFaults(scratch, 0, 'none');
  const expected = (await run(healthy)).files;
  assert.ok(healthy.changes > 25, `${healthy.changes} changes`);
  for (const fault of ['error', 'crash'] as const) {
    for (let at = 1; at <= healthy.changes; at++) {
      const disk = new FileSystemFaults(scratch, at, fault);
      const { dataDir, outcome, files } = await run(disk);
      const where = `${fault} at ${at}, after ${disk.log.at(-1)}`;
      assert.notEqual(outcome, 'restored', where);
      if (files !== undefined) assert.deepEqual(files, expected, where);
      if (fault === 'error') {
        assert.match(String(outcome), /cannot restore into .*: ENOSPC: no, .*; free space there/, where);
        const left = fs.existsSync(dataDir) ? fs.readdirSync(dataDir) : [];
        if (!disk.log.includes('renameSync version-2.restoring version-2')) {
          assert.deepEqual(
            left.filter((name) => name !== '.zabkeeper.lock'),
            [],
            where,
          );
        }
      }
      await restore(backupAt(backup), dataDir, { epoch, onlyIfEmpty: true });
      assert.deepEqual(filesOf(join(dataDir, 'version-2')), expected, where);
      assert.deepEqual(fs.readdirSync(dataDir).toSorted(), ['.zabkeeper.lock', 'version-2'], where);
      fs.rmSync(dirname(dataDir), { recursive: true });
    }
  }
});
