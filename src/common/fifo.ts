const COMPACTED_ITEMS_MIN = 1024;

/**
 * A first-in, first-out queue. It stores items in an array that is compacted occasionally, so that pushing allocates no
 * object.
 */
export class Fifo<T> {
  #items: (T | undefined)[] = [];
  #head = 0;
  #tail = 0;

  get length(): number {
    return this.#tail - this.#head;
  }

  push(item: T): void {
    this.#items[this.#tail++] = item;
  }

  peek(): T | undefined {
    return this.#head < this.#tail ? this.#items[this.#head] : undefined;
  }

  shift(): T | undefined {
    if (this.#head === this.#tail) return undefined;
    const item = this.#items[this.#head];
    this.#items[this.#head++] = undefined;
    if (this.#head === this.#tail) {
      // A short array is kept: setting its length would free its memory, and the next push would allocate it again.
      if (this.#tail > COMPACTED_ITEMS_MIN) this.#items = [];
      this.#head = 0;
      this.#tail = 0;
    } else if (this.#head >= COMPACTED_ITEMS_MIN && this.#head * 2 >= this.#tail) {
      this.#items = this.toArray();
      this.#tail -= this.#head;
      this.#head = 0;
    }
    return item;
  }

  /** Removes and returns the newest item, if it meets the condition. */
  popIf(condition: (item: T) => boolean): T | undefined {
    const item = this.#head < this.#tail ? this.#items[this.#tail - 1] : undefined;
    if (item === undefined || !condition(item)) return undefined;
    this.#items[--this.#tail] = undefined;
    return item;
  }

  /** The items, oldest first. */
  toArray(): T[] {
    return this.#items.slice(this.#head, this.#tail) as T[];
  }

  clear(): void {
    this.#items = [];
    this.#head = 0;
    this.#tail = 0;
  }
}
