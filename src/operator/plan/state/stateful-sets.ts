import type { StatefulSet } from '../../resources/kubernetes.ts';
import type { MemberRole } from '../../resources/names.ts';
import type { SourceSet } from '../../resources/take-over/source-objects.ts';
import type { Observed } from '../model/observed.ts';

/** The StatefulSet that creates the pods of this role, as observed. */
export function observedSet(observed: Observed, role: MemberRole): StatefulSet | undefined {
  return role === 'participant' ? observed.statefulSet : observed.observerSet;
}

/** The StatefulSets that exist, that of the voters first. */
export function observedSets({ statefulSet, observerSet }: Observed): StatefulSet[] {
  return [statefulSet, observerSet].filter((set) => set !== undefined);
}

/** Whether Kubernetes acts on the StatefulSet as it is now, and not on an earlier generation. */
export function isObservedByKubernetes({ metadata, status }: StatefulSet | SourceSet): boolean {
  return (status?.observedGeneration ?? 0) >= (metadata.generation ?? 0);
}

/** The names of the pods that the StatefulSet creates. */
export function podNames({ metadata, spec }: StatefulSet | SourceSet, replicas = spec.replicas): string[] {
  const first = spec.ordinals?.start ?? 0;
  return Array.from({ length: replicas }, (_, index) => `${metadata.name}-${first + index}`);
}
