import type { ChangeCursor } from '../../common/change-stream.ts';
import type { Unchecked } from '../../common/types.ts';
import { decodeUtf8, encodeUtf8 } from '../../common/utf8.ts';
import { formatZxid, type Zxid } from '../../common/zxid.ts';
import type { RangeTimes, Retimed } from './dating.ts';
import { ARCHIVE_FORMAT, type SegmentName } from './layout.ts';

/** Its times sum up the range so far, so that the last header describes the range, and a binary search finds a time. */
export interface SegmentHeader extends RangeTimes {
  readonly timeline: string;
  /** The transaction before its first one, and its last one. They are the same if it has none. */
  readonly after: ChangeCursor;
  readonly last: ChangeCursor;
  /** See {@link SegmentName.gapAfter}. */
  readonly gapAfter: Zxid | undefined;
  /** Those of its own transactions whose times are wrong. */
  readonly retimed: readonly Retimed[];
  /** Only in format 1: its number, and that of the first segment after the last gap. */
  readonly numbered?: { readonly number: number; readonly range: number };
}

export interface Segment {
  readonly header: SegmentHeader;
  /** Records in the format of the transaction log. */
  readonly records: readonly Uint8Array[];
}

/** A segment ends with the batch that reaches this size, and a merged one with the segment that does. */
export const SEGMENT_BYTES = 8 * 1024 * 1024;

/** The first line of a stored segment. */
interface HeaderLine extends Omit<SegmentHeader, 'after' | 'last' | 'gapAfter' | 'numbered'> {
  readonly format: number;
  readonly after: string;
  readonly afterChecksum: number | undefined;
  readonly last: string;
  readonly lastChecksum: number | undefined;
  readonly gapAfter: string | undefined;
  readonly recordBytes: number;
  readonly number?: number;
  readonly range?: number;
}

const LINE_FEED = 0x0a;

export function nameOf({ after, last, gapAfter }: SegmentHeader, writer: string, isMerged = false): SegmentName {
  return { after: after.zxid, last: last.zxid, gapAfter, writer, isMerged };
}

/** The content of a segment before compression: a line of JSON, and the records. */
export function encodeSegment({ header, records }: Segment): Uint8Array[] {
  const { timeline, after, last, gapAfter, lastTimeMs, maxTimeMs, completeUntilMs, uncertain, retimed } = header;
  const fields: HeaderLine = {
    format: ARCHIVE_FORMAT,
    timeline,
    after: formatZxid(after.zxid),
    afterChecksum: after.checksum,
    last: formatZxid(last.zxid),
    lastChecksum: last.checksum,
    gapAfter: gapAfter === undefined ? undefined : formatZxid(gapAfter),
    lastTimeMs,
    maxTimeMs,
    completeUntilMs,
    uncertain,
    retimed,
    recordBytes: byteLengthOf(records),
  };
  return [encodeUtf8(`${JSON.stringify(fields)}\n`), ...records];
}

/** Undefined unless the bytes are a complete segment. The records are a view of them. */
export function decodeSegment(bytes: Uint8Array): Segment | undefined {
  const lineEnd = bytes.indexOf(LINE_FEED) + 1;
  const fields = parseFields<HeaderLine>(bytes.subarray(0, lineEnd));
  const { format, timeline, recordBytes } = fields;
  if (!isKnownFormat(format) || typeof timeline !== 'string' || recordBytes !== bytes.length - lineEnd)
    return undefined;
  const [after, last] = [cursorOf(fields.after, fields.afterChecksum), cursorOf(fields.last, fields.lastChecksum)];
  const times = {
    lastTimeMs: Number(fields.lastTimeMs),
    maxTimeMs: Number(fields.maxTimeMs),
    completeUntilMs: Number(fields.completeUntilMs),
  };
  if (![after.zxid, last.zxid, ...Object.values(times)].every(Number.isSafeInteger)) return undefined;
  const header: SegmentHeader = {
    timeline,
    after,
    last,
    gapAfter: fields.gapAfter === undefined ? undefined : Number(fields.gapAfter),
    ...times,
    uncertain: Array.isArray(fields.uncertain) ? fields.uncertain : [],
    retimed: Array.isArray(fields.retimed) ? fields.retimed : [],
    ...(format === 1 && { numbered: { number: Number(fields.number), range: Number(fields.range) } }),
  };
  return { header, records: [bytes.subarray(lineEnd)] };
}

export function isKnownFormat(format: unknown): format is number {
  return format === 1 || format === ARCHIVE_FORMAT;
}

function cursorOf(zxid: unknown, checksum: unknown): ChangeCursor {
  return { zxid: Number(zxid), checksum: typeof checksum === 'number' ? checksum : undefined };
}

/** The fields of a JSON object that was written as a `T`; none if the bytes are something else. */
export function parseFields<T>(json: Uint8Array): Unchecked<T> {
  try {
    return { ...(JSON.parse(decodeUtf8(json)) as Unchecked<T>) };
  } catch {
    return {} as Unchecked<T>;
  }
}

export function byteLengthOf(parts: readonly Uint8Array[]): number {
  return parts.reduce((sum, { length }) => sum + length, 0);
}
