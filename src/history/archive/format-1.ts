import type { Zxid } from '../../common/zxid.ts';
import { DAMAGED_SUFFIX, parseStamp, timelineDirectory } from './layout.ts';
import { subdirectories, type ArchiveObjects } from './objects.ts';
import type { SegmentHeader } from './segment.ts';
import {
  markedDamaged,
  readSegment,
  type ListedDamage,
  type ListedSegment,
  type ObjectDamage,
  type StoredMark,
} from './stored-objects.ts';

// Format 1 has numbers where format 2 has zxids: segments/GROUP/NUMBER.zst and marks/NUMBER-TIME. This file finds the zxids.

interface Numbered {
  readonly number: number;
  readonly bytes: number;
}

/** What segments with consecutive numbers have in common. */
interface Run {
  readonly timeline: string;
  readonly after: Zxid;
  readonly last: Zxid;
  /** The number of the first segment after the last gap. */
  readonly range: number;
}

/** A week of steady writes has 600,000 of them, and an archiver keeps two listings. So each stores only what is its own. */
class NumberedSegment implements ListedSegment {
  readonly number: number;
  readonly bytes: number;
  readonly #run: Run;

  constructor({ number, bytes }: Numbered, run: Run) {
    this.number = number;
    this.bytes = bytes;
    this.#run = run;
  }

  get key(): string {
    return numberedKey(this.#run.timeline, this.number);
  }

  get after(): Zxid {
    return this.#run.after;
  }

  get last(): Zxid {
    return this.#run.last;
  }

  get gapAfter(): Zxid | undefined {
    return this.number === this.#run.range ? 0 : undefined;
  }

  get writer(): string {
    return '';
  }

  get isMerged(): boolean {
    return false;
  }
}

const SEGMENTS_PER_DIRECTORY = 1000;
const CONCURRENT_LISTINGS = 8;

/**
 * Reads only the ends of each run of consecutive numbers.
 * @param isAlone Whether the timeline has no segments of format 2. Otherwise, a missing number may have been merged.
 */
export async function listNumbered(
  objects: ArchiveObjects,
  timeline: string,
  isAlone: boolean,
): Promise<{ segments: ListedSegment[]; marks: StoredMark[]; damaged: ListedDamage[] }> {
  const marks = await listMarks(objects, timeline);
  const { all, marked } = await listSegments(objects, timeline);
  const runs: ListedSegment[][] = [];
  /** The last zxid of each run, by the number of its last segment. */
  const ends = new Map<number, Zxid>();
  const unreadable = new Map<number, ObjectDamage>();
  const headerOf = async (segment: Numbered | undefined): Promise<SegmentHeader | undefined> => {
    if (segment === undefined) return undefined;
    const { number } = segment;
    const key = numberedKey(timeline, number);
    const read = marked.has(number) ? markedDamaged(key) : await readSegment(objects, timeline, { key, number });
    if (!('damage' in read)) return read.header;
    unreadable.set(number, read);
    return undefined;
  };

  for (let end = all.length - 1; end >= 0; end--) {
    const tail = await headerOf(all[end]);
    if (tail?.numbered === undefined) continue;
    const { number: lastNumber, range } = tail.numbered;
    const isInRun = (at: number): boolean =>
      all[at]?.number === lastNumber - (end - at) && lastNumber - (end - at) >= range && !marked.has(all[at].number);
    let start = end;
    while (isInRun(start - 1)) start--;
    let head = tail;
    for (; start < end; start++) {
      head = (await headerOf(all[start])) ?? tail;
      if (head !== tail) break;
    }
    const run: Run = { timeline, after: head.after.zxid, last: tail.last.zxid, range };
    runs.unshift(all.slice(start, end + 1).map((segment) => new NumberedSegment(segment, run)));
    ends.set(lastNumber, run.last);
    if (isAlone && range > (all[0]?.number ?? 0) && all[start]?.number === range) noteIfMissing(range - 1);
    end = start;
  }
  if (isAlone) for (const { number } of marks.slice(-1)) noteIfMissing(number);

  function noteIfMissing(number: number): void {
    if (all.some((each) => each.number === number)) return;
    unreadable.set(number, { key: numberedKey(timeline, number), damage: 'is missing' });
  }
  /** The zxid that a segment with this number has reached at least. */
  const reachedBy = (number: number): Zxid =>
    ends.get(number) ?? Math.max(0, ...[...ends].filter(([end]) => end < number).map(([, zxid]) => zxid)) + 1;
  return {
    segments: runs.flat(),
    // A mark within a run says nothing any more. With a zxid before all others, retention removes it.
    marks: marks.map(({ number, key, timeMs }) => ({ key, timeMs, zxid: ends.get(number) ?? -1 })),
    damaged: [...unreadable].map(([number, { key, damage }]) => ({
      key,
      damage,
      zxid: reachedBy(number),
      isBase: false,
    })),
  };
}

function numberedKey(timeline: string, number: number): string {
  const group = String(Math.floor(number / SEGMENTS_PER_DIRECTORY)).padStart(7, '0');
  return `${timelineDirectory(timeline)}segments/${group}/${String(number).padStart(10, '0')}.zst`;
}

/** `marked` has the numbers of those that are marked as damaged. */
async function listSegments(
  objects: ArchiveObjects,
  timeline: string,
): Promise<{ readonly all: readonly Numbered[]; readonly marked: ReadonlySet<number> }> {
  const directory = `${timelineDirectory(timeline)}segments/`;
  const groups = subdirectories(await objects.list(directory));
  const found: Numbered[][] = [];
  const marked = new Set<number>();
  const listGroup = async (group: string): Promise<Numbered[]> => {
    const listed = await objects.list(`${directory}${group}/`);
    for (const { name } of listed) if (name.endsWith(`.zst${DAMAGED_SUFFIX}`)) marked.add(Number.parseInt(name, 10));
    return listed
      .filter(({ name }) => /^\d{10}\.zst$/.test(name))
      .map(({ name, bytes }) => ({ number: Number.parseInt(name, 10), bytes }));
  };
  for (let at = 0; at < groups.length; at += CONCURRENT_LISTINGS) {
    found.push(...(await Promise.all(groups.slice(at, at + CONCURRENT_LISTINGS).map(listGroup))));
  }
  return { all: found.flat(), marked };
}

async function listMarks(
  objects: ArchiveObjects,
  timeline: string,
): Promise<{ readonly key: string; readonly number: number; readonly timeMs: number }[]> {
  const directory = `${timelineDirectory(timeline)}marks/`;
  return (await objects.list(directory)).flatMap(({ name }) => {
    const [, number, time] = /^(\d{10})-(\w+)$/.exec(name) ?? [];
    const timeMs = parseStamp(time);
    return timeMs === undefined ? [] : [{ key: `${directory}${name}`, number: Number(number), timeMs }];
  });
}
