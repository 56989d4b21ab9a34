import type { Socket } from 'node:net';
import { readConnectResponse, writeConnectRequest } from '../protocol/client/connect.ts';
import type { ConnectRequest, ConnectResponse } from '../protocol/client/connect.ts';
import { FrameSplitter } from '../protocol/client/framing.ts';
import { readReplyHeader, writeRequestHeader } from '../protocol/client/headers.ts';
import { JuteReader } from '../protocol/jute-reader.ts';
import { JuteWriter } from '../protocol/jute-writer.ts';
import { OpCode, ReplyCode, SpecialXid } from '../protocol/opcodes.ts';
import { readWatcherEvent } from '../protocol/client/responses.ts';
import type { WatcherEvent } from '../protocol/client/responses.ts';
import { ZooKeeperError, replyError } from './errors.ts';
import { describeSocketError } from './tls.ts';

/** A request, with callbacks for its result. */
export interface Request {
  /** A value of `OpCode`. */
  readonly type: number;
  /** The znode, for error messages. */
  readonly path: string;
  /** Whether the beginning of a reply will do, if the reply exceeds the limit. */
  readonly acceptsTruncated?: boolean | undefined;
  /** Writes the body of the request, after its header. */
  write(writer: JuteWriter): void;
  /** Called with the body of a successful reply. */
  succeed(reader: JuteReader): void;
  fail(error: ZooKeeperError): void;
}

/** Callbacks of a {@link Connection}. */
export interface ConnectionEvents {
  /** The server answered the handshake. Its timeout is 0 if the session has expired. */
  opened(response: ConnectResponse): void;
  watchFired(event: WatcherEvent): void;
  /** A reply contained this zxid. The client sends the newest one when it reconnects, so that no server shows it an older state. */
  zxidSeen(zxid: number): void;
  /** The server rejected the credentials of `Session.addAuth`, and closes the connection. */
  authFailed(): void;
  /** The connection was closed or could not be established. All pending requests have failed before. */
  closed(reason: string): void;
}

/** Enough for a znode under the highest `jute.maxbuffer`. Memory is allocated only for the bytes that arrive. */
const REPLY_BYTES_MAX = 1025 * 1024 * 1024;

/** One connection to one server: the handshake, requests with their replies in order, and heartbeats. */
export class Connection {
  readonly #socket: Socket;
  readonly #events: ConnectionEvents;
  readonly #writer = new JuteWriter();
  #pending: { readonly xid: number; readonly request: Request }[] = [];
  #nextXid: number;
  #open = false;
  #closed = false;
  #timeoutMs: number;
  #lastSentAtMs = performance.now();
  #lastReceivedAtMs = performance.now();
  #heartbeatTimer: NodeJS.Timeout | undefined;

