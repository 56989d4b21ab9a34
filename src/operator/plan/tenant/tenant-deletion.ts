import type { CoordinationTenant } from '../../../api/coordination-tenant.ts';
import { rootOf, TENANT_FINALIZER, userOf } from '../../resources/tenants.ts';
import { hasFinalizer, isTerminating } from '../shared/objects.ts';
import { accessObstacle } from './ensemble-access.ts';
import type { ObservedTenant, TableWrite, TenantOutcome, TenantPlan } from './model.ts';
import { describeCluster, isNamespaceAllowed, ownEntry } from './permissions.ts';
import { failureFinding, tenantOutcome } from './tenant-status.ts';

/** Keeps the record, which protects the znodes. */
export const END_LOGIN: TableWrite = { do: 'updateTenant', changes: { passwordHashes: [] } };

/** Ends the login of a deleted tenant, deletes its znodes if the manifest says so, and then lets the resource go. */
export function planTenantDeletion(tenant: CoordinationTenant, observed: ObservedTenant): TenantPlan {
  const { cluster, ensemble, error } = observed;
  const released = (message: string): TenantOutcome => ({
    events: [{ type: 'Normal', reason: 'TenantDeleted', message }],
    finalizers: (tenant.metadata.finalizers ?? []).filter((one) => one !== TENANT_FINALIZER),
  });
  if (!hasFinalizer(tenant, TENANT_FINALIZER)) return { steps: [], conclude: () => ({ events: [] }) };
  if (cluster === undefined ? error === undefined : isTerminating(cluster)) {
    const message = `${describeCluster(tenant)} is deleted. The znodes stay on its volumes and in its backups`;
    return { steps: [], conclude: () => released(message) };
  }
  if (cluster === undefined || ensemble === undefined) {
    const { reason, message: cause } = accessObstacle(tenant, observed);
    const message = `The login cannot be ended yet. ${cause}. To delete the resource now and keep the znodes, remove its finalizer`;
    return { steps: [], conclude: () => tenantOutcome(tenant, observed, { reason, message }) };
  }
  if (ownEntry(tenant, ensemble) === undefined) {
    return { steps: [], conclude: () => released('The ensemble has no login and no znodes of this tenant') };
  }
  // A namespace that has lost its permission has no say about the znodes any more.
  const deletes = tenant.spec.deletionPolicy === 'Delete' && isNamespaceAllowed(tenant, cluster);
  const message = `The login has ended, and ${rootOf(tenant)} is ${deletes ? 'deleted' : 'kept for the super user'}`;
  return {
    steps: [],
    write: deletes ? { do: 'deleteTenantWithData' } : END_LOGIN,
    conclude: (failure) => {
      if (failure === undefined) return released(message);
      const finding = failureFinding(tenant, failure);
      const remedy = `. If that lasts, the administrator can run zabctl tenant delete ${userOf(tenant)} --delete-data`;
      return tenantOutcome(tenant, observed, { ...finding, message: `${finding.message}${deletes ? remedy : ''}` });
    },
  };
}
