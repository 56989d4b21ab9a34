import type { Zxid } from '../../common/zxid.ts';
import { resultOf, type DiskWork } from './disk-work.ts';
import {
  LOG_HEADER_BYTES,
  MARK_BODY_BYTES,
  RECORD_BYTES_MIN,
  RECORD_PREFIX_BYTES,
  decodeLogHeader,
  decodeMark,
  decodeRecordPrefix,
  isTornLogHeader,
  isValidRecord,
  markBodyOffset,
  viewOf,
  zxidOfEntry,
  type CommitMark,
  type LogWriter,
} from './formats/log-format.ts';
import { WindowedFile } from './windowed-file.ts';
import type { LogEntry } from '../../protocol/transactions.ts';
import type { AnyReadableDisk } from './types.ts';

/**
 * The maximum size of a batch: the records that one write appends before the next sync. A longer entry is a batch of its own. The limit
 * also bounds the part of the file that a crash can tear.
 */
export const BATCH_BYTES_MAX = 4 * 1024 * 1024;

const TAIL_SCAN_STEP_BYTES = 1024 * 1024;

/** The result of reading one log file. */
export interface LogScan {
  /** Undefined if the file has no valid header. */
  readonly writer: LogWriter | undefined;
  /** The number of valid records that were read. */
  readonly entries: number;
  /** The zxid of the last valid record. */
  readonly lastZxid: Zxid | undefined;
  /** The offset after the last valid record; 0 if the file header is invalid. */
  readonly end: number;
  readonly size: number;
  /**
   * What follows at `end`:
   * - `clean`: zeros or nothing.
   * - `torn`: part of a batch that never became durable. Truncating it loses no durable entry.
   * - `corrupt`: entries that were durable.
   */
  readonly tail: 'clean' | 'torn' | 'corrupt';
}

/** A log entry, and the file offsets of its record. */
export interface ScannedEntry extends LogEntry {
  readonly start: number;
  readonly end: number;
}

/**
 * Reads the records of a log file in order.
 *
 * @param onEntry Receives each entry, and may keep its bytes. If it returns false, the scan ends before this entry and reports a clean
 *   tail.
 */
export function* scanLog(
  disk: AnyReadableDisk,
  name: string,
  onEntry: (entry: ScannedEntry) => boolean | void,
): DiskWork<LogScan> {
  const reader = yield* LogReader.open(disk, name);
  const { writer, size } = reader;
  let entries = 0;
  let lastZxid: Zxid | undefined;
  for (let entry = yield* reader.next(); entry !== undefined; entry = yield* reader.next()) {
    if (onEntry(entry) === false) return { writer, entries, lastZxid, end: entry.start, size, tail: 'clean' };
    entries++;
    lastZxid = entry.zxid;
  }
  return { writer, entries, lastZxid, end: reader.end, size, tail: yield* reader.tail() };
}

/** Reads the records of a log file one at a time. See {@link LogScan} for its properties. */
export class LogReader {
  readonly writer: LogWriter | undefined;
  readonly size: number;
  end: number;
  readonly #disk: AnyReadableDisk;
  readonly #name: string;
  readonly #file: WindowedFile;

  static *open(disk: AnyReadableDisk, name: string): DiskWork<LogReader> {
    const file = new WindowedFile(disk, name, yield* resultOf(disk.size(name)));
    return new LogReader(disk, name, file, decodeLogHeader(yield* file.read(0, LOG_HEADER_BYTES)));
  }

  private constructor(disk: AnyReadableDisk, name: string, file: WindowedFile, writer: LogWriter | undefined) {
    this.#disk = disk;
    this.#name = name;
    this.#file = file;
    this.size = file.size;
    this.writer = writer;
    this.end = this.writer === undefined ? 0 : LOG_HEADER_BYTES;
  }

