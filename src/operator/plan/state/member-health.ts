import type { PodProblem } from '../../../api/cluster-reasons.ts';
import { findCondition } from '../../../api/conditions.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { explainSickness } from '../../../common/sickness.ts';
import { isFenced, PORTS } from '../../resources/names.ts';
import { elapsedMs } from '../shared/pod-diagnosis.ts';
import { explain, explainBriefly } from '../shared/pod-explanation.ts';
import type { ClusterState } from './cluster-state.ts';
import { foreignVoters } from './foreign-servers.ts';
import { majorityOf, takesClients, type Member } from './members.ts';

/** After this time, a missing leader is reported as a lost quorum. */
const ELECTION_TIMEOUT_MS = 10_000;

/** The members that the configuration lists and that do not serve. */
export function absentMembers(members: readonly Member[]): readonly Member[] {
  return members.filter((member) => member.isListed && !takesClients(member));
}

/** The members that may be given more to do. */
export function ableMembers({ cluster, members }: ClusterState): readonly Member[] {
  return members.filter(({ slot, isListed, isInSync }) => isListed && isInSync && !isFenced(cluster, slot.podName));
}

/** The members that an update has to restart. The pod of a former member may never end, and does not count. */
export function outdatedMembers({ members }: ClusterState): readonly Member[] {
  return members.filter(({ isOutdated, isListed, hasLivePod }) => isOutdated && (isListed || hasLivePod));
}

/** The absent members that the operator did not stop itself. */
export function unexpectedlyAbsent(state: ClusterState): readonly Member[] {
  const { members, membership, hasQuorum, operation } = state;
  const absent = absentMembers(members);
  if (operation === undefined) return absent;
  if (operation !== 'Update') return [];
  // An update costs the quorum only if there is one voter, or for an election.
  if (!hasQuorum && membership.voters.length > 1 && !isElecting(state)) return absent;
  // It replaces pods: one that runs and is still outdated has not been restarted yet.
  return absent.filter(({ hasLivePod, isOutdated }) => hasLivePod && isOutdated);
}

/** Whether the leader has only just gone, and a majority of the voters runs. */
function isElecting({ cluster, now, voters, membership, absentForeignVoters }: ClusterState): boolean {
  const own = voters.filter(({ report }) => report !== undefined).length;
  const foreign = foreignVoters(membership).length - absentForeignVoters.length;
  return own + foreign >= majorityOf(membership.voters.length) && mayBeElection(cluster, now);
}

/** Whether an outage that is observed now is still short enough to be an election. */
export function mayBeElection({ status }: CoordinationCluster, now: string): boolean {
  const available = findCondition(status?.conditions, 'Available');
  if (available?.status !== 'False') return true;
  return available.reason === 'ElectingLeader' && elapsedMs(available.lastTransitionTime, now) < ELECTION_TIMEOUT_MS;
}

/** Why a member is not ready, as a short clause for lists: `its volume is full`. */
export function notReadyReason({ pod, diagnosis, hasLivePod, isPodReady, isServing, report }: Member): string {
  if (diagnosis !== undefined) return explainBriefly(diagnosis);
  if (pod === undefined) return 'no pod yet';
  if (!hasLivePod) return 'terminating';
  if (report !== undefined) {
    if (report.sickness !== undefined) return `sick: ${explainSickness(report.sickness.cause).symptom}`;
    if (!report.serving) return report.state === 'looking' ? 'looking for a leader' : 'synchronizing';
    if (!isPodReady) return 'serving, but not ready yet';
    return isServing ? 'serving, but behind the leader' : 'serving, but its leader has changed or does not answer';
  }
  // Kubernetes reaches the pod, so something between the operator and the pod is in the way.
  if (isPodReady) return `ready, but the operator cannot connect to its port ${PORTS.admin}`;
  return pod.status?.phase === 'Running' ? 'not answering' : (pod.status?.phase ?? 'Pending').toLowerCase();
}

/** Members with the reason why each is not ready: `zoo-1 (looking for a leader), zoo-2 (no pod yet)`. */
export function listAbsent(members: readonly Member[]): string {
  return members.map((member) => `${member.slot.podName} (${notReadyReason(member)})`).join(', ');
}

/**
 * The first of these members that will not become ready without help, with the cause and the remedy. One that only looks for a leader
 * comes last: it may lack nothing but the others.
 */
export function firstFailure(
  members: readonly Member[],
): { member: Member; podName: string; reason: PodProblem; why: string } | undefined {
  const failed = members.filter(({ diagnosis }) => diagnosis !== undefined);
  const member =
    failed.find(({ diagnosis, report }) => diagnosis?.problem !== 'NotReady' || report?.state !== 'looking') ??
    failed[0];
  if (member?.diagnosis === undefined) return undefined;
  const { podName } = member.slot;
  return {
    member,
    podName,
    reason: member.diagnosis.problem,
    why: explain(member.diagnosis, `pod/${podName}`, member),
  };
}

/** Members whose pods should terminate, with the reason if one does not: `zoo-1, zoo-2 (the pod does not terminate, ...)`. */
export function listRemaining(members: readonly Member[]): string {
  return members
    .map(({ slot, hasLivePod, diagnosis }) =>
      hasLivePod || diagnosis === undefined ? slot.podName : `${slot.podName} (${explainBriefly(diagnosis)})`,
    )
    .join(', ');
}

/** Names of the members' pods, separated by commas. */
export function listPods(members: readonly Pick<Member, 'slot'>[]): string {
  return members.map(({ slot }) => slot.podName).join(', ');
}

/**
 * A sentence for an absence that further nodes may not end; otherwise empty. If a new volume leaves a zone without any, a
 * strict spread admits only one pod to each of the other zones. A single member can be replaced, except in a new ensemble.
 */
export function spreadAdvice({ cluster, stage, members, voters, observed }: ClusterState): string {
  const { topologySpreadConstraints: rules = [] } = cluster.spec.scheduling;
  const isStrict = rules.some(({ whenUnsatisfiable }) => whenUnsatisfiable === 'DoNotSchedule');
  const refused = members.filter(
    ({ slot, isListed }) => isListed && (observed.nodesOfVolumes?.get(slot.podName)?.length ?? 0) > 0,
  );
  if (!isStrict || refused.length < (stage === 'Forming' ? 1 : Math.min(2, voters.length / 2))) return '';
  return '. If the volumes are spread unevenly, set whenUnsatisfiable in spec.scheduling to ScheduleAnyway';
}
