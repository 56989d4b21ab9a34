import type { StatefulSet } from '../../resources/kubernetes.ts';
import { POD_CREATION_RETRY_ANNOTATION } from '../../resources/names.ts';
import type { Step } from '../model/step.ts';
import { elapsedMs } from '../shared/pod-diagnosis.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { podNames } from '../state/stateful-sets.ts';
import type { DutyResult } from './duty.ts';

/** Time between two attempts, in milliseconds. The next reconcile is up to two seconds later, which makes it ten seconds. */
const RETRY_PERIOD_MS = 8_000;

/**
 * Makes Kubernetes create a rejected pod soon after the cause is gone, such as a ResourceQuota. By itself, the StatefulSet controller waits
 * longer after each failure, for up to 17 minutes; any change of the StatefulSet makes it try again at once. The annotation is one of the
 * StatefulSet and not of its pod template, so it restarts no pod.
 */
export function retryPodCreation({ observed, now }: ClusterState): DutyResult {
  const { statefulSet, observerSet, podCreationErrors, pods } = observed;
  const existing = new Set(pods.map(({ metadata }) => metadata.name));
  const isRejected = (podName: string): boolean => podCreationErrors?.has(podName) === true && !existing.has(podName);
  const sets = [statefulSet, observerSet].filter((set) => set !== undefined);
  return { steps: sets.filter((set) => podNames(set).some(isRejected)).flatMap((set) => retry(set, now)) };
}

function retry({ metadata }: StatefulSet, now: string): readonly Step[] {
  const { name, uid, annotations = {} } = metadata;
  // NaN before the first attempt.
  const sinceLastMs = Math.abs(elapsedMs(annotations[POD_CREATION_RETRY_ANNOTATION] ?? '', now));
  if (uid === undefined || sinceLastMs < RETRY_PERIOD_MS) return [];
  return [
    { do: 'patchMetadata', kind: 'StatefulSet', name, uid, annotations: { [POD_CREATION_RETRY_ANNOTATION]: now } },
  ];
}
