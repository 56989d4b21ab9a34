import { CodedError } from './errors.ts';
import { EPOCH_MAX, epochOf, formatZxid, type Zxid } from './zxid.ts';

/** The old ensemble may have held this many elections after the newest epoch that is known of it. */
export const EPOCH_MARGIN = 1000;

/** First epochs are rounded up to a multiple of this, so that one more election of the old ensemble rarely changes the result. */
const EPOCH_ROUNDING = 100;

/** A member with an empty disk joins no ensemble beyond half of all epochs; see `server/zab/epoch-bounds.ts`. */
export const FIRST_EPOCH_MAX = 1_000_000;

/** The first epoch of a timeline that is to be above everything up to `lastEpoch`, and above what followed unnoticed. */
export function nextTimelineEpoch(lastEpoch: number): number {
  return Math.ceil((lastEpoch + EPOCH_MARGIN) / EPOCH_ROUNDING) * EPOCH_ROUNDING;
}

/** The highest first epoch of a timeline that branches at this zxid. */
export function highestFirstEpoch(branchZxid: Zxid): number {
  return Math.min(Math.max(FIRST_EPOCH_MAX, nextTimelineEpoch(epochOf(branchZxid))), EPOCH_MAX - 2);
}

/** @throws CodedError ZK_RESTORE_REJECTED if a timeline that branches at this zxid cannot begin with this epoch. */
export function checkFirstEpoch(firstEpoch: number, branchZxid: Zxid): void {
  const branchEpoch = epochOf(branchZxid);
  const suggested = nextTimelineEpoch(branchEpoch);
  const highest = highestFirstEpoch(branchZxid);
  if (firstEpoch > branchEpoch && firstEpoch <= highest) return;
  throw new CodedError(
    'ZK_RESTORE_REJECTED',
    `a timeline that branches at ${formatZxid(branchZxid)} cannot begin with epoch ${firstEpoch}; use --epoch from ` +
      `${branchEpoch + 1} to ${highest}, and above every epoch of the old ensemble, such as ${Math.min(suggested, highest)}`,
  );
}
