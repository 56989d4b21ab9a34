import { setTimeout as delay } from 'node:timers/promises';
import { printProgress } from '../command-line/output.ts';
import { CodedError } from '../../common/errors.ts';
import { explainInterruption } from './interruption.ts';
import type { Kubectl } from './kubectl.ts';

/** Between two reads of something that is expected to change. */
export const POLL_INTERVAL_MS = 1000;

/** How long a command waits for its effect. */
export interface WaitOptions {
  /** False with `--no-wait`, which not every command has. */
  readonly wait?: boolean;
  readonly timeoutMs: number;
}

/** What a command waits for. */
export interface Wait extends Pick<WaitOptions, 'timeoutMs'> {
  readonly kubectl: Kubectl;
  /** A clause that says what goes on if the wait ends early, and how to follow it. */
  readonly otherwise: string;
}

/**
 * Waits until nothing is pending, and prints the progress to stderr.
 *
 * @param findPending Returns a sentence about what is not done yet, or undefined.
 * @throws CodedError ZK_WAIT_TIMED_OUT
 */
export async function waitUntilDone(wait: Wait, findPending: () => Promise<string | undefined>): Promise<void> {
  const { kubectl, timeoutMs, otherwise } = wait;
  const deadlineMs = performance.now() + timeoutMs;
  const poll = (): Promise<string | undefined> =>
    findPending().catch((error: unknown) => {
      if (!(error instanceof CodedError) || error.code !== 'ZK_KUBECTL_FAILED') throw error;
      throw new CodedError(error.code, `${error.message}; ${otherwise}`, { cause: error });
    });
  const follow = async (): Promise<void> => {
    let printed: string | undefined;
    for (let pending = await poll(); pending !== undefined; pending = await poll()) {
      if (performance.now() >= deadlineMs)
        throw new CodedError('ZK_WAIT_TIMED_OUT', `not done after ${timeoutMs / 1000} s (${pending}); ${otherwise}`);
      if (pending !== printed) printProgress(kubectl.withOptions(pending));
      printed = pending;
      await delay(POLL_INTERVAL_MS);
    }
  };
  await explainInterruption(kubectl, () => otherwise, follow);
}
