const PAGE_SHIFT = 16;
const PAGE_LENGTH = 1 << PAGE_SHIFT;
const PAGE_MASK = PAGE_LENGTH - 1;
const FIRST_PAGE_LENGTH = 1 << 10;

/**
 * A growable array of 32-bit integers, initially 0. It grows by adding pages and never copies a full one, so growing
 * causes no pause, however large the tree is. The exception is the first page: it starts small and doubles, so that a
 * small tree takes little memory.
 */
export class PagedInts {
  readonly #ints: Int32Array[] = [];

  get(index: number): number {
    return (this.#ints[index >>> PAGE_SHIFT] as Int32Array)[index & PAGE_MASK] as number;
  }

  set(index: number, value: number): void {
    (this.#ints[index >>> PAGE_SHIFT] as Int32Array)[index & PAGE_MASK] = value;
  }

  /**
   * The page that holds the element at `index`, at {@link PagedInts.offsetInPage}. For loops that read several elements
   * of one page.
   */
  page(index: number): Int32Array {
    return this.#ints[index >>> PAGE_SHIFT] as Int32Array;
  }

  offsetInPage(index: number): number {
    return index & PAGE_MASK;
  }

  /** Makes the elements below `length` accessible. */
  grow(length: number): void {
    const first = this.#ints[0];
    if (first === undefined || first.length < Math.min(length, PAGE_LENGTH)) {
      let firstLength = first?.length ?? FIRST_PAGE_LENGTH;
      while (firstLength < Math.min(length, PAGE_LENGTH)) firstLength *= 2;
      const page = new Int32Array(firstLength);
      if (first !== undefined) page.set(first);
      this.#ints[0] = page;
    }
    while (this.#ints.length * PAGE_LENGTH < length) this.#ints.push(new Int32Array(PAGE_LENGTH));
  }

  /** Releases the pages above `length`, but one, which the next growth would need again. */
  shrink(length: number): void {
    while ((this.#ints.length - 2) * PAGE_LENGTH >= length) this.#ints.pop();
  }
}
