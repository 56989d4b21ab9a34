import { resultOf, type DiskWork } from './disk-work.ts';
import type { AnyReadableDisk } from './types.ts';

const WINDOW_BYTES = 1024 * 1024;

/** Reads a file through a buffer of one megabyte, so that reading many small records needs few reads of the disk. */
export class WindowedFile {
  readonly size: number;
  readonly #disk: AnyReadableDisk;
  readonly #name: string;
  #window: Uint8Array = new Uint8Array(0);
  #start = 0;

  constructor(disk: AnyReadableDisk, name: string, size: number) {
    this.#disk = disk;
    this.#name = name;
    this.size = size;
  }

  /** Returns up to `length` bytes, and fewer at the end of the file. The caller may keep the array, but must not modify it. */
  *read(offset: number, length: number): DiskWork<Uint8Array> {
    const available = Math.max(0, Math.min(length, this.size - offset));
    if (available === 0) return new Uint8Array(0);
    const from = offset - this.#start;
    if (from < 0 || from + available > this.#window.length) {
      this.#window = yield* resultOf(this.#disk.read(this.#name, offset, Math.max(available, WINDOW_BYTES)));
      this.#start = offset;
      return this.#window.subarray(0, available);
    }
    return this.#window.subarray(from, from + available);
  }
}
