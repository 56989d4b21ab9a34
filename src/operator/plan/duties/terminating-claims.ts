import type { Report } from '../model/report.ts';
import { majorityOf, type Member } from '../state/members.ts';
import type { ClusterState } from '../state/cluster-state.ts';

// Kubernetes keeps a deleted volume claim until its pod ends, and a deletion cannot be undone. So whatever ends such a pod, be it a
// restart for a new image, deletes the volume too.

/** Whether a member's pod may end: its volume stays, or a quorum of others has the data. */
export function canLosePod(member: Member, state: ClusterState): boolean {
  return !member.losesVolumeWithPod || !member.isVoter || isDataElsewhere(state, [member]);
}

/** Why the ensemble must not hibernate; undefined if it may. */
export function hibernationBlocker(state: ClusterState): Report | undefined {
  const { cluster, stage } = state;
  if (!cluster.spec.hibernated || stage !== 'Running') return undefined;
  const affected = affectedVoters(state);
  if (affected.length === 0 || isDataElsewhere(state, affected)) return undefined;
  const message = `Hibernation would lose data, because too few members with permanent volumes have the data. ${describeLoss(affected)}. Set spec.hibernated to false, then ${remedy(affected, state)}`;
  return { reason: 'HibernationBlocked', message };
}

/**
 * Why a voter must not leave the configuration: too few of the remaining ones would have volumes that stay. Undefined if it may.
 *
 * @param change What is about to happen, as the beginning of a sentence.
 */
export function removalBlocker(change: string, remaining: readonly Member[], state: ClusterState): Report | undefined {
  const safe = remaining.filter(({ isInSync, losesVolumeWithPod }) => isInSync && !losesVolumeWithPod);
  const terminating = terminatingVolumes(state);
  if (terminating === undefined || safe.length >= majorityOf(remaining.length)) return undefined;
  const message = `${change} would leave too few members with permanent volumes. ${terminating.message}`;
  return { reason: 'QuorumEndangered', message };
}

/** Volumes that will be deleted with their pods, and what to do; undefined if there are none. */
export function terminatingVolumes(state: ClusterState): Report | undefined {
  const affected = affectedVoters(state);
  if (affected.length === 0) return undefined;
  const [first = '', ...rest] = remedy(affected, state);
  const message = `${describeLoss(affected)}. ${first.toUpperCase()}${rest.join('')}`;
  return { reason: 'VolumeTerminating', message };
}

function affectedVoters({ members }: ClusterState): Member[] {
  return members.filter((one) => one.isVoter && one.losesVolumeWithPod && one.hasLivePod);
}

function describeLoss(affected: readonly Member[]): string {
  const names = affected
    .map(({ slot, logClaim }) =>
      logClaim?.metadata.deletionTimestamp === undefined ? slot.claimName : logClaim.metadata.name,
    )
    .join(', ');
  return affected.length === 1
    ? `Volume claim ${names} was deleted: its data are lost when the pod ends`
    : `Volume claims ${names} were deleted: their data are lost when the pods end`;
}

/** Names only one pod, even if several are affected: deleting them together could lose acknowledged writes. */
function remedy(affected: readonly Member[], { membership }: ClusterState): string {
  const podName = affected[0]?.slot.podName ?? '';
  return membership.voters.length < 3
    ? `take a backup and set spec.replicas to 3, so that other members have the data before the pod ${podName} stops`
    : `delete pod ${podName} while all members serve. The operator then rebuilds the member from the others`;
}

/** Whether a quorum without these members has everything that was ever acknowledged. */
function isDataElsewhere(
  { members, membership, servingForeignVoters }: ClusterState,
  without: readonly Member[],
): boolean {
  const others = members.filter((one) => one.isVoter && one.isInSync && !without.includes(one));
  return membership.isCurrent && others.length + servingForeignVoters >= majorityOf(membership.voters.length);
}