  /**
   * @param timeoutMs Time limit for the TCP connection and the handshake together.
   * @param firstXid Lets a test reach the largest xid.
   */
  constructor(
    socket: Socket,
    handshake: ConnectRequest,
    timeoutMs: number,
    events: ConnectionEvents,
    replyBytesMax = REPLY_BYTES_MAX,
    firstXid = 1,
  ) {
    this.#nextXid = firstXid;
    this.#events = events;
    this.#timeoutMs = timeoutMs;
    this.#socket = socket;
    const splitter = new FrameSplitter(
      {
        frame: (frame) => this.#receive(frame),
        fourLetterWord: () => undefined,
        acceptsTruncated: () => this.#pending[0]?.request.acceptsTruncated === true,
      },
      replyBytesMax,
      false,
    );
    socket.setNoDelay(true);
    socket.on('encrypted' in socket ? 'secureConnect' : 'connect', () =>
      this.#send((writer) => writeConnectRequest(writer, handshake)),
    );
    socket.on('data', (chunk) => {
      // A long reply on a slow network is no silence.
      if (this.#open) this.#lastReceivedAtMs = performance.now();
      try {
        if (typeof chunk !== 'string') splitter.push(chunk);
      } catch (error) {
        this.close(`the reply of the server is malformed: ${String(error)}`);
      }
    });
    socket.on('error', (error) => this.close(describeSocketError(error)));
    socket.on('close', () => this.close('the server closed the connection'));
    this.#checkHeartbeat();
  }

  /** Sends a request. Exactly one of its callbacks is called. */
  request(request: Request): void {
    if (this.#closed) {
      request.fail(new ZooKeeperError('connectionLoss', request.path));
      return;
    }
    const xid = this.#nextXid;
    // An xid has 32 bits, and the negative ones are reserved.
    this.#nextXid = (xid % (2 ** 31 - 1)) + 1;
    this.#pending.push({ xid, request });
    this.#send((writer) => {
      writeRequestHeader(writer, xid, request.type);
      request.write(writer);
    });
  }

  /** Sends a request whose reply no caller waits for: auth, setWatches, ping. */
  sendUnanswered(xid: number, type: number, write: (writer: JuteWriter) => void): void {
    this.#send((writer) => {
      writeRequestHeader(writer, xid, type);
      write(writer);
    });
  }

  /** Closes the connection. All pending requests fail with `connectionLoss`: the server may or may not have processed them. */
  close(reason: string): void {
    if (this.#closed) return;
    this.#closed = true;
    clearTimeout(this.#heartbeatTimer);
    // An unfinished TLS handshake would delay the end forever.
    if (this.#open) this.#socket.destroySoon();
    else this.#socket.destroy();
    for (const { request } of this.#pending.splice(0)) {
      request.fail(new ZooKeeperError('connectionLoss', request.path, reason));
    }
    this.#events.closed(reason);
  }

  #send(write: (writer: JuteWriter) => void): void {
    const writer = this.#writer;
    writer.reset();
    const mark = writer.beginLength();
    write(writer);
    writer.endLength(mark);
    this.#lastSentAtMs = performance.now();
    this.#socket.write(writer.copy());
  }

  #receive(frame: Uint8Array): void {
    if (this.#closed) return;
    this.#lastReceivedAtMs = performance.now();
    const reader = new JuteReader(frame);
    if (!this.#open) {
      this.#opened(readConnectResponse(reader));
      return;
    }
    const { xid, zxid, error } = readReplyHeader(reader);
    switch (xid) {
      case SpecialXid.watchEvent:
        this.#events.watchFired(readWatcherEvent(reader));
        return;
      case SpecialXid.auth:
        if (error !== ReplyCode.ok) this.#events.authFailed();
        return;
      case SpecialXid.ping:
      case SpecialXid.setWatches:
        return;
    }
    if (zxid > 0) this.#events.zxidSeen(zxid);
    this.#completeRequest(xid, error, reader);
  }

  #completeRequest(xid: number, error: number, reader: JuteReader): void {
    const [next] = this.#pending;
    if (next === undefined || next.xid !== xid) {
      this.close(`the server answered request ${xid} instead of ${next?.xid ?? 'none'}`);
      return;
    }
    // The request stays pending until its reply is parsed: a malformed reply closes the connection, which fails all pending requests.
    if (error === ReplyCode.ok) next.request.succeed(reader);
    else next.request.fail(replyError(error, next.request.path));
    this.#pending.shift();
  }

  #opened(response: ConnectResponse): void {
    this.#open = true;
    if (response.timeoutMs > 0) this.#timeoutMs = response.timeoutMs;
    this.#events.opened(response);
    clearTimeout(this.#heartbeatTimer);
    this.#checkHeartbeat();
  }

  /**
   * Sends a ping after a third of the session timeout without a request, and closes the connection after two thirds without a reply, as
   * ZooKeeper's own client does (ClientCnxn). The last third is for reconnecting to another server.
   */
  #checkHeartbeat(): void {
    if (this.#closed) return;
    const nowMs = performance.now();
    const idleMs = nowMs - this.#lastReceivedAtMs;
    const readTimeoutMs = this.#open ? (this.#timeoutMs * 2) / 3 : this.#timeoutMs;
    if (idleMs >= readTimeoutMs) {
      this.close(`no reply for ${Math.round(idleMs)} ms`);
      return;
    }
    const pingAfterMs = this.#timeoutMs / 3;
    if (this.#open && nowMs - this.#lastSentAtMs >= pingAfterMs) {
      this.sendUnanswered(SpecialXid.ping, OpCode.ping, () => undefined);
    }
    const waitMs = Math.min(readTimeoutMs - idleMs, this.#open ? this.#lastSentAtMs + pingAfterMs - nowMs : Infinity);
    this.#heartbeatTimer = setTimeout(() => this.#checkHeartbeat(), Math.max(Math.ceil(waitMs), 1));
  }
}
