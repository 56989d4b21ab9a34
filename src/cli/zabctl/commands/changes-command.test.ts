import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { ArchiveBuilder } from '../../../history/testing/archive-builder.ts';
import { DirectoryObjects } from '../../../history/stores/directory-objects.ts';
import { temporaryDirectory } from '../../../common/testing/temporary-directory.ts';
import { ZooKeeper } from '../../../client/zookeeper.ts';
import { freePorts } from '../../../common/testing/free-ports.ts';
import { SUPER_USER } from '../../../server/net/testing/secured-server.ts';
import { startServer } from '../../../server/net/testing/start-server.ts';
import { parseDurationMs } from '../../command-line/arguments.ts';

function zabctl(...args: readonly string[]): Promise<{ stdout: string; stderr: string }> {
  return new Promise((resolve) => {
    execFile(process.execPath, [join(import.meta.dirname, '../main.ts'), ...args], (_, stdout, stderr) =>
      resolve({ stdout, stderr }),
    );
  });
}

function parseLines(text: string): Record<string, unknown>[] {
  return text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>);
}

test('changes prints one line for each transaction, the same from the ensemble and from its directory', async (t) => {
  const [port, adminPort] = await freePorts(2);
  const stops: (() => Promise<void>)[] = [];
  t.after(() => Promise.all(stops.map((stop) => stop())));
  const directory = await temporaryDirectory(t);
  const server = await startServer(
    `dataDir=${directory}\nclientPort=${port}\nadmin.serverPort=${adminPort}\n${SUPER_USER.zooCfg}`,
  );
  stops.push(() => server.stop());
  const zk = new ZooKeeper(`127.0.0.1:${port}`);
  await zk.create('/a', Buffer.from('line\n\u001b\u009b'), { mode: 'ephemeral' });
  await zk.set('/a', Uint8Array.of(0xff));
  await assert.rejects(zk.delete('/missing'));
  await zk.close();

  const live = ['changes', '--no-follow', '--server', `127.0.0.1:${adminPort}`];
  const auth = ['--auth', `digest:${SUPER_USER.credentials}`];
  const { stdout } = await zabctl(...live, ...auth, '--from', '0x0');
  assert.doesNotMatch(stdout, /[^\n\P{Cc}]/u);
  const lines = parseLines(stdout);
  assert.partialDeepStrictEqual(lines, [
    { type: 'createSession' },
    { type: 'create', path: '/a', data: 'line\n\u001b\u009b', mode: 'ephemeral' },
    { type: 'setData', path: '/a', dataBase64: '/w==', version: 1 },
    { type: 'error', error: 'noNode' },
    { type: 'closeSession', deleted: ['/a'] },
  ]);
  const cursor = String(lines[2]?.['cursor']);
  const [resumed, renamed, stored, idle, other, anonymous] = await Promise.all([
    zabctl(...live, ...auth, '--from', cursor),
    zabctl(...live, ...auth, '--from', cursor.replace('initial', 'id-in-an-archive')),
    zabctl('changes', directory, '--from', cursor),
    zabctl(...live, ...auth, '--heartbeat'),
    zabctl(...live, ...auth, '--from', cursor.replace(/.{8}$/, '00000000')),
    zabctl(...live),
  ]);
  assert.deepEqual([parseLines(resumed.stdout), parseLines(renamed.stdout)], [lines.slice(3), lines.slice(3)]);
  assert.equal(stored.stdout, resumed.stdout.replaceAll('initial:', ''), stored.stderr);
  assert.partialDeepStrictEqual(parseLines(idle.stdout), [{ type: 'progress', cursor: lines[4]?.['cursor'] }]);
  assert.match(other.stderr, /^ZK_CURSOR_DIVERGED: .* continue at initial:0x/);
  assert.match(anonymous.stderr, /^ZK_CHANGES_UNAVAILABLE: .* set --auth/);
});

test('archive status prints ranges and gaps, and verify fails on a missing segment', async (t) => {
  const directory = await temporaryDirectory(t);
  const builder = new ArchiveBuilder(new DirectoryObjects(`${directory}/`));
  await builder.beginRange(1000);
  for (const timeMs of [2000, 3000]) {
    builder.commit(timeMs);
    await builder.sync(timeMs);
  }
  builder.commit(4000);
  await builder.beginRange(5000);
  await rm(join(directory, builder.segments[1] ?? ''));
  const [status, verify, empty] = await Promise.all([
    zabctl('archive', 'status', directory),
    zabctl('archive', 'verify', directory, '-o', 'json'),
    zabctl('archive', 'status', join(directory, 'nothing')),
  ]);
  assert.match(
    status.stdout,
    /\nrange = .*\ngap = \S+:01\.000Z \(0x0\) to \S+ \(0x100000003\), timeline initial\nrange = /,
  );
  assert.match(verify.stdout, /"problems":\["a segment is missing .* after 0x0 up to 0x100000001"/);
  assert.match(verify.stderr, /^ZK_ARCHIVE_CORRUPT: /);
  assert.match(empty.stderr, /^ZK_TARGET_UNAVAILABLE: .* contains no archive/);
});

test('archive status names segments that are missing in the middle of a range', async (t) => {
  const directory = await temporaryDirectory(t);
  const builder = new ArchiveBuilder(new DirectoryObjects(`${directory}/`));
  await builder.beginRange(1000);
  for (const timeMs of [2000, 3000, 4000, 5000]) {
    builder.commit(timeMs);
    await builder.sync(timeMs);
  }
  assert.match((await zabctl('archive', 'status', directory, '-o', 'json')).stdout, /"damage":\[\]/);
  await Promise.all([2, 3].map((number) => rm(join(directory, builder.segments[number] ?? ''))));
  assert.match(
    (await zabctl('archive', 'status', directory)).stdout,
    /\nrange = .* \(0x100000001\), timeline initial\ndamage = a segment is missing in \S+, with the transactions after 0x100000001 up to 0x100000003\n$/,
  );
});

test('a duration has units, and is above 0', () => {
  const parse = (text: string): number => parseDurationMs('--retention', text);
  assert.deepEqual(['90s', '30m', '1h30m', '7d'].map(parse), [90_000, 1_800_000, 5_400_000, 604_800_000]);
  for (const text of ['', '7', '0s', '-1h', '1.5h', '7 d', '1w', '5ms']) {
    assert.throws(() => parse(text), { code: 'ZK_CLI_ARGUMENTS' }, text);
  }
});
