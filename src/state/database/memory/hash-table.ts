import { PagedInts } from './paged-ints.ts';
import type { RecordPool } from './record-pool.ts';

/*
 * A bucket is 16 integers, one cache line:
 *
 *   0 to 6    the hashes of up to seven records
 *   7         the first overflow record, or 0; overflow records found no free slot and form a linked list
 *   8 to 14   the ids of the seven records, 0 where the slot is free
 */
const SLOTS = 7;
const OVERFLOW = 7;
const IDS = 8;
const BUCKET_SHIFT = 4;
const BUCKET_INTS = 1 << BUCKET_SHIFT;

const INITIAL_BUCKETS = 16;
/** The table grows above the first average and shrinks below the second. */
const RECORDS_PER_BUCKET_MAX = 4;
const RECORDS_PER_BUCKET_MIN = 2;

/**
 * A hash table of the records of a {@link RecordPool}. It finds records by hash; the caller compares the keys:
 *
 *     for (let id = table.first(hash); id !== 0; id = table.next()) {
 *       if (hasKey(id, key)) return id;
 *     }
 *
 * It uses linear hashing (W. Litwin, 1980): the table splits or merges one bucket at a time, so no change rehashes
 * the whole table. The layout minimizes cache misses, which dominate in a large table. A search without a result reads
 * one cache line, and splitting a bucket without overflow reads no record.
 */
export class HashTable {
  readonly #buckets = new PagedInts();
  readonly #records: RecordPool;
  readonly #hashField: number;
  readonly #nextField: number;
  #size = 0;
  /** The bucket of a hash is `hash & #mask` or, if that bucket is below `#splitPointer`, `hash & (#mask * 2 + 1)`. */
  #mask = INITIAL_BUCKETS - 1;
  /** The next bucket to split. */
  #splitPointer = 0;
  // The state of the search started by `first`. An iterator object would cost an allocation per lookup.
  #searchHash = 0;
  #searchBase = 0;
  /** The next slot to read; `SLOTS + 1` once the search is in the overflow list. */
  #searchSlot = 0;
  #searchOverflow = 0;

  /**
   * @param hashField The field in which the table keeps a record's hash.
   * @param nextField The field in which it links overflow records.
   */
  constructor(records: RecordPool, hashField: number, nextField: number) {
    this.#records = records;
    this.#hashField = hashField;
    this.#nextField = nextField;
    this.#buckets.grow(INITIAL_BUCKETS * BUCKET_INTS);
  }

  get size(): number {
    return this.#size;
  }

  get bucketCount(): number {
    return this.#mask + 1 + this.#splitPointer;
  }

  /** Starts a search. @returns the first record with this hash, or 0. */
  first(hash: number): number {
    this.#searchHash = hash;
    this.#searchBase = this.#baseOf(hash);
    this.#searchSlot = 0;
    return this.next();
  }

