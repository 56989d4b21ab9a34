const PAGE_SHIFT = 12;
const PAGE_RECORDS = 1 << PAGE_SHIFT;
const PAGE_MASK = PAGE_RECORDS - 1;
/** The first page starts with room for this many records and doubles, so that a small tree takes little memory. */
const FIRST_PAGE_RECORDS = 32;

const NO_INTS = new Int32Array(0);
const NO_DOUBLES = new Float64Array(0);

/** Which records of a page are in use. */
interface PageUse {
  used: number;
  /** Head of the list of freed records, or 0. They are linked through their first field. */
  firstFree: number;
}

/**
 * A pool of records, each a fixed number of 32-bit fields, stored in a few large typed arrays. A million znodes as
 * JavaScript objects would have to be traced by the garbage collector; here it has nothing to trace.
 *
 * The pool grows by adding pages and never copies a full one, so growing causes no pause. It releases a page whose
 * records are all free. New records go to the first page with room, which lets the last pages drain.
 *
 * Records are numbered from 1, so 0 can stand for "no record". Every field of record 0 reads as 0.
 */
export class RecordPool {
  /** Fields of one record. */
  readonly #length: number;
  readonly #ints: Int32Array[] = [];
  /** The same pages, viewed as 64-bit floats. */
  readonly #doubles: Float64Array[] = [];
  readonly #uses: PageUse[] = [{ used: 1, firstFree: 0 }];
  /** All pages before this one are full. */
  #firstWithRoom = 0;
  /** The page that became empty last. It is kept, or a record that comes and goes would allocate a page each time. */
  #spare = 0;
  #size = 0;

  /** @param length How many fields a record has. Must be even if fields hold a 64-bit float. */
  constructor(length: number) {
    this.#length = length;
    this.#setPage(0, new Int32Array(FIRST_PAGE_RECORDS * length));
  }

  /** How many records are allocated. */
  get size(): number {
    return this.#size;
  }

  /** The memory of all pages, including free records. */
  get allocatedBytes(): number {
    return this.#ints.reduce((sum, page) => sum + page.byteLength, 0);
  }

  /** All records are below this number. */
  get end(): number {
    const lastPage = this.#ints.length - 1;
    return lastPage * PAGE_RECORDS + (this.#ints[lastPage] as Int32Array).length / this.#length;
  }

  /** Whether a record that may be free can be read. If so, all its fields but the first are as they were left. */
  isReadable(record: number): boolean {
    return this.offset(record) < this.ints(record).length;
  }

  // These four call no other method: V8 inlines only so many calls into a function, and callers access many fields.

  int(record: number, field: number): number {
    return (this.#ints[record >>> PAGE_SHIFT] as Int32Array)[(record & PAGE_MASK) * this.#length + field] as number;
  }

  setInt(record: number, field: number, value: number): void {
    (this.#ints[record >>> PAGE_SHIFT] as Int32Array)[(record & PAGE_MASK) * this.#length + field] = value;
  }

  /** A 64-bit float, which takes two fields. @param field The first of the two; must be even. */
  double(record: number, field: number): number {
    const page = this.#doubles[record >>> PAGE_SHIFT] as Float64Array;
    return page[((record & PAGE_MASK) * this.#length + field) >>> 1] as number;
  }

  setDouble(record: number, field: number, value: number): void {
    const page = this.#doubles[record >>> PAGE_SHIFT] as Float64Array;
    page[((record & PAGE_MASK) * this.#length + field) >>> 1] = value;
  }

  /** The page of a record, for code that reads several of its fields. Valid until the next allocation. */
  ints(record: number): Int32Array {
    return this.#ints[record >>> PAGE_SHIFT] as Int32Array;
  }

  /** {@link RecordPool.ints} as 64-bit floats, whose indexes are half as large. */
  doubles(record: number): Float64Array {
    return this.#doubles[record >>> PAGE_SHIFT] as Float64Array;
  }

  /** Where a record starts in {@link RecordPool.ints}. */
  offset(record: number): number {
    return (record & PAGE_MASK) * this.#length;
  }

  /** Allocates a record with every field 0. */
  allocate(): number {
    while (this.#uses[this.#firstWithRoom]?.used === PAGE_RECORDS) this.#firstWithRoom++;
    const page = this.#firstWithRoom;
    const use = (this.#uses[page] ??= { used: 0, firstFree: 0 });
    const index = use.used++;
    this.#size++;
    const freed = use.firstFree;
    if (freed === 0) {
      if (index * this.#length === (this.#ints[page]?.length ?? 0)) this.#grow(page);
      return page * PAGE_RECORDS + index;
    }
    const ints = this.ints(freed);
    const start = this.offset(freed);
    use.firstFree = ints[start] as number;
    for (let at = start; at < start + this.#length; at++) ints[at] = 0;
    return freed;
  }

  /** Frees a record. Its page may be gone afterwards, see {@link RecordPool.isReadable}. */
  free(record: number): void {
    const page = record >>> PAGE_SHIFT;
    const use = this.#uses[page] as PageUse;
    this.setInt(record, 0, use.firstFree);
    use.firstFree = record;
    use.used--;
    this.#size--;
    if (page < this.#firstWithRoom) this.#firstWithRoom = page;
    if (use.used > 0 || page === this.#spare) return;
    if (this.#uses[this.#spare]?.used === 0) this.#release(this.#spare);
    this.#spare = page;
  }

  /** Allocates a copy of a record. */
  duplicate(record: number): number {
    const copy = this.allocate();
    const [source, from] = [this.ints(record), this.offset(record)];
    const [target, to] = [this.ints(copy), this.offset(copy)];
    for (let field = 0; field < this.#length; field++) target[to + field] = source[from + field] as number;
    return copy;
  }

  #grow(page: number): void {
    const before = this.#ints[page] ?? NO_INTS;
    const ints = new Int32Array(page === 0 ? before.length * 2 : PAGE_RECORDS * this.#length);
    ints.set(before);
    this.#setPage(page, ints);
  }

  #release(page: number): void {
    this.#ints[page] = NO_INTS;
    this.#doubles[page] = NO_DOUBLES;
    (this.#uses[page] as PageUse).firstFree = 0;
  }

  #setPage(page: number, ints: Int32Array): void {
    this.#ints[page] = ints;
    this.#doubles[page] = new Float64Array(ints.buffer);
  }
}
