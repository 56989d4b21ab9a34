import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Logger } from '../../common/types.ts';
import { writeConnectRequest, type ConnectRequest } from '../../protocol/client/connect.ts';
import { writeRequestHeader } from '../../protocol/client/headers.ts';
import { writeAuthPacket } from '../../protocol/client/requests.ts';
import { JuteWriter } from '../../protocol/jute-writer.ts';
import { OpCode } from '../../protocol/opcodes.ts';
import { RejectionLog } from './rejection-log.ts';
import { freePorts } from '../../common/testing/free-ports.ts';
import { SILENT } from '../../common/testing/silent-logger.ts';
import { startServer } from './testing/start-server.ts';
import { until } from '../../common/testing/until.ts';

/** A logger that records the warnings. */
function recorder() {
  const warnings: { readonly message: string; readonly [field: string]: unknown }[] = [];
  const logger: Logger = { ...SILENT, warn: (message, fields) => void warnings.push({ message, ...fields }) };
  return { warnings, logger };
}

function frame(write: (writer: JuteWriter) => void): Buffer {
  const writer = new JuteWriter();
  const start = writer.beginLength();
  write(writer);
  writer.endLength(start);
  return Buffer.from(writer.copy());
}

function connectFrame(request: Partial<ConnectRequest> = {}): Buffer {
  return frame((writer) =>
    writeConnectRequest(writer, {
      protocolVersion: 0,
      lastZxidSeen: 0,
      timeoutMs: 10_000,
      sessionId: 0n,
      password: new Uint8Array(16),
      readOnly: false,
      ...request,
    }),
  );
}

const requestFrame = (type: number, write: (writer: JuteWriter) => void = () => undefined): Buffer =>
  frame((writer) => {
    writeRequestHeader(writer, 1, type);
    write(writer);
  });

/** What clients send, and how the log explains that their connection was closed. */
const CLIENTS: readonly (readonly [reason: string, bytes: Buffer, detail: RegExp])[] = [
  ['ZK_FRAME_MALFORMED', Buffer.from('POST / HTTP/1.1\r\n\r\n'), /speaks HTTP/],
  [
    'ZK_FRAME_TOO_LONG',
    Buffer.from([0, 0x20, 0, 0]),
    /2097152 bytes exceeds the maximum of 1048575 .* jute\.maxbuffer/,
  ],
  ['malformedRequest', frame((writer) => writer.writeInt(0)), /ConnectRequest is malformed/],
  ['clientAheadOfServer', connectFrame({ lastZxidSeen: 0x9_0000_0000 }), /seen zxid 0x900000000, .* is at 0x/],
  ['wrongSessionPassword', connectFrame({ sessionId: 7n }), /session 0x7/],
  [
    'authenticationFailed',
    Buffer.concat([
      connectFrame(),
      requestFrame(OpCode.auth, (writer) => writeAuthPacket(writer, { type: 0, scheme: 'kerberos', auth: null })),
    ]),
    /scheme or credentials/,
  ],
  ['unsupportedRequest', Buffer.concat([connectFrame(), requestFrame(4711)]), /type 4711/],
  ['commandNotAllowed', Buffer.from('mntr'), /'mntr' is not in 4lw\.commands\.whitelist/],
];

test('the log says why each rejected client and request was rejected', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'rejections-'));
  t.after(() => rm(directory, { recursive: true }));
  const [port = 0, adminPort = 0] = await freePorts(2);
  const { warnings, logger } = recorder();
  const address = `clientPortAddress=127.0.0.1\nadmin.serverAddress=127.0.0.1\nadmin.serverPort=${adminPort}`;
  const server = await startServer(`dataDir=${directory}\nclientPort=${port}\nmaxClientCnxns=2\n${address}`, 1, logger);
  t.after(() => server.stop());
  await until('the server serves clients', async () => (await fetch(`http://127.0.0.1:${adminPort}/readyz`)).ok);
  const open = async () => {
    const socket = connect({ host: '127.0.0.1', port }).on('error', () => undefined);
    t.after(() => socket.destroy());
    await once(socket, 'connect');
    return socket.resume();
  };
  const untilLogged = async (reason: string, detail: RegExp): Promise<void> => {
    await until(reason, () => warnings.some((warning) => warning['reason'] === reason));
    const warning = warnings.find((each) => each['reason'] === reason);
    assert.equal(warning?.['address'], '127.0.0.1');
    assert.match(String(warning['detail']), detail);
  };
  for (const [reason, bytes, detail] of CLIENTS) {
    const socket = await open();
    socket.write(bytes);
    await untilLogged(reason, detail);
    await until('the connection is closed', () => socket.closed);
  }
  for (let i = 0; i < 3; i++) await open();
  await untilLogged('tooManyConnections', /has 2 connections: raise maxClientCnxns \(2\)/);
  await fetch(`http://127.0.0.1:${adminPort}/commands/unknown`);
  await untilLogged('http404', /GET \/commands\/unknown: Not Found/);
});

test('each rejection is logged once a minute, and the rest is counted', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { warnings, logger } = recorder();
  const rejections = new RejectionLog(logger);
  const reject = (address: string): void =>
    rejections.add({ of: 'client', address, reason: 'tooManyConnections', detail: 'raise maxClientCnxns' });
  for (let i = 0; i < 3; i++) for (const address of ['10.0.0.1', '10.0.0.2']) reject(address);
  assert.deepEqual(
    warnings.map(({ message, address }) => `${message} ${String(address)}`),
    ['rejected a client 10.0.0.1', 'rejected a client 10.0.0.2'],
  );
  t.mock.timers.tick(60_000);
  assert.deepEqual(warnings.at(-1)?.['count'], { tooManyConnections: 4 });
  for (let i = 0; i < 10_000; i++) reject(`client ${i}`);
  assert.equal(warnings.length, 2 + 1 + 20);
});
