import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { JuteReader, JuteWriter } from './jute.ts';
import { readResult, requestFrame, type Operation, type Result } from './operations.ts';
import { readWatchEvent, type WatchEvent } from './records.ts';

export interface Reply {
  readonly xid: number;
  readonly zxid: bigint;
  readonly error: number;
  /** Absent when the reply carries an error, except for `sasl`. */
  readonly result?: Result;
}

export interface Session {
  readonly id: bigint;
  readonly password: Buffer;
  /** The timeout that the server granted, or 0 if it rejected the session. */
  readonly timeoutMs: number;
}

export interface ConnectOptions {
  readonly port: number;
  readonly timeoutMs?: number;
  /** Reconnects this session instead of creating a new one. */
  readonly session?: Pick<Session, 'id' | 'password'>;
  readonly lastZxidSeen?: bigint;
  /** Connects with TLS, and trusts this certificate. */
  readonly ca?: string | undefined;
}

/** A message from the server on an established connection. */
export type Arrival =
  | { readonly kind: 'event'; readonly event: WatchEvent }
  | { readonly kind: 'reply'; readonly op: Operation['op']; readonly reply: Reply };

/** The connection was closed before the reply arrived. */
export class ConnectionClosed extends Error {
  constructor() {
    super('the connection was closed');
  }
}

/** For `catch`, where the server may close the connection. */
export function ignoreClosed(error: unknown): undefined {
  if (!(error instanceof ConnectionClosed)) throw error;
}

const watchEventXid = -1;
const fixedXids: Partial<Record<Operation['op'], number>> = { ping: -2, auth: -4, setWatches: -8 };

interface Pending {
  readonly xid: number;
  readonly op: Operation['op'];
  readonly resolve: (reply: Reply) => void;
  readonly reject: (error: Error) => void;
}

/** A TCP connection that splits the received bytes into frames. */
export class RawSocket {
  readonly socket: Socket;
  onFrame: (frame: Buffer) => void = () => undefined;
  onClose: () => void = () => undefined;
  #chunks: Buffer[] = [];
  /** Until the chunks are worth joining. */
  #missingBytes = 0;
  #closed = false;

  private constructor(socket: Socket) {
    this.socket = socket;
    socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    socket.on('error', () => undefined); // followed by 'close'
    socket.on('close', () => {
      this.#closed = true;
      this.onClose();
    });
  }

  static async open(port: number, ca?: string): Promise<RawSocket> {
    const address = { port, host: '127.0.0.1' };
    const socket = ca === undefined ? connect(address) : connectTls({ ...address, ca });
    await once(socket, ca === undefined ? 'connect' : 'secureConnect');
    return new RawSocket(socket);
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  /** Closes the connection without ending the session. */
  destroy(): void {
    this.socket.destroy();
  }

  #receive(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#missingBytes -= chunk.length;
    if (this.#missingBytes > 0) return;
    let rest = this.#chunks.length === 1 ? chunk : Buffer.concat(this.#chunks);
    while (rest.length >= 4 && rest.length >= 4 + rest.readInt32BE(0)) {
      const end = 4 + rest.readInt32BE(0);
      this.onFrame(rest.subarray(4, end));
      rest = rest.subarray(end);
    }
    this.#chunks = rest.length === 0 ? [] : [rest];
    this.#missingBytes = rest.length < 4 ? 0 : 4 + rest.readInt32BE(0) - rest.length;
  }
}

/** A session on one connection. Matches replies with requests and collects watch events. */
export class RawConnection {
  readonly session: Session;
  readonly socket: RawSocket;
  /** Watch events in the order of arrival. Callers may remove events. */
  readonly events: WatchEvent[] = [];
  readonly closed: Promise<void>;
  /** Called for each message, before the promise of its request resolves. */
  onArrival: (arrival: Arrival) => void = () => undefined;
  #nextXid = 1;
  readonly #pending: Pending[] = [];

