import type { SessionOrigin } from '../../common/change-stream.ts';
import { CodedError } from '../../common/errors.ts';
import { epochOf, formatZxid, type Zxid } from '../../common/zxid.ts';
import { loadCatalog, type StoredBase, type TimelineCatalog } from '../archive/catalog.ts';
import type { TimelineObject } from '../archive/json-objects.ts';
import { baseKey, holdKey, parseRestoreName, restoreKey, RESTORES_DIRECTORY, timelineKey } from '../archive/layout.ts';
import { rangesOf, type RestorableRange } from '../archive/ranges.ts';
import {
  baseBefore,
  choiceWithoutBase,
  findPoint,
  findRange,
  hasTarget,
  lastPoint,
  withNearestTargets,
} from '../archive/resolve.ts';
import { SegmentChain } from '../archive/segment-chain.ts';
import { parseFields } from '../archive/segment.ts';
import {
  formatPoint,
  targetUnavailable,
  type BaseSnapshot,
  type HistoryPoint,
  type HistoryRange,
  type HistorySource,
} from '../timeline/source.ts';
import { formatTarget, type Target } from '../timeline/target.ts';
import type { LogEntry, TxnHeader } from '../../protocol/transactions.ts';
import { RecordWalker } from '../../state/storage/formats/log-records.ts';
import { abortable } from '../streams/abortable.ts';
import { verifyInTransit } from '../streams/snapshot-file.ts';
import type { ObjectStore } from '../stores/object-store.ts';
import { ArchiveStore } from './archive-store.ts';
import { readOrigins } from './origins.ts';

/** Small enough that a batch is garbage before it is promoted to the old generation. */
const BATCH_ENTRIES = 1024;

/** Time for a restore of all members, with retries. */
const HOLD_MS = 6 * 3_600_000;

export interface ArchiveOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onWarning?: ((message: string) => void) | undefined;
}

/** An archive as a source of history: what it contained when it was opened. A location without an archive has no ranges. */
export class ArchiveHistory implements HistorySource {
  readonly kind = 'archive';
  readonly location: string;
  /** The one that was archived last comes last. */
  readonly timelines: readonly TimelineCatalog[];
  readonly restorable: readonly RestorableRange[];
  readonly #store: ArchiveStore;
  readonly #options: ArchiveOptions;
  readonly #chains = new Map<string, SegmentChain>();

  /** @throws CodedError ZK_ARCHIVE_FAILED, ZK_ARCHIVE_UNSUPPORTED */
  static async open(objects: ObjectStore, options: ArchiveOptions = {}): Promise<ArchiveHistory> {
    const store = new ArchiveStore(objects);
    return new ArchiveHistory(store, await loadCatalog(store), options);
  }

  private constructor(store: ArchiveStore, timelines: readonly TimelineCatalog[], options: ArchiveOptions) {
    this.location = store.location;
    this.timelines = timelines;
    this.restorable = timelines.flatMap(rangesOf);
    this.#store = store;
    this.#options = options;
  }

  async lastEpoch(): Promise<number> {
    const zxids = this.timelines.flatMap(({ end, bases }) => [end.tail?.last.zxid ?? 0, bases.at(-1)?.zxid ?? 0]);
    return epochOf(Math.max(0, ...zxids));
  }

  /** @throws CodedError ZK_ARCHIVE_CORRUPT if damage leaves no range, so that the archive is not taken for an empty one. */
  async ranges(): Promise<readonly HistoryRange[]> {
    const damage = this.timelines.findLast(({ damagedEnd }) => damagedEnd !== undefined)?.damagedEnd;
    if (this.restorable.length > 0 || damage === undefined)
      return this.restorable.map(({ from, to }) => ({ from, to }));
    throw new CodedError('ZK_ARCHIVE_CORRUPT', `${damage}, and nothing can be restored without it; put it back`);
  }

