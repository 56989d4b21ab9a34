import { loadCatalog, type StoredBase, type TimelineCatalog } from '../archive/catalog.ts';
import {
  baseKey,
  directoryOf,
  markKey,
  originsHour,
  parseHoldName,
  segmentKey,
  timelineKey,
} from '../archive/layout.ts';
import type { RestorableRange } from '../archive/ranges.ts';
import { expiryOf, isOlderBase } from '../archive/retention.ts';
import { SegmentChain } from '../archive/segment-chain.ts';
import type { ArchiveStore } from '../sources/archive-store.ts';
import { CLOCK_SKEW_MS_MAX } from '../sources/origins.ts';

const CONCURRENT_REMOVALS = 8;

/** No upload of a base snapshot takes this long, so that of another archiver is not disturbed. */
const ABANDONED_AFTER_MS = 6 * 3_600_000;

/**
 * Deletes what has left the retention window. Bases go before the segments that they need, so an interruption leaves no range that
 * cannot be restored.
 *
 * @param current The id of the timeline that is being archived.
 * @returns the timelines afterwards.
 */
export async function prune(
  store: ArchiveStore,
  current: string,
  nowMs: number,
  retentionMs: number,
  signal: AbortSignal,
): Promise<readonly TimelineCatalog[]> {
  const timelines = await loadCatalog(store);
  const currentTimeline = timelines.find(({ id }) => id === current);
  if (currentTimeline === undefined) return timelines;
  const remover = new Remover(store, signal);
  let hasChanged = false;
  for (const timeline of timelines) {
    const listed = await store.listParsed(directoryOf(timeline.id, 'holds'), parseHoldName);
    const { holds = [], expired = [] } = Object.groupBy(listed, ({ untilMs }) =>
      untilMs > nowMs ? 'holds' : 'expired',
    );
    // A restore may have run as another user, whose files this one cannot remove.
    await remover.removeAll(expired.map(({ key }) => key)).catch(() => signal.throwIfAborted());
    const expiry = expiryOf(timeline, { windowStartMs: nowMs - retentionMs, current: currentTimeline, holds });
    if (expiry.type === 'everything') await remover.removeTimeline(timeline.id);
    if (expiry.type === 'before') await remover.removeBefore(timeline, expiry.base, expiry.range);
    hasChanged ||= expiry.type !== 'nothing';
    await store.objects.removeAbandoned(directoryOf(timeline.id, 'bases'), nowMs - ABANDONED_AFTER_MS);
  }
  return hasChanged ? await loadCatalog(store) : timelines;
}

class Remover {
  readonly #store: ArchiveStore;
  readonly #signal: AbortSignal;

  constructor(store: ArchiveStore, signal: AbortSignal) {
    this.#store = store;
    this.#signal = signal;
  }

  async removeBefore(
    { id, bases, marks, firstSegment }: TimelineCatalog,
    kept: StoredBase,
    range: RestorableRange,
  ): Promise<void> {
    await this.removeAll(bases.filter((base) => isOlderBase(base, kept)).map((base) => baseKey(id, base)));
    // The segment with the base's own zxid stays, so that a range never loses its last segment.
    const firstKept = await new SegmentChain(this.#store, id).search(
      range.segments,
      ({ last }) => last.zxid >= kept.zxid,
    );
    await this.removeAll(marks.filter(({ segment }) => segment < firstKept).map((mark) => markKey(id, mark)));
    const numbers = Array.from({ length: firstKept - firstSegment }, (_, offset) => firstSegment + offset);
    await this.removeAll(numbers.map((number) => segmentKey(id, number)));
    const origins = directoryOf(id, 'origins');
    for (const { name } of await this.#store.list(origins)) {
      if (name < originsHour(kept.timeMs - CLOCK_SKEW_MS_MAX)) await this.#removeDirectory(`${origins}${name}`);
    }
  }

  /** The last segment says when the timeline ended, so the segments go last, and an interrupted removal is continued. */
  async removeTimeline(id: string): Promise<void> {
    for (const kind of ['bases', 'origins', 'marks'] as const) await this.#removeDirectory(directoryOf(id, kind));
    await this.#store.objects.remove(timelineKey(id));
    await this.#removeDirectory(directoryOf(id, 'segments'));
  }

  async #removeDirectory(directory: string): Promise<void> {
    const keys = (await this.#store.list(directory)).map(({ name }) => `${directory}${name}`);
    for (const key of keys.filter((each) => each.endsWith('/'))) await this.#removeDirectory(key);
    await this.removeAll(keys.filter((key) => !key.endsWith('/')));
  }

  async removeAll(keys: readonly string[]): Promise<void> {
    for (let at = 0; at < keys.length; at += CONCURRENT_REMOVALS) {
      this.#signal.throwIfAborted();
      await Promise.all(keys.slice(at, at + CONCURRENT_REMOVALS).map((key) => this.#store.objects.remove(key)));
    }
  }
}
