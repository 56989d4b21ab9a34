import { setTimeout as delay } from 'node:timers/promises';
import type { ArchiveStatus } from '../../common/archive-status.ts';
import { INITIAL_TIMELINE } from '../../common/change-stream.ts';
import { CodedError } from '../../common/errors.ts';
import { TIMELINE_ID, type TimelineJson } from '../../common/timeline.ts';
import type { Logger } from '../../common/types.ts';
import { Archiver } from '../archive/archiver.ts';
import { hasArchive, loadCatalog, loadTimeline, type TimelineCatalog } from '../archive/catalog.ts';
import type { FormatObject, TimelineObject } from '../archive/json-objects.ts';
import { ARCHIVE_FORMAT, FORMAT_KEY, timelineKey } from '../archive/layout.ts';
import { contentsOf } from '../archive/ranges.ts';
import type { ObjectStore } from '../stores/object-store.ts';
import { ArchiveStore } from '../sources/archive-store.ts';
import { keepTakingBases } from './base-snapshots.ts';
import { Health } from './health.ts';
import { MemberStream, type MemberAccess } from './member-stream.ts';
import { keepCollectingOrigins } from './origin-collector.ts';
import { prune } from './prune.ts';
import { SegmentWriter, type WriterEnd } from './segment-writer.ts';
import { TimelineRun, type ArchiverContext } from './timeline-run.ts';
import { withTimeout } from './timers.ts';

export interface ArchiveSettings extends MemberAccess {
  readonly retentionMs: number;
  readonly baseIntervalMs: number;
  /** Names the timeline of an ensemble that has none of its own. */
  readonly ensembleId: string | undefined;
}

const RETENTION_INTERVAL_MS_MAX = 300_000;

/** How soon a failure of the members is followed by the next attempt. */
const RETRY_MS_MAX = 1000;

/** Leaves room for a suffix within the length of an id. */
const ID_STEM_LENGTH_MAX = 56;

/** Archives an ensemble, through all its timelines. No failure of the store or the members ends it. */
export class ArchiveService {
  readonly context: ArchiverContext;
  readonly #settings: ArchiveSettings;
  readonly #startedAtMs = Date.now();
  /** As they were listed last. */
  #timelines: readonly TimelineCatalog[] = [];
  #run: TimelineRun | undefined;

  /** @throws CodedError ZK_CLI_ARGUMENTS */
  constructor(objects: ObjectStore, settings: ArchiveSettings, logger: Logger) {
    this.#settings = settings;
    this.context = {
      store: new ArchiveStore(objects),
      members: new MemberStream(settings),
      health: new Health(logger),
      logger,
      counts: { segments: 0, bytes: 0, bases: 0, gaps: 0 },
    };
  }

