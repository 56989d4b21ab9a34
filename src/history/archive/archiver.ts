import type { ChangeAnswer, ChangeBatch, ChangeCursor, ChangeRequest } from '../../common/change-stream.ts';
import { assert, CodedError } from '../../common/errors.ts';
import { counterOf, epochOf, formatZxid, type Zxid } from '../../common/zxid.ts';
import type { LogEntry } from '../../protocol/transactions.ts';
import { entriesOf, RecordWalker } from '../../state/storage/formats/log-records.ts';
import { ChangeFollower, isCaughtUp, type FollowerStep } from '../timeline/change-follower.ts';
import type { Mark } from './layout.ts';
import { byteLengthOf, type Segment, type SegmentHeader } from './segment.ts';

/** Where the chain of a timeline continues. */
export interface ChainEnd {
  readonly nextSegment: number;
  /** The last segment that can be read. */
  readonly tail: SegmentHeader | undefined;
  /** The stored size of all segments so far, deleted ones included. */
  readonly bytes: number;
}

export interface ArchiverOptions {
  /** The id of the timeline in the archive, and that which the members report. */
  readonly timeline: string;
  readonly ensembleTimeline: string;
  readonly members: number;
  /** Reading pauses while this much is not stored. The members' logs are the buffer for longer failures of the store. */
  readonly bufferBytesMax?: number;
  /** A segment ends with the batch that reaches this size. */
  readonly segmentBytes?: number;
  /** See {@link ChangeFollower}. */
  readonly patienceMs?: number;
}

const BUFFER_BYTES_MAX = 32 * 1024 * 1024;
const SEGMENT_BYTES = 8 * 1024 * 1024;

/** Transactions that are not stored yet. */
interface Buffered {
  readonly after: Zxid;
  readonly last: ChangeCursor;
  readonly records: readonly Uint8Array[];
  /** 0 if more was committed when they were read. */
  completeUntilMs: number;
}

/**
 * Turns the stream of one timeline into a chain of segments. One loop asks members ({@link nextRead}), and another one stores
 * ({@link nextSegment}). It keeps nothing durable but the archive itself, so it may be killed at any moment.
 *
 * A segment is stored only if its number is free. So several archivers build one chain: the one that loses a number compares the
 * winner's segment with its own transactions, and continues after it.
 */
export class Archiver {
  readonly #options: ArchiverOptions;
  readonly #follower: ChangeFollower;
  #end: ChainEnd;
  #buffer: Buffered[] = [];
  /** The segment that is being stored, and how many items of the buffer it has. */
  #pending: { readonly segment: Segment; readonly items: number } | undefined;
  /** Until when nothing followed the tail, as far as that is not stored yet. */
  #idleUntilMs = 0;
  #committedZxid: Zxid = 0;

  constructor(end: ChainEnd, options: ArchiverOptions) {
    this.#options = options;
    this.#end = end;
    const request = { timeline: options.ensembleTimeline, after: end.tail?.last };
    this.#follower = new ChangeFollower(options.members, request, options.patienceMs);
  }

  get end(): ChainEnd {
    return this.#end;
  }

