import { CodedError } from '../../common/errors.ts';
import { epochOf, formatZxid, type Zxid } from '../../common/zxid.ts';
import type { LogEntry } from '../../protocol/transactions.ts';
import { resultOf, runBlocking, type DiskWork } from './disk-work.ts';
import { readEpoch, readUnfinishedEpoch, writeEpoch } from './epoch-files.ts';
import type { EpochFile } from './formats/epoch-format.ts';
import {
  corruptSnapshotName,
  installingFiles,
  isLeftover,
  logFiles,
  savingName,
  snapshotFiles,
  snapshotName,
  type SnapshotFileName,
  type ZxidFileName,
} from './formats/file-names.ts';
import { followsInLog } from './formats/log-format.ts';
import { filesAfter, isApacheLog, listLogs, RepeatCheck, type LogFile } from './log-repeats.ts';
import { scanLog, type LogScan } from './log-scan.ts';
import {
  allSnapshotsCorruptError,
  conflictingEntryError,
  corruptLogError,
  misplacedFileError,
  missingEntriesError,
  noLogHeaderError,
  snapshotMissingError,
  snapshotNotReachedError,
  wrongFirstEntryError,
} from './recovery-errors.ts';
import { applyRetention, type Retention } from './retention.ts';
import { isValidSnapshot, readSnapshot, SnapshotWriter, type Gunzip } from './snapshot-files.ts';
import { dropEntriesBeyond, freePreallocation, syncFile, truncateLogFile } from './transaction-log.ts';
import type { AnyDisks, Disk, Recovery, RecoveryReceiver, SnapshotSource, StorageDisks } from './types.ts';

/** Options of {@link recoverFromDisk}. */
export interface RecoveryOptions {
  readonly gunzip: Gunzip;
  readonly settings: Retention;
  /**
   * Whether to accept a log without any snapshot (`snapshot.trust.empty`), for data of ZooKeeper before 3.5. Later
   * servers write a snapshot before their first log entry, so a missing snapshot means data loss (ZOOKEEPER-2325).
   */
  readonly trustEmptySnapshot: boolean;
  /** Whether the server has no peers. Then unreadable epochs do not stop it, because no other server depends on them. */
  readonly isStandalone: boolean;
  /** See {@link StorageEvents.initialState}. */
  readonly initialState: () => SnapshotSource;
}

/**
 * Loads the durable state of the previous process, and repairs its files:
 * 1. Completes or discards the interrupted installation of a leader's snapshot.
 * 2. Loads the newest valid snapshot, and replays the log after it. Truncates a torn log.
 * 3. Syncs the files. After a kill, the page cache can contain data that is not on the disk yet.
 * 4. Purges old files, which may have filled the volume.
 *
 * @throws CodedError ZK_LOG_CORRUPT, ZK_SNAPSHOT_CORRUPT, ZK_STORAGE_MISSING or ZK_EPOCH_CORRUPT if the server could lose
 *   acknowledged writes by starting.
 */
export function recoverFromDisk(disks: StorageDisks, receiver: RecoveryReceiver, options: RecoveryOptions): Recovery {
  const warnings: string[] = [];
  rejectMisplacedFiles(disks);
  resumeInstalls(disks, warnings);

  const { base, corrupt } = loadNewestSnapshot(disks.snapshots, receiver, options, warnings);
  if (base === undefined && corrupt.length > 0) throw allSnapshotsCorruptError(corrupt);
  const replay = new LogReplay(disks.logs, base?.zxid ?? 0, receiver, warnings);
  if (base === undefined && !options.trustEmptySnapshot && replay.hasEntries()) throw snapshotMissingError();
  replay.run(corrupt);

  for (const { name } of corrupt) disks.snapshots.rename(name, corruptSnapshotName(name));
  if (base !== undefined) {
    runBlocking(syncFile(disks.snapshots, base.name));
    // Its name must be durable too, before older snapshots go.
    disks.snapshots.syncDirectory();
  }
  const shortage = runBlocking(applyRetention(disks, options.settings));
  if (shortage !== undefined) warnings.push(shortage);
  const epochs = recoverEpochs(disks.snapshots, replay.lastZxid, options.isStandalone, warnings);
  for (const name of disks.snapshots.list()) if (isLeftover(name)) disks.snapshots.remove(name);
  disks.snapshots.syncDirectory();
  disks.logs.syncDirectory();
  return {
    ...epochs,
    isEmpty: base === undefined && replay.entries === 0,
    lastZxid: replay.lastZxid,
    snapshotZxid: base?.zxid,
    warnings,
  };
}

