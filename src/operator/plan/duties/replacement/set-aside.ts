import type { Replacement } from '../../../../api/replacement.ts';
import { allMemberSlots, logClaimName, type MemberSlot } from '../../../resources/names.ts';
import type { Step } from '../../model/result.ts';
import { deleteIfUnchanged, inBranch, isCreatedSince } from '../../shared/objects.ts';
import { elapsedMs } from '../../shared/pod-diagnosis.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import { isAbsentForLong, type Member } from '../../state/members.ts';
import { isAmong, replacedPods, wantedSlots } from '../../state/wanted-members.ts';
import { NOTHING_TO_DO, type DutyResult } from '../duty.ts';
import { rebuild } from '../rebuild.ts';
import { deleteVolume, hasNoPod } from '../retired-claims.ts';
import { isTemplateCurrent } from '../rollout.ts';
import { CAUSES, isRequested } from './failure.ts';

/** A record with the member that it is about. */
export interface Subject {
  readonly record: Replacement;
  readonly slot: MemberSlot;
  /** Undefined if it has no pod and is not listed. */
  readonly member: Member | undefined;
}

/** The phase that follows SetAside. A member returns once it has served for as long as it had to fail, so that a flapping node stays out. */
export function afterSetAside({ record, slot, member }: Subject, state: ClusterState): Replacement['phase'] {
  const { cluster, currentSizes, now } = state;
  // Scaling down removes the pod for good.
  if (member === undefined) return slot.index >= currentSizes[slot.role] ? 'Returning' : 'SetAside';
  if (member.isListed) return 'Returning';
  if (!member.isInSync || discardReason(record, member, state) !== undefined) return 'SetAside';
  if (isMisplaced(record, state)) return 'SetAside';
  const probationSeconds = record.cause === 'Requested' ? 0 : (cluster.spec.replacement?.afterSeconds ?? 0);
  // Not by the condition Ready: a kubelet that was cut off restores it with its old time.
  const servingMs = Math.abs(elapsedMs(record.servingSince ?? now, now));
  return servingMs >= probationSeconds * 1000 ? 'Returning' : 'SetAside';
}

/** Whether the member's new volume is in a zone that would have a majority of the voters after its return. */
export function isMisplaced({ member, startedAt }: Replacement, state: ClusterState): boolean {
  const { cluster, members, voters, setAside, replacements } = state;
  const wanted = wantedSlots(cluster, replacedPods(replacements.filter((one) => one.member !== member)));
  const next = [...members, ...setAside].filter(({ slot }) => slot.role === 'participant' && isAmong(wanted, slot));
  const isMoved = next.some(({ slot, claim }) => slot.podName === member && isCreatedSince(claim, startedAt));
  const isCrowded = (all: readonly Member[]): boolean =>
    all.some(
      ({ zone }) => zone !== undefined && all.filter((one) => one.zone === zone).length > cluster.spec.replicas / 2,
    );
  return isMoved && isCrowded(next) && !isCrowded(voters);
}

/** Gives a member that is set aside what it needs to return: a new volume, or the current pod template. No pod is deleted by force. */
export function repairSetAside({ record, member }: Subject, state: ClusterState): DutyResult {
  if (member === undefined || member.isListed) return NOTHING_TO_DO;
  const reason = discardReason(record, member, state) ?? member.dataLoss;
  if (reason !== undefined) {
    const result = isFullyReplicated(state) ? rebuild(member, reason, state) : NOTHING_TO_DO;
    // A pod that waits for a hanging volume may never end, and must hold up nothing.
    return (result.steps ?? []).length > 0 ? result : NOTHING_TO_DO;
  }
  const isUpdated = member.isOutdated && !member.losesVolumeWithPod && isTemplateCurrent(state, member.slot.role);
  return isUpdated ? { steps: deleteIfUnchanged('Pod', member.pod) } : NOTHING_TO_DO;
}

