import type { Socket } from 'node:net';
import { BytePool } from '../../../common/byte-pool.ts';
import type { ConnectionSecurity } from '../../pipeline/auth/login-settings.ts';
import { FrameSplitter } from '../../../protocol/client/framing.ts';
import { int32At } from '../../../protocol/jute-reader.ts';
import { ConnectionLatency } from '../monitoring/request-latencies.ts';
import { rejectionOf } from '../rejection-log.ts';
import { DirectWriter, readDirectly } from '../tcp/direct-io.ts';
import { sendText } from '../tcp/send-text.ts';
import { isEncrypted, remoteAddressOf } from '../tcp/sockets.ts';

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
  /** Everything sent to the client has left for its socket. Called only while {@link ClientConnection.setClientPaused} is on. */
  drained(connection: ClientConnection): void;
  /** The connection ended. Not called after {@link ClientConnection.close}. */
  closed(connection: ClientConnection, reason: ConnectionEnd): void;
}

/** With more unsent bytes than this, the server reads no further requests from the client until it has read its responses. */
const PAUSE_READING_ABOVE_BYTES = 1024 * 1024;

/** With more unsent bytes than this, the connection is closed: a client that does not read must not fill the server's memory. */
const UNSENT_BYTES_MAX = 64 * 1024 * 1024;

/** How long a closed connection waits for the client to read the last responses. */
const LINGER_MS = 5000;

/** After this idle time the kernel starts to send TCP keepalive probes, to detect clients whose machine is gone. */
const KEEP_ALIVE_AFTER_MS = 60_000;

/** The memory of the requests of all clients. */
const REQUESTS = new BytePool();

/**
 * The socket of one client. Splits what arrives into requests, and collects responses until {@link flush} sends them in one write.
 *
 * Reading from the client pauses for any of three reasons: the server has too many requests in progress, the client requested
 * more than it reads, or the send buffer of its socket is full.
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
  readonly #writer: DirectWriter;
  readonly #events: ConnectionEvents;
  #unsent: Uint8Array[] = [];
  #allPaused: boolean;
  #clientPaused = false;
  #isSendBufferFull = false;
  #closed = false;

  /** @param allPaused See {@link setAllPaused}. */
  constructor(
    id: number,
    socket: Socket,
    security: ConnectionSecurity,
    frameBytesMax: number,
    allPaused: boolean,
    events: ConnectionEvents,
  ) {
    this.id = id;
    this.address = remoteAddressOf(socket);
    this.port = socket.remotePort ?? 0;
    this.isEncrypted = isEncrypted(socket);
    this.security = security;
    this.#socket = socket;
    this.#writer = new DirectWriter(socket);
    this.#events = events;
    this.#allPaused = allPaused;
    // Node would join queued writes into one TLS record, see #writeRecords.
    if (this.isEncrypted) Object.assign(socket, { _writev: undefined });
    socket.setNoDelay(true);
    socket.setKeepAlive(true, KEEP_ALIVE_AFTER_MS);
    const splitter = new FrameSplitter(
      {
        frame: (frame) => this.#closed || events.frame(this, frame),
        fourLetterWord: (word, argument) => events.fourLetterWord(this, word, argument),
      },
      frameBytesMax,
      true,
    );
    readDirectly(socket, (chunk) => {
      if (this.#closed) return;
      events.received(chunk.length);
      this.#receive(splitter, REQUESTS.copy(chunk));
    });
    socket.on('error', (error) => this.#end({ code: undefined, text: error.message }));
    socket.on('close', () => this.#end({ code: undefined, text: 'the client closed the connection' }));
    socket.on('drain', () => this.#onDrain());
    if (allPaused) socket.pause();
  }

  /** Sends the answer to a four-letter word. See {@link sendText}. */
  async sendAnswer(pieces: Iterable<string>, onProgress: () => void): Promise<void> {
    // Tools such as nc close their side of the connection right after the word.
    this.#socket.allowHalfOpen = true;
    await sendText(this.#socket, pieces, onProgress);
  }

  /** Queues complete frames for the next {@link flush}, after which their memory may be reused. */
  send(frames: Uint8Array): void {
    this.#unsent.push(frames);
  }

  /** Sends all queued frames. */
  flush(): void {
    const socket = this.#socket;
    const unsent = this.#unsent;
    if (unsent.length === 0 || this.#closed) return;
    this.#unsent = [];
    for (const frames of unsent) {
      if (this.isEncrypted) this.#writeRecords(new Uint8Array(frames));
      else this.#writer.write(frames);
    }
    const buffered = socket.writableLength;
    if (buffered > UNSENT_BYTES_MAX) {
      const text = `the client does not read its responses: ${buffered} bytes are unsent, and ${UNSENT_BYTES_MAX} are allowed`;
      this.destroy({ code: 'responsesNotRead', text });
    } else if (buffered > PAUSE_READING_ABOVE_BYTES) this.#setSendBufferFull(true);
    if (this.#clientPaused && !this.#closed && !socket.writableNeedDrain) this.#events.drained(this);
  }

  /** Pauses or resumes reading because the server as a whole has too many requests in progress. */
  setAllPaused(paused: boolean): void {
    this.#allPaused = paused;
    this.#updateReading();
  }

  /** Pauses or resumes reading because this client requested more than it has read yet. */
  setClientPaused(paused: boolean): void {
    this.#clientPaused = paused;
    this.#updateReading();
  }

  /** Closes the connection after everything sent has left. */
  close(): void {
    if (this.#closed) return;
    this.flush();
    this.#closed = true;
    const socket = this.#socket;
    socket.end();
    // Keep reading and discard the data: otherwise the client's end of the connection would go unnoticed.
    socket.resume();
    const linger = setTimeout(() => socket.destroy(), LINGER_MS).unref();
    socket.once('close', () => clearTimeout(linger));
  }

  /** Closes the connection immediately. Unsent data is lost. */
  destroy(reason: ConnectionEnd): void {
    this.#socket.destroy();
    this.#end(reason);
  }

  /**
   * Each frame needs a TLS record of its own. The C client and kazoo wait for the socket after each frame, and would
   * not notice a second one that OpenSSL has already decrypted.
   */
  #writeRecords(frames: Uint8Array): void {
    for (let start = 0; start < frames.length;) {
      const end = start + Int32Array.BYTES_PER_ELEMENT + int32At(frames, start);
      this.#socket.write(frames.subarray(start, end));
      start = end;
    }
  }

  #receive(splitter: FrameSplitter, chunk: Uint8Array): void {
    try {
      splitter.push(chunk);
    } catch (error) {
      const { reason, detail } = rejectionOf(error);
      this.destroy({ code: reason, text: detail });
    }
  }

  #onDrain(): void {
    this.#setSendBufferFull(false);
    if (this.#clientPaused && !this.#closed) this.#events.drained(this);
  }

  #setSendBufferFull(isFull: boolean): void {
    if (this.#isSendBufferFull === isFull) return;
    this.#isSendBufferFull = isFull;
    this.#updateReading();
  }

  #updateReading(): void {
    if (this.#closed) return;
    if (this.#allPaused || this.#clientPaused || this.#isSendBufferFull) this.#socket.pause();
    else this.#socket.resume();
  }

  #end(reason: ConnectionEnd): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#unsent = [];
    this.#events.closed(this, reason);
  }
}
