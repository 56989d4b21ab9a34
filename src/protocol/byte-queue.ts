/**
 * A buffer for the bytes of a stream that do not form a complete message yet. Its size depends on the bytes that have
 * arrived, never on a length field, so a peer cannot make the server allocate memory by announcing a long message.
 */
export class ByteQueue {
  #bytes = NO_BYTES;
  #start = 0;
  #end = 0;

  get length(): number {
    return this.#end - this.#start;
  }

  /** All buffered bytes. Valid until the next method call. */
  view(): Uint8Array {
    return this.#bytes.subarray(this.#start, this.#end);
  }

  append(chunk: Uint8Array): void {
    const needed = this.length + chunk.length;
    if (needed > this.#bytes.length - this.#start) {
      const moved =
        needed > this.#bytes.length ? new Uint8Array(Math.max(needed, this.#bytes.length * 2)) : this.#bytes;
      moved.set(this.view());
      this.#end = this.length;
      this.#start = 0;
      this.#bytes = moved;
    }
    this.#bytes.set(chunk, this.#end);
    this.#end += chunk.length;
  }

  /** Removes bytes from the front. */
  drop(count: number): void {
    this.#start += count;
    if (this.#start < this.#end) return;
    this.#start = 0;
    this.#end = 0;
    if (this.#bytes.length > KEEP_BYTES_MAX) this.#bytes = NO_BYTES;
  }
}

const NO_BYTES = new Uint8Array(0);

/** A larger buffer is freed once it is empty. Values of the default maximum size fit, because a buffer for each would cause several full collections a second. */
const KEEP_BYTES_MAX = 2 * 1024 * 1024;
