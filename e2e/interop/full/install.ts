import { hash } from 'node:crypto';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runProgram, type ProgramRun } from '../../support/run-program.ts';

const INSTALL_TIMEOUT_MS = 1_200_000;

/** Runs a step of an installation and returns its output. @throws Error if it fails */
export async function runInstaller(run: ProgramRun): Promise<string> {
  const { exitCode, output } = await runProgram({ timeoutMs: INSTALL_TIMEOUT_MS, ...run });
  if (exitCode !== 0) throw new Error(`${[run.program, ...run.args].join(' ')} failed:\n${output.slice(-5000)}`);
  return output;
}

/** Empties `folder` and calls `build`, unless `build` has already succeeded with the same content of `inputFiles`. */
export async function buildIfChanged(
  folder: string,
  inputFiles: readonly string[],
  build: () => Promise<unknown>,
): Promise<void> {
  const stampFile = join(folder, '.stamp');
  const stamp = hash('sha256', Buffer.concat(await Promise.all(inputFiles.map((file) => readFile(file)))));
  if (stamp === (await readFile(stampFile, 'utf8').catch(() => undefined))) return;
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  await build();
  await writeFile(stampFile, stamp);
}

/** The class path of what `installJava` has installed. Our classes come first, so that they can replace those of a library. */
export function installedClassPath(cache: string): string {
  return `${join(cache, 'classes')}:${join(cache, 'lib', '*')}`;
}

/** Installs the dependencies of a POM into `cache/lib`, and compiles Java source files into `cache/classes`. */
export async function installJava(cache: string, pom: string, sources: readonly string[]): Promise<void> {
  const [lib, classes] = [join(cache, 'lib'), join(cache, 'classes')];
  await buildIfChanged(lib, [pom], () =>
    runInstaller({
      program: 'mvn',
      args: ['-q', '-B', '-ntp', '-f', pom, 'dependency:copy-dependencies', `-DoutputDirectory=${lib}`],
    }),
  );
  await buildIfChanged(classes, [pom, ...sources], () =>
    runInstaller({
      program: 'javac',
      args: ['--release', '25', '-nowarn', '-proc:none', '-cp', installedClassPath(cache), '-d', classes, ...sources],
    }),
  );
}
