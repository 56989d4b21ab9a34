import { spawn, type ChildProcess } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { freePorts } from '../../src/common/testing/free-ports.ts';
import { killOnExit } from './kill-on-exit.ts';
import type { Member } from './member.ts';
import { nodeCommand } from './server-programs.ts';
import { waitFor } from './wait-for.ts';

/** What tests read of the archiver's `GET /status`. */
interface ArchiveStatus {
  readonly ranges: readonly { readonly timeline: string }[];
  readonly gaps: readonly unknown[];
  readonly lastZxid?: string;
  readonly completeUntil?: string;
}

/** What members need in zoo.cfg for an {@link Archiver}: a super user, and a snapshot at any time. */
export const archivedSettings = {
  'admin.rateLimiterIntervalInMS': 0,
  'DigestAuthenticationProvider.superDigest': `super:${hash('sha1', 'super:secret', 'base64')}`,
};

/** The options of `zabctl` for the admin ports of these members. */
export function adminArguments(members: readonly Member[]): string[] {
  const addresses = members.map(({ spec }) => `127.0.0.1:${spec.ports.admin}`);
  return ['--server', addresses.join(','), '--auth', 'digest:super:secret'];
}

/** A process of `zabctl archive run`. */
export class Archiver {
  readonly #process: ChildProcess;
  readonly #exit: Promise<unknown>;
  readonly #port: number;
  #log = '';

  static async start(members: readonly Member[], location: string, ...options: readonly string[]): Promise<Archiver> {
    const [port = 0] = await freePorts(1);
    const status = ['--status-address', '127.0.0.1', '--status-port', String(port)];
    return new Archiver(['archive', 'run', location, ...adminArguments(members), ...status, ...options], port);
  }

  private constructor(options: readonly string[], port: number) {
    const { program, args } = nodeCommand('zabctl', options);
    const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] });
    killOnExit(child);
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (this.#log += String(chunk)));
    this.#process = child;
    this.#exit = once(child, 'close');
    this.#port = port;
  }

  /** Waits for a status of which `holds` is true. */
  until(what: string, holds: (status: ArchiveStatus) => boolean): Promise<ArchiveStatus> {
    let status: ArchiveStatus | undefined;
    const check = async (): Promise<ArchiveStatus | false> => {
      status = (await (await fetch(`http://127.0.0.1:${this.#port}/status`)).json()) as ArchiveStatus;
      return holds(status) && status;
    };
    const explain = (): string => `${JSON.stringify(status)}\n${this.#log}`;
    return waitFor(what, check, { timeoutMs: 60_000, intervalMs: 100, explain });
  }

  /** Waits until every write that is acknowledged by now can be restored. */
  untilComplete(): Promise<ArchiveStatus> {
    const nowMs = Date.now();
    return this.until('the archive is complete', ({ completeUntil = '' }) => Date.parse(completeUntil) > nowMs);
  }

  /** Returns the exit code, which is null after SIGKILL. */
  async stop(signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<number | null> {
    this.#process.kill(signal);
    await this.#exit;
    return this.#process.exitCode;
  }
}