/** The phase that follows Returning, in which scaling adds the member and removes its stand-in. */
export function afterReturning(subject: Subject, state: ClusterState): Replacement['phase'] {
  const { slot, member } = subject;
  if (member !== undefined && !member.isListed && isAbsentForLong(member, state.now)) return 'SetAside';
  const isDone = isAtScale(slot, state) && deleteStandInVolumes(subject, state).length === 0;
  return isDone && formerSlots(slot, state).every((one) => hasNoPod(state.observed, one)) ? 'Completed' : 'Returning';
}

/**
 * Deletes the volumes that were created for stand-ins which have left. A retained volume would tie the next stand-in to its node, which
 * may be the one that fails next.
 */
export function deleteStandInVolumes({ record, slot }: Subject, state: ClusterState): readonly Step[] {
  const { cluster, observed } = state;
  // Scaling deletes them then.
  if (cluster.spec.storage.whenScaled === 'Delete') return [];
  if (!isAtScale(slot, state)) return [];
  // A stand-in has the first free ordinal. Volumes with higher ones are retained from a scale-down.
  const returning = state.replacements.filter(({ phase }) => phase === 'Returning').length;
  const names = new Set(
    formerSlots(slot, state)
      .slice(0, returning)
      .flatMap((one) => (hasNoPod(observed, one) ? [one.claimName, logClaimName(one)] : [])),
  );
  const steps = observed.claims
    .filter((claim) => names.has(claim.metadata.name) && isCreatedSince(claim, record.startedAt))
    .flatMap((claim) => deleteVolume(claim, `the stand-in for ${slot.podName} has left the ensemble`));
  return inBranch('retiredClaims', steps);
}

/** Why the member does not return with its present volume. */
function discardReason(record: Replacement, member: Member, state: ClusterState): string | undefined {
  if (isRequested(member, state)) return CAUSES.Requested;
  const { uid = '' } = member.claim?.metadata ?? {};
  const isFaulty = record.cause === 'VolumeHangs' && record.faultyClaimUid === uid;
  const hasRecovered = member.isInSync && !member.losesVolumeWithPod;
  return isFaulty && !hasRecovered ? CAUSES[record.cause] : undefined;
}

/** Whether all voters that the manifest and the free ids allow are in sync, on volumes that stay, and no comparison of trees is undecided. */
export function isFullyReplicated(state: ClusterState): boolean {
  const { members, voters, setAside, membership, wanted, replacements } = state;
  // Once the server ids have run out, a member that is set aside is wanted too, and must not wait for itself.
  const replaced = replacedPods(replacements);
  const attainable = wanted.filter(({ role, podName }) => role === 'participant' && !replaced.includes(podName));
  const isDisputed = [...members, ...setAside].some(({ report }) => report?.treeComparison?.outcome === 'undecided');
  const areSafe = voters.every(({ isInSync, losesVolumeWithPod }) => isInSync && !losesVolumeWithPod);
  return membership.isCurrent && voters.length >= attainable.length && areSafe && !isDisputed;
}

function isAtScale({ role }: MemberSlot, { wanted: all, members }: ClusterState): boolean {
  const wanted = all.filter((slot) => slot.role === role);
  const listed = members.filter(({ isListed, slot }) => isListed && slot.role === role);
  return listed.length === wanted.length && listed.every(({ slot }) => isAmong(wanted, slot));
}

/** The slots of a role that are neither wanted, nor listed, nor set aside. */
function formerSlots(
  { role }: MemberSlot,
  { cluster, members, wanted, replacements }: ClusterState,
): readonly MemberSlot[] {
  const used = [...wanted, ...members.filter(({ isListed }) => isListed).map(({ slot }) => slot)];
  const replaced = replacedPods(replacements);
  return allMemberSlots(cluster).filter(
    (slot) => slot.role === role && !isAmong(used, slot) && !replaced.includes(slot.podName),
  );
}
