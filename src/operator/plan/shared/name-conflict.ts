import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { KubeObject } from '../../../api/objects.ts';
import type { Report } from '../model/report.ts';
import { isOfEarlierCluster, isOwnedBy } from './ownership.ts';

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
