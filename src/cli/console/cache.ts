import { setTimeout as delay } from 'node:timers/promises';

const EXTRA_MS_MAX = 60_000;
/** How long a viewer waits for a new value before it gets the previous one. */
const PATIENCE_MS = 400;
/** After a pause of the viewers, the previous value is too old for that. */
const PREVIOUS_MS_MAX = 10_000;
const RETRY_MS = 1000;

export interface CacheOptions<T> {
  readonly keepMs: number;
  /** How much longer a large value is kept. Its duration would be the wrong measure: a fault makes a load slow when viewers need news most. */
  readonly extraMs?: (value: T) => number;
}

/** One value for all viewers, loaded on demand and by one load at a time. */
export class Cached<T> {
  readonly #load: () => Promise<T>;
  readonly #options: CacheOptions<T>;
  #settled: Promise<T> | undefined;
  #loading: Promise<T> | undefined;
  #expiresMs = 0;
  #isPreviousUsable = false;

  constructor(options: CacheOptions<T>, load: () => Promise<T>) {
    this.#options = options;
    this.#load = load;
  }

  get(): Promise<T> {
    const previous = this.#settled;
    const overdueMs = performance.now() - this.#expiresMs;
    if (previous !== undefined && overdueMs < 0) return previous;
    if (this.#loading === undefined) {
      this.#isPreviousUsable = overdueMs < PREVIOUS_MS_MAX;
      this.#loading = this.#reload();
    }
    if (previous === undefined || !this.#isPreviousUsable) return this.#loading;
    return Promise.race([this.#loading, delay(PATIENCE_MS).then(() => previous)]);
  }

  #reload(): Promise<T> {
    const { keepMs, extraMs } = this.#options;
    const loading = this.#load();
    const keep = (durationMs: number): void => {
      this.#settled = loading;
      this.#loading = undefined;
      this.#expiresMs = performance.now() + durationMs;
    };
    loading.then(
      (value) => keep(keepMs + Math.min(EXTRA_MS_MAX, extraMs?.(value) ?? 0)),
      () => keep(Math.min(keepMs, RETRY_MS)),
    );
    return loading;
  }
}

/** A {@link Cached} for each of the most recently used keys. */
export class CachedByKey<T> {
  readonly #entries = new Map<string, Cached<T>>();
  readonly #options: CacheOptions<T> & { readonly keysMax: number };

  constructor(options: CacheOptions<T> & { readonly keysMax: number }) {
    this.#options = options;
  }

  /** @param load Must depend only on the key. */
  get(key: string, load: () => Promise<T>): Promise<T> {
    const entry = this.#entries.get(key) ?? new Cached(this.#options, load);
    this.#entries.delete(key);
    this.#entries.set(key, entry);
    const [oldest = key] = this.#entries.keys();
    if (this.#entries.size > this.#options.keysMax) this.#entries.delete(oldest);
    return entry.get();
  }
}

/** A value for which no viewer waits: `get` returns the last one, and starts a load if that is due. */
export class Refreshed<T> {
  last: T;
  /** Of the last load, if it has failed. */
  error: unknown;
  readonly #cached: Cached<number>;

  constructor(first: T, keepMs: number, load: () => Promise<T>) {
    this.last = first;
    this.#cached = new Cached({ keepMs, extraMs: (durationMs) => 5 * durationMs }, async () => {
      const startedMs = performance.now();
      try {
        this.last = await load();
        this.error = undefined;
      } catch (error) {
        this.error = error;
        return 0;
      }
      return performance.now() - startedMs;
    });
  }

  get(): T {
    void this.#cached.get();
    return this.last;
  }
}
