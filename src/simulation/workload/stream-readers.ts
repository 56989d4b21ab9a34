import type { ChangeAnswer, ChangeCursor, ChangeRequest } from '../../common/change-stream.ts';
import { INITIAL_TIMELINE } from '../../common/change-stream.ts';
import { formatZxid } from '../../common/zxid.ts';
import { Archiver } from '../../history/archive/archiver.ts';
import { byteLengthOf, type Segment } from '../../history/archive/segment.ts';
import { ChangeFollower, isCaughtUp, type FollowerStep } from '../../history/timeline/change-follower.ts';
import { entriesOf } from '../../state/storage/formats/log-records.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Environment } from '../cluster/environment.ts';

const ANSWER_TIMEOUT_MS = 1000;
const PATIENCE_MS = 3000;

/** Much smaller than in production, so that every run reaches them. */
const ARCHIVER_LIMITS = { bufferBytesMax: 10_000, segmentBytes: 3000, patienceMs: PATIENCE_MS };

/** How long a reader is down, or the bucket is away. Some logs are purged meanwhile. */
const OUTAGES_MS = [0, 100, 1000, 6000];

/**
 * A subscriber and two archivers that follow the stream of committed transactions, with the production code for cursors and segments.
 * Until {@link endFaults} they crash, change servers, and lose responses of their bucket.
 */
export class StreamReaders {
  private readonly cluster: Cluster;
  private readonly environment: Environment;
  private readonly bucket: Segment[] = [];
  private bucketAwayUntilMs = 0;
  private hasFaults = true;

  constructor(cluster: Cluster, environment: Environment) {
    this.cluster = cluster;
    this.environment = environment;
  }

  start(): void {
    this.subscribe(undefined);
    this.archive();
    if (this.environment.random.chance(0.5)) this.archive();
  }

  endFaults(): void {
    this.hasFaults = false;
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
        const step = follower.handle(request, answer, scheduler.nowMs);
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
    const end = { nextSegment: this.bucket.length, tail: this.bucket.at(-1)?.header, bytes: 0 };
    const names = { timeline: INITIAL_TIMELINE, ensembleTimeline: INITIAL_TIMELINE };
    const archiver = new Archiver(end, { ...names, members: this.cluster.ids.length, ...ARCHIVER_LIMITS });
    const firstServer = random.between(0, this.cluster.ids.length);
    let isRunning = true;
    const read = (): void => {
      if (!isRunning) return;
      const next = archiver.nextRead();
      if (next === undefined) return void scheduler.after(100, read);
      this.ask(firstServer + next.member, next.request, (answer) => {
        this.continueAfter(archiver.handleAnswer(next.request, answer, scheduler.nowMs), next.request, read);
      });
    };
    const write = (): void => {
      const segment = archiver.nextSegment();
      const mark = archiver.takeMark();
      const marked = mark && this.bucket[mark.segment];
      if (mark && marked) history.streams.confirmations.push({ zxid: marked.header.last.zxid, atMs: mark.timeMs });
      scheduler.after(random.between(1, 200), () => {
        const result = segment && this.put(segment);
        if (this.isFault(0.02)) {
          isRunning = false;
          return void scheduler.after(random.pick(OUTAGES_MS), () => this.archive());
        }
        if (result === 'created') archiver.handleStored(1);
        if (result === 'taken') this.followOthers(archiver);
        write();
      });
    };
    read();
    write();
  }

  private followOthers(archiver: Archiver): void {
    try {
      for (const segment of this.bucket.slice(archiver.end.nextSegment)) {
        archiver.handleTaken(segment, byteLengthOf(segment.records));
      }
    } catch (error) {
      this.environment.history.streams.errors.push(`an archiver failed: ${String(error)}`);
    }
  }

  /** A conditional write. One that fails may have taken effect. */
  private put(segment: Segment): 'created' | 'taken' | 'failed' {
    const { scheduler, random, history } = this.environment;
    if (this.isFault(0.02)) this.bucketAwayUntilMs = scheduler.nowMs + random.pick(OUTAGES_MS);
    if (scheduler.nowMs < this.bucketAwayUntilMs) return 'failed';
    const { number, range, after, last, completeUntilMs } = segment.header;
    if (this.bucket[number] !== undefined) return 'taken';
    this.bucket[number] = segment;
    const entries = entriesOf(segment.records);
    history.streams.archived[number] = { after, last: last.zxid, entries, startsRange: range === number };
    history.streams.confirmations.push({ zxid: last.zxid, atMs: completeUntilMs });
    return this.isFault(0.1) ? 'failed' : 'created';
  }

  /** @param server An index into the cluster's ids, of any size. */
  private ask(server: number, request: ChangeRequest, done: (answer: ChangeAnswer | undefined) => void): void {
    const { scheduler, random } = this.environment;
    const { ids } = this.cluster;
    let isDone = false;
    const finish = (answer: ChangeAnswer | undefined): void => {
      if (!isDone) scheduler.after(random.between(1, 10), () => done(answer));
      isDone = true;
    };
    scheduler.after(ANSWER_TIMEOUT_MS, () => finish(undefined));
    const feed = this.isFault(0.1) ? undefined : this.cluster.feedOf(ids[server % ids.length] ?? 0);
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
