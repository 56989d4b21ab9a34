import type { Writable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';

/** What is produced in one event loop turn: about a millisecond of work. */
const CHUNK_LENGTH = 16 * 1024;

/**
 * Sends a text of any length while the server keeps serving. Takes the pieces only as fast as the receiver reads them,
 * and stops if it disconnects. Does not end the stream.
 *
 * @param onProgress Called after each chunk but the last.
 */
export async function sendText(stream: Writable, pieces: Iterable<string>, onProgress?: () => void): Promise<void> {
  let chunk = '';
  for (const piece of pieces) {
    chunk += piece;
    if (chunk.length < CHUNK_LENGTH) continue;
    if (!stream.write(chunk)) await drainedOrClosed(stream);
    chunk = '';
    await setImmediate();
    if (stream.destroyed || stream.writableEnded) return;
    onProgress?.();
  }
  stream.write(chunk);
}

async function drainedOrClosed(stream: Writable): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<unknown>();
  stream.on('drain', resolve).on('close', resolve);
  await promise;
  stream.off('drain', resolve).off('close', resolve);
}