  private constructor(socket: RawSocket, session: Session) {
    this.socket = socket;
    this.session = session;
    socket.onFrame = (frame) => this.#receive(frame);
    this.closed = new Promise((resolve) => {
      socket.onClose = () => {
        for (const { reject } of this.#pending.splice(0)) reject(new ConnectionClosed());
        resolve();
      };
    });
  }

  /** Connects and requests a session. If the server rejects it, its `timeoutMs` is 0. @throws ConnectionClosed */
  static async open(options: ConnectOptions): Promise<RawConnection> {
    const socket = await RawSocket.open(options.port, options.ca);
    const { promise, resolve, reject } = Promise.withResolvers<Buffer>();
    socket.onFrame = resolve;
    socket.onClose = () => reject(new ConnectionClosed());
    const request = new JuteWriter().int(0).long(options.lastZxidSeen ?? 0n);
    request.int(options.timeoutMs ?? 30_000).long(options.session?.id ?? 0n);
    request.buffer(options.session?.password ?? Buffer.alloc(16)).bool(false);
    socket.socket.write(request.frame());
    const reader = new JuteReader(await promise);
    reader.int(); // protocol version
    const timeoutMs = reader.int();
    const id = reader.long();
    const password = Buffer.from(reader.buffer() ?? []);
    return new RawConnection(socket, { id, password, timeoutMs });
  }

  get isClosed(): boolean {
    return this.socket.isClosed;
  }

  /** Sends an operation. Several requests may be outstanding. @throws ConnectionClosed */
  request(operation: Operation): Promise<Reply> {
    const xid = fixedXids[operation.op] ?? this.#nextXid++;
    return new Promise((resolve, reject) => {
      if (this.isClosed) {
        reject(new ConnectionClosed());
        return;
      }
      this.#pending.push({ xid, op: operation.op, resolve, reject });
      this.socket.socket.write(requestFrame(xid, operation));
    });
  }

  /** Sends an operation that must succeed. @throws Error with the operation and the error code */
  async do(operation: Operation): Promise<Result> {
    const { error, result } = await this.request(operation);
    if (error !== 0 || result === undefined) {
      throw new Error(`${operation.op} ${'path' in operation ? operation.path : ''} failed with error ${error}`);
    }
    return result;
  }

  /** Closes the session and waits until the server closes the connection. */
  async close(): Promise<void> {
    await this.request({ op: 'closeSession' });
    await this.closed;
  }

  /** Closes the connection. The session continues until it expires. */
  drop(): Promise<void> {
    this.socket.destroy();
    return this.closed;
  }

  #firstWithSequentialXid(): number {
    return this.#pending.findIndex((pending) => pending.xid >= 0);
  }

  #receive(frame: Buffer): void {
    const reader = new JuteReader(frame);
    const xid = reader.int();
    const zxid = reader.long();
    const error = reader.int();
    if (xid === watchEventXid) {
      const event = readWatchEvent(reader);
      this.events.push(event);
      this.onArrival({ kind: 'event', event });
      return;
    }
    // Replies to pings and auth requests, which have fixed negative xids, may arrive before those of earlier requests.
    const index = xid < 0 ? this.#pending.findIndex((pending) => pending.xid === xid) : this.#firstWithSequentialXid();
    const [pending] = index < 0 ? [] : this.#pending.splice(index, 1);
    if (pending === undefined) throw new Error(`reply without a request: xid ${xid}, error ${error}`);
    try {
      if (xid !== pending.xid) throw new Error(`expected the reply to xid ${pending.xid}, got ${xid}`);
      // The header of a failed multi has no error. Its parts contain the errors.
      const result = error === 0 || pending.op === 'sasl' ? readResult(reader, pending.op) : undefined;
      if (reader.remaining > 0)
        throw new Error(`${reader.remaining} unexpected bytes after the reply to ${pending.op}`);
      const reply: Reply = { xid, zxid, error, ...(result === undefined ? {} : { result }) };
      this.onArrival({ kind: 'reply', op: pending.op, reply });
      pending.resolve(reply);
    } catch (cause) {
      pending.reject(new Error(`unreadable reply to ${pending.op}: ${frame.toString('hex')}`, { cause }));
    }
  }
}
