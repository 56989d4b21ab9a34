import { PagedInts } from './paged-ints.ts';

/**
 * A pool of records, each a fixed number of 32-bit fields, stored in a few large typed arrays. A million znodes as
 * JavaScript objects would have to be traced by the garbage collector; here it has nothing to trace.
 *
 * Records are numbered from 1, so 0 can stand for "no record". Free records form a linked list through their first
 * field.
 */
export class RecordPool {
  readonly #ints: PagedInts = new PagedInts();
  /** Fields of one record. */
  readonly #length: number;
  /** Records from this one on were never allocated. */
  #nextUnused = 1;
  /** Head of the list of free records, or 0. */
  #firstFree = 0;
  #size = 0;

  /**
   * @param length How many fields a record has. {@link RecordPool.duplicate} and the fields that hold a 64-bit float
   * need a power of 2.
   */
  constructor(length: number) {
    this.#length = length;
  }

  /** How many records are allocated. */
  get size(): number {
    return this.#size;
  }

  /** All records are below this number. */
  get end(): number {
    return this.#nextUnused;
  }

  int(record: number, field: number): number {
    return this.#ints.get(record * this.#length + field);
  }

  setInt(record: number, field: number, value: number): void {
    this.#ints.set(record * this.#length + field, value);
  }

  /** A 64-bit float, which takes two fields. @param field The first of the two; must be even. */
  double(record: number, field: number): number {
    return this.#ints.getDouble(record * this.#length + field);
  }

  setDouble(record: number, field: number, value: number): void {
    this.#ints.setDouble(record * this.#length + field, value);
  }

  /** Allocates a record with every field 0. */
  allocate(): number {
    this.#size++;
    const record = this.#firstFree;
    if (record === 0) {
      this.#ints.grow((this.#nextUnused + 1) * this.#length);
      return this.#nextUnused++;
    }
    this.#firstFree = this.int(record, 0);
    for (let field = 0; field < this.#length; field++) this.setInt(record, field, 0);
    return record;
  }

  free(record: number): void {
    this.#size--;
    this.setInt(record, 0, this.#firstFree);
    this.#firstFree = record;
  }

  /** Allocates a copy of a record. */
  duplicate(record: number): number {
    const copy = this.allocate();
    this.#ints.copy(record * this.#length, copy * this.#length, this.#length);
    return copy;
  }
}
