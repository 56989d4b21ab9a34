import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { holdsPlace, type Replacement } from '../../../api/replacement.ts';
import { podsWithoutVote } from '../../resources/backup/recovery-record.ts';
import { allMemberSlots, memberSlots, type MemberRole, type MemberSlot, type SetSizes } from '../../resources/names.ts';
import { isTerminating } from '../shared/objects.ts';
import { isAbsentForLong, type Member, type Members } from './members.ts';
import { isListed } from './membership.ts';
import type { Stage } from './stage.ts';

/** Which members should be in the configuration. Every duty that changes the configuration or writes zoo.cfg follows this. */
export interface Roster {
  /** Each should be listed with the role of its slot. */
  readonly wanted: readonly MemberSlot[];
  /** The ids of the foreign servers that should leave. All others stay as they are. */
  readonly dismissed: readonly number[];
  /** Those of the status, and those that only the configuration still shows. */
  readonly replacements: readonly Replacement[];
  /** The slots of the replaced members that have left the configuration, with or without a pod. */
  readonly setAsideSlots: readonly MemberSlot[];
  /**
   * The members of those slots that have a pod. They are missing in `members`: their pods may be stuck for good, and no duty may wait
   * for them, except those that stop all pods.
   */
  readonly setAside: readonly Member[];
}

/** @param sizes How many members a bootstrap, a take-over or a new timeline has recorded. Only a running ensemble follows the manifest. */
export function withRoster(
  cluster: CoordinationCluster,
  stage: Stage,
  sizes: SetSizes,
  all: Members,
  now: string,
): Members & Roster {
  const recorded = cluster.status?.replacements ?? [];
  const dismissed = stage === 'Moving' ? all.foreignServers.map(({ id }) => id) : [];
  if (stage !== 'Running') {
    const wanted = recordedSlots(cluster, stage, sizes);
    return { ...all, wanted, dismissed, replacements: recorded, setAsideSlots: [], setAside: [] };
  }
  const replacements = [...recorded, ...unrecordedReplacements(cluster, recorded, all.members, now)];
  const replaced = replacedPods(replacements);
  const setAsideSlots = allMemberSlots(cluster).filter(
    (slot) => replaced.includes(slot.podName) && !isListed(all.membership, slot),
  );
  const setAside = all.members.filter(({ slot }) => !cluster.spec.hibernated && isAmong(setAsideSlots, slot));
  const members = all.members.filter((member) => !setAside.includes(member));
  const wanted = isTerminating(cluster) ? [] : wantedSlots(cluster, replaced);
  return { ...all, members, wanted, dismissed, replacements, setAsideSlots, setAside };
}

/** Beside the source of a take-over, the members vote only for the goal Complete. */
function recordedSlots(cluster: CoordinationCluster, stage: Stage, sizes: SetSizes): readonly MemberSlot[] {
  if (stage === 'Reverting') return [];
  const slots = memberSlots(cluster, sizes).filter(({ podName }) => !podsWithoutVote(cluster).includes(podName));
  const isOnTrial = stage === 'Joining' && cluster.spec.bootstrap?.takeOver?.goal !== 'Complete';
  return isOnTrial ? slots.map((slot) => Object.assign({}, slot, { role: 'observer' } as const)) : slots;
}

/** The pods of the members that have a stand-in, or are about to get one; see `duties/replacement`. */
export function replacedPods(replacements: readonly Replacement[] = []): readonly string[] {
  return replacements.filter(holdsPlace).map(({ member }) => member);
}

/** The first slots of each role that are not replaced, and replaced ones only if no other is left. */
export function wantedSlots(cluster: CoordinationCluster, replaced: readonly string[]): readonly MemberSlot[] {
  const rank = ({ podName }: MemberSlot): number => Number(replaced.includes(podName));
  const ranked = allMemberSlots(cluster).toSorted((a, b) => rank(a) - rank(b));
  const first = (count: number, role: MemberRole): MemberSlot[] =>
    ranked.filter((slot) => slot.role === role).slice(0, count);
  return [...first(cluster.spec.replicas, 'participant'), ...first(cluster.spec.observers.replicas, 'observer')];
}

/** Whether the slot is one of these. */
export function isAmong(slots: readonly MemberSlot[], { podName }: MemberSlot): boolean {
  return slots.some((slot) => slot.podName === podName);
}

/** The status is lost when a cluster is deleted and applied again. An absent member below a listed one has a stand-in nevertheless. */
function unrecordedReplacements(
  cluster: CoordinationCluster,
  recorded: readonly Replacement[],
  members: readonly Member[],
  now: string,
): Replacement[] {
  return members.flatMap((member): Replacement[] => {
    const { slot } = member;
    const isKnown = recorded.some((one) => one.member === slot.podName && one.phase !== 'Completed');
    if (member.isListed || isKnown || !isAbsentForLong(member, now)) return [];
    const wanted = wantedSlots(cluster, replacedPods(recorded));
    const standIn = members.find(
      (one) => one.isListed && one.slot.role === slot.role && one.slot.index > slot.index && !isAmong(wanted, one.slot),
    );
    if (standIn === undefined) return [];
    const startedAt = standIn.claim?.metadata.creationTimestamp ?? now;
    const cause = member.lacksNode ? 'Unschedulable' : 'Unresponsive';
    return [{ member: slot.podName, cause, phase: 'SetAside', startedAt }];
  });
}
