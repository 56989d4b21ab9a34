import { CodedError } from '../../common/errors.ts';
import { formatZxid, type Zxid } from '../../common/zxid.ts';
import { RecordWalker } from '../../state/storage/formats/log-records.ts';
import { formatPoint, targetUnavailable, type HistoryPoint } from '../timeline/source.ts';
import { formatTarget, formatTime, type Target } from '../timeline/target.ts';
import type { TimelineCatalog } from './catalog.ts';
import { CLOCK_TOLERANCE_MS } from './clock.ts';
import { timeOf, uncertaintyAt } from './dating.ts';
import type { RangeEnd, RestorableRange } from './ranges.ts';
import { BrokenChainError, type SegmentChain } from './segment-chain.ts';
import type { ListedSegment, StoredBase } from './stored-objects.ts';

type PastTarget = Exclude<Target, { type: 'latest' }>;

/**
 * The newest range that has a target.
 *
 * @param ranges At least one, oldest first.
 * @throws CodedError ZK_TARGET_UNAVAILABLE, or ZK_ARCHIVE_CORRUPT if the target is lost. Both name the nearest valid targets.
 */
export function findRange(
  { location, timelines }: { readonly location: string; readonly timelines: readonly TimelineCatalog[] },
  ranges: readonly RestorableRange[],
  target: PastTarget,
): RestorableRange {
  const found = ranges.findLast((range) => hasTarget(range, target));
  if (found !== undefined) return found;
  const { wanted, valueOf } = scaleOf(target);
  const ends = ranges.flatMap(({ from, to }) => [from, to]).sort((a, b) => valueOf(a) - valueOf(b));
  const before = ends.findLast((end) => valueOf(end) < wanted);
  const after = ends.find((end) => valueOf(end) > wanted);
  const hasOneTimeline = ranges.every(({ timeline }) => timeline === ranges[0]?.timeline);
  const nearest = [before, after]
    .filter((end) => end !== undefined)
    .map((end) => `${formatPoint(end)}${hasOneTimeline ? '' : ` of timeline ${end.timeline}`}`);
  const choice = nearest.length === 1 ? 'the nearest valid target is' : 'the nearest valid targets are';
  const remedy = `${choice} ${nearest.join(' and ')}`;
  const { losses = [] } = timelines.find(({ id }) => id === (before ?? after)?.timeline) ?? {};
  const nextZxid = after !== undefined && after.timeline === (before ?? after).timeline ? after.zxid : Infinity;
  const loss = losses.find((each) => each.after >= (before?.zxid ?? 0) && each.after < nextZxid);
  if (loss !== undefined) throw new CodedError('ZK_ARCHIVE_CORRUPT', `${loss.text}; ${remedy}`);
  throw targetUnavailable(location, formatTarget(target), `${causeOf(before, after)}; ${remedy}`);
}

/** Whether a target is between the ends of a range. */
export function hasTarget({ from, to }: RestorableRange, target: PastTarget): boolean {
  const { wanted, valueOf } = scaleOf(target);
  return valueOf(from) <= wanted && wanted <= valueOf(to);
}

/** A target and the ends of ranges as numbers of one kind. */
function scaleOf(target: PastTarget): { readonly wanted: number; readonly valueOf: (end: RangeEnd) => number } {
  if (target.type === 'zxid') return { wanted: target.zxid, valueOf: ({ zxid }) => zxid };
  return { wanted: target.timeMs, valueOf: ({ timeMs }) => timeMs };
}

function causeOf(before: RangeEnd | undefined, after: RangeEnd | undefined): string {
  if (before === undefined) return 'it is before the oldest base snapshot';
  if (after === undefined) return 'it is after the end of the archive';
  return before.timeline === after.timeline ? 'it is in a gap of the archive' : 'it is between two timelines';
}

/** The newest base from which a replay reaches a zxid of the range. */
export function baseBefore({ bases }: RestorableRange, zxid: Zxid): StoredBase {
  return bases.findLast((base) => base.zxid <= zxid) ?? bases[0];
}

/** The last state of a range. */
export function lastPoint(range: RestorableRange): HistoryPoint {
  const { lastTimeMs, last } = range.tail;
  return { timeline: range.timeline, zxid: last.zxid, timeMs: lastTimeMs === 0 ? range.from.timeMs : lastTimeMs };
}

/**
 * The point of a target within its range.
 * @throws CodedError ZK_TARGET_UNAVAILABLE, ZK_ARCHIVE_CORRUPT
 */
