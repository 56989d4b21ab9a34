import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { killOnExit } from '../support/kill-on-exit.ts';
import { benchPrograms } from '../support/server-programs.ts';

/** The argument of `go/steady`. */
export interface SteadySpec {
  readonly client: 'go-zookeeper' | 'etcd';
  /** Session n begins with port n, modulo their number. */
  readonly ports: readonly number[];
  readonly root: string;
  /** The `user:password` of the sessions. Only for go-zookeeper. */
  readonly login?: string;
  readonly sessions: number;
  readonly outstanding: number;
  readonly payloadBytes: number;
  readonly intervalMs: number;
}

export interface SessionReport {
  readonly writes: number;
  /** Those that took at most 250 ms. */
  readonly timelyWrites: number;
  readonly pauseMaxMs: number;
  readonly expirations: number;
  readonly reconnects: number;
}

export interface SteadyLoad extends AsyncDisposable {
  beginWindow(): void;
  /** Resolves when every session has written again. */
  endWindow(): Promise<SessionReport[]>;
}

/** Resolves when all sessions write. */
export async function startSteadyLoad(spec: SteadySpec): Promise<SteadyLoad> {
  const child = spawn(join(benchPrograms, 'steady'), [JSON.stringify(spec)], { stdio: ['pipe', 'pipe', 'inherit'] });
  killOnExit(child);
  const closed = once(child, 'close');
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const nextLine = async (): Promise<string> => {
    const line = await lines.next();
    if (line.done === true) throw new Error('the load generator has ended');
    return line.value;
  };
  await nextLine();
  return {
    beginWindow: () => void child.stdin.write('\n'),
    endWindow: async () => {
      child.stdin.write('\n');
      return JSON.parse(await nextLine()) as SessionReport[];
    },
    [Symbol.asyncDispose]: async () => {
      child.kill('SIGKILL');
      await closed;
    },
  };
}
