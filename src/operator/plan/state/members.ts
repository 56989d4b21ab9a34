import type { BootstrapLatch, CoordinationCluster, ForeignServer } from '../../../api/coordination-cluster.ts';
import { counterOf, epochOf } from '../../../common/zxid.ts';
import { activeRecovery } from '../../resources/backup/recovery-record.ts';
import { mountsRestoreSource, RESTORE_CONTAINER } from '../../resources/backup/restore.ts';
import type { Ensemble } from '../../resources/ensemble.ts';
import { isPodReady, type PersistentVolumeClaim, type Pod, type StatefulSet } from '../../resources/kubernetes.ts';
import {
  allMemberSlots,
  configMapName,
  KUBECTL_RESTART_ANNOTATION,
  logClaimName,
  RESTART_ANNOTATION,
  SERVER_CONTAINER,
  TEMPLATE_HASH_ANNOTATION,
  type MemberRole,
  type MemberSlot,
} from '../../resources/names.ts';
import { templateFingerprint } from '../../resources/pod-template.ts';
import { zooCfg } from '../../resources/zoo-cfg.ts';
import type { MemberReport } from '../model/member-report.ts';
import type { Observed } from '../model/observed.ts';
import { diagnosePod, failedInitContainer, type Diagnosis } from '../shared/pod-diagnosis.ts';
import { absentForeignVoters, foreignVoters, isForeignId } from './foreign-servers.ts';
import { currentMembership, INITIAL_VERSION, isListed, type Membership } from './membership.ts';
import type { Stage } from './stage.ts';
import { observedSet } from './stateful-sets.ts';

/** One member of the ensemble with all that is known of it. */
export interface Member {
  readonly slot: MemberSlot;
  /** It votes, by the configuration in force. */
  readonly isVoter: boolean;
  /** The configuration in force lists it. If not, it is joining or leaving. */
  readonly isListed: boolean;
  readonly pod?: Pod | undefined;
  /** The pod exists and is not terminating. */
  readonly hasLivePod: boolean;
  /** Kubernetes counts its pod as ready. */
  readonly isPodReady: boolean;
  readonly report?: MemberReport | undefined;
  /** It sheds its clients, and returns by itself. It may still replicate, and its pod counts as ready until the probe has failed. */
  readonly isSick: boolean;
  readonly claim?: PersistentVolumeClaim | undefined;
  /** The claim of its transaction log, once that has a volume of its own. */
  readonly logClaim?: PersistentVolumeClaim | undefined;
  /** A claim of it is terminating, and only this pod still holds it: volume and data are deleted with the pod. */
  readonly losesVolumeWithPod: boolean;
  /** Little space is left on its volume. */
  readonly isVolumeNearlyFull: boolean;
  /** Why it will not become ready without help; undefined if it is ready or may just need time. */
  readonly diagnosis?: Diagnosis | undefined;
  /** Its pod differs from what the manifest asks for, or a restart was requested since the pod was created. */
  readonly isOutdated: boolean;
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
  readonly membership: Membership;
  /** Undefined if there is no leader, or if it is a foreign server. */
  readonly leader?: Member | undefined;
  /** The id of the leader, also of a foreign one. */
  readonly leaderId?: number | undefined;
  /** The servers of the configuration that are no members of this cluster, see `foreign-servers.ts`. */
  readonly foreignServers: readonly ForeignServer[];
  /** The foreign voters that are known not to serve. */
  readonly absentForeignVoters: readonly ForeignServer[];
  /** How many other foreign voters there are, while there is a leader. */
  readonly servingForeignVoters: number;
  /** How many voters serve under the current leader. */
  readonly servingVoters: number;
  /** A majority of the voters serves under one leader. */
  readonly hasQuorum: boolean;
  /** A majority may serve, but the operator does not reach enough of the pods that Kubernetes counts as ready. */
  readonly isQuorumUnknown: boolean;
  /** Every listed member takes clients under one leader. */
  readonly isComplete: boolean;
}

/**
 * The largest lag of a member that is in sync. Reports are not simultaneous: on a busy ensemble thousands of writes lie between
 * two of them.
 */
const IN_SYNC_LAG_MAX = 10_000;

/** Whether the member serves under the current leader, is not sick, and its pod is ready. */
export function takesClients({
  isServing,
  isPodReady,
  isSick,
}: Pick<Member, 'isServing' | 'isPodReady' | 'isSick'>): boolean {
  return isServing && isPodReady && !isSick;
}

