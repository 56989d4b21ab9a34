import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { serverUnderTest } from '../../../support/server-programs.ts';
import type { ExplainedTests, TestResult } from '../suite.ts';
import { retryRaces } from '../verdict.ts';
import { readResults, runJunit } from './junit.ts';

/** More than a small machine has cores, because the tests mostly wait. */
const PARALLEL_JVMS = Number(process.env['JVMS'] ?? 4);

/** `ClientTest` for `org.apache.zookeeper.test.ClientTest`. */
export function simpleName(className: string): string {
  return className.slice(className.lastIndexOf('.') + 1);
}

/**
 * Runs each class in a JVM of its own, as the builds of both projects do, because tests change static settings. The results stay in
 * `cache`, for RESUME and RERUN (see README.md).
 *
 * @throws AggregateError after all other classes have run, if some did not run to their end
 */
export async function runClasses(
  classes: readonly string[],
  cache: string,
  races: readonly ExplainedTests[],
  jvmFlagsOf: (name: string) => readonly string[] = () => [],
): Promise<TestResult[]> {
  const root = join(cache, serverUnderTest());
  const rerun = process.env['RERUN']?.split(',') ?? [];
  const unknown = rerun.find((name) => !classes.map(simpleName).includes(name));
  if (unknown !== undefined) throw new Error(`RERUN names '${unknown}', which is not a class of this suite`);
  if (rerun.length === 0 && !process.env['RESUME']) await rm(root, { recursive: true, force: true });
  process.stdout.write(`  the log of each class is in ${root}\n`);

  const results: TestResult[] = [];
  const errors: Error[] = [];
  const runClass = async (className: string): Promise<void> => {
    const name = simpleName(className);
    const saved = rerun.includes(name) ? undefined : await readResults(join(root, name));
    const first = saved ?? (await runJunit([className], join(root, name), jvmFlagsOf(name)));
    // Inside the folder of the class, so that a new run of the class removes them.
    const folderOf = (test: string, retry: number): string => join(root, name, `${test}.${retry}`);
    const ofClass = await retryRaces(first, races, {
      saved: async (test, retry) => (await readResults(folderOf(test, retry)))?.[0],
      run: async (test, retry) =>
        (await runJunit([`${className}#${simpleName(test)}`], folderOf(test, retry), jvmFlagsOf(name)))[0],
    });
    results.push(...ofClass);
    const passed = ofClass.filter(({ outcome }) => outcome === 'passed').length;
    if (saved === undefined) process.stdout.write(`  ${name}: ${passed} of ${ofClass.length} passed\n`);
  };
  // All workers take their next class from the same iterator.
  const queue = classes.values();
  const work = async (): Promise<void> => {
    for (const className of queue) {
      await runClass(className).catch((cause: unknown) => errors.push(new Error(className, { cause })));
    }
  };
  await Promise.all(Array.from({ length: PARALLEL_JVMS }, work));
  if (errors.length > 0) throw new AggregateError(errors, 'some classes did not finish; run them again with RESUME=1');
  return results;
}
