import type { Pod, StatefulSet } from '../../resources/kubernetes.ts';
import { POD_CREATION_RETRY_ANNOTATION } from '../../resources/names.ts';
import { statefulClaims, statefulPod } from '../../resources/stateful-pod.ts';
import type { Observed } from '../model/observed.ts';
import type { Step } from '../model/result.ts';
import { deleteIfUnchanged, isTerminating, patchMetadata } from '../shared/objects.ts';
import { elapsedMs } from '../shared/pod-diagnosis.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { hasPod } from '../state/members.ts';
import { isObservedByKubernetes, observedSet, observedSets, podNames } from '../state/stateful-sets.ts';
import type { DutyResult } from './duty.ts';
import { lacksLogVolume } from './log-volumes.ts';

/** Time between two attempts, in milliseconds. The next reconcile is up to two seconds later, which makes it ten seconds. */
const RETRY_PERIOD_MS = 8_000;

/**
 * Makes Kubernetes create a missing pod soon after the cause is gone, such as a ResourceQuota or an old pod with its name.
 * By itself, the StatefulSet controller waits
 * longer after each failure, for up to 17 minutes; any change of the StatefulSet makes it try again at once. The annotation is one of the
 * StatefulSet and not of its pod template, so it restarts no pod.
 */
export function retryPodCreation({ observed, members, setAside, stage, now }: ClusterState): DutyResult {
  const { podCreationErrors, pods } = observed;
  // The controller has no trouble creating a pod that a kubelet rejects.
  const existing = new Set([
    ...pods.map(({ metadata }) => metadata.name),
    ...[...members, ...setAside].filter(hasPod).map(({ slot }) => slot.podName),
  ]);
  // No Event reports that the name of a pod was taken.
  const hasFailed = (set: StatefulSet, podName: string): boolean =>
    podCreationErrors?.has(podName) === true || (stage === 'Running' && isObservedByKubernetes(set));
  const stuck = observedSets(observed).filter((set) =>
    podNames(set).some((name) => !existing.has(name) && hasFailed(set, name)),
  );
  return { steps: stuck.flatMap((set) => retry(set, now)) };
}

function retry(set: StatefulSet, now: string): readonly Step[] {
  // NaN before the first attempt.
  const sinceLastMs = Math.abs(elapsedMs(set.metadata.annotations?.[POD_CREATION_RETRY_ANNOTATION] ?? '', now));
  const annotations = { [POD_CREATION_RETRY_ANNOTATION]: now };
  return sinceLastMs < RETRY_PERIOD_MS ? [] : patchMetadata(set, { annotations });
}

/**
 * Creates and removes pods while the StatefulSet controller is stuck. After an error at one pod, the controller skips all higher
 * ordinals and all surplus pods (`slowStartBatch` in stateful_set_control.go). So one pod would keep every later voter from
 * returning: a pod that lacks a new log volume, or one on a dead node that an earlier StatefulSet has left.
 */
export function provideSkippedPods({ cluster, observed, members, setAside, currentSizes }: ClusterState): DutyResult {
  const steps = (['participant', 'observer'] as const).flatMap((role) => {
    const set = observedSet(observed, role);
    // A StatefulSet that has grown just as a restore was accepted is about to shrink.
    if (set === undefined || isTerminating(set) || set.spec.replicas > currentSizes[role]) return [];
    const names = podNames(set);
    const podOf = (name: string): Pod | undefined => observed.pods.find(({ metadata }) => metadata.name === name);
    const isObstacle = (name: string): boolean => stopsController(podOf(name), set, observed);
    if (!names.some(isObstacle) || cluster.spec.hibernated) return [];
    const surplus = [...members, ...setAside].filter(
      ({ slot, isListed }) => slot.role === role && !isListed && !names.includes(slot.podName),
    );
    return names
      .flatMap((name) => (isObstacle(name) ? [] : providePod(set, name, podOf(name), observed)))
      .concat(surplus.flatMap(({ pod }) => deleteIfUnchanged('Pod', pod)));
  });
  return { steps };
}

function stopsController(pod: Pod | undefined, set: StatefulSet, { claims, now }: Observed): boolean {
  if (pod === undefined) return false;
  if (set.spec.volumeClaimTemplates.length > 1 && lacksLogVolume(pod)) return true;
  const { name, ownerReferences = [], deletionTimestamp = now } = pod.metadata;
  const isOwn = ownerReferences.some(({ uid }) => uid === set.metadata.uid);
  const lacksClaim =
    pod.status?.phase === 'Pending' &&
    claims.some((claim) => isTerminating(claim) && claim.metadata.name.endsWith(`-${name}`));
  return elapsedMs(deletionTimestamp, now) > 0 && (!isOwn || lacksClaim);
}

function providePod(set: StatefulSet, name: string, pod: Pod | undefined, { claims }: Observed): readonly Step[] {
  if (pod?.status?.phase === 'Failed' || pod?.status?.phase === 'Succeeded') return deleteIfUnchanged('Pod', pod);
  const wanted = statefulClaims(set, name);
  const existing = wanted.map((one) => claims.find(({ metadata }) => metadata.name === one.metadata.name));
  if (existing.some((claim) => claim !== undefined && isTerminating(claim))) return [];
  const steps = wanted
    .filter((_, index) => existing[index] === undefined)
    .map((object): Step => ({ do: 'create', kind: 'PersistentVolumeClaim', object }));
  return pod === undefined ? [...steps, { do: 'create', kind: 'Pod', object: statefulPod(set, name) }] : steps;
}
