import { Joiner } from './joiner.ts';
import { byteLengthOf, SEGMENT_BYTES, type Segment } from './segment.ts';
import type { ListedSegment } from './stored-objects.ts';
import type { Stretch } from './stretches.ts';

/** Five minutes of steady writes. */
export const SEGMENTS_PER_MERGE = 300;

/** Files of this size fill a volume before they use up its inodes, and a copy of them would save little. */
const SMALL_BYTES = 256 * 1024;

/**
 * The groups of consecutive segments that are to be merged, oldest first. A segment is merged once, and not in levels. The final one of
 * a stretch stays, because archivers and marks refer to it. Format 1 is merged whatever its size, since it takes longer to list.
 */
export function planMerges(stretches: readonly Stretch[], groupSize = SEGMENTS_PER_MERGE): ListedSegment[][] {
  return stretches.flatMap(({ segments, final }, index) => {
    const groups: ListedSegment[][] = [[]];
    for (const segment of segments) {
      const open = groups.at(-1) ?? [];
      if (segment === final) continue;
      const isMergeable = !segment.isMerged && (segment.bytes < SMALL_BYTES || segment.number !== undefined);
      if (!isMergeable || open.push(segment) === groupSize) groups.push([]);
    }
    // The last group of the last stretch is still growing.
    return groups.slice(0, index === stretches.length - 1 ? -1 : undefined).filter(({ length }) => length > 1);
  });
}

/** Builds one segment from consecutive ones. */
export class Merger {
  /** The keys of the segments that {@link merged} replaces. */
  readonly keys: string[];
  readonly #joiner: Joiner;
  #merged: Segment;

  constructor(listed: ListedSegment, first: Segment) {
    this.keys = [listed.key];
    this.#joiner = new Joiner(first.header.after.zxid);
    this.#joiner.join(first);
    this.#merged = { header: { ...first.header, gapAfter: listed.gapAfter }, records: first.records };
  }

  get merged(): Segment {
    return this.#merged;
  }

  /** False if the merged segment is full, or if this one does not continue it. */
  add({ key, gapAfter = Infinity }: ListedSegment, segment: Segment): boolean {
    const { header, records } = this.#merged;
    const joined = byteLengthOf(records) < SEGMENT_BYTES ? this.#joiner.join(segment) : 'full';
    if (typeof joined === 'string') return false;
    this.keys.push(key);
    const end = joined.header.last.zxid > header.last.zxid ? joined.header : header;
    const earliestGap = Math.min(gapAfter, header.gapAfter ?? Infinity);
    this.#merged = {
      header: {
        ...end,
        after: header.after,
        gapAfter: earliestGap === Infinity ? undefined : earliestGap,
        retimed: [...header.retimed, ...joined.header.retimed],
      },
      records: [...records, ...joined.records],
    };
    return true;
  }
}
