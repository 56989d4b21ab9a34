import { setTimeout as delay } from 'node:timers/promises';
import { printProgress } from '../command-line/output.ts';
import { CodedError } from '../../common/errors.ts';

/** Between two reads of something that is expected to change. */
export const POLL_INTERVAL_MS = 1000;

/** How long a command waits for its effect. */
export interface WaitOptions {
  /** False with `--no-wait`, which not every command has. */
  readonly wait?: boolean;
  readonly timeoutMs: number;
}

/**
 * Waits until nothing is pending, and prints the progress to stderr.
 *
 * @param findPending Returns a sentence about what is not done yet, or undefined.
 * @throws CodedError ZK_WAIT_TIMED_OUT
 */
export async function waitUntilDone(timeoutMs: number, findPending: () => Promise<string | undefined>): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs;
  let printed: string | undefined;
  for (let pending = await findPending(); pending !== undefined; pending = await findPending()) {
    if (performance.now() >= deadlineMs) {
      throw new CodedError(
        'ZK_WAIT_TIMED_OUT',
        `not done after ${timeoutMs / 1000} s (${pending}); the request is not cancelled, see kubectl zab status`,
      );
    }
    if (pending !== printed) printProgress(pending);
    printed = pending;
    await delay(POLL_INTERVAL_MS);
  }
}
