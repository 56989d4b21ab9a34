import { isMemberClaim, recoveredConfigMapName } from '../../resources/names.ts';
import type { Step } from '../model/result.ts';
import { findObject, inBranch, isTerminating } from '../shared/objects.ts';
import { isOwnedBy } from '../shared/ownership.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { DutyResult } from './duty.ts';

/**
 * Clients trust the CA, and a later restore must not use an epoch that a volume has. So the claims own both objects together with the
 * cluster, and Kubernetes deletes them only with the last owner. This cannot wait until the cluster is deleted: a foreground deletion
 * takes the dependents first.
 */
export function retainWithData(state: ClusterState): DutyResult {
  return { steps: inBranch('retainedObjects', addClaimsAsOwners(state)) };
}

/** No step for an object that all claims own already. */
export function addClaimsAsOwners({ cluster, observed }: ClusterState): readonly Step[] {
  const claims = observed.claims.filter((one) => isMemberClaim(cluster, one.metadata.name) && !isTerminating(one));
  const retained = [
    ['Secret', observed.tls.ca],
    ['ConfigMap', findObject(observed.existing, 'ConfigMap', recoveredConfigMapName(cluster))],
  ] as const;
  return retained.flatMap(([kind, object]): Step[] => {
    if (object === undefined || !isOwnedBy(cluster, object)) return [];
    const present = new Set(object.metadata.ownerReferences?.map(({ uid }) => uid));
    const owners = claims.flatMap(({ metadata: { name, uid = '' } }) =>
      present.has(uid) ? [] : { apiVersion: 'v1', kind: 'PersistentVolumeClaim', name, uid },
    );
    return owners.length === 0 ? [] : [{ do: 'addOwners', kind, name: object.metadata.name, owners }];
  });
}
