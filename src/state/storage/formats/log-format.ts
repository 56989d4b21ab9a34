import { EPOCH_MAX, counterOf, epochOf, type Zxid } from '../../../common/zxid.ts';
import { OpCode } from '../../../protocol/opcodes.ts';
import type { LogEntry } from '../../../protocol/transactions.ts';
import { adler32, adler32At, type Checksum } from './adler32.ts';

/*
 * The format of a transaction log file, as in ZooKeeper's FileTxnLog:
 *
 *   header   "ZKLG", int version 2, long database id
 *   record   long Adler-32 of the entry, int its length, the entry (TxnHeader, transaction, digest), 0x42
 *   zeros    preallocated space; a record of length zero is the end of the log
 *
 * This server also writes a commit mark into the zeros after the last record. ZooKeeper does not read it, and the next batch overwrites
 * it. After a crash it distinguishes corrupt entries that were durable, which stop the server, from a torn batch that was never durable,
 * which can be truncated.
 */

const UINT32 = 0x1_0000_0000;
const LOG_MAGIC = 0x5a4b4c47;
const LOG_VERSION = 2;
/** The database id in logs of this server, "zabk": such a log has commit marks. ZooKeeper writes 0, and ignores the field. */
const ZABKEEPER_DATABASE_ID = 0x7a61626b;
// "ZABKMARK"
const MARK_MAGIC_HIGH = 0x5a41424b;
const MARK_MAGIC_LOW = 0x4d41524b;

/** Size of the file header. */
export const LOG_HEADER_BYTES = 16;
/** Size of a record's checksum and length. */
export const RECORD_PREFIX_BYTES = 12;
/** How much longer a record is than its entry. */
export const RECORD_OVERHEAD_BYTES = RECORD_PREFIX_BYTES + 1;
/** Size of the smallest entry, which consists of a TxnHeader. */
export const RECORD_BYTES_MIN = 32;
/** Zeros before a commit mark, which end the log for every reader. */
const MARK_ZEROS_BYTES = 16;
/** Size of a commit mark, with the zeros before it. */
export const MARK_BYTES = 48;
const RECORD_END = 0x42;
const ZXID_OFFSET = 12;
const TYPE_OFFSET = 28;

/** The server that created a log file: this one or Apache ZooKeeper. */
export type LogWriter = 'zabkeeper' | 'apache';

/** The file offsets of the last batch. Everything before `start` was durable when the batch was written. */
export interface CommitMark {
  readonly start: number;
  readonly end: number;
}

/** Encodes the header of a new log file. */
export function encodeLogHeader(): Uint8Array {
  const bytes = new Uint8Array(LOG_HEADER_BYTES);
  const view = viewOf(bytes);
  view.setUint32(0, LOG_MAGIC);
  view.setUint32(4, LOG_VERSION);
  view.setUint32(12, ZABKEEPER_DATABASE_ID);
  return bytes;
}

/** Decodes a file header. Returns undefined if it is incomplete or invalid. */
export function decodeLogHeader(bytes: Uint8Array): LogWriter | undefined {
  if (bytes.length < LOG_HEADER_BYTES) return undefined;
  const view = viewOf(bytes);
  if (view.getUint32(0) !== LOG_MAGIC || view.getUint32(4) !== LOG_VERSION) return undefined;
  return view.getUint32(8) === 0 && view.getUint32(12) === ZABKEEPER_DATABASE_ID ? 'zabkeeper' : 'apache';
}

/**
 * True if these bytes, the first of a log file, are what a crash can leave of a header: some of its bytes are missing or zero. Such a file
 * has no entries, because the header is written first.
 */
export function isTornLogHeader(bytes: Uint8Array): boolean {
  const header = encodeLogHeader();
  return decodeLogHeader(bytes) === undefined && bytes.every((byte, at) => byte === 0 || byte === header[at]);
}

/**
 * Writes the record of an entry into `target` at `offset`.
 * @param view A view of `target`.
 * @returns the offset after the record.
 */
