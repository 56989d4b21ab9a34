import type { KubeObject } from '../../../api/objects.ts';
import type { Pod, PodTemplate } from '../../resources/kubernetes.ts';
import { memberSlots, type MemberRole, type SetSizes } from '../../resources/names.ts';
import { PLACE_LABELS, type Level } from '../model/observed.ts';
import type { Step } from '../model/result.ts';
import { deleteIfUnchanged, inBranch } from '../shared/objects.ts';
import { elapsedMs, schedulerMessage } from '../shared/pod-diagnosis.ts';
import { sizesFor, type ClusterState } from '../state/cluster-state.ts';
import { wasEmpty, type Member } from '../state/members.ts';
import { observedSet } from '../state/stateful-sets.ts';
import { isAmong } from '../state/wanted-members.ts';
import { NOTHING_TO_DO, type DutyResult } from './duty.ts';
import { hasEmptyDisk } from './rebuild.ts';
import { hasCurrentTemplate } from './rollout.ts';

// A pod without a vote competes with the voters for nodes: with one member for each node, a waiting stand-in gets the node of
// the next voter that restarts, and that voter's volume may be usable nowhere else.

/** kube-scheduler tries a waiting pod again after ten seconds at most (`podMaxBackoffSeconds`). Until then a rival would win again. */
const RIVAL_AGE_MIN_MS = 15_000;

/**
 * Another node of a zone may not be what keeps a voter waiting, so its pod is ended only in the first minute.
 * Without a quorum, it is also ended later if the scheduler blames a kind of rule that the manifest has for zones.
 */
const ZONE_ATTEMPTS_MS = 60_000;

/** Ends a pod without a vote that has a node which a waiting voter could use. The voter is in the scheduler's queue before the successor. */
export function evictRival(state: ClusterState): DutyResult {
  const { members, voters, observed, now } = state;
  // A pod from before the replacement still counts dead zones, and cannot use a free node.
  const stale = members.find(
    (one) =>
      (one.isListed ? rivalOf(one, state) !== undefined : one.diagnosis?.problem === 'Unschedulable') &&
      taintAwareRules(one.pod) < taintAwareRules(observedSet(observed, one.slot.role)?.spec.template),
  );
  if (stale !== undefined) return { steps: endPod(stale), occupiesMembers: true };
  for (const voter of voters) {
    const rival = rivalOf(voter, state);
    if (rival?.pod === undefined) continue;

    const message = `Ending ${rival.slot.podName}, which has no ${rival.isVoter ? 'data' : 'vote'}, because the voter ${voter.slot.podName} needs its place`;
    const isDue = elapsedMs(rival.pod.metadata.creationTimestamp ?? now, now) >= RIVAL_AGE_MIN_MS;
    return {
      report: { reason: 'FreeingNode', message },
      steps: isDue ? endPod(rival) : [],
      occupiesMembers: true,
    };
  }
  return NOTHING_TO_DO;
}

function endPod({ pod }: Member): readonly Step[] {
  return inBranch('rivalPods', deleteIfUnchanged('Pod', pod));
}

/** The pod that has to end so that this voter gets a node. */
export function rivalOf(voter: Member, state: ClusterState): Member | undefined {
  // The rollout replaces an outdated pod first, but it cannot while a policy rejects the new template.
  if (!voter.isVoter || (voter.isOutdated && hasCurrentTemplate(state, voter.slot.role))) return undefined;
  // A pod that cannot end frees no node, and must not hide a pod that would.
  const rivals = [...state.members, ...state.setAside].filter(
    (one) =>
      one.diagnosis?.problem !== 'PodStuckTerminating' && mustYield(one, voter, state) && isInTheWay(one, voter, state),
  );
  const home = state.observed.nodesOfVolumes?.get(voter.slot.podName)?.find(({ holdsVolume }) => holdsVolume);
  const occupants = rivals.filter(({ pod }) => home !== undefined && pod?.spec?.nodeName === home.name);
  const nearest = occupants.length > 0 ? occupants : rivals;
  return nearest.find(({ hasLivePod }) => !hasLivePod) ?? nearest.at(-1);
}

