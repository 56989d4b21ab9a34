import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { Writable } from 'node:stream';
import { test, type TestContext } from 'node:test';
import { SendQueue } from './send-queue.ts';

/** A connection with TLS whose client reads nothing until `read` is called, which returns all pieces. */
function stalledClient(affordableBytes = Infinity) {
  const pieces: Buffer[] = [];
  const waiting: (() => void)[] = [];
  const stream = new Writable({
    write(piece: Buffer, _, done) {
      pieces.push(piece);
      waiting.push(done);
    },
  });
  const queue = new SendQueue(Object.assign(stream, { encrypted: true }) as unknown as Socket, () => affordableBytes);
  stream.on('drain', () => queue.resume());
  const read = () => {
    while (waiting.length > 0) waiting.shift()?.();
    return pieces;
  };
  return { queue, read };
}

function frame(filler: number, length = 200): Buffer {
  const bytes = Buffer.alloc(length, filler);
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

test('a long frame leaves in pieces of as many records as the member can afford, from one to eight', () => {
  const longestKib = [0, 50_000, Infinity].map((affordableBytes) => {
    const { queue, read } = stalledClient(affordableBytes);
    queue.write(frame(1, 300_000));
    const pieces = read();
    assert.ok(Buffer.concat(pieces).equals(frame(1, 300_000)));
    return Math.max(...pieces.map(({ length }) => length)) / 1024;
  });
  assert.deepEqual(longestKib, [16, 48, 128]);
});

test('the last pieces of a reply of many MiB do not keep its memory', () => {
  const { queue, read } = stalledClient(0);
  const reply = frame(1, 5_000_000);
  queue.write(reply);
  const pieces = read();
  assert.ok(Buffer.concat(pieces).equals(reply));
  assert.equal(pieces[0]?.buffer, reply.buffer);
  assert.ok(pieces.slice(-8).every(({ buffer }) => buffer !== reply.buffer));
});

/** A real connection whose client reads nothing. */
async function queueOfSocket(t: TestContext) {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [socket] = (await once(server, 'connection')) as [Socket];
  t.after(() => {
    socket.destroy();
    client.destroy();
    server.close();
  });
  return new SendQueue(socket, () => Infinity);
}

test('the part of a reply that the kernel has taken does not count, because only the rest is copied', async (t) => {
  const queue = await queueOfSocket(t);
  const reply = frame(1, 3_000_001);
  while (queue.unsentBytes === 0) queue.write(reply);
  assert.ok(queue.longestWriteBytes < reply.length);
});

test('a reply of many MiB counts in full, because its rest is a view', async (t) => {
  const queue = await queueOfSocket(t);
  const reply = frame(1, 50_000_000);
  queue.write(reply);
  assert.ok(queue.unsentBytes < reply.length);
  assert.equal(queue.longestWriteBytes, reply.length);
});
