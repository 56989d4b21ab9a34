import assert from 'node:assert/strict';
import fs, { existsSync, mkdirSync, readdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { temporaryDirectory } from '../../common/testing/temporary-directory.ts';
import type { DataDirectories } from '../../state/storage/node/set-aside.ts';
import { apacheSnapshot } from '../../state/storage/testing/apache-files.ts';
import { mayVoteAtStart } from './bootstrap.ts';
import { expireDiverged, readDivergence, recordDivergence, setDivergedDataAside } from './divergence.ts';

const DIVERGENCE = { atMs: 1, zxid: '0x5', hashes: { 1: 'a', 2: 'b', 3: 'b' } };

const DAY_MS = 24 * 3_600_000;

function createFile(directory: string, name: string, content: string | Uint8Array = ''): void {
  mkdirSync(dirname(join(directory, name)), { recursive: true });
  writeFileSync(join(directory, name), content);
}

/** A member with a separate log, which a quorum has just outvoted. */
async function outvoted(t: TestContext): Promise<DataDirectories & { purge: boolean }> {
  const directories = { dataDir: await temporaryDirectory(t), dataLogDir: await temporaryDirectory(t), purge: true };
  createFile(directories.dataDir, 'version-2/currentEpoch');
  createFile(directories.dataLogDir, 'version-2/log.1');
  assert.equal(recordDivergence(directories, DIVERGENCE).code, 'ZK_TREE_DIVERGED');
  return directories;
}

function keptFiles({ dataDir, dataLogDir }: DataDirectories): string[] {
  return [dataDir, dataLogDir].flatMap((directory) => readdirSync(join(directory, 'diverged/version-2')));
}

test('the next start sets the files aside, and no later one does', async (t) => {
  const directories = await outvoted(t);
  assert.ok(setDivergedDataAside(directories));
  assert.deepEqual(keptFiles(directories), ['currentEpoch', 'log.1']);
  assert.deepEqual(readDivergence(directories.dataDir), DIVERGENCE);
  assert.ok(!setDivergedDataAside(directories));
});

test('an outvoted member votes only after it has synchronized, whatever permits an empty disk to vote', async (t) => {
  const directories = await outvoted(t);
  const config = { ...directories, mayVoteWithoutData: true };
  setDivergedDataAside(directories);
  createFile(config.dataDir, 'initialize');
  assert.ok(!mayVoteAtStart(config));
  createFile(config.dataDir, 'version-2/currentEpoch');
  assert.ok(mayVoteAtStart(config));
});

test('a start completes a move that a crash has interrupted, also with a torn record', async (t) => {
  const directories = await outvoted(t);
  const { dataDir, dataLogDir } = directories;
  createFile(dataDir, '.divergence-pending');
  mkdirSync(join(dataDir, 'diverged'));
  renameSync(join(dataDir, 'version-2'), join(dataDir, 'diverged/version-2'));
  assert.ok(setDivergedDataAside(directories));
  assert.deepEqual(keptFiles(directories), ['currentEpoch', 'log.1']);
  assert.ok(!existsSync(join(dataLogDir, 'version-2')));
  assert.equal(readDivergence(dataDir), undefined);
});

test('a second divergence replaces the files of the first, also in a single directory', async (t) => {
  const dataDir = await temporaryDirectory(t);
  const directories = { dataDir, dataLogDir: dataDir, purge: true };
  for (const name of ['log.1', 'log.2']) {
    createFile(dataDir, `version-2/${name}`);
    recordDivergence(directories, DIVERGENCE);
    setDivergedDataAside(directories);
    assert.deepEqual(readdirSync(join(dataDir, 'diverged/version-2')), [name]);
  }
});

test('only the newest valid snapshot and its logs are kept, unless purging is off', async (t) => {
  for (const [purge, expected] of [
    [true, ['currentEpoch', 'snapshot.7', 'snapshot.a', 'log.5', 'log.9']],
    [false, ['currentEpoch', 'snapshot.0', 'snapshot.7', 'snapshot.a', 'log.1', 'log.5', 'log.9']],
  ] as const) {
    const directories = { ...(await outvoted(t)), purge };
    for (const zxid of [0, 7]) createFile(directories.dataDir, `version-2/snapshot.${zxid}`, apacheSnapshot('', zxid));
    createFile(directories.dataDir, 'version-2/snapshot.a', 'damaged');
    for (const name of ['log.5', 'log.9']) createFile(directories.dataLogDir, `version-2/${name}`);
    setDivergedDataAside(directories);
    assert.deepEqual(keptFiles(directories), expected);
  }
});

test('the files are deleted after a week, and the evidence stays', async (t) => {
  const directories = await outvoted(t);
  setDivergedDataAside(directories);
  assert.deepEqual(await expireDiverged(directories, Date.now() + 6 * DAY_MS), []);
  assert.equal(keptFiles(directories).length, 2);
  await expireDiverged(directories, Date.now() + 8 * DAY_MS);
  assert.deepEqual([readdirSync(directories.dataDir), readdirSync(directories.dataLogDir)], [['divergence.json'], []]);
});

/** Each gives `version-2` a volume of its own, and returns the path of that. */
const VOLUMES: Record<string, (t: TestContext, files: string) => Promise<string> | string> = {
  'a symbolic link': async (t, files) => {
    const volume = await temporaryDirectory(t);
    symlinkSync(volume, files);
    return volume;
  },
  // To mount needs privileges. Linux answers the rename of a mount point with EBUSY.
  'a mount point': (t, files) => {
    const rename = fs.renameSync;
    const mock = t.mock.method(fs, 'renameSync', (from: string, to: string) => {
      if (from === files) throw Object.assign(new Error('resource busy'), { code: 'EBUSY' });
      rename(from, to);
    });
    syncBuiltinESMExports();
    t.after(() => {
      mock.mock.restore();
      syncBuiltinESMExports();
    });
    return files;
  },
};

for (const [what, createVolume] of Object.entries(VOLUMES)) {
  test(`if version-2 is ${what}, the files stay on that volume, and are replaced and deleted there`, async (t) => {
    const dataDir = await temporaryDirectory(t);
    const directories = { dataDir, dataLogDir: dataDir, purge: true };
    const volume = await createVolume(t, join(dataDir, 'version-2'));
    mkdirSync(join(volume, 'lost+found'), { recursive: true });
    for (const name of ['log.1', 'log.2']) {
      createFile(volume, name);
      recordDivergence(directories, DIVERGENCE);
      setDivergedDataAside(directories);
      assert.deepEqual(readdirSync(join(volume, 'diverged/version-2')), [name]);
    }
    await expireDiverged(directories, Date.now() + 8 * DAY_MS);
    assert.deepEqual([readdirSync(dataDir), readdirSync(volume)], [['divergence.json', 'version-2'], ['lost+found']]);
  });
}
