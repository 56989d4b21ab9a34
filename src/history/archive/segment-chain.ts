import { CodedError } from '../../common/errors.ts';
import { formatZxid, type Zxid } from '../../common/zxid.ts';
import { directoryOf, parseSegmentName, segmentKey } from './layout.ts';
import { decodeSegment, type Segment, type SegmentHeader } from './segment.ts';

/** An object, or a directory if the name ends with a slash. */
export interface ListedObject {
  readonly name: string;
  readonly bytes: number;
}

/** What reading an archive needs of its store. Failures of the store are CodedErrors. */
export interface ArchiveObjects {
  /** Ends with a slash. */
  readonly location: string;
  /** What is directly in a directory, sorted by name. Nothing if it does not exist. */
  list(directory: string): Promise<readonly ListedObject[]>;
  /** Undefined if the object does not exist. */
  read(key: string): Promise<Uint8Array | undefined>;
  /** Undefined unless the bytes are a Zstandard frame with the right checksum. */
  decompress(bytes: Uint8Array): Uint8Array | undefined;
}

export interface StoredSegment extends Segment {
  readonly storedBytes: number;
}

/** Why a segment cannot be used. */
export interface SegmentDamage {
  readonly key: string;
  readonly damage: 'is missing' | 'is truncated or altered' | 'belongs to another place';
}

/** The transactions after `reached` cannot be read. */
export class BrokenChainError extends CodedError {
  readonly reached: Zxid;

  constructor(reason: string, reached: Zxid) {
    super('ZK_ARCHIVE_CORRUPT', reason);
    this.reached = reached;
  }
}

/** Downloads ahead of the reader: a day has up to 86,400 segments, and each request to S3 takes tens of milliseconds. */
const PREFETCH_MAX = 32;
const PREFETCH_BYTES = 16 * 1024 * 1024;

/** The numbers of a range's segments that are still stored. */
export interface SegmentSpan {
  readonly first: number;
  readonly last: number;
}

/** Reads and searches the segments of one timeline. */
export class SegmentChain {
  readonly #objects: ArchiveObjects;
  readonly #timeline: string;
  /** The searches for a target, for its base and for the start of the replay visit the same segments. */
  readonly #probed = new Map<number, SegmentHeader | undefined>();

  constructor(objects: ArchiveObjects, timeline: string) {
    this.#objects = objects;
    this.#timeline = timeline;
  }

  async read(number: number): Promise<StoredSegment | SegmentDamage> {
    return this.#decode(number, await this.#objects.read(segmentKey(this.#timeline, number)));
  }

  /** Undefined if the segment is damaged. */
  async header(number: number): Promise<SegmentHeader | undefined> {
    if (!this.#probed.has(number)) {
      const segment = await this.read(number);
      this.#probed.set(number, 'damage' in segment ? undefined : segment.header);
    }
    return this.#probed.get(number);
  }

  /**
   * The number of the first segment for which `isReached` holds, by binary search; the last one if there is none. A damaged segment
   * counts like the next intact one, so it matters only to those who need its transactions.
   */
  async search(span: SegmentSpan, isReached: (header: SegmentHeader) => boolean): Promise<number> {
    let { first: low, last: high } = span;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      let header: SegmentHeader | undefined;
      for (let number = middle; number < high && header === undefined; number++) header = await this.header(number);
      if (header === undefined || isReached(header)) high = middle;
      else low = header.number + 1;
    }
    return low;
  }

  /**
   * The segments of a span, of which the first contains or follows `after`. Each begins where the one before it ended, or earlier.
   * @throws BrokenChainError where that is not so. The span ends with an intact segment.
   */
  async *follow(span: SegmentSpan, after: Zxid): AsyncGenerator<StoredSegment> {
    let reached = after;
    let damaged: SegmentDamage | undefined;
    for await (const segment of this.#readAhead(span)) {
      // The next segment may repeat its transactions: an archiver continues after the last segment that it can read.
      if ('damage' in segment) {
        damaged ??= segment;
        continue;
      }
      const { header } = segment;
      if (header.after > reached) throw this.#broken(damaged, reached, header);
      damaged = undefined;
      reached = Math.max(reached, header.last.zxid);
      yield segment;
    }
    if (damaged !== undefined) throw new BrokenChainError(this.describe(damaged), reached);
  }

  /**
   * Says which transactions after `after` are lost with segments that are missing in a span. It lists the segments, and reads only those
   * beside the missing ones, so it does not find altered ones.
   */
  async findMissing(span: SegmentSpan, after: Zxid): Promise<string[]> {
    const stored = await this.#listNumbers();
    const found: string[] = [];
    for (let first = span.first; first < span.last; first++) {
      if (stored.has(first)) continue;
      const missing = { key: segmentKey(this.#timeline, first), damage: 'is missing' } as const;
      const before = first === span.first ? undefined : await this.header(first - 1);
      while (first < span.last && !stored.has(first)) first++;
      const next = await this.header(first);
      const reached = Math.max(after, before?.last.zxid ?? after);
      if (next !== undefined && next.after > reached) found.push(this.#broken(missing, reached, next).message);
    }
    return found;
  }

  async #listNumbers(): Promise<ReadonlySet<number>> {
    const directory = directoryOf(this.#timeline, 'segments');
    const numbers: number[] = [];
    for (const { name: group } of await this.#objects.list(directory)) {
      const listed = group.endsWith('/') ? await this.#objects.list(`${directory}${group}`) : [];
      numbers.push(...listed.flatMap(({ name }) => parseSegmentName(name) ?? []));
    }
    return new Set(numbers);
  }

  describe({ key, damage }: SegmentDamage): string {
    return `the segment ${this.#objects.location}${key} ${damage}`;
  }

  #broken(damaged: SegmentDamage | undefined, reached: Zxid, next: SegmentHeader): BrokenChainError {
    const lost = `the transactions after ${formatZxid(reached)} up to ${formatZxid(next.after)}`;
    const reason =
      damaged === undefined
        ? `${this.#objects.location} lacks ${lost}, before ${segmentKey(this.#timeline, next.number)}`
        : `${this.describe(damaged)}, with ${lost}`;
    return new BrokenChainError(reason, reached);
  }

  async *#readAhead({ first, last }: SegmentSpan): AsyncGenerator<StoredSegment | SegmentDamage> {
    const downloads: Promise<Uint8Array | undefined>[] = [];
    // It starts small, because a search for one transaction needs only the first segment.
    for (let number = first, window = 1; number <= last; number++) {
      while (downloads.length < window && number + downloads.length <= last) {
        const download = this.#objects.read(segmentKey(this.#timeline, number + downloads.length));
        // A failure is thrown when the reader gets there, and does not matter if it stops before.
        download.catch(() => undefined);
        downloads.push(download);
      }
      const bytes = await downloads.shift();
      window = Math.min(window * 2, PREFETCH_MAX, 2 + Math.floor(PREFETCH_BYTES / (bytes?.length ?? 1)));
      yield this.#decode(number, bytes);
    }
  }

  #decode(number: number, stored: Uint8Array | undefined): StoredSegment | SegmentDamage {
    const key = segmentKey(this.#timeline, number);
    if (stored === undefined) return { key, damage: 'is missing' };
    const content = this.#objects.decompress(stored);
    const segment = content && decodeSegment(content);
    if (segment === undefined) return { key, damage: 'is truncated or altered' };
    const isOwn = segment.header.number === number && segment.header.timeline === this.#timeline;
    return isOwn ? { ...segment, storedBytes: stored.length } : { key, damage: 'belongs to another place' };
  }
}
