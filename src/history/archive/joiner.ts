import type { ChangeCursor } from '../../common/change-stream.ts';
import type { Zxid } from '../../common/zxid.ts';
import { RecordWalker } from '../../state/storage/formats/log-records.ts';
import type { Segment } from './segment.ts';

/** Joins segments to one history, in the order of their first zxids. They may overlap, but must then have the same transactions. */
export class Joiner {
  #reached: Zxid;
  /** The segment that has reached furthest. Whatever a later one repeats is in it. */
  #furthest: Segment | undefined;

  constructor(after: Zxid) {
    this.#reached = after;
  }

  get reached(): Zxid {
    return this.#reached;
  }

  /** Returns the segment with only its new transactions, or why it does not continue the history. */
  join(segment: Segment): Segment | 'hole' | 'fork' {
    const { header } = segment;
    const [reached, furthest] = [this.#reached, this.#furthest];
    if (header.after.zxid > reached) return 'hole';
    if (furthest !== undefined && !haveOneHistory(furthest, segment)) return 'fork';
    if (header.last.zxid >= reached) [this.#reached, this.#furthest] = [header.last.zxid, segment];
    if (header.after.zxid === reached) return segment;
    return { header, records: segment.records.map((part) => recordsAfter(part, reached)) };
  }
}

/** An entry has its time and session, so two histories that have forked differ at the end of what the segments have in common. */
function haveOneHistory(a: Segment, b: Segment): boolean {
  const [shorter, longer] = a.header.last.zxid <= b.header.last.zxid ? [a, b] : [b, a];
  const { zxid, checksum } = shorter.header.last;
  if (checksum === undefined || zxid < longer.header.after.zxid) return true;
  const found = cursorAt(longer, zxid);
  return found !== undefined && (found.checksum ?? checksum) === checksum;
}

function cursorAt({ header, records }: Segment, zxid: Zxid): ChangeCursor | undefined {
  if (header.after.zxid === zxid) return header.after;
  for (const part of records) {
    for (const record = new RecordWalker(part); record.next() && record.zxid <= zxid;) {
      if (record.zxid === zxid) return { zxid, checksum: record.checksum };
    }
  }
  return undefined;
}

function recordsAfter(records: Uint8Array, zxid: Zxid): Uint8Array {
  const record = new RecordWalker(records);
  while (record.next()) if (record.zxid > zxid) return records.subarray(record.start);
  return records.subarray(record.end);
}