/** How many voters make a quorum. */
export function majorityOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/**
 * The annotations that an up-to-date pod has. `kubectl rollout restart` writes its annotation into the template of the StatefulSet; it is
 * not a field of the operator's, so server-side apply leaves it there.
 */
export function wantedAnnotations(
  ensemble: Ensemble,
  role: MemberRole,
  set: StatefulSet | undefined,
): Record<string, string> {
  const restarts = {
    [RESTART_ANNOTATION]: ensemble.cluster.metadata.annotations?.[RESTART_ANNOTATION],
    [KUBECTL_RESTART_ANNOTATION]: set?.spec.template.metadata.annotations?.[KUBECTL_RESTART_ANNOTATION],
  };
  const wanted: Record<string, string> = { [TEMPLATE_HASH_ANNOTATION]: templateFingerprint(ensemble, role) };
  for (const [key, value] of Object.entries(restarts)) if (value !== undefined) wanted[key] = value;
  return wanted;
}

/** Every possible member with its pod, claims and report. The sizes of `ensemble` are those of a bootstrap that is under way. */
export function observeMembers(ensemble: Ensemble, stage: Stage, observed: Observed): ObservedMember[] {
  const { cluster } = ensemble;
  const wanted: Partial<Record<MemberRole, Record<string, string>>> = {};
  // The members of a new ensemble need the same zoo.cfg: their addresses are recorded nowhere else yet.
  const configMap = stage === 'Forming' ? configMapName(cluster, zooCfg(ensemble)) : undefined;
  const nearlyFull = new Set(
    cluster.status?.members?.flatMap((one) => (one.volumeNearlyFull === true ? [one.name] : [])),
  );
  return allMemberSlots(cluster).map((slot) =>
    observedMember(slot, observed, nearlyFull.has(slot.podName), (pod) => {
      const annotations = (wanted[slot.role] ??= wantedAnnotations(
        ensemble,
        slot.role,
        observedSet(observed, slot.role),
      ));
      if (differs(pod, annotations) || !mounts(pod.spec, configMap)) return true;
      const report = observed.reports.get(slot.podName);
      return (stage === 'Running' && repeatsRestore(pod)) || mustReleaseSource(pod, report, cluster, stage);
    }),
  );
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
  const members = candidates.filter((member) => member.pod !== undefined || member.isListed);
  const leader = members.find(({ slot }) => slot.serverId === leaderId);
  const servingForeignVoters = leaderId === undefined ? 0 : foreignVoters(membership).length - absent.length;
  const servingVoters = members.filter(({ isVoter, isServing }) => isVoter && isServing).length + servingForeignVoters;
  // A member serves only under a leader with a quorum, even if the operator cannot reach the foreign voters.
  const hasQuorum =
    (leaderId !== undefined && leader === undefined) || servingVoters >= majorityOf(membership.voters.length);
  const silent = members.filter(({ isPodReady, report }) => isPodReady && report === undefined);
  const mayServe =
    members.filter((one) => one.isVoter && (one.report?.serving ?? one.isPodReady)).length +
    foreignVoters(membership).length -
    absent.length;
  // Without a status and without a report, the voters are a guess. Any ready pod may then belong to a quorum.
  const isGuess = membership.version === INITIAL_VERSION && members.every(({ report }) => report === undefined);
  return {
    members,
    // A leader that has just been removed from the configuration leads until it has transferred its leadership.
    membership: {
      ...membership,
      isCurrent: membership.isCurrent && hasQuorum && membership.voters.some((id) => id === leaderId),
    },
    leader,
    leaderId,
    foreignServers: membership.foreignServers ?? [],
    absentForeignVoters: absent,
    servingForeignVoters,
    servingVoters,
    hasQuorum,
    isQuorumUnknown: !hasQuorum && silent.length > 0 && (isGuess || mayServe >= majorityOf(membership.voters.length)),
    isComplete: members.every((member) => !member.isListed || takesClients(member)),
  };
}

/** A member without the fields that depend on the leader. */
export type ObservedMember = Omit<Member, 'isVoter' | 'isListed' | 'isServing' | 'isInSync' | 'lag'>;

