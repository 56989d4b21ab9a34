import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { test, type TestContext } from 'node:test';
import { until } from '../../../common/testing/until.ts';
import { DirectWriter, readDirectly } from './direct-io.ts';
import { listen, portOf } from './listen.ts';

async function socketPair(t: TestContext) {
  const server = createServer();
  await listen(server, { host: '127.0.0.1', port: 0 }, 'a test');
  const remote = connect(portOf(server), '127.0.0.1');
  const [accepted] = (await once(server, 'connection')) as [Socket];
  server.close();
  t.after(() => [remote, accepted].forEach((socket) => socket.destroy()));
  return { accepted, remote };
}

function collect(socket: Socket) {
  const received = { text: '', buffers: [] as ArrayBufferLike[] };
  readDirectly(socket, (chunk) => {
    received.text += Buffer.from(chunk).toString();
    received.buffers.push(chunk.buffer);
  });
  return received;
}

test("Node's private fields still let a socket read into one buffer, and pause, resume and end it", async (t) => {
  const { accepted, remote } = await socketPair(t);
  const received = collect(accepted);
  for (const letter of 'abc') {
    remote.write(letter);
    await until(letter, () => received.text.endsWith(letter));
  }
  assert.equal(received.buffers[1], received.buffers[2]);
  accepted.pause();
  remote.write(Buffer.alloc(32 << 20, 'd'));
  // A round trip in the other direction shows that the event loop has looked at the socket since.
  accepted.write('x');
  await once(remote, 'data');
  assert.equal(received.text, 'abc');
  accepted.resume();
  remote.end();
  await once(accepted, 'close');
  assert.equal(received.text.length, 3 + (32 << 20));
});

test('a paused socket buffers a limited amount, and passes it on before later bytes', async (t) => {
  const { accepted, remote } = await socketPair(t);
  const received = collect(accepted);
  remote.write('a');
  await until('a', () => received.text === 'a');
  accepted.pause();
  const sent = randomBytes(2 << 20).toString('hex');
  remote.end(sent);
  await until('the stream is full', () => accepted.readableLength >= accepted.readableHighWaterMark);
  const buffered = accepted.readableLength;
  accepted.write('x');
  await once(remote, 'data');
  assert.equal(accepted.readableLength, buffered);
  assert.ok(buffered <= accepted.readableHighWaterMark + 64 * 1024);
  accepted.resume();
  await once(accepted, 'close');
  assert.ok(received.text === `a${sent}`);
});

test('bytes that a handshake has left in the stream come first', async (t) => {
  const { accepted, remote } = await socketPair(t);
  remote.write('c');
  await until('c', () => accepted.readableLength === 1);
  accepted.unshift(Buffer.from('b'));
  accepted.unshift(Buffer.from('a'));
  remote.write('d');
  const received = collect(accepted);
  await until('all bytes', () => received.text.length === 4);
  assert.equal(received.text, 'abcd');
});

test("Node's private fields still let a write bypass the stream", async (t) => {
  const { accepted, remote } = await socketPair(t);
  const write = t.mock.method(accepted, 'write');
  new DirectWriter(accepted).write(Buffer.from('a'));
  assert.equal(String((await once(remote, 'data'))[0]), 'a');
  assert.equal(write.mock.callCount(), 0);
});

test('what a full socket does not take arrives later, in order', async (t) => {
  const { accepted, remote } = await socketPair(t);
  const writer = new DirectWriter(accepted);
  const sent = randomBytes(24_000_000);
  for (let at = 0; at < sent.length; at += 12_000) writer.write(sent.subarray(at, at + 12_000));
  assert.equal(writer.isIdle(), false);
  accepted.end();
  assert.ok(Buffer.concat(await remote.toArray()).equals(sent));
  assert.equal(writer.isIdle(), true);
});

test('a destroyed socket does not write to the next owner of its descriptor', async (t) => {
  const old = await socketPair(t);
  const writers = [old.accepted, old.remote].map((socket) => new DirectWriter(socket));
  await Promise.all([old.accepted, old.remote].map((socket) => once(socket.destroy(), 'close')));
  const { accepted, remote } = await socketPair(t);
  for (const writer of writers) writer.write(Buffer.from('stale'));
  accepted.end('a');
  remote.end('b');
  assert.deepEqual((await Promise.all([remote.toArray(), accepted.toArray()])).map(String), ['a', 'b']);
});
