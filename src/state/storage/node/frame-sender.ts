import { viewOf } from '../formats/log-format.ts';
import { encodeHeader, FRAME_HEADER_BYTES, type Frame } from './frames.ts';
import type { RingWriter } from './ring-buffer.ts';

/** Writes frames into the ring buffer. Requests that do not fit wait here, in order, until the worker has freed space. */
export class FrameSender {
  readonly #ring: RingWriter;
  /** Requests that are not completely written, oldest first. */
  readonly #requests: Iterator<Frame>[] = [];
  readonly #header = new Uint8Array(FRAME_HEADER_BYTES);
  readonly #headerView = viewOf(this.#header);
  /** That of the frame which is being written. */
  #payload: Uint8Array | undefined;
  /** How much of its header and payload is in the ring. */
  #writtenBytes = 0;

  constructor(ring: RingWriter) {
    this.#ring = ring;
  }

  /** Queues the frames of a request for the next {@link flush}. A payload must not change until the frame after it is taken. */
  add(frames: Iterable<Frame>): void {
    this.#requests.push(frames[Symbol.iterator]());
  }

  /** Writes as much as the ring takes, and wakes the worker. Call it again after the worker has freed space. */
  flush(): void {
    if (this.#requests.length === 0) return;
    if (!this.#writeFrames()) {
      this.#ring.requestSpaceSignal();
      this.#writeFrames();
    }
    this.#ring.publish();
  }

  /** Returns false if the ring is full. */
  #writeFrames(): boolean {
    while ((this.#payload ??= this.#beginFrame()) !== undefined) {
      if (!this.#writeRest(this.#header, 0) || !this.#writeRest(this.#payload, FRAME_HEADER_BYTES)) return false;
      this.#payload = undefined;
    }
    return true;
  }

  /** Encodes the header of the next frame, and returns its payload. */
  #beginFrame(): Uint8Array | undefined {
    for (let next = this.#requests[0]?.next(); next !== undefined; next = this.#requests[0]?.next()) {
      if (next.done !== true) {
        encodeHeader(this.#headerView, next.value);
        this.#writtenBytes = 0;
        return next.value.payload;
      }
      this.#requests.shift();
    }
    return undefined;
  }

  /** Returns whether all of this part is in the ring. It begins at `offset` in its frame. */
  #writeRest(part: Uint8Array, offset: number): boolean {
    const from = this.#writtenBytes - offset;
    if (from < part.length) this.#writtenBytes += this.#ring.write(part, from, part.length);
    return this.#writtenBytes >= offset + part.length;
  }
}
