import type { Zxid } from '../../common/zxid.ts';
import type { LogEntry } from '../../protocol/transactions.ts';
import { resultOf, runBlocking, type DiskWork } from './disk-work.ts';
import { logFiles, type ZxidFileName } from './formats/file-names.ts';
import { LOG_HEADER_BYTES, decodeLogHeader, isErrorEntry } from './formats/log-format.ts';
import { LogReader } from './log-scan.ts';
import type { AnyReadableDisk } from './types.ts';

/*
 * The zxids in a log of Apache ZooKeeper can go back. FileTxnLog.append only warns about it, and the start applies such entries again
 * (FileTxnSnapLog.fastForwardFromEdits). There are two causes:
 *
 * - A follower logs the leader's proposals before it applies them. If its synchronization breaks off in between, it receives and logs them
 *   again (Learner.syncWithLeader).
 * - A write that cannot be parsed is logged as an error with the zxid of the transaction before it (PrepRequestProcessor.pRequestHelper).
 *
 * In both cases the first entry with a zxid counts. A repeat can begin a new file and give it its name, so files can overlap.
 */

/** A log file and its directory. */
export interface LogFile extends ZxidFileName {
  readonly disk: AnyReadableDisk;
}

/** The digest of the tree, which follows a transaction only if the leader that sent it computes digests. */
const DIGEST_BYTES = 12;

/** Oldest first. */
export function* listLogs(disk: AnyReadableDisk): DiskWork<LogFile[]> {
  return logFiles(yield* resultOf(disk.list())).map(({ name, zxid }) => ({ name, zxid, disk }));
}

export function* isApacheLog({ disk, name }: LogFile): DiskWork<boolean> {
  return decodeLogHeader(yield* resultOf(disk.read(name, 0, LOG_HEADER_BYTES))) === 'apache';
}

/**
 * The files that can contain entries after a zxid.
 * @param files Oldest first.
 * @returns `overlapping` is the file before the first of `following`, if that one may begin with a repeat.
 */
export function* filesAfter(
  files: readonly LogFile[],
  zxid: Zxid,
): DiskWork<{ readonly overlapping: LogFile | undefined; readonly following: readonly LogFile[] }> {
  const first = files.findLastIndex((file) => file.zxid <= zxid + 1);
  const following = files.slice(Math.max(0, first));
  const mayOverlap = following[0] !== undefined && first > 0 && (yield* isApacheLog(following[0]));
  return { overlapping: mayOverlap ? files[first - 1] : undefined, following };
}

/** Compares repeats with their originals. It reads those from the files again, so a log without repeats costs neither time nor memory. */
export class RepeatCheck {
  readonly #files: readonly LogFile[];
  #entries: Iterator<LogEntry, undefined> | undefined;
  #original: LogEntry | undefined;

  /** @param files Oldest first. */
  constructor(files: readonly LogFile[]) {
    this.#files = files;
  }

  /** Whether an entry whose zxid is not above those before it can be skipped without a loss. */
  isHarmless(repeat: LogEntry): boolean {
    if (isErrorEntry(repeat)) return true;
    const original = this.#find(repeat.zxid);
    return original !== undefined && isSameTransaction(original.bytes, repeat.bytes);
  }

  /** Repeats come in ascending runs, so the search continues at the last original. */
  #find(zxid: Zxid): LogEntry | undefined {
    if (this.#entries === undefined || (this.#original?.zxid ?? Infinity) > zxid) {
      this.#entries = entriesOfFiles(this.#files);
      this.#original = this.#entries.next().value;
    }
    while (this.#original !== undefined && this.#original.zxid < zxid) this.#original = this.#entries.next().value;
    return this.#original?.zxid === zxid ? this.#original : undefined;
  }
}

function* entriesOfFiles(files: readonly LogFile[]): Generator<LogEntry, undefined> {
  for (const { disk, name } of files) {
    const reader = runBlocking(LogReader.open(disk, name));
    for (let entry = runBlocking(reader.next()); entry !== undefined; entry = runBlocking(reader.next())) yield entry;
  }
}

function isSameTransaction(a: Uint8Array, b: Uint8Array): boolean {
  const [shorter, longer] = a.length <= b.length ? [a, b] : [b, a];
  const extraBytes = longer.length - shorter.length;
  return (extraBytes === 0 || extraBytes === DIGEST_BYTES) && shorter.every((byte, at) => byte === longer[at]);
}
