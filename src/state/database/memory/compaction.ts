import type { BlockStore } from './block-store.ts';

/** Visiting a record takes about as long as moving this many bytes. */
const VISIT_BYTES = 64;

/** The records that refer to the blocks of a store. The store itself does not know who uses a block. */
export interface BlockOwners {
  /** All records are below this number. */
  end(): number;
  /** Calls {@link BlockStore.move} for the blocks that must and may move. The record may be free. Returns their length. */
  moveBlocks(record: number): number;
  /** True while some blocks may not move. */
  hasPinnedBlocks(): boolean;
}

/** Closes the gaps in a {@link BlockStore} in small steps: visits every record once, and moves the blocks out of the emptiest chunks. */
export class Compaction {
  readonly #blocks: BlockStore;
  readonly #owners: BlockOwners;
  /** The next record to visit; 0 between two passes. */
  #next = 0;
  #metPinnedBlocks = false;

  constructor(blocks: BlockStore, owners: BlockOwners) {
    this.#blocks = blocks;
    this.#owners = owners;
  }

  get hasWork(): boolean {
    return this.#next > 0 || this.#blocks.hasFreedMuch || (this.#metPinnedBlocks && !this.#owners.hasPinnedBlocks());
  }

  /** Does about as much work as moving this many bytes. */
  step(bytesMax: number): void {
    if (!this.hasWork) return;
    const owners = this.#owners;
    if (this.#next === 0) {
      this.#metPinnedBlocks = false;
      if (this.#blocks.beginEvacuation()) this.#next = 1;
    }
    this.#metPinnedBlocks ||= owners.hasPinnedBlocks();
    if (this.#next === 0) return;
    const end = owners.end();
    for (let bytes = 0; bytes < bytesMax && this.#next < end;) bytes += VISIT_BYTES + owners.moveBlocks(this.#next++);
    if (this.#next < end) return;
    this.#blocks.endEvacuation();
    this.#next = 0;
  }
}
