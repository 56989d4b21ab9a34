import { EventEmitter, once } from 'node:events';
import { CodedError } from '../../common/errors.ts';
import { formatZxid } from '../../common/zxid.ts';
import { markKey, segmentKey } from '../archive/layout.ts';
import { SegmentChain } from '../archive/segment-chain.ts';
import { encodeSegment, type Segment } from '../archive/segment.ts';
import { isCaughtUp } from '../timeline/change-follower.ts';
import type { ArchiverContext, TimelineRun } from './timeline-run.ts';
import { pause } from './timers.ts';

/** How often the stream is read, and so how often a segment is stored, unless there is a backlog. */
const READ_INTERVAL_MS = 1000;

/** How soon the members are asked again after none has answered: an election takes less. */
const RETRY_MS = 250;

/** How often an idle archive is confirmed as complete. Each mark replaces the one before. */
const MARK_INTERVAL_MS = 2000;

/** After a longer pause, retention of another archiver may have freed the next number, so that a write there would succeed. */
const STALE_END_MS = 60_000;

/** Why no further segments follow. `stale`: the chain has to be listed again. */
export type WriterEnd = 'otherTimeline' | 'diverged' | 'finished' | 'stale';

/** Runs the {@link Archiver}: reads the stream and stores segments and marks, each in a loop of its own. */
export class SegmentWriter {
  readonly #context: ArchiverContext;
  readonly #run: TimelineRun;
  readonly #chain: SegmentChain;
  /** `batch` and `stored` wake the other loop. */
  readonly #events = new EventEmitter();
  #end: WriterEnd | undefined;
  #markedAtMs = 0;
  /** When the store last showed that the next number is the right one. The wall clock also counts while the machine is suspended. */
  #endSeenAtMs = Date.now();

  constructor(context: ArchiverContext, run: TimelineRun) {
    this.#context = context;
    this.#run = run;
    this.#chain = new SegmentChain(context.store, run.catalog.id);
  }

  /**
   * Reads until the timeline ends.
   * @param finish Ends it too, after what is committed by then.
   */
  async read(signal: AbortSignal, finish: AbortSignal): Promise<void> {
    const { members, health, logger, counts } = this.#context;
    const { archiver } = this.#run;
    while (this.#end === undefined) {
      const next = archiver.nextRead();
      if (next === undefined) {
        await once(this.#events, 'stored', { signal });
        continue;
      }
      const [startMs, isLast] = [performance.now(), finish.aborted];
      const answer = await members.ask(next.member, next.request, signal);
      const step = archiver.handleAnswer(next.request, answer, performance.now());
      if (step.type === 'otherTimeline' || step.type === 'diverged') this.#end = step.type;
      if (step.type === 'tooOld') {
        counts.gaps++;
        const after = formatZxid(next.request.after?.zxid ?? 0);
        logger.warn(`ZK_CURSOR_TOO_OLD: no member has the transactions after ${after}; the archive has a gap there`);
      }
      if (step.type === 'wait') health.fail('read', members.failure);
      if (step.type === 'batch') {
        health.succeed('read');
        this.#run.member = next.member;
      }
      const pauseMs = step.type === 'wait' ? RETRY_MS : step.type === 'batch' && isCaughtUp(step) && READ_INTERVAL_MS;
      if (pauseMs !== false && isLast) this.#end ??= 'finished';
      this.#events.emit('batch');
      if (pauseMs !== false && this.#end === undefined) await pause(startMs + pauseMs - performance.now(), finish);
    }
  }

  /** Stores until {@link read} has ended and nothing is left. */
  async write(signal: AbortSignal): Promise<WriterEnd> {
    const { health } = this.#context;
    for (;;) {
      const segment = this.#run.archiver.nextSegment();
      if (segment !== undefined) {
        const isStored = await health.retry('store', signal, () => this.#store(segment));
        if (!isStored) return 'stale';
        this.#events.emit('stored');
        continue;
      }
      const end = this.#end;
      await Promise.all([end ?? once(this.#events, 'batch', { signal }), this.#mark(signal)]);
      if (end !== undefined) return end;
    }
  }

  /** False if the chain does not continue as the archiver expects. */
  async #store(segment: Segment): Promise<boolean> {
    const { store, counts } = this.#context;
    const { archiver } = this.#run;
    const { timeline, number } = segment.header;
    if (Date.now() - this.#endSeenAtMs > STALE_END_MS && (await this.#run.reload()).firstSegment > number) return false;
    const bytes = await store.compress(encodeSegment(segment));
    const isCreated = await store.objects.create(segmentKey(timeline, number), bytes);
    this.#endSeenAtMs = Date.now();
    if (!isCreated) return await this.#followOthers();
    archiver.handleStored(bytes.length);
    counts.segments++;
    counts.bytes += bytes.length;
    return true;
  }

  /** Continues after the segments that another archiver has stored. */
  async #followOthers(): Promise<boolean> {
    const { archiver } = this.#run;
    const first = archiver.end.nextSegment;
    for (;;) {
      const segment = await this.#chain.read(archiver.end.nextSegment);
      if ('damage' in segment) return archiver.end.nextSegment > first;
      try {
        archiver.handleTaken(segment, segment.storedBytes);
      } catch (error) {
        if (!(error instanceof CodedError) || error.code !== 'ZK_ARCHIVE_CONFLICT') throw error;
        this.#context.logger.error(String(error));
        return false;
      }
    }
  }

  /** It is not repeated: the next mark or segment says more. */
  async #mark(signal: AbortSignal): Promise<void> {
    const { store, health } = this.#context;
    const isDue = performance.now() - this.#markedAtMs > MARK_INTERVAL_MS - READ_INTERVAL_MS / 2;
    const mark = isDue || this.#end !== undefined ? this.#run.archiver.takeMark() : undefined;
    if (mark === undefined) return;
    this.#markedAtMs = performance.now();
    const { id } = this.#run.catalog;
    try {
      await health.watchStore(() => store.createNamed(markKey(id, mark)));
      for (const old of this.#run.replaceMarks(mark)) await store.objects.remove(markKey(id, old));
      health.succeed('store');
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof CodedError)) throw error;
      health.fail('store', error);
    }
  }
}
