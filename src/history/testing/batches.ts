import type { ChangeBatch } from '../../common/change-stream.ts';
import type { Zxid } from '../../common/zxid.ts';
import type { LogEntry } from '../../protocol/transactions.ts';
import { adler32 } from '../../state/storage/formats/adler32.ts';
import { encodeRecord, RECORD_OVERHEAD_BYTES, viewOf } from '../../state/storage/formats/log-format.ts';

/** What a member answers that has committed these entries after a zxid, and no others. */
export function batchOf(after: Zxid, entries: readonly LogEntry[]): ChangeBatch {
  const records = new Uint8Array(entries.reduce((sum, { bytes }) => sum + bytes.length + RECORD_OVERHEAD_BYTES, 0));
  const view = viewOf(records);
  entries.reduce((offset, { bytes }) => encodeRecord(records, view, offset, bytes), 0);
  const newest = entries.at(-1);
  const last = newest === undefined ? { zxid: after } : { zxid: newest.zxid, checksum: adler32(newest.bytes) };
  return {
    type: 'batch',
    timeline: 'initial',
    after,
    last,
    records: [records],
    committedZxid: last.zxid,
    syncedAtMs: 1,
  };
}
