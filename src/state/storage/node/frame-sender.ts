import { viewOf } from '../formats/log-format.ts';
import { encodeFrame, frameBytes, type Frame } from './frames.ts';
import type { RingWriter } from './ring-buffer.ts';

/** Frames are encoded up to this size, and then copied into the ring together: each access to shared memory is slow. */
const PIECE_BYTES = 128 * 1024;

/** Writes frames into the ring buffer. Requests that do not fit wait here, in order, until the worker has freed space. */
export class FrameSender {
  readonly #ring: RingWriter;
  /** Requests that are not completely encoded, oldest first. */
  readonly #requests: Iterator<Frame>[] = [];
  #piece = new Uint8Array(2 * PIECE_BYTES);
  #pieceView = viewOf(this.#piece);
  /** The part of the piece that is not in the ring yet. */
  #start = 0;
  #end = 0;

  constructor(ring: RingWriter) {
    this.#ring = ring;
  }

  /** Queues the frames of a request for the next {@link flush}. */
  add(frames: Iterable<Frame>): void {
    this.#requests.push(frames[Symbol.iterator]());
  }

  /** Writes as much as the ring takes, and wakes the worker. Call it again after the worker has freed space. */
  flush(): void {
    if (this.#requests.length === 0 && this.#start === this.#end) return;
    while (this.#writePiece() && this.#requests.length > 0) this.#encodePiece();
    this.#ring.publish();
  }

  #encodePiece(): void {
    this.#start = 0;
    this.#end = 0;
    while (this.#end < PIECE_BYTES && this.#requests.length > 0) {
      const next = this.#requests[0]?.next();
      if (next === undefined || next.done === true) this.#requests.shift();
      else this.#encode(next.value);
    }
  }

  #encode(frame: Frame): void {
    const end = this.#end + frameBytes(frame.payload.length);
    if (end > this.#piece.length) {
      const larger = new Uint8Array(end + PIECE_BYTES);
      larger.set(this.#piece.subarray(0, this.#end));
      this.#piece = larger;
      this.#pieceView = viewOf(larger);
    }
    encodeFrame(this.#piece, this.#pieceView, this.#end, frame);
    this.#end = end;
  }

  /** Writes the rest of the piece. Returns false if the ring is full. */
  #writePiece(): boolean {
    if (this.#start === this.#end) return true;
    this.#start += this.#ring.write(this.#piece, this.#start, this.#end);
    if (this.#start === this.#end) return true;
    this.#ring.requestSpaceSignal();
    this.#start += this.#ring.write(this.#piece, this.#start, this.#end);
    return this.#start === this.#end;
  }
}
