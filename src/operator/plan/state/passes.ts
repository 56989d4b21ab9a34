import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { isPodReady, type Pod, type PodTemplate } from '../../resources/kubernetes.ts';
import { allMemberSlots } from '../../resources/names.ts';
import type { Observed } from '../model/observed.ts';
import { isListed } from './membership.ts';
import { isObservedByKubernetes, observedSets } from './stateful-sets.ts';

/** A setting that changes in several rolling restarts, because members work together only in the same or in adjacent modes. */
export interface Passes<Mode> {
  /** All modes, in the order that ends with the target. */
  readonly path: readonly Mode[];
  readonly modeOf: (pod: Pod | PodTemplate) => Mode;
  /** Whether the next pass may begin, as far as this pod is concerned. @param current The mode of all pods. */
  readonly isSettled: (pod: Pod, current: Mode) => boolean;
}

/**
 * The mode for new pods: towards the target, but at most one step from every pod that exists or may be created now. The rollout then
 * restarts the members. Nothing is recorded, so the target may change at any time. Undefined if no member is meant to run.
 */
export function nextMode<Mode>(
  { path, modeOf, isSettled }: Passes<Mode>,
  cluster: CoordinationCluster,
  observed: Observed,
): Mode | undefined {
  const pods = podsInPasses(cluster, observed);
  const sets = observedSets(observed);
  const activeSets = sets.filter((set) => set.spec.replicas > 0 || !isObservedByKubernetes(set));
  const present = new Set([...pods, ...activeSets.map(({ spec }) => spec.template)].map(modeOf));
  const [current, next = current] = path.slice(path.findIndex((mode) => present.has(mode)));
  if (present.size === 0 || current === undefined) return undefined;
  if (present.size > 1) return next;
  const hasAllPods = observed.pods.length >= sets.reduce((sum, { spec }) => sum + spec.replicas, 0);
  const isPassOver = hasAllPods && pods.every((pod) => isSettled(pod, current)) && sets.every(isObservedByKubernetes);
  return isPassOver ? next : current;
}

/** A pass does not wait for a pod that is neither listed nor ready, which may last for good. The pod is replaced when it returns. */
export function podsInPasses(cluster: CoordinationCluster, { pods }: Observed): readonly Pod[] {
  const { membership } = cluster.status ?? {};
  const unlisted =
    membership === undefined ? [] : allMemberSlots(cluster).filter((slot) => !isListed(membership, slot));
  return pods.filter((pod) => isPodReady(pod) || !unlisted.some(({ podName }) => podName === pod.metadata.name));
}
