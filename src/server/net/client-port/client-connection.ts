import type { Socket } from 'node:net';
import { BytePool } from '../../../common/byte-pool.ts';
import type { ConnectionSecurity } from '../../pipeline/auth/login-settings.ts';
import { ReplyFlow } from '../../pipeline/reply-flow.ts';
import type { UnsentMemory } from '../../pipeline/unsent-memory.ts';
import { FrameSplitter } from '../../../protocol/client/framing.ts';
import { ConnectionLatency } from '../monitoring/request-latencies.ts';
import { rejectionOf } from '../rejection-log.ts';
import { readDirectly } from '../tcp/direct-io.ts';
import { sendText } from '../tcp/send-text.ts';
import { isEncrypted, remoteAddressOf } from '../tcp/sockets.ts';
import type { RequestMemory } from './request-memory.ts';
import { SendQueue } from './send-queue.ts';

/** Why a connection ended. The code is undefined if the client or the network ended it, and not this server. */
export interface ConnectionEnd {
  readonly code: string | undefined;
  readonly text: string;
}

/** Callbacks of a {@link ClientConnection}. */
export interface ConnectionEvents {
  received(bytes: number): void;
  /** A request arrived. The connection does not reuse the memory of `frame`. */
  frame(connection: ClientConnection, frame: Uint8Array): void;
  fourLetterWord(connection: ClientConnection, word: string, argument: Uint8Array): void;
  /** See the member's input `clientBehind`. */
  behind(connection: ClientConnection): void;
  /** See the member's input `clientProgress`. */
  progress(connection: ClientConnection): void;
  /** Everything sent to the client has left for its socket. Called after `behind`, and while {@link ClientConnection.setClientPaused} is on. */
  drained(connection: ClientConnection): void;
  /** The connection ended. Not called after {@link ClientConnection.close}. */
  closed(connection: ClientConnection, reason: ConnectionEnd): void;
}

/** The limits for all connections together. */
export interface SharedMemory {
  readonly requests: RequestMemory;
  readonly unsent: UnsentMemory;
  /** What each connection may keep for its encrypted replies. */
  readonly tlsBufferBytes: () => number;
}

/** How long a closed connection waits for the client to read the last responses. */
const LINGER_MS = 5000;

/** The same for a server that stops, from when the kernel has all responses. The kernel still sends them afterwards. */
const STOP_LINGER_MS = 100;

/** After this idle time the kernel starts to send TCP keepalive probes, to detect clients whose machine is gone. */
const KEEP_ALIVE_AFTER_MS = 60_000;

/** The memory of the requests of all clients. */
const REQUESTS = new BytePool();

/**
 * The socket of one client. Splits what arrives into requests, and collects responses until {@link flush} sends them in one write.
 *
 * The member decides when reading pauses: while enough requests of this client wait.
 */
export class ClientConnection {
  readonly id: number;
  readonly address: string;
  readonly port: number;
  readonly isEncrypted: boolean;
  readonly security: ConnectionSecurity;
  /** Wall clock time. */
  readonly establishedAtMs = Date.now();
  latency = new ConnectionLatency();
  readonly #socket: Socket;
  readonly #queue: SendQueue;
  readonly #memory: SharedMemory;
  readonly #splitter: FrameSplitter;
  readonly #events: ConnectionEvents;
  #unsent: Uint8Array[] = [];
  readonly #flow = new ReplyFlow();
  #closed = false;

