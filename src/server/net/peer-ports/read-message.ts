import type { Socket } from 'node:net';
import type { Decoded } from '../../../protocol/quorum/messages.ts';

/**
 * Reads one message of a handshake. Afterwards the socket is paused, and still has the bytes that follow.
 * @param decode Returns undefined while the message is incomplete, and throws if it is too long.
 * @returns Undefined if the connection ends first, or if the time is over.
 */
export function readMessage<Value>(
  socket: Socket,
  decode: (bytes: Uint8Array) => Decoded<Value> | undefined,
  timeoutMs?: number,
): Promise<Value | undefined> {
  if (socket.destroyed) return Promise.resolve(undefined);
  const { promise, resolve, reject } = Promise.withResolvers<Value | undefined>();
  let bytes = Buffer.alloc(0);
  const stop = (used: number): void => {
    clearTimeout(timer);
    socket.off('data', receive).off('close', giveUp).pause();
    if (used < bytes.length && socket.readable) socket.unshift(bytes.subarray(used));
  };
  const giveUp = (): void => {
    stop(0);
    resolve(undefined);
  };
  const receive = (chunk: Buffer): void => {
    bytes = Buffer.concat([bytes, chunk]);
    try {
      const decoded = decode(bytes);
      if (decoded === undefined) return;
      stop(decoded.length);
      resolve(decoded.value);
    } catch (error) {
      stop(bytes.length);
      reject(error);
    }
  };
  const timer = timeoutMs === undefined ? undefined : setTimeout(giveUp, timeoutMs);
  socket.on('data', receive).on('close', giveUp).resume();
  return promise;
}
