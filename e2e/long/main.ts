import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { hash, randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, open, readFile, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { cacheRoot } from '../support/server-programs.ts';
import { affectedParts } from './affected.ts';
import { changedFiles } from './changed-files.ts';
import { longParts, selectParts, type Part } from './parts.ts';
import { runRemaining, type PartResult } from './results.ts';

// The program behind `make test-long` and `make test-changed`. Usage: main.ts [--only=NAME,NAME] [--since=COMMIT] [--list] CORE_TEST_FILE...

const FOLDER = join(cacheRoot, 'long');
const RESULTS_FILE = join(FOLDER, 'results.json');
const FAILURE_LINES_PRINTED = 40;

/** A run writes these itself. */
const COMPATIBILITY_TABLE = ['e2e/interop/full/results', 'docs/explain/compatibility.md'];

const print = (line: string): boolean => process.stdout.write(`${line}\n`);
const git = (...args: string[]): string => execFileSync('git', args, { encoding: 'utf8', maxBuffer: Infinity });

function fail(message: string): never {
  process.stderr.write(`error: ${message}\n`);
  process.exit(2);
}

/** The commit, and a hash of what differs from it. */
function identifySources(): string {
  const paths = ['--', '.', ...COMPATIBILITY_TABLE.map((path) => `:!${path}`)];
  const added = git('ls-files', '-z', '--others', '--exclude-standard').split('\0').filter(Boolean);
  const changes = git('diff', 'HEAD', ...paths) + (added.length > 0 ? git('hash-object', '--', ...added) : '');
  return git('rev-parse', 'HEAD').trim() + (changes === '' ? '' : `+${hash('sha256', changes).slice(0, 12)}`);
}

async function runMake(args: readonly string[], output: FileHandle): Promise<boolean> {
  // make passes the variables of its command line on, and ONLY means something else to the parts.
  const { ONLY: _only, MAKEFLAGS: _flags, ...env } = process.env;
  const child = spawn('make', ['--no-print-directory', ...args], { env, stdio: ['ignore', output.fd, output.fd] });
  const [exitCode] = (await once(child, 'exit')) as [number | null];
  return exitCode === 0;
}

let isClusterPrepared: Promise<boolean> | undefined;

/** The cluster is prepared once, because preparing it would disturb the suites that already run. */
async function runOnSharedCluster(args: readonly string[], output: FileHandle): Promise<boolean> {
  isClusterPrepared ??= runMake(['e2e-prepare', 'e2e-images'], output);
  if (await isClusterPrepared) return runMake(['--assume-old=e2e-prepare', ...args], output);
  await output.write('error: make e2e-prepare e2e-images failed. Run it alone to see why.\n');
  return false;
}

async function runPart({ name, make, sharesCluster }: Part): Promise<PartResult> {
  const log = join(FOLDER, `${name.replace('/', '-')}.log`);
  const command = `make ${make.join(' ')}`;
  print(`${name}: ${command} > ${log}`);
  const startMs = performance.now();
  const output = await open(log, 'w');
  const hasPassed = await (sharesCluster === true ? runOnSharedCluster : runMake)(make, output);
  await output.close();
  const durationS = Math.round((performance.now() - startMs) / 1000);
  if (!hasPassed) print((await readFile(log, 'utf8')).split('\n').slice(-FAILURE_LINES_PRINTED).join('\n'));
  print(`${hasPassed ? '✔' : '✖'} ${name} (${durationS} s)`);
  return { hasPassed, command, durationS, log };
}

const { values: options, positionals: coreFiles } = parseArgs({
  options: { only: { type: 'string', default: '' }, since: { type: 'string' }, list: { type: 'boolean' } },
  allowPositionals: true,
});

function chooseParts(): Part[] {
  try {
    const wanted = selectParts(longParts(coreFiles, randomInt(1_000, 2 ** 30)), options.only);
    return options.since === undefined ? wanted : affectedParts(wanted, changedFiles(process.cwd(), options.since));
  } catch (error) {
    return fail((error as Error).message);
  }
}

const parts = chooseParts();
if (parts.length === 0 || options.list === true) {
  print(
    parts.map(({ name }) => name).join('\n') ||
      `The changes since ${options.since} affect no selected part of the long tier.`,
  );
  process.exit(0);
}
if (parts.some(({ needsMicromamba }) => needsMicromamba) && spawnSync('micromamba', ['--version']).status !== 0) {
  fail('micromamba is missing; it installs Helm, Traefik and the tools of a release. Install it and run this again.');
}
await mkdir(FOLDER, { recursive: true });
const results = await runRemaining(parts, RESULTS_FILE, identifySources(), runPart);
const failed = [...results].filter(([, { hasPassed }]) => !hasPassed);
for (const [name, { command, log }] of failed) print(`failed: ${name} (run it alone: ${command}; its output: ${log})`);
print(`The results are in ${RESULTS_FILE}.`);
print(`${results.size - failed.length} passed, ${failed.length} failed`);
process.exitCode = failed.length === 0 ? 0 : 1;
