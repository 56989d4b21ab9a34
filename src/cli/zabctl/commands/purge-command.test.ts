import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../../common/testing/temporary-directory.ts';
import { logFiles, snapshotFiles } from '../../../state/storage/formats/file-names.ts';
import { serverForTests, zabctlInProcess } from './testing.ts';

const { directory, zk } = await serverForTests('snapCount=20\nautopurge.purgeInterval=0');

test('purge keeps the newest valid snapshots of a running server, with their log', async () => {
  const names = (): string[] => readdirSync(join(directory, 'version-2'));
  while (snapshotFiles(names()).length < 8) await zk.set('/', null);
  await zk.create('/last');
  const incomplete = ['f1', 'f2', 'f3'].map((epoch) => join(directory, 'version-2', `snapshot.${epoch}00000000`));
  for (const file of incomplete) writeFileSync(file, '');
  await assert.rejects(zabctlInProcess('purge', directory, '-n', '0'), /would delete all data/);
  await assert.rejects(zabctlInProcess('purge', join(directory, 'typo')), { code: 'ZK_STORAGE_MISSING' });
  assert.match(await zabctlInProcess('purge', directory), /does not count.*Deleted snapshot\.0\n/s);
  for (const file of incomplete) rmSync(file);
  // The server may have been saving a further one.
  assert.ok([3, 4].includes(snapshotFiles(names()).length));
  assert.ok(logFiles(names()).length <= 5);
  assert.match(await zabctlInProcess('ls', '/', '--from', directory), /last/);
});

test('purge rejects the data directory of another member as the directory of the log', async (t) => {
  const dataDir = await temporaryDirectory(t);
  mkdirSync(join(dataDir, 'version-2'));
  await assert.rejects(zabctlInProcess('purge', dataDir, '--data-log-dir', directory), /has snapshots of its own/);
});
