import type { KubeObject } from '../../../api/objects.ts';
import type { PersistentVolumeClaim } from '../../resources/kubernetes.ts';
import { CLUSTER_FINALIZER, DATA_CLAIM, isMemberClaim, logClaimName, ORPHAN_FINALIZER } from '../../resources/names.ts';
import { activeReplicas } from '../../resources/stateful-set.ts';
import type { PlannedEvent, Step } from '../model/result.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { deleteByUid, hasFinalizer, isTerminating, listNames, removeFinalizer } from '../shared/objects.ts';
import { isOrphaned, isOwnedBy, isVolumeOf } from '../shared/ownership.ts';
import { observedSets, podNames } from '../state/stateful-sets.ts';
import { NOTHING_TO_DO, type DutyResult } from './duty.ts';
import { leaveEnsemble } from './foreign-servers.ts';
import { addClaimsAsOwners } from './retained-objects.ts';
import { deleteVolume } from './retired-claims.ts';

/**
 * Deletes the volumes if the manifest says so, then removes the finalizer; Kubernetes deletes everything else with the resource. The
 * pods go first: the StatefulSet would create new volumes for them. With `--cascade=orphan` nothing is deleted.
 */
export function planDeletion(state: ClusterState): DutyResult {
  const { cluster, observed } = state;
  if (!isTerminating(cluster)) return NOTHING_TO_DO;
  if (!hasFinalizer(cluster, CLUSTER_FINALIZER)) return { releasesResource: true };

  const claims = observed.claims.filter(({ metadata }) => isMemberClaim(cluster, metadata.name));
  const sets = observedSets(observed);
  // Kubernetes removes its own finalizer once all owner references are gone: after that, only the missing owners show that objects were orphaned.
  if (hasFinalizer(cluster, ORPHAN_FINALIZER) || observed.existing.some((object) => isOrphaned(cluster, object))) {
    const message =
      `The cluster was deleted with --cascade=orphan: ${listNames([...sets, ...claims])} and the other objects of the cluster stay, and the members keep running ` +
      'without the operator. A new cluster of the same name adopts these objects';
    return release(state, [], { type: 'Normal', reason: 'MembersOrphaned', message });
  }

  const leaving = leaveEnsemble(state);
  if (leaving !== undefined) return leaving;

  const namesInUse = foreignNames(state);
  const isInUse = ({ metadata }: KubeObject): boolean => namesInUse.has(metadata.name);
  const unwanted = unwantedClaims(state, claims);
  const deletable = unwanted.filter((claim) => !isInUse(claim));
  // Pods have no owner after their StatefulSet was deleted without them, so Kubernetes does not delete them.
  const left = observed.pods.filter((pod) => (pod.metadata.ownerReferences ?? []).length === 0 && !isInUse(pod));
  // `replaceSetsForLog` leaves such pods until it has created the StatefulSets again.
  const mayHaveReplacedSets = state.stage !== 'New' && cluster.spec.storage.transactionLog !== undefined;
  const mustDeletePods = mayHaveReplacedSets && !left.every(isTerminating);
  if (deletable.length === 0 && !mustDeletePods) {
    return release(state, addClaimsAsOwners(state), retention(state, unwanted, claims));
  }
  const andVolumes = deletable.length === 0 ? '' : ', then their volumes';
  const report = { reason: 'Deleting', message: `Deleting the members${andVolumes}` } as const;
  const ownSets = sets.filter((set) => isOwnedBy(cluster, set));
  if (ownSets.length > 0) return { report, steps: ownSets.flatMap((set) => deleteByUid('StatefulSet', set)) };
  if (left.length > 0) return { report, steps: left.flatMap((pod) => deleteByUid('Pod', pod)) };
  const why =
    cluster.spec.storage.whenDeleted === 'Delete'
      ? 'spec.storage.whenDeleted is Delete'
      : 'the ensemble was never formed, so the volume holds no data';
  const message = `Waiting for the volumes to be deleted: ${listNames(deletable)}. Run kubectl describe pvc to see which pod still uses a volume`;
  return { report: { reason: 'Deleting', message }, steps: deletable.flatMap((claim) => deleteVolume(claim, why)) };
}

/** Removes the operator's finalizer after these steps. */
export function release({ cluster }: ClusterState, steps: readonly Step[], announce?: PlannedEvent): DutyResult {
  return { steps: [...steps, removeFinalizer(cluster, CLUSTER_FINALIZER, announce)], releasesResource: true };
}

/**
 * The claims that are deleted with the cluster. Clients are admitted only after the bootstrap, so the volumes of an unfinished one hold
 * nothing that was acknowledged; left behind, they would only block the next cluster of this name.
 */
function unwantedClaims(
  { cluster, stage }: ClusterState,
  claims: readonly PersistentVolumeClaim[],
): readonly PersistentVolumeClaim[] {
  // Without a latch the cluster never took over the volumes of an earlier one.
  if (stage === 'New') return [];
  if (cluster.spec.storage.whenDeleted === 'Delete') return claims;
  return stage === 'Forming' ? claims.filter((claim) => isVolumeOf(cluster, claim)) : [];
}

/**
 * Names of the pods of StatefulSets that belong to something else, and of their volumes: a StatefulSet uses any claim that has the right
 * name, whatever cluster it was created for.
 */
function foreignNames({ cluster, observed, foreignObserverSet }: ClusterState): ReadonlySet<string> {
  const names = new Set<string>();
  for (const set of [observed.statefulSet, observed.observerSet, foreignObserverSet]) {
    if (set === undefined || isOwnedBy(cluster, set)) continue;
    for (const podName of podNames(set, activeReplicas(set)))
      names.add(podName).add(`${DATA_CLAIM}-${podName}`).add(logClaimName({ podName }));
  }
  return names;
}

/** Names the volumes that stay. @param inUse Those that should be deleted, but may belong to something else. */
function retention(
  state: ClusterState,
  inUse: readonly KubeObject[],
  all: readonly KubeObject[],
): PlannedEvent | undefined {
  const isDeletionAskedFor = state.stage !== 'New' && state.cluster.spec.storage.whenDeleted === 'Delete';
  const foreign = isDeletionAskedFor ? (state.observed.foreignClaims ?? []) : [];
  const names = [...inUse.map(({ metadata }) => metadata.name), ...foreign].join(', ');
  const warning = `Retained ${names} instead of deleting them, because these volumes may belong to another workload that uses the same names. Delete them by hand if nothing needs them`;
  if (names !== '') return { type: 'Warning', reason: 'VolumesRetained', message: warning };
  const message = `Retained ${listNames(all)}. A new cluster of the same name and size continues with these volumes`;
  return all.length === 0 ? undefined : { type: 'Normal', reason: 'VolumesRetained', message };
}
