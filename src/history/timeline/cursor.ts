import type { ChangeCursor } from '../../common/change-stream.ts';
import { TIMELINE_ID } from '../../common/timeline.ts';
import { formatZxid } from '../../common/zxid.ts';
import { parseZxid } from './target.ts';

/** A cursor as users keep it. */
export interface NamedCursor extends ChangeCursor {
  readonly timeline: string | undefined;
}

const CURSOR = /^(?:([^:]+):)??(0x[0-9a-f]+)(?::([0-9a-f]{8}))?$/i;

/**
 * Reads `TIMELINE:ZXID:CHECKSUM`, of which only the zxid is required. Undefined if the text has another form.
 * @throws CodedError ZK_CLI_ARGUMENTS if the zxid is out of range.
 */
export function parseCursor(text: string): NamedCursor | undefined {
  const [, timeline, zxid, checksum] = CURSOR.exec(text.trim()) ?? [];
  if (zxid === undefined || (timeline !== undefined && !TIMELINE_ID.test(timeline))) return undefined;
  return { timeline, zxid: parseZxid(zxid), checksum: checksum === undefined ? undefined : Number(`0x${checksum}`) };
}

export function formatCursor({ timeline, zxid, checksum }: NamedCursor): string {
  const parts = [timeline, formatZxid(zxid), checksum?.toString(16).padStart(8, '0')];
  return parts.filter((part) => part !== undefined).join(':');
}