  status(): ArchiveStatus {
    const current = this.#run?.catalog;
    const contents = contentsOf([
      ...this.#timelines.filter(({ id }) => id !== current?.id),
      ...(current ? [current] : []),
    ]);
    const { completeUntil } = contents;
    return {
      ...contents,
      lagMs: Math.max(0, Date.now() - (completeUntil === undefined ? this.#startedAtMs : Date.parse(completeUntil))),
      lagTransactions: this.#run?.archiver.lagTransactions ?? 0,
      failure: this.context.health.failure,
    };
  }

  /**
   * @param finish Ends it, after what is committed by then has been stored.
   * @param signal Ends it at once, with its reason.
   */
  async run(finish: AbortSignal, signal: AbortSignal): Promise<void> {
    const { health } = this.context;
    const either = AbortSignal.any([finish, signal]);
    let diverged: string | undefined;
    try {
      await health.retry('store', either, () => this.#openArchive());
      while (!finish.aborted) {
        const ensemble = await health.retry('read', either, () => this.#askTimeline(either), RETRY_MS_MAX);
        const run = await health.retry('store', either, () => this.#openTimeline(ensemble, diverged));
        this.#run = run;
        diverged = (await this.#archive(run, finish, signal)) === 'diverged' ? run.catalog.id : undefined;
      }
    } catch (error) {
      // A loop that waited for the store or for the members has nothing to finish.
      if (signal.aborted || !finish.aborted || !isAbort(error, either)) throw error;
    }
  }

  async #openArchive(): Promise<void> {
    const { store, logger } = this.context;
    this.#timelines = await loadCatalog(store);
    const format: FormatObject = { format: ARCHIVE_FORMAT };
    if (!(await hasArchive(store))) await store.createJson(FORMAT_KEY, format);
    // A full bucket must not end the start here: retention may free space.
    const isReplaced = await store.createJson(FORMAT_KEY, format).catch(() => false);
    if (!isReplaced) return;
    logger.warn('this S3 server ignores conditional writes; run only one archiver at a time for this location');
  }

  /** @throws CodedError ZK_CHANGES_UNAVAILABLE */
  async #askTimeline(signal: AbortSignal): Promise<{ readonly id: string; readonly details?: TimelineJson }> {
    const { members } = this.context;
    for (const member of members.addresses.keys()) {
      const id = (await members.ask(member, {}, signal))?.timeline;
      if (id === undefined) continue;
      if (!TIMELINE_ID.test(id)) throw new CodedError('ZK_FRAME_MALFORMED', 'a member reports an invalid timeline');
      const status = await withTimeout(members.timeoutMs, signal, (limited) =>
        members.client(member, limited).status(),
      ).catch(() => undefined);
      return status?.timeline?.id === id ? { id, details: status.timeline } : { id };
    }
    throw members.failure;
  }

  /**
   * An ensemble that was bootstrapped again reports the same timeline as before. It then gets the next of the ids `ID`, `ID-2`, `ID-3`.
   * @param diverged The id of a timeline that the ensemble does not continue.
   */
  async #openTimeline(
    ensemble: { readonly id: string; readonly details?: TimelineJson },
    diverged: string | undefined,
  ): Promise<TimelineRun> {
    const { store, members, logger } = this.context;
    const name = ensemble.id === INITIAL_TIMELINE ? (this.#settings.ensembleId ?? ensemble.id) : ensemble.id;
    const idOf = (generation: number): string =>
      generation === 1 ? name : `${name.slice(0, ID_STEM_LENGTH_MAX)}-${generation}`;
    this.#timelines = await loadCatalog(store);
    const generations = this.#timelines.map(({ id }) => Number(/-(\d{1,6})$/.exec(id)?.[1] ?? 1));
    const newest = Math.max(1, ...generations.filter((each, at) => idOf(each) === this.#timelines[at]?.id));
    const id = idOf(idOf(newest) === diverged ? newest + 1 : newest);
    const listed = this.#timelines.find((each) => each.id === id);
    const description: TimelineObject = { ...ensemble.details, id, ensembleTimeline: ensemble.id };
    if (!listed) await store.createJson(timelineKey(id), description);
    const catalog = listed ?? (await loadTimeline(store, id));
    if (catalog.damagedEnd !== undefined) {
      logger.error(`ZK_ARCHIVE_CORRUPT: ${catalog.damagedEnd}; reading its transactions from the members again`);
    }
    logger.info('archiving', { location: store.location, timeline: id, segment: catalog.end.nextSegment });
    const options = { timeline: id, ensembleTimeline: ensemble.id, members: members.addresses.length };
    return new TimelineRun(store, catalog, new Archiver(catalog.end, options), ensemble.id);
  }

  /** Runs all loops until the writer has ended. */
  async #archive(run: TimelineRun, finish: AbortSignal, outer: AbortSignal): Promise<WriterEnd> {
    const { context } = this;
    const [ended, finished] = [new AbortController(), new AbortController()];
    const signal = AbortSignal.any([outer, ended.signal]);
    const finishing = AbortSignal.any([finish, finished.signal, signal]);
    const writer = new SegmentWriter(context, run);
    const origins = keepCollectingOrigins(context, run, signal, finishing);
    const written = writer.write(signal).then(async (end) => {
      finished.abort();
      await origins;
      return end;
    });
    const loops = [
      writer.read(signal, finishing),
      origins,
      keepTakingBases(context, run, this.#settings.baseIntervalMs, signal),
      this.#keepPruning(run, signal),
    ];
    try {
      // The other loops settle this only by failing.
      return await Promise.race([written, Promise.all(loops).then(() => written)]);
    } finally {
      ended.abort();
      await Promise.allSettled([written, ...loops]);
      for (const task of ['base', 'retention', 'origins'] as const) context.health.succeed(task);
    }
  }

  async #keepPruning(run: TimelineRun, signal: AbortSignal): Promise<never> {
    const { store, health } = this.context;
    const { retentionMs, baseIntervalMs } = this.#settings;
    const intervalMs = Math.min(retentionMs, baseIntervalMs, RETENTION_INTERVAL_MS_MAX);
    const attempt = async (): Promise<void> => {
      this.#timelines = await prune(store, run.catalog.id, Date.now(), retentionMs, signal);
      await run.reload();
    };
    for (; ; await delay(intervalMs, undefined, { signal }))
      await health.retry('retention', signal, attempt, intervalMs);
  }
}

function isAbort(error: unknown, signal: AbortSignal): boolean {
  return error === signal.reason || (error instanceof Error && error.name === 'AbortError');
}
