import {
  CLUSTER_REASONS,
  HEALTHY_REASONS,
  type ClusterReason,
  type HealthyReason,
} from '../../../api/cluster-reasons.ts';
import type { ClusterConditionType, ConditionValue, DutyCondition } from '../../../api/conditions.ts';
import { RESTART_ANNOTATION } from '../../resources/names.ts';
import { unreachableMembers } from '../duties/readiness.ts';
import type { PlannedEvent } from '../model/result.ts';
import { isTerminating } from '../shared/objects.ts';
import { isIn, leaderName, type ClusterState } from '../state/cluster-state.ts';
import { foreignVoters, listForeign } from '../state/foreign-servers.ts';
import { listAbsent, mayBeElection, unexpectedlyAbsent } from '../state/member-health.ts';
import {
  ARCHIVED_STAGES,
  isOneOf,
  SERVING_STAGES,
  SHARED_STAGES,
  TAKE_OVER_STAGES,
  type Stage,
} from '../state/stage.ts';
import type { Server } from '../state/take-over.ts';
import { describeRejectedConnections, diagnoseTls } from '../state/tls-failures.ts';
import type { Finding } from './findings.ts';
import { describeGreedyClients } from './greedy-clients.ts';
import { manifestWarnings } from './manifest-warnings.ts';
import { placementWarnings } from './placement-warnings.ts';
import { describeSetAside } from './replacements.ts';

type Availability = ConditionValue & { readonly reason: ClusterReason | HealthyReason };

/** What the condition of a duty says while no duty reports anything for it. */
interface QuietCondition {
  /** Its reason while it is True. */
  readonly reason: HealthyReason;
  /** It is Unknown while no member is meant to run. */
  readonly needsMembers: boolean;
  /** In a take-over it is Unknown, except in these stages once the cluster has members: its duties run there. */
  readonly checkedIn: readonly Stage[];
}

const QUIET: Readonly<Record<DutyCondition, QuietCondition>> = {
  Bootstrapped: { reason: 'EnsembleFormed', needsMembers: false, checkedIn: [] },
  MembersHealthy: { reason: 'NoUnexpectedAbsence', needsMembers: true, checkedIn: SHARED_STAGES },
  Updated: { reason: 'UpToDate', needsMembers: true, checkedIn: SHARED_STAGES },
  AtDesiredScale: { reason: 'AtDesiredScale', needsMembers: true, checkedIn: [] },
  StorageHealthy: { reason: 'EnoughSpace', needsMembers: false, checkedIn: SHARED_STAGES },
  TlsHealthy: { reason: 'CertificatesCurrent', needsMembers: true, checkedIn: [] },
  ArchiveHealthy: { reason: 'ArchiveCurrent', needsMembers: true, checkedIn: ARCHIVED_STAGES },
};

/** Why no member is meant to run. */
const STOPPED_MESSAGES = {
  NotBootstrapped: 'Clients are admitted once the ensemble has been formed',
  Hibernated: 'The ensemble is hibernated: no member runs',
  Recovering: 'Clients are admitted once the restore or recovery has ended',
  Deleting: 'The cluster is being deleted',
};

const EXPECTED_OUTAGES = {
  WakingUp: 'The members are starting. Clients are served once a majority is ready',
  JoiningEnsemble: 'This cluster serves clients once the first member has synchronized with the running ensemble',
  RestartingOnlyVoter: 'The only voter is restarting: clients wait until it is back',
  ElectingLeader: 'The voters are electing a leader: clients wait, and keep their sessions',
} as const;

/**
 * All conditions of the cluster. For each of them True is the normal state. Messages change only when something happens, not with time:
 * otherwise the status would be written in every reconcile.
 */
export function clusterConditions(
  state: ClusterState,
  findings: readonly Finding[],
): Readonly<Record<ClusterConditionType, ConditionValue>> {
  const { cluster, pendingUpdate } = state;
  const value = (type: DutyCondition, whileTrue?: ConditionValue): ConditionValue => {
    const found = dutyCondition(type, state, findings);
    return found.status === 'True' ? (whileTrue ?? found) : found;
  };
  const [first] = findings;
  const blocker = findings.find(({ reason }) => CLUSTER_REASONS[reason].progress === 'blocked');
  const obstacle = findings.find(({ reason }) => CLUSTER_REASONS[reason].phase === 'Blocked');
  const progress = first === undefined ? healthy('Idle') : { ...notTrue(first), status: 'True' as const };
  // A member that slows a greedy client or is in a bad place works, and one that is set aside has a stand-in.
  const remarks = [
    ...describeSetAside(state),
    ...messagesOf(placementWarnings(state)),
    ...describeGreedyClients(state),
  ];
  const window = `The window opens at ${pendingUpdate?.notBefore}. To update the members now, annotate the cluster with ${RESTART_ANNOTATION}`;
  const tlsReason = cluster.spec.tls.enabled ? 'CertificatesCurrent' : 'TlsDisabled';
  return {
    Ready: ready(state, first),
    Available: available(state),
    // As in a Deployment: False means that the operator cannot continue, not that it is idle.
    Progressing: blocker === undefined ? progress : notTrue(blocker),
    Accepted: obstacle === undefined ? healthy('SpecAccepted', messagesOf(manifestWarnings(state))) : notTrue(obstacle),
    Bootstrapped: value('Bootstrapped'),
    MembersHealthy: value('MembersHealthy', healthy('NoUnexpectedAbsence', remarks)),
    // The manifest asks for this wait.
    Updated: value(
      'Updated',
      pendingUpdate?.notBefore === undefined ? undefined : healthy('UpdateScheduled', [window]),
    ),
    AtDesiredScale: value('AtDesiredScale'),
    StorageHealthy: value('StorageHealthy'),
    // Rejecting connections is what TLS is for.
    TlsHealthy: value('TlsHealthy', healthy(tlsReason, describeRejectedConnections(state))),
    ArchiveHealthy: cluster.spec.archive === undefined ? healthy('ArchiveDisabled') : value('ArchiveHealthy'),
  };
}

