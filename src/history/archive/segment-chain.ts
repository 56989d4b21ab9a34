import { CodedError } from '../../common/errors.ts';
import { formatZxid, type Zxid } from '../../common/zxid.ts';
import { Joiner } from './joiner.ts';
import { timelineDirectory } from './layout.ts';
import { listTimeline } from './listing.ts';
import type { ArchiveObjects } from './objects.ts';
import type { Segment, SegmentHeader } from './segment.ts';
import { checkSegment, describeDamage, readSegment, type ListedSegment, type ObjectDamage } from './stored-objects.ts';

/** The transactions after `reached` cannot be read. */
export class BrokenChainError extends CodedError {
  readonly reached: Zxid;

  constructor(reason: string, reached: Zxid) {
    super('ZK_ARCHIVE_CORRUPT', reason);
    this.reached = reached;
  }
}

/** Downloads ahead of the reader: each request to S3 takes tens of milliseconds. */
const PREFETCH_MAX = 32;
const PREFETCH_BYTES = 16 * 1024 * 1024;

/** Reads and searches the segments of one timeline. */
export class SegmentChain {
  /** The keys of the segments that it found truncated, altered or foreign. */
  readonly unreadable = new Set<string>();
  readonly #objects: ArchiveObjects;
  readonly #timeline: string;
  #segments: readonly ListedSegment[];
  /** The searches for a target, for its base and for the start of the replay visit the same segments. */
  readonly #probed = new Map<string, SegmentHeader | undefined>();

  /** @param segments In the order of `bySpan`. */
  constructor(objects: ArchiveObjects, timeline: string, segments: readonly ListedSegment[]) {
    this.#objects = objects;
    this.#timeline = timeline;
    this.#segments = segments;
  }

  /**
   * The last of these segments for which `isReached` does not hold yet, by binary search. A damaged segment counts like the next intact
   * one, so it matters only to those who need its transactions.
   *
   * @param segments Each reaches further than the one before it.
   */
  async lastBefore(
    segments: readonly ListedSegment[],
    isReached: (header: SegmentHeader) => boolean,
  ): Promise<{ readonly index: number; readonly header: SegmentHeader } | undefined> {
    let found: { readonly index: number; readonly header: SegmentHeader } | undefined;
    for (let low = 0, high = segments.length; low < high;) {
      const middle = Math.floor((low + high) / 2);
      let [index, header] = [middle, await this.#header(segments[middle])];
      while (header === undefined && ++index < high) header = await this.#header(segments[index]);
      if (header === undefined || isReached(header)) high = middle;
      else [low, found] = [index + 1, { index, header }];
    }
    return found;
  }

  /** The segments that have a zxid or anything after it. */
  async from(zxid: Zxid): Promise<readonly ListedSegment[]> {
    const candidates = this.#segments.filter(({ last }) => last >= zxid);
    const numbered = candidates.filter(({ number, after }) => number !== undefined && after < zxid);
    const before = await this.lastBefore(numbered, ({ last }) => last.zxid >= zxid);
    const passed = numbered[before?.index ?? -1]?.number ?? -1;
    return candidates.filter(({ number = Infinity }) => number > passed);
  }

  /**
   * The transactions after one zxid, at least through another one, each once. It reads all segments that have any of them, so that it
   * notices two histories.
   *
   * @throws BrokenChainError
   */
  async *follow(after: Zxid, through: Zxid): AsyncGenerator<Segment> {
    const joiner = new Joiner(after);
    let damaged: ObjectDamage | undefined;
    for (let listedAt: Zxid | undefined; ;) {
      const segments = (await this.from(joiner.reached)).filter((segment) => segment.after < through);
      let hasMissed = false;
      for await (const [{ key }, segment] of this.readAll(segments)) {
        // Another segment may have the same transactions.
        if ('damage' in segment) {
          hasMissed ||= segment.damage === 'is missing';
          damaged ??= segment;
          continue;
        }
        if (segment.header.after.zxid >= through) break;
        const joined = joiner.join(segment);
        if (joined === 'fork') throw this.#forked(key, segment.header);
        if (joined === 'hole') break;
        if (segment.header.last.zxid === joiner.reached) damaged = undefined;
        yield joined;
      }
      if (joiner.reached >= through) return;
      if (!hasMissed || listedAt === joiner.reached) throw this.#broken(damaged, joiner.reached);
      // An archiver may have merged it meanwhile.
      listedAt = joiner.reached;
      this.#segments = (await listTimeline(this.#objects, this.#timeline)).segments;
    }
  }

  async *readAll(segments: readonly ListedSegment[]): AsyncGenerator<[ListedSegment, Segment | ObjectDamage]> {
    const downloads: Promise<Uint8Array | undefined>[] = [];
    let [requested, window, bytesAhead] = [0, 1, 0];
    for (const listed of segments) {
      for (let next = segments[requested]; next !== undefined; next = segments[++requested]) {
        if (downloads.length >= window || (downloads.length > 0 && bytesAhead > PREFETCH_BYTES)) break;
        const download = this.#objects.read(next.key);
        // A failure is thrown when the reader gets there, and does not matter if it stops before.
        download.catch(() => undefined);
        downloads.push(download);
        bytesAhead += next.bytes;
      }
      const segment = checkSegment(this.#objects, this.#timeline, listed, await downloads.shift());
      if ('damage' in segment && segment.damage !== 'is missing') this.unreadable.add(listed.key);
      bytesAhead -= listed.bytes;
      // It starts small, because a search for one transaction needs only the first segments.
      window = Math.min(window * 2, PREFETCH_MAX);
      yield [listed, segment];
    }
  }

  async #header(listed: ListedSegment | undefined): Promise<SegmentHeader | undefined> {
    if (listed === undefined) return undefined;
    if (!this.#probed.has(listed.key)) {
      const segment = await readSegment(this.#objects, this.#timeline, listed);
      this.#probed.set(listed.key, 'damage' in segment ? undefined : segment.header);
    }
    return this.#probed.get(listed.key);
  }

  #broken(damaged: ObjectDamage | undefined, reached: Zxid): BrokenChainError {
    const { location } = this.#objects;
    const cause =
      damaged === undefined
        ? `a segment is missing in ${location}${timelineDirectory(this.#timeline)}`
        : `the segment ${describeDamage(location, damaged)}`;
    return new BrokenChainError(`${cause}, with the transactions after ${formatZxid(reached)}`, reached);
  }

  #forked(key: string, { after }: SegmentHeader): BrokenChainError {
    const reason = `the segment ${this.#objects.location}${key} and an earlier one have different transactions at the same zxids`;
    return new BrokenChainError(`${reason}, so two ensembles have written to this timeline`, after.zxid);
  }
}
