import { loadMallocTrim } from './malloc-trim.ts';
import { changeV8Flag } from './v8-flags.ts';

const { getHeapStatistics } = process.getBuiltinModule('node:v8');

const INTERVAL_MS = 1000;

/** An interval with more garbage collections than this belongs to a burst. */
const CALM_COLLECTIONS_MAX = 4;

/** A burst ends only below this share of its peak. Otherwise a steady load near that limit would end one every few seconds. */
const CALM_SHARE_OF_PEAK_MAX = 1 / 3;

/** The heap shrinks only after this many calm intervals, as in V8's own memory reducer. */
const CALM_INTERVALS_BEFORE_SHRINKING = 8;

/** Every load leaves some empty room in the heap. Only more than this is worth compiling the code again. */
const EMPTY_BYTES_MAX = 32 * 1024 * 1024;

/** More than the 64 MiB of new buffers at which V8 starts a full collection. */
const PRESSURE_BYTES = 80 * 1024 * 1024;

/** A busy server soon needs trimmed memory again, which costs page faults. So it trims ever less often, down to once in this many intervals. */
const BUSY_INTERVALS_PER_TRIM_MAX = 16;

/** How often a quiet server checks whether it has released enough memory for a collection. */
const WATCH_INTERVAL_MS = 5000;
const RELEASED_BYTES_MIN = 4 * 1024 * 1024;

/**
 * Returns unused memory to the operating system. Garbage collections are its sign of activity, so it rarely wakes an idle server.
 *
 * - V8 frees a dead buffer, such as a page of deleted znodes, only in a full collection, and starts none unless the heap grows. So the
 *   end of a burst starts one, and so do deletions on a quiet server.
 * - V8 keeps the empty pages of its heap, unless a collection is one that saves memory.
 * - glibc returns freed memory only from the end of its heap. `malloc_trim` also returns the gaps.
 */
export class MemoryRelease {
  readonly #trim = loadMallocTrim();
  readonly #setsSaverMode: boolean;
  #isScheduled = false;
  /** A server that has just started has no optimized code to lose. */
  #isFirstInterval = true;
  #collectionsInInterval = 0;
  #peakCollections = 0;
  /** Since the last collection that saved memory. The current size omits the empty pages that V8 keeps in a pool. */
  #peakHeapBytes = 0;
  #busyIntervals = 0;
  /** Since the last burst, or the start of the server. */
  #calmIntervals = 0;

  /** @param nodeFlags The flags with which Node was started. */
  constructor(nodeFlags: string) {
    this.#setsSaverMode = !/memory[-_]saver[-_]mode/.test(nodeFlags);
  }

  afterCollection(): void {
    this.#collectionsInInterval++;
    this.#schedule();
  }

  /** @param releasedBytes Counts the buffers that the program has dropped. That alone causes no collection. */
  watch(releasedBytes: () => number): void {
    let collectedBytes = 0;
    setInterval(() => {
      const bytes = releasedBytes();
      if (this.#busyIntervals > 0 || Math.abs(bytes - collectedBytes) < RELEASED_BYTES_MIN) return;
      collectedBytes = bytes;
      startFullCollection();
    }, WATCH_INTERVAL_MS).unref();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setTimeout(() => this.#onInterval(), INTERVAL_MS).unref();
  }

  #onInterval(): void {
    this.#peakCollections = peakOfBurst(this.#peakCollections, this.#collectionsInInterval);
    const isCalm = this.#peakCollections === 0;
    this.#isScheduled = false;
    this.#collectionsInInterval = 0;
    this.#busyIntervals = isCalm ? 0 : this.#busyIntervals + 1;
    this.#calmIntervals = isCalm ? this.#calmIntervals + 1 : 0;
    const heap = getHeapStatistics();
    this.#peakHeapBytes = Math.max(this.#peakHeapBytes, heap.total_heap_size);
    if (isTrimDue(this.#busyIntervals)) this.#trim?.();
    if (this.#calmIntervals === 1) this.#collect(this.#isFirstInterval);
    if (this.#calmIntervals === CALM_INTERVALS_BEFORE_SHRINKING)
      this.#collect(this.#peakHeapBytes - heap.used_heap_size > EMPTY_BYTES_MAX);
    if (this.#calmIntervals <= CALM_INTERVALS_BEFORE_SHRINKING) this.#schedule();
    this.#isFirstInterval = false;
  }

  /** @param savesMemory Also returns the empty pages of the old generation, but discards the optimized code of the requests. */
  #collect(savesMemory: boolean): void {
    if (savesMemory) this.#peakHeapBytes = 0;
    const setsSaverMode = savesMemory && this.#setsSaverMode;
    if (setsSaverMode) changeV8Flag('memory-saver-mode', true);
    startFullCollection();
    if (setsSaverMode) changeV8Flag('memory-saver-mode', false);
  }
}

/** The most collections in an interval of the current burst, after one more interval. Zero outside a burst. */
export function peakOfBurst(peak: number, collections: number): number {
  if (collections > CALM_COLLECTIONS_MAX) return Math.max(peak, collections);
  return collections <= peak * CALM_SHARE_OF_PEAK_MAX ? 0 : peak;
}

function isTrimDue(busyIntervals: number): boolean {
  return busyIntervals % BUSY_INTERVALS_PER_TRIM_MAX === 0 || Number.isInteger(Math.log2(busyIntervals));
}

/**
 * Allocates a buffer that is never touched, and so takes no memory. V8 reacts by marking the heap in small steps and in other threads.
 * `gc()` would stop the event loop for the whole collection.
 */
function startFullCollection(): void {
  try {
    // Not an ArrayBuffer: if malloc has a gap of this size, as after a mass deletion, it would fill the gap with zeros.
    Buffer.allocUnsafeSlow(PRESSURE_BYTES);
  } catch {
    // The address space is limited. V8 has collected the garbage before it gave up.
  }
}
