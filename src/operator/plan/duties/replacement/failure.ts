import { findCondition } from '../../../../api/conditions.ts';
import type { Replacement } from '../../../../api/replacement.ts';
import type { Pod } from '../../../resources/kubernetes.ts';
import { replaceAnnotation } from '../../../resources/names.ts';
import { elapsedMs, isHeldByFinalizer, runningSince, unchangedMs } from '../../shared/pod-diagnosis.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import type { Member } from '../../state/members.ts';
import { hasSameDemands, imageOf } from '../../state/observed-member.ts';
import { mixedTimelines } from '../mixed-timelines.ts';
import { rivalOf } from '../rival-pods.ts';

type Cause = Replacement['cause'];

/** Why a member is replaced, as a clause. */
export const CAUSES: Readonly<Record<Cause, string>> = {
  Unresponsive: 'its node or its process does not answer the leader',
  Unschedulable: 'no node can run its pod with its volume',
  Slow: 'it replies late',
  DataDiffers: 'its data differed from those of the others, and it does not serve',
  VolumeHangs: 'its volume hangs',
  MountFailed: 'its volume cannot be mounted',
  Requested: 'the replacement was requested with kubectl zab replace',
};

/** A fault that a member with another node and volume would not have. */
export interface Failure {
  readonly cause: Cause;
  readonly lastedMs: number;
}

/**
 * The failure of a member. Kubernetes must count its pod as not ready, so a member that only the operator cannot reach has none.
 * Neither has one whose fault comes from the manifest, such as a wrong image or too little memory, or one that is rebuilt in its place,
 * or one whose node the operator is freeing, or one whose ended pod only waits for a finalizer.
 */
export function failureOf(member: Member, state: ClusterState): Failure | undefined {
  const { pod, isPodReady, diagnosis } = member;
  if (pod === undefined || isPodReady || isHeldByFinalizer(pod) || rivalOf(member, state) !== undefined)
    return undefined;
  if (diagnosis?.problem !== 'PodStuckTerminating' && member.dataLoss !== undefined) return undefined;
  const cause = causeOf(member, pod, state);
  if (cause === undefined || mayBeTemplatesFault(cause, member, state)) return undefined;
  return { cause, lastedMs: Math.min(failingMs(pod, state.now), clusterUnreadyMs(state)) };
}

/** Whether a person has asked to replace the member with the volume that it has now. A new volume therefore ends the request. */
export function isRequested({ slot, claim }: Member, { cluster }: ClusterState): boolean {
  const uid = cluster.metadata.annotations?.[replaceAnnotation(slot.podName)];
  return uid !== undefined && uid === claim?.metadata.uid;
}

/** A stand-in would get the same template. So that is suspect until another member serves with it, unless the node or the data is the evident cause. */
function mayBeTemplatesFault(cause: Cause, member: Member, state: ClusterState): boolean {
  const { members, observed } = state;
  const { slot, pod, hasLivePod, isOutdated } = member;
  const serving = members.filter(({ isInSync }) => isInSync);
  if (cause === 'Unschedulable') {
    const hasLostNode = observed.nodesOfVolumes?.get(slot.podName)?.length === 0;
    // A pod that is stuck on a dead node says nothing about its image.
    const tried = members.filter(
      (other) =>
        other.diagnosis?.problem !== 'PodStuckTerminating' &&
        other.pod?.spec?.nodeName !== undefined &&
        imageOf(other.pod) === imageOf(pod),
    );
    const isImageSuspect = tried.length > 0 && !tried.some(({ isInSync }) => isInSync);
    // A VerticalPodAutoscaler gives the pods of one template different requests.
    const isAlike = (other: Member): boolean => (!isOutdated && !other.isOutdated) || hasSameDemands(other.pod, pod);
    return !hasLostNode && (isImageSuspect || !serving.some(isAlike));
  }
  const isUnproven = hasLivePod && !isOutdated && serving.every((other) => other.isOutdated);
  return isUnproven && (cause === 'Unresponsive' || cause === 'Slow') && mixedTimelines(state) === undefined;
}

function causeOf(member: Member, pod: Pod, { leader, observed }: ClusterState): Cause | undefined {
  const { slot, report, diagnosis, claims } = member;
  // Before the sickness, because this cause keeps the volume: the quorum that outvoted the member may have been wrong.
  if (report?.divergence !== undefined && !report.serving) return 'DataDiffers';
  if (report?.sickness !== undefined) return report.sickness.cause === 'slowDisk' ? 'VolumeHangs' : 'Slow';
  // It replicates: it is synchronizing, or only its kubelet is cut off.
  if (report?.serving === true || leader?.report?.learners?.some(({ id }) => id === slot.serverId)) return undefined;
  // A lost node leaves the last status of the pod, in which an earlier crash would pass for the reason.
  if (runningSince(pod) !== undefined) return 'Unresponsive';
  const problem = diagnosis?.problem;
  if (problem === undefined) return pod.status?.phase === 'Running' ? 'Unresponsive' : undefined;
  if (problem === 'NotReady' || problem === 'PodStuckTerminating') return 'Unresponsive';
  if (problem === 'MountFailed')
    return concernsClaim(observed.mountErrors?.get(slot.podName), member) ? problem : undefined;
  // Without a volume that ties it to a node, a stand-in would find no node either.
  return problem === 'Unschedulable' && claims.some(({ status }) => status?.capacity !== undefined)
    ? problem
    : undefined;
}

/** A missing Secret or ConfigMap fails a mount too. For a claim, the kubelet names its PersistentVolume. */
function concernsClaim(mountError: string | undefined, { claims }: Member): boolean {
  if (mountError === undefined) return false;
  const volumes = claims.flatMap(({ spec }) => spec.volumeName ?? []);
  return mountError.startsWith('FailedAttachVolume') || volumes.some((name) => mountError.includes(`"${name}"`));
}

/** All times are those of Kubernetes, so the count survives a restart of the operator. */
function failingMs(pod: Pod, now: string): number {
  const { deletionTimestamp } = pod.metadata;
  const wasReady = pod.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') === true;
  if (wasReady && deletionTimestamp !== undefined) return elapsedMs(deletionTimestamp, now);
  // A pod that has long waited for a Secret is no failure in the seconds between its mounts and its start.
  const mounted = pod.status?.conditions?.find(
    ({ type, status }) => type === 'PodReadyToStartContainers' && status === 'True',
  );
  // A container that keeps crashing runs now and then, but never for long.
  const startedAt = runningSince(pod) ?? mounted?.lastTransitionTime;
  return Math.min(unchangedMs(pod, now), startedAt === undefined ? Infinity : elapsedMs(startedAt, now));
}

/** No member has been absent for longer than the cluster has not been ready. Unlike the times in a pod, this one is not from a node's clock. */
function clusterUnreadyMs({ cluster, now }: ClusterState): number {
  const ready = findCondition(cluster.status?.conditions, 'Ready');
  return ready === undefined || ready.status === 'True' ? 0 : elapsedMs(ready.lastTransitionTime, now);
}