export function encodeRecord(
  target: Uint8Array,
  view: DataView,
  offset: number,
  entry: Uint8Array,
  checksum: Checksum = adler32At,
): number {
  const start = offset + RECORD_PREFIX_BYTES;
  const end = start + entry.length;
  target.set(entry, start);
  view.setUint32(offset, 0);
  view.setUint32(offset + 4, checksum(view, start, end));
  view.setUint32(offset + 8, entry.length);
  target[end] = RECORD_END;
  return end + 1;
}

/** Decodes the first 12 bytes of a record: checksum and length of the entry. Returns undefined if no record can begin there. */
export function decodeRecordPrefix(view: DataView, offset: number): { checksum: number; length: number } | undefined {
  const length = view.getUint32(offset + 8);
  if (view.getUint32(offset) !== 0 || length < RECORD_BYTES_MIN) return undefined;
  return { checksum: view.getUint32(offset + 4), length };
}

/** Reads the zxid from the TxnHeader of the entry at `offset`. Returns undefined if it is out of range. */
export function zxidOfEntry(view: DataView, offset: number): Zxid | undefined {
  const epoch = view.getUint32(offset + ZXID_OFFSET);
  return epoch <= EPOCH_MAX ? epoch * UINT32 + view.getUint32(offset + ZXID_OFFSET + 4) : undefined;
}

/** True for the entry of a failed request, which changes nothing. */
export function isErrorEntry({ bytes }: LogEntry): boolean {
  return viewOf(bytes).getInt32(TYPE_OFFSET) === OpCode.error;
}

/** Checks the last byte and the checksum of a record. `body` is the record without its prefix. */
export function isValidRecord(body: Uint8Array, checksum: number): boolean {
  return body.at(-1) === RECORD_END && adler32(body.subarray(0, -1)) === checksum;
}

/** Writes a commit mark and the zeros before it into `target` at `offset`: {@link MARK_BYTES} in total. */
export function encodeMark(target: Uint8Array, view: DataView, offset: number, mark: CommitMark): void {
  target.fill(0, offset, offset + MARK_BYTES);
  const at = offset + MARK_ZEROS_BYTES;
  view.setUint32(at, MARK_MAGIC_HIGH);
  view.setUint32(at + 4, MARK_MAGIC_LOW);
  setUint64(view, at + 8, mark.start);
  setUint64(view, at + 16, mark.end);
  view.setUint32(at + 24, adler32At(view, at, at + 24));
}

/** Size of a commit mark without the zeros before it. */
export const MARK_BODY_BYTES = MARK_BYTES - MARK_ZEROS_BYTES;

/** Decodes the commit mark at `offset`, without zeros before it. Returns undefined if there is no valid one. */
export function decodeMark(bytes: Uint8Array, view: DataView, offset: number): CommitMark | undefined {
  if (view.getUint32(offset) !== MARK_MAGIC_HIGH || view.getUint32(offset + 4) !== MARK_MAGIC_LOW) return undefined;
  if (view.getUint32(offset + 24) !== adler32(bytes.subarray(offset, offset + 24))) return undefined;
  return { start: getUint64(view, offset + 8), end: getUint64(view, offset + 16) };
}

/** The file offset of the commit mark of a batch that ends at `end`, after the zeros. */
export function markBodyOffset(end: number): number {
  return end + MARK_ZEROS_BYTES;
}

/** True if entry `next` may directly follow entry `last` in the log: it has the next counter, or is the first of a later epoch. */
export function followsInLog(last: Zxid, next: Zxid): boolean {
  return next === last + 1 || (counterOf(next) === 1 && epochOf(next) > epochOf(last));
}

/** A DataView of the same bytes. */
export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

function setUint64(view: DataView, offset: number, value: number): void {
  view.setUint32(offset, Math.floor(value / UINT32));
  view.setUint32(offset + 4, value % UINT32);
}

function getUint64(view: DataView, offset: number): number {
  return view.getUint32(offset) * UINT32 + view.getUint32(offset + 4);
}
