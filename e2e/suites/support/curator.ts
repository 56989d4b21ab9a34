import { execFileSync, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { interopPaths, javaCommand } from '../../support/server-programs.ts';
import { BackgroundScript } from './client-pod.ts';

/** Creates a znode, and returns the session and the connect string that Curator has by then. */
type Write = (path: string) => Promise<{ session: string; addresses: string }>;

/** The system properties of a Java client that uses TLS. */
export function tlsProperties(caFile: string): Record<string, string> {
  return {
    'zookeeper.client.secure': 'true',
    'zookeeper.clientCnxnSocket': 'org.apache.zookeeper.ClientCnxnSocketNetty',
    'zookeeper.ssl.trustStore.location': caFile,
  };
}

/** Runs Curator on this machine, outside the cluster, until the test ends. */
export function startCurator(t: TestContext, connect: string, properties: Readonly<Record<string, string>>): Write {
  if (!existsSync(interopPaths.python)) execFileSync(join(interopPaths.sources, 'install.sh'));
  const { program, args } = javaCommand(join(import.meta.dirname, '../java/CuratorWriter.java'), [connect]);
  const child = spawn(program, [...Object.entries(properties).map(([key, value]) => `-D${key}=${value}`), ...args]);
  t.after(() => child.kill());
  const curator = new BackgroundScript(child);
  return async (path) => {
    const answer = (): string | undefined => curator.lines.find((line) => line.startsWith(`${path} `));
    child.stdin.write(`${path}\n`);
    await curator.waitForLines(`Curator creates ${path}`, () => answer() !== undefined, 120_000);
    const [, session = '', addresses = ''] = answer()?.split(' ') ?? [];
    return { session, addresses };
  };
}
