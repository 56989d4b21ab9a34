import type { Zxid } from '../../common/zxid.ts';
import type { Base, Mark, SegmentName } from './layout.ts';
import type { ArchiveObjects } from './objects.ts';
import { decodeSegment, type Segment, type SegmentHeader } from './segment.ts';

/** An object of a timeline. */
export interface StoredObject {
  readonly key: string;
  readonly bytes: number;
}

export type StoredBase = Base & StoredObject;

export type StoredMark = Mark & { readonly key: string };

export interface ListedSegment extends SegmentName, StoredObject {
  /** Only in format 1, whose names have no zxids. `after` and `last` are then those of all segments with consecutive numbers. */
  readonly number?: number;
}

/** Why an object cannot be used. */
export interface ObjectDamage {
  readonly key: string;
  readonly damage:
    | 'is missing'
    | 'is truncated or altered'
    | 'belongs to another place'
    | 'belongs to another timeline'
    | 'is marked as damaged';
}

/** A damaged object that a listing has left out. */
export interface ListedDamage extends ObjectDamage {
  /** The zxid of a base, or the last one of a segment. */
  readonly zxid: Zxid;
  readonly isBase: boolean;
}

/** What a key promises. */
type Expected = Pick<ListedSegment, 'key' | 'number'> & Partial<Pick<ListedSegment, 'after' | 'last'>>;

export async function readSegment(
  objects: ArchiveObjects,
  timeline: string,
  expected: Expected,
): Promise<Segment | ObjectDamage> {
  return checkSegment(objects, timeline, expected, await objects.read(expected.key));
}

/** @param stored Undefined if there is no such object. */
export function checkSegment(
  objects: ArchiveObjects,
  timeline: string,
  expected: Expected,
  stored: Uint8Array | undefined,
): Segment | ObjectDamage {
  const { key } = expected;
  if (stored === undefined) return { key, damage: 'is missing' };
  const content = objects.decompress(stored);
  const segment = content && decodeSegment(content);
  if (segment === undefined) return { key, damage: 'is truncated or altered' };
  if (!fitsName(segment.header, expected)) return { key, damage: 'belongs to another place' };
  return segment.header.timeline === timeline ? segment : { key, damage: 'belongs to another timeline' };
}

export function markedDamaged(key: string): ObjectDamage {
  return { key, damage: 'is marked as damaged' };
}

export function describeDamage(location: string, { key, damage }: ObjectDamage): string {
  return `${location}${key} ${damage}`;
}

function fitsName(header: SegmentHeader, { number, after, last }: Expected): boolean {
  if (number !== undefined) return header.numbered?.number === number;
  return header.after.zxid === after && header.last.zxid === last;
}
