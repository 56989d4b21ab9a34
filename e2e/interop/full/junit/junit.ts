import { randomInt } from 'node:crypto';
import { mkdir, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { runProgram } from '../../../support/run-program.ts';
import { interopPaths, serverCommand, serverUnderTest, testJvmFlags } from '../../../support/server-programs.ts';
import { buildIfChanged, installedClassPath, installJava, runInstaller } from '../install.ts';
import type { TestResult } from '../suite.ts';

const SOURCES = join(import.meta.dirname, 'java');
const SOFTWARE = join(interopPaths.fullSuites, 'junit');
const PATCHED_CLASSES = join(SOFTWARE, 'patched');
const JVM_TIMEOUT_MS = 1_800_000;

/** ZooKeeper's PortAssignment divides its ports into ranges. Each JVM gets the next one, and a test of TLS needs 144 ports. */
const PORT_RANGES = 120;
let nextPortRange = randomInt(PORT_RANGES);

const testResults = z.array(
  z.object({ name: z.string(), outcome: z.enum(['passed', 'failed', 'skipped']), detail: z.string() }),
);

/** Installs the tests of Apache ZooKeeper and Curator, and the classes that put the server under test below them. */
export async function installJunitTests(): Promise<void> {
  const pom = join(SOURCES, 'pom.xml');
  const sources = (await readdir(SOURCES)).filter((name) => name.endsWith('.java')).map((name) => join(SOURCES, name));
  await installJava(SOFTWARE, pom, sources);
  await buildIfChanged(PATCHED_CLASSES, [pom, ...sources], () =>
    runInstaller({
      program: 'java',
      args: ['-cp', installedClassPath(SOFTWARE), 'dev.zabkeeper.PatchZooKeeper', PATCHED_CLASSES],
    }),
  );
}

/** The names of the top-level classes in an installed jar. */
export async function listClasses(jar: string): Promise<string[]> {
  const entries = await runInstaller({ program: 'jar', args: ['--list', '--file', join(SOFTWARE, 'lib', jar)] });
  return (entries.match(/^[\w/]+(?=\.class$)/gm) ?? []).map((path) => path.replaceAll('/', '.'));
}

/**
 * Runs tests in one JVM.
 *
 * @param tests Each is `package.Class` or `package.Class#method`.
 * @param folder Is emptied, and gets the results and `output.log`, the log of the tests and their servers.
 * @throws Error if the tests did not run to their end
 */
export async function runJunit(
  tests: readonly string[],
  folder: string,
  jvmFlags: readonly string[] = [],
): Promise<TestResult[]> {
  const data = await mkdtemp(join(tmpdir(), 'zabkeeper-junit-data-'));
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  // Renamed at the end, so that an interrupted run leaves no truncated results.
  const partialFile = `${resultFile(folder)}.partial`;
  const server = serverCommand(serverUnderTest(), 'zoo.cfg');
  const { exitCode, output } = await runProgram({
    program: 'java',
    args: [
      ...testJvmFlags,
      ...jvmFlags,
      '-enableassertions',
      `-Djava.io.tmpdir=${data}`,
      // ZooKeeper's tests write this path into zoo.cfg, and each server has a working directory of its own.
      `-Dbuild.test.dir=${data}`,
      `-Dlogback.configurationFile=${join(interopPaths.sources, 'java', 'logback.xml')}`,
      '-Djunit.jupiter.execution.timeout.default=10m',
      `-Dtest.junit.threads=${PORT_RANGES}`,
      `-Dzookeeper.junit.threadid=${(nextPortRange++ % PORT_RANGES) + 1}`,
      `--class-path=${PATCHED_CLASSES}:${installedClassPath(SOFTWARE)}`,
      'dev.zabkeeper.RunTests',
      partialFile,
      String(JVM_TIMEOUT_MS),
      ...tests,
    ],
    directory: data,
    environment: { SERVER_COMMAND: [server.program, ...server.args].join('\n') },
    timeoutMs: 2 * JVM_TIMEOUT_MS,
  });
  await writeFile(join(folder, 'output.log'), output);
  await rm(data, { recursive: true, force: true });
  if (exitCode === 0) await rename(partialFile, resultFile(folder));
  const results = await readResults(folder);
  if (results === undefined) throw new Error(`the JVM exited with code ${exitCode}:\n${output.slice(-5000)}`);
  return results;
}

/** The results that {@link runJunit} has left in a folder; undefined if it did not finish. */
export async function readResults(folder: string): Promise<TestResult[] | undefined> {
  const text = await readFile(resultFile(folder), 'utf8').catch(() => undefined);
  return text === undefined ? undefined : testResults.parse(JSON.parse(text));
}

function resultFile(folder: string): string {
  return join(folder, 'results.json');
}