  async resolve(target: Target, timeline?: string): Promise<HistoryPoint> {
    const ranges = this.restorable.filter((range) => range.timeline === (timeline ?? range.timeline));
    const newest = ranges.at(-1);
    if (newest === undefined) throw await this.#nothingIn(target, timeline);
    if (target.type === 'latest') return this.#latest(newest, timeline);
    const other = ranges.some((range) => hasTarget(range, target))
      ? undefined
      : this.restorable.findLast((range) => hasTarget(range, target));
    if (other !== undefined) {
      const own = `timeline ${timeline} has ${formatPoint((ranges[0] ?? newest).from)} to ${formatPoint(newest.to)}`;
      const reason = `that point is in timeline ${other.timeline}, and ${own}`;
      throw targetUnavailable(this.location, `${formatTarget(target)} in timeline ${timeline}`, reason);
    }
    const range = findRange(this.location, ranges, target);
    return await findPoint(this.location, this.#chainOf(range), range, target);
  }

  async base(point: HistoryPoint): Promise<BaseSnapshot> {
    const range = this.#rangeOf(point);
    return this.baseSnapshot(range, baseBefore(range, point.zxid));
  }

  baseSnapshot(range: RestorableRange, base: StoredBase): BaseSnapshot {
    const stored = this.#store.objects.snapshot(baseKey(range.timeline, base));
    const name = stored.location;
    const verified = (): AsyncIterable<Uint8Array> =>
      verifyInTransit(abortable(stored.read(), this.#options.signal), name, ({ summary }) => {
        if (summary.zxid === base.zxid) return;
        const reason = `contains the state at ${formatZxid(summary.zxid)}, and not that of its name`;
        throw new CodedError('ZK_ARCHIVE_CORRUPT', `${name} ${reason}; delete it, so that an earlier base is used`);
      });
    async function* read(): AsyncGenerator<Uint8Array> {
      try {
        yield* verified();
      } catch (error) {
        if (!(error instanceof CodedError) || error.code !== 'ZK_SNAPSHOT_CORRUPT') throw error;
        throw new CodedError(error.code, `${error.message}; ${choiceWithoutBase(range, base)}`, { cause: error });
      }
    }
    return { name, zxid: base.zxid, mayBeFuzzy: false, read };
  }

  async *transactions(after: Zxid, point: HistoryPoint): AsyncGenerator<readonly LogEntry[]> {
    if (after >= point.zxid) return;
    const range = this.#rangeOf(point);
    if (after < range.from.zxid) {
      const what = `the transactions from ${formatZxid(after)} to ${formatZxid(point.zxid)}`;
      throw targetUnavailable(this.location, what, `the range with their end begins at ${formatPoint(range.from)}`);
    }
    const chain = this.#chainOf(range);
    const first = await chain.search(range.segments, ({ last }) => last.zxid > after);
    let reached = after;
    try {
      for await (const { records } of chain.follow({ first, last: range.segments.last }, after)) {
        this.#options.signal?.throwIfAborted();
        for (const part of records) {
          let batch: LogEntry[] = [];
          for (const record = new RecordWalker(part); record.next() && record.zxid <= point.zxid;) {
            if (record.zxid <= reached) continue;
            reached = record.zxid;
            if (batch.push(record.entry) < BATCH_ENTRIES) continue;
            yield batch;
            batch = [];
          }
          yield batch;
        }
        if (reached === point.zxid) return;
      }
    } catch (error) {
      throw withNearestTargets(error, range);
    }
    const reason = `the nearest valid target is ${formatZxid(reached)}`;
    throw new CodedError('ZK_ARCHIVE_CORRUPT', `${this.location} lacks ${formatZxid(point.zxid)}; ${reason}`);
  }

  /** The damage that shows without reading everything: at the ends of ranges, and segments that are missing within them. */
  async findMissingSegments(): Promise<string[]> {
    const found = this.timelines.flatMap(({ damagedTails }) => damagedTails);
    for (const range of this.restorable) {
      found.push(...(await this.#chainOf(range).findMissing(range.segments, range.from.zxid)));
    }
    return found;
  }

  /** The timelines whose description is lost. One without base snapshots may be half removed. */
  async findDamagedDescriptions(): Promise<string[]> {
    const found: string[] = [];
    for (const { id } of this.timelines.filter(({ bases }) => bases.length > 0)) {
      const bytes = await this.#store.read(timelineKey(id));
      const fields = bytes && parseFields<TimelineObject>(bytes);
      if (fields?.id === id && typeof fields.ensembleTimeline === 'string') continue;
      const damage = bytes === undefined ? 'is missing' : 'is truncated or altered';
      found.push(`${this.location}${timelineKey(id)} ${damage}; a restore does not need it`);
    }
    return found;
  }

  async hold(point: HistoryPoint): Promise<void> {
    const key = holdKey(this.#rangeOf(point).timeline, { zxid: point.zxid, untilMs: Date.now() + HOLD_MS });
    await this.#store.createNamed(key).catch(() => this.#options.signal?.throwIfAborted());
  }

  get restoreMarks(): NonNullable<HistorySource['restoreMarks']> {
    return {
      readRestoreMark: async () => {
        const names = await this.#store.objects.list(RESTORES_DIRECTORY);
        return names.map(({ name }) => parseRestoreName(name)).findLast((mark) => mark !== undefined);
      },
      writeRestoreMark: async (text) => await this.#store.createNamed(restoreKey(text)),
    };
  }

  async origins(point: HistoryPoint, transactions: readonly TxnHeader[]): Promise<ReadonlyMap<Zxid, SessionOrigin>> {
    return await readOrigins(this.#store, this.#rangeOf(point).timeline, transactions);
  }

  #latest(range: RestorableRange, timeline: string | undefined): HistoryPoint {
    const point = lastPoint(range);
    const later = this.timelines.filter(({ id }) => id === (timeline ?? id));
    // A timeline whose segments are all damaged has no time, and may be the newest.
    const damage = later.find(
      ({ id, damagedEnd, tails }) => damagedEnd && (id === range.timeline || tails.length === 0),
    );
    if (damage !== undefined) {
      const choice = `accept the loss of what follows by naming ${formatPoint(point)}`;
      throw new CodedError('ZK_ARCHIVE_CORRUPT', `${damage.damagedEnd}; put it back, or ${choice}`);
    }
    const tail = later.at(-1)?.end.tail;
    if (tail !== undefined && tail !== range.tail) {
      this.#options.onWarning?.(
        `${this.location} has transactions up to ${formatZxid(tail.last.zxid)} of timeline ${tail.timeline}, but no base snapshot ` +
          `for them; the latest state that it can restore is ${formatPoint(point)}`,
      );
    }
    return point;
  }

  async #nothingIn(target: Target, timeline: string | undefined): Promise<CodedError> {
    const ids = [...new Set((await this.ranges()).map(({ from }) => from.timeline))];
    if (ids.length > 0) return targetUnavailable(this.location, `timeline ${timeline}`, `it has ${ids.join(', ')}`);
    const reason =
      this.timelines.length === 0
        ? 'there is no archive and no data directory; check the location'
        : 'the archive has no base snapshot yet; check the status of its archiver';
    return targetUnavailable(this.location, formatTarget(target), reason);
  }

  #rangeOf({ timeline, zxid }: HistoryPoint): RestorableRange {
    const ranges = this.restorable.filter((range) => range.timeline === (timeline ?? range.timeline));
    return findRange(this.location, ranges, { type: 'zxid', zxid });
  }

  #chainOf({ timeline }: RestorableRange): SegmentChain {
    const chain = this.#chains.get(timeline) ?? new SegmentChain(this.#store, timeline);
    this.#chains.set(timeline, chain);
    return chain;
  }
}
