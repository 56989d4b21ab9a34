import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { REBUILD_VARIABLE } from '../../common/environment-variables.ts';
import { SERVER_EXIT_CODES } from '../../common/exit-codes.ts';
import { freePorts } from '../../common/testing/free-ports.ts';
import { temporaryDirectory } from '../../common/testing/temporary-directory.ts';
import { until } from '../../common/testing/until.ts';
import { MEMBER_FILE } from '../../state/storage/formats/file-names.ts';

const PROGRAM = fileURLToPath(new URL('../../zabkeeper.ts', import.meta.url));

/** Starts one member of three, with a damaged snapshot. @param hasLostLog Its log has a volume of its own, which is empty. */
async function startDamaged(
  t: TestContext,
  rebuild: string,
  autocreate: boolean,
  hasLostLog = false,
  isLinked = false,
) {
  const dataDir = await temporaryDirectory(t);
  if (isLinked) symlinkSync(await temporaryDirectory(t), join(dataDir, 'version-2'));
  else mkdirSync(join(dataDir, 'version-2'));
  const files = { myid: '1', 'version-2/currentEpoch': '1', 'version-2/snapshot.100000001': 'damaged' };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(dataDir, name), text);
  if (hasLostLog) writeFileSync(join(dataDir, MEMBER_FILE), '');
  const [clientPort, ...ports] = await freePorts(7);
  const servers = [1, 2, 3].map((id) => `server.${id}=127.0.0.1:${ports.pop()}:${ports.pop()}`);
  const settings = {
    dataDir,
    dataLogDir: hasLostLog ? await temporaryDirectory(t) : dataDir,
    clientPort,
    clientPortAddress: '127.0.0.1',
    initLimit: 10,
    syncLimit: 5,
    'admin.enableServer': false,
    'db.autocreate': autocreate,
  };
  const file = join(dataDir, 'zoo.cfg');
  writeFileSync(file, [...Object.entries(settings).map((entry) => entry.join('=')), ...servers].join('\n'));
  const child = spawn(process.execPath, [PROGRAM, 'server', file], {
    env: { ...process.env, [REBUILD_VARIABLE]: rebuild },
  });
  const exit = once(child, 'exit');
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (output += chunk.toString()));
  return { dataDir, child, exit, output: () => output };
}

async function assertRebuilds(t: TestContext, hasLostLog: boolean): Promise<void> {
  const { dataDir, child, exit, output } = await startDamaged(t, 'true', false, hasLostLog);
  try {
    await until('the server listens or has ended', () => output().includes('"listening"') || child.exitCode !== null);
    assert.equal(child.exitCode, null, output());
  } finally {
    child.kill('SIGKILL');
    await exit;
  }
  const kept = readdirSync(dataDir).find((name) => name.startsWith('unreadable.')) ?? '';
  assert.ok(existsSync(join(dataDir, kept, 'snapshot.100000001')));
  assert.ok(!existsSync(join(dataDir, 'version-2', 'currentEpoch')));
}

test('on request, a member keeps its unreadable files under another name, and runs without a vote', (t) =>
  assertRebuilds(t, false));

test('the request also rebuilds a member that has lost the volume of its log', (t) => assertRebuilds(t, true));

test('the files stay without the request, and on a member that would vote with an empty disk', async (t) => {
  for (const { dataDir, exit } of await Promise.all([startDamaged(t, '', false), startDamaged(t, 'true', true)])) {
    assert.equal((await exit)[0], SERVER_EXIT_CODES.dataCorrupt);
    assert.ok(existsSync(join(dataDir, 'version-2', 'snapshot.100000001')));
  }
});

test('a member that would vote with an empty disk gets no advice to remove its files', async (t) => {
  const { child, output } = await startDamaged(t, 'true', true, false, true);
  await once(child, 'close');
  assert.doesNotMatch(output(), /move the files out of it/);
});

test('a version-2 that is a link stays, because new files would leave its volume', async (t) => {
  const { dataDir, child, exit, output } = await startDamaged(t, 'true', false, false, true);
  await until('the server has decided', () => output().includes(REBUILD_VARIABLE)).finally(() => child.kill('SIGKILL'));
  await exit;
  assert.match(output(), /version-2 is a link or a mount point/);
  assert.ok(existsSync(join(dataDir, 'version-2', 'snapshot.100000001')));
});
