import { assert } from '../../../common/errors.ts';
import { copyBytes } from './copy-bytes.ts';

/** A block in a {@link BlockStore}: a positive number for a slot, a negative one for a large block, 0 for no block. */
export type BlockRef = number;

/** A piece of memory divided into slots of one size. */
interface Chunk {
  readonly bytes: Uint8Array;
  /** Size of the chunk, in units. */
  readonly units: number;
  readonly slotUnits: number;
  /** How many slots are in use. */
  used: number;
  /** The first unit that never belonged to a slot. */
  nextUnused: number;
  /** Head of the list of freed slots, or NO_SLOT. The first two bytes of a freed slot hold the next one. */
  firstFree: number;
  /** Position in the list of chunks with room, or FULL, or EVACUATED. */
  listIndex: number;
}

/** Block sizes are rounded up to units of this many bytes, and slots are addressed by their first unit. */
const UNIT_BYTES = 8;
/** A reference to a slot is `chunk index << CHUNK_SHIFT | unit`. */
const CHUNK_SHIFT = 15;
const CHUNK_UNITS_MAX = 1 << CHUNK_SHIFT;
/** The first chunk of a size class is small, to suit a small tree. Each further one is up to four times as large. */
const CHUNK_UNITS_FIRST = 2 * 1024;
/** A longer block is a "large block" and gets an array of its own. */
const SLOT_BYTES_MAX = 8 * 1024;
const NO_SLOT = 0xffff;
const FULL = -1;
/** The chunk gets no new blocks, because its blocks are moving out. */
const EVACUATED = -2;
/** References to slots must be positive 32-bit integers. This allows 16 GiB of slots, and then only large blocks. */
const CHUNKS_MAX = 2 ** 31 / CHUNK_UNITS_MAX;

/** Released chunks that are kept for reuse. Without them, a block that comes and goes would allocate a chunk each time. */
const SPARE_CHUNKS_MAX = 4;

/** A compaction visits every record, so it waits until this much was freed: a minimum, plus a fraction of all memory. */
const COMPACTION_BYTES_MIN = 1024 * 1024;
const COMPACTION_FRACTION = 1 / 8;

const NO_BYTES = new Uint8Array(0);
const NO_VIEW = new DataView(NO_BYTES.buffer);

/**
 * A slab allocator for the names and the data of znodes. It copies many small blocks into few large arrays, for two
 * reasons: the garbage collector does not have to trace an array per znode, and a few stored bytes do not keep the
 * whole buffer of a request alive.
 *
 * A chunk holds slots of one size class and is released when its last slot is freed. Up to 128 bytes the size classes
 * are the multiples of 8 bytes. Above that there are four for each doubling, so at most a fifth of a slot is wasted.
 * `Compaction` empties the chunks in which only a few blocks remain.
 */
export class BlockStore {
  /** Index 0 is unused, so that no reference to a slot is 0. */
  readonly #chunks: (Chunk | undefined)[] = [undefined];
  /** `bytes` of every chunk: saves reads one indirection. */
  readonly #memory: Uint8Array[] = [NO_BYTES];
  /** The same memory. Creating a view takes longer than reading a small block. */
  readonly #views: DataView[] = [NO_VIEW];
  /** For each size class, the size of its next chunk. */
  readonly #nextChunkUnits: number[] = SIZE_CLASSES.map(() => CHUNK_UNITS_FIRST);
  readonly #freeChunkIndexes: number[] = [];
  /** For each size class, the indexes of its chunks with room. */
  readonly #chunksWithRoom: number[][] = SIZE_CLASSES.map(() => []);
  /** The large blocks. The reference is the negated index. */
  readonly #large: (Uint8Array | undefined)[] = [undefined];
  readonly #freeLargeIndexes: number[] = [];
  /** The memory of released chunks of the largest size. */
  readonly #spares: Uint8Array[] = [];
  #allocatedBytes = 0;
  #releasedBytes = 0;
  /** The size of the slots that were freed since the last {@link BlockStore.beginEvacuation}. */
  #freedBytes = 0;
  #evacuatedIndexes: number[] = [];

  /** The memory of all chunks and large blocks, including free slots. */
  get allocatedBytes(): number {
    return this.#allocatedBytes;
  }

