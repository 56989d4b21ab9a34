import { EPOCH_MAX } from '../../common/zxid.ts';
import type { PeerContext } from './context.ts';

/*
 * Epochs are durable and never decrease. One message with an epoch near the maximum, from a defective or hostile member,
 * would leave no epoch for later leaders. Ignoring a message is always safe, because it could also have been lost.
 */

/** How far an epoch may be ahead of the accepted one. Each election adds at most 1. */
export const EPOCH_JUMP_MAX = 1000;

/** Larger jumps end here at the latest, which leaves a million elections. */
const LARGE_JUMP_EPOCH_MAX = Math.floor(EPOCH_MAX / 2);

type Bounds = Pick<PeerContext, 'acceptedEpoch' | 'vote' | 'nowMs' | 'notServingSinceMs' | 'initLimitMs'>;

/**
 * Whether to accept an epoch that a single server reports. A server that was away for long, or has an empty disk, is far
 * behind for a good reason. So a large jump is accepted by a server without data, and if no quorum forms without it.
 */
export function isPlausibleEpoch(context: Bounds, epoch: number): boolean {
  const { acceptedEpoch, nowMs, notServingSinceMs, initLimitMs } = context;
  if (epoch <= acceptedEpoch + EPOCH_JUMP_MAX) return epoch < EPOCH_MAX;
  return epoch <= LARGE_JUMP_EPOCH_MAX && (acceptedEpoch === 0 || nowMs - notServingSinceMs >= initLimitMs);
}

/**
 * Whether to accept the epoch of an elected leader. A quorum has confirmed the epoch in the vote for it. The margin is
 * doubled because the leader may itself have accepted a jump.
 */
export function isPlausibleLeaderEpoch(context: Bounds, epoch: number): boolean {
  const known = Math.max(context.acceptedEpoch, context.vote.peerEpoch);
  return epoch <= known + 2 * EPOCH_JUMP_MAX || isPlausibleEpoch(context, epoch - 1);
}
