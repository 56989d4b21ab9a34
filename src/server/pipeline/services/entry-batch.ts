import { BytePool } from '../../../common/byte-pool.ts';
import { JuteWriter } from '../../../protocol/jute-writer.ts';
import { OpCode } from '../../../protocol/opcodes.ts';
import { beginProposal, endProposal, ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import { writeTxn, writeTxnHeader } from '../../../protocol/transaction-codec.ts';
import type { Txn, TxnHeader } from '../../../protocol/transactions.ts';
import type { BatchDelay } from '../member-config.ts';

const DEFAULT_BATCH_DELAY: BatchDelay = { outstandingMin: 8, delayMs: 1 };

/** From either size on, the fixed cost of a batch is a small part of the whole. */
const FULL_ENTRIES = 64;
const FULL_BYTES = 64 * 1024;

/**
 * The transactions that are prepared and not proposed yet. Each batch costs every member a sync and several turns of the event loop, as much as
 * twenty writes in it. So while many writes are being committed, the next ones gather, as with Nagle's algorithm. They then leave with that COMMIT.
 */
export class EntryBatch {
  readonly #writer = new JuteWriter(64 * 1024);
  readonly #pool = new BytePool();
  readonly #delay: BatchDelay;
  #length = 0;
  /** When the batch is due at the latest. */
  deadlineMs = Infinity;

  constructor(delay = DEFAULT_BATCH_DELAY) {
    this.#delay = delay;
  }

  /** @param uncommitted All entries that are prepared and not committed, with those of this batch. */
  isDue(uncommitted: number, nowMs: number): boolean {
    if (this.#length === 0) return false;
    const isFull = this.#length >= FULL_ENTRIES || this.#writer.length >= FULL_BYTES;
    return isFull || uncommitted - this.#length < this.#delay.outstandingMin || nowMs >= this.deadlineMs;
  }

  add(header: TxnHeader, txn: Txn, nowMs: number): void {
    if (this.#length === 0) this.deadlineMs = nowMs + this.#delay.delayMs;
    // `TreeCheck` relies on a reconfiguration being proposed in the step that prepared it.
    if (txn.type === OpCode.reconfig) this.deadlineMs = nowMs;
    const mark = beginProposal(this.#writer, header.zxid);
    writeTxnHeader(this.#writer, header);
    writeTxn(this.#writer, txn);
    endProposal(this.#writer, mark);
    this.#length++;
  }

  /** Returns the added entries, of which there must be some, and empties the batch. */
  take(): ProposalBatch {
    const batch = new ProposalBatch(this.#pool.copy(this.#writer.view()), this.#length);
    this.#writer.recycle();
    this.#length = 0;
    this.deadlineMs = Infinity;
    return batch;
  }
}