  /** All memory that the store has left to the garbage collector so far. */
  get releasedBytes(): number {
    return this.#releasedBytes;
  }

  /** True if {@link BlockStore.beginEvacuation} is due. */
  get hasFreedMuch(): boolean {
    return this.#freedBytes > this.#compactionBytes;
  }

  /** False if no block is longer than 8 KiB. */
  get hasLargeBlocks(): boolean {
    return this.#large.length - 1 > this.#freeLargeIndexes.length;
  }

  /** How many chunks are allocated. */
  get chunkCount(): number {
    return this.#chunks.length - 1 - this.#freeChunkIndexes.length;
  }

  /** Stores a copy of the bytes. @returns 0 for no bytes. */
  store(source: Uint8Array): BlockRef {
    return this.storeRange(source, 0, source.length);
  }

  /** Stores a copy of `source[start, end)`. @returns 0 for no bytes. */
  storeRange(source: Uint8Array, start: number, end: number): BlockRef {
    const length = end - start;
    if (length === 0) return 0;
    if (length > SLOT_BYTES_MAX) return this.#storeLarge(source.subarray(start, end));
    const sizeClass = sizeClassOf(length);
    const index = this.#chunkWithRoom(sizeClass);
    if (index === -1) return this.#storeLarge(source.subarray(start, end));
    const chunk = this.#chunks[index] as Chunk;
    const unit = this.#allocateSlot(chunk, sizeClass);
    copyBytes(source, start, length, chunk.bytes, unit * UNIT_BYTES);
    return index * CHUNK_UNITS_MAX + unit;
  }

