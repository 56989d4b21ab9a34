import type { ChangeAnswer, ChangeCursor, ChangeRequest } from '../../common/change-stream.ts';
import { INITIAL_TIMELINE } from '../../common/change-stream.ts';
import { formatZxid, type Zxid } from '../../common/zxid.ts';
import { Archiver } from '../../history/archive/archiver.ts';
import { needsBase } from '../../history/archive/base-schedule.ts';
import { ArchiveClock } from '../../history/archive/clock.ts';
import { timeOf } from '../../history/archive/dating.ts';
import type { Segment } from '../../history/archive/segment.ts';
import { ChangeFollower, isCaughtUp, type FollowerStep } from '../../history/timeline/change-follower.ts';
import { entriesOf, RecordWalker } from '../../state/storage/formats/log-records.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Environment } from '../cluster/environment.ts';
import { START_TIME_MS } from '../cluster/server.ts';
import type { StreamPart } from '../history/streams.ts';
import { ArchiveBucket } from './archive-bucket.ts';

const ANSWER_TIMEOUT_MS = 1000;
const PATIENCE_MS = 3000;

/** Much smaller than in production, so that every run reaches them. */
const ARCHIVER_LIMITS = { bufferBytesMax: 10_000, segmentBytes: 3000, patienceMs: PATIENCE_MS };

/** How long a reader is down, or the bucket is away. Some logs are purged meanwhile. */
const OUTAGES_MS = [0, 100, 1000, 6000];

/** How wrong the clock of the archivers is after a jump. */
const CLOCK_SKEWS_MS = [0, 0, 8 * 86_400_000, -8 * 86_400_000];

const RESTORE_INTERVAL_MS = 3000;

/**
 * A subscriber and two archivers that follow the stream of committed transactions, with the production code for cursors and segments.
 * Until {@link endFaults} they crash, change servers, and lose responses of their bucket. The clock of the archivers jumps, and the
 * bucket loses segments and gets foreign ones.
 */
export class StreamReaders {
  private readonly cluster: Cluster;
  private readonly environment: Environment;
  private readonly bucket: ArchiveBucket;
  /** For each time that the archive may confirm, when the server began the answer on which it rests. */
  private readonly answeredAtMs = new Map<number, number>();
  private clockSkewMs = 0;
  private bucketAwayUntilMs = 0;
  private hasFaults = true;

  constructor(cluster: Cluster, environment: Environment) {
    this.cluster = cluster;
    this.environment = environment;
    this.bucket = new ArchiveBucket(environment);
  }

  start(): void {
    this.subscribe(undefined);
    this.archive();
    if (this.environment.random.chance(0.5)) this.archive();
    this.keepRestoring();
  }

  endFaults(): void {
    this.hasFaults = false;
    this.clockSkewMs = 0;
  }

  /** Runs a subscriber from the cursor that its predecessor has saved. */
  private subscribe(saved: ChangeCursor | undefined): void {
    const { scheduler, random, history } = this.environment;
    const follower = new ChangeFollower(this.cluster.ids.length, { after: saved }, PATIENCE_MS);
    const firstServer = random.between(0, this.cluster.ids.length);
    const read = (): void => {
      const { request } = follower;
      if (this.isFault(0.05)) return void scheduler.after(random.pick(OUTAGES_MS), () => this.subscribe(request.after));
      this.ask(firstServer + follower.member, request, (answer) => {
        const step = follower.handle(answer, scheduler.nowMs);
        if (step.type === 'tooOld') follower.seek(undefined);
        if (step.type === 'batch') {
          const part = { after: step.after, last: step.last.zxid, entries: entriesOf(step.records) };
          history.streams.received.push({ ...part, startsRange: request.after === undefined });
        }
        this.continueAfter(step, request, read);
      });
    };
    read();
  }

