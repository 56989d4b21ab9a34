import type { Readable } from 'node:stream';

/** The error for a connection without data for `idleTimeoutMs` milliseconds. */
export function idleTimeoutError(idleTimeoutMs: number): Error {
  return new Error(`no data for ${idleTimeoutMs} ms`);
}

/**
 * The chunks of a stream, which is destroyed if it sends nothing for `idleTimeoutMs` milliseconds. The time that the consumer needs for a
 * chunk does not count.
 */
export async function* withIdleTimeout(stream: Readable, idleTimeoutMs: number): AsyncGenerator<Uint8Array> {
  const startTimer = (): NodeJS.Timeout =>
    setTimeout(() => stream.destroy(idleTimeoutError(idleTimeoutMs)), idleTimeoutMs);
  let timer = startTimer();
  try {
    for await (const chunk of stream) {
      clearTimeout(timer);
      yield chunk as Uint8Array;
      timer = startTimer();
    }
  } finally {
    clearTimeout(timer);
  }
}
