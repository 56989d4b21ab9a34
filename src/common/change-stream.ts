import type { OriginFields } from './admin-api.ts';
import { formatSessionId } from './session-id.ts';
import type { SessionId } from './types.ts';
import { formatZxid, type Zxid } from './zxid.ts';

// The stream of committed transactions. A reader asks any member for the batch after its cursor. The member keeps no state for it.

/** Stands for the timeline of an ensemble that was never restored or recovered, and so has no id. */
export const INITIAL_TIMELINE = 'initial';

/** A position in the history of an ensemble: the reader has everything up to and including `zxid`. */
export interface ChangeCursor {
  readonly zxid: Zxid;
  /**
   * The Adler-32 of the log entry at `zxid`, where it is known. An ensemble that was bootstrapped again uses the same zxids for other
   * entries, and only this tells them apart.
   */
  readonly checksum?: number | undefined;
}

export interface ChangeRequest {
  /** Undefined accepts any timeline. */
  readonly timeline?: string | undefined;
  /** Undefined asks for the current position, and no transactions. */
  readonly after?: ChangeCursor | undefined;
}

/** All committed transactions between two positions. There may be none. */
export interface ChangeBatch {
  readonly type: 'batch';
  readonly timeline: string;
  readonly after: Zxid;
  readonly last: ChangeCursor;
  /** Records in the format of the transaction log. */
  readonly records: readonly Uint8Array[];
  /** The last transaction of the member after a `sync`. If `last` is smaller, the next batch is ready. */
  readonly committedZxid: Zxid;
  /** The member's clock before the `sync`: no transaction after `committedZxid` was acknowledged earlier. */
  readonly syncedAtMs: number;
}

/**
 * Why a member does not continue from a cursor:
 * - `tooOld`: its log has a hole after the cursor, from a purge or a leader's snapshot. Another member may have the entries.
 * - `ahead`: the cursor is of a later epoch than its leader's. The leader may have been replaced without noticing, so retry.
 * - `otherTimeline`: it is on another timeline than the request names.
 * - `diverged`: it has no such transaction, or another one with that zxid.
 */
export const CHANGE_REJECTIONS = ['tooOld', 'ahead', 'otherTimeline', 'diverged'] as const;

export interface ChangeRejection {
  readonly type: (typeof CHANGE_REJECTIONS)[number];
  /** The member's timeline. */
  readonly timeline: string;
  readonly committedZxid: Zxid;
}

export type ChangeAnswer = ChangeBatch | ChangeRejection;

/** Who sent the transactions of a session from `firstZxid` to `lastZxid`. Only the member to which the client was connected knows it. */
export interface SessionOrigin {
  readonly sessionId: SessionId;
  readonly firstZxid: Zxid;
  readonly lastZxid: Zxid;
  /** The logins of the client, as `digest:alice` or `x509:CN=alice`. They contain no password or hash. */
  readonly users: readonly string[];
  readonly address: string;
}

export function encodeOrigin({ sessionId, firstZxid, lastZxid, users, address }: SessionOrigin): OriginFields {
  const session = formatSessionId(sessionId);
  return { session, firstZxid: formatZxid(firstZxid), lastZxid: formatZxid(lastZxid), users, address };
}

export function decodeOrigin({ session, firstZxid, lastZxid, users, address }: OriginFields): SessionOrigin {
  const sessionId = BigInt.asIntN(64, BigInt(session));
  return { sessionId, firstZxid: Number(firstZxid), lastZxid: Number(lastZxid), users, address };
}
