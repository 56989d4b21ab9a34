import { nextConditions, truncateMessage } from '../../../api/conditions.ts';
import type {
  BootstrapLatch,
  ClusterOperation,
  CoordinationClusterStatus,
  MembershipStatus,
  MemberStatus,
} from '../../../api/coordination-cluster.ts';
import { canonicalJson } from '../../resources/fingerprint.ts';
import { selectorString } from '../../resources/names.ts';
import { nextTakeOver } from '../duties/take-over.ts';
import { parseQuantity } from '../shared/quantity.ts';
import { elapsedMs } from '../shared/pod-diagnosis.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { leaderName, type Member } from '../state/members.ts';
import { initialMembership } from '../state/membership.ts';
import { tlsStatusOf } from '../tls/certificates.ts';
import { clusterConditions } from './conditions.ts';
import type { Finding } from './findings.ts';
import { clusterPhase } from './phase.ts';

/** How old the members' zxids in the status may get, in milliseconds: on a busy ensemble they change all the time. */
const MEMBERS_MAX_AGE_MS = 60_000;

/** What duties decided for later reconciles, which only the status can tell them. */
export interface Decisions {
  readonly latch?: BootstrapLatch | undefined;
  readonly operation?: ClusterOperation | undefined;
}

/** The status to record. */
export function clusterStatus(
  state: ClusterState,
  findings: readonly Finding[],
  { latch, operation }: Decisions,
): CoordinationClusterStatus {
  const { cluster, now, members, snapshotProblem } = state;
  const previous = cluster.status;
  const generation = cluster.metadata.generation ?? 0;
  const { replicas, observers } = cluster.spec;
  const readyVoters = members.filter((member) => member.isVoter && isReady(member)).length;
  const readyObservers = members.filter((member) => member.slot.role === 'observer' && isReady(member)).length;
  const withPod = members.filter(({ pod }) => pod !== undefined);
  const next = withoutUndefined({
    observedGeneration: generation,
    phase: clusterPhase(state, findings),
    message: findings[0] && truncateMessage(findings[0].message),
    replicas: withPod.filter(({ slot }) => slot.role === 'participant').length,
    readyReplicas: readyVoters,
    updatedReplicas: withPod.filter(({ isOutdated }) => !isOutdated).length,
    readiness: `${readyVoters}/${replicas}`,
    observerReadiness:
      readyObservers + observers.replicas === 0 ? undefined : `${readyObservers}/${observers.replicas}`,
    selector: selectorString(cluster),
    leader: leaderName(state),
    version: state.leader?.report?.version ?? previous?.version,
    volumeSize: volumeSize(state),
    operation,
    members: members.map(memberStatus),
    membersObservedAt: now,
    // A latch that was copied from another resource stays until this one has its own: the API server rejects its removal.
    bootstrap: latch ?? state.latch ?? previous?.bootstrap,
    membership: recordedMembership(state, latch),
    tls: tlsStatusOf(state),
    takeOver: nextTakeOver(state, findings),
    snapshotProblem:
      snapshotProblem === undefined ? undefined : { observedGeneration: generation, detail: snapshotProblem },
    conditions: nextConditions(previous?.conditions ?? [], clusterConditions(state, findings), generation, now),
  });
  return previous !== undefined && isUnchanged(previous, next, now) ? previous : next;
}

function withoutUndefined(status: {
  [Key in keyof CoordinationClusterStatus]: CoordinationClusterStatus[Key] | undefined;
}): CoordinationClusterStatus {
  return Object.fromEntries(Object.entries(status).filter(([, value]) => value !== undefined));
}

function memberStatus(member: Member): MemberStatus {
  const { slot, report, lag, isVoter, isVolumeNearlyFull } = member;
  return {
    name: slot.podName,
    id: slot.serverId,
    role: report?.state ?? 'unknown',
    ready: isReady(member),
    voting: isVoter,
    volumeNearlyFull: isVolumeNearlyFull,
    ...(lag === undefined ? {} : { lag }),
    ...(report === undefined ? {} : { zxid: report.lastZxid, version: report.version }),
  };
}

function isReady({ isPodReady, report }: Member): boolean {
  return isPodReady && (report === undefined || report.serving);
}

/**
 * The size of the smallest volume, but never more than the manifest asks for; undefined before there are volumes. Storage systems round
 * up, and a cluster may find larger volumes of an earlier one; the API server rejects manifests below the size recorded here.
 */
function volumeSize({ cluster, volumes }: ClusterState): string | undefined {
  const sizes = volumes.flatMap(({ spec, status }) => {
    const capacity = status?.capacity?.storage;
    return capacity === undefined ? [] : [capacity, spec.resources?.requests?.storage ?? capacity];
  });
  if (sizes.length === 0) return undefined;
  return [cluster.spec.storage.size, ...sizes].sort((a, b) => parseQuantity(a) - parseQuantity(b))[0];
}

/**
 * The configuration that the leader reports; without a leader, the last one recorded. As a new bootstrap begins, a configuration from a
 * copied status or an earlier attempt is overwritten: server-side apply cannot remove fields of another manager.
 */
function recordedMembership(
  { cluster, latch, membership }: ClusterState,
  nextLatch: BootstrapLatch | undefined,
): MembershipStatus | undefined {
  const recorded = cluster.status?.membership;
  const isNewBootstrap = nextLatch !== undefined && latch?.startedAt !== nextLatch.startedAt;
  if (isNewBootstrap && recorded !== undefined) return initialMembership(cluster, nextLatch);
  if (latch === undefined || !membership.isCurrent) return recorded;
  const { version, voters, observers, foreignServers } = membership;
  return { version, voters, observers, ...(foreignServers === undefined ? {} : { foreignServers }) };
}

/** Whether the status can stay as it is: nothing changed but the members' zxids, and the recorded ones are recent enough. */
function isUnchanged(previous: CoordinationClusterStatus, next: CoordinationClusterStatus, now: string): boolean {
  const { membersObservedAt = '1970-01-01T00:00:00Z' } = previous;
  if (canonicalJson(previous) === canonicalJson({ ...next, membersObservedAt })) return true;
  const isRecent = elapsedMs(membersObservedAt, now) < MEMBERS_MAX_AGE_MS;
  return isRecent && canonicalJson(withoutZxids(previous)) === canonicalJson(withoutZxids(next));
}

function withoutZxids(status: CoordinationClusterStatus): unknown {
  const members = status.members?.map((member) => ({ ...member, zxid: undefined, lag: undefined }));
  return { ...status, members, membersObservedAt: undefined };
}