  /** The array that contains the block, at {@link BlockStore.offset}. The store does not know the block's length. */
  memory(ref: BlockRef): Uint8Array {
    return ref >= 0 ? (this.#memory[ref >>> CHUNK_SHIFT] as Uint8Array) : (this.#large[-ref] as Uint8Array);
  }

  /** {@link BlockStore.memory}, for reading several bytes at once. */
  view(ref: BlockRef): DataView {
    return ref >= 0 ? (this.#views[ref >>> CHUNK_SHIFT] as DataView) : new DataView(this.memory(ref).buffer);
  }

  /** Where the block starts in {@link BlockStore.memory}. */
  offset(ref: BlockRef): number {
    return ref > 0 ? (ref & (CHUNK_UNITS_MAX - 1)) * UNIT_BYTES : 0;
  }

  /**
   * Replaces the content of a block in place, if the new content belongs in the same size class or, for a large block,
   * has the same length.
   *
   * @param length The block's current length.
   * @returns false, and changes nothing, if the new content does not.
   */
  overwrite(ref: BlockRef, length: number, source: Uint8Array): boolean {
    if (ref < 0 && source.length === length) {
      this.memory(ref).set(source);
      return true;
    }
    if (ref <= 0 || source.length === 0 || source.length > SLOT_BYTES_MAX) return false;
    if (sizeClassOf(length) !== sizeClassOf(source.length)) return false;
    copyBytes(source, 0, source.length, this.memory(ref), this.offset(ref));
    return true;
  }

  /** The memory that a block takes. */
  sizeOf(ref: BlockRef): number {
    if (ref <= 0) return ref === 0 ? 0 : this.memory(ref).length;
    return (this.#chunks[ref >>> CHUNK_SHIFT] as Chunk).slotUnits * UNIT_BYTES;
  }

  free(ref: BlockRef): void {
    if (ref === 0) return;
    if (ref < 0) {
      this.#allocatedBytes -= this.memory(ref).length;
      this.#releasedBytes += this.memory(ref).length;
      this.#large[-ref] = undefined;
      this.#freeLargeIndexes.push(-ref);
      return;
    }
    this.#freedBytes += this.#freeSlot(ref);
  }

  /**
   * Chooses the emptiest chunks of each size class, as far as its other chunks have room for their blocks. They get no new blocks until
   * {@link BlockStore.endEvacuation}.
   *
   * @returns false, and chooses none, if that would release too little.
   */
  beginEvacuation(): boolean {
    this.#freedBytes = 0;
    const indexes = this.#chunksWithRoom.flatMap((withRoom) => this.#dispensable(withRoom));
    const chunks = indexes.map((index) => this.#chunks[index] as Chunk);
    if (chunks.reduce((sum, { bytes }) => sum + bytes.length, 0) < this.#compactionBytes / 2) return false;
    for (const chunk of chunks) {
      this.#unlist(chunk, SIZE_CLASS_OF_UNITS[chunk.slotUnits] as number);
      chunk.listIndex = EVACUATED;
    }
    this.#evacuatedIndexes = indexes;
    return true;
  }

  /** Whether a block is in a chunk that is evacuated. The reference may be that of a freed block. */
  mustMove(ref: BlockRef): boolean {
    return ref > 0 && this.#chunks[ref >>> CHUNK_SHIFT]?.listIndex === EVACUATED;
  }

  /** Moves a block for which {@link BlockStore.mustMove} is true. @returns its new reference. */
  move(ref: BlockRef, length: number): BlockRef {
    const start = this.offset(ref);
    const moved = this.storeRange(this.memory(ref), start, start + length);
    this.#freeSlot(ref);
    return moved;
  }

  /** Lets the chunks that still have blocks take new ones again. */
  endEvacuation(): void {
    for (const index of this.#evacuatedIndexes.splice(0)) {
      const chunk = this.#chunks[index];
      if (chunk?.listIndex === EVACUATED) this.#list(index, chunk);
    }
  }

  get #compactionBytes(): number {
    return COMPACTION_BYTES_MIN + this.#allocatedBytes * COMPACTION_FRACTION;
  }

  /** Those of a size class's chunks with room whose blocks fit into the others. */
  #dispensable(withRoom: readonly number[]): number[] {
    const chunks = withRoom.map((index) => {
      const { units, slotUnits, used } = this.#chunks[index] as Chunk;
      return { index, used, slots: Math.floor(units / slotUnits) };
    });
    let freeSlots = chunks.reduce((sum, { slots, used }) => sum + slots - used, 0);
    const indexes: number[] = [];
    for (const { index, slots } of chunks.sort((a, b) => a.used / a.slots - b.used / b.slots)) {
      if (slots > freeSlots) continue;
      freeSlots -= slots;
      indexes.push(index);
    }
    return indexes;
  }

  /** @returns the size of the slot. */
  #freeSlot(ref: BlockRef): number {
    const index = ref >>> CHUNK_SHIFT;
    const unit = ref & (CHUNK_UNITS_MAX - 1);
    const chunk = this.#chunks[index] as Chunk;
    chunk.bytes[unit * UNIT_BYTES] = chunk.firstFree >>> 8;
    chunk.bytes[unit * UNIT_BYTES + 1] = chunk.firstFree & 0xff;
    chunk.firstFree = unit;
    chunk.used--;
    if (chunk.used === 0) this.#releaseChunk(index, chunk);
    else if (chunk.listIndex === FULL) this.#list(index, chunk);
    return chunk.slotUnits * UNIT_BYTES;
  }

  #storeLarge(bytes: Uint8Array): BlockRef {
    const index = this.#freeLargeIndexes.pop() ?? this.#large.length;
    // Not `slice`, which does not copy if the bytes are a Buffer of Node.
    this.#large[index] = new Uint8Array(bytes);
    this.#allocatedBytes += bytes.length;
    return -index;
  }

  /** Finds or allocates a chunk. @returns its index, or -1 if there are {@link CHUNKS_MAX} already. */
  #chunkWithRoom(sizeClass: number): number {
    const withRoom = this.#chunksWithRoom[sizeClass] as number[];
    const last = withRoom[withRoom.length - 1];
    if (last !== undefined) return last;
    const index = this.#freeChunkIndexes.pop() ?? this.#chunks.length;
    if (index >= CHUNKS_MAX) return -1;
    const slotUnits = SIZE_CLASSES[sizeClass] as number;
    const units = this.#nextChunkUnits[sizeClass] as number;
    this.#nextChunkUnits[sizeClass] = Math.min(units * 4, CHUNK_UNITS_MAX);
    const bytes = (units === CHUNK_UNITS_MAX ? this.#spares.pop() : undefined) ?? new Uint8Array(units * UNIT_BYTES);
    const chunk = { bytes, units, slotUnits, used: 0, nextUnused: 0, firstFree: NO_SLOT, listIndex: FULL };
    this.#chunks[index] = chunk;
    this.#memory[index] = bytes;
    this.#views[index] = new DataView(bytes.buffer);
    this.#allocatedBytes += bytes.length;
    this.#list(index, chunk);
    return index;
  }

  /** Takes a free slot of a chunk with room. @returns its first unit. */
  #allocateSlot(chunk: Chunk, sizeClass: number): number {
    const { bytes, slotUnits } = chunk;
    let unit = chunk.firstFree;
    if (unit === NO_SLOT) {
      unit = chunk.nextUnused;
      chunk.nextUnused += slotUnits;
      // A typed array silently ignores writes beyond its end: the block would be lost without an error.
      assert(chunk.nextUnused <= chunk.units, 'BlockStore: a slot reaches beyond the end of its chunk');
    } else {
      chunk.firstFree = ((bytes[unit * UNIT_BYTES] as number) << 8) | (bytes[unit * UNIT_BYTES + 1] as number);
    }
    chunk.used++;
    if (chunk.firstFree === NO_SLOT && chunk.nextUnused + slotUnits > chunk.units) this.#unlist(chunk, sizeClass);
    return unit;
  }

