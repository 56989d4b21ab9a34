import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';

/** The server program of a member: this project's, or Apache ZooKeeper 3.9. */
export type ServerKind = 'zabkeeper' | 'apache';

const repository = resolve(import.meta.dirname, '..', '..');

/** The folder outside the repository for installed software and results. */
export const cacheRoot =
  process.env['ZABKEEPER_CACHE'] ?? join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'zabkeeper');

/** Paths of the software that `e2e/interop/install.sh` installs, and of the test programs in other languages. */
export const interopPaths = {
  javaLibraries: join(cacheRoot, 'interop', 'java', 'lib'),
  javaClasses: join(cacheRoot, 'interop', 'java-classes'),
  python: join(cacheRoot, 'interop', 'python', 'bin', 'python'),
  /** A folder for PYTHONPATH, with which kazoo has GSSAPI. */
  pythonKerberos: join(cacheRoot, 'interop', 'python-kerberos'),
  goPrograms: join(cacheRoot, 'interop', 'go'),
  cClient: join(cacheRoot, 'interop', 'c', 'secure_client'),
  promtool: join(cacheRoot, 'bin', 'promtool'),
  /** Has a folder for each suite of `make interop-full`. */
  fullSuites: join(cacheRoot, 'interop-full'),
  sources: join(repository, 'e2e', 'interop'),
} as const;

/** The folder with etcd and the other programs that `e2e/bench/install.sh` compiles. */
export const benchPrograms = join(cacheRoot, 'bench');

/**
 * The server under test, from the environment variable SERVER_UNDER_TEST. Default: zabkeeper. With `apache`, a failing test is
 * itself wrong, because Apache ZooKeeper is the reference.
 */
export function serverUnderTest(): ServerKind {
  const kind = process.env['SERVER_UNDER_TEST'] ?? 'zabkeeper';
  if (kind !== 'zabkeeper' && kind !== 'apache') {
    throw new Error(`SERVER_UNDER_TEST=${kind} is invalid; use 'zabkeeper' or 'apache'`);
  }
  return kind;
}

/** The class path for programs of Apache ZooKeeper. @throws Error if it is not installed */
export function javaClassPath(): string {
  if (!existsSync(interopPaths.javaLibraries)) {
    throw new Error('Apache ZooKeeper is not installed; run e2e/interop/install.sh');
  }
  return `${interopPaths.javaLibraries}/*:${interopPaths.javaClasses}`;
}

export interface Command {
  readonly program: string;
  readonly args: readonly string[];
}

/** JVM flags for processes that run for less than a minute: the optimizing compiler would cost more time than it saves. */
export const testJvmFlags: readonly string[] = ['-Xmx512m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];

/** The command line of a Java class of Apache ZooKeeper or of `e2e/interop/java`. */
export function javaCommand(
  mainClass: string,
  args: readonly string[],
  jvm: readonly string[] = testJvmFlags,
  classPath = javaClassPath(),
): Command {
  const logging = `-Dlogback.configurationFile=${join(interopPaths.sources, 'java', 'logback.xml')}`;
  return { program: 'java', args: [...jvm, logging, '-cp', classPath, mainClass, ...args] };
}

/** The command line of one of this project's programs. With BUNDLE=1 it runs the bundle in `dist/` instead of the sources. */
export function nodeCommand(name: 'server' | 'zabctl', args: readonly string[]): Command {
  const source = { server: ['src', 'server', 'main.ts'], zabctl: ['src', 'cli', 'zabctl', 'main.ts'] }[name];
  const entry = process.env['BUNDLE'] ? ['dist', `${name}.mjs`] : source;
  return { program: process.execPath, args: [join(repository, ...entry), ...args] };
}

/** The command line that starts a server with this `zoo.cfg`. */
export function serverCommand(kind: ServerKind, zooCfg: string, jvm?: readonly string[], classPath?: string): Command {
  return kind === 'apache'
    ? javaCommand('org.apache.zookeeper.server.quorum.QuorumPeerMain', [zooCfg], jvm, classPath)
    : nodeCommand('server', [zooCfg]);
}
