import { BytePool } from '../../../common/byte-pool.ts';
import type { Zxid } from '../../../common/zxid.ts';
import { JuteWriter } from '../../protocol/jute-writer.ts';
import { writeTxn, writeTxnHeader } from '../../protocol/transaction-codec.ts';
import type { LogEntry, Txn, TxnHeader } from '../../protocol/transactions.ts';

/**
 * A larger batch takes over the writer's memory instead of being copied, so that the writer does not keep that much
 * memory.
 */
const COPIED_BYTES_MAX = 1 << 20;

/**
 * The log entries that are prepared and not proposed yet. They share their memory, which the committed log releases at about the same time anyway.
 */
export class EntryBatch {
  readonly #writer = new JuteWriter(64 * 1024);
  readonly #pool = new BytePool();
  #zxids: Zxid[] = [];
  #ends: number[] = [];

  get length(): number {
    return this.#zxids.length;
  }

  get bytes(): number {
    return this.#writer.length;
  }

  add(header: TxnHeader, txn: Txn): void {
    writeTxnHeader(this.#writer, header);
    writeTxn(this.#writer, txn);
    this.#zxids.push(header.zxid);
    this.#ends.push(this.#writer.length);
  }

  /** Returns the added entries in order, and empties the batch. */
  take(): LogEntry[] {
    const bytes = this.bytes > COPIED_BYTES_MAX ? this.#writer.take() : this.#pool.copy(this.#writer.view());
    this.#writer.reset();
    let start = 0;
    const entries = this.#zxids.map((zxid, i) => {
      const end = this.#ends[i] ?? start;
      const entry = { zxid, bytes: bytes.subarray(start, end) };
      start = end;
      return entry;
    });
    this.#zxids = [];
    this.#ends = [];
    return entries;
  }
}