/** Rejects files that were not moved after a change of dataLogDir, because the server would ignore them (ZOOKEEPER-2967). */
function rejectMisplacedFiles({ snapshots, logs }: StorageDisks): void {
  if (snapshots === logs) return;
  const log = logFiles(snapshots.list())[0];
  if (log !== undefined) throw misplacedFileError(log.name, 'dataDir', 'dataLogDir');
  const snapshot = snapshotFiles(logs.list())[0];
  if (snapshot !== undefined) throw misplacedFileError(snapshot.name, 'dataLogDir', 'dataDir');
}

/** Completes the installation of a leader's snapshot that was received completely. Removes an incomplete one. */
function resumeInstalls(disks: StorageDisks, warnings: string[]): void {
  for (const file of installingFiles(disks.snapshots.list())) {
    if (runBlocking(isValidSnapshot(disks.snapshots, file))) {
      warnings.push(`completing the interrupted installation of the leader's snapshot ${formatZxid(file.zxid)}`);
      runBlocking(syncFile(disks.snapshots, file.name));
      runBlocking(finishInstall(disks, file));
    } else {
      disks.snapshots.remove(file.name);
    }
  }
}

/**
 * Replaces newer snapshots and the log by a leader's snapshot. Its file must be complete and synced. If a crash
 * interrupts this, {@link recoverFromDisk} completes it.
 */
export function* finishInstall(disks: AnyDisks, file: ZxidFileName): DiskWork {
  yield disks.snapshots.syncDirectory();
  yield disks.logs.syncDirectory();
  for (const { name, zxid } of snapshotFiles(yield* resultOf(disks.snapshots.list()))) {
    if (zxid > file.zxid) yield disks.snapshots.remove(name);
  }
  yield disks.snapshots.syncDirectory();
  yield* dropEntriesBeyond(disks.logs, file.zxid, 'truncate');
  yield disks.snapshots.rename(file.name, snapshotName(file.zxid));
  yield disks.snapshots.syncDirectory();
}

/** Loads the newest valid snapshot into the receiver. `corrupt` are the newer snapshots, which are not valid. */
function loadNewestSnapshot(
  disk: Disk,
  receiver: RecoveryReceiver,
  options: RecoveryOptions,
  warnings: string[],
): { readonly base: SnapshotFileName | undefined; readonly corrupt: readonly SnapshotFileName[] } {
  const corrupt: SnapshotFileName[] = [];
  for (const file of snapshotFiles(disk.list())) {
    const error = loadSnapshot(disk, file, receiver, options);
    if (error === undefined) return { base: file, corrupt };
    if (file.zxid === 0) {
      warnings.push(`ZK_SNAPSHOT_CORRUPT: ${error.message}; writing it again, because it contains the initial state`);
      const base = rewriteInitialSnapshot(disk, file, options.initialState());
      const failure = loadSnapshot(disk, base, receiver, options);
      if (failure !== undefined) throw failure;
      return { base, corrupt };
    }
    corrupt.push(file);
    warnings.push(`ZK_SNAPSHOT_CORRUPT: ${error.message}; trying the previous snapshot instead of ${file.name}`);
  }
  receiver.begin();
  return { base: undefined, corrupt };
}

/** Loads a snapshot into the receiver. Returns the error if it is corrupt. */
function loadSnapshot(
  disk: Disk,
  file: SnapshotFileName,
  receiver: RecoveryReceiver,
  { gunzip }: RecoveryOptions,
): CodedError | undefined {
  receiver.begin();
  try {
    const { digest } = readSnapshot(disk, file, gunzip, (bytes) => receiver.snapshotChunk(bytes));
    receiver.snapshotEnd(file.zxid, digest);
    return undefined;
  } catch (error) {
    if (error instanceof CodedError && CORRUPT_SNAPSHOT_CODES.has(error.code)) return error;
    throw error;
  }
}