/** A voter on a new, empty volume does not vote yet either. In a recovery, only the survivor has data. */
function mustYield(other: Member, voter: Member, { cluster, recovery, hasQuorum }: ClusterState): boolean {
  const isSurvivor = recovery?.phase === 'Starting' && recovery.survivor?.name === voter.slot.podName;
  // The waiting voter may be empty too, and the two must not end each other in turn.
  const isNewer =
    createdAtMs(other.claim) > createdAtMs(voter.claim) || createdAtMs(other.pod) >= createdAtMs(voter.pod);
  const isNeeded = !hasQuorum && !wasEmpty(cluster, voter);
  // An empty voter brings no quorum back. The other pod may be the only one that knows the voters, and would pass for a voter once it has ended.
  const isInVain = !hasQuorum && !isNeeded && recovery === undefined && Number(other.report?.lastZxid ?? 0) > 0;
  return (!other.isVoter && !isInVain) || isSurvivor || (hasEmptyDisk(other) && (isNewer || isNeeded));
}

function isInTheWay(other: Member, voter: Member, { cluster, observed, hasQuorum, voters }: ClusterState): boolean {
  const { zone, pod } = other;
  const nodes = observed.nodesOfVolumes?.get(voter.slot.podName) ?? [];
  if (nodes.some(({ name }) => name === pod?.spec?.nodeName)) return true;
  const { affinity, topologySpreadConstraints = [] } = cluster.spec.scheduling;
  const apart = affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  const spread = topologySpreadConstraints.filter((one) => one.whenUnsatisfiable === 'DoNotSchedule');
  // The scheduler blames a rule for nodes in the same words as one for zones, and room in the zone does not help against the former.
  const isOnePerNode = hasRuleFor('node', [...apart, ...spread.filter(({ maxSkew }) => maxSkew === 1)]);
  const usable = nodes.filter(({ name }) => !isOnePerNode || !voters.some((one) => one.pod?.spec?.nodeName === name));
  if (zone === undefined || !usable.some((node) => node.zone === zone)) return false;
  const isEarly = createdAtMs(pod) - createdAtMs(voter.pod) < ZONE_ATTEMPTS_MS;
  // kube-scheduler applies these rules last, so it names them only for a node that would otherwise do. If a rule for zones still
  // keeps the voter out once the other pod has ended, it keeps that pod's successor out too.
  const blamed = hasQuorum ? '' : schedulerMessage(voter.pod);
  return Object.entries({ 'anti-affinity rules': apart, 'topology spread constraints': spread }).some(
    ([name, rules]) => (isEarly || blamed.includes(name)) && hasRuleFor('zone', rules),
  );
}

function hasRuleFor(level: Level, rules: readonly { readonly topologyKey: string }[]): boolean {
  return rules.some(({ topologyKey }) => topologyKey === PLACE_LABELS[level]);
}

function taintAwareRules(pod: Pod | PodTemplate | undefined): number {
  const { topologySpreadConstraints: rules = [] } = pod?.spec ?? {};
  return rules.filter((rule) => rule.whenUnsatisfiable === 'DoNotSchedule' && rule.nodeTaintsPolicy === 'Honor').length;
}

function createdAtMs(object: KubeObject | undefined): number {
  return Date.parse(object?.metadata.creationTimestamp ?? '');
}

/** The sizes of the StatefulSets, without the last pods that have never had a volume, while a voter is between two pods. */
export function withoutRivals(
  { cluster, voters, wanted, requiredSizes, observed }: ClusterState,
  sizeOf: (role: MemberRole) => number,
): SetSizes {
  const isBetweenPods = voters.some(
    ({ slot, pod, hasLivePod, diagnosis }) =>
      isAmong(wanted, slot) && diagnosis === undefined && (!hasLivePod || pod?.status?.conditions === undefined),
  );
  const sizes = { participant: sizeOf('participant'), observer: sizeOf('observer') };
  if (!isBetweenPods || cluster.spec.hibernated) return sizes;
  const bound = new Set(
    observed.claims.flatMap(({ metadata, status }) => (status?.capacity === undefined ? [] : metadata.name)),
  );
  const kept = sizesFor(memberSlots(cluster, sizes).filter(({ claimName }) => bound.has(claimName)));
  const keptOf = (role: MemberRole): number => Math.max(requiredSizes[role], kept[role]);
  return { participant: keptOf('participant'), observer: keptOf('observer') };
}
