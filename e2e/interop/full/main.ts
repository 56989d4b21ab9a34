import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect, parseArgs } from 'node:util';
import { interopPaths, serverUnderTest } from '../../support/server-programs.ts';
import { loadSummary, saveSummary, updatePage } from './report.ts';
import type { Suite, SuiteFolders } from './suite.ts';
import { junitSuites, suites } from './suites.ts';
import { findProblems } from './verdict.ts';

// `make interop-full` runs the test suites and applications of other projects. See README.md.

const { values: options } = parseArgs({
  options: {
    /** Names of suites, separated by commas. */
    only: { type: 'string' },
    /** Runs nothing, and writes the page from the saved results and the current reasons. */
    'page-only': { type: 'boolean', default: false },
  },
});

const print = (line: string): boolean => process.stdout.write(`${line}\n`);

function findSuite(name: string): Suite {
  const found = suites.find((suite) => suite.name === name);
  if (found === undefined)
    throw new Error(`there is no suite '${name}'; use ${suites.map((suite) => suite.name).join(', ')}`);
  return found;
}

/** Returns whether the results are the recorded ones, or better. */
async function runSuite(suite: Suite, folders: SuiteFolders): Promise<boolean> {
  await mkdir(folders.cache, { recursive: true });
  await suite.install?.(folders);
  const results = await suite.run(folders);
  const { passed = [], failed = [], skipped = [] } = Object.groupBy(results, ({ outcome }) => outcome);
  if (passed.length + failed.length === 0) throw new Error('no test ran');

  const recorded = await loadSummary(suite);
  const problems = findProblems(
    results,
    suite.knownFailures,
    recorded?.version === suite.version ? recorded.passed : 0,
  );
  for (const problem of problems) print(`✖ ${problem}`);
  print(
    `${suite.name}: ${passed.length} passed, ${skipped.length} skipped, ${failed.length} failed, ${problems.length} problems`,
  );
  // A failed run would lower the number of passes that the next one has to reach, and RERUN would hide a retry.
  if (problems.length === 0 && serverUnderTest() === 'zabkeeper' && !process.env['RERUN']) {
    const retried = passed.flatMap(({ name, retries }) => (retries === undefined ? [] : [[name, retries] as const]));
    await saveSummary(suite, {
      version: suite.version,
      passed: passed.length,
      skipped: skipped.length,
      failed: failed.map(({ name }) => name).toSorted(),
      retries: Object.fromEntries(retried.toSorted(([a], [b]) => a.localeCompare(b))),
    });
  }
  return problems.length === 0;
}

async function runInTurn(lane: readonly Suite[]): Promise<void> {
  for (const suite of lane) {
    const cache = join(interopPaths.fullSuites, suite.name);
    const scratch = await mkdtemp(join(tmpdir(), `zabkeeper-${suite.name}-`));
    print(`${suite.name} ${suite.version}: running in ${scratch}`);
    const succeeded = await runSuite(suite, { cache, scratch }).catch((error: unknown) => {
      print(`✖ ${suite.name} did not run to its end: ${inspect(error)}`);
      return false;
    });
    if (!succeeded) process.exitCode = 1;
    else if (process.env['KEEP_DATA'] === undefined) await rm(scratch, { recursive: true, force: true });
  }
}

/** The other suites run from last to first, so that Curator's short timeouts meet the client libraries and not the applications. */
function twoLanes(all: readonly Suite[]): Suite[][] {
  const isJunit = (suite: Suite): boolean => junitSuites.includes(suite);
  return [all.filter(isJunit), all.filter((suite) => !isJunit(suite)).toReversed()];
}

const selected = options['page-only'] ? [] : (options.only?.split(',').map(findSuite) ?? suites);
await Promise.all((process.env['PARALLEL'] === '1' ? twoLanes(selected) : [selected]).map(runInTurn));
await updatePage(suites);
