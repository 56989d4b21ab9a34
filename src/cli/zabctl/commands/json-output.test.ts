import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Command } from 'commander';
import { digestIdentity } from '../../../common/digest-hashes.ts';
import { createProgram } from '../program.ts';
import { serverForTests, SUPER_USER } from './testing.ts';

const { address, zk, zabctl } = await serverForTests();

async function json(line: string): Promise<unknown> {
  const { stdout, stderr } = await zabctl(['--auth', SUPER_USER, ...line.split(' '), '-o', 'json']);
  assert.notEqual(stdout, '', stderr);
  return JSON.parse(stdout);
}

function leavesOf(command: Command): Command[] {
  return command.commands.length === 0 ? [command] : command.commands.flatMap(leavesOf);
}

test('every command with a result takes -o json', () => {
  const without = leavesOf(createProgram()).filter(({ options }) => !options.some(({ short }) => short === '-o'));
  assert.deepEqual(
    without.map((command) => command.name()),
    ['console', 'shell', 'completion'],
  );
});

test('sync, digest and assess print JSON', async () => {
  assert.deepEqual(await json('sync'), { path: '/', synced: true });
  assert.deepEqual(await json('digest a:b'), { digest: digestIdentity('a:b', 'SHA-1'), algorithm: 'SHA-1' });
  const { servers, obstacles } = (await json(`assess ${address}`)) as { servers: unknown; obstacles: string[] };
  assert.partialDeepStrictEqual(servers, [{ address, answers: true, mode: 'standalone' }]);
  assert.notEqual(obstacles.length, 0);
});

test('a change of a quota prints what is stored afterwards', async () => {
  await zk.create('/app');
  const quota = { path: '/app', usage: { znodes: 1, bytes: 0 } };
  assert.deepEqual(await json('set-quota /app -n 5 -b 100'), { ...quota, limits: { znodes: 5, bytes: 100 } });
  assert.deepEqual(await json('delete-quota /app -b'), { ...quota, limits: { znodes: 5 } });
  assert.deepEqual(await json('delete-quota /app'), { path: '/app', deleted: true });
});
