import type { PodDisruptionBudget } from '../../resources/kubernetes.ts';
import { memberSlots, statefulSetName, type MemberSlot } from '../../resources/names.ts';
import type { Step } from '../model/result.ts';
import { findObject } from '../shared/objects.ts';
import { elapsedMs, unchangedMs } from '../shared/pod-diagnosis.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Member } from '../state/members.ts';
import { isAmong } from '../state/wanted-members.ts';
import type { Objection } from './rules.ts';

/**
 * The budget's status shows an eviction before the pod does, and a pod's readiness after it. A budget that allows nothing for
 * longer than this has another reason, such as other pods with the same labels, which must not hold up an update.
 */
const BUDGET_LAG_MAX_MS = 10_000;

/**
 * A node drain may evict a voter just after the operator has seen all of them in sync. So the operator ends a ready voter with an
 * eviction too, and the API server grants only one of the two. While the budget allows nothing, no drain can evict a ready voter.
 */
export function withinBudget(state: ClusterState, step: Step): Step {
  const isOpen = (observedBudget(state)?.status?.disruptionsAllowed ?? 0) > 0;
  return step.do === 'delete' && isOpen && endsReadyVoter(state, step) ? { ...step, isEviction: true } : step;
}

/** A ready voter stays while the budget may just have granted an eviction, or may be about to allow a further one. */
export function objectByBudget(state: ClusterState, step: Step): Objection | undefined {
  const { members, voters, now } = state;
  const { metadata, status } = observedBudget(state) ?? {};
  if (status === undefined || !endsReadyVoter(state, step)) return undefined;
  const isOpen = status.disruptionsAllowed > 0;
  const leaving = members.find((member) => isScaledAway(member, state) && (member.isPodReady || !isOpen));
  if (leaving !== undefined) return { awaited: `${leaving.slot.podName} to end`, isLasting: false };
  if (!isOpen && isAboutToShrink(state)) return { awaited: 'the StatefulSet to shrink', isLasting: false };
  if (isOpen || members.some(spendsBudget)) return undefined;
  const agesMs = [
    ...(status.conditions ?? []).map(({ lastTransitionTime }) => elapsedMs(lastTransitionTime, now)),
    ...voters.flatMap(({ pod }) => (pod === undefined ? [] : unchangedMs(pod, now))),
  ];
  // A time that lies ahead is from a wrong clock, and would hold up the update for as long as that clock is off.
  return agesMs.some((ageMs) => Math.abs(ageMs) < BUDGET_LAG_MAX_MS)
    ? { awaited: `PodDisruptionBudget ${metadata?.name} to allow that`, isLasting: false }
    : undefined;
}

/**
 * The StatefulSet is shrinking to end this pod. If the pod is what keeps the budget closed, the budget opens at any moment. If it is still
 * ready, and the change that takes it out of the budget was rejected, the budget grants two evictions.
 */
function isScaledAway({ slot, diagnosis }: Member, state: ClusterState): boolean {
  return isSurplus(slot, state) && diagnosis?.problem !== 'PodStuckTerminating';
}

/** Kubernetes then expects fewer pods, which opens the budget also if the surplus ones are missing or never end. */
function isAboutToShrink(state: ClusterState): boolean {
  const participant = state.observed.statefulSet?.spec.replicas ?? 0;
  const last = memberSlots(state.cluster, { participant, observer: 0 }).at(-1);
  return last !== undefined && isSurplus(last, state);
}

function isSurplus(slot: MemberSlot, { wanted, requiredSizes }: ClusterState): boolean {
  return slot.role === 'participant' && slot.index >= requiredSizes.participant && !isAmong(wanted, slot);
}

/** A new member that is not ready yet. */
function spendsBudget({ slot, isVoter, hasLivePod, isPodReady }: Member): boolean {
  return slot.role === 'participant' && !isVoter && hasLivePod && !isPodReady;
}

function endsReadyVoter({ voters }: ClusterState, step: Step): boolean {
  if (step.do !== 'delete' || step.kind !== 'Pod') return false;
  return voters.some(({ slot, isPodReady }) => slot.podName === step.name && isPodReady);
}

function observedBudget({ cluster, observed }: ClusterState): PodDisruptionBudget | undefined {
  const found = findObject(observed.existing, 'PodDisruptionBudget', statefulSetName(cluster));
  return found as PodDisruptionBudget | undefined;
}