  /** Committed transactions that are not stored. Of an earlier epoch that was not read to its end, none count. */
  get lagTransactions(): number {
    const stored = this.#end.tail?.last.zxid ?? this.#committedZxid;
    const isSameEpoch = epochOf(stored) >= epochOf(this.#committedZxid);
    return isSameEpoch ? Math.max(0, this.#committedZxid - stored) : counterOf(this.#committedZxid);
  }

  /** What to ask which member. Undefined while the buffer is full. */
  nextRead(): { readonly member: number; readonly request: ChangeRequest } | undefined {
    const bytes = this.#buffer.reduce((sum, { records }) => sum + byteLengthOf(records), 0);
    const isFull = bytes >= (this.#options.bufferBytesMax ?? BUFFER_BYTES_MAX);
    return isFull ? undefined : { member: this.#follower.member, request: this.#follower.request };
  }

  /**
   * See {@link ChangeFollower.handle}. After `tooOld` it continues at the ensemble's current position, which leaves a gap. After
   * `otherTimeline` and `diverged` this timeline has ended: store the remaining segments.
   */
  handleAnswer(request: ChangeRequest, answer: ChangeAnswer | undefined, nowMs: number): FollowerStep {
    const step = this.#follower.handle(request, answer, nowMs);
    if (step.type === 'tooOld') this.#follower.seek(undefined);
    if (step.type === 'batch') this.#add(step);
    return step;
  }

  /** The segment to store. It stays the same until one of the handlers is called, because a write that failed may have taken effect. */
  nextSegment(): Segment | undefined {
    this.#pending ??= this.#buildSegment();
    return this.#pending?.segment;
  }

  /** {@link nextSegment} is durable, and has this size in the store. */
  handleStored(storedBytes: number): void {
    assert(this.#pending !== undefined, 'no segment was being stored');
    this.#buffer.splice(0, this.#pending.items);
    this.#extend(this.#pending.segment.header, storedBytes);
  }

  /**
   * The next number is taken by this segment: of another archiver, or of an attempt whose response was lost.
   * @throws CodedError ZK_ARCHIVE_CONFLICT if it has other transactions at the same zxids.
   */
  handleTaken(segment: Segment, storedBytes: number): void {
    const { header } = segment;
    for (const item of this.#buffer) checkOverlap(segment, item);
    this.#extend(header, storedBytes);
    const remaining = this.#buffer.filter(({ last }) => last.zxid > header.last.zxid);
    const [first, ...others] = remaining;
    if (first !== undefined && first.after <= header.last.zxid) {
      const records = first.records.map((part) => recordsAfter(part, header.last.zxid));
      this.#buffer = [{ ...first, after: header.last.zxid, records }, ...others];
    } else {
      this.#buffer = [];
      this.#follower.seek(header.last);
    }
  }

  /** Returns, once, a later time until which the stored segments are complete. */
  takeMark(): Mark | undefined {
    const { tail } = this.#end;
    const timeMs = this.#idleUntilMs;
    this.#idleUntilMs = 0;
    return tail === undefined || timeMs === 0 ? undefined : { segment: tail.number, timeMs };
  }

  #add(batch: ChangeBatch): void {
    const { after, last, records } = batch;
    const completeUntilMs = isCaughtUp(batch) ? batch.syncedAtMs : 0;
    this.#committedZxid = batch.committedZxid;
    const previous = this.#buffer.at(-1);
    if (last.zxid !== (previous ?? this.#end.tail)?.last.zxid) {
      this.#buffer.push({ after, last, records, completeUntilMs });
    } else if (previous === undefined) {
      this.#idleUntilMs = completeUntilMs;
    } else {
      previous.completeUntilMs = completeUntilMs;
    }
  }

  #buildSegment(): { readonly segment: Segment; readonly items: number } | undefined {
    const [first] = this.#buffer;
    if (first === undefined) return undefined;
    const { nextSegment: number, tail, bytes: bytesBefore } = this.#end;
    const before = tail?.last.zxid === first.after ? tail : undefined;
    let { lastTimeMs = 0, maxTimeMs = 0, completeUntilMs = 0 } = before ?? {};
    let last: ChangeCursor = { zxid: first.after };
    const records: Uint8Array[] = [];
    let items = 0;
    for (const item of this.#buffer) {
      if (item.after !== last.zxid || byteLengthOf(records) >= (this.#options.segmentBytes ?? SEGMENT_BYTES)) break;
      for (const part of item.records) {
        for (const record = new RecordWalker(part); record.next();) {
          lastTimeMs = record.timeMs;
          maxTimeMs = Math.max(maxTimeMs, lastTimeMs);
        }
      }
      records.push(...item.records);
      completeUntilMs = item.completeUntilMs === 0 ? completeUntilMs : item.completeUntilMs;
      last = item.last;
      items++;
    }
    const position = { timeline: this.#options.timeline, number, range: before?.range ?? number, after: first.after };
    const header = { ...position, last, lastTimeMs, maxTimeMs, completeUntilMs, bytesBefore };
    return { segment: { header, records }, items };
  }

  #extend(tail: SegmentHeader, storedBytes: number): void {
    this.#end = { nextSegment: tail.number + 1, tail, bytes: tail.bytesBefore + storedBytes };
    this.#pending = undefined;
    this.#idleUntilMs = 0;
  }
}

function recordsAfter(records: Uint8Array, zxid: Zxid): Uint8Array {
  const record = new RecordWalker(records);
  while (record.next()) if (record.zxid > zxid) return records.subarray(record.start);
  return records.subarray(record.end);
}

function checkOverlap({ header, records }: Segment, own: Buffered): void {
  const after = Math.max(header.after, own.after);
  const through = Math.min(header.last.zxid, own.last.zxid);
  if (after >= through) return;
  const [stored, read] = [entriesOf(records, after, through), entriesOf(own.records, after, through)];
  if (stored.length === read.length && stored.every((entry, at) => isSameEntry(entry, read[at]))) return;
  throw new CodedError(
    'ZK_ARCHIVE_CONFLICT',
    `segment ${header.number} of timeline ${header.timeline} has other transactions between ${formatZxid(after)} and ` +
      `${formatZxid(through)} than this ensemble; give each ensemble an archive location of its own`,
  );
}

function isSameEntry({ bytes }: LogEntry, other: LogEntry | undefined): boolean {
  return bytes.length === other?.bytes.length && bytes.every((byte, at) => byte === other.bytes[at]);
}
