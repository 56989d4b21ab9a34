import assert from 'node:assert/strict';
import type { Socket } from 'node:net';
import { Writable } from 'node:stream';
import { test } from 'node:test';
import { SendQueue } from './send-queue.ts';

/** A connection with TLS whose client reads nothing until `read` is called, which returns all pieces. */
function stalledClient() {
  const pieces: Buffer[] = [];
  const waiting: (() => void)[] = [];
  const stream = new Writable({
    write(piece: Buffer, _, done) {
      pieces.push(piece);
      waiting.push(done);
    },
  });
  const queue = new SendQueue(Object.assign(stream, { encrypted: true }) as unknown as Socket);
  stream.on('drain', () => queue.resume());
  const read = () => {
    while (waiting.length > 0) waiting.shift()?.();
    return pieces;
  };
  return { queue, read };
}

function frame(filler: number): Buffer {
  const bytes = Buffer.alloc(200, filler);
  bytes.writeInt32BE(bytes.length - 4);
  return bytes;
}

test('stalled clients get their own frames, and only the first of each shares its memory with other clients', () => {
  const clients = [stalledClient(), stalledClient()];
  const reused = Buffer.alloc(200);
  for (let count = 0; count < 1000; count++) {
    for (const [number, { queue }] of clients.entries()) {
      frame(2 * count + number).copy(reused);
      queue.write(reused);
    }
  }
  const [first = [], second = []] = clients.map(({ read }) => read());
  const framesOf = (number: number) => Array.from({ length: 1000 }, (_, count) => frame(2 * count + number));
  assert.deepEqual([first, second], [framesOf(0), framesOf(1)]);
  const others = new Set(second.map(({ buffer }) => buffer));
  assert.deepEqual(
    first.filter(({ buffer }) => others.has(buffer)),
    [frame(0)],
  );
});
