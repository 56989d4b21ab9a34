import type { PersistentVolumeClaim } from '../../resources/kubernetes.ts';
import { allMemberSlots, logClaimName, type MemberSlot, type SetSizes } from '../../resources/names.ts';
import type { Observed } from '../model/observed.ts';
import type { Step } from '../model/result.ts';
import { deleteIfUnchanged, inBranch } from '../shared/objects.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isListed } from '../state/membership.ts';
import { isObservedByKubernetes, observedSet } from '../state/stateful-sets.ts';

/**
 * Deletes the volumes of former members if `spec.storage.whenScaled` is Delete: once the configuration no longer lists the member and
 * its pod is gone. Derived anew in each reconcile, so that a crash leaves no volume behind.
 */
export function deleteRetiredClaims(state: ClusterState, sizes: SetSizes): readonly Step[] {
  const { cluster, membership, observed } = state;
  if (cluster.spec.storage.whenScaled !== 'Delete' || cluster.spec.hibernated || !membership.isCurrent) return [];
  const steps = allMemberSlots(cluster).flatMap((slot): readonly Step[] => {
    const isFormer = slot.index >= sizes[slot.role] && !isListed(membership, slot);
    if (!isFormer || !hasNoPod(observed, slot)) return [];
    return observed.claims
      .filter(({ metadata }) => [slot.claimName, logClaimName(slot)].includes(metadata.name))
      .flatMap((claim) =>
        deleteVolume(claim, `spec.storage.whenScaled is Delete, and ${slot.podName} has left the ensemble`),
      );
  });
  return inBranch('retiredClaims', steps);
}

/** Deletes a volume if it is unchanged, with an Event that says why. */
export function deleteVolume(claim: PersistentVolumeClaim, why: string): readonly Step[] {
  const message = `Deleting volume ${claim.metadata.name}: ${why}`;
  return deleteIfUnchanged('PersistentVolumeClaim', claim, { type: 'Normal', reason: 'VolumeDeleted', message });
}

/** The slot has no pod, and its StatefulSet will create none. */
export function hasNoPod(observed: Observed, { role, index, podName }: MemberSlot): boolean {
  const set = observedSet(observed, role);
  if (observed.pods.some(({ metadata }) => metadata.name === podName)) return false;
  if (set === undefined) return true;
  return set.spec.replicas <= index && isObservedByKubernetes(set);
}
