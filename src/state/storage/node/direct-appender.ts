import { closeSync, constants, openSync, readSync, writeSync } from 'node:fs';

/** A multiple of the sector size of common disks. It is also the unit in which the page cache would write. */
const BLOCK_BYTES = 4096;

/** Larger writes are faster through the page cache. */
const DIRECT_BYTES_MAX = BLOCK_BYTES;

/** Each change between direct and cached writes reads a block from the disk. So direct writes begin only after this many small ones. */
const SMALL_WRITES_MIN = 16;

/**
 * Appends small writes with `O_DIRECT`. The following fdatasync then has no page to write back, which saves a third of its CPU time. The
 * kernel drops its cached copy of these blocks, so other readers of the file see the new bytes.
 */
export class DirectAppender {
  readonly #path: string;
  /** Whole blocks from {@link #blocksOffset} on. V8 maps a resizable buffer in pages, so its address is aligned, as `O_DIRECT` demands. */
  readonly #blocks = new Uint8Array(new ArrayBuffer(2 * BLOCK_BYTES, { maxByteLength: 2 * BLOCK_BYTES }));
  #blocksOffset: number | undefined;
  #file: number | undefined;
  /** macOS has no `O_DIRECT`. */
  #isSupported = 'O_DIRECT' in constants;
  #smallWrites = 0;

  constructor(path: string) {
    this.#path = path;
  }

  /**
   * Writes the bytes, and zeros up to the end of their last block.
   *
   * @param offset Within or at the end of the previous append, unless {@link fileChanged} was called since.
   * @returns False if the caller must write the bytes through the page cache, and call {@link fileChanged}.
   */
  tryAppend(offset: number, bytes: Uint8Array): boolean {
    this.#smallWrites = bytes.length <= DIRECT_BYTES_MAX ? this.#smallWrites + 1 : 0;
    if (!this.#isSupported || this.#smallWrites <= SMALL_WRITES_MIN) return false;
    try {
      return this.#append(offset, bytes);
    } catch (error) {
      // EINVAL means that the file system has no direct I/O, or wants larger blocks. After a failed open, the caller's descriptor still works.
      if (this.#file !== undefined && (error as NodeJS.ErrnoException).code !== 'EINVAL') throw error;
      this.#isSupported = false;
      return false;
    }
  }

  /** To be called after any other change of the file. */
  fileChanged(): void {
    this.#blocksOffset = undefined;
  }

  close(): void {
    if (this.#file !== undefined) closeSync(this.#file);
  }

  #append(offset: number, bytes: Uint8Array): boolean {
    const file = (this.#file ??= openSync(this.#path, constants.O_RDWR | constants.O_DIRECT));
    const keptBytes = offset % BLOCK_BYTES;
    const start = offset - keptBytes;
    if (this.#blocksOffset !== undefined) this.#blocks.copyWithin(0, start - this.#blocksOffset);
    else if (readSync(file, this.#blocks, 0, BLOCK_BYTES, start) < keptBytes) return false;
    this.#blocksOffset = start;
    const usedBytes = keptBytes + bytes.length;
    const length = Math.ceil(usedBytes / BLOCK_BYTES) * BLOCK_BYTES;
    this.#blocks.set(bytes, keptBytes);
    this.#blocks.fill(0, usedBytes, length);
    return writeSync(file, this.#blocks, 0, length, start) === length;
  }
}
