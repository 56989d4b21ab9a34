import { findExplanation, matchesName, type ExplainedTests, type KnownFailure, type TestResult } from './suite.ts';

/** Curator's build repeats a failed test as often. */
const RACE_RETRIES = 2;

/** The retries of single tests, numbered from 1. */
export interface Retries {
  /** The result of a retry in the run that this one continues; undefined if there was none. */
  saved(name: string, retry: number): Promise<TestResult | undefined>;
  run(name: string, retry: number): Promise<TestResult | undefined>;
}

/**
 * Runs a failed test again if it is a known race. It counts as failed only if it fails each time. A continued run gives it further retries, and
 * counts the earlier ones too.
 */
export async function retryRaces(
  results: readonly TestResult[],
  races: readonly ExplainedTests[],
  attempts: Retries,
): Promise<TestResult[]> {
  const final: TestResult[] = [];
  for (const first of results) {
    let result = first;
    let remaining = findExplanation(races, first.name) === undefined ? 0 : RACE_RETRIES;
    for (let retries = 1; remaining > 0 && result.outcome === 'failed'; retries++) {
      const saved = await attempts.saved(first.name, retries);
      if (saved === undefined) remaining--;
      result = { ...(saved ?? (await attempts.run(first.name, retries)) ?? result), retries };
    }
    final.push(result);
  }
  return final;
}

/**
 * Why a run of a suite fails; nothing if it has the recorded results.
 *
 * @param recordedPasses How many tests have passed in the recorded run of the same version.
 */
export function findProblems(
  results: readonly TestResult[],
  knownFailures: readonly KnownFailure[],
  recordedPasses: number,
): string[] {
  const problems = results.flatMap((result) => problemOf(result, findExplanation(knownFailures, result.name)) ?? []);
  for (const pattern of knownFailures.flatMap(({ tests }) => tests)) {
    const hasRun = results.some(({ name, outcome }) => outcome !== 'skipped' && matchesName(pattern, name));
    if (!hasRun) problems.push(`${pattern} is in knownFailures, but no such test has run`);
  }
  const passes = results.filter(({ outcome }) => outcome === 'passed').length;
  if (passes < recordedPasses) problems.push(`${passes} tests have passed, but ${recordedPasses} in the recorded run`);
  return problems;
}

function problemOf({ name, outcome, detail = '' }: TestResult, known: KnownFailure | undefined): string | undefined {
  if (outcome === 'passed' && known !== undefined) return `${name} passes; remove it from knownFailures`;
  if (outcome !== 'failed' || known?.error.test(detail) === true) return undefined;
  const what = known === undefined ? 'fails' : `fails with another error than ${String(known.error)}`;
  return `${name} ${what}\n${detail.replaceAll(/^/gm, '    ')}`;
}
