import { CLUSTER_REASONS } from '../../../api/cluster-reasons.ts';
import { nextConditions, truncateMessage, type ConditionValue } from '../../../api/conditions.ts';
import type { CoordinationClusterStatus, MemberStatus } from '../../../api/coordination-cluster.ts';
import type { TakeOverStatus } from '../../../api/take-over.ts';
import { selectorString } from '../../resources/names.ts';
import type { Report } from '../model.ts';
import { ELECTING, mayBeElection } from '../shared/elections.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { needsPerson } from '../status/findings.ts';
import type { Server, TakeOverState } from './state.ts';

/** The status during a take-over. With the stage Securing it has the latch with which the ordinary plan continues. */
export function statusDuringTakeOver(
  { cluster, now }: ClusterState,
  state: TakeOverState | undefined,
  report: Report,
  record: TakeOverStatus | undefined,
): CoordinationClusterStatus {
  const { generation = 0 } = cluster.metadata;
  const members = state?.newServers.filter(({ pod }) => pod !== undefined) ?? [];
  const ready = members.filter(({ isServing }) => isServing).length;
  const conditions: Record<string, ConditionValue> = {
    Ready: { ...report, status: report.reason === 'Attached' ? 'True' : 'False' },
    Available: available(state, ready),
    Progressing: { ...report, status: needsPerson(report) ? 'False' : 'True' },
  };
  return {
    observedGeneration: generation,
    phase: CLUSTER_REASONS[report.reason].phase,
    message: truncateMessage(report.message),
    replicas: members.length,
    readyReplicas: ready,
    readiness: `${ready}/${cluster.spec.replicas}`,
    selector: selectorString(cluster),
    leader: state?.leader?.name,
    members: members.map(memberStatus),
    takeOver: record,
    bootstrap:
      record?.stage === 'Securing'
        ? {
            phase: 'Completed',
            origin: 'TakenOver',
            id: record.id,
            replicas: record.replicas,
            startedAt: record.startedAt,
            completedAt: now,
          }
        : cluster.status?.bootstrap,
    conditions: nextConditions(cluster.status?.conditions ?? [], conditions, generation, now),
  };
}

/** Backups wait for this condition, and can only be taken from the cluster's own members. */
function available(state: TakeOverState | undefined, ready: number): ConditionValue {
  if (ready > 0)
    return { status: 'True', reason: 'QuorumServes', message: 'Members of this cluster serve the data of the source' };
  if (state !== undefined && state.leader === undefined) {
    const { oldServers, newServers, own } = state;
    const isRunning = mostAnswer(oldServers) || mostAnswer(newServers);
    if (isRunning && mayBeElection(own.cluster, own.now)) return { status: 'False', ...ELECTING };
    return { status: 'False', reason: 'NoQuorum', message: 'No server of the source answers as the leader' };
  }
  return { status: 'Unknown', reason: 'NotBootstrapped', message: 'Only the servers of the source serve clients' };
}

function mostAnswer(servers: readonly Server[]): boolean {
  return servers.filter(({ probe }) => probe !== undefined).length > servers.length / 2;
}

function memberStatus({ name, id, probe, isServing, role }: Server): MemberStatus {
  const mode = probe === undefined ? 'unknown' : (probe.mode ?? 'looking');
  return { name, id, role: mode, ready: isServing, voting: role === 'participant' };
}
