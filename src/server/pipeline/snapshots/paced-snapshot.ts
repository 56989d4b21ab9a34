import type { Zxid } from '../../../common/zxid.ts';
import type { DatabaseSnapshot } from '../../../state/database/types.ts';

/** A chunk has this many times the memory that the snapshot has begun to keep since the previous one. */
const CHUNK_BYTES_PER_RETAINED_BYTE = 4;

/** About 20 ms of work. */
const CHUNK_BYTES_MAX = 4 * 1024 * 1024;

/**
 * Lengthens the chunks of a snapshot while much of the tree changes. Its readers take one chunk in each turn, and the turns of a busy member are
 * long. With short chunks, the snapshot would stay open until it keeps the old content of the whole tree.
 *
 * Once closed, it has no reference to the tree. Its reader can outlast the tree by a whole reload.
 */
export function paced(source: DatabaseSnapshot): DatabaseSnapshot {
  return new PacedSnapshot(source);
}

class PacedSnapshot implements DatabaseSnapshot {
  readonly zxid: Zxid;
  #source: DatabaseSnapshot | undefined;
  #previousBytes = 0;

  constructor(source: DatabaseSnapshot) {
    this.zxid = source.zxid;
    this.#source = source;
  }

  get bodyBytes(): number {
    return this.#source?.bodyBytes ?? 0;
  }

  get retainedBytes(): number {
    return this.#source?.retainedBytes ?? 0;
  }

  next(maxBytes: number, buffer?: Uint8Array): Uint8Array | undefined {
    const { retainedBytes } = this;
    const dueBytes = Math.min((retainedBytes - this.#previousBytes) * CHUNK_BYTES_PER_RETAINED_BYTE, CHUNK_BYTES_MAX);
    this.#previousBytes = retainedBytes;
    return dueBytes > maxBytes ? this.#source?.next(dueBytes) : this.#source?.next(maxBytes, buffer);
  }

  digest(): bigint | undefined {
    return this.#source?.digest();
  }

  close(): void {
    this.#source?.close();
    this.#source = undefined;
  }
}
