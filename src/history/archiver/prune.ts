import type { TimelineCatalog } from '../archive/catalog.ts';
import { DAMAGED_SUFFIX, directoryOf, originsHour, parseHoldName, timelineDirectory } from '../archive/layout.ts';
import { expiryOf, isOlderBase, type RetentionState } from '../archive/retention.ts';
import { SegmentChain } from '../archive/segment-chain.ts';
import type { ListedSegment, StoredBase } from '../archive/stored-objects.ts';
import type { ArchiveStore } from '../sources/archive-store.ts';
import { CLOCK_SKEW_MS_MAX } from '../sources/origins.ts';

/**
 * Deletes what has left the retention window. Bases go before the segments that they need, so an interruption leaves no range that
 * cannot be restored.
 *
 * @returns whether it has deleted anything.
 */
export async function prune(
  store: ArchiveStore,
  state: Omit<RetentionState, 'holds'>,
  signal: AbortSignal,
): Promise<boolean> {
  const remover = new Remover(store, signal);
  for (const timeline of state.timelines) {
    const expiry = expiryOf(timeline, { ...state, holds: [] });
    const hasExpired =
      expiry.type === 'everything' ||
      (expiry.type === 'before' && (await remover.expired(timeline, expiry.base)).length > 0);
    if (!hasExpired && !timeline.hasHolds) continue;
    // A restore may have begun since the catalog was listed.
    const listed = await store.listParsed(directoryOf(timeline.id, 'holds'), parseHoldName);
    const { holds = [], expired = [] } = Object.groupBy(listed, ({ untilMs }) =>
      untilMs > state.nowMs ? 'holds' : 'expired',
    );
    // A restore may have run as another user, whose files this one cannot remove.
    await store
      .removeAll(
        expired.map(({ key }) => key),
        signal,
      )
      .catch(() => signal.throwIfAborted());
    const held = expiryOf(timeline, { ...state, holds });
    if (held.type === 'everything') await remover.removeTimeline(timeline);
    if (held.type === 'before') await remover.removeBefore(timeline, held.base);
  }
  return remover.hasRemoved;
}

class Remover {
  hasRemoved = false;
  readonly #store: ArchiveStore;
  readonly #signal: AbortSignal;

  constructor(store: ArchiveStore, signal: AbortSignal) {
    this.#store = store;
    this.#signal = signal;
  }

  /** The keys that a replay from a base does not need, in the groups in which they are removed. None is empty. */
  async expired(timeline: TimelineCatalog, kept: StoredBase): Promise<string[][]> {
    const { id, bases, marks, damaged } = timeline;
    const segments = segmentsOf(timeline);
    // The segment with the base's own zxid stays, so that a range never loses its last segment.
    const needed = new Set(await new SegmentChain(this.#store, id, segments).from(kept.zxid));
    const unusable = damaged.filter(({ zxid, damage }) => zxid < kept.zxid && damage !== 'is missing');
    return [
      bases.filter((base) => isOlderBase(base, kept)).map(({ key }) => key),
      [...marks.filter(({ zxid }) => zxid < kept.zxid), ...unusable].map(({ key }) => key),
      unusable.map(({ key }) => `${key}${DAMAGED_SUFFIX}`),
      segments.filter((segment) => !needed.has(segment)).map(({ key }) => key),
    ].filter(({ length }) => length > 0);
  }

  async removeBefore(timeline: TimelineCatalog, kept: StoredBase): Promise<void> {
    const groups = await this.expired(timeline, kept);
    if (groups.length === 0) return;
    const origins = directoryOf(timeline.id, 'origins');
    for (const { name } of await this.#store.list(origins)) {
      if (name < originsHour(kept.timeMs - CLOCK_SKEW_MS_MAX)) await this.#removeDirectory(`${origins}${name}`);
    }
    for (const keys of groups) await this.#remove(keys);
  }

  /** The last segment says when the timeline ended, so it goes last, and an interrupted removal is continued. */
  async removeTimeline(timeline: TimelineCatalog): Promise<void> {
    const last = timeline.stretches.at(-1)?.final.key;
    await this.#remove(timeline.bases.map(({ key }) => key));
    await this.#removeDirectory(timelineDirectory(timeline.id), last);
    await this.#removeDirectory(timelineDirectory(timeline.id));
  }

  async #removeDirectory(directory: string, spared?: string): Promise<void> {
    const keys = (await this.#store.list(directory)).map(({ name }) => `${directory}${name}`);
    for (const key of keys.filter((each) => each.endsWith('/'))) await this.#removeDirectory(key, spared);
    await this.#remove(keys.filter((key) => !key.endsWith('/') && key !== spared));
  }

  async #remove(keys: readonly string[]): Promise<void> {
    this.hasRemoved ||= keys.length > 0;
    await this.#store.removeAll(keys, this.#signal);
  }
}

function segmentsOf({ stretches }: TimelineCatalog): ListedSegment[] {
  return stretches.flatMap(({ segments }) => segments);
}
