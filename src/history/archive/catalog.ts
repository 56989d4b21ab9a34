import { CodedError } from '../../common/errors.ts';
import { TIMELINE_ID } from '../../common/timeline.ts';
import type { ChainEnd } from './archiver.ts';
import {
  ARCHIVE_FORMAT,
  directoryOf,
  FORMAT_KEY,
  parseBaseName,
  parseMarkName,
  parseSegmentName,
  TIMELINES_DIRECTORY,
  type Base,
  type Mark,
} from './layout.ts';
import { SegmentChain, type ArchiveObjects, type ListedObject } from './segment-chain.ts';
import type { FormatObject } from './json-objects.ts';
import { parseFields, type SegmentHeader } from './segment.ts';

export interface StoredBase extends Base {
  readonly bytes: number;
}

/** What is stored of one timeline. */
export interface TimelineCatalog {
  readonly id: string;
  /** The number of the oldest segment, and the size of those that were deleted. */
  readonly firstSegment: number;
  readonly deletedBytes: number;
  readonly end: ChainEnd;
  /** The last intact segment of each range, oldest first. */
  readonly tails: readonly SegmentHeader[];
  /** Says what is wrong with the segment after the last intact one, if there is such a segment. */
  readonly damagedEnd: string | undefined;
  /** The same for the ends of all ranges. */
  readonly damagedTails: readonly string[];
  /** Sorted by range and zxid. */
  readonly bases: readonly StoredBase[];
  readonly marks: readonly Mark[];
}

/**
 * Whether there is an archive at the location.
 * @throws CodedError ZK_ARCHIVE_UNSUPPORTED
 */
export async function hasArchive(objects: ArchiveObjects): Promise<boolean> {
  const bytes = await objects.read(FORMAT_KEY);
  if (bytes === undefined) return false;
  const { format } = parseFields<FormatObject>(bytes);
  if (format === ARCHIVE_FORMAT) return true;
  const reason =
    typeof format === 'number'
      ? `has format ${format}, and this release reads format ${ARCHIVE_FORMAT}; use the release that wrote it`
      : `has a file ${FORMAT_KEY} that is damaged or of another program; check the location`;
  throw new CodedError('ZK_ARCHIVE_UNSUPPORTED', `${objects.location} ${reason}`);
}

/**
 * Lists all timelines, those with the oldest end first. It needs about ten requests for each, and one more for each gap, however many
 * segments there are.
 *
 * @throws CodedError ZK_ARCHIVE_UNSUPPORTED
 */
export async function loadCatalog(objects: ArchiveObjects): Promise<TimelineCatalog[]> {
  // Timelines count even if the file with the format is lost: otherwise a restore could take the archive for an empty one.
  const [listed] = await Promise.all([objects.list(TIMELINES_DIRECTORY), hasArchive(objects)]);
  const ids = subdirectories(listed).filter((id) => TIMELINE_ID.test(id));
  const timelines = await Promise.all(ids.map((id) => loadTimeline(objects, id)));
  return timelines.sort((a, b) => endTimeOf(a) - endTimeOf(b));
}

export async function loadTimeline(objects: ArchiveObjects, id: string): Promise<TimelineCatalog> {
  const [listedBases, listedMarks] = await Promise.all([
    objects.list(directoryOf(id, 'bases')),
    objects.list(directoryOf(id, 'marks')),
  ]);
  const bases = listedBases.flatMap(({ name, bytes }) => {
    const base = parseBaseName(name);
    return base === undefined ? [] : [{ ...base, bytes }];
  });
  const marks = listedMarks.flatMap(({ name }) => parseMarkName(name) ?? []);
  const [listedFirst, listedLast = -1] = await listEnds(objects, id);
  // Marks and bases reveal that the last segments are lost. Their numbers must not be used again.
  const last = Math.max(listedLast, marks.at(-1)?.segment ?? -1, bases.at(-1)?.range ?? -1);
  const firstSegment = listedFirst ?? Math.max(0, last);

  const chain = new SegmentChain(objects, id);
  const tails: SegmentHeader[] = [];
  const damages = new Map<number, string>();
  let bytes = 0;
  for (let number = last; number >= firstSegment;) {
    const segment = await chain.read(number);
    if ('damage' in segment) {
      // Of several in a row the first one counts, which is visited last.
      damages.set(tails.length, chain.describe(segment));
      number--;
      continue;
    }
    if (tails.unshift(segment.header) === 1) bytes = segment.header.bytesBefore + segment.storedBytes;
    number = segment.header.range - 1;
  }
  const oldest = firstSegment === 0 ? undefined : await chain.read(firstSegment);
  const deletedBytes = oldest === undefined || 'damage' in oldest ? 0 : oldest.header.bytesBefore;
  const end = { nextSegment: last + 1, tail: tails.at(-1), bytes };
  const damagedTails = [...damages.values()];
  return { id, firstSegment, deletedBytes, end, tails, damagedEnd: damages.get(0), damagedTails, bases, marks };
}

/** The catalog after further segments were stored. */
export function withEnd(timeline: TimelineCatalog, end: ChainEnd): TimelineCatalog {
  const { tail } = end;
  if (tail === undefined || end.nextSegment <= timeline.end.nextSegment) return timeline;
  const tails = [...timeline.tails.filter(({ range }) => range !== tail.range), tail];
  return { ...timeline, end, tails, damagedEnd: undefined };
}

/** Every write that was acknowledged before this time is in the range that ends with `tail`, or before it. */
export function completeUntilOf({ marks }: TimelineCatalog, tail: SegmentHeader): number {
  const own = marks.filter(({ segment }) => segment === tail.number);
  return Math.max(tail.completeUntilMs, ...own.map(({ timeMs }) => timeMs));
}

/** When the timeline was last archived; 0 if it has no segment. */
export function endTimeOf(timeline: TimelineCatalog): number {
  const { tail } = timeline.end;
  return tail === undefined ? 0 : completeUntilOf(timeline, tail);
}

/** The names of the directories in a listing, without their slashes. */
export function subdirectories(listed: readonly ListedObject[]): string[] {
  return listed.filter(({ name }) => name.endsWith('/')).map(({ name }) => name.slice(0, -1));
}

/** The numbers of the first and the last segment. A directory can be empty after a crash. */
async function listEnds(objects: ArchiveObjects, id: string): Promise<readonly (number | undefined)[]> {
  const directory = directoryOf(id, 'segments');
  const groups = subdirectories(await objects.list(directory));
  const findIn = async (ordered: readonly string[], index: number): Promise<number | undefined> => {
    for (const group of ordered) {
      const numbers = (await objects.list(`${directory}${group}/`)).flatMap(({ name }) => parseSegmentName(name) ?? []);
      if (numbers.length > 0) return numbers.at(index);
    }
    return undefined;
  };
  return await Promise.all([findIn(groups, 0), findIn(groups.toReversed(), -1)]);
}
