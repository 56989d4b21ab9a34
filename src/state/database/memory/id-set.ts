/** A `Set` of this size is rehashed in about two milliseconds, one of a million entries in over fifty. */
const SEGMENT_SIZE_MAX = 1 << 16;

/**
 * A set of record ids that grows and shrinks without a long pause, because it consists of several small sets. Like a
 * `Set`, it iterates in the order of insertion and may be changed meanwhile.
 */
export class IdSet implements Iterable<number> {
  /** Where ids are added. */
  #newest = new Set<number>();
  /** The earlier segments that are not empty, oldest first. Undefined in the many sets that stay small. */
  #older: Set<Set<number>> | undefined;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** @param id Must not be in the set. */
  add(id: number): void {
    if (this.#newest.size === SEGMENT_SIZE_MAX) {
      (this.#older ??= new Set()).add(this.#newest);
      this.#newest = new Set();
    }
    this.#newest.add(id);
    this.#size++;
  }

  /** @returns whether the id was in the set. */
  delete(id: number): boolean {
    if (!this.#newest.delete(id) && !this.#deleteOlder(id)) return false;
    this.#size--;
    return true;
  }

  *[Symbol.iterator](): Generator<number> {
    for (const segment of this.#older ?? []) yield* segment;
    yield* this.#newest;
  }

  #deleteOlder(id: number): boolean {
    for (const segment of this.#older ?? []) {
      if (!segment.delete(id)) continue;
      if (segment.size === 0) this.#older?.delete(segment);
      return true;
    }
    return false;
  }
}
