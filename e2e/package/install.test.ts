import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { VERSION } from '../../src/common/version.ts';
import { serverMode } from '../support/four-letter.ts';
import { freePorts } from '../../src/common/testing/free-ports.ts';
import { killOnExit } from '../support/kill-on-exit.ts';
import { runProgram } from '../support/run-program.ts';
import { waitFor } from '../support/wait-for.ts';

// What a user gets from `npm install -g`. See README.md.

const CHECKOUT = join(import.meta.dirname, '../..');
const OLD_NODE = '20.20.2';
const TIMEOUT_MS = 600_000;

const work = await mkdtemp(join(tmpdir(), 'zabkeeper-package-'));
/** A git repository with the files of the checkout as they are now, committed or not. */
const repository = join(work, 'repository');
const oldNodeBin = join(work, 'old-node/node_modules/.bin');
const machinePath = (process.env['PATH'] ?? '').split(':').filter((folder) => !folder.includes('node_modules'));
/** The installed commands must not depend on the Node of the machine. */
const environment = { PATH: [oldNodeBin, ...machinePath].join(':') };

// If `npm test` has started this, its settings would name the checkout as the project.
for (const name of Object.keys(process.env)) {
  if (/^npm_(?:package_|lifecycle_|config_(?:local_prefix|allow_scripts)$)/.test(name)) delete process.env[name];
}

async function run(directory: string, program: string, ...args: string[]): Promise<string> {
  const PATH = program === 'npm' ? machinePath.join(':') : environment.PATH;
  const { exitCode, output } = await runProgram({
    program,
    args,
    directory,
    environment: { PATH },
    timeoutMs: TIMEOUT_MS,
  });
  assert.equal(exitCode, 0, `${program} ${args.join(' ')}: ${output}`);
  return output;
}

before(async () => {
  const system = process.platform === 'darwin' && process.arch === 'arm64' ? 'bin-darwin' : process.platform;
  await run(work, 'npm', 'install', '--prefix', 'old-node', `node-${system}-${process.arch}@${OLD_NODE}`);
  assert.equal(await run(work, 'node', '--version'), `v${OLD_NODE}\n`);

  const files = await run(CHECKOUT, 'git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard');
  for (const file of files.split('\0').filter((each) => each !== '' && existsSync(join(CHECKOUT, each)))) {
    await cp(join(CHECKOUT, file), join(repository, file), { verbatimSymlinks: true });
  }
  await run(repository, 'git', 'init');
  await run(repository, 'git', 'add', '.');
  const settings = ['user.name=test', 'user.email=test@example.com', 'commit.gpgSign=false'];
  await run(repository, 'git', ...settings.flatMap((setting) => ['-c', setting]), 'commit', '--message=test');
});
after(() => rm(work, { recursive: true }));

/** Runs all three commands of an installation, outside any checkout. */
async function verifyCommands(prefix: string): Promise<void> {
  const command = (name: string): string => join(prefix, 'bin', name);
  const directory = await mkdtemp(join(work, 'server-'));
  for (const name of ['zabkeeper', 'zabctl'])
    assert.equal(await run(directory, command(name), '--version'), `${VERSION}\n`);
  assert.match(await run(directory, command('kubectl-zab'), '--help'), /^Usage: kubectl zab/);
  assert.match(await run(directory, command('zabkeeper'), 'operator', '--help'), /WATCH_NAMESPACE/);

  const [port = 0] = await freePorts(1);
  const zooCfg = `dataDir=data\nclientPort=${port}\nclientPortAddress=127.0.0.1\nadmin.enableServer=false\n`;
  await writeFile(join(directory, 'zoo.cfg'), zooCfg);
  const server = spawn(command('zabkeeper'), ['server', 'zoo.cfg'], {
    cwd: directory,
    env: environment,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  killOnExit(server);
  const exit = once(server, 'exit');
  try {
    await waitFor('the server serves', () => serverMode(port));
    const zabctl = (...args: string[]): Promise<string> =>
      run(directory, command('zabctl'), '--server', `127.0.0.1:${port}`, ...args);
    await zabctl('create', '/greeting', 'hello');
    assert.equal((await zabctl('get', '/greeting')).trim(), 'hello');
  } finally {
    server.kill('SIGTERM');
  }
  assert.deepEqual(await exit, [0, null]);
}

test('the lock file names no registry', async () => {
  assert.doesNotMatch(await readFile(join(CHECKOUT, 'package-lock.json'), 'utf8'), /"resolved":/);
});

test('a clone rejects an old Node, and names the version to install', async () => {
  const args = ['src/tools/install-packages.sh'];
  const { exitCode, output } = await runProgram({ program: 'sh', args, directory: repository, environment });
  assert.equal(exitCode, 1);
  assert.match(output, /Node v20\S+ is too old\.\s+Install Node 26 or newer/);
});

test('an installation from a git URL works, also over an earlier one', async () => {
  const prefix = join(work, 'from-git');
  for (let installation = 1; installation <= 2; installation++) {
    await run(work, 'npm', 'install', '--global', '--prefix', prefix, `git+${pathToFileURL(repository).href}`);
    await verifyCommands(prefix);
  }
});

test('a tarball that is packed in a new clone works without the clone, and without install scripts', async (t) => {
  const clone = join(work, 'clone');
  const prefix = join(work, 'from tarball');
  await run(work, 'git', 'clone', repository, clone);
  await run(clone, 'npm', 'pack', '--pack-destination', work);
  await run(clone, 'npm', 'run', 'build');
  assert.equal(await run(clone, 'node_modules/.bin/node', 'dist/zabkeeper.mjs', '--version'), `${VERSION}\n`);
  assert.equal(await run(clone, 'git', 'status', '--porcelain'), '');
  await rm(clone, { recursive: true });
  await run(work, 'npm', 'install', '--global', '--ignore-scripts', '--prefix', prefix, `./zabkeeper-${VERSION}.tgz`);
  await verifyCommands(prefix);

  await t.test(
    "on another system than it was packed on, it uses the machine's Node if that is new enough",
    async () => {
      await writeFile(join(prefix, 'lib/node_modules/zabkeeper/bundle/node'), Buffer.alloc(64));
      const version = { program: join(prefix, 'bin/zabctl'), args: ['--version'] };
      const withOldNode = await runProgram({ ...version, environment });
      assert.equal(withOldNode.exitCode, 1);
      assert.match(withOldNode.output, /Install Node \d+ or newer/);
      const PATH = `${dirname(process.execPath)}:${environment.PATH}`;
      assert.deepEqual(await runProgram({ ...version, environment: { PATH } }), {
        exitCode: 0,
        output: `${VERSION}\n`,
      });
    },
  );
});
