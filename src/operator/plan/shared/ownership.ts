import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { KubeObject, OwnerReference } from '../../../api/objects.ts';
import type { Kind, PersistentVolumeClaim } from '../../resources/kubernetes.ts';
import { CLUSTER_UID_LABEL, isMemberClaim, objectLabels } from '../../resources/names.ts';
import type { Step } from '../model/step.ts';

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
export function setOwners({ kind, metadata }: KubeObject, ownerReferences: readonly OwnerReference[]): readonly Step[] {
  const { name, uid, resourceVersion } = metadata;
  return uid === undefined
    ? []
    : [{ do: 'patchMetadata', kind: kind as Kind, name, uid, resourceVersion, ownerReferences }];
}

/** Whether the volume was created for this very cluster, and neither for an earlier one of its name nor by hand. */
export function isVolumeOf({ metadata: { uid } }: CoordinationCluster, { metadata }: PersistentVolumeClaim): boolean {
  return metadata.labels?.[CLUSTER_UID_LABEL] === uid;
}
