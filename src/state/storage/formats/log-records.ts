import type { ChangeCursor } from '../../../common/change-stream.ts';
import type { Zxid } from '../../../common/zxid.ts';
import type { LogEntry } from '../../../protocol/transactions.ts';
import {
  RECORD_OVERHEAD_BYTES,
  RECORD_PREFIX_BYTES,
  decodeRecordPrefix,
  followsInLog,
  isValidRecord,
  viewOf,
  zxidOfEntry,
} from './log-format.ts';

// Log records outside a log file: the stream of committed transactions and the archive carry them unchanged.

/** The offset of `time` in a TxnHeader. */
const TIME_OFFSET = 20;

/** Walks over the records in a buffer. It reads only their prefixes and headers, and creates no objects for them. */
export class RecordWalker {
  zxid: Zxid = 0;
  checksum = 0;
  /** The offsets of the current record. */
  start = 0;
  end = 0;
  /** After the last record: the length of the record that the end of the buffer cuts off, or 0 if what follows is no record. */
  cutBytes = 0;
  readonly #bytes: Uint8Array;
  readonly #view: DataView;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = viewOf(bytes);
  }

  /** Moves to the next record. Returns false, and stays at the current one, if no complete record follows. */
  next(): boolean {
    const start = this.end;
    const left = this.#bytes.length - start;
    if (left < RECORD_PREFIX_BYTES) return this.#stop(RECORD_PREFIX_BYTES);
    const prefix = decodeRecordPrefix(this.#view, start);
    if (prefix === undefined) return this.#stop(0);
    const length = prefix.length + RECORD_OVERHEAD_BYTES;
    if (length > left) return this.#stop(length);
    const zxid = zxidOfEntry(this.#view, start + RECORD_PREFIX_BYTES);
    if (zxid === undefined) return this.#stop(0);
    this.zxid = zxid;
    this.checksum = prefix.checksum;
    this.start = start;
    this.end = start + length;
    return true;
  }

  /** When the leader proposed the transaction, by its clock. */
  get timeMs(): number {
    const at = this.start + RECORD_PREFIX_BYTES + TIME_OFFSET;
    return this.#view.getInt32(at) * 2 ** 32 + this.#view.getUint32(at + 4);
  }

  /** Its bytes are a view of the buffer. */
  get entry(): LogEntry {
    return { zxid: this.zxid, bytes: this.#bytes.subarray(this.start + RECORD_PREFIX_BYTES, this.end - 1) };
  }

  get hasValidChecksum(): boolean {
    return isValidRecord(this.#bytes.subarray(this.start + RECORD_PREFIX_BYTES, this.end), this.checksum);
  }

  #stop(cutBytes: number): false {
    this.cutBytes = cutBytes;
    return false;
  }
}

/** The entries with `after < zxid <= through`, as views of the records. */
export function entriesOf(records: readonly Uint8Array[], after: Zxid = 0, through: Zxid = Infinity): LogEntry[] {
  const entries: LogEntry[] = [];
  for (const part of records) {
    for (const record = new RecordWalker(part); record.next() && record.zxid <= through;) {
      if (record.zxid > after) entries.push(record.entry);
    }
  }
  return entries;
}

/**
 * Whether the buffers consist of undamaged records that lead from one position to the other without a hole.
 * @param trustedSinceMs The checksums of transactions from this time on are not verified.
 */
export function areIntactRecords(
  records: readonly Uint8Array[],
  after: Zxid,
  last: ChangeCursor,
  trustedSinceMs = Infinity,
): boolean {
  let previous = after;
  for (const part of records) {
    const record = new RecordWalker(part);
    for (; record.next(); previous = record.zxid) {
      if (!followsInLog(previous, record.zxid)) return false;
      if (record.timeMs < trustedSinceMs && !record.hasValidChecksum) return false;
    }
    if (record.end !== part.length) return false;
  }
  return previous === last.zxid;
}
