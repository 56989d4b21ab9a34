import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { freePorts } from '../../common/testing/free-ports.ts';
import { privateDirectory } from './serve.ts';

/** Not even root can create a directory in a file. */
const UNWRITABLE = import.meta.filename;

test('without a writable temporary directory, the console warns and keeps serving', async (t) => {
  const [port] = await freePorts(1);
  const args = [join(import.meta.dirname, '../zabctl/main.ts'), '--server', `127.0.0.1:${port}`, 'console'];
  const child = spawn(process.execPath, args, { env: { TMPDIR: UNWRITABLE }, stdio: ['ignore', 'ignore', 'pipe'] });
  t.after(() => child.kill('SIGKILL'));
  assert.match(String(await once(child.stderr, 'data')), /^warning: cannot open the browser/);
  child.kill('SIGINT');
  assert.deepEqual(await once(child, 'exit'), [0, null]);
});

test('a command that needs the temporary directory names the variable that chooses it', (t) => {
  const before = tmpdir();
  t.after(() => void (process.env['TMPDIR'] = before));
  process.env['TMPDIR'] = UNWRITABLE;
  assert.throws(privateDirectory, { code: 'ZK_CLI_ARGUMENTS', message: /set TMPDIR/ });
});
