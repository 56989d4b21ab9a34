import type { Socket } from 'node:net';
import { BytePool } from '../../../common/byte-pool.ts';
import { Fifo } from '../../../common/fifo.ts';
import { int32At } from '../../../protocol/jute-reader.ts';
import { outlivesRecycling } from '../../../protocol/jute-writer.ts';
import { DirectWriter } from '../tcp/direct-io.ts';
import { isEncrypted } from '../tcp/sockets.ts';

/** The stream gets at most this much at once, so that its event `drain` also shows the progress of a long reply. */
const PIECE_BYTES = 128 * 1024;

/** The longest record of TLS (RFC 8446, section 5.1). */
const TLS_RECORD_BYTES = 16 * 1024;

/** Short frames that wait share pages of this size. An array for each watch event would take several times its bytes. */
const PAGE_BYTES = 16 * 1024;

/** With TLS, every reply is copied. Only the first unsent page of a client is in this pool, so a stalled client keeps at most one slab alive. */
const FIRST_PAGES = new BytePool();

/** Whole frames, of which the bytes from `start` to `end` are unsent. */
interface Page {
  readonly bytes: Uint8Array;
  start: number;
  end: number;
  /** With TLS: the end of the frame that is being sent. */
  frameEnd: number;
}

/** Writes frames to the socket of a client, and keeps those for which the socket has no room. */
export class SendQueue {
  readonly #socket: Socket;
  readonly #writer: DirectWriter;
  readonly #isEncrypted: boolean;
  readonly #affordableBytes: () => number;
  readonly #pages = new Fifo<Page>();
  #lastPage: Page | undefined;
  #queuedBytes = 0;
  #longestWriteBytes = 0;

  /** @param affordableBytes The memory for the buffer of one connection with TLS. */
  constructor(socket: Socket, affordableBytes: () => number) {
    this.#socket = socket;
    this.#affordableBytes = affordableBytes;
    this.#writer = new DirectWriter(socket);
    this.#isEncrypted = isEncrypted(socket);
    // Node would join queued writes into one TLS record, see #pieceEnd.
    if (this.#isEncrypted) Object.assign(socket, { _writev: undefined });
  }

  get unsentBytes(): number {
    return this.#queuedBytes + this.#socket.writableLength;
  }

  /** The most memory that one {@link write} has kept since the queue was empty. */
  get longestWriteBytes(): number {
    return this.#longestWriteBytes;
  }

  /** True until the socket emits `drain`. Call {@link resume} then. */
  get isBlocked(): boolean {
    return this.#socket.writableNeedDrain;
  }

  /** Takes complete frames. The caller may reuse their memory, unless it {@link outlivesRecycling}. */
  write(frames: Uint8Array): void {
    const isEmpty = this.#lastPage === undefined;
    const written = isEmpty ? this.#writer.tryWrite(frames) : 0;
    if (written === frames.length) return;
    const rest = frames.subarray(written);
    const keptBytes = outlivesRecycling(rest) ? frames.length : rest.length;
    this.#longestWriteBytes = Math.max(isEmpty ? 0 : this.#longestWriteBytes, keptBytes);
    this.#append(rest);
    this.resume();
  }

  /** Passes bytes to the socket until it is full. */
  resume(): void {
    for (let page = this.#pages.peek(); page !== undefined && !this.isBlocked; page = this.#pages.peek()) {
      const piece = page.bytes.subarray(page.start, this.#pieceEnd(page));
      page.start += piece.length;
      this.#queuedBytes -= piece.length;
      if (page.start === page.end && this.#pages.shift() === this.#lastPage) this.#lastPage = undefined;
      // The socket may keep a short rest without being blocked. A view would then keep the whole reply in memory, uncounted.
      const isEndOfLongPage = page.end - page.start < PIECE_BYTES && outlivesRecycling(page.bytes);
      this.#socket.write(isEndOfLongPage ? new Uint8Array(piece) : piece);
      // If the client has closed its side, this write fails and ends the connection.
      if (!this.#socket.writable) return;
    }
  }

  /** Drops the unsent bytes of a socket that is destroyed. */
  clear(): void {
    this.#pages.clear();
    this.#lastPage = undefined;
    this.#queuedBytes = 0;
  }

  #append(bytes: Uint8Array): void {
    const page = this.#lastPage;
    if (page === undefined || page.end + bytes.length > page.bytes.length) {
      this.#lastPage = { bytes: this.#newPage(bytes), start: 0, end: bytes.length, frameEnd: 0 };
      this.#pages.push(this.#lastPage);
    } else {
      page.bytes.set(bytes, page.end);
      page.end += bytes.length;
    }
    this.#queuedBytes += bytes.length;
  }

  #newPage(bytes: Uint8Array): Uint8Array {
    if (outlivesRecycling(bytes)) return bytes;
    if (this.unsentBytes === 0) return FIRST_PAGES.copy(bytes);
    const memory = new Uint8Array(this.isBlocked && bytes.length < PAGE_BYTES / 4 ? PAGE_BYTES : bytes.length);
    memory.set(bytes);
    return memory;
  }

  /**
   * With TLS, a record must not have bytes of two frames. The C client and kazoo wait for the socket after each frame, and would not
   * notice a second one that OpenSSL has already decrypted.
   */
  #pieceEnd(page: Page): number {
    const { bytes, start } = page;
    if (!this.#isEncrypted) return Math.min(start + PIECE_BYTES, page.end);
    if (start === page.frameEnd) page.frameEnd += Int32Array.BYTES_PER_ELEMENT + int32At(bytes, start);
    return Math.min(start + this.#tlsPieceBytes(), page.frameEnd);
  }

  /**
   * Node keeps a buffer for the longest piece until the connection ends (`NodeBIO`). But each piece takes a turn of the event loop, so
   * they are short only if the connections are many.
   */
  #tlsPieceBytes(): number {
    const records = Math.max(Math.floor(this.#affordableBytes() / TLS_RECORD_BYTES), 1);
    return Math.min(records * TLS_RECORD_BYTES, PIECE_BYTES);
  }
}
