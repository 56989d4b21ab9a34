import { findCondition } from '../../../api/conditions.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { CoordinationTenant } from '../../../api/coordination-tenant.ts';
import { TENANT_FINALIZER } from '../../resources/tenants.ts';
import { hasFinalizer, isTerminating } from '../shared/objects.ts';
import { isOneOf, stageOf, TAKE_OVER_STAGES } from '../state/stage.ts';
import type { ObservedTenant, TenantFinding } from './model.ts';
import { describeCluster, isNamespaceAllowed } from './permissions.ts';

/** Why the operator must not open a session now. During a restore, a session would close the way back. */
export function whyClosed(cluster: CoordinationCluster): string | undefined {
  if (isTerminating(cluster)) return 'is being deleted';
  if (cluster.spec.paused) return 'is paused';
  if (cluster.spec.hibernated) return 'is hibernated';
  const stage = stageOf(cluster);
  if (stage === 'Recovering') return 'is being restored or recovered';
  if (stage !== 'Running') return 'is not formed yet';
  return findCondition(cluster.status?.conditions, 'Available')?.status === 'True' ? undefined : 'has no quorum';
}

/** Whether to read the ensemble. A namespace that was never allowed causes no request to it. */
export function needsEnsemble(tenant: CoordinationTenant, cluster: CoordinationCluster): boolean {
  const isWanted = isNamespaceAllowed(tenant, cluster) && !isTerminating(tenant);
  // The finalizer comes before the first write, so a tenant without it has nothing in the ensemble.
  return whyClosed(cluster) === undefined && (isWanted || hasFinalizer(tenant, TENANT_FINALIZER));
}

/** Why the ensemble was not read. */
export function accessObstacle(tenant: CoordinationTenant, { cluster, error }: ObservedTenant): TenantFinding {
  const name = describeCluster(tenant);
  if (cluster === undefined) {
    const message =
      error === undefined
        ? `${name} does not exist. Create it, or correct spec.clusterRef in a new CoordinationTenant`
        : `The operator cannot read ${name}: ${error}. One operator must manage both namespaces, with CRDs of its own version`;
    return { reason: 'ClusterNotFound', message };
  }
  if (isOneOf(TAKE_OVER_STAGES, stageOf(cluster))) {
    const message = `${name} shares its ensemble with Apache ZooKeeper, which does not protect tenants. Complete the take-over`;
    return { reason: 'MembersUnsupported', message };
  }
  const why = whyClosed(cluster) ?? `does not answer the operator (${error ?? 'no member is ready'})`;
  return { reason: 'ClusterNotAvailable', message: `${name} ${why}. The operator continues when that has changed` };
}
