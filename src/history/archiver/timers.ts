import { setTimeout as delay } from 'node:timers/promises';
import type { LocalTime } from '../archive/clock.ts';

export function localTime(): LocalTime {
  return { wallMs: Date.now(), monotonicMs: performance.now() };
}

/** Runs an operation with a signal that is also aborted after a time. Unlike `AbortSignal.any`, it leaves nothing behind in `signal`. */
export async function withTimeout<T>(
  timeoutMs: number,
  signal: AbortSignal,
  run: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  signal.throwIfAborted();
  const limited = new AbortController();
  const abort = (): void => limited.abort(signal.reason);
  const timer = setTimeout(() => limited.abort(new Error(`no answer within ${timeoutMs} ms`)), timeoutMs);
  signal.addEventListener('abort', abort);
  try {
    return await run(limited.signal);
  } catch (error) {
    throw limited.signal.aborted ? limited.signal.reason : error;
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', abort);
  }
}

/** Waits for a time, or until `signal` is aborted. */
export async function pause(durationMs: number, signal: AbortSignal): Promise<void> {
  await delay(Math.max(0, durationMs), undefined, { signal }).catch(() => undefined);
}