function messagesOf(events: readonly PlannedEvent[]): string[] {
  return events.map(({ message }) => message);
}

function dutyCondition(type: DutyCondition, state: ClusterState, findings: readonly Finding[]): ConditionValue {
  const finding = findings.find(({ condition }) => condition === type);
  if (finding !== undefined) return notTrue(finding);
  const { reason, needsMembers, checkedIn } = QUIET[type];
  if (isIn(state, TAKE_OVER_STAGES)) {
    if (checkedIn.includes(state.stage) && state.observed.statefulSet !== undefined) return healthy(reason);
    return {
      status: 'Unknown',
      reason: 'NotBootstrapped',
      message: 'The operator does not check this condition in this stage of the take-over',
    };
  }
  const stopped = needsMembers ? whyStopped(state) : undefined;
  if (stopped !== undefined) return { status: 'Unknown', reason: stopped, message: STOPPED_MESSAGES[stopped] };
  return healthy(reason);
}

function ready({ members }: ClusterState, first: Finding | undefined): ConditionValue {
  if (first !== undefined) return first.reason === 'Attached' ? { ...notTrue(first), status: 'True' } : notTrue(first);
  const count = members.filter(({ isListed }) => isListed).length;
  return { status: 'True', reason: 'AllMembersServe', message: `All ${count} members serve as the manifest asks` };
}

/** Whether clients are served, and why not. */
export function available(state: ClusterState): Availability {
  if (isIn(state, TAKE_OVER_STAGES)) return availableBesideSource(state);
  const { stage, hasQuorum, servingVoters, membership } = state;
  const voters = membership.voters.length;
  if (stage === 'Running' && hasQuorum) {
    const message = `A majority of the ${voters} voters serves, and the leader is ${leaderName(state) ?? ''}`;
    return { status: 'True', reason: 'QuorumServes', message };
  }
  const stopped = whyStopped(state);
  if (stopped !== undefined) return { status: 'False', reason: stopped, message: STOPPED_MESSAGES[stopped] };
  if (state.isQuorumUnknown) return { status: 'Unknown', ...unreachableMembers(state) };
  const expected = expectedOutage(state);
  if (expected !== undefined) return { status: 'False', reason: expected, message: EXPECTED_OUTAGES[expected] };
  const absent = state.voters.filter(({ isServing }) => !isServing);
  const foreign = foreignVoters(membership);
  const elsewhere = foreign.length === 0 ? '' : `. Check the voters outside this cluster too: ${listForeign(foreign)}`;
  const message = `${servingVoters} of ${voters} voters serve, which is not a majority. Absent: ${listAbsent(absent)}${elsewhere}`;
  return {
    status: 'False',
    reason: 'NoQuorum',
    message: [message, diagnoseTls(state)?.message ?? []].flat().join('. '),
  };
}

/** Backups wait for this condition, and can only be taken from the cluster's own members. */
function availableBesideSource(state: ClusterState): Availability {
  const { cluster, now, members, takeOver } = state;
  if (members.some(({ isServing }) => isServing))
    return { status: 'True', reason: 'QuorumServes', message: 'Members of this cluster serve the data of the source' };
  if (takeOver === undefined || takeOver.leader !== undefined)
    return { status: 'Unknown', reason: 'NotBootstrapped', message: 'Only the servers of the source serve clients' };
  if (state.isQuorumUnknown) return { status: 'Unknown', ...unreachableMembers(state) };
  const isRunning = mostAnswer(takeOver.oldServers) || mostAnswer(takeOver.newServers);
  if (isRunning && mayBeElection(cluster, now))
    return { status: 'False', reason: 'ElectingLeader', message: EXPECTED_OUTAGES.ElectingLeader };
  return { status: 'False', reason: 'NoQuorum', message: 'No server of the source answers as the leader' };
}

function mostAnswer(servers: readonly Server[]): boolean {
  return servers.filter(({ probe }) => probe !== undefined).length > servers.length / 2;
}

/** An outage is expected while the operator restarts the leader or the only voter, or starts a hibernated ensemble. */
function expectedOutage(state: ClusterState): keyof typeof EXPECTED_OUTAGES | undefined {
  if (!state.members.some(({ isListed }) => isListed)) return 'JoiningEnsemble';
  const hasFailed = state.members.some(({ diagnosis }) => diagnosis !== undefined);
  if (hasFailed || unexpectedlyAbsent(state).length > 0) return undefined;
  if (state.operation !== 'Update') return 'WakingUp';
  if (state.absentForeignVoters.length > 0) return undefined;
  return state.membership.voters.length === 1 ? 'RestartingOnlyVoter' : 'ElectingLeader';
}

function whyStopped({ cluster, stage, isHibernated }: ClusterState): keyof typeof STOPPED_MESSAGES | undefined {
  if (isTerminating(cluster)) return 'Deleting';
  if (stage === 'Recovering') return stage;
  if (!isOneOf(SERVING_STAGES, stage)) return 'NotBootstrapped';
  return isHibernated ? 'Hibernated' : undefined;
}

function notTrue({ reason, message }: Finding): ConditionValue {
  return { status: reason === 'MembersUnreachable' ? 'Unknown' : 'False', reason, message };
}

function healthy(reason: HealthyReason, remarks: readonly string[] = []): ConditionValue {
  return { status: 'True', reason, message: [HEALTHY_REASONS[reason].replace(/\.$/, ''), ...remarks].join('. ') };
}
