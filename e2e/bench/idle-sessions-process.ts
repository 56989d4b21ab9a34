import { connect, type Socket } from 'node:net';
import { RawConnection } from '../interop/raw/connection.ts';
import { JuteWriter } from '../interop/raw/jute.ts';
import { requestFrame } from '../interop/raw/operations.ts';
import { PING_INTERVAL_MS, type IdleSessionsCommand, type IdleSessionsResult } from './idle-sessions.ts';

// The child process of IdleSessions. A minimal client, so that it uses little of the CPU that it shares with the servers.

const CONNECTING_MAX = 200;
const TIMEOUT_MS = 40_000;
const PING_SLICES = 100;
const WATCH_EVENT_XID = -1;
const connectFrame = new JuteWriter()
  .int(0)
  .long(0n)
  .int(TIMEOUT_MS)
  .long(0n)
  .buffer(Buffer.alloc(16))
  .bool(false)
  .frame();
const pingFrame = requestFrame(-2, { op: 'ping' });

/** One session. It only detects that a reply or a watch event has arrived, and does not parse it. */
class IdleSession {
  readonly #socket: Socket;
  onReply: () => void = () => undefined;
  onEvent: () => void = () => undefined;
  #received: Buffer = Buffer.alloc(0);
  #isOpen = false;

  constructor(port: number) {
    this.#socket = connect({ port, host: '127.0.0.1' });
    this.#socket.setNoDelay(true);
    this.#socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    this.#socket.on('close', () => {
      throw new Error('the server closed the connection of an idle session');
    });
  }

  /** Sends a request. Resolves when the reply arrives. */
  request(frame: Buffer): Promise<void> {
    return new Promise((resolve) => {
      this.onReply = resolve;
      this.#socket.write(frame);
    });
  }

  ping(): void {
    if (this.#isOpen) this.#socket.write(pingFrame);
  }

  #receive(chunk: Buffer): void {
    let rest = this.#received.length === 0 ? chunk : Buffer.concat([this.#received, chunk]);
    while (rest.length >= 4 && rest.length >= 4 + rest.readInt32BE(0)) {
      this.#receiveFrame(rest.subarray(4, 4 + rest.readInt32BE(0)));
      rest = rest.subarray(4 + rest.readInt32BE(0));
    }
    this.#received = rest;
  }

  #receiveFrame(frame: Buffer): void {
    const xid = this.#isOpen ? frame.readInt32BE(0) : 0;
    this.#isOpen = true;
    if (xid === WATCH_EVENT_XID) this.onEvent();
    else if (xid >= 0) this.onReply();
  }
}

const idleSessions: IdleSession[] = [];

async function open({ ports, sessions }: IdleSessionsCommand): Promise<void> {
  let next = 0;
  const connectSessions = async (): Promise<void> => {
    while (next < sessions) {
      const session = new IdleSession(ports[next++ % ports.length] ?? 0);
      idleSessions.push(session);
      await session.request(connectFrame);
    }
  };
  setInterval(pingSlice, PING_INTERVAL_MS / PING_SLICES).unref();
  await Promise.all(Array.from({ length: CONNECTING_MAX }, connectSessions));
}

let pinged = 0;

/** Pings the next slice of the sessions, so that the pings are spread over time like those of independent clients. */
function pingSlice(): void {
  const until = Math.min(pinged + Math.ceil(idleSessions.length / PING_SLICES), idleSessions.length);
  for (; pinged < until; pinged++) idleSessions[pinged]?.ping();
  if (pinged === idleSessions.length) pinged = 0;
}

/** Sets a watch on the znode in every session and changes it. Returns the time until the last session received the event. */
async function changeWatched({ ports, path }: IdleSessionsCommand): Promise<number> {
  const watch = requestFrame(1, { op: 'getData', path, watch: true });
  await Promise.all(idleSessions.map((session) => session.request(watch)));
  const writer = await RawConnection.open({ port: ports[0] ?? 0 });
  let remaining = idleSessions.length;
  const { promise: lastEventMs, resolve } = Promise.withResolvers<number>();
  for (const session of idleSessions) {
    session.onEvent = () => {
      if (--remaining === 0) resolve(performance.now());
    };
  }
  const startMs = performance.now();
  await writer.do({ op: 'setData', path, data: Buffer.alloc(100), version: -1 });
  const durationMs = (await lastEventMs) - startMs;
  await writer.close();
  return durationMs;
}

process.on('message', (command: IdleSessionsCommand) => {
  const startMs = performance.now();
  const done =
    command.action === 'open' ? open(command).then(() => performance.now() - startMs) : changeWatched(command);
  void done.then((durationMs) => process.send?.({ durationMs } satisfies IdleSessionsResult));
});
