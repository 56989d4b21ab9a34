import type { BootstrapLatch, ForeignServer } from '../../../api/cluster-status.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { counterOf, epochOf } from '../../../common/zxid.ts';
import type { MemberReport } from '../model/member-report.ts';
import type { Observed } from '../model/observed.ts';
import { elapsedMs, unchangedMs } from '../shared/pod-diagnosis.ts';
import { absentForeignVoters, foreignVoters, isForeignId } from './foreign-servers.ts';
import { currentMembership, isListed, type Membership } from './membership.ts';
import type { ObservedMember } from './observed-member.ts';

/** One member of the ensemble with all that is known of it. */
export interface Member extends ObservedMember {
  /** It votes, by the configuration in force. */
  readonly isVoter: boolean;
  /** The configuration in force lists it. If not, it is joining or leaving. */
  readonly isListed: boolean;

  /** It serves clients under the current leader, or is the leader. */
  readonly isServing: boolean;
  /** It serves, is not sick, its pod is ready, and it is at most {@link IN_SYNC_LAG_MAX} transactions behind the leader. */
  readonly isInSync: boolean;
  /** How many transactions it is behind the leader; undefined if one of the two does not answer. */
  readonly lag?: number | undefined;
}

/** The members together. */
export interface Members {
  /** Every server that the configuration in force lists or that has a pod; voters before observers. */
  readonly members: readonly Member[];
  /** Those of them that vote. */
  readonly voters: readonly Member[];
  readonly membership: Membership;
  /** Undefined if there is no leader, or if it is a foreign server. */
  readonly leader?: Member | undefined;
  /** The id of the leader, also of a foreign one. */
  readonly leaderId?: number | undefined;
  /** The servers of the configuration that are no members of this cluster, see `foreign-servers.ts`. */
  readonly foreignServers: readonly ForeignServer[];
  /** The foreign voters that are known not to serve. */
  readonly absentForeignVoters: readonly ForeignServer[];
  /** How many voters serve under the current leader. */
  readonly servingVoters: number;
  /** A majority of the voters serves under one leader. */
  readonly hasQuorum: boolean;
  /**
   * A majority may serve, but the operator does not reach enough of the pods that Kubernetes counts as ready. If no member answers, the
   * voters are not known, so one ready pod is enough.
   */
  readonly isQuorumUnknown: boolean;
  /** Every listed member takes clients under one leader. */
  readonly isComplete: boolean;
}

/**
 * The largest lag of a member that is in sync. Reports are not simultaneous: on a busy ensemble thousands of writes lie between
 * two of them.
 */
const IN_SYNC_LAG_MAX = 10_000;

/** How long a running member may be absent before others act on it, in milliseconds: an election or a restart passes in that time. */
export const ABSENCE_GRACE_PERIOD_MS = 10_000;

/** Whether a member has been absent for longer than an election or a restart takes, or its pods are rejected and so never get old. */
export function isAbsentForLong({ pod, isInSync, isPodReady, podRejection }: Member, now: string): boolean {
  if (podRejection !== undefined) return true;
  // If there is no pod, Kubernetes is about to create one.
  if (pod === undefined || isInSync) return false;
  const { deletionTimestamp } = pod.metadata;
  if (deletionTimestamp !== undefined) return elapsedMs(deletionTimestamp, now) >= ABSENCE_GRACE_PERIOD_MS;
  return !isPodReady && unchangedMs(pod, now) >= ABSENCE_GRACE_PERIOD_MS;
}

/** Also between two pods that a kubelet rejects. */
export function hasPod({ pod, podRejection }: ObservedMember): boolean {
  return pod !== undefined || podRejection !== undefined;
}

/** The member serves under the current leader, as it reports itself, or as the leader does if the operator cannot reach it. */
export function isConnected({ slot, isServing }: Member, { leader }: Pick<Members, 'leader'>): boolean {
  return isServing || (leader?.report?.learners ?? []).some(({ id }) => id === slot.serverId);
}

/** Whether the member serves under the current leader, is not sick, and its pod is ready. */
export function takesClients({ isServing, isPodReady, isSick }: ObservedMember & { isServing: boolean }): boolean {
  return isServing && isPodReady && !isSick;
}

/** Whether the status shows the member without any transaction. It cannot get one while there is no quorum. */
export function wasEmpty({ status }: CoordinationCluster, { slot }: Member): boolean {
  return (status?.members ?? []).some(({ name, zxid }) => name === slot.podName && Number(zxid) === 0);
}

