/** An item of an {@link ExpiryQueue}. Only the queue writes these fields. */
export interface Expirable {
  /** When the item expires if it is not touched before. */
  expiresMs: number;
  /** The end of the bucket that contains the item; never later than `expiresMs`. */
  bucketMs: number;
}

/**
 * Items that expire unless they are touched, as in ZooKeeper's ExpiryQueue. Expiry times are rounded up to the end of
 * an interval, and all items of one interval share a bucket. Thousands of sessions therefore need only one timer.
 *
 * Every request touches a session, so a touch only writes a number. The item moves to its new bucket when the old one
 * is due.
 */
export class ExpiryQueue<T extends Expirable> {
  readonly #intervalMs: number;
  readonly #buckets = new Map<number, Set<T>>();
  #size = 0;

  /** @param intervalMs The length of the interval that one bucket covers. ZooKeeper uses tickTime. */
  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
  }

  get size(): number {
    return this.#size;
  }

  add(item: T, nowMs: number, timeoutMs: number): void {
    item.expiresMs = this.#roundUp(nowMs + timeoutMs);
    this.#put(item);
    this.#size++;
  }

  /** Postpones the expiry of an item that is in the queue. */
  touch(item: T, nowMs: number, timeoutMs: number): void {
    item.expiresMs = this.#roundUp(nowMs + timeoutMs);
    if (item.expiresMs < item.bucketMs) {
      this.#take(item);
      this.#put(item);
    }
  }

  remove(item: T): void {
    if (this.#take(item)) this.#size--;
  }

  /** Removes and returns at most `max` expired items. The next call returns the rest. */
  poll(nowMs: number, max: number): T[] {
    const expired: T[] = [];
    for (const [bucketMs, bucket] of this.#buckets) {
      if (bucketMs > nowMs) continue;
      for (const item of bucket) {
        if (item.expiresMs > nowMs) {
          bucket.delete(item);
          this.#put(item);
        } else if (expired.length < max) {
          bucket.delete(item);
          this.#size--;
          expired.push(item);
        } else {
          return expired;
        }
      }
      if (bucket.size === 0) this.#buckets.delete(bucketMs);
    }
    return expired;
  }

  /** When {@link poll} must be called next; Infinity if the queue is empty. */
  nextDeadlineMs(): number {
    let next = Infinity;
    for (const bucketMs of this.#buckets.keys()) next = Math.min(next, bucketMs);
    return next;
  }

  #roundUp(timeMs: number): number {
    return (Math.floor(timeMs / this.#intervalMs) + 1) * this.#intervalMs;
  }

  #put(item: T): void {
    item.bucketMs = item.expiresMs;
    const bucket = this.#buckets.get(item.bucketMs);
    if (bucket === undefined) this.#buckets.set(item.bucketMs, new Set([item]));
    else bucket.add(item);
  }

  #take(item: T): boolean {
    const bucket = this.#buckets.get(item.bucketMs);
    if (bucket === undefined || !bucket.delete(item)) return false;
    if (bucket.size === 0) this.#buckets.delete(item.bucketMs);
    return true;
  }
}