function observedMember(
  slot: MemberSlot,
  observed: Observed,
  wasNearlyFull: boolean,
  isOutdated: (pod: Pod) => boolean,
): ObservedMember {
  const pod = observed.pods.find(({ metadata }) => metadata.name === slot.podName);
  const report = observed.reports.get(slot.podName);
  const claim = observed.claims.find(({ metadata }) => metadata.name === slot.claimName);
  const logClaim = observed.claims.find(
    ({ metadata, status }) =>
      metadata.name === logClaimName(slot) && (status?.capacity !== undefined || status?.phase === 'Lost'),
  );
  const creationError = observed.podCreationErrors?.get(slot.podName);
  const ownReport = report !== undefined && isFrom(report, slot, pod) ? report : undefined;
  const hasLivePod = pod !== undefined && pod.metadata.deletionTimestamp === undefined;
  const isSick = hasLivePod && ownReport?.sickness !== undefined;
  const mountError = observed.mountErrors?.get(slot.podName);
  return {
    slot,
    pod,
    hasLivePod,
    isSick,
    isPodReady: pod !== undefined && isPodReady(pod),
    claim,
    logClaim,
    losesVolumeWithPod: holdsTerminatingClaim(pod, claim) || holdsTerminatingClaim(pod, logClaim),
    // A sick member says itself why it is not ready. Its pod could only tell of an earlier crash.
    diagnosis: isSick
      ? undefined
      : diagnosePod(pod, { container: SERVER_CONTAINER, creationError, mountError, now: observed.now }),
    report: ownReport,
    isVolumeNearlyFull: isNearlyFull(report, wasNearlyFull),
    isOutdated: pod !== undefined && isOutdated(pod),
  };
}

/** With a smaller share of free space a volume is nearly full. */
const FREE_SHARE_MIN = 0.15;

/** It counts as nearly full until this share is free: otherwise the condition would change with every snapshot. */
const FREE_SHARE_RECOVERED = 0.2;

function isNearlyFull(report: MemberReport | undefined, wasNearlyFull: boolean): boolean {
  // A member may not answer because its volume is full.
  if (report?.volume === undefined) return wasNearlyFull;
  const { freeBytes, bytes } = report.volume;
  return freeBytes / bytes < (wasNearlyFull ? FREE_SHARE_RECOVERED : FREE_SHARE_MIN);
}

function differs({ metadata }: Pod, wanted: Readonly<Record<string, string>>): boolean {
  return Object.entries(wanted).some(([key, value]) => metadata.annotations?.[key] !== value);
}

/** Whether a pod mounts this ConfigMap. True if none is given. */
export function mounts(spec: Pod['spec'], configMap: string | undefined): boolean {
  return configMap === undefined || (spec?.volumes?.some((volume) => volume.configMap?.name === configMap) ?? false);
}

/**
 * Whether the pod cannot start again because its restore container fails: it restored a snapshot when the ensemble was bootstrapped, and after a
 * restart of its node the container needs the snapshot, its Secret or its volume once more.
 */
function repeatsRestore(pod: Pod): boolean {
  return failedInitContainer(pod)?.name === RESTORE_CONTAINER;
}

/**
 * Whether the pod has to end so that backups and the archiver can use the volume that it has restored from. A new ensemble grows to its
 * size first, so that the restart interrupts no client.
 */
function mustReleaseSource(
  pod: Pod,
  report: MemberReport | undefined,
  cluster: CoordinationCluster,
  stage: Stage,
): boolean {
  if (!mountsRestoreSource(pod)) return false;
  if (stage === 'Recovering') return activeRecovery(cluster)?.survivor !== undefined;
  const voters = report?.configuration.servers.filter(({ role }) => role === 'participant') ?? [];
  return stage === 'Running' && voters.length >= cluster.spec.replicas;
}

/** A pod created after the deletion request only waits for a new claim; an older one keeps the claim until it ends. */
function holdsTerminatingClaim(pod: Pod | undefined, claim: PersistentVolumeClaim | undefined): boolean {
  const { creationTimestamp } = pod?.metadata ?? {};
  const { deletionTimestamp } = claim?.metadata ?? {};
  if (creationTimestamp === undefined || deletionTimestamp === undefined) return false;
  // Its PersistentVolume is gone already.
  if (claim?.status?.phase === 'Lost') return false;
  return Date.parse(creationTimestamp) <= Date.parse(deletionTimestamp);
}

/** Pod addresses are reused: a report with another id, or from another pod, is not this member's. */
function isFrom({ serverId, podUid }: MemberReport, slot: MemberSlot, pod: Pod | undefined): boolean {
  return serverId === slot.serverId && podUid === pod?.metadata.uid;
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
