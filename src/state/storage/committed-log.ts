import type { ChangeAnswer, ChangeCursor, ChangeRejection, ChangeRequest } from '../../common/change-stream.ts';
import { counterOf, epochOf, type Zxid } from '../../common/zxid.ts';
import { logFiles, snapshotFiles, type ZxidFileName } from './formats/file-names.ts';
import { LOG_HEADER_BYTES, decodeLogHeader, followsInLog, isErrorEntry } from './formats/log-format.ts';
import { RecordWalker } from './formats/log-records.ts';

/** A batch ends with the first record that reaches this size. */
const BATCH_BYTES = 4 * 1024 * 1024;

/** Reads start small, because a reader that keeps up needs few bytes, and preallocated zeros follow them. */
const READ_BYTES_MIN = 16 * 1024;
const READ_BYTES_MAX = 1024 * 1024;

/** How many positions are remembered: a few for each reader. */
const POSITIONS_MAX = 64;

/** What a serving member knows after a `sync`, when its log is durable up to `committedZxid`. */
export interface CommittedState {
  readonly timeline: string;
  readonly epoch: number;
  readonly committedZxid: Zxid;
  readonly syncedAtMs: number;
  /** The names in both directories. List the logs first: a purge removes a snapshot before the log that follows it. */
  readonly fileNames: readonly string[];
}

/** A request for at most `length` bytes of a log file. */
export interface LogRead {
  readonly name: string;
  readonly offset: number;
  readonly length: number;
}

/** A computation that yields the reads it needs, so that the server can wait for the disk without blocking its clients. */
export type Reading<Result> = Generator<LogRead, Result, Uint8Array>;

interface RecordId {
  readonly zxid: Zxid;
  readonly checksum: number;
}

/** Where a record is in the log. */
interface Position extends RecordId {
  readonly name: string;
  readonly end: number;
}

/**
 * Reads committed transactions from the log files of a member while it appends to them. An instance is valid as long as the member
 * serves without interruption: only between such periods is the log truncated, or continued after a leader's snapshot.
 */
export class CommittedLogReader {
  readonly #batchBytes: number;
  /** Of the last records that were looked up or sent, oldest first. Without them, each request would scan a file from its start. */
  readonly #positions: Position[] = [];
  /** For the zxids of snapshots: whether the log has that entry. */
  readonly #isLogged = new Map<Zxid, boolean>();

  constructor(batchBytes = BATCH_BYTES) {
    this.#batchBytes = batchBytes;
  }

