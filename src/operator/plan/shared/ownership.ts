import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { KubeObject, OwnerReference } from '../../../api/objects.ts';
import type { PersistentVolumeClaim } from '../../resources/kubernetes.ts';
import { CLUSTER_UID_LABEL, isMemberClaim, objectLabels } from '../../resources/names.ts';
import type { Report, Step } from '../model/result.ts';
import { patchMetadata } from './objects.ts';

/** Whether the object names this very cluster as an owner. */
export function isOwnedBy(cluster: CoordinationCluster, { metadata }: KubeObject): boolean {
  return (metadata.ownerReferences ?? []).some(({ uid }) => uid === cluster.metadata.uid);
}

/** Whether the object belongs to an earlier cluster of this name, so that Kubernetes is about to delete it. */
export function isOfEarlierCluster(cluster: CoordinationCluster, { metadata }: KubeObject): boolean {
  return (metadata.ownerReferences ?? []).some(
    ({ kind, name }) => kind === cluster.kind && name === cluster.metadata.name,
  );
}

/** Whether the object was created by the operator and has lost its owner, as after `kubectl delete --cascade=orphan`. */
export function isOrphaned(cluster: CoordinationCluster, object: KubeObject): boolean {
  return isLeftBehind(cluster, object) && (object.metadata.ownerReferences ?? []).length === 0;
}

/** Whether the operator has created the object for a cluster of this name, and nothing owns it but the volumes of that cluster. */
export function isLeftBehind(cluster: CoordinationCluster, { metadata }: KubeObject): boolean {
  const { labels, ownerReferences: owners = [] } = metadata;
  return (
    Object.entries(objectLabels(cluster)).every(([key, value]) => labels?.[key] === value) &&
    owners.every(({ kind, name }) => kind === 'PersistentVolumeClaim' && isMemberClaim(cluster, name))
  );
}

/** Replaces the owners of an object, if it is unchanged since it was observed. */
export function setOwners(object: KubeObject, ownerReferences: readonly OwnerReference[]): readonly Step[] {
  return patchMetadata(object, { resourceVersion: object.metadata.resourceVersion, ownerReferences });
}

/** Whether the volume was created for this very cluster, and neither for an earlier one of its name nor by hand. */
export function isVolumeOf({ metadata: { uid } }: CoordinationCluster, { metadata }: PersistentVolumeClaim): boolean {
  return metadata.labels?.[CLUSTER_UID_LABEL] === uid;
}

/**
 * Why the cluster cannot use names that it needs: objects of something else have them, and must not be overwritten. Undefined if all
 * of these objects are its own.
 */
export function nameConflict(cluster: CoordinationCluster, existing: readonly KubeObject[]): Report | undefined {
  const foreign = existing.filter((object) => !isOwnedBy(cluster, object));
  if (foreign.length === 0) return undefined;
  if (foreign.every((object) => isOfEarlierCluster(cluster, object))) {
    const names = foreign.map(({ kind, metadata }) => `${kind} ${metadata.name}`).join(', ');
    const message = `Waiting for Kubernetes to delete the objects of an earlier cluster of this name: ${names}`;
    return { reason: 'WaitingForEarlierCluster', message };
  }
  const names = foreign.map(describeWithOwner).join(', ');
  // What has an owner is in use there.
  const remedy = foreign.some((object) => ownerOf(object) !== undefined)
    ? 'Create this cluster again under another name'
    : 'Delete that object if nothing needs it, or create this cluster again under another name';
  const message = `${names} already exists and does not belong to this cluster. ${remedy}`;
  return { reason: 'NameConflict', message };
}

/** An object with what it belongs to: `StatefulSet zoo-observer (of CoordinationCluster zoo-observer)`. */
export function describeWithOwner(object: KubeObject): string {
  const owner = ownerOf(object);
  const name = `${object.kind} ${object.metadata.name}`;
  return owner === undefined ? name : `${name} (of ${owner.kind} ${owner.name})`;
}

function ownerOf({ metadata: { ownerReferences = [] } }: KubeObject) {
  return ownerReferences.find(({ controller }) => controller === true) ?? ownerReferences[0];
}
