import { fork } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { probeServer } from '../../client/probe.ts';
import { clientAddress, type MemberSettings } from './settings.ts';

/** Long enough to watch the other members elect a leader. */
const RESTART_DELAY_MS = 3000;
/** A member has no unwritten data that it has acknowledged, so it can be killed after this time. */
const STOP_TIMEOUT_MS = 10_000;
const PROBE_INTERVAL_MS = 100;
const PROBE_TIMEOUT_MS = 5000;

export interface Supervision {
  /** Aborted to stop the member. */
  readonly stop: AbortSignal;
  readonly report: (line: string) => void;
}

/**
 * Runs a member until it is stopped or fails, and resolves when its process has ended. A member that a signal from elsewhere has ended
 * starts again. One that exits with an error does not, because it would repeat the error.
 * @returns Undefined if it was stopped, otherwise the exit code of its failure.
 */
export async function supervise(member: MemberSettings, supervision: Supervision): Promise<number | undefined> {
  const { stop, report } = supervision;
  while (!stop.aborted) {
    const { code, signal } = await runOnce(member, supervision);
    if (stop.aborted) break;
    if (code !== null && code !== 0) return code;
    const cause = signal === null ? 'has stopped' : `has ended with ${signal}`;
    report(`Member ${member.id} ${cause}. It starts again in ${RESTART_DELAY_MS / 1000} s.`);
    await pause(RESTART_DELAY_MS, stop);
  }
  return undefined;
}

async function runOnce(
  member: MemberSettings,
  { stop, report }: Supervision,
): Promise<{ code: number | null; signal: NodeJS.Signals | null }> {
  const log = openSync(logFile(member), 'a');
  const child = fork(join(import.meta.dirname, 'member-main.ts'), ['zoo.cfg'], {
    cwd: member.directory,
    stdio: ['ignore', log, 'inherit', 'ipc'],
    // Ctrl-C must reach only this process, which could otherwise take the end of a member for a failure.
    detached: true,
  });
  closeSync(log);
  const terminate = (): void => {
    child.kill('SIGTERM');
    setTimeout(() => child.kill('SIGKILL'), STOP_TIMEOUT_MS).unref();
  };
  stop.addEventListener('abort', terminate);
  try {
    await once(child, 'spawn');
    report(`Member ${member.id} runs as process ${child.pid}.`);
    const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals | null];
    return { code, signal };
  } finally {
    stop.removeEventListener('abort', terminate);
  }
}

export function logFile({ directory }: MemberSettings): string {
  return join(directory, 'server.log');
}

/** Resolves when the member serves clients, or when `stop` is aborted. */
export async function untilServing(member: MemberSettings, stop: AbortSignal): Promise<void> {
  while (!stop.aborted) {
    const probe = await probeServer(clientAddress(member), { timeoutMs: PROBE_TIMEOUT_MS });
    if (probe?.mode !== undefined) return;
    await pause(PROBE_INTERVAL_MS, stop);
  }
}

async function pause(durationMs: number, stop: AbortSignal): Promise<void> {
  await delay(durationMs, undefined, { signal: stop }).catch(() => undefined);
}
