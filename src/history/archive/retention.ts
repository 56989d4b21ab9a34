import { endTimeOf, type StoredBase, type TimelineCatalog } from './catalog.ts';
import type { Hold } from './layout.ts';
import { rangesOf, type RestorableRange } from './ranges.ts';

/** What of a timeline has expired. */
export type Expiry =
  | { readonly type: 'nothing' }
  /** All bases and segments that a replay from this base does not need. */
  | { readonly type: 'before'; readonly base: StoredBase; readonly range: RestorableRange }
  | { readonly type: 'everything' };

export interface RetentionState {
  /** Every time from this one on must stay restorable. */
  readonly windowStartMs: number;
  /** The timeline that is being archived. */
  readonly current: TimelineCatalog;
  /** Those of the timeline in question that have not expired. */
  readonly holds: readonly Hold[];
}

/**
 * Retention keeps the newest base before the window, everything after it, and what a running restore needs. An earlier timeline goes
 * when it ended before the window, and the current one covers the window by itself: until then it is the only way to what came before.
 */
export function expiryOf(timeline: TimelineCatalog, { windowStartMs, current, holds }: RetentionState): Expiry {
  const isReplaced = timeline.id !== current.id && rangesOf(current).some(({ from }) => from.timeMs <= windowStartMs);
  // Without any time, it may be one that another archiver has just begun.
  const hasEnded = timeline.tails.length > 0 && endTimeOf(timeline) < windowStartMs;
  if (isReplaced && hasEnded && holds.length === 0) return { type: 'everything' };

  const heldZxid = Math.min(...holds.map(({ zxid }) => zxid));
  const oldestKept = rangesOf(timeline)
    .flatMap((range) => range.bases.map((base) => ({ base, range })))
    .findLast(({ base }) => base.timeMs <= windowStartMs && base.zxid <= heldZxid);
  return oldestKept === undefined ? { type: 'nothing' } : { type: 'before', ...oldestKept };
}

/** Whether a base is older than another one. An idle ensemble has several with the same zxid. */
export function isOlderBase(base: StoredBase, other: StoredBase): boolean {
  return (base.range - other.range || base.zxid - other.zxid || base.timeMs - other.timeMs) < 0;
}