  #releaseChunk(index: number, chunk: Chunk): void {
    if (chunk.listIndex >= 0) this.#unlist(chunk, SIZE_CLASS_OF_UNITS[chunk.slotUnits] as number);
    this.#chunks[index] = undefined;
    this.#memory[index] = NO_BYTES;
    this.#views[index] = NO_VIEW;
    this.#allocatedBytes -= chunk.bytes.length;
    this.#freeChunkIndexes.push(index);
    if (chunk.units === CHUNK_UNITS_MAX && this.#spares.length < SPARE_CHUNKS_MAX) this.#spares.push(chunk.bytes);
    else this.#releasedBytes += chunk.bytes.length;
  }

  /** Adds a chunk to the list of those with room. */
  #list(index: number, chunk: Chunk): void {
    const withRoom = this.#chunksWithRoom[SIZE_CLASS_OF_UNITS[chunk.slotUnits] as number] as number[];
    chunk.listIndex = withRoom.length;
    withRoom.push(index);
  }

  /** Removes a chunk from the list of those with room; the last of the list takes its position. */
  #unlist(chunk: Chunk, sizeClass: number): void {
    const withRoom = this.#chunksWithRoom[sizeClass] as number[];
    const last = withRoom.pop() as number;
    if (chunk.listIndex < withRoom.length) {
      withRoom[chunk.listIndex] = last;
      (this.#chunks[last] as Chunk).listIndex = chunk.listIndex;
    }
    chunk.listIndex = FULL;
  }
}

/** For each size class, the size of its slots in units. */
const SIZE_CLASSES: readonly number[] = createSizeClasses();

/** For each number of units, the index of the smallest size class that holds it. */
const SIZE_CLASS_OF_UNITS: Uint8Array = createSizeClassIndex();

function createSizeClasses(): number[] {
  const sizes: number[] = [];
  for (let units = 1; units <= 16; units++) sizes.push(units);
  for (let doubling = 16; doubling < SLOT_BYTES_MAX / UNIT_BYTES; doubling *= 2) {
    for (let quarter = 5; quarter <= 8; quarter++) sizes.push((doubling * quarter) / 4);
  }
  return sizes;
}

function createSizeClassIndex(): Uint8Array {
  const table = new Uint8Array(SLOT_BYTES_MAX / UNIT_BYTES + 1);
  // Each class overwrites the end of the one before. A loop over all entries would start V8's optimizing compiler in an idle server.
  for (const [sizeClass, units] of SIZE_CLASSES.entries()) table.fill(sizeClass + 1, units + 1);
  return table;
}

/** The index of the smallest size class that holds `length` bytes. */
function sizeClassOf(length: number): number {
  return SIZE_CLASS_OF_UNITS[(length + UNIT_BYTES - 1) >>> 3] as number;
}
