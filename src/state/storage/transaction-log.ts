import { assert } from '../../common/errors.ts';
import { formatZxid, type Zxid } from '../../common/zxid.ts';
import type { LogEntries } from '../../protocol/quorum/proposal-batch.ts';
import type { LogEntry } from '../../protocol/transactions.ts';
import type { StorageCounters } from './counters.ts';
import { resultOf, type DiskWork } from './disk-work.ts';
import type { Checksum } from './formats/adler32.ts';
import { logFiles, logName } from './formats/file-names.ts';
import {
  LOG_HEADER_BYTES,
  MARK_BYTES,
  RECORD_OVERHEAD_BYTES,
  encodeLogHeader,
  encodeMark,
  encodeRecord,
  followsInLog,
  viewOf,
} from './formats/log-format.ts';
import { filesAfter, listLogs } from './log-repeats.ts';
import { BATCH_BYTES_MAX, scanLog } from './log-scan.ts';
import { corruptLogError } from './recovery-errors.ts';
import { PREALLOCATION_BYTES_MAX } from './retention.ts';
import type { AnyDisk, AnyFile } from './types.ts';

/** The settings of a {@link TransactionLog}; see `StorageSettings`. */
export interface TransactionLogOptions {
  readonly forceSync: boolean;
  readonly preallocateBytes: number;
  /** Called after every sync of the log. */
  readonly onSync: (durationMs: number) => void;
  readonly nowMs: () => number;
  readonly checksum?: Checksum | undefined;
}

/**
 * A larger batch preallocates nothing. Zeros spare a sync the update of the file's size, but every byte is then written twice, which costs
 * more under a load with such batches.
 */
const PADDED_BATCH_BYTES_MAX = 16 * 1024;

/**
 * Linux can cache a write in one folio of its size. Each later write into that folio, and each sync, then visits all of its blocks. So the
 * zeros are written in small parts.
 */
const ZEROS = new Uint8Array(64 * 1024);

/** Appends entries to the newest log file. {@link append} collects a batch, and {@link commit} makes it durable with one sync. */
export class TransactionLog {
  readonly #disk: AnyDisk;
  readonly #options: TransactionLogOptions;
  readonly #counters: StorageCounters;
  #lastZxid: Zxid;
  #file: AnyFile | undefined;
  /** The file offset after the last durable record. */
  #position = 0;
  #allocated = 0;
  #committedBytes = 0;
  #batch = new Uint8Array(64 * 1024);
  #batchView = viewOf(this.#batch);
  #batchBytes = 0;
  #batchFirstZxid: Zxid = 0;

  /** @param lastZxid The zxid of the last entry on the disk. The next entry must follow it. */
  constructor(disk: AnyDisk, lastZxid: Zxid, options: TransactionLogOptions, counters: StorageCounters) {
    this.#disk = disk;
    this.#lastZxid = lastZxid;
    this.#options = options;
    this.#counters = counters;
  }

  get lastZxid(): Zxid {
    return this.#lastZxid;
  }

  /** Includes the current batch. */
  get appendedBytes(): number {
    return this.#committedBytes + this.#batchBytes;
  }

