import { assert } from './errors.ts';

export const PAGE_BYTES = 64 * 1024;

/**
 * A queue of bytes that reuses its memory, so that bytes which stay for a while leave nothing to the garbage collector. A position counts
 * all bytes that were ever appended. Bytes are copied in and out, so no caller can see a page that is reused.
 */
export class PagedBytes {
  readonly #pageBytes: number;
  readonly #pages: Uint8Array[] = [];
  /** Never more than there are pages in use, so the memory shrinks with the queue. */
  #spares: Uint8Array[] = [];
  /** The position of the first byte of the first page. */
  #start = 0;
  #end = 0;

  constructor(pageBytes = PAGE_BYTES) {
    this.#pageBytes = pageBytes;
  }

  /** @returns the position of the first byte. */
  append(bytes: Uint8Array): number {
    const position = this.#end;
    for (let done = 0; done < bytes.length;) {
      const offset = this.#end % this.#pageBytes;
      if (offset === 0) this.#pages.push(this.#spares.pop() ?? new Uint8Array(this.#pageBytes));
      const length = Math.min(bytes.length - done, this.#pageBytes - offset);
      this.#pageAt(this.#end).set(length === bytes.length ? bytes : bytes.subarray(done, done + length), offset);
      done += length;
      this.#end += length;
    }
    return position;
  }

  copy(start: number, end: number): Uint8Array {
    assert(start >= this.#start && end <= this.#end, 'PagedBytes: these bytes are not in the queue');
    const bytes = new Uint8Array(end - start);
    for (let at = start; at < end;) {
      const offset = at % this.#pageBytes;
      const length = Math.min(end - at, this.#pageBytes - offset);
      bytes.set(this.#pageAt(at).subarray(offset, offset + length), at - start);
      at += length;
    }
    return bytes;
  }

  dropBefore(position: number): void {
    const dropped = this.#pages.splice(0, Math.floor((position - this.#start) / this.#pageBytes));
    this.#start += dropped.length * this.#pageBytes;
    this.#spares = this.#spares.concat(dropped).slice(0, this.#pages.length);
  }

  #pageAt(position: number): Uint8Array {
    return this.#pages[Math.floor((position - this.#start) / this.#pageBytes)] as Uint8Array;
  }
}
