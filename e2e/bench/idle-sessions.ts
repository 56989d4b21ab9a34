import { fork, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { killOnExit } from '../support/kill-on-exit.ts';

/** Each session pings once in this time. */
export const PING_INTERVAL_MS = 10_000;

export interface IdleSessionsOptions {
  readonly ports: readonly number[];
  readonly sessions: number;
  /** An existing znode that the sessions watch. */
  readonly path: string;
}

/** A request to the child process: open the sessions, or watch the znode with all of them and change it. */
export interface IdleSessionsCommand extends IdleSessionsOptions {
  readonly action: 'open' | 'changeWatched';
}

export interface IdleSessionsResult {
  readonly durationMs: number;
}

/** Many idle sessions in a child process. */
export class IdleSessions {
  readonly #process: ChildProcess = fork(join(import.meta.dirname, 'idle-sessions-process.ts'));
  readonly #options: IdleSessionsOptions;

  constructor(options: IdleSessionsOptions) {
    this.#options = options;
    killOnExit(this.#process);
  }

  /** Runs one action. Returns how long it took, in milliseconds. */
  run(action: IdleSessionsCommand['action']): Promise<number> {
    return new Promise((resolve, reject) => {
      const onExit = (): void => reject(new Error(`the process with ${this.#options.sessions} sessions has exited`));
      this.#process.once('exit', onExit);
      this.#process.once('message', ({ durationMs }: IdleSessionsResult) => {
        this.#process.off('exit', onExit);
        resolve(durationMs);
      });
      this.#process.send({ ...this.#options, action } satisfies IdleSessionsCommand);
    });
  }

  stop(): void {
    this.#process.kill('SIGKILL');
  }
}