/**
 * Replaces the corrupt snapshot of the initial state. Apache ZooKeeper writes it without a sync when it starts for the first time, so a
 * crash can tear it.
 */
function rewriteInitialSnapshot(disk: Disk, { name }: SnapshotFileName, source: SnapshotSource): SnapshotFileName {
  runBlocking(new SnapshotWriter(disk, savingName(0), source).writeAll());
  disk.rename(savingName(0), snapshotName(0));
  if (name !== snapshotName(0)) disk.remove(name);
  disk.syncDirectory();
  return { name: snapshotName(0), zxid: 0, compression: 'plain' };
}

/** The codes with which a receiver rejects the bytes of a corrupt snapshot. */
const CORRUPT_SNAPSHOT_CODES: ReadonlySet<string> = new Set([
  'ZK_SNAPSHOT_CORRUPT',
  'ZK_FRAME_MALFORMED',
  'ZK_FRAME_TOO_LONG',
]);

/** Passes the log entries after a snapshot to the receiver, and repairs the end of the log. */
class LogReplay {
  /** The zxid of the last entry so far; at first that of the snapshot. */
  lastZxid: Zxid;
  /** How many entries were replayed. */
  entries = 0;
  readonly #disk: Disk;
  readonly #snapshotZxid: Zxid;
  readonly #receiver: RecoveryReceiver;
  readonly #warnings: string[];
  readonly #overlapping: LogFile | undefined;
  readonly #files: readonly LogFile[];
  readonly #repeats: RepeatCheck;
  #repeatsSkipped = 0;
  #corruptSnapshotZxids: ReadonlySet<Zxid> = new Set();
  #corruptSnapshotsReached = 0;

  constructor(disk: Disk, snapshotZxid: Zxid, receiver: RecoveryReceiver, warnings: string[]) {
    this.#disk = disk;
    this.#snapshotZxid = snapshotZxid;
    this.lastZxid = snapshotZxid;
    this.#receiver = receiver;
    this.#warnings = warnings;
    const { overlapping, following } = runBlocking(filesAfter(runBlocking(listLogs(disk)), snapshotZxid));
    this.#overlapping = overlapping;
    this.#files = following;
    this.#repeats = new RepeatCheck(overlapping === undefined ? following : [overlapping, ...following]);
  }

