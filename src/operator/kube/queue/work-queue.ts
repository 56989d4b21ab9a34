/** Delay after the first failure of a key, in milliseconds. It doubles with each further failure. */
const RETRY_BASE_DELAY_MS = 100;

/** Longest delay after a failure, in milliseconds. */
const RETRY_MAX_DELAY_MS = 15_000;

type Cause = 'changed' | 'due';

/** After this many keys that have changed, one that is only due gets a turn. */
const CHANGED_IN_A_ROW_MAX = 3;

/**
 * A queue of the keys of objects that have to be reconciled, with the guarantees of client-go's `workqueue`: a key is
 * in the queue at most once, and only one worker processes it at a time. If it is added while a worker processes it, it
 * is queued again afterwards. Keys that failed return with exponential backoff. Keys whose objects have changed go
 * before those that are only due, of which there may be hundreds.
 *
 * @see https://pkg.go.dev/k8s.io/client-go/util/workqueue
 */
export class WorkQueue {
  readonly #ready = { changed: new Set<string>(), due: new Set<string>() };
  /** Keys in `#ready`, and keys added while a worker processes them. */
  readonly #pending = new Map<string, Cause>();
  readonly #processing = new Set<string>();
  readonly #timers = new Map<string, { readonly dueAtMs: number; readonly timer: NodeJS.Timeout }>();
  readonly #failures = new Map<string, number>();
  readonly #waiters: ((key: string | undefined) => void)[] = [];
  #changedInARow = 0;
  #closed = false;

  /** The number of keys that wait for a worker. */
  get depth(): number {
    return this.#ready.changed.size + this.#ready.due.size;
  }

  /** Adds a key unless it is already queued. */
  add(key: string, cause: Cause = 'changed'): void {
    const known = this.#pending.get(key);
    if (this.#closed || known === 'changed' || known === cause) return;
    this.#pending.set(key, cause);
    this.#ready.due.delete(key);
    if (!this.#processing.has(key)) this.#enqueue(key, cause);
  }

  /** Adds a key after a delay, in milliseconds. If several delays are pending for a key, the earliest applies. */
  addAfter(key: string, delayMs: number): void {
    if (this.#closed) return;
    if (delayMs <= 0) {
      this.add(key);
      return;
    }
    const dueAtMs = performance.now() + delayMs;
    const pending = this.#timers.get(key);
    if (pending !== undefined && pending.dueAtMs <= dueAtMs) return;
    clearTimeout(pending?.timer);
    const timer = setTimeout(() => {
      this.#timers.delete(key);
      this.add(key, 'due');
    }, delayMs);
    this.#timers.set(key, { dueAtMs, timer });
  }

  /**
   * Adds a key again after a delay that doubles with every failure in a row.
   *
   * @param minDelayMs the shortest delay allowed, in milliseconds, for example from a Retry-After header
   * @returns the delay, in milliseconds
   */
  retry(key: string, minDelayMs = 0): number {
    const failures = this.#failures.get(key) ?? 0;
    this.#failures.set(key, failures + 1);
    const backoffMs = Math.min(RETRY_BASE_DELAY_MS * 2 ** failures, RETRY_MAX_DELAY_MS) * (0.75 + Math.random() / 4);
    const delayMs = Math.max(backoffMs, minDelayMs);
    this.addAfter(key, delayMs);
    return delayMs;
  }

  /** Resets the backoff of a key; to be called after a success. */
  resetFailures(key: string): void {
    this.#failures.delete(key);
  }

  /**
   * Waits for the next key. The worker must call {@link WorkQueue.done} afterwards. Undefined if the queue is closed.
   */
  async take(): Promise<string | undefined> {
    const key = this.#shift();
    if (key !== undefined) return this.#start(key);
    if (this.#closed) return undefined;
    const { promise, resolve } = Promise.withResolvers<string | undefined>();
    this.#waiters.push(resolve);
    return await promise;
  }

  /** Marks a key as processed, so that it can be taken again. */
  done(key: string): void {
    this.#processing.delete(key);
    const cause = this.#pending.get(key);
    if (cause !== undefined) this.#enqueue(key, cause);
  }

  /** Ends the queue: waiting workers receive undefined, and no key is accepted any more. */
  close(): void {
    this.#closed = true;
    for (const { timer } of this.#timers.values()) clearTimeout(timer);
    this.#timers.clear();
    for (const keys of Object.values(this.#ready)) keys.clear();
    for (const waiter of this.#waiters.splice(0)) waiter(undefined);
  }

  #shift(): string | undefined {
    const { changed, due } = this.#ready;
    const isTurnOfDue = due.size > 0 && (changed.size === 0 || this.#changedInARow >= CHANGED_IN_A_ROW_MAX);
    this.#changedInARow = isTurnOfDue ? 0 : this.#changedInARow + 1;
    const keys = isTurnOfDue ? due : changed;
    const [key] = keys;
    if (key !== undefined) keys.delete(key);
    return key;
  }

  #enqueue(key: string, cause: Cause): void {
    if (this.#closed) return;
    const waiter = this.#waiters.shift();
    if (waiter === undefined) this.#ready[cause].add(key);
    else waiter(this.#start(key));
  }

  #start(key: string): string {
    this.#pending.delete(key);
    this.#processing.add(key);
    return key;
  }
}
