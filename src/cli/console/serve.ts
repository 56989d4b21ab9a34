import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { invalidArgument } from '../command-line/arguments.ts';
import { print, printWarning } from '../command-line/output.ts';
import type { Deployment } from './deployment.ts';
import { reasonOf } from './failures.ts';
import { createConsoleServer } from './http-server.ts';
import { Ensemble } from './reads/ensemble.ts';
import { createRoutes } from './routes.ts';

const HOST = '127.0.0.1';
const CLOSE_TIMEOUT_MS = 1000;

export interface ServeOptions {
  /** Default: a free one. */
  readonly port?: number;
  readonly open: boolean;
}

/** Serves the console until a signal ends the process. @throws CodedError ZK_CLI_ARGUMENTS */
export async function serveConsole(deployment: Deployment, { port = 0, open }: ServeOptions): Promise<void> {
  const { PAGE_ASSETS } = await import('./page-assets.ts');
  const token = randomBytes(24).toString('base64url');
  const ensemble = new Ensemble(deployment);
  const server = createConsoleServer(token, PAGE_ASSETS, createRoutes(deployment, ensemble));
  await once(server.listen(port, HOST), 'listening').catch((error: unknown) => {
    throw invalidArgument(`cannot listen on port ${port} (${reasonOf(error)}); leave out --port to get a free one`);
  });
  // Not the default effect of the signals, which would skip the handlers of 'exit'.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.once(
      signal,
      () => void Promise.race([ensemble.close(), delay(CLOSE_TIMEOUT_MS)]).finally(() => process.exit()),
    );
  }
  // Connects while the browser starts. The page reports a failure when it asks itself.
  ensemble.reader().catch(() => undefined);
  // A browser sends the fragment to no server.
  const url = `http://${HOST}:${(server.address() as AddressInfo).port}/#token=${token}`;
  await print(`The console is at ${url}\nIt only reads. Keep the address to yourself. Ctrl-C stops it.\n`);
  if (open) openBrowser(url);
}

/** A directory that only this user can enter, until the process exits. @throws CodedError ZK_CLI_ARGUMENTS */
export function privateDirectory(): string {
  try {
    const directory = mkdtempSync(join(tmpdir(), 'zab-'));
    process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
    return directory;
  } catch (error) {
    throw invalidArgument(
      `cannot write in ${tmpdir()} (${reasonOf(error)}); set TMPDIR to a writable directory with free space`,
    );
  }
}

/** Through a file, because every user of the machine can read the arguments of a process. */
function openBrowser(url: string): void {
  let file: string;
  try {
    file = join(privateDirectory(), 'console.html');
    writeFileSync(
      file,
      `<!doctype html><meta http-equiv="refresh" content="0;url=${url}"><a href="${url}">Console</a>`,
    );
  } catch {
    printWarning(`cannot open the browser, because ${tmpdir()} is not writable or is full: open the address yourself`);
    return;
  }
  const opener = process.env['BROWSER'] || (process.platform === 'darwin' ? 'open' : 'xdg-open');
  // Without a browser, the printed address is enough.
  spawn(opener, [file], { stdio: 'ignore', detached: true })
    .on('error', () => undefined)
    .unref();
}
