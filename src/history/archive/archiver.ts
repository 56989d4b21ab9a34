import type { ChangeAnswer, ChangeBatch, ChangeCursor, ChangeRequest } from '../../common/change-stream.ts';
import { assert } from '../../common/errors.ts';
import { counterOf, epochOf, type Zxid } from '../../common/zxid.ts';
import { ChangeFollower, isCaughtUp, type FollowerStep } from '../timeline/change-follower.ts';
import type { ArchiveClock, ClockReading, LocalTime } from './clock.ts';
import { dateBatch, NO_TIMES, type RangeTimes, type Retimed } from './dating.ts';
import type { Mark } from './layout.ts';
import { byteLengthOf, SEGMENT_BYTES, type Segment, type SegmentHeader } from './segment.ts';

export interface ArchiverOptions {
  /** The id of the timeline in the archive, and that which the members report. */
  readonly timeline: string;
  readonly ensembleTimeline: string;
  readonly members: number;
  readonly clock: ArchiveClock;
  /** Reading pauses while this much is not stored. The members' logs are the buffer for longer failures of the store. */
  readonly bufferBytesMax?: number;
  /** A segment ends with the batch that reaches this size. */
  readonly segmentBytes?: number;
  /** See {@link ChangeFollower}. */
  readonly patienceMs?: number;
}

const BUFFER_BYTES_MAX = 32 * 1024 * 1024;

/** Transactions that are not stored yet. */
interface Buffered {
  readonly after: ChangeCursor;
  readonly last: ChangeCursor;
  readonly records: readonly Uint8Array[];
  readonly retimed: readonly Retimed[];
  times: RangeTimes;
  /** When nothing else was committed, by the monotonic clock. */
  caughtUpAtMs: number | undefined;
}

/**
 * Turns the stream of one timeline into segments. One loop asks members ({@link nextRead}), and another one stores
 * ({@link nextSegment}). It keeps nothing durable but the archive itself, so it may be killed at any moment.
 *
 * Archivers of one ensemble need no coordination. Each stores its own segments, and readers skip the transactions that repeat.
 */
export class Archiver {
  readonly #options: ArchiverOptions;
  readonly #follower: ChangeFollower;
  #tail: SegmentHeader | undefined;
  readonly #buffer: Buffered[] = [];
  /** The segment that is being stored, and how many items of the buffer it has. */
  #pending: { readonly segment: Segment; readonly items: number } | undefined;
  #times: RangeTimes;
  #reading: ClockReading | undefined;
  #mark: Mark | undefined;
  #completeAtMs: number | undefined;
  #committedZxid: Zxid = 0;

  /** @param tail The last segment of the timeline that can be read. */
  constructor(tail: SegmentHeader | undefined, options: ArchiverOptions) {
    this.#options = options;
    this.#tail = tail;
    this.#times = tail ?? NO_TIMES;
    const request = { timeline: options.ensembleTimeline, after: tail?.last };
    this.#follower = new ChangeFollower(options.members, request, options.patienceMs);
  }

  /** The last segment that it has stored, or else that with which it started. */
  get tail(): SegmentHeader | undefined {
    return this.#tail;
  }

  /** The clocks at the last batch. */
  get reading(): ClockReading | undefined {
    return this.#reading;
  }

  /** Of all that was read. */
  get times(): RangeTimes {
    return this.#times;
  }

  /** When the stored segments last had every acknowledged write, by the monotonic clock. */
  get completeAtMs(): number | undefined {
    return this.#completeAtMs;
  }

  /** A later time than the last segment has, until which nothing followed that segment. */
  get mark(): Mark | undefined {
    return this.#mark;
  }

  /** Committed transactions that are not stored. Of an earlier epoch that was not read to its end, none count. */
  get lagTransactions(): number {
    const stored = this.#tail?.last.zxid ?? this.#committedZxid;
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
  handleAnswer(answer: ChangeAnswer | undefined, askedAt: LocalTime): FollowerStep {
    const step = this.#follower.handle(answer, askedAt.monotonicMs);
    if (step.type === 'tooOld') this.#follower.seek(undefined);
    if (step.type === 'batch') this.#add(step, askedAt);
    return step;
  }

  /** The segment to store. It stays the same until {@link handleStored}, because a write that failed may have taken effect. */
  nextSegment(): Segment | undefined {
    this.#pending ??= this.#buildSegment();
    return this.#pending?.segment;
  }

  /** {@link nextSegment} is durable. */
  handleStored(): void {
    assert(this.#pending !== undefined, 'no segment was being stored');
    const stored = this.#buffer.splice(0, this.#pending.items);
    for (const { caughtUpAtMs } of stored) this.#completeAtMs = caughtUpAtMs ?? this.#completeAtMs;
    this.#tail = this.#pending.segment.header;
    this.#pending = undefined;
    this.#mark = undefined;
  }

  #add(batch: ChangeBatch, askedAt: LocalTime): void {
    const { last, records } = batch;
    const previous = this.#buffer.at(-1);
    const reached = (previous ?? this.#tail)?.last;
    const after = reached?.zxid === batch.after ? reached : undefined;
    const caughtUpAtMs = isCaughtUp(batch) ? askedAt.monotonicMs : undefined;
    const reading = this.#options.clock.read(batch.syncedAtMs, askedAt);
    const { times, retimed } = dateBatch(
      after === undefined ? NO_TIMES : this.#times,
      { records, lastZxid: last.zxid, isCaughtUp: caughtUpAtMs !== undefined },
      reading,
    );
    this.#times = times;
    this.#reading = reading;
    this.#committedZxid = batch.committedZxid;
    if (last.zxid !== reached?.zxid) {
      this.#buffer.push({ after: after ?? { zxid: batch.after }, last, records, retimed, times, caughtUpAtMs });
    } else if (previous === undefined) {
      this.#completeAtMs = caughtUpAtMs;
      if (reading.isAgreed) this.#mark = { zxid: last.zxid, timeMs: times.completeUntilMs };
    } else {
      Object.assign(previous, { times, caughtUpAtMs });
    }
  }

  #buildSegment(): { readonly segment: Segment; readonly items: number } | undefined {
    const [first, ...later] = this.#buffer;
    if (first === undefined) return undefined;
    const items = [first];
    let [end, bytes] = [first, byteLengthOf(first.records)];
    for (const item of later) {
      if (item.after.zxid !== end.last.zxid || bytes >= (this.#options.segmentBytes ?? SEGMENT_BYTES)) break;
      items.push((end = item));
      bytes += byteLengthOf(item.records);
    }
    const storedZxid = this.#tail?.last.zxid;
    const header: SegmentHeader = {
      timeline: this.#options.timeline,
      after: first.after,
      last: end.last,
      gapAfter: storedZxid === first.after.zxid ? undefined : (storedZxid ?? 0),
      ...end.times,
      retimed: items.flatMap(({ retimed }) => retimed),
    };
    return { segment: { header, records: items.flatMap(({ records }) => records) }, items: items.length };
  }
}
