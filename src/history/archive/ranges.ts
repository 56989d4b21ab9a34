import type { ArchiveContents, ArchiveRange } from '../../common/archive-status.ts';
import { formatZxid, type Zxid } from '../../common/zxid.ts';
import { formatTime } from '../timeline/target.ts';
import { completeUntilOf, type StoredBase, type TimelineCatalog } from './catalog.ts';
import type { SegmentSpan } from './segment-chain.ts';
import type { SegmentHeader } from './segment.ts';

/** An end of a range. Its zxid and its time are both valid targets. */
export interface RangeEnd {
  readonly timeline: string;
  readonly zxid: Zxid;
  readonly timeMs: number;
}

/** Segments without a gap, from their oldest base snapshot on. */
export interface RestorableRange {
  readonly timeline: string;
  readonly from: RangeEnd;
  readonly to: RangeEnd;
  readonly segments: SegmentSpan;
  readonly tail: SegmentHeader;
  readonly completeUntilMs: number;
  /** Those that the segments have reached, oldest first. */
  readonly bases: readonly [StoredBase, ...StoredBase[]];
}

/** Oldest first. */
export function rangesOf(catalog: TimelineCatalog): RestorableRange[] {
  const timeline = catalog.id;
  return catalog.tails.flatMap((tail) => {
    const [oldest, ...later] = catalog.bases.filter(
      ({ range, zxid }) => range === tail.range && zxid <= tail.last.zxid,
    );
    if (oldest === undefined) return [];
    const completeUntilMs = completeUntilOf(catalog, tail);
    // A time before that of a stored transaction needs no confirmation: what follows that transaction does not matter.
    const toMs = Math.max(completeUntilMs, tail.lastTimeMs - 1, oldest.timeMs);
    return {
      timeline,
      from: { timeline, zxid: oldest.zxid, timeMs: oldest.timeMs },
      to: { timeline, zxid: tail.last.zxid, timeMs: toMs },
      segments: { first: Math.max(tail.range, catalog.firstSegment), last: tail.number },
      tail,
      completeUntilMs,
      bases: [oldest, ...later],
    };
  });
}

/** @param timelines The current one last. */
export function contentsOf(timelines: readonly TimelineCatalog[]): ArchiveContents {
  const ranges = timelines.flatMap(rangesOf);
  const current = timelines.at(-1);
  const lastZxid = current?.end.tail?.last.zxid;
  const completeUntilMs = ranges.at(-1)?.completeUntilMs;
  return {
    timeline: current?.id,
    ranges: ranges.map(({ from, to }) => describeSpan(from, to)),
    gaps: ranges.flatMap(({ timeline, to }, index) => {
      const next = ranges[index + 1];
      return next?.timeline === timeline ? describeSpan(to, next.from) : [];
    }),
    lastZxid: lastZxid === undefined ? undefined : formatZxid(lastZxid),
    completeUntil: completeUntilMs === undefined ? undefined : formatTime(completeUntilMs),
    bytes: timelines
      .flatMap(({ end, deletedBytes, bases }) => [end.bytes - deletedBytes, ...bases.map(({ bytes }) => bytes)])
      .reduce((sum, bytes) => sum + bytes, 0),
  };
}

function describeSpan(from: RangeEnd, to: RangeEnd): ArchiveRange {
  return {
    timeline: from.timeline,
    fromZxid: formatZxid(from.zxid),
    fromTime: formatTime(from.timeMs),
    toZxid: formatZxid(to.zxid),
    toTime: formatTime(to.timeMs),
  };
}
