import { join } from 'node:path';
import { freePorts } from '../../../../src/common/testing/free-ports.ts';
import { Kdc } from '../../../support/kdc.ts';
import { interopPaths } from '../../../support/server-programs.ts';
import { buildIfChanged, runInstaller } from '../install.ts';
import type { Suite, TestResult } from '../suite.ts';
import { runWithShim, ZOOKEEPER_VERSION } from './test-runner.ts';

/** Which of kazoo's tests run. */
export interface KazooSelection {
  readonly module: string;
  /** An expression for `pytest -k`. */
  readonly keywords: string;
  /** A folder with additional Python packages. */
  readonly packages?: string;
}

/** Runs tests of kazoo, which are part of its package. */
export async function runKazooTests(
  scratch: string,
  selection: KazooSelection,
  timeoutMs: number,
): Promise<TestResult[]> {
  const [firstPort] = await freePorts(1);
  const pytest = ['-m', 'pytest', '-p', 'no:cacheprovider', '-W', 'ignore', '--timeout=120'];
  const lineForEachTest = ['-q', '-rpfEs', '--no-fold-skipped'];
  // The names are those that the tests expect.
  const kdc = await Kdc.start('KAZOOTEST.ORG');
  kdc.newKey('zookeeper/127.0.0.1', 'server.keytab');
  const ticket = kdc.logIn('client', kdc.newKey('client', 'client.keytab'));
  try {
    return await runWithShim(scratch, {
      program: interopPaths.python,
      args: [...pytest, ...lineForEachTest, '-k', selection.keywords, '--pyargs', selection.module],
      directory: scratch,
      environment: {
        // Without it, the test of the server's version skips itself.
        CI: 'true',
        PYTHONPATH: [interopPaths.pythonKerberos, selection.packages ?? []].flat().join(':'),
        ...ticket,
        KRB5_TEST_ENV: kdc.directory,
        ZOOKEEPER_VERSION,
        ZOOKEEPER_PORT_OFFSET: String(firstPort),
      },
      timeoutMs,
      resultLine: /^(?<outcome>PASSED|FAILED|ERROR|SKIPPED) (?<name>\S*::\S+)/gm,
      outcomes: { PASSED: 'passed', SKIPPED: 'skipped' },
      aborted: /^(?:!{3,} |INTERNALERROR)/m,
    });
  } finally {
    await kdc.stop();
  }
}

/** The version is that of `e2e/interop/python/requirements.txt`. */
export const kazoo: Suite = {
  name: 'kazoo',
  title: 'kazoo',
  version: '2.11.0',
  description:
    'The tests of the Python client and its recipes, with threads, gevent and eventlet, including TLS, SASL, Kerberos, reconfiguration and the read-only mode. ' +
    'The count includes unit tests that need no server.',
  knownFailures: [],
  exclusions: [],
  async install({ cache }) {
    const requirements = join(import.meta.dirname, 'kazoo-requirements.txt');
    await buildIfChanged(cache, [requirements], () =>
      runInstaller({
        program: interopPaths.python,
        args: ['-m', 'pip', 'install', '--target', cache, '-r', requirements],
      }),
    );
  },
  run: ({ cache, scratch }) =>
    runKazooTests(scratch, { module: 'kazoo.tests', keywords: '', packages: cache }, 2_400_000),
};
