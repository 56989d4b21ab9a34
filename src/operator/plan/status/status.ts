import { nextConditions, truncateMessage } from '../../../api/conditions.ts';
import type { CoordinationClusterStatus, MemberStatus, PermanentField } from '../../../api/cluster-status.ts';
import { formerConditions } from '../../../api/former-names.ts';
import { recoveryRecord } from '../../resources/backup/recovery-record.ts';
import { isSameJson } from '../../resources/fingerprint.ts';
import { selectorString } from '../../resources/names.ts';
import { takeOverRecord } from '../../resources/take-over/member-config.ts';
import type { StatusFields } from '../duties/duty.ts';
import { mergeFields } from '../duties/run-duties.ts';
import { elapsedMs, rejectionOf } from '../shared/pod-diagnosis.ts';
import { leaderName, type ClusterState } from '../state/cluster-state.ts';
import { hasPod, wasEmpty, type Member } from '../state/members.ts';
import { operatorIdentity } from '../state/pending-update.ts';
import { clusterConditions } from './conditions.ts';
import type { Finding } from './findings.ts';
import { explainClusterDomain } from './manifest-warnings.ts';
import { clusterPhase } from './phase.ts';

/** How old the members' zxids in the status may get, in milliseconds: on a busy ensemble they change all the time. */
const MEMBERS_MAX_AGE_MS = 60_000;

/**
 * The status to record: what it says of every cluster, and the fields of the duties.
 *
 * @param contributions Of two values of a field, the earlier one counts.
 */
export function clusterStatus(
  state: ClusterState,
  findings: readonly Finding[],
  contributions: readonly StatusFields[],
): CoordinationClusterStatus {
  const { cluster, now, members, takeOver } = state;
  const previous = cluster.status;
  const generation = cluster.metadata.generation ?? 0;
  const { replicas, observers } = cluster.spec;
  // In a take-over the members of `spec.replicas` serve as observers, for a long time or for good.
  const readyVoters = members.filter((member) => (member.isVoter || takeOver !== undefined) && isReady(member)).length;
  const readyObservers = members.filter((member) => member.slot.role === 'observer' && isReady(member)).length;
  const withPod = members.filter(hasPod);
  // They receive no clients, even if they run.
  const setAside = state.setAside.map((member) => Object.assign(memberStatus(member, state), { ready: false }));
  const conditions = clusterConditions(state, findings);
  const former = formerConditions({ spec: cluster.spec, conditions, findings, hasPods: withPod.length > 0 });
  const summary: StatusFields = {
    observedGeneration: generation,
    phase: clusterPhase(state, findings),
    message: findings[0] && truncateMessage([findings[0].message, explainClusterDomain(state) ?? []].flat().join('. ')),
    replicas: withPod.filter(({ slot }) => slot.role === 'participant').length,
    readyReplicas: readyVoters,
    updatedReplicas: withPod.filter(({ isOutdated }) => !isOutdated).length,
    readiness: `${readyVoters}/${replicas}`,
    observerReadiness:
      readyObservers + observers.replicas === 0 ? undefined : `${readyObservers}/${observers.replicas}`,
    selector: selectorString(cluster),
    leader: leaderName(state),
    version: state.leader?.report?.version ?? previous?.version,
    members: [...members.map((member) => memberStatus(member, state)), ...setAside],
    membersObservedAt: now,
    sourcePodRejections: sourcePodRejections(state),
    operator: operatorIdentity(state.settings),
    pendingUpdate: state.pendingUpdate,
    conditions: nextConditions(previous?.conditions ?? [], { ...conditions, ...former }, generation, now),
  };
  // These cannot be observed again, so they stay until a duty replaces them. So does a latch that was copied from another resource: the
  // API server rejects its removal.
  const permanent: { readonly [Field in PermanentField]: StatusFields[Field] } = {
    bootstrap: previous?.bootstrap,
    membership: previous?.membership,
    takeOver: takeOverRecord(cluster),
    recovery: recoveryRecord(cluster),
    replacements: previous?.replacements,
    clusterDomain: cluster.spec.clusterDomain,
  };
  const next = mergeFields([summary, ...contributions, permanent]);
  return previous !== undefined && isUnchanged(previous, next, now) ? previous : next;
}

function memberStatus(member: Member, { cluster, hasQuorum }: ClusterState): MemberStatus {
  const { slot, report, lag, isVoter, isVolumeNearlyFull, podRejection } = member;
  return {
    name: slot.podName,
    id: slot.serverId,
    role: report?.state ?? 'unknown',
    ready: isReady(member),
    voting: isVoter,
    volumeNearlyFull: isVolumeNearlyFull,
    ...(podRejection === undefined ? {} : { podRejection }),
    ...(lag === undefined ? {} : { lag }),
    // A member that waits for a node cannot say that it is empty, and would take the node of another empty one.
    ...(!hasQuorum && wasEmpty(cluster, member) && { zxid: '0x0' }),
    ...(report === undefined ? {} : { zxid: report.lastZxid, version: report.version }),
  };
}

function sourcePodRejections({ takeOver }: ClusterState): StatusFields['sourcePodRejections'] {
  const rejections = (takeOver?.oldServers ?? []).flatMap(({ name, diagnosis }) => {
    const rejection = rejectionOf(diagnosis);
    return rejection === undefined ? [] : [[name, rejection] as const];
  });
  return rejections.length === 0 ? undefined : Object.fromEntries(rejections);
}

function isReady({ isPodReady, isSick, report }: Member): boolean {
  return isPodReady && !isSick && (report === undefined || report.serving);
}

/** Whether the status can stay as it is: nothing changed but the zxids of members and archive, and the recorded ones are recent enough. */
function isUnchanged(previous: CoordinationClusterStatus, next: CoordinationClusterStatus, now: string): boolean {
  const { membersObservedAt = '1970-01-01T00:00:00Z' } = previous;
  if (isSameJson(previous, { ...next, membersObservedAt })) return true;
  const isRecent = elapsedMs(membersObservedAt, now) < MEMBERS_MAX_AGE_MS;
  return isRecent && differOnlyInZxids(previous, next);
}

export function differOnlyInZxids(one: CoordinationClusterStatus, other: CoordinationClusterStatus): boolean {
  return one === other || isSameJson(withoutZxids(one), withoutZxids(other));
}

function withoutZxids(status: CoordinationClusterStatus): unknown {
  const members = status.members?.map((member) => ({ ...member, zxid: undefined, lag: undefined }));
  const archive = status.archive && { location: status.archive.location, ranges: status.archive.ranges.length };
  return { ...status, members, archive, membersObservedAt: undefined };
}