  hasEntries(): boolean {
    return this.#files.some(({ name }) => {
      let found = false;
      runBlocking(
        scanLog(this.#disk, name, () => {
          found = true;
          return false;
        }),
      );
      return found;
    });
  }

  /**
   * Replays the log. It must contain the last entry of every corrupt snapshot. If it does not, the snapshot came from a
   * leader, and the entries before it were never in this log.
   */
  run(corruptSnapshots: readonly ZxidFileName[]): void {
    this.#corruptSnapshotZxids = new Set(corruptSnapshots.map((file) => file.zxid));
    // Damage in this file is no error, because it rarely has an entry after the snapshot.
    if (this.#overlapping !== undefined) this.#replayFile(this.#overlapping);
    for (const [index, file] of this.#files.entries()) {
      const { scan, first } = this.#replayFile(file);
      if (first !== undefined && first !== file.zxid) throw wrongFirstEntryError(file, first);
      this.#repairEnd(file.name, scan, index === this.#files.length - 1);
    }
    if (this.#repeatsSkipped > 0) {
      this.#warnings.push(
        `skipped ${this.#repeatsSkipped} log entries that Apache ZooKeeper wrote with the zxid of an earlier one; no write is lost`,
      );
    }
    if (this.#corruptSnapshotsReached < this.#corruptSnapshotZxids.size) {
      throw snapshotNotReachedError(corruptSnapshots, this.#snapshotZxid);
    }
    // Apache ZooKeeper can leave several empty files at the end, and a later entry may need the name of one.
    for (const { name, zxid } of this.#files.slice(0, -1)) if (zxid > this.lastZxid) this.#disk.remove(name);
  }

  /** Returns the scan, and the zxid of the file's first entry. */
  #replayFile(file: LogFile): { readonly scan: LogScan; readonly first: Zxid | undefined } {
    const mayRepeat = runBlocking(isApacheLog(file));
    let first: Zxid | undefined;
    const scan = runBlocking(
      scanLog(this.#disk, file.name, (entry) => {
        first ??= entry.zxid;
        if (entry.zxid <= this.#snapshotZxid) return;
        if (mayRepeat && entry.zxid <= this.lastZxid) this.#skip(entry, file.name);
        else this.#replay(entry, file.name);
      }),
    );
    return { scan, first };
  }

  #skip(entry: LogEntry, name: string): void {
    if (!this.#repeats.isHarmless(entry)) throw conflictingEntryError(name, this.lastZxid, entry.zxid);
    this.#repeatsSkipped++;
  }

  #replay({ zxid, bytes }: LogEntry, name: string): void {
    if (!followsInLog(this.lastZxid, zxid)) throw missingEntriesError(name, this.lastZxid, zxid);
    this.#receiver.entry({ zxid, bytes });
    this.lastZxid = zxid;
    this.entries++;
    if (this.#corruptSnapshotZxids.has(zxid)) this.#corruptSnapshotsReached++;
  }

  /** Truncates a torn end of the last file. Any other invalid data is an error. */
  #repairEnd(name: string, { entries, end, size, tail, writer }: LogScan, isLast: boolean): void {
    if (tail === 'corrupt') throw writer === undefined ? noLogHeaderError(name) : corruptLogError(name, end);
    if (tail === 'torn') {
      // This server truncates a torn end before it begins the next file. Apache ZooKeeper skips it when it reads the log.
      if (!isLast && writer === 'zabkeeper') throw corruptLogError(name, end);
      this.#warnings.push(
        `${name} ends with an incomplete write at byte ${end} of ${size}; no acknowledged write is lost`,
      );
    }
    if (writer === undefined) {
      this.#warnings.push(
        `${name} has no entries, because a crash interrupted its creation; no acknowledged write is lost`,
      );
    }
    if (tail !== 'torn' && writer === 'zabkeeper') runBlocking(freePreallocation(this.#disk, name, end));
    if (!isLast) return;
    if (tail === 'torn' || entries === 0) runBlocking(truncateLogFile(this.#disk, name, entries === 0 ? 0 : end));
    else runBlocking(syncFile(this.#disk, name));
  }
}

/** Reads the epochs, and repairs them if a crash left them behind the log or each other. */
function recoverEpochs(
  disk: Disk,
  lastZxid: Zxid,
  isStandalone: boolean,
  warnings: string[],
): Pick<Recovery, 'acceptedEpoch' | 'currentEpoch'> {
  const lastEpoch = epochOf(lastZxid);
  const read = (name: EpochFile): number | undefined => {
    try {
      return readEpoch(disk, name);
    } catch (error) {
      if (!isStandalone || !(error instanceof CodedError) || error.code !== 'ZK_EPOCH_CORRUPT') throw error;
      warnings.push(
        `${name} is not readable; using epoch ${lastEpoch} of the log, because a standalone server has no peers`,
      );
      return undefined;
    }
  };
  let currentEpoch = read('currentEpoch') ?? lastEpoch;
  const unfinished = readUnfinishedEpoch(disk, 'currentEpoch');
  if (lastEpoch > currentEpoch && unfinished !== undefined && unfinished >= lastEpoch) {
    warnings.push(
      `currentEpoch is ${currentEpoch}, but the log is at epoch ${lastEpoch}; using ${unfinished} from currentEpoch.tmp`,
    );
    currentEpoch = unfinished;
    runBlocking(writeEpoch(disk, 'currentEpoch', currentEpoch));
  }
  let acceptedEpoch = read('acceptedEpoch') ?? Math.max(lastEpoch, currentEpoch);
  if (acceptedEpoch < currentEpoch) {
    // Raising the accepted epoch is always safe: it only makes the server reject more of the older leaders.
    warnings.push(`acceptedEpoch ${acceptedEpoch} is less than currentEpoch ${currentEpoch}; raising it`);
    acceptedEpoch = currentEpoch;
    runBlocking(writeEpoch(disk, 'acceptedEpoch', acceptedEpoch));
  }
  return { acceptedEpoch, currentEpoch };
}