  /**
   * Continues the search started by {@link HashTable.first}. Adding, removing or another search invalidates it.
   *
   * @returns the next record with the same hash, or 0.
   */
  next(): number {
    const hash = this.#searchHash;
    const page = this.#buckets.page(this.#searchBase);
    const base = this.#buckets.offsetInPage(this.#searchBase);
    for (let slot = this.#searchSlot; slot < SLOTS; slot++) {
      if (page[base + slot] !== hash) continue;
      const id = page[base + IDS + slot] as number;
      if (id === 0) continue;
      this.#searchSlot = slot + 1;
      return id;
    }
    let id = this.#searchSlot > SLOTS ? this.#nextOf(this.#searchOverflow) : (page[base + OVERFLOW] as number);
    while (id !== 0 && this.#hashOf(id) !== hash) id = this.#nextOf(id);
    this.#searchSlot = SLOTS + 1;
    this.#searchOverflow = id;
    return id;
  }

  /** Adds a record, which must not be in the table. */
  add(id: number, hash: number): void {
    this.#records.setInt(id, this.#hashField, hash);
    this.#put(this.#baseOf(hash), id, hash);
    this.#size++;
    if (this.#size > this.bucketCount * RECORDS_PER_BUCKET_MAX) this.#splitNextBucket();
  }

  /** Removes a record, which must be in the table. */
  remove(id: number): void {
    this.#take(id);
    this.#size--;
    const { bucketCount } = this;
    if (bucketCount > INITIAL_BUCKETS && this.#size < bucketCount * RECORDS_PER_BUCKET_MIN) this.#mergeLastBucket();
  }

  #take(id: number): void {
    const buckets = this.#buckets;
    const base = this.#baseOf(this.#hashOf(id));
    const overflow = buckets.get(base + OVERFLOW);
    for (let slot = 0; slot < SLOTS; slot++) {
      if (buckets.get(base + IDS + slot) !== id) continue;
      // The first overflow record, if there is one, moves into the free slot.
      buckets.set(base + IDS + slot, overflow);
      if (overflow !== 0) {
        buckets.set(base + slot, this.#hashOf(overflow));
        buckets.set(base + OVERFLOW, this.#nextOf(overflow));
      }
      return;
    }
    if (overflow === id) {
      buckets.set(base + OVERFLOW, this.#nextOf(id));
      return;
    }
    let previous = overflow;
    while (this.#nextOf(previous) !== id) previous = this.#nextOf(previous);
    this.#records.setInt(previous, this.#nextField, this.#nextOf(id));
  }

  #put(bucketStart: number, id: number, hash: number): void {
    const page = this.#buckets.page(bucketStart);
    const base = this.#buckets.offsetInPage(bucketStart);
    for (let slot = 0; slot < SLOTS; slot++) {
      if (page[base + IDS + slot] !== 0) continue;
      page[base + slot] = hash;
      page[base + IDS + slot] = id;
      return;
    }
    this.#records.setInt(id, this.#nextField, page[base + OVERFLOW] as number);
    page[base + OVERFLOW] = id;
  }

  /** Moves the records of the bucket at `#splitPointer` whose hash has the next bit set into a new bucket. */
  #splitNextBucket(): void {
    const buckets = this.#buckets;
    const bit = this.#mask + 1;
    const from = this.#splitPointer << BUCKET_SHIFT;
    const to = (bit + this.#splitPointer) << BUCKET_SHIFT;
    buckets.grow(to + BUCKET_INTS);
    for (let slot = 0; slot < SLOTS; slot++) {
      const id = buckets.get(from + IDS + slot);
      const hash = buckets.get(from + slot);
      if (id === 0 || (hash & bit) === 0) continue;
      buckets.set(from + IDS + slot, 0);
      this.#put(to, id, hash);
    }
    let id = buckets.get(from + OVERFLOW);
    buckets.set(from + OVERFLOW, 0);
    while (id !== 0) {
      const next = this.#nextOf(id);
      const hash = this.#hashOf(id);
      this.#put((hash & bit) === 0 ? from : to, id, hash);
      id = next;
    }
    this.#splitPointer++;
    if (this.#splitPointer === bit) {
      this.#mask = this.#mask * 2 + 1;
      this.#splitPointer = 0;
    }
  }

  /** Undoes the last split. */
  #mergeLastBucket(): void {
    const buckets = this.#buckets;
    if (this.#splitPointer === 0) {
      this.#mask >>>= 1;
      this.#splitPointer = this.#mask + 1;
    }
    this.#splitPointer--;
    const from = this.bucketCount << BUCKET_SHIFT;
    const to = this.#splitPointer << BUCKET_SHIFT;
    for (let slot = 0; slot < SLOTS; slot++) {
      const id = buckets.get(from + IDS + slot);
      if (id !== 0) this.#put(to, id, buckets.get(from + slot));
      buckets.set(from + IDS + slot, 0);
    }
    for (let id = buckets.get(from + OVERFLOW); id !== 0;) {
      const next = this.#nextOf(id);
      this.#put(to, id, this.#hashOf(id));
      id = next;
    }
    buckets.set(from + OVERFLOW, 0);
    buckets.shrink(from);
  }

  /** The index of the first integer of the bucket for this hash. */
  #baseOf(hash: number): number {
    const bucket = hash & this.#mask;
    return (bucket < this.#splitPointer ? hash & (this.#mask * 2 + 1) : bucket) << BUCKET_SHIFT;
  }

  #hashOf(id: number): number {
    return this.#records.int(id, this.#hashField);
  }

  #nextOf(id: number): number {
    return this.#records.int(id, this.#nextField);
  }
}
