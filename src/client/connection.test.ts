import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { Socket } from 'node:net';
import { test } from 'node:test';
import { portOf } from '../common/testing/free-ports.ts';
import { writeConnectResponse } from '../protocol/client/connect.ts';
import { FrameSplitter } from '../protocol/client/framing.ts';
import { readRequestHeader, writeReplyHeader } from '../protocol/client/headers.ts';
import { JuteReader } from '../protocol/jute-reader.ts';
import { JuteWriter } from '../protocol/jute-writer.ts';
import { OpCode, SpecialXid } from '../protocol/opcodes.ts';
import { Connection } from './connection.ts';
import { ZooKeeper } from './zookeeper.ts';

function send(socket: Socket, write: (writer: JuteWriter) => void): void {
  const writer = new JuteWriter();
  const mark = writer.beginLength();
  write(writer);
  writer.endLength(mark);
  socket.write(writer.copy());
}

/** Accepts every session, and answers every request with success and without a body. Adds the xid of each to `xids`. */
function answerWithoutBody(socket: Socket, xids: number[] = []): void {
  let open = false;
  const frame = (bytes: Uint8Array): void => {
    const wasOpen = open;
    open = true;
    send(socket, (writer) => {
      if (wasOpen) {
        const { xid } = readRequestHeader(new JuteReader(bytes));
        xids.push(xid);
        writeReplyHeader(writer, xid, 1, 0);
      } else {
        const session = { timeoutMs: 10_000, sessionId: 1n, password: new Uint8Array(16) };
        writeConnectResponse(writer, { protocolVersion: 0, ...session, readOnly: false });
      }
    });
  };
  const splitter = new FrameSplitter({ frame, fourLetterWord: () => undefined }, 1 << 20, false);
  socket.on('data', (chunk: Buffer) => splitter.push(chunk)).on('error', () => undefined);
}

test('a malformed reply fails the request with connectionLoss', async (t) => {
  const server = createServer(answerWithoutBody);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const zk = new ZooKeeper(`127.0.0.1:${portOf(server)}`);
  t.after(async () => {
    await zk.close();
    await once(server.close(), 'close');
  });
  await assert.rejects(zk.get('/any'), { failure: 'connectionLoss', path: '/any' });
});

test('after the largest xid, requests continue with 1 and get their replies', async (t) => {
  const xids: number[] = [];
  const server = createServer((socket) => answerWithoutBody(socket, xids));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const handshake = {
    protocolVersion: 0,
    lastZxidSeen: 0,
    timeoutMs: 10_000,
    sessionId: 0n,
    password: new Uint8Array(16),
    readOnly: false,
  };
  const { promise, resolve: opened, reject: closed } = Promise.withResolvers<unknown>();
  const ignore = (): void => undefined;
  const events = { opened, closed, watchFired: ignore, zxidSeen: ignore, authFailed: ignore };
  const socket = connect(portOf(server), '127.0.0.1');
  const connection = new Connection(socket, handshake, 10_000, events, undefined, 2 ** 31 - 2);
  t.after(async () => {
    connection.close('the test has ended');
    await once(server.close(), 'close');
  });
  await promise;
  const request = (): Promise<unknown> =>
    new Promise((succeed, fail) => connection.request({ type: OpCode.sync, path: '/', write: ignore, succeed, fail }));
  await Promise.all([request(), request(), request(), request()]);
  assert.deepEqual(
    xids.filter((xid) => xid !== SpecialXid.ping),
    [2 ** 31 - 2, 2 ** 31 - 1, 1, 2],
  );
});
