import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { holdsPlace } from '../../../api/replacement.ts';
import { allMemberSlots, type MemberRole, type MemberSlot } from '../../resources/names.ts';
import type { Member, Members } from './members.ts';
import type { Stage } from './stage.ts';

/** The pods of the members that have a stand-in, or are about to get one; see `duties/replacement`. */
export function replacedPods({ status }: CoordinationCluster): readonly string[] {
  return (status?.replacements ?? []).filter(holdsPlace).map(({ member }) => member);
}

/** The members that the configuration should list: the first ones that are not replaced, and replaced ones only if no other is left. */
export function wantedSlots(
  cluster: CoordinationCluster,
  role: MemberRole,
  replaced: readonly string[] = replacedPods(cluster),
): readonly MemberSlot[] {
  const { replicas } = role === 'participant' ? cluster.spec : cluster.spec.observers;
  const rank = ({ podName }: MemberSlot): number => Number(replaced.includes(podName));
  return allMemberSlots(cluster)
    .filter((slot) => slot.role === role)
    .toSorted((a, b) => rank(a) - rank(b))
    .slice(0, replicas)
    .toSorted((a, b) => a.index - b.index);
}

/** Whether the slot is one of these. */
export function isAmong(slots: readonly MemberSlot[], { podName }: MemberSlot): boolean {
  return slots.some((slot) => slot.podName === podName);
}

/**
 * Separates the replaced members that have left the configuration. Their pods may be stuck for good, and no duty may wait for them, except
 * those that stop all pods.
 */
export function separateSetAside(
  cluster: CoordinationCluster,
  stage: Stage,
  all: Members,
): Members & { readonly setAside: readonly Member[] } {
  const replaced = stage === 'Running' && !cluster.spec.hibernated ? replacedPods(cluster) : [];
  const setAside = all.members.filter(({ isListed, slot }) => !isListed && replaced.includes(slot.podName));
  return { ...all, members: all.members.filter((member) => !setAside.includes(member)), setAside };
}
