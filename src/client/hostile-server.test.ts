import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { test, type TestContext } from 'node:test';
import { writeConnectResponse } from '../protocol/client/connect.ts';
import { JuteWriter } from '../protocol/jute-writer.ts';
import { AdminClient } from './admin-client.ts';
import { adminRequest, readJson } from './admin-request.ts';
import { probeServer } from './probe.ts';
import { ZooKeeper } from './zookeeper.ts';

// A manifest chooses the image of its members and the servers to take over. Neither may hang the operator or fill its memory.

const SUMMARY = 'Zookeeper version: 3.9.5\nMode: leader\n';
const TWO_MIB = ' '.repeat(2 * 2 ** 20);

/** Returns the address of a server that calls `answer` with the first bytes of each connection. */
async function serve(t: TestContext, answer: (socket: Socket, request: string) => unknown): Promise<string> {
  const server = createServer((socket) => {
    t.after(() => socket.destroy());
    socket.on('error', () => undefined).once('data', (chunk) => answer(socket, String(chunk)));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Opens a session with a timeout of 24 days. */
function endlessSession(): Uint8Array {
  const writer = new JuteWriter();
  const mark = writer.beginLength();
  const session = { sessionId: 1n, password: new Uint8Array(16), timeoutMs: 2 ** 31 - 1 };
  writeConnectResponse(writer, { protocolVersion: 0, readOnly: false, ...session });
  writer.endLength(mark);
  return writer.copy();
}

test('an admin request fails if the server switches protocols', async (t) => {
  const upgrade = 'HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: x\r\n\r\n';
  const address = await serve(t, (socket) => socket.write(upgrade));
  await assert.rejects(adminRequest(address, '/status', { signal: AbortSignal.timeout(1000) }));
});

test('an endless response of the admin port is not read to its end', async (t) => {
  const address = await serve(t, (socket) => socket.write(`HTTP/1.1 200 OK\r\n\r\n${TWO_MIB}`));
  await assert.rejects(readJson(await adminRequest(address, '/status')), { code: 'ZK_FRAME_TOO_LONG' });
});

test('the answer of another HTTP server is no status', async (t) => {
  const answering = async (statusLine: string, body: string) =>
    new AdminClient(await serve(t, (socket) => socket.end(`HTTP/1.1 ${statusLine}\r\n\r\n${body}`)));
  for (const body of ['null', '{"state":"ok"}']) {
    await assert.rejects((await answering('200 OK', body)).status(), { code: 'ZK_FRAME_MALFORMED' });
  }
  const proxy = await answering('502 Bad Gateway', '<h1>no upstream</h1>');
  await assert.rejects(proxy.status(), { statusCode: 502, reason: '<h1>no upstream</h1>' });
  assert.equal(await proxy.passes('live'), false);
  await assert.rejects((await answering('404 Not Found', '')).status(), { reason: 'Not Found' });
});

test('a probe ends although the server opens a session and never replies', async (t) => {
  const address = await serve(t, (socket, request) =>
    request === 'srvr' ? socket.end(SUMMARY) : socket.write(endlessSession()),
  );
  assert.equal((await probeServer(address, { timeoutMs: 1000 }))?.configuration, undefined);
});

test('a probe reads a size in the notation of Java', async (t) => {
  const address = await serve(t, (socket, request) =>
    socket.end(request === 'mntr' ? 'zk_approximate_data_size\t1.2E7\n' : SUMMARY),
  );
  assert.equal((await probeServer(address, { timeoutMs: 2000, withDetails: true }))?.dataBytes, 12_000_000);
});

test('a probe discards an oversized answer', async (t) => {
  const address = await serve(t, (socket) => socket.end(TWO_MIB));
  assert.equal(await probeServer(address, { timeoutMs: 30_000 }), undefined);
});

test('a reply above replyBytesMax ends the connection before it has arrived', async (t) => {
  const address = await serve(t, (socket) => socket.write(Buffer.from([...endlessSession(), 0, 1, 0, 0])));
  const client = new ZooKeeper(address, { replyBytesMax: 1024, signal: t.signal });
  await assert.rejects(client.sync(), { failure: 'connectionLoss' });
});
