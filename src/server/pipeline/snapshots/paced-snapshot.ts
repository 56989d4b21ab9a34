import type { DatabaseSnapshot } from '../../../state/database/types.ts';

/** A chunk has this many times the memory that the snapshot has begun to keep since the previous one. */
const CHUNK_BYTES_PER_RETAINED_BYTE = 4;

/** About 20 ms of work. */
const CHUNK_BYTES_MAX = 4 * 1024 * 1024;

/**
 * Lengthens the chunks of a snapshot while much of the tree changes. Its readers take one chunk in each turn, and the turns of a busy member are
 * long. With short chunks, the snapshot would stay open until it keeps the old content of the whole tree.
 */
export function paced(snapshot: DatabaseSnapshot): DatabaseSnapshot {
  let previousBytes = snapshot.retainedBytes;
  return {
    zxid: snapshot.zxid,
    get bodyBytes() {
      return snapshot.bodyBytes;
    },
    get retainedBytes() {
      return snapshot.retainedBytes;
    },
    next(maxBytes, buffer) {
      const dueBytes = (snapshot.retainedBytes - previousBytes) * CHUNK_BYTES_PER_RETAINED_BYTE;
      previousBytes = snapshot.retainedBytes;
      return dueBytes > maxBytes
        ? snapshot.next(Math.max(maxBytes, Math.min(dueBytes, CHUNK_BYTES_MAX)))
        : snapshot.next(maxBytes, buffer);
    },
    digest: () => snapshot.digest(),
    close: () => snapshot.close(),
  };
}
