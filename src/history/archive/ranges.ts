import type { ArchiveContents, ArchiveRange } from '../../common/archive-status.ts';
import { formatZxid, type Zxid } from '../../common/zxid.ts';
import { formatTime } from '../timeline/target.ts';
import { markedUntilOf, tailOf, type TimelineCatalog } from './catalog.ts';
import { CLOCK_TOLERANCE_MS } from './clock.ts';
import type { SegmentHeader } from './segment.ts';
import type { ListedSegment, StoredBase } from './stored-objects.ts';

/** An end of a range. Its zxid and its time are both valid targets. */
export interface RangeEnd {
  readonly timeline: string;
  readonly zxid: Zxid;
  readonly timeMs: number;
}

type Bases = readonly [StoredBase, ...StoredBase[]];

/** A stretch of segments, from its oldest base snapshot on. */
export interface RestorableRange {
  readonly timeline: string;
  readonly from: RangeEnd;
  readonly to: RangeEnd;
  readonly segments: readonly ListedSegment[];
  readonly tail: SegmentHeader;
  /** Every write that was acknowledged before this time is in the range, or before it. */
  readonly completeUntilMs: number;
  /** Those that the segments have reached, oldest first. */
  readonly bases: Bases;
  /** Of them, those whose times can be right. Only these serve a target that is a time, and retention. */
  readonly datedBases: Bases;
}

/** Oldest first. */
export function rangesOf(catalog: TimelineCatalog): RestorableRange[] {
  const timeline = catalog.id;
  return catalog.stretches.flatMap(({ after, last, segments, tail }) => {
    const [oldest, ...later] = catalog.bases.filter(({ zxid }) => after <= zxid && zxid <= last);
    if (oldest === undefined) return [];
    const bases: Bases = [oldest, ...later];
    const markedMs = markedUntilOf(catalog, tail);
    const completeUntilMs = markedMs ?? tail.completeUntilMs;
    // A time before that of a stored transaction needs no confirmation: what follows that transaction does not matter.
    const endMs = markedMs ?? Math.max(completeUntilMs, tail.lastTimeMs - 1);
    const datedBases = datedOf(bases, endMs);
    const fromMs = datedBases[0].timeMs;
    return {
      timeline,
      from: { timeline, zxid: oldest.zxid, timeMs: fromMs },
      to: { timeline, zxid: last, timeMs: Math.max(endMs, fromMs) },
      segments,
      tail,
      completeUntilMs,
      bases,
      datedBases,
    };
  });
}

/** Leaves out the bases that are later than the end of their range, or earlier than a base before them. */
function datedOf(bases: Bases, endMs: number): Bases {
  let latestMs = -Infinity;
  const [first = bases.reduce((a, b) => (b.timeMs < a.timeMs ? b : a)), ...others] = bases.filter(({ timeMs }) => {
    if (timeMs > endMs + CLOCK_TOLERANCE_MS || timeMs < latestMs - CLOCK_TOLERANCE_MS) return false;
    latestMs = timeMs;
    return true;
  });
  return [first, ...others];
}

/** @param timelines The current one last. */
export function contentsOf(timelines: readonly TimelineCatalog[]): ArchiveContents {
  const ranges = timelines.flatMap(rangesOf);
  const current = timelines.at(-1);
  const lastZxid = current && tailOf(current)?.last.zxid;
  const completeUntilMs = ranges.at(-1)?.completeUntilMs;
  return {
    timeline: current?.id,
    ranges: ranges.map(({ from, to }) => describeSpan(from, to)),
    gaps: ranges.flatMap(({ timeline, to }, index) => {
      const next = ranges[index + 1];
      return next?.timeline === timeline ? describeSpan(to, next.from) : [];
    }),
    damage: timelines.flatMap(({ damage }) => damage),
    lastZxid: lastZxid === undefined ? undefined : formatZxid(lastZxid),
    completeUntil: completeUntilMs === undefined ? undefined : formatTime(completeUntilMs),
    bytes: timelines
      .flatMap(({ stretches, bases }) => [bases, ...stretches.map(({ segments }) => segments)])
      .reduce((sum, objects) => objects.reduce((own, { bytes }) => own + bytes, sum), 0),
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
