import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { open, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { BOOTSTRAPPED_VARIABLE } from '../../common/environment-variables.ts';
import { digestIdentity } from '../../common/digest-hashes.ts';
import { temporaryDirectory } from '../../common/testing/temporary-directory.ts';
import { EMPTY_SNAPSHOT } from '../../history/testing/snapshots.ts';

const MAIN = fileURLToPath(new URL('./main.ts', import.meta.url));

async function zabctl(...args: readonly string[]) {
  return await run(MAIN, args);
}

async function run(program: string, args: readonly string[]) {
  const child = spawn(process.execPath, [program, ...args], { stdio: ['ignore', 'pipe', 'pipe'] });
  const [[exitCode], stdout, stderr] = await Promise.all([once(child, 'exit'), text(child.stdout), text(child.stderr)]);
  return { exitCode: exitCode as unknown, stdout, stderr };
}

// The operations are tested with the client. These tests are about errors on the command line.
test('an error is one line with a code and a remedy, and the exit status is 1', async () => {
  const [mode, server, unreachable, help] = await Promise.all([
    zabctl('create', '/a', '--mode', 'eternal'),
    zabctl('--server', 'a b', 'get', '/a'),
    zabctl('--server', '127.0.0.1:1', '--timeout', '0.1', 'get', '/a'),
    zabctl('--help'),
  ]);
  assert.deepEqual([mode.exitCode, server.exitCode, unreachable.exitCode, help.exitCode], [1, 1, 1, 0]);
  assert.match(
    mode.stderr,
    /^ZK_CLI_ARGUMENTS: option '-m, --mode <mode>' argument 'eternal' is invalid\. Allowed choices are persistent, .*; run .*\n$/,
  );
  assert.match(server.stderr, /; write host:2181,host:2181\/path/);
  assert.match(
    unreachable.stderr,
    /^operationTimeout: \/a: no connection within 100 ms \(connect ECONNREFUSED .*\)\. .* Check --server/,
  );
  assert.match(help.stdout, /ls +list the children/);
});

test('every program prints its version', async () => {
  const { version } = JSON.parse(await readFile(new URL('../../../package.json', import.meta.url), 'utf8')) as {
    version: string;
  };
  const programs: readonly (readonly [program: string, ...args: string[]])[] = [
    ['cli/zabctl/main.ts'],
    ['zabkeeper.ts'],
    ['zabkeeper.ts', 'server'],
    ['zabkeeper.ts', 'operator'],
  ];
  const results = await Promise.all(
    programs.map(async ([program, ...args]) =>
      run(fileURLToPath(new URL(`../../${program}`, import.meta.url)), [...args, '--version']),
    ),
  );
  for (const result of results) assert.deepEqual(result, { exitCode: 0, stdout: `${version}\n`, stderr: '' });
});

test('an invalid option value is rejected before the command does anything', async () => {
  const mistakes: readonly (readonly [args: readonly string[], expected: RegExp])[] = [
    [['--timeout', 'soon', 'get', '/a'], /--timeout 'soon' is not a number of seconds/],
    [['--timeout', '0', '--server', '127.0.0.1:1', 'backup', 'f'], /--timeout '0' is not a number of seconds/],
    [['--auth', 'super', 'backup', 'f'], /--auth \(ZABCTL_AUTH\) has no scheme/],
    [['backup', '--wait', '5m', 'f'], /--wait '5m' is not a number of seconds/],
    [['restore', '--sha256', 'abc', 'f', 'd'], /'abc' is not a SHA-256/],
    [['delete', '/a', '--version', 'v1'], /'v1' is not the version of a znode/],
    [['digest', 'super'], /must be one line with a colon; write for example super:secret/],
    [['--server', 'user:password@zoo1:8080', 'backup', 'f'], /is not the address of an admin server/],
    [['inspect', '--s3-endpoint', 'minio:9000', 's3://b/k'], /'minio:9000' is not the URL of an S3 server/],
  ];
  const results = await Promise.all(mistakes.map(async ([args]) => await zabctl(...args)));
  for (const [index, [, expected]] of mistakes.entries()) {
    assert.equal(results[index]?.exitCode, 1);
    assert.match(results[index]?.stderr ?? '', expected);
    assert.match(results[index]?.stderr ?? '', /^ZK_CLI_ARGUMENTS: /);
  }
});

test('no error repeats a password from the command line', async () => {
  const mistakes = [
    ['--auht=digest:user:hunter2', 'ls', '/'],
    ['digest', 'user', 'hunter2'],
    ['--server', 'user:hunter2@zoo1:2181', 'ls', '/'],
    ['--server', 'user:hunter2@zoo1:8080', 'backup', 'f'],
    ['inspect', 'ftp://user:hunter2@host/f'],
    ['inspect', '--s3-endpoint', 'user:hunter2@minio:9000', 's3://b/k'],
  ];
  for (const { stderr } of await Promise.all(mistakes.map((args) => zabctl(...args)))) {
    assert.match(stderr, /^ZK_(CLI_ARGUMENTS|CONNECT_STRING_INVALID): /);
    assert.doesNotMatch(stderr, /hunter2/);
  }
});

test('digest prints what an ACL and zoo.cfg need', async () => {
  const { stdout } = await zabctl('digest', 'super:secret', '--algorithm', 'SHA-256');
  assert.equal(stdout, `${digestIdentity('super:secret', 'SHA-256')}\n`);
});

test('restore --if-empty does nothing if the ensemble is already bootstrapped', async (t) => {
  const directory = await temporaryDirectory(t);
  const [file, dataDir] = [join(directory, 'f'), join(directory, 'data')];
  await writeFile(file, EMPTY_SNAPSHOT);
  process.env[BOOTSTRAPPED_VARIABLE] = 'true';
  t.after(() => delete process.env[BOOTSTRAPPED_VARIABLE]);
  const refused = await zabctl('restore', join(directory, 'not-there'), dataDir, '--if-empty');
  assert.deepEqual([refused.exitCode, refused.stdout], [0, '']);
  assert.match(refused.stderr, /^nothing restored: the ensemble is already bootstrapped .*\n$/);
  assert.deepEqual(await readdir(directory), ['f']);
  assert.equal((await zabctl('restore', file, dataDir)).exitCode, 0);
  const help = await zabctl('restore', '--help');
  assert.ok(help.stdout.includes(`${BOOTSTRAPPED_VARIABLE}=true`));
});

test('the command fails if its result cannot be written to stdout', async (t) => {
  const file = join(await temporaryDirectory(t), 'f');
  await writeFile(file, EMPTY_SNAPSHOT);
  const full = await open('/dev/full', 'w');
  t.after(() => full.close());
  const child = spawn(process.execPath, [MAIN, 'inspect', file], { stdio: ['ignore', full.fd, 'pipe'] });
  assert.ok(child.stderr !== null);
  const [[exitCode], stderr] = await Promise.all([once(child, 'exit'), text(child.stderr)]);
  assert.equal(exitCode, 1);
  assert.match(stderr, /^ZK_OUTPUT_FAILED: cannot write the result to stdout: ENOSPC.*\n$/);
});
