import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { findOriginal } from '../../../common/copied-data.ts';
import { activeRecovery } from '../../resources/backup/recovery-record.ts';
import { mountsRestoreSource, RESTORE_CONTAINER } from '../../resources/backup/restore.ts';
import { configMap } from '../../resources/config-map.ts';
import type { Ensemble } from '../../resources/ensemble.ts';
import { isSameJson } from '../../resources/fingerprint.ts';
import { isPodReady, type PersistentVolumeClaim, type Pod, type StatefulSet } from '../../resources/kubernetes.ts';
import {
  allMemberSlots,
  KUBECTL_RESTART_ANNOTATION,
  logClaimName,
  RESTART_ANNOTATION,
  SERVER_CONTAINER,
  TEMPLATE_HASH_ANNOTATION,
  type MemberRole,
  type MemberSlot,
} from '../../resources/names.ts';
import { templateFingerprint } from '../../resources/pod-template.ts';
import type { MemberReport } from '../model/member-report.ts';
import type { Observed } from '../model/observed.ts';
import { isTerminating } from '../shared/objects.ts';
import {
  diagnosePod,
  rejectionOf,
  failedInitContainer,
  runningSince,
  type Diagnosis,
} from '../shared/pod-diagnosis.ts';
import { explainBriefly } from '../shared/pod-explanation.ts';
import { hostOf } from './foreign-servers.ts';
import type { Stage } from './stage.ts';
import { observedSet, podNames } from './stateful-sets.ts';

/** What is known of a member without its ensemble: from its pod, its claims and its own report. */
export interface ObservedMember {
  readonly slot: MemberSlot;
  readonly pod?: Pod | undefined;
  /** The pod exists and is not terminating. */
  readonly hasLivePod: boolean;
  /** Kubernetes counts its pod as ready. */
  readonly isPodReady: boolean;
  readonly report?: MemberReport | undefined;
  /** Its pod is ready, so it may serve clients, but it does not answer the operator. */
  readonly isSilent: boolean;
  /** It sheds its clients, and returns by itself. It may still replicate, and its pod counts as ready until the probe has failed. */
  readonly isSick: boolean;
  readonly claim?: PersistentVolumeClaim | undefined;
  /** That claim, and the claim of its transaction log once that has a volume of its own. */
  readonly claims: readonly PersistentVolumeClaim[];
  /** A claim of it is terminating, and only this pod still holds it: volume and data are deleted with the pod. */
  readonly losesVolumeWithPod: boolean;
  /** Why its volume is gone for good, as a clause. */
  readonly volumeLoss: string | undefined;
  /** The same, or why its files are of no use; undefined if it may still start with its volume. */
  readonly dataLoss: string | undefined;
  /** If its data is a copy from another ensemble: the host of a member of that ensemble. */
  readonly original: string | undefined;
  /** Little space is left on its volume. */
  readonly isVolumeNearlyFull: boolean;
  /** Why it will not become ready without help; undefined if it is ready or may just need time. */
  readonly diagnosis?: Diagnosis | undefined;
  /** Why a kubelet has failed its pod. The StatefulSet creates the next one at once, so the pod may be new or missing meanwhile. */
  readonly podRejection: string | undefined;
  /** No node runs the pod with its volumes, which may last for good. */
  readonly lacksNode: boolean;
  /** Undefined if its node has no zone, or if the operator may not read nodes. */
  readonly zone: string | undefined;
  /** Its pod differs from what the manifest asks for, or a restart was requested since the pod was created. */
  readonly isOutdated: boolean;
}

/** Every possible member. The sizes of `ensemble` are those of a bootstrap that is under way. */
export function observeMembers(ensemble: Ensemble, stage: Stage, observed: Observed): ObservedMember[] {
  const { cluster } = ensemble;
  const slots = allMemberSlots(cluster);
  const ownHosts = slots.map(({ serverId: id, host }) => ({ id, host }));
  return slots.map((slot) => {
    const { podName, claimName, serverId } = slot;
    const pod = observed.pods.find(({ metadata }) => metadata.name === podName);
    const answer = observed.reports.get(podName);
    // Pod addresses are reused: a report with another id, or from another pod, is not this member's.
    const report = answer?.serverId === serverId && answer.podUid === pod?.metadata.uid ? answer : undefined;
    const claim = observed.claims.find(({ metadata }) => metadata.name === claimName);
    const logClaim = observed.claims.find(
      ({ metadata, status }) =>
        metadata.name === logClaimName(slot) && (status?.capacity !== undefined || status?.phase === 'Lost'),
    );
    const claims = [claim, logClaim].filter((one) => one !== undefined);
    const hasLivePod = pod !== undefined && !isTerminating(pod);
    const isSick = hasLivePod && report?.sickness !== undefined;
    const [creationError, mountError] = [observed.podCreationErrors?.get(podName), observed.mountErrors?.get(podName)];
    const recorded = cluster.status?.members?.find(({ name }) => name === podName);
    const set = observedSet(observed, slot.role);
    const lastRejection = set !== undefined && podNames(set).includes(podName) ? recorded?.podRejection : undefined;
    // A sick member says itself why it is not ready. Its pod could only tell of an earlier crash.
    const diagnosis = isSick
      ? undefined
      : diagnosePod(pod, { container: SERVER_CONTAINER, creationError, mountError, lastRejection, now: observed.now });
    const storedHosts = report?.configuration.servers.map((server) => ({ id: server.id, host: hostOf(server) }));
    const member = {
      slot,
      pod,
      hasLivePod,
      isPodReady: pod !== undefined && isPodReady(pod),
      report,
      isSilent: pod !== undefined && isPodReady(pod) && report === undefined,
      isSick,
      claim,
      claims,
      losesVolumeWithPod: claims.some((one) => holdsTerminatingClaim(pod, one)),
      original: storedHosts && findOriginal(storedHosts, ownHosts),
      isVolumeNearlyFull: isNearlyFull(answer, recorded?.volumeNearlyFull === true),
      diagnosis,
      podRejection: rejectionOf(diagnosis),
      lacksNode:
        diagnosis?.problem === 'Unschedulable' ||
        diagnosis?.problem === 'MountFailed' ||
        diagnosis?.obstacle === 'SchedulingGate',
      zone: observed.topology?.places.get(podName)?.zone,
      isOutdated: pod !== undefined && isOutdated(pod, slot, ensemble, stage, observed),
    };
    const loss = volumeLoss(member, observed);
    const isCorrupt = diagnosis?.problem === 'DataCorrupt' && (report ?? runningSince(pod)) === undefined;
    return Object.assign(member, {
      volumeLoss: loss,
      dataLoss: loss ?? (isCorrupt ? explainBriefly(diagnosis) : undefined),
    });
  });
}