  /** Runs an archiver process, which knows only what is in the bucket. */
  private archive(): void {
    const { scheduler, random, history } = this.environment;
    const { bucket } = this;
    const { tail } = bucket;
    const names = { timeline: INITIAL_TIMELINE, ensembleTimeline: INITIAL_TIMELINE };
    const options = { ...names, members: this.cluster.ids.length, clock: new ArchiveClock(), ...ARCHIVER_LIMITS };
    const archiver = new Archiver(tail, options);
    const start = tail?.last.zxid;
    const written: StreamPart[] =
      start === undefined ? [] : [{ after: start, last: start, entries: [], startsRange: true }];
    const writer = String(history.streams.written.push(written)).padStart(8, '0');
    const firstServer = random.between(0, this.cluster.ids.length);
    /** The transactions that it read while it knew the time. */
    const dated = new Set<Zxid>();
    let isRunning = true;
    const read = (): void => {
      if (!isRunning) return;
      const next = archiver.nextRead();
      if (next === undefined) return void scheduler.after(100, read);
      if (this.isFault(0.05)) this.clockSkewMs = random.pick(CLOCK_SKEWS_MS);
      const monotonicMs = Math.floor(scheduler.nowMs);
      const askedAt = { monotonicMs, wallMs: START_TIME_MS + monotonicMs + this.clockSkewMs };
      this.ask(firstServer + next.member, next.request, (answer, skewMs) => {
        const wasConfirmed = archiver.times.completeUntilMs > 0;
        const isBatch = answer?.type === 'batch';
        const sent = isBatch
          ? { ...answer, syncedAtMs: Math.floor(START_TIME_MS + answer.syncedAtMs + skewMs) }
          : answer;
        const step = archiver.handleAnswer(sent, askedAt);
        const { reading } = archiver;
        if (isBatch && reading?.isAgreed === true) {
          const earlierMs = this.answeredAtMs.get(reading.timeMs) ?? Infinity;
          this.answeredAtMs.set(reading.timeMs, Math.min(earlierMs, answer.syncedAtMs));
          if (wasConfirmed) for (const { zxid } of entriesOf(answer.records)) dated.add(zxid);
        }
        this.continueAfter(step, next.request, read);
      });
    };
    const write = (): void => {
      const segment = archiver.nextSegment();
      const { mark } = archiver;
      if (mark !== undefined) this.confirm(mark.zxid, mark.timeMs);
      scheduler.after(random.between(1, 200), () => {
        const isStored = segment !== undefined && this.put(segment, writer, dated);
        const hasLostEnd = (bucket.tail?.last.zxid ?? -1) < (archiver.tail?.last.zxid ?? -1);
        if (hasLostEnd || this.isFault(0.02)) {
          isRunning = false;
          return void scheduler.after(hasLostEnd ? 0 : random.pick(OUTAGES_MS), () => this.archive());
        }
        if (isStored) {
          const { after, last, gapAfter } = segment.header;
          const entries = entriesOf(segment.records);
          written.push({ after: after.zxid, last: last.zxid, entries, startsRange: gapAfter !== undefined });
          archiver.handleStored();
          bucket.merge(writer, this.isFault(0.2));
        }
        const { reading } = archiver;
        if (reading !== undefined && needsBase(bucket, archiver, Infinity)) {
          bucket.putBase({ zxid: bucket.tail?.last.zxid ?? 0, timeMs: reading.timeMs });
        }
        write();
      });
    };
    read();
    write();
  }

  /** A write that fails may have taken effect. */
  private put(segment: Segment, writer: string, dated: ReadonlySet<Zxid>): boolean {
    const { scheduler, random, history } = this.environment;
    if (this.isFault(0.02)) this.bucketAwayUntilMs = scheduler.nowMs + random.pick(OUTAGES_MS);
    if (scheduler.nowMs < this.bucketAwayUntilMs) return false;
    this.bucket.put(segment, writer);
    const { after, last, gapAfter, completeUntilMs, retimed } = segment.header;
    if (gapAfter !== undefined) history.streams.recordedGaps.push({ after: gapAfter, last: after.zxid });
    if (completeUntilMs > 0) this.confirm(last.zxid, completeUntilMs);
    for (const part of segment.records) {
      for (const record = new RecordWalker(part); record.next();) {
        const timeMs = timeOf(record, retimed) - START_TIME_MS;
        if (dated.has(record.zxid))
          history.streams.datings.push({ zxid: record.zxid, timeMs, storedAtMs: scheduler.nowMs });
      }
    }
    return !this.isFault(0.1);
  }

  private confirm(zxid: Zxid, timeMs: number): void {
    const atMs = this.answeredAtMs.get(timeMs) ?? -Infinity;
    this.environment.history.streams.confirmations.push({ zxid, atMs, claimedMs: timeMs - START_TIME_MS });
  }

  private keepRestoring(): void {
    if (this.isFault(0.2)) this.bucket.loseSegment();
    if (this.isFault(0.3)) this.bucket.restoreWithForeignSegment();
    else this.bucket.restore();
    this.environment.scheduler.after(RESTORE_INTERVAL_MS, () => this.keepRestoring());
  }

  /** @param server An index into the cluster's ids, of any size. */
  private ask(
    server: number,
    request: ChangeRequest,
    done: (answer: ChangeAnswer | undefined, clockSkewMs: number) => void,
  ): void {
    const { scheduler, random } = this.environment;
    const { ids } = this.cluster;
    const id = ids[server % ids.length] ?? 0;
    const clockSkewMs = this.cluster.clockSkewMsOf(id);
    let isDone = false;
    const finish = (answer: ChangeAnswer | undefined): void => {
      if (!isDone) scheduler.after(random.between(1, 10), () => done(answer, clockSkewMs));
      isDone = true;
    };
    scheduler.after(ANSWER_TIMEOUT_MS, () => finish(undefined));
    const feed = this.isFault(0.1) ? undefined : this.cluster.feedOf(id);
    if (feed === undefined) finish(undefined);
    else feed.answer(request, finish);
  }

  private continueAfter(step: FollowerStep, { after }: ChangeRequest, read: () => void): void {
    const { scheduler, random, history } = this.environment;
    if (step.type === 'diverged' || step.type === 'otherTimeline') {
      history.streams.errors.push(`the cursor ${formatZxid(after?.zxid ?? 0)} was rejected as ${step.type}`);
      return;
    }
    if (step.type === 'tooOld') history.streams.lostCursors.add(after?.zxid);
    const pauses = step.type === 'wait' || (step.type === 'batch' && isCaughtUp(step));
    scheduler.after(pauses ? random.between(50, 800) : 0, read);
  }

  private isFault(probability: number): boolean {
    return this.hasFaults && this.environment.random.chance(probability);
  }
}
