import type { ForeignServer } from '../../../api/cluster-status.ts';
import { OBSERVERS_MAX, VOTERS_MAX } from '../../../api/coordination-cluster.ts';
import { objectToVoterChange } from '../gate/rules.ts';
import type { Report } from '../model/result.ts';
import { elapsedMs } from '../shared/pod-diagnosis.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import {
  foreignVoters,
  hostOf,
  isForeignId,
  isInPeerDomain,
  joinedServers,
  listForeign,
} from '../state/foreign-servers.ts';
import { listPods } from '../state/member-health.ts';
import { isAbsentForLong, majorityOf } from '../state/members.ts';
import { isOneOf, TAKE_OVER_STAGES } from '../state/stage.ts';
import { hold, NOTHING_TO_DO, type DutyResult } from './duty.ts';
import { reconfigure } from './reconfiguration.ts';

/** How long a deletion waits for the chance to remove members that no quorum depends on, in milliseconds. */
const LEAVE_TIMEOUT_MS = 120_000;

/** Reports voters of other clusters that do not serve. Only their own operator or administrator can bring them back. */
export function checkForeignServers({ absentForeignVoters, isHibernated }: ClusterState): DutyResult {
  if (absentForeignVoters.length === 0 || isHibernated) return NOTHING_TO_DO;
  const message =
    `Voters outside this cluster do not serve: ${listForeign(absentForeignVoters)}. Check the cluster of these voters, and the network between the clusters. Updates ` +
    'and scaling wait until they are back. Remove the ids of servers that are lost for good with zabctl reconfig --leaving';
  return hold('ForeignVotersAbsent', message);
}

/** Reports servers of other clusters with ids of this one. Scaling would remove them, or start a second server with the same id. */
export function serverIdConflict(state: ClusterState): Report | undefined {
  const servers = conflictingServers(state);
  if (servers.length === 0) return undefined;
  const { serverIdOffset } = state.cluster.spec;
  const count = VOTERS_MAX + OBSERVERS_MAX;
  const message =
    `The server ids ${serverIdOffset + 1} to ${serverIdOffset + count} of this cluster overlap with ${listForeign(servers)}. Create the newer ` +
    `of the two clusters again, with a serverIdOffset that differs from all others by at least ${count}. List only servers of other clusters in bootstrap.join`;
  return { reason: 'ServerIdConflict', message };
}

function conflictingServers({ cluster, stage, members, membership }: ClusterState): ForeignServer[] {
  // A take-over checks the ids against its source.
  if (isOneOf(TAKE_OVER_STAGES, stage)) return [];
  if (stage === 'New') return joinedServers(cluster).filter(({ id }) => !isForeignId(cluster, id));
  const current = members.find(({ report }) => report?.configuration.version === membership.version);
  return (current?.report?.configuration.servers ?? []).filter(
    (server) =>
      isInPeerDomain(cluster, server) &&
      members.some(({ slot }) => slot.serverId === server.id && slot.host !== hostOf(server)),
  );
}

/**
 * Removes the members of a deleted cluster from an ensemble that continues elsewhere: absent voters could cost it the quorum. Undefined
 * when the deletion may go on.
 */
export function leaveEnsemble(state: ClusterState): DutyResult | undefined {
  const { cluster, members, membership, leader, now } = state;
  const isOverdue = elapsedMs(cluster.metadata.deletionTimestamp ?? now, now) > LEAVE_TIMEOUT_MS;
  if (foreignVoters(membership).length === 0 || !members.some(({ hasLivePod }) => hasLivePod)) return undefined;
  const conflicting = new Set(conflictingServers(state).map(({ id }) => id));
  // Absent members first, the leader last.
  const [next] = members
    .filter(({ isListed, slot }) => isListed && !conflicting.has(slot.serverId))
    .toSorted((a, b) => Number(a.isInSync) - Number(b.isInSync) || Number(a === leader) - Number(b === leader));
  if (next === undefined) return undefined;
  const message = `Removing ${next.slot.podName} from the ensemble, which continues in other clusters`;
  const announce = { type: 'Normal', reason: 'MemberLeaving', message } as const;
  const isSafe = objectToVoterChange(state, { leaving: next.slot.serverId }) === undefined;
  const steps = isSafe ? reconfigure(state, { leaving: next.slot.serverId, announce }) : [];
  // The time may have passed while no operator ran, so it does not end a removal that is possible.
  if (steps.length > 0 || !isOverdue) return { report: { reason: 'Deleting', message }, steps };
  if (!mayNeedMembers(state)) return undefined;
  return hold(
    'Deleting',
    `The deletion waits, because the ensemble may have no quorum without ${next.slot.podName}. ${adviseOnWait(state)}. If the ensemble is no longer needed, delete the StatefulSets of this cluster`,
  );
}

/** Servers that only the operator cannot reach must not be removed as lost. */
function adviseOnWait({ members, absentForeignVoters: absent, leaderId }: ClusterState): string {
  const silent = members.filter(({ isSilent }) => isSilent);
  if (silent.length > 0) return `The operator cannot reach ${listPods(silent)}, so check the NetworkPolicies`;
  if (absent.some(({ id }) => id === leaderId))
    return `The operator cannot reach ${listForeign(absent)}, although the leader is among them. Check the route from the operator to the other clusters`;
  if (absent.length === 0) return 'The removal continues when the ensemble has a leader';
  return `Bring ${listForeign(absent)} back, or remove the ids of lost servers with zabctl reconfig --leaving`;
}

/** Whether the ensemble serves, and would stop without the members. After that, no reconfiguration could remove them. */
function mayNeedMembers({ members, membership, absentForeignVoters, now }: ClusterState): boolean {
  // An election, or an operator that cannot reach the members, is no proof that the quorum is lost.
  if (!membership.isCurrent) return members.some((member) => member.hasLivePod && !isAbsentForLong(member, now));
  return foreignVoters(membership).length - absentForeignVoters.length < majorityOf(membership.voters.length);
}
