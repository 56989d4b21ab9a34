const INTERVAL_MS = 1000;

/** A burst has caused at least this many garbage collections. Fewer leave too little garbage for a full collection to pay. */
const BURST_COLLECTIONS_MIN = 8;
/** A burst has ended when an interval has at most this many. */
const CALM_COLLECTIONS_MAX = 1;

/** A busy server soon needs trimmed memory again, which costs page faults. So it trims ever less often, down to once in this many intervals. */
const BUSY_INTERVALS_PER_TRIM_MAX = 16;

/**
 * Returns unused memory to the operating system. Garbage collections are its only sign of activity, so it never wakes an idle server.
 *
 * - V8 frees a dead buffer, such as a page of deleted znodes, only in a full collection, and starts none unless the heap grows. So the
 *   end of a burst starts one.
 * - glibc returns freed memory only from the end of its heap. `malloc_trim` also returns the gaps.
 */
export class MemoryRelease {
  readonly #trim = loadMallocTrim();
  #isScheduled = false;
  #collectionsInInterval = 0;
  #busyIntervals = 0;
  /** The start of the server counts as a burst. */
  #collectionsInBurst = BURST_COLLECTIONS_MIN;

  afterCollection(): void {
    this.#collectionsInInterval++;
    this.#collectionsInBurst++;
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setTimeout(() => this.#onInterval(), INTERVAL_MS).unref();
  }

  #onInterval(): void {
    const isCalm = this.#collectionsInInterval <= CALM_COLLECTIONS_MAX;
    this.#isScheduled = false;
    this.#collectionsInInterval = 0;
    this.#busyIntervals = isCalm ? 0 : this.#busyIntervals + 1;
    if (isTrimDue(this.#busyIntervals)) this.#trim?.();
    if (!isCalm) {
      this.#schedule();
    } else if (this.#collectionsInBurst >= BURST_COLLECTIONS_MIN) {
      this.#collectionsInBurst = 0;
      startFullCollection();
    }
  }
}

function isTrimDue(busyIntervals: number): boolean {
  return busyIntervals % BUSY_INTERVALS_PER_TRIM_MAX === 0 || Number.isInteger(Math.log2(busyIntervals));
}

/** Unlike `gc()`, a measurement marks the heap in small steps and in other threads, so clients notice no pause. */
function startFullCollection(): void {
  void withoutWarning(() => process.getBuiltinModule('node:vm').measureMemory({ execution: 'eager' }));
}

/** Undefined with another C library than glibc, and if Node was started without `node:ffi`. */
function loadMallocTrim(): (() => void) | undefined {
  try {
    const { dlopen } = withoutWarning(() => process.getBuiltinModule('node:ffi'));
    const { functions } = dlopen(null, { malloc_trim: { arguments: ['u64'], return: 'i32' } });
    return () => void functions.malloc_trim(0n);
  } catch {
    return undefined;
  }
}

/** Node's warning about an experimental feature would be the only line of the log that is not JSON. */
function withoutWarning<T>(action: () => T): T {
  const emitWarning = process.emitWarning.bind(process);
  process.emitWarning = () => undefined;
  try {
    return action();
  } finally {
    process.emitWarning = emitWarning;
  }
}
