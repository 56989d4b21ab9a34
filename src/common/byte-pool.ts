const SLAB_BYTES = 64 * 1024;

/** A longer copy gets memory of its own, so that at most this much of a slab stays unused. */
const POOLED_BYTES_MAX = SLAB_BYTES / 4;

/**
 * Makes copies that share slabs of memory. An ArrayBuffer for each would cost more than the request that it holds: an allocation outside
 * the heap, and work for the collector. A slab is freed with its last copy, so a pool suits copies with similar, short lives.
 */
export class BytePool {
  #slab = new ArrayBuffer(0);
  #freeBytes = 0;

  copy(bytes: Uint8Array): Uint8Array {
    const { length } = bytes;
    if (length > POOLED_BYTES_MAX || length === 0) return new Uint8Array(bytes);
    if (length > this.#freeBytes) {
      this.#slab = new ArrayBuffer(SLAB_BYTES);
      this.#freeBytes = SLAB_BYTES;
    }
    const copy = new Uint8Array(this.#slab, SLAB_BYTES - this.#freeBytes, length);
    this.#freeBytes -= length;
    copy.set(bytes);
    return copy;
  }
}