  *answer(request: ChangeRequest, state: CommittedState): Reading<ChangeAnswer> {
    const { timeline, committedZxid, syncedAtMs } = state;
    const reject = (type: ChangeRejection['type']): ChangeRejection => ({ type, timeline, committedZxid });
    if (request.timeline !== undefined && request.timeline !== timeline) return reject('otherTimeline');
    const after = request.after ?? { zxid: committedZxid };
    const batch = { type: 'batch', timeline, after: after.zxid, committedZxid, syncedAtMs } as const;
    if (after.zxid > committedZxid) {
      if (epochOf(after.zxid) > state.epoch) return reject('ahead');
      // The start of an epoch, which only members with a snapshot of that moment report as their last zxid.
      return counterOf(after.zxid) === 0 ? { ...batch, last: after, records: [] } : reject('diverged');
    }
    const logs = logFiles(state.fileNames);
    const snapshots = snapshotFiles(state.fileNames).map(({ zxid }) => zxid);
    if (!(yield* this.#hasNoHole(after.zxid, committedZxid, logs, snapshots))) return reject('tooOld');

    const start = yield* this.#seek(after.zxid, logs);
    const position = start?.zxid === after.zxid ? start : undefined;
    if (position !== undefined && (after.checksum ?? position.checksum) !== position.checksum)
      return reject('diverged');
    const { records, first, last, repeats } = yield* this.#readAfter(after.zxid, start, committedZxid, logs);
    if (!(yield* this.#equalTheirOriginals(repeats, logs))) return reject('tooOld');
    const isKnown =
      position !== undefined ||
      counterOf(after.zxid) === 0 ||
      snapshots.includes(after.zxid) ||
      first === after.zxid + 1;
    if (!isKnown) return reject(after.zxid < (logs[0]?.zxid ?? Infinity) ? 'tooOld' : 'diverged');
    if (last === undefined && after.zxid < committedZxid) return reject('tooOld');
    const { zxid, checksum }: ChangeCursor = last ?? position ?? after;
    return { ...batch, last: { zxid, checksum }, records };
  }

  /**
   * Whether the log after `after` is the committed history. A leader's snapshot leaves a hole before it, and the entries before the hole
   * may never have been committed. The zxids alone do not show that: the hole can be the end of an epoch. But if the log has the last
   * entry of a snapshot, everything before that entry equals the leader's log (ZAB's log matching).
   *
   * @param snapshots Newest first.
   */
  *#hasNoHole(after: Zxid, through: Zxid, logs: readonly ZxidFileName[], snapshots: readonly Zxid[]): Reading<boolean> {
    // A purged snapshot may have been a leader's. Within one epoch, the counters show every hole.
    const oldest = snapshots.at(-1) ?? 0;
    if (epochOf(after) < epochOf(oldest)) return false;
    for (const zxid of this.#isLogged.keys()) if (zxid < oldest) this.#isLogged.delete(zxid);
    for (const zxid of snapshots.filter((each) => each > after && each <= through)) {
      const isLogged = this.#isLogged.get(zxid) ?? (yield* this.#seek(zxid, logs))?.zxid === zxid;
      this.#isLogged.set(zxid, isLogged);
      if (!isLogged) return false;
    }
    return true;
  }

  /** The first record with this zxid or, if there is none, the last one before it. */
  *#seek(zxid: Zxid, logs: readonly ZxidFileName[]): Reading<Position | undefined> {
    const index = logs.findLastIndex((file) => file.zxid <= zxid);
    const [before, name] = [logs[index - 1]?.name, logs[index]?.name];
    if (name === undefined) return undefined;
    const known = this.#positions.find((each) => each.zxid === zxid && (each.name === name || each.name === before));
    if (known !== undefined) return known;
    // A file of Apache ZooKeeper can begin with repeats, see log-repeats.ts.
    if (before !== undefined && decodeLogHeader(yield { name, offset: 0, length: LOG_HEADER_BYTES }) === 'apache') {
      const original = yield* this.#seekInFile(zxid, before);
      if (original?.zxid === zxid) return original;
    }
    return yield* this.#seekInFile(zxid, name);
  }

  *#seekInFile(zxid: Zxid, name: string): Reading<Position | undefined> {
    let found: Position | undefined;
    for (const known of this.#positions) {
      if (known.name === name && known.zxid <= zxid && known.zxid > (found?.zxid ?? -1)) found = known;
    }
    let previous = found?.zxid ?? -1;
    const scanned = yield* scan(name, found?.end ?? LOG_HEADER_BYTES, (record) => {
      if (record.zxid <= previous) return 'skip';
      if (record.zxid > zxid) return 'stop';
      previous = record.zxid;
      return record.zxid === zxid ? 'last' : 'more';
    });
    this.#remember(scanned);
    return scanned ?? found;
  }

  /**
   * The records with `after < zxid <= through`, up to the size of a batch or to a hole.
   * @param start The result of {@link #seek} for `after`.
   * @returns `repeats` are the records that were skipped, and that would have changed the tree.
   */
  *#readAfter(
    after: Zxid,
    start: Position | undefined,
    through: Zxid,
    logs: readonly ZxidFileName[],
  ): Reading<{ records: Uint8Array[]; first: Zxid | undefined; last: Position | undefined; repeats: RecordId[] }> {
    const records: Uint8Array[] = [];
    const repeats: RecordId[] = [];
    let first: Zxid | undefined;
    let last: Position | undefined;
    let previous = after;
    let bytes = 0;
    let isDone = after === through;
    const accept = (record: RecordWalker): Verdict => {
      if (record.zxid <= previous) {
        if (!isErrorEntry(record.entry)) repeats.push({ zxid: record.zxid, checksum: record.checksum });
        return 'skip';
      }
      isDone = record.zxid > through || !followsInLog(previous, record.zxid);
      if (isDone) return 'stop';
      first ??= record.zxid;
      previous = record.zxid;
      bytes += record.end - record.start;
      isDone = previous === through || bytes >= this.#batchBytes;
      return isDone ? 'last' : 'more';
    };
    const firstIndex = logs.findIndex(({ name, zxid }) => name === start?.name || zxid > after);
    for (const { name } of firstIndex === -1 ? [] : logs.slice(firstIndex)) {
      if (isDone) break;
      const offset = name === start?.name ? start.end : LOG_HEADER_BYTES;
      last = (yield* scan(name, offset, accept, records)) ?? last;
    }
    this.#remember(last);
    return { records, first, last, repeats };
  }

  /** If two transactions have one zxid, the member may have applied both, and only a snapshot shows the result. */
  *#equalTheirOriginals(repeats: readonly RecordId[], logs: readonly ZxidFileName[]): Reading<boolean> {
    for (const { zxid, checksum } of repeats) {
      const original = yield* this.#seek(zxid, logs);
      if (original?.zxid === zxid && original.checksum !== checksum) return false;
    }
    return true;
  }

  #remember(position: Position | undefined): void {
    if (position === undefined || this.#positions.includes(position)) return;
    if (this.#positions.push(position) > POSITIONS_MAX) this.#positions.shift();
  }
}

/** Whether a scan takes a record and continues, takes it and ends, continues without it, or ends before it. */
type Verdict = 'more' | 'last' | 'skip' | 'stop';

/**
 * Walks over the records of a file from `offset`, and returns the position of the last one that it took. The end of the file may be
 * written meanwhile, so `accept` must end the scan at the last durable record.
 *
 * @param taken Receives the records that were taken.
 */
function* scan(
  name: string,
  offset: number,
  accept: (record: RecordWalker) => Verdict,
  taken?: Uint8Array[],
): Reading<Position | undefined> {
  let last: Position | undefined;
  for (let at = offset, length = READ_BYTES_MIN; ;) {
    const bytes = yield { name, offset: at, length };
    const record = new RecordWalker(bytes);
    let verdict: Verdict = 'more';
    // The records from `start` to `end` are taken, and not passed on yet.
    let [start, end, zxid, checksum] = [0, 0, 0, 0];
    const passOn = (): void => {
      if (end <= start) return;
      last = { zxid, checksum, name, end: at + end };
      taken?.push(bytes.subarray(start, end));
    };
    while (verdict !== 'last' && verdict !== 'stop' && record.next()) {
      verdict = accept(record);
      if (verdict === 'skip') {
        passOn();
        start = record.end;
      } else if (verdict !== 'stop') ({ end, zxid, checksum } = record);
    }
    passOn();
    if (verdict === 'last' || verdict === 'stop' || record.cutBytes === 0 || bytes.length < length) return last;
    at += record.end;
    length = Math.max(Math.min(length * 8, READ_BYTES_MAX), record.cutBytes);
  }
}
