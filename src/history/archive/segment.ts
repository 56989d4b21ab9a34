import type { ChangeCursor } from '../../common/change-stream.ts';
import type { Unchecked } from '../../common/types.ts';
import { decodeUtf8, encodeUtf8 } from '../../common/utf8.ts';
import { formatZxid, type Zxid } from '../../common/zxid.ts';
import { ARCHIVE_FORMAT } from './layout.ts';

/**
 * The segments of a timeline are numbered without holes. Those between two gaps form a range. Each header sums up the chain so far, so
 * that the last one describes its range, and a binary search finds a zxid or a time.
 */
export interface SegmentHeader {
  readonly timeline: string;
  readonly number: number;
  /** The number of the first segment of its range. If that is its own number, a gap or nothing precedes it. */
  readonly range: number;
  /** The zxid before its first transaction. Counters cannot show that the end of an epoch is missing. */
  readonly after: Zxid;
  /** Its last transaction; `after` if it has none. */
  readonly last: ChangeCursor;
  /** The time of the last transaction of the range so far, and the latest time of any. 0 before the first one. */
  readonly lastTimeMs: number;
  readonly maxTimeMs: number;
  /** No transaction after `last` was acknowledged before this time. */
  readonly completeUntilMs: number;
  /** The stored size of all earlier segments of the timeline, deleted ones included. */
  readonly bytesBefore: number;
}

export interface Segment {
  readonly header: SegmentHeader;
  /** Records in the format of the transaction log. */
  readonly records: readonly Uint8Array[];
}

/** The first line of a stored segment. */
interface HeaderLine extends Omit<SegmentHeader, 'after' | 'last'> {
  readonly format: number;
  readonly after: string;
  readonly last: string;
  readonly lastChecksum: number | undefined;
  readonly recordBytes: number;
}

const LINE_FEED = 0x0a;

/** The content of a segment before compression: a line of JSON, and the records. */
export function encodeSegment({ header, records }: Segment): Uint8Array[] {
  const { after, last, ...rest } = header;
  const fields: HeaderLine = {
    format: ARCHIVE_FORMAT,
    ...rest,
    after: formatZxid(after),
    last: formatZxid(last.zxid),
    lastChecksum: last.checksum,
    recordBytes: byteLengthOf(records),
  };
  return [encodeUtf8(`${JSON.stringify(fields)}\n`), ...records];
}

/** Undefined unless the bytes are a complete segment. The records are a view of them. */
export function decodeSegment(bytes: Uint8Array): Segment | undefined {
  const lineEnd = bytes.indexOf(LINE_FEED) + 1;
  const fields = parseFields<HeaderLine>(bytes.subarray(0, lineEnd));
  const { format, timeline, lastChecksum, recordBytes } = fields;
  if (format !== ARCHIVE_FORMAT || typeof timeline !== 'string' || recordBytes !== bytes.length - lineEnd) {
    return undefined;
  }
  const numbers = {
    number: Number(fields.number),
    range: Number(fields.range),
    after: Number(fields.after),
    last: Number(fields.last),
    lastTimeMs: Number(fields.lastTimeMs),
    maxTimeMs: Number(fields.maxTimeMs),
    completeUntilMs: Number(fields.completeUntilMs),
    bytesBefore: Number(fields.bytesBefore),
  };
  if (!Object.values(numbers).every(Number.isSafeInteger) || numbers.range > numbers.number) return undefined;
  const last = { zxid: numbers.last, checksum: typeof lastChecksum === 'number' ? lastChecksum : undefined };
  return { header: { timeline, ...numbers, last }, records: [bytes.subarray(lineEnd)] };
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