  /** Undefined after the last valid record. The caller may keep the bytes. */
  *next(): DiskWork<ScannedEntry | undefined> {
    const entry = this.writer === undefined ? undefined : yield* readRecord(this.#file, this.end);
    if (entry !== undefined) this.end = entry.end;
    return entry;
  }

  /** Call it after the last record. */
  *tail(): DiskWork<LogScan['tail']> {
    const file = this.#file;
    if (this.writer !== undefined) return yield* classifyTail(file, this.end, this.writer);
    const isHeaderTorn = isTornLogHeader(yield* file.read(0, LOG_HEADER_BYTES));
    const { mark, hasOtherData } = yield* scanTail(file, LOG_HEADER_BYTES);
    return isHeaderTorn && mark === undefined && !hasOtherData ? 'clean' : 'corrupt';
  }

  /** Whether a running server has appended a record since {@link next} found none. The tail then looks corrupt, but is not. */
  *hasGrown(): DiskWork<boolean> {
    const again = yield* LogReader.open(this.#disk, this.#name);
    again.end = Math.max(again.end, this.end);
    return (yield* again.next()) !== undefined;
  }
}

/** Reads the record at an offset. Returns undefined if there is no valid one. */
function* readRecord(file: WindowedFile, start: number): DiskWork<ScannedEntry | undefined> {
  const prefix = yield* file.read(start, RECORD_PREFIX_BYTES);
  if (prefix.length < RECORD_PREFIX_BYTES) return undefined;
  const head = decodeRecordPrefix(viewOf(prefix), 0);
  if (head === undefined) return undefined;
  const bodyBytes = head.length + 1;
  const end = start + RECORD_PREFIX_BYTES + bodyBytes;
  if (end > file.size) return undefined;
  const body = yield* file.read(start + RECORD_PREFIX_BYTES, bodyBytes);
  if (body.length < bodyBytes || !isValidRecord(body, head.checksum)) return undefined;
  const zxid = zxidOfEntry(viewOf(body), 0);
  return zxid === undefined ? undefined : { zxid, bytes: body.slice(0, -1), start, end };
}

/**
 * Decides whether the bytes after the last valid record are torn or corrupt; see {@link LogScan.tail}.
 *
 * Each batch is one write and one sync, and the next batch follows only after the sync. So a crash can tear only the last batch, and the
 * disk may have stored any of its sectors. The commit mark says where the last batch starts, and everything before was durable.
 *
 * The mark itself is missing if its sector was torn or is corrupt. Then a valid record further away than one batch proves that durable
 * records are corrupt. Logs of Apache ZooKeeper have no marks: there, any valid record after an invalid one proves it.
 */
function* classifyTail(file: WindowedFile, end: number, writer: LogWriter): DiskWork<LogScan['tail']> {
  const { mark, hasOtherData, lastRecordStart } = yield* scanTail(file, end);
  if (mark !== undefined) {
    if (mark.start > end) return 'corrupt';
    return mark.end > end || hasOtherData ? 'torn' : 'clean';
  }
  if (!hasOtherData) return 'clean';
  if (lastRecordStart === undefined) return 'torn';
  return writer === 'zabkeeper' && lastRecordStart - end <= BATCH_BYTES_MAX ? 'torn' : 'corrupt';
}

interface TailScan {
  /** The commit mark of the last batch. */
  mark: CommitMark | undefined;
  /** The offset of the last valid record. */
  lastRecordStart: number | undefined;
  /** There are bytes that are neither zero nor part of a commit mark. */
  hasOtherData: boolean;
}

/** Searches the file from `start` to its end for commit marks, records and other data. */
function* scanTail(file: WindowedFile, start: number): DiskWork<TailScan> {
  const found: TailScan = { mark: undefined, lastRecordStart: undefined, hasOtherData: false };
  const overlap = Math.max(MARK_BODY_BYTES, RECORD_PREFIX_BYTES);
  for (let base = start; base < file.size; base += TAIL_SCAN_STEP_BYTES) {
    // The overlap completes a mark or record prefix that crosses the end of the step.
    const bytes = yield* file.read(base, TAIL_SCAN_STEP_BYTES + overlap);
    const view = viewOf(bytes);
    const stop = Math.min(TAIL_SCAN_STEP_BYTES, bytes.length);
    for (let at = 0; at < stop; at++) {
      at = skipZeros(bytes, at);
      if (at >= stop) break;
      const mark = readMarkAt(bytes, view, at, base);
      if (mark !== undefined) {
        if (found.mark === undefined || mark.end > found.mark.end) found.mark = mark;
        at += MARK_BODY_BYTES - 1;
        continue;
      }
      if (bytes[at] !== 0) found.hasOtherData = true;
      if (couldBeRecord(view, at))
        found.lastRecordStart = (yield* readRecord(file, base + at))?.start ?? found.lastRecordStart;
    }
  }
  return found;
}

/** The first offset from `at` on at which a mark or record can begin. A record begins with up to 11 zeros. */
function skipZeros(bytes: Uint8Array, at: number): number {
  let next = at;
  while (next < bytes.length && bytes[next] === 0) next++;
  return Math.max(at, next - RECORD_PREFIX_BYTES + 1);
}

/** Reads the commit mark at an offset. Its own offsets must match its position, because client data can look like a mark. */
function readMarkAt(bytes: Uint8Array, view: DataView, at: number, base: number): CommitMark | undefined {
  if (bytes[at] === 0 || at + MARK_BODY_BYTES > bytes.length) return undefined;
  const mark = decodeMark(bytes, view, at);
  return mark !== undefined && markBodyOffset(mark.end) === base + at ? mark : undefined;
}

function couldBeRecord(view: DataView, at: number): boolean {
  if (at + RECORD_PREFIX_BYTES > view.byteLength) return false;
  return view.getUint32(at) === 0 && view.getUint32(at + 8) >= RECORD_BYTES_MIN;
}
