import { viewOf } from '../formats/log-format.ts';
import { decodeFrame, FRAME_HEADER_BYTES, payloadBytesAt, type Frame } from './frames.ts';
import type { RingReader } from './ring-buffer.ts';

/** Reads frames from the ring buffer, in the worker thread. */
export class FrameReceiver {
  readonly #ring: RingReader;
  #bytes = new Uint8Array(64 * 1024);
  #view = viewOf(this.#bytes);
  /** The bytes that were read and not decoded yet. */
  #start = 0;
  #end = 0;

  constructor(ring: RingReader) {
    this.#ring = ring;
  }

  /** Blocks until the ring has bytes, and reads all of them. Earlier payloads are overwritten. */
  receive(): void {
    this.#ring.wait();
    const rest = this.#end - this.#start;
    const end = rest + this.#ring.available();
    if (end > this.#bytes.length) {
      const larger = new Uint8Array(Math.max(end, this.#bytes.length * 2));
      larger.set(this.#bytes.subarray(this.#start, this.#end));
      this.#bytes = larger;
      this.#view = viewOf(larger);
    } else if (rest > 0) {
      this.#bytes.copyWithin(0, this.#start, this.#end);
    }
    this.#ring.read(this.#bytes, rest, end);
    this.#start = 0;
    this.#end = end;
  }

  /** The next frame that was received completely. */
  next(): Frame | undefined {
    const start = this.#start;
    if (start + FRAME_HEADER_BYTES > this.#end) return undefined;
    const end = start + FRAME_HEADER_BYTES + payloadBytesAt(this.#view, start);
    if (end > this.#end) return undefined;
    this.#start = end;
    return decodeFrame(this.#bytes, this.#view, start);
  }
}
