import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { CoordinationTenant } from '../../../api/coordination-tenant.ts';
import { hasLogin, type TenantGrant } from '../../../common/tenants.ts';
import { namespaceOf } from '../../resources/names.ts';
import { rootOf } from '../../resources/tenants.ts';
import type { TableEntry } from './model.ts';

// A rebuild gives every resource a new UID, so only the names connect a manifest with its znodes. A name is no proof,
// because another team can take it. So it counts only for a tenant that ended together with its cluster, and only
// while that cluster is being rebuilt.

/** A cluster that outlives a tenant by this time makes the deletion final. Namespaces are deleted in any order. */
const DELETION_FINAL_MS = 10 * 60_000;

/** How long a rebuilt cluster waits for the manifests of its tenants. */
const REBUILD_MS = 24 * 3_600_000;

export function grantOf(tenant: CoordinationTenant, cluster: CoordinationCluster): TenantGrant {
  return { tenant: fullName(tenant), cluster: fullName(cluster), clusterUid: cluster.metadata.uid ?? '' };
}

/** Whether a resource gets the record of its predecessor without an entry in `spec.tenants.adoptions`. */
export function inherits(
  tenant: CoordinationTenant,
  cluster: CoordinationCluster,
  { grant, root }: TableEntry,
  now: string,
): boolean {
  return grant?.tenant === fullName(tenant) && root === rootOf(tenant) && isRebuilding(cluster, grant, now);
}

/**
 * What to remove from the records whose CoordinationTenant is gone or belongs to another cluster: the login at once,
 * and the grant when no rebuild can need it any more.
 *
 * @param uids Of the CoordinationTenants of this cluster, read after the table.
 */
export function planOrphans<Entry extends TableEntry>(
  table: readonly Entry[],
  uids: ReadonlySet<string>,
  cluster: CoordinationCluster,
  now: string,
) {
  return table.flatMap((entry) => {
    if (entry.owner === undefined || uids.has(entry.owner)) return [];
    const grant = keepsGrant(entry, cluster, now) ? entry.grant : undefined;
    return hasLogin(entry) || grant !== entry.grant ? [{ entry, changes: { passwordHashes: [], grant } }] : [];
  });
}

function keepsGrant(entry: TableEntry, cluster: CoordinationCluster, now: string): boolean {
  const { grant, passwordHashes, changedAtMs } = entry;
  if (grant === undefined) return false;
  if (grant.clusterUid !== cluster.metadata.uid) return isRebuilding(cluster, grant, now);
  // A login that is still there ends now, after its finalizer was removed by hand.
  return passwordHashes.length > 0 || Date.parse(now) - changedAtMs < DELETION_FINAL_MS;
}

function isRebuilding(cluster: CoordinationCluster, grant: TenantGrant, now: string): boolean {
  const { bootstrap, membership } = cluster.status ?? {};
  if (grant.cluster !== fullName(cluster) || grant.clusterUid === cluster.metadata.uid) return false;
  // The same names can exist at the API server of the other servers.
  if ((membership?.foreignServers ?? []).length > 0) return false;
  if (bootstrap?.origin !== 'Restored' && bootstrap?.origin !== 'ExistingVolumes') return false;
  return Date.parse(now) - Date.parse(bootstrap.completedAt ?? bootstrap.startedAt) < REBUILD_MS;
}

function fullName(resource: CoordinationTenant | CoordinationCluster): string {
  return `${namespaceOf(resource)}/${resource.metadata.name}`;
}
