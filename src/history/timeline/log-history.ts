import { CodedError } from '../../common/errors.ts';
import { formatZxid, type Zxid } from '../../common/zxid.ts';
import type { LogEntry } from '../../protocol/transactions.ts';
import { runBlocking } from '../../state/storage/disk-work.ts';
import { followsInLog } from '../../state/storage/formats/log-format.ts';
import { filesAfter, listLogs, RepeatCheck, type LogFile } from '../../state/storage/log-repeats.ts';
import { LogReader } from '../../state/storage/log-scan.ts';
import type { ReadableDisk } from '../../state/storage/types.ts';

/** Small enough that a batch is garbage before it is promoted to the old generation. */
const BATCH_BYTES = 128 * 1024;

/** The log of a data directory, ours or Apache ZooKeeper's. Unlike start-up recovery, it repairs nothing, and a server may be writing. */
export class LogHistory {
  readonly #disks: readonly ReadableDisk[];
  readonly #snapshotZxids: readonly Zxid[];

  /**
   * @param disks The directories that may contain log files. Of two files with one name, that of the first directory counts.
   * @param snapshotZxids Of all snapshots, valid or not. A leader's snapshot leaves a hole in the log, and only its zxid reveals a hole
   *   at the end of an epoch.
   */
  constructor(disks: readonly ReadableDisk[], snapshotZxids: readonly Zxid[]) {
    this.#disks = disks;
    this.#snapshotZxids = snapshotZxids.toSorted((a, b) => a - b);
  }

  /** Listed for each use: a snapshot that a running server has finished meanwhile can need a new file. */
  #listFiles(): LogFile[] {
    const files = this.#disks.toReversed().flatMap((disk) => runBlocking(listLogs(disk)));
    return [...new Map(files.map((file) => [file.zxid, file])).values()].sort((a, b) => a.zxid - b.zxid);
  }

  /** The zxid in the name of the oldest file. */
  get firstZxid(): Zxid | undefined {
    return this.#listFiles()[0]?.zxid;
  }

  /**
   * The entries after a zxid, in batches, up to `through` or the end of the log. A torn last write is left out, and so are repeats.
   * @throws CodedError ZK_LOG_CORRUPT at a hole or at damaged entries, after all entries before them.
   */
  *entries(after: Zxid, through: Zxid = Infinity): Generator<readonly LogEntry[]> {
    const snapshots = this.#snapshotZxids.filter((zxid) => zxid > after);
    const { overlapping, following } = runBlocking(filesAfter(this.#listFiles(), after));
    const files = overlapping === undefined ? following : [overlapping, ...following];
    const repeats = new RepeatCheck(files);
    let last = after;
    for (const [index, file] of files.entries()) {
      if (last >= through) return;
      const reader = runBlocking(LogReader.open(file.disk, file.name));
      let batch: LogEntry[] = [];
      let batchStart = reader.end;
      for (let entry = runBlocking(reader.next()); entry !== undefined; entry = runBlocking(reader.next())) {
        if (entry.zxid <= after) continue;
        if (entry.zxid <= last && reader.writer === 'apache') {
          if (repeats.isHarmless(entry)) continue;
          yield batch;
          throw conflictingEntry(last, entry.zxid, file);
        }
        if (!followsInLog(last, entry.zxid) || entry.zxid > Math.min(through, snapshots[0] ?? Infinity)) {
          yield batch;
          throw missingEntries(last, `${formatZxid(entry.zxid)} in ${file.name}`);
        }
        last = entry.zxid;
        while (snapshots[0] === last) snapshots.shift();
        batch.push(entry);
        if (last === through) break;
        if (entry.end - batchStart < BATCH_BYTES) continue;
        yield batch;
        batch = [];
        batchStart = entry.end;
      }
      yield batch;
      if (last < through && file !== overlapping) checkEnd(file, reader, index === files.length - 1);
    }
    const missing = through === Infinity ? snapshots[0] : through;
    if (missing !== undefined && last < missing) throw missingEntries(last, formatZxid(missing));
  }
}

function checkEnd({ name }: LogFile, reader: LogReader, isLast: boolean): void {
  const tail = runBlocking(reader.tail());
  // Apache ZooKeeper leaves a torn end behind when it begins the next file. This server truncates it.
  const isDamaged = tail === 'corrupt' || (tail === 'torn' && !isLast && reader.writer === 'zabkeeper');
  if (!isDamaged || (isLast && runBlocking(reader.hasGrown()))) return;
  throw new CodedError('ZK_LOG_CORRUPT', `${name} is corrupt at byte ${reader.end}, and durable entries follow`);
}

function missingEntries(last: Zxid, next: string): CodedError {
  return new CodedError('ZK_LOG_CORRUPT', `the log lacks transactions between ${formatZxid(last)} and ${next}`);
}

function conflictingEntry(last: Zxid, repeated: Zxid, { name }: LogFile): CodedError {
  const entry = `${formatZxid(repeated)} follows ${formatZxid(last)} in ${name}`;
  return new CodedError('ZK_LOG_CORRUPT', `${entry}, and is no repeat of an earlier transaction`);
}
