import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { CodedError } from '../../common/errors.ts';
import { epochOf, formatZxid, makeZxid, type Zxid } from '../../common/zxid.ts';
import { LogHistory } from '../timeline/log-history.ts';
import {
  checkTimeline,
  formatPoint,
  targetUnavailable,
  type HistoryPoint,
  type HistoryRange,
  type HistorySource,
} from '../timeline/source.ts';
import { formatTarget, type Target } from '../timeline/target.ts';
import { timeOfEntry } from '../../protocol/transaction-codec.ts';
import type { LogEntry } from '../../protocol/transactions.ts';
import { runBlocking } from '../../state/storage/disk-work.ts';
import { readEpoch } from '../../state/storage/epoch-files.ts';
import {
  installingFiles,
  LOG_ELSEWHERE_FILE,
  logFiles,
  SEPARATE_LOG_FILE,
  snapshotFiles,
  VERSION_DIRECTORY,
  type ZxidFileName,
} from '../../state/storage/formats/file-names.ts';
import { NodeDisk } from '../../state/storage/node/node-disk.ts';
import { isValidSnapshot } from '../../state/storage/snapshot-files.ts';
import { checkSnapshot, INITIAL_SNAPSHOT, type DirectorySnapshot } from './directory-snapshots.ts';

export interface DirectoryOptions {
  /** `dataLogDir` of zoo.cfg, if it is set. */
  readonly logDirectory?: string | undefined;
  /** The directory of the log was named, but has no log. */
  readonly isLogLost?: boolean | undefined;
  readonly onWarning?: ((message: string) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The first zxid of a standalone server of Apache ZooKeeper, and of an ensemble. */
const FIRST_ZXIDS: ReadonlySet<Zxid | undefined> = new Set([1, makeZxid(1, 1)]);

/** Whether this is a `dataDir` of ZooKeeper, or the `version-2` in one. */
export function isDataDirectory(path: string): boolean {
  if (path === '') return false;
  if (existsSync(join(path, VERSION_DIRECTORY))) return true;
  try {
    const names = readdirSync(path);
    return snapshotFiles(names).length + logFiles(names).length > 0;
  } catch {
    return false;
  }
}

/** Whether the server of this `version-2` has recorded a separate dataLogDir, and nobody has moved the log here since. */
export function isLogElsewhere(directory: string): boolean {
  return existsSync(join(directory, LOG_ELSEWHERE_FILE)) && logFiles(readdirSync(directory)).length === 0;
}

/** How far the log continues a snapshot. */
interface Reach {
  /** The last point that was passed. Undefined if the log stops before the snapshot is consistent. */
  readonly to: HistoryPoint | undefined;
  /** The point at which the snapshot became consistent. */
  readonly from: HistoryPoint | undefined;
  /** Whether the next entry is beyond the target. */
  readonly isBeforeLater: boolean;
  /** Why the log cannot be followed to its end. */
  readonly damage: CodedError | undefined;
}

/**
 * The data directory of a server, ours or Apache ZooKeeper's, as a source of history. It is neither locked nor changed. Its log can end
 * with transactions that were never committed, and lacks those that the server did not receive.
 */
export class DirectoryHistory implements HistorySource {
  readonly kind = 'directory';
  readonly location: string;
  readonly #directory: string;
  readonly #options: DirectoryOptions;
  /** Newest first. */
  readonly #files: readonly ZxidFileName[];
  readonly #checked = new Map<string, DirectorySnapshot | undefined>();
  readonly #log: LogHistory;

  /** @throws CodedError ZK_STORAGE_MISSING, ZK_STORAGE_FAILED */
  constructor(location: string, options: DirectoryOptions = {}) {
    this.location = location;
    this.#options = options;
    this.#directory = versionDirectory(location);
    const disk = new NodeDisk(this.#directory);
    const { logDirectory } = options;
    const logDisks = logDirectory === undefined ? [disk] : [new NodeDisk(versionDirectory(logDirectory)), disk];
    // A leader's snapshot that was received completely replaces everything else, also if a crash interrupted that.
    const installed = installingFiles(disk.list()).filter((file) => runBlocking(isValidSnapshot(disk, file)));
    this.#files = installed.length > 0 ? installed.toReversed() : snapshotFiles(disk.list());
    const zxids = this.#files.map(({ zxid }) => zxid);
    this.#log = new LogHistory(installed.length > 0 ? [] : logDisks, zxids);
    const isMoved = existsSync(join(dirname(this.#directory), SEPARATE_LOG_FILE));
    const isElsewhere = options.isLogLost !== true && installed.length === 0 && isLogElsewhere(this.#directory);
    if (logDirectory === undefined && (isMoved || isElsewhere)) {
      const otherwise = isMoved ? '' : `, or, if the log is lost, remove ${join(this.#directory, LOG_ELSEWHERE_FILE)}`;
      throw missing(`the log of ${location} is in another directory; name it with --data-log-dir${otherwise}`);
    }
  }

  async lastEpoch(): Promise<number> {
    const { to } = await this.#follow(await this.#newestSnapshot());
    const lastZxid = Math.max(this.#files[0]?.zxid ?? 0, to?.zxid ?? 0);
    return Math.max(readEpoch(new NodeDisk(this.#directory), 'acceptedEpoch') ?? 0, epochOf(lastZxid));
  }

  async ranges(): Promise<readonly HistoryRange[]> {
    const ranges: HistoryRange[] = [];
    for await (const { from, to } of this.#reaches()) if (from && to) ranges.push({ from, to });
    return ranges;
  }

  async resolve(target: Target, timeline?: string): Promise<HistoryPoint> {
    const point = target.type === 'latest' ? await this.#latest() : await this.#find(target);
    checkTimeline(this.location, point.timeline, timeline);
    return point;
  }

  async base(point: HistoryPoint): Promise<DirectorySnapshot> {
    for await (const snapshot of this.#snapshots(this.#files.filter(({ zxid }) => zxid <= point.zxid))) {
      if (snapshot.consistentZxid <= point.zxid) return snapshot;
    }
    if (FIRST_ZXIDS.has(this.#log.firstZxid)) return INITIAL_SNAPSHOT;
    throw this.#noSnapshot();
  }

  async *transactions(after: Zxid, point: HistoryPoint): AsyncGenerator<readonly LogEntry[]> {
    yield* this.#batches(after, point.zxid);
  }

  async #latest(): Promise<HistoryPoint> {
    const snapshot = await this.#newestSnapshot();
    const { to, damage } = await this.#follow(snapshot);
    if (to === undefined) {
      throw missing(
        `${snapshot.name} is fuzzy, and needs the log up to ${formatZxid(snapshot.consistentZxid)}` +
          `${damage ? ` (${damage.message})` : ''}; if the log is in another directory, name it with --data-log-dir`,
      );
    }
    if (this.#log.firstZxid === undefined) {
      const { logDirectory = this.location, onWarning } = this.#options;
      onWarning?.(`${logDirectory} has no log; if it is in another directory, name that with --data-log-dir`);
    }
    if (damage === undefined) return to;
    throw new CodedError(
      'ZK_LOG_CORRUPT',
      `${this.location}: ${damage.message}; use the directory of another member, or accept the loss of everything after ` +
        `${formatPoint(to)} by naming this zxid`,
      { cause: damage },
    );
  }

  async #find(target: Exclude<Target, { type: 'latest' }>): Promise<HistoryPoint> {
    const isBeyond = (entry: LogEntry): boolean =>
      target.type === 'zxid' ? entry.zxid > target.zxid : timeOfEntry(entry) > target.timeMs;
    let nearest: HistoryPoint | undefined;
    for await (const { to, isBeforeLater } of this.#reaches(isBeyond)) {
      if (to === undefined) continue;
      // The time of a snapshot is unknown, so only a transaction shows that the state was there at the target.
      const isFound =
        target.type === 'zxid'
          ? to.zxid === target.zxid
          : to.timeMs === target.timeMs || (isBeforeLater && to.timeMs !== undefined);
      if (isFound) return to;
      if (isBeforeLater && to.timeMs !== undefined) nearest = to;
    }
    const ranges = (await this.ranges()).map(({ from, to }) => `${formatPoint(from)} to ${formatPoint(to)}`);
    if (ranges.length === 0) throw this.#noSnapshot();
    const reason = nearest
      ? `no transaction has this zxid; the last one before it is ${formatPoint(nearest)}`
      : `it has ${ranges.join(', and ')}; choose a point there, or latest`;
    throw targetUnavailable(this.location, formatTarget(target), reason);
  }

  /** Follows the log from the oldest snapshot, and after each interruption from the next snapshot. */
  async *#reaches(isBeyond?: (entry: LogEntry) => boolean): AsyncGenerator<Reach> {
    let reached = -1;
    if (FIRST_ZXIDS.has(this.#log.firstZxid)) {
      const reach = await this.#follow(INITIAL_SNAPSHOT, isBeyond);
      reached = reach.to?.zxid ?? reached;
      yield reach;
    }
    for (const file of this.#files.toReversed()) {
      const snapshot = file.zxid > reached ? await this.#check(file) : undefined;
      if (snapshot === undefined) continue;
      const reach = await this.#follow(snapshot, isBeyond);
      reached = reach.to?.zxid ?? reached;
      yield reach;
    }
  }

  async #follow(snapshot: DirectorySnapshot, isBeyond?: (entry: LogEntry) => boolean): Promise<Reach> {
    const { timeline, consistentZxid } = snapshot;
    const own = snapshot.zxid === consistentZxid ? { timeline, zxid: consistentZxid, timeMs: undefined } : undefined;
    let first: LogEntry | undefined;
    let last: LogEntry | undefined;
    const pointOf = (entry: LogEntry | undefined): HistoryPoint | undefined =>
      entry && { timeline, zxid: entry.zxid, timeMs: timeOfEntry(entry) };
    const reach = (isBeforeLater: boolean, damage?: CodedError): Reach => ({
      from: own ?? pointOf(first),
      to: pointOf(last) ?? own,
      isBeforeLater,
      damage,
    });
    try {
      for await (const batch of this.#batches(snapshot.zxid)) {
        for (const entry of batch) {
          if (isBeyond?.(entry) === true) return reach(true);
          if (entry.zxid < consistentZxid) continue;
          first ??= entry;
          last = entry;
        }
      }
      return reach(false);
    } catch (error) {
      if (error instanceof CodedError && error.code === 'ZK_LOG_CORRUPT') return reach(false, error);
      throw error;
    }
  }

  async *#batches(after: Zxid, through?: Zxid): AsyncGenerator<readonly LogEntry[]> {
    for (const batch of this.#log.entries(after, through)) {
      // The log is read synchronously. This lets signals and timers run.
      await setImmediate();
      this.#options.signal?.throwIfAborted();
      yield batch;
    }
  }

  async #newestSnapshot(): Promise<DirectorySnapshot> {
    return await this.base({ timeline: undefined, zxid: Infinity, timeMs: undefined });
  }

  async *#snapshots(files: readonly ZxidFileName[]): AsyncGenerator<DirectorySnapshot> {
    for (const file of files) {
      const snapshot = await this.#check(file);
      if (snapshot !== undefined) yield snapshot;
    }
  }

  /** Undefined for a corrupt snapshot, such as the one that Apache ZooKeeper is writing. */
  async #check(file: ZxidFileName): Promise<DirectorySnapshot | undefined> {
    if (this.#checked.has(file.name)) return this.#checked.get(file.name);
    const snapshot = await checkSnapshot(this.#directory, file, this.#options.signal).catch((error: unknown) => {
      if (!(error instanceof CodedError) || error.code !== 'ZK_SNAPSHOT_CORRUPT') throw error;
      this.#options.onWarning?.(`skipping ${file.name}: ${error.message}`);
      return undefined;
    });
    this.#checked.set(file.name, snapshot);
    return snapshot;
  }

  #noSnapshot(): CodedError {
    if (this.#files.length === 0) {
      return missing(`${this.#directory} contains no snapshot; name the dataDir of the server's zoo.cfg`);
    }
    return new CodedError(
      'ZK_SNAPSHOT_CORRUPT',
      `no snapshot in ${this.#directory} is usable; use the directory of another member, or a backup`,
    );
  }
}

/** Accepts `dataDir`, the `version-2` in it, and a copy of that under another name. */
function versionDirectory(path: string): string {
  const inner = join(path, VERSION_DIRECTORY);
  if (existsSync(inner)) return inner;
  if (isDataDirectory(path) || (basename(resolve(path)) === VERSION_DIRECTORY && existsSync(path))) return path;
  throw missing(`${path} has no ${VERSION_DIRECTORY} with snapshots or logs; check dataDir and dataLogDir in zoo.cfg`);
}

function missing(message: string): CodedError {
  return new CodedError('ZK_STORAGE_MISSING', message);
}