  constructor(
    id: number,
    socket: Socket,
    security: ConnectionSecurity,
    frameBytesMax: number,
    memory: SharedMemory,
    events: ConnectionEvents,
  ) {
    this.id = id;
    this.address = remoteAddressOf(socket);
    this.port = socket.remotePort ?? 0;
    this.isEncrypted = isEncrypted(socket);
    this.security = security;
    this.#socket = socket;
    this.#queue = new SendQueue(socket, memory.tlsBufferBytes);
    this.#memory = memory;
    this.#events = events;
    socket.setNoDelay(true);
    socket.setKeepAlive(true, KEEP_ALIVE_AFTER_MS);
    this.#splitter = new FrameSplitter(
      {
        frame: (frame) => this.#handleFrame(frame),
        fourLetterWord: (word, argument) => events.fourLetterWord(this, word, argument),
      },
      frameBytesMax,
      true,
    );
    readDirectly(socket, (chunk) => {
      if (this.#closed) return;
      events.received(chunk.length);
      this.#receive(chunk);
    });
    socket.on('error', (error) => this.#end({ code: undefined, text: error.message }));
    socket.on('close', () => {
      // A destroyed socket keeps its unfinished write until now, and with it the whole reply. A step can run in between.
      memory.unsent.remove(this);
      this.#end({ code: undefined, text: 'the client closed the connection' });
    });
    socket.on('drain', () => this.#onDrain());
  }

  /** Sends the answer to a four-letter word. See {@link sendText}. */
  async sendAnswer(pieces: Iterable<string> | Promise<string[]>, onProgress: () => void): Promise<void> {
    // Tools such as nc close their side of the connection right after the word.
    this.#socket.allowHalfOpen = true;
    await sendText(this.#socket, await pieces, onProgress);
  }

  /** Queues complete frames for the next {@link flush}, after which their memory may be reused. */
  send(frames: Uint8Array): void {
    this.#unsent.push(frames);
  }

  /** Sends all queued frames. */
  flush(): void {
    const queue = this.#queue;
    const unsent = this.#unsent;
    if (unsent.length === 0 || this.#closed) return;
    this.#unsent = [];
    for (const frames of unsent) queue.write(frames);
    const event = this.#flow.afterWrite(queue);
    if (event !== undefined) this.#events[event](this);
    this.#memory.unsent.noteWrite(this, queue);
  }

  /** Pauses or resumes reading because this client requested more than it has read yet, or more than its share. */
  setClientPaused(paused: boolean, keepsReading: boolean): void {
    this.#flow.isPaused = paused;
    if (this.#closed) return;
    if (paused && !keepsReading) this.#socket.pause();
    else this.#socket.resume();
  }

  /** Closes the connection after everything sent has left. Calls `released` once the socket is gone. */
  close(released: () => void): void {
    if (this.#closed) return;
    this.flush();
    this.#stopReceiving();
    const socket = this.#socket;
    if (!this.#queue.isBlocked) socket.end();
    // Keep reading and discard the data: otherwise the client's end of the connection would go unnoticed.
    socket.resume();
    const linger = setTimeout(() => socket.destroy(), LINGER_MS).unref();
    socket.once('close', () => clearTimeout(linger)).once('close', released);
  }

  /** After {@link close}: the server stops, and does not wait for a client that leaves its socket open. */
  shortenLinger(): void {
    const socket = this.#socket;
    const destroySoon = (): void => void setTimeout(() => socket.destroy(), STOP_LINGER_MS).unref();
    if (socket.writableFinished) destroySoon();
    else socket.once('finish', destroySoon);
  }

  /** Closes the connection immediately. Unsent data is lost. */
  destroy(reason: ConnectionEnd): void {
    this.#socket.destroy();
    this.#end(reason);
  }

  #handleFrame(frame: Uint8Array): void {
    if (!this.#closed && this.#memory.requests.admit(this, frame)) this.#events.frame(this, frame);
  }

  #receive(chunk: Uint8Array): void {
    const splitter = this.#splitter;
    try {
      splitter.push(splitter.copiesAll(chunk) ? chunk : REQUESTS.copy(chunk));
      // The rest of the chunk that has closed the connection may have begun a further request.
      if (this.#closed) splitter.dropIncomplete();
      else this.#memory.requests.noteIncomplete(this, splitter.bufferBytes);
    } catch (error) {
      const { reason, detail } = rejectionOf(error);
      this.destroy({ code: reason, text: detail });
    }
  }

  #onDrain(): void {
    this.#queue.resume();
    this.#memory.unsent.noteDrain(this, this.#queue);
    if (this.#closed) {
      if (!this.#queue.isBlocked) this.#socket.end();
      return;
    }
    const event = this.#flow.afterDrain(this.#queue);
    if (event !== undefined) this.#events[event](this);
  }

  #end(reason: ConnectionEnd): void {
    this.#queue.clear();
    if (this.#closed) return;
    this.#stopReceiving();
    this.#unsent = [];
    this.#events.closed(this, reason);
  }

  /** A closed connection lingers, and must not keep an incomplete request meanwhile. */
  #stopReceiving(): void {
    this.#closed = true;
    this.#splitter.dropIncomplete();
    this.#memory.requests.remove(this);
  }
}
