import { inspect } from 'node:util';
import type { TestResult } from './suite.ts';

/** Steps by name. Each depends on those before it. */
export type Steps = Readonly<Record<string, () => Promise<void>>>;

/** Runs the steps in order, and skips those after a failure. */
export async function runSteps(steps: Steps): Promise<TestResult[]> {
  const results: TestResult[] = [];
  for (const [name, step] of Object.entries(steps)) {
    const canRun = results.every(({ outcome }) => outcome === 'passed');
    try {
      if (canRun) await step();
      results.push({ name, outcome: canRun ? 'passed' : 'skipped' });
    } catch (error) {
      results.push({ name, outcome: 'failed', detail: inspect(error) });
    }
  }
  return results;
}
