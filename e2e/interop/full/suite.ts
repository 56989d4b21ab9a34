/** The result of one test. */
export interface TestResult {
  /** Unique in the suite, such as `ClientTest.testPing`. */
  readonly name: string;
  readonly outcome: 'passed' | 'failed' | 'skipped';
  /** The error of a failed test. */
  readonly detail?: string;
  /** How often the test was run again after it had failed. */
  readonly retries?: number;
}

/** Tests that fail, or do not run, for the same reason. */
export interface ExplainedTests {
  /** Names of tests, in which `*` stands for any text. */
  readonly tests: readonly string[];
  /** Sentences in Markdown, for the documentation. */
  readonly reason: string;
}

/** Tests that fail in every run, with the same error. */
export interface KnownFailure extends ExplainedTests {
  /** Matches the `detail` of their results. */
  readonly error: RegExp;
}

/** The folders of a suite. Both exist and are outside the repository. */
export interface SuiteFolders {
  /** For installed software. Kept between runs. */
  readonly cache: string;
  /** For data and logs. Empty at the start, and kept after a failure. */
  readonly scratch: string;
}

/** The tests of another project, or a scenario with another project's application. */
export interface Suite {
  /** For `ONLY=` and for file names, such as `kafka`. */
  readonly name: string;
  /** For the documentation, such as `Apache Kafka`. */
  readonly title: string;
  readonly version: string;
  /** What runs, as sentences in Markdown. */
  readonly description: string;
  /** Tests that run and must fail. */
  readonly knownFailures: readonly KnownFailure[];
  /** Tests that fail now and then on any server. `run` repeats them, and they must pass once. */
  readonly races?: readonly ExplainedTests[];
  /** Tests that `run` leaves out, or that skip themselves. */
  readonly exclusions: readonly ExplainedTests[];
  /** Installs what `e2e/interop/install.sh` does not. Called before each run. */
  install?(folders: SuiteFolders): Promise<void>;
  /** @throws Error if the tests did not run to their end */
  run(folders: SuiteFolders): Promise<readonly TestResult[]>;
}

/** The first group that contains the test. */
export function findExplanation<Group extends ExplainedTests>(
  groups: readonly Group[],
  testName: string,
): Group | undefined {
  return groups.find(({ tests }) => tests.some((pattern) => matchesName(pattern, testName)));
}

/** @param pattern The name of a test, in which `*` stands for any text. */
export function matchesName(pattern: string, testName: string): boolean {
  const literals = pattern.split('*').map((literal) => RegExp.escape(literal));
  return new RegExp(`^${literals.join('.*')}$`).test(testName);
}
