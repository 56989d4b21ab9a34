import { loadThroughFfi } from './ffi.ts';

/** Readers of a log file, such as the archiver, mostly want its end. */
export const CACHED_BYTES = 32 * 1024 * 1024;

/** The kernel drops only whole folios, which have up to this size. */
const STEP_BYTES = 2 * 1024 * 1024;

/** The value of Linux on x86-64 and arm64. */
const POSIX_FADV_DONTNEED = 4;

type Drop = (file: number, start: number, end: number) => void;

let drop: Drop | undefined;

/**
 * Keeps only the end of a growing file in the page cache. Large values would otherwise fill the container's memory with pages that nobody
 * reads, and each write would wait for the kernel to find new ones.
 */
export class PageCacheWindow {
  readonly #file: number;
  #start = 0;

  constructor(file: number) {
    this.#file = file;
  }

  /** @param offset The file is synced up to here. The kernel would keep dirty pages. */
  advanceTo(offset: number): void {
    const start = Math.floor((offset - CACHED_BYTES) / STEP_BYTES) * STEP_BYTES;
    if (start <= this.#start) return;
    drop ??= loadDrop() ?? (() => undefined);
    drop(this.#file, this.#start, start);
    this.#start = start;
  }
}

function loadDrop(): Drop | undefined {
  if (process.platform !== 'linux') return undefined;
  return loadThroughFfi(({ dlopen }): Drop => {
    const { functions } = dlopen(null, { posix_fadvise: { arguments: ['i32', 'i64', 'i64', 'i32'], return: 'i32' } });
    const advise: Drop = (file, start, end) =>
      void functions.posix_fadvise(file, BigInt(start), BigInt(end - start), POSIX_FADV_DONTNEED);
    // If the way to call a function has changed, it fails here and not in a write.
    advise(-1, 0, 0);
    return advise;
  });
}