function isOutdated(pod: Pod, slot: MemberSlot, ensemble: Ensemble, stage: Stage, observed: Observed): boolean {
  const wanted = wantedAnnotations(ensemble, slot.role, observedSet(observed, slot.role));
  if (Object.entries(wanted).some(([key, value]) => pod.metadata.annotations?.[key] !== value)) return true;
  if (needsSchedulingAgain(slot, observed)) return true;
  // The members of a new ensemble need the same zoo.cfg: their addresses are recorded nowhere else yet.
  if (stage === 'Forming') return !mounts(pod.spec, configMap(ensemble).metadata.name);
  // After a restart of its node, a pod that once restored a snapshot would need that snapshot, its Secret or its volume again.
  if (stage === 'Running' && failedInitContainer(pod)?.name === RESTORE_CONTAINER) return true;
  return mustReleaseSource(pod, observed.reports.get(slot.podName), ensemble.cluster, stage);
}

/**
 * A claim was replaced while the scheduler gave the pod its node. The new claim gets a volume only when a pod is scheduled with it, so the
 * kubelet would wait for ever.
 */
function needsSchedulingAgain(slot: MemberSlot, { claims, mountErrors }: Observed): boolean {
  if (mountErrors?.has(slot.podName) !== true) return false;
  const own = claims.filter(({ metadata: { name } }) => name === slot.claimName || name === logClaimName(slot));
  return own.some(({ status }) => status?.phase === 'Pending');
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

function volumeLoss(member: Omit<ObservedMember, 'volumeLoss' | 'dataLoss'>, observed: Observed): string | undefined {
  const { slot, claim, pod, report } = member;
  // The member serves: whatever keeps the operator from reaching it says nothing about its data.
  if (report !== undefined || member.isPodReady) return undefined;
  for (const { metadata, status } of member.claims) {
    const { name, deletionTimestamp } = metadata;
    if (status?.phase === 'Lost') return `the PersistentVolume of ${name} is gone`;
    if (member.losesVolumeWithPod && deletionTimestamp !== undefined)
      return `its volume ${name} is marked for deletion`;
    if (observed.claimsOnLostNodes.has(name)) return `its volume ${name} is on a node that no longer exists`;
  }
  // Kubernetes creates no second claim for an existing pod.
  const isClaimGone = claim === undefined && observed.foreignClaims?.has(slot.claimName) !== true;
  const isWaiting = isClaimGone && member.hasLivePod && pod?.status?.phase === 'Pending';
  return isWaiting ? `its volume ${slot.claimName} is gone` : undefined;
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

/** Whether a pod mounts the ConfigMap with this name. */
export function mounts(spec: Pod['spec'], name: string): boolean {
  return spec?.volumes?.some((volume) => volume.configMap?.name === name) ?? false;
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
function holdsTerminatingClaim(pod: Pod | undefined, claim: PersistentVolumeClaim): boolean {
  const { creationTimestamp } = pod?.metadata ?? {};
  const { deletionTimestamp } = claim.metadata;
  if (creationTimestamp === undefined || deletionTimestamp === undefined) return false;
  // Its PersistentVolume is gone already.
  if (claim.status?.phase === 'Lost') return false;
  return Date.parse(creationTimestamp) <= Date.parse(deletionTimestamp);
}

/** The image of the server. */
export function imageOf(pod: Pick<Pod, 'spec'> | undefined): string | undefined {
  return pod?.spec?.containers?.find(({ name }) => name === SERVER_CONTAINER)?.image;
}

/** Whether two pods ask the same of a node. */
export function hasSameDemands(...pods: readonly [Pod | undefined, Pod | undefined]): boolean {
  const [one, other] = pods.map((pod) => {
    const { containers = [], nodeSelector, affinity, tolerations } = pod?.spec ?? {};
    return [containers.map(({ resources }) => resources), nodeSelector, affinity, tolerations];
  });
  return isSameJson(one, other);
}
