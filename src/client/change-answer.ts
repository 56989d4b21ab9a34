import type { IncomingMessage } from 'node:http';
import { finished } from 'node:stream/promises';
import { CHANGES_HEADERS, CHANGES_PARAMETERS, CHANGES_REJECTION_HEADER, TIMELINE_HEADER } from '../common/admin-api.ts';
import { CHANGE_REJECTIONS, type ChangeAnswer, type ChangeRequest } from '../common/change-stream.ts';
import { CodedError } from '../common/errors.ts';
import { formatZxid } from '../common/zxid.ts';

/** A batch has a few megabytes, or one transaction. This is more than any sensible `jute.maxbuffer`. */
const BATCH_BYTES_MAX = 1024 * 1024 * 1024;

export function changesQuery({ timeline, after }: ChangeRequest): string {
  const query = new URLSearchParams();
  if (timeline !== undefined) query.set(CHANGES_PARAMETERS.timeline, timeline);
  if (after !== undefined) query.set(CHANGES_PARAMETERS.zxid, formatZxid(after.zxid));
  if (after?.checksum !== undefined) query.set(CHANGES_PARAMETERS.checksum, `0x${after.checksum.toString(16)}`);
  return query.toString();
}

/**
 * Reads the response of the command `changes`. Returns undefined, and leaves the body unread, if it is neither a batch nor a rejection.
 *
 * @throws CodedError ZK_FRAME_MALFORMED, ZK_FRAME_TOO_LONG
 */
export async function readChangeAnswer(response: IncomingMessage, address: string): Promise<ChangeAnswer | undefined> {
  const { headers, statusCode } = response;
  const timeline = headers[TIMELINE_HEADER]?.toString();
  const rejection = CHANGE_REJECTIONS.find((type) => type === headers[CHANGES_REJECTION_HEADER]);
  if (timeline === undefined || (rejection === undefined && statusCode !== 200)) return undefined;
  const numberIn = (name: string): number => {
    const value = Number(headers[name]);
    if (Number.isSafeInteger(value) && value >= 0) return value;
    response.destroy();
    throw new CodedError('ZK_FRAME_MALFORMED', `${address} answered without a valid header ${name}`);
  };
  const committedZxid = numberIn(CHANGES_HEADERS.committedZxid);
  if (rejection !== undefined) {
    response.resume();
    return { type: rejection, timeline, committedZxid };
  }
  const { after, lastZxid, lastChecksum, syncedAtMs } = CHANGES_HEADERS;
  return {
    type: 'batch',
    timeline,
    after: numberIn(after),
    last: { zxid: numberIn(lastZxid), checksum: lastChecksum in headers ? numberIn(lastChecksum) : undefined },
    committedZxid,
    syncedAtMs: numberIn(syncedAtMs),
    records: await readRecords(response, numberIn('content-length'), address),
  };
}

async function readRecords(response: IncomingMessage, length: number, address: string): Promise<Uint8Array[]> {
  if (length > BATCH_BYTES_MAX) {
    response.destroy();
    throw new CodedError('ZK_FRAME_TOO_LONG', `${address} announced a batch of ${length} bytes`);
  }
  // Node fails a response that is shorter than its Content-Length, so every byte is written.
  const records = Buffer.allocUnsafeSlow(length);
  let at = 0;
  // Not an async iterator, which copies the chunks that have queued up into one.
  await finished(response.on('data', (chunk: Buffer) => (at += chunk.copy(records, at))));
  return length === 0 ? [] : [records];
}
