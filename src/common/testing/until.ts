import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';

const TIMEOUT_MS = 30_000;
const POLL_INTERVAL_MS = 2;

/**
 * Polls until `condition` returns something other than false, null or undefined, and returns that.
 * @param what What the test waits for, for the message if it does not happen in time.
 */
export async function until<T>(what: string, condition: () => T | Promise<T>): Promise<NonNullable<T>> {
  const deadlineMs = performance.now() + TIMEOUT_MS;
  while (performance.now() < deadlineMs) {
    const value = await condition();
    if (value !== false && value !== null && value !== undefined) return value;
    await delay(POLL_INTERVAL_MS);
  }
  assert.fail(`timed out after ${TIMEOUT_MS} ms waiting for: ${what}`);
}
