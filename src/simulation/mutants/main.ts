import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { cp, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { run as runTests } from 'node:test';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { RunThread } from '../run-thread.ts';
import { SCENARIOS, seedsOf } from '../scenarios.ts';
import { applyReplacement } from './mutant.ts';
import type { Mutant, TestName } from './mutant.ts';
import { MUTANTS } from './mutants.ts';

/**
 * The program behind `make mutants`. It applies one mutant at a time to a copy of the sources, and runs what must detect it: the
 * first runs of a scenario, or a test. It fails if a mutant survives.
 *
 * - `--runs N`: how many runs a mutant must survive.
 * - `--only TEXT` selects the mutants whose name contains the text.
 * - `--scenario TEXT` uses the scenarios whose name contains the text, instead of the scenario or test that the mutant names. This
 *   shows which scenario detects a new mutant best.
 */
const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '400' },
    only: { type: 'string', default: '' },
    scenario: { type: 'string' },
  },
});
const sources = fileURLToPath(new URL('../../', import.meta.url));
const packages = fileURLToPath(new URL('../../../node_modules', import.meta.url));

const print = (line: string): void => {
  process.stdout.write(`${line}\n`);
};

/** Returns what detected the mutant, or undefined if it survived. */
async function findKiller(mutant: Mutant, copy: string): Promise<string | undefined> {
  try {
    for (const replacement of mutant.replacements) {
      const path = join(copy, 'src', replacement.file);
      await writeFile(path, applyReplacement(mutant, replacement, await readFile(path, 'utf8')));
    }
    const killer = values.scenario ?? mutant.killedBy;
    if (typeof killer !== 'string' && 'violation' in killer) return await findViolation(copy, killer.violation);
    if (typeof killer !== 'string') return (await doesTestFail(copy, killer)) ? 'test' : undefined;
    const seed = await findFailingSeed(copy, killer);
    return seed === undefined ? undefined : `seed ${seed}`;
  } finally {
    for (const { file } of mutant.replacements) await cp(join(sources, file), join(copy, 'src', file));
  }
}

async function findFailingSeed(copy: string, scenario: string): Promise<number | undefined> {
  if (!SCENARIOS.some(({ name }) => name.includes(scenario))) {
    throw new RangeError(`No scenario has '${scenario}' in its name: see src/simulation/scenarios.ts`);
  }
  const thread = new RunThread(pathToFileURL(join(copy, 'src/simulation/run-worker.ts')));
  try {
    const seeds = seedsOf(scenario, 1);
    for (let runs = 0; runs < Number(values.runs); runs++) {
      const { seed, violations } = await thread.run(seeds.next().value);
      if (violations.length > 0) return seed;
    }
    return undefined;
  } finally {
    await thread.close();
  }
}

/** The operator's simulator has no scenarios: all operations mix in each run, so one defect shows in fewer of them. */
async function findViolation(copy: string, violation: string): Promise<string | undefined> {
  const args = [
    join(copy, 'src/operator/testing/main.ts'),
    `--runs=${5 * Number(values.runs)}`,
    `--until=${violation}`,
  ];
  const { stdout } = spawn(process.execPath, args, {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, TAP: '' },
  });
  return /^seed \d+$/m.exec(await text(stdout))?.[0];
}

async function doesTestFail(copy: string, { file, name }: TestName): Promise<boolean> {
  const events = runTests({ files: [join(copy, 'src', file)], testNamePatterns: [`^${RegExp.escape(name)}$`] });
  let hasFailed: boolean | undefined;
  events.on('test:pass', (test) => {
    if (test.name === name) hasFailed = false;
  });
  events.on('test:fail', (test) => {
    if (test.name === name) hasFailed = true;
  });
  await events.resume().toArray();
  if (hasFailed === undefined) {
    throw new RangeError(
      `src/${file} has no test '${name}': update the mutant in src/simulation/mutants that names it`,
    );
  }
  return hasFailed;
}

const mutants = MUTANTS.filter(({ name }) => name.includes(values.only));
const survivors: string[] = [];
let next = 0;

async function testMutants(): Promise<void> {
  const copy = await mkdtemp(join(tmpdir(), 'zabkeeper-mutant-'));
  try {
    await cp(sources, join(copy, 'src'), { recursive: true });
    await writeFile(join(copy, 'package.json'), '{"type": "module"}');
    await symlink(packages, join(copy, 'node_modules'));
    for (let mutant = mutants[next++]; mutant !== undefined; mutant = mutants[next++]) {
      const startMs = performance.now();
      const killer = await findKiller(mutant, copy);
      if (killer === undefined) survivors.push(mutant.name);
      const seconds = Math.round((performance.now() - startMs) / 1000);
      print(`${(killer ?? 'SURVIVED').padEnd(10)} ${String(seconds).padStart(4)} s   ${mutant.name}`);
    }
  } finally {
    await rm(copy, { recursive: true });
  }
}

await Promise.all(Array.from({ length: availableParallelism() }, testMutants)).catch((error: unknown) => {
  // Node's test runner swallows uncaught errors.
  print(String(error));
  throw error;
});
const killed = mutants.length - survivors.length;
if (survivors.length > 0) {
  print(
    'No run and no test detects a surviving mutant. Change its scenario (src/simulation/scenarios.ts), or add a checker or test.',
  );
  print(`More runs may detect it: make mutants ONLY='${survivors[0]}' RUNS=2000, or with other faults: SCENARIO=mixed`);
}
print(`${killed} passed, ${survivors.length} failed`);
// `make test` adds up the results of all parts from their TAP files.
const tap = process.env['TAP'];
if (tap !== undefined && tap !== '') writeFileSync(tap, `# pass ${killed}\n# fail ${survivors.length}\n`);
process.exitCode = survivors.length === 0 ? 0 : 1;
