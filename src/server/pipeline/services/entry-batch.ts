import { BytePool } from '../../../common/byte-pool.ts';
import { JuteWriter } from '../../../protocol/jute-writer.ts';
import { beginProposal, endProposal, ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import { writeTxn, writeTxnHeader } from '../../../protocol/transaction-codec.ts';
import type { Txn, TxnHeader } from '../../../protocol/transactions.ts';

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
    const batch = new ProposalBatch(this.#pool.copy(this.#writer.view()), this.#length);
    this.#writer.recycle();
    this.#length = 0;
    return batch;
  }
}