/** How many voters make a quorum. */
export function majorityOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/** The members in their ensemble, by what they report on their admin ports. */
export function reportedMembers(
  cluster: CoordinationCluster,
  latch: BootstrapLatch | undefined,
  candidates: readonly ObservedMember[],
  observed: Observed,
): Members {
  const reports = candidates.flatMap(({ report }) => (report === undefined ? [] : [report]));
  const leading = leaderWitness(cluster, candidates);
  const membership = currentMembership(cluster, latch, reports, leading?.report);
  const leaderId = leading?.report && leaderOf(leading.report);
  const leader = candidates.find(({ slot }) => slot.serverId === leaderId);
  return summarizeMembers(
    candidates.map((candidate) => relatedTo(candidate, membership, leading)),
    membership,
    leaderId,
    absentForeignVoters(membership, leader?.report, observed),
  );
}

/** Counts the quorum. @param candidates Those that have no pod and are not listed are left out. */
export function summarizeMembers(
  candidates: readonly Member[],
  membership: Membership,
  leaderId: number | undefined,
  absent: readonly ForeignServer[],
): Members {
  const members = candidates.filter((member) => hasPod(member) || member.isListed);
  const voters = members.filter(({ isVoter }) => isVoter);
  const leader = members.find(({ slot }) => slot.serverId === leaderId);
  const otherForeignVoters = foreignVoters(membership).length - absent.length;
  const servingVoters =
    voters.filter(({ isServing }) => isServing).length + (leaderId === undefined ? 0 : otherForeignVoters);
  // A member serves only under a leader with a quorum, even if the operator cannot reach the foreign voters.
  const hasQuorum =
    (leaderId !== undefined && leader === undefined) || servingVoters >= majorityOf(membership.voters.length);
  const hasSilent = members.some(({ isSilent }) => isSilent);
  // A new member may have got its vote since the last report.
  const mayVote = members.filter((one) => one.isVoter || (one.isSilent && one.slot.role === 'participant'));
  const mayServe = mayVote.filter((one) => one.report?.serving ?? one.isPodReady).length + otherForeignVoters;
  // Without a report the voters are a guess, because the status may lack the last change. Any ready pod may then belong to a quorum.
  const isGuess = members.every(({ report }) => report === undefined);
  return {
    members,
    voters,
    // A leader that has just been removed from the configuration leads until it has transferred its leadership.
    membership: {
      ...membership,
      isCurrent: membership.isCurrent && hasQuorum && membership.voters.some((id) => id === leaderId),
    },
    leader,
    leaderId,
    foreignServers: membership.foreignServers ?? [],
    absentForeignVoters: absent,
    servingVoters,
    hasQuorum,
    isQuorumUnknown: !hasQuorum && hasSilent && (isGuess || mayServe >= majorityOf(membership.voters.length)),
    isComplete: members.every((member) => !member.isListed || takesClients(member)),
  };
}

function relatedTo(member: ObservedMember, membership: Membership, leading: ObservedMember | undefined): Member {
  const { slot, report } = member;
  const isServing = servesUnder(member, leading);
  const lag = lagBehind(leading?.report, report);
  return {
    ...member,
    isVoter: membership.voters.includes(slot.serverId),
    isListed: isListed(membership, slot),
    isServing,
    isInSync: takesClients({ ...member, isServing }) && lag !== undefined && lag <= IN_SYNC_LAG_MAX,
    lag,
  };
}

/**
 * The member whose report stands for the leader: the leader itself, or the most advanced member under a foreign one. A deposed leader may
 * still report that it leads: the highest epoch counts.
 */
function leaderWitness(cluster: CoordinationCluster, members: readonly ObservedMember[]): ObservedMember | undefined {
  const isWitness = (report: MemberReport): boolean => {
    const id = leaderOf(report);
    return report.serving && id !== undefined && (id === report.serverId || isForeignId(cluster, id));
  };
  const [newest] = members
    .flatMap(({ report }) => (report !== undefined && isWitness(report) ? [report] : []))
    .sort((a, b) => b.epoch - a.epoch || Number(b.lastZxid) - Number(a.lastZxid));
  return newest && members.find(({ report }) => report === newest);
}

function leaderOf({ state, serverId, leaderId }: MemberReport): number | undefined {
  return state === 'leader' || state === 'standalone' ? serverId : leaderId;
}

function servesUnder({ report }: ObservedMember, witness: ObservedMember | undefined): boolean {
  if (report === undefined || witness?.report === undefined || !report.serving) return false;
  return leaderOf(report) === leaderOf(witness.report) && report.epoch === witness.report.epoch;
}

/**
 * How many of the leader's transactions a member lacks: the leader's own count if it has one, else the difference of the two reports.
 * A member at an earlier epoch had all of that epoch before it began to serve.
 */
function lagBehind(leader: MemberReport | undefined, member: MemberReport | undefined): number | undefined {
  if (leader === undefined || member === undefined) return undefined;
  const counted = leader.learners?.find(({ id }) => id === member.serverId);
  if (counted !== undefined) return counted.lag;
  const [newest, own] = [Number(leader.lastZxid), Number(member.lastZxid)];
  return Math.max(0, epochOf(own) === epochOf(newest) ? newest - own : counterOf(newest));
}