export async function findPoint(
  location: string,
  chain: SegmentChain,
  range: RestorableRange,
  target: PastTarget,
): Promise<HistoryPoint> {
  const { timeline, datedBases } = range;
  const base =
    target.type === 'zxid'
      ? baseBefore(range, target.zxid)
      : (datedBases.findLast(({ timeMs }) => timeMs <= target.timeMs) ?? datedBases[0]);
  let point = { timeline, zxid: base.zxid, timeMs: base.timeMs };
  if (target.type === 'zxid' && target.zxid === base.zxid) return point;
  const uncertain = target.type === 'time' ? uncertaintyAt(range.tail, base.zxid, target.timeMs) : undefined;
  if (uncertain !== undefined) throwWrongClock(`after ${formatTime(uncertain.fromMs)}`, uncertain.zxid);
  // Times can go back, so the search uses their maximum. If that was passed before the base, the segments are scanned from the base on.
  const previous = await chain.lastBefore(spineOf(range, base.zxid), ({ last, maxTimeMs }) =>
    target.type === 'zxid' ? last.zxid >= target.zxid : last.zxid > base.zxid && maxTimeMs > target.timeMs,
  );
  if (previous !== undefined && previous.header.last.zxid > base.zxid) {
    point = { timeline, zxid: previous.header.last.zxid, timeMs: previous.header.lastTimeMs };
  }
  try {
    for await (const { header, records } of chain.follow(point.zxid, range.to.zxid)) {
      for (const part of records) {
        for (const record = new RecordWalker(part); record.next();) {
          const [zxid, timeMs] = [record.zxid, timeOf(record, header.retimed)];
          if (target.type === 'zxid' && zxid > target.zxid) throwNoSuchZxid(point, zxid);
          if (target.type === 'time' && timeMs > target.timeMs) return pointBefore(zxid, timeMs);
          point = { timeline, zxid, timeMs };
          if (target.type === 'zxid' && zxid === target.zxid) return point;
        }
      }
    }
  } catch (error) {
    throw withNearestTargets(error, range);
  }
  if (target.type === 'time' && target.timeMs <= Math.max(range.completeUntilMs, base.timeMs)) return point;
  const reason = `it is after the end of the archive; the nearest valid target is ${formatPoint(point)}`;
  throw targetUnavailable(location, formatTarget(target), reason);

  /** A time in the future of the archive is wrong. If an archiver has noticed that, its period was checked at the start. */
  function pointBefore(zxid: Zxid, timeMs: number): HistoryPoint {
    const isWrong = timeMs > range.to.timeMs + CLOCK_TOLERANCE_MS;
    const isNoticed = range.tail.uncertain.some((period) => period.zxid >= zxid && period.untilMs >= timeMs);
    return isWrong && !isNoticed ? throwWrongClock(`after ${formatPoint(point)}`, zxid) : point;
  }

  function throwWrongClock(when: string, zxid: Zxid): never {
    const later = datedBases.find((each) => each.zxid >= zxid);
    const choice = later === undefined ? '' : `, or a time from ${formatTime(later.timeMs)} on`;
    const cause = `a clock was wrong ${when}, so the times of the transactions up to ${formatZxid(zxid)} are unknown`;
    throw targetUnavailable(location, formatTarget(target), `${cause}; name a zxid${choice}`);
  }

  function throwNoSuchZxid(previous: HistoryPoint, next: Zxid): never {
    const nearest = `the nearest valid targets are ${formatPoint(previous)} and ${formatZxid(next)}`;
    throw targetUnavailable(location, formatTarget(target), `no committed transaction has this zxid; ${nearest}`);
  }
}

/** The segments after a zxid, without those that others contain. */
function spineOf({ segments }: RestorableRange, after: Zxid): ListedSegment[] {
  let reached = after;
  return segments.filter(({ last, number }) => {
    const isFurther = last > reached || (last === reached && number !== undefined);
    reached = Math.max(reached, last);
    return isFurther;
  });
}

/** Adds to a {@link BrokenChainError} what can still be restored. Other errors stay as they are. */
export function withNearestTargets(error: unknown, range: RestorableRange): unknown {
  if (!(error instanceof BrokenChainError)) return error;
  const later = range.bases.find(({ zxid }) => zxid > error.reached);
  const choice =
    later === undefined
      ? `the nearest valid target is ${formatZxid(error.reached)}`
      : `the nearest valid targets are ${formatZxid(error.reached)} and ${formatPoint({ ...later, timeline: range.timeline })}`;
  return new CodedError(error.code, `${error.message}; ${choice}`, { cause: error });
}

/** What to do about a base snapshot that is damaged. */
export function choiceWithoutBase({ bases, timeline }: RestorableRange, damaged: StoredBase): string {
  if (bases[0].zxid < damaged.zxid) return 'delete it, so that an earlier base is used';
  const later = bases.find(({ zxid }) => zxid > damaged.zxid);
  if (later === undefined) return 'put it back, because its range has no other base';
  return `put it back; without it, the nearest valid target is ${formatPoint({ ...later, timeline })}`;
}
