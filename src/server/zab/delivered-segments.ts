import { PagedBytes } from '../../common/paged-bytes.ts';
import type { Zxid } from '../../common/zxid.ts';
import { ProposalBatch } from '../../protocol/quorum/proposal-batch.ts';
import { firstZxidOf, lastZxidOf, type Segment } from './segments.ts';

/** A segment whose bytes lie from `start` to `end` in the pages. */
interface StoredSegment {
  readonly firstZxid: Zxid;
  readonly lastZxid: Zxid;
  readonly isBatch: boolean;
  readonly entryBytes: number;
  readonly start: number;
  readonly end: number;
}

/**
 * The delivered part of a `History`. It copies the bytes of each segment. The buffer in which they have arrived then dies young, whereas
 * a buffer that stayed here could be freed only by a full garbage collection.
 */
export class DeliveredSegments {
  readonly #pages: PagedBytes;
  readonly #segments: StoredSegment[] = [];
  #entryCount = 0;
  #entryBytes = 0;
  #baseZxid: Zxid;

  constructor(baseZxid: Zxid, pageBytes?: number) {
    this.#pages = new PagedBytes(pageBytes);
    this.#baseZxid = baseZxid;
  }

  /** The zxid just before the oldest entry. */
  get baseZxid(): Zxid {
    return this.#baseZxid;
  }

  get entryCount(): number {
    return this.#entryCount;
  }

  get entryBytes(): number {
    return this.#entryBytes;
  }

  add(segment: Segment): void {
    const isBatch = segment instanceof ProposalBatch;
    const bytes = isBatch ? segment.packets : segment.bytes;
    const start = this.#pages.append(bytes);
    const stored: StoredSegment = {
      firstZxid: firstZxidOf(segment),
      lastZxid: lastZxidOf(segment),
      isBatch,
      entryBytes: isBatch ? segment.entryBytes : bytes.length,
      start,
      end: start + bytes.length,
    };
    this.#segments.push(stored);
    this.#entryCount += countOf(stored);
    this.#entryBytes += stored.entryBytes;
  }

  /** Drops the oldest segments, as far as `entriesMin` entries stay, and further while they have more than `bytesMax`. */
  trim(entriesMin: number, bytesMax: number): void {
    let dropped = 0;
    for (const segment of this.#segments) {
      const count = this.#entryCount - countOf(segment);
      if (count < entriesMin && this.#entryBytes <= bytesMax) break;
      dropped++;
      this.#entryCount = count;
      this.#entryBytes -= segment.entryBytes;
    }
    const last = this.#segments.splice(0, dropped).at(-1);
    if (last === undefined) return;
    this.#baseZxid = last.lastZxid;
    this.#pages.dropBefore(last.end);
  }

  /** The newest zxid that is not greater than the given one, but at least {@link baseZxid}. */
  floor(zxid: Zxid): Zxid {
    const segment = this.#segments[this.#indexAfter(zxid) - 1];
    return segment === undefined ? this.#baseZxid : Math.min(zxid, segment.lastZxid);
  }

  /** Copies of the segments that have entries with `after < zxid <= through`. */
  between(after: Zxid, through: Zxid): Segment[] {
    const segments = this.#segments
      .slice(Math.max(0, this.#indexAfter(after) - 1), this.#indexAfter(through))
      .filter(({ lastZxid }) => lastZxid > after);
    const [first, last] = [segments[0], segments.at(-1)];
    if (first === undefined || last === undefined) return [];
    // One buffer for all, because the leader serves nobody while it prepares a DIFF.
    const copy = this.#pages.copy(first.start, last.end);
    return segments.map((segment) => {
      const bytes = copy.subarray(segment.start - first.start, segment.end - first.start);
      return segment.isBatch ? new ProposalBatch(bytes, countOf(segment)) : { zxid: segment.firstZxid, bytes };
    });
  }

  /** The index of the first segment that begins with a greater zxid (binary search). */
  #indexAfter(zxid: Zxid): number {
    let low = 0;
    let high = this.#segments.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const segment = this.#segments[middle];
      if (segment !== undefined && segment.firstZxid > zxid) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}

function countOf({ firstZxid, lastZxid }: StoredSegment): number {
  return lastZxid - firstZxid + 1;
}
