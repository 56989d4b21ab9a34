import type { Zxid } from '../../common/zxid.ts';
import type { Listing } from './listing.ts';
import type { ListedSegment } from './stored-objects.ts';

/** Segments that together have every transaction between two zxids. They may overlap. */
export interface Stretch {
  readonly after: Zxid;
  readonly last: Zxid;
  readonly segments: readonly ListedSegment[];
  /** The segment that reaches `last`. */
  readonly final: ListedSegment;
}

/** Transactions that were stored, and are not there any more. */
export interface Loss {
  readonly after: Zxid;
  /** The start of the next stretch; Infinity if there is none. */
  readonly until: Zxid;
}

/** @param sorted In the order of `bySpan`. */
export function stretchesOf(sorted: readonly ListedSegment[]): Stretch[] {
  const stretches: { after: Zxid; last: Zxid; segments: ListedSegment[]; final: ListedSegment }[] = [];
  for (const segment of sorted) {
    const { after, last } = segment;
    const current = stretches.at(-1);
    if (current === undefined || after > current.last) {
      stretches.push({ after, last, segments: [segment], final: segment });
      continue;
    }
    current.segments.push(segment);
    if (last >= current.last) Object.assign(current, { last, final: segment });
  }
  return stretches;
}

/**
 * The holes that no archiver has recorded as a gap, and those at the ends that a base, a mark or a damaged segment reveals. What precedes
 * the oldest base is no loss: retention deletes bases first.
 */
export function lossesOf(
  stretches: readonly Stretch[],
  { bases, marks, damaged }: Pick<Listing, 'bases' | 'marks' | 'damaged'>,
): Loss[] {
  const oldest = bases[0]?.zxid ?? Infinity;
  const traces = [...marks, ...damaged.filter(({ isBase }) => !isBase)];
  return [undefined, ...stretches].flatMap((before, index) => {
    const next = stretches[index];
    const until = next?.after ?? Infinity;
    if (oldest >= until) return [];
    if (before === undefined) return [{ after: oldest, until }];
    const isRecorded = next?.segments.some(({ gapAfter = Infinity }) => gapAfter <= before.last) ?? true;
    const hasTrace = traces.some(({ zxid }) => before.last < zxid && zxid < until);
    return isRecorded && !hasTrace ? [] : [{ after: before.last, until }];
  });
}