  /** Adds copies of the entries to the batch. Commits whenever the batch would exceed {@link BATCH_BYTES_MAX}. */
  *append(entries: LogEntries): DiskWork {
    for (const entry of entries) {
      const bytes = entry.bytes.length + RECORD_OVERHEAD_BYTES;
      if (this.#batchBytes + bytes > BATCH_BYTES_MAX) yield* this.commit();
      this.#reserve(this.#batchBytes + bytes + MARK_BYTES);
      this.#add(entry);
    }
  }

  #add(entry: LogEntry): void {
    // Hot path: format the message only if the check fails.
    if (!followsInLog(this.#lastZxid, entry.zxid)) {
      assert(false, `log entry ${formatZxid(entry.zxid)} cannot follow ${formatZxid(this.#lastZxid)}`);
    }
    if (this.#batchBytes === 0) this.#batchFirstZxid = entry.zxid;
    this.#batchBytes = encodeRecord(
      this.#batch,
      this.#batchView,
      this.#batchBytes,
      entry.bytes,
      this.#options.checksum,
    );
    this.#lastZxid = entry.zxid;
    this.#counters.entriesAppended++;
  }

  /** Writes and syncs the batch. Its entries are durable when this returns. */
  *commit(): DiskWork {
    const bytes = this.#batchBytes;
    if (bytes === 0) return;
    const file = this.#file ?? (yield* this.#create(this.#batchFirstZxid));
    const end = this.#position + bytes;
    encodeMark(this.#batch, this.#batchView, bytes, { start: this.#position, end });
    const written = this.#batch.subarray(0, bytes + MARK_BYTES);
    const padding = bytes < PADDED_BATCH_BYTES_MAX ? this.#padding(this.#position + written.length) : [];
    yield* this.#writeAtEnd(file, [written, ...padding]);
    this.#position = end;
    this.#committedBytes += bytes;
    this.#batchBytes = 0;
    this.#counters.bytesAppended += bytes;
  }

  /** Commits and closes the file. The next entry begins a new one. */
  *roll(): DiskWork {
    yield* this.commit();
    if (this.#file !== undefined) {
      // The seal overwrites the mark of the last batch. It must be durable before the next file exists, because a crash can tear the seal
      // itself, and only the last file may have a torn end.
      yield* this.#writeAtEnd(this.#file, [sealAt(this.#position)]);
      // Frees the preallocated space. No sync is needed, because zeros after the end are valid.
      yield this.#file.truncate(this.#position + MARK_BYTES);
      yield this.#file.close();
    }
    this.#file = undefined;
  }

  /** Sets the zxid that the next entry must follow, after the log was truncated or replaced by a snapshot. Call {@link roll} before. */
  continueAfter(zxid: Zxid): void {
    assert(this.#file === undefined, 'the log was truncated or replaced while one of its files is open');
    this.#lastZxid = zxid;
  }

  *#create(firstZxid: Zxid): DiskWork<AnyFile> {
    const name = logName(firstZxid);
    assert(!(yield* resultOf(this.#disk.exists(name))), `${name} exists, although the log ends before its first entry`);
    const file = yield* resultOf(this.#disk.open(name));
    const header = encodeLogHeader();
    this.#allocated = 0;
    yield file.write(0, [header, ...this.#padding(header.length)]);
    // The header must be durable before the first record. A torn record after it is then known to be from this server.
    yield file.sync();
    yield this.#disk.syncDirectory();
    this.#file = file;
    this.#position = LOG_HEADER_BYTES;
    return file;
  }

  /** The zeros to write at `end`, if the preallocated space is used up. */
  #padding(end: number): Uint8Array[] {
    const step = Math.min(this.#options.preallocateBytes, PREALLOCATION_BYTES_MAX);
    if (end <= this.#allocated || step === 0) return [];
    this.#allocated = Math.ceil((end + 1) / step) * step;
    const parts: Uint8Array[] = [];
    for (let bytes = this.#allocated - end; bytes > 0; bytes -= ZEROS.length) {
      // The short part comes first, so that the others begin at a page.
      parts.unshift(bytes < ZEROS.length ? ZEROS.subarray(0, bytes) : ZEROS);
    }
    return parts;
  }

  *#writeAtEnd(file: AnyFile, parts: readonly Uint8Array[]): DiskWork {
    if (!this.#options.forceSync) {
      yield file.write(this.#position, parts);
      return;
    }
    const startMs = this.#options.nowMs();
    if (file.writeAndSync === undefined) {
      yield file.write(this.#position, parts);
      yield file.sync();
    } else yield file.writeAndSync(this.#position, parts);
    const durationMs = this.#options.nowMs() - startMs;
    this.#counters.syncMs.record(durationMs);
    this.#options.onSync(durationMs);
  }

  #reserve(bytes: number): void {
    if (bytes <= this.#batch.length) return;
    const larger = new Uint8Array(Math.max(bytes, this.#batch.length * 2));
    larger.set(this.#batch.subarray(0, this.#batchBytes));
    this.#batch = larger;
    this.#batchView = viewOf(larger);
  }
}

/**
 * Durably removes every entry after `zxid`. It removes the newest first, so that a crash leaves no gap.
 *
 * @param onCorruption What to do if corrupt entries before `zxid` hide the end. `truncate` there is only safe if a snapshot contains the
 *   entries that are lost.
 * @throws CodedError ZK_LOG_CORRUPT for corrupt entries, if `onCorruption` is `throw`.
 */
export function* dropEntriesBeyond(disk: AnyDisk, zxid: Zxid, onCorruption: 'throw' | 'truncate'): DiskWork {
  for (const { name, zxid: first } of logFiles(yield* resultOf(disk.list())).reverse()) {
    if (first > zxid) {
      yield disk.remove(name);
      yield disk.syncDirectory();
      continue;
    }
    const { end, size, tail } = yield* scanLog(disk, name, (entry) => entry.zxid <= zxid);
    if (tail === 'corrupt' && onCorruption === 'throw') throw corruptLogError(name, end);
    if (end < size) yield* truncateLogFile(disk, name, end);
    // A killed process may have truncated the file without a sync.
    else yield* syncFile(disk, name);
    break;
  }
  const overlapping = yield* overlappingFile(disk, zxid);
  if (overlapping === undefined) return;
  const { end, lastZxid } = yield* scanLog(disk, overlapping, (entry) => entry.zxid <= zxid);
  if (lastZxid === zxid) yield* truncateLogFile(disk, overlapping, end);
}

/** The file that can have the originals of the repeats in the file with this entry. */
function* overlappingFile(disk: AnyDisk, zxid: Zxid): DiskWork<string | undefined> {
  return (yield* filesAfter(yield* listLogs(disk), zxid - 1)).overlapping?.name;
}

/** True if the log contains the entry with this zxid. */
export function* logContains(disk: AnyDisk, zxid: Zxid): DiskWork<boolean> {
  const file = logFiles(yield* resultOf(disk.list())).findLast((file) => file.zxid <= zxid);
  for (const name of [file?.name, yield* overlappingFile(disk, zxid)]) {
    if (name !== undefined && (yield* fileContains(disk, name, zxid))) return true;
  }
  return false;
}

function* fileContains(disk: AnyDisk, name: string, zxid: Zxid): DiskWork<boolean> {
  let found = false;
  yield* scanLog(disk, name, (entry) => {
    found = entry.zxid === zxid;
    return entry.zxid < zxid;
  });
  return found;
}

/** A commit mark with an empty batch. It says that the whole file is durable, so invalid data in it is corrupt and never torn. */
function sealAt(end: number): Uint8Array {
  const seal = new Uint8Array(MARK_BYTES);
  encodeMark(seal, viewOf(seal), 0, { start: end, end });
  return seal;
}

/** Durably truncates a log file at `end`, and seals it. Removes the file if no record would be left. */
export function* truncateLogFile(disk: AnyDisk, name: string, end: number): DiskWork {
  if (end <= LOG_HEADER_BYTES) {
    yield disk.remove(name);
    yield disk.syncDirectory();
    return;
  }
  const file = yield* resultOf(disk.open(name));
  yield file.truncate(end);
  // The data before `end` may still be in the page cache, if a killed process wrote it. It must be durable before the seal.
  yield file.sync();
  yield file.write(end, [sealAt(end)]);
  yield file.sync();
  yield file.close();
}

/** Frees the zeros after the last commit mark, which a crash has left. No sync is needed, because they are valid. */
export function* freePreallocation(disk: AnyDisk, name: string, end: number): DiskWork {
  if ((yield* resultOf(disk.size(name))) <= end + MARK_BYTES) return;
  const file = yield* resultOf(disk.open(name));
  yield file.truncate(end + MARK_BYTES);
  yield file.close();
}

/** Makes a file durable that an earlier process wrote and may not have synced. */
export function* syncFile(disk: AnyDisk, name: string): DiskWork {
  const file = yield* resultOf(disk.open(name));
  yield file.sync();
  yield file.close();
}
