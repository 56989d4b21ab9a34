import { elapsedMs } from '../../shared/pod-diagnosis.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import { ableMembers } from '../../state/member-health.ts';
import type { Member } from '../../state/members.ts';
import { NOTHING_TO_DO, type DutyResult, type StatusFields } from '../duty.ts';

/** A member that is sick only while it leads hands the leadership back. Each round of that pauses the writes twice. */
const MOVE_INTERVAL_MS = 5 * 60_000;

/** Asks the leader to hand over if a voter in a better zone is in sync. */
export function placeLeader(state: ClusterState): DutyResult {
  const { cluster, leader, isComplete, now } = state;
  const zones = cluster.spec.placement?.leaderZones ?? [];
  if (leader === undefined || !isComplete || leaderMoveStatus(state).leaderMovedAt !== undefined) return NOTHING_TO_DO;
  const rank = (member: Member): number => {
    const index = zones.findIndex((zone) => zone === member.zone);
    return index === -1 ? zones.length : index;
  };
  const [best] = ableMembers(state)
    .filter(({ isVoter }) => isVoter)
    .sort((a, b) => rank(a) - rank(b));
  // A leader whose node could not be read may be in the best zone.
  const isKnown = state.observed.topology?.places.has(leader.slot.podName) === true;
  if (best === undefined || !isKnown || rank(best) >= rank(leader)) return NOTHING_TO_DO;
  const message = `Moving the leadership from ${leader.slot.podName} to ${best.slot.podName} in zone ${best.zone}, as spec.placement.leaderZones asks`;
  const request = { transferLeadershipTo: best.slot.serverId };
  const announce = { type: 'Normal', reason: 'MovingLeader', message } as const;
  return {
    steps: [{ do: 'askMember', podName: leader.slot.podName, request, announce }],
    records: { leaderMovedAt: now },
  };
}

/** Keeps the time of the last move while it holds up the next one. A time far in the future is from a wrong clock. */
export function leaderMoveStatus({ cluster, now }: ClusterState): StatusFields {
  const { leaderMovedAt } = cluster.status ?? {};
  const isRecent = leaderMovedAt !== undefined && Math.abs(elapsedMs(leaderMovedAt, now)) < MOVE_INTERVAL_MS;
  return isRecent ? { leaderMovedAt } : {};
}
