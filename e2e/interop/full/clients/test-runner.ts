import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runProgram, type ProgramRun } from '../../../support/run-program.ts';
import { interopPaths, javaClassPath, testJvmFlags } from '../../../support/server-programs.ts';
import type { TestResult } from '../suite.ts';

/** The version of Apache ZooKeeper from which the suites decide what they test. */
export const ZOOKEEPER_VERSION = '3.9.7';

/** A program such as pytest, and how to read its output. */
export interface TestRunner extends ProgramRun {
  /** Matches each result, with the groups `name` and `outcome`. */
  readonly resultLine: RegExp;
  /** The runner's words for outcomes. Any other word is a failure. */
  readonly outcomes: Readonly<Record<string, TestResult['outcome']>>;
  /** Matches the output if the runner has stopped before the last test. */
  readonly aborted: RegExp;
}

/**
 * Runs tests that start their servers with `java` or `zkServer.sh`, for which `shim/` substitutes the server under test.
 *
 * @throws Error if the tests did not run to their end
 */
export async function runWithShim(scratch: string, runner: TestRunner): Promise<TestResult[]> {
  const shim = join(interopPaths.sources, 'shim');
  const { exitCode, output } = await runProgram({
    ...runner,
    environment: {
      PATH: `${shim}:${process.env['PATH'] ?? ''}`,
      TMPDIR: scratch,
      ZOOKEEPER_BIN_PATH: shim,
      ZOOKEEPER_CLASSPATH: javaClassPath(),
      JAVA_TOOL_OPTIONS: testJvmFlags.join(' '),
      ...runner.environment,
    },
  });
  await writeFile(outputFile(scratch), output);

  const results = [...output.matchAll(runner.resultLine)].map(
    ({ groups: { name = '', outcome = '' } = {} }): TestResult => ({
      name,
      outcome: runner.outcomes[outcome] ?? 'failed',
      detail: `see ${outputFile(scratch)}`,
    }),
  );
  const failedOutsideTests = exitCode !== 0 && results.every(({ outcome }) => outcome !== 'failed');
  if (exitCode === null || failedOutsideTests || runner.aborted.test(output)) {
    throw new Error(`${runner.program} did not finish its tests (exit code ${exitCode}):\n${output.slice(-20_000)}`);
  }
  return results;
}

/** The file in which `runWithShim` saves the output of the runner. */
export function outputFile(scratch: string): string {
  return join(scratch, 'output.log');
}
