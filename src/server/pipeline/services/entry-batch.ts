import { BytePool } from '../../../common/byte-pool.ts';
import { JuteWriter } from '../../../protocol/jute-writer.ts';
import { beginProposal, endProposal, ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import { writeTxn, writeTxnHeader } from '../../../protocol/transaction-codec.ts';
import type { Txn, TxnHeader } from '../../../protocol/transactions.ts';

/**
 * A larger batch takes over the writer's memory instead of being copied, so that the writer does not keep that much
 * memory.
 */
const COPIED_BYTES_MAX = 1 << 20;

/** Encodes the transactions that are prepared and not proposed yet. */
export class EntryBatch {
  readonly #writer = new JuteWriter(64 * 1024);
  readonly #pool = new BytePool();
  #length = 0;

  get length(): number {
    return this.#length;
  }

  get bytes(): number {
    return this.#writer.length;
  }

  add(header: TxnHeader, txn: Txn): void {
    const mark = beginProposal(this.#writer, header.zxid);
    writeTxnHeader(this.#writer, header);
    writeTxn(this.#writer, txn);
    endProposal(this.#writer, mark);
    this.#length++;
  }

  /** Returns the added entries, of which there must be some, and empties the batch. */
  take(): ProposalBatch {
    const bytes = this.bytes > COPIED_BYTES_MAX ? this.#writer.take() : this.#pool.copy(this.#writer.view());
    const batch = new ProposalBatch(bytes, this.#length);
    this.#writer.reset();
    this.#length = 0;
    return batch;
  }
}
