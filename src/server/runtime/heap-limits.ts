import { changeV8Flag } from './v8-flags.ts';

const { getHeapSpaceStatistics } = process.getBuiltinModule('node:v8');

/**
 * The size of each half of the young generation, which V8 would grow to 32 MiB or more. A request lives for milliseconds, so more room
 * saves little work. And dead buffers are freed sooner, so that they cause fewer full collections.
 */
export const SEMI_SPACE_BYTES_MAX = 4 * 1024 * 1024;

/**
 * How far the old generation and its buffers grow between two full collections, instead of up to 300 %. With less, the collections take
 * noticeable CPU from writes.
 */
const HEAP_GROWING_PERCENT = 150;

/**
 * Large values fill that room within milliseconds, because each is a buffer. So the room is doubled while full collections follow each
 * other closely, and until they are rare.
 */
const DOUBLE_BELOW_MS = 500;
const HALVE_ABOVE_MS = 2_000;

/** @param sinceLastMs The time between the last two full collections. */
export function needsDoubleRoom(hasDoubleRoom: boolean, sinceLastMs: number): boolean {
  return sinceLastMs < (hasDoubleRoom ? HALVE_ABOVE_MS : DOUBLE_BELOW_MS);
}

/** Limits the growth of V8's heap. A flag of the user for the same purpose wins. */
export class HeapLimits {
  readonly #limitsSemiSpace: boolean;
  readonly #limitsOldSpace: boolean;
  #growthFactor: number | undefined;
  #hasDoubleRoom = false;
  #lastFullCollectionMs = -Infinity;

  /** @param nodeFlags The flags with which Node was started. */
  constructor(nodeFlags: string) {
    this.#limitsOldSpace = !/--heap[-_]growing[-_]percent/.test(nodeFlags);
    if (this.#limitsOldSpace) changeV8Flag('heap-growing-percent', HEAP_GROWING_PERCENT);
    this.#limitsSemiSpace = !/--(m(in|ax)[-_])?semi[-_]space/.test(nodeFlags);
    // The recovery does not return to the event loop, so nothing could stop the growth during it.
    this.#setGrowthFactor(1);
  }

  /**
   * To be called after a garbage collection, which may have resized the young generation. V8 reads `--max-semi-space-size` only before
   * a program starts, but the factor of growth each time.
   */
  afterCollection(): void {
    // The sizes are powers of 2, and the headers of pages take a little of each.
    this.#setGrowthFactor(semiSpaceBytes() > SEMI_SPACE_BYTES_MAX / 2 ? 1 : 2);
  }

  afterFullCollection(atMs: number): void {
    const isDoubled = needsDoubleRoom(this.#hasDoubleRoom, atMs - this.#lastFullCollectionMs);
    this.#lastFullCollectionMs = atMs;
    if (!this.#limitsOldSpace || isDoubled === this.#hasDoubleRoom) return;
    this.#hasDoubleRoom = isDoubled;
    changeV8Flag('heap-growing-percent', HEAP_GROWING_PERCENT * (isDoubled ? 2 : 1));
  }

  #setGrowthFactor(factor: number): void {
    if (!this.#limitsSemiSpace || factor === this.#growthFactor) return;
    this.#growthFactor = factor;
    changeV8Flag('semi-space-growth-factor', factor);
  }
}

/** How much can be allocated in the young generation between two collections. */
export function semiSpaceBytes(): number {
  const space = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space');
  return space === undefined ? 0 : space.space_used_size + space.space_available_size;
}
