import type { BatchDelay } from '../member-config.ts';

export const DEFAULT_BATCH_DELAY: BatchDelay = { outstandingMin: 8, delayMs: 1 };

/** From either size on, the fixed cost of a batch is a small part of the whole. */
const FULL_ENTRIES = 64;
const FULL_BYTES = 64 * 1024;

/**
 * Decides when a batch is proposed. Each one costs every member a sync and several turns of the event loop, as much as twenty writes in it.
 * So while many writes are being committed, the next ones gather, as with Nagle's algorithm. They then leave together with that COMMIT.
 */
export class BatchPacer {
  readonly #delay: BatchDelay;
  /** When the current batch is due at the latest. */
  deadlineMs = 0;

  constructor(delay: BatchDelay) {
    this.#delay = delay;
  }

  /** A batch has got its first entry. */
  begin(nowMs: number): void {
    this.deadlineMs = nowMs + this.#delay.delayMs;
  }

  /** @param outstanding Earlier entries that are proposed and not committed. */
  isDue(batch: { readonly length: number; readonly bytes: number }, outstanding: number, nowMs: number): boolean {
    const isFull = batch.length >= FULL_ENTRIES || batch.bytes >= FULL_BYTES;
    return isFull || outstanding < this.#delay.outstandingMin || nowMs >= this.deadlineMs;
  }
}
