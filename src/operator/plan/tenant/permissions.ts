import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { clusterOfTenant, type CoordinationTenant } from '../../../api/coordination-tenant.ts';
import type { DeclaredLimits } from '../../../api/tenancy.ts';
import { doRootsOverlap, TENANT_LIMITS, type TenantLimit, type TenantLimits } from '../../../common/tenants.ts';
import { namespaceOf } from '../../resources/names.ts';
import { rootOf, userOf } from '../../resources/tenants.ts';
import { parseQuantity } from '../shared/quantity.ts';
import type { ObservedEnsemble, TableEntry, TenantFinding } from './model.ts';

/** The cluster of a tenant, for messages. */
export function describeCluster(tenant: CoordinationTenant): string {
  const { namespace, name } = clusterOfTenant(tenant);
  return `CoordinationCluster ${namespace}/${name}`;
}

export function isNamespaceAllowed(tenant: CoordinationTenant, cluster: CoordinationCluster): boolean {
  return namespaceOf(tenant) === namespaceOf(cluster) || listedNamespace(tenant, cluster) !== undefined;
}

function listedNamespace(tenant: CoordinationTenant, { spec }: CoordinationCluster) {
  return spec.tenants?.namespaces?.find(({ name }) => name === namespaceOf(tenant));
}

/** The limits in force, and those of the manifest that exceed the maximum. A lowered maximum thus also binds existing tenants. */
export function grantedLimits(
  tenant: CoordinationTenant,
  cluster: CoordinationCluster,
): { readonly limits: TenantLimits; readonly reduced: readonly TenantLimit[] } {
  const wanted = (name: TenantLimit): number | undefined => amountOf(tenant.spec.limits, name);
  const max = (name: TenantLimit): number => amountOf(listedNamespace(tenant, cluster)?.maxLimits, name) ?? Infinity;
  const granted = TENANT_LIMITS.map((name) => [name, Math.min(wanted(name) ?? Infinity, max(name))] as const);
  return {
    limits: Object.fromEntries(granted.filter(([, limit]) => limit < Infinity)),
    reduced: TENANT_LIMITS.filter((name) => (wanted(name) ?? 0) > max(name)),
  };
}

function amountOf(limits: DeclaredLimits | undefined, name: TenantLimit): number | undefined {
  const limit = limits?.[name];
  return typeof limit === 'string' ? Math.round(parseQuantity(limit)) : limit;
}

/** The record of this very resource. A later one of the same name has another UID, and so does not inherit the znodes. */
export function ownEntry(tenant: CoordinationTenant, ensemble: ObservedEnsemble | undefined): TableEntry | undefined {
  const entry = ensemble?.entry;
  return entry?.owner !== undefined && entry.owner === tenant.metadata.uid ? entry : undefined;
}

/** Why a tenant without a record of its own cannot get its root and its user. */
export function claimObstacle(
  tenant: CoordinationTenant,
  cluster: CoordinationCluster,
  { entry, vacancy }: ObservedEnsemble,
): TenantFinding | undefined {
  const [root, user] = [rootOf(tenant), userOf(tenant)];
  const isPermitted = mayAdopt(tenant, cluster);
  // First, so that a manifest cannot find out which znodes and users exist.
  if (!isPermitted && (tenant.spec.root ?? tenant.spec.user) !== undefined) {
    const message = `spec.root and spec.user need the permission of the ensemble. ${askToAdopt(tenant)}`;
    return { reason: 'AdoptionNotAllowed', message };
  }
  const other = entry ?? vacancy?.table.find((each) => doRootsOverlap(each.root, root));
  if (other !== undefined && other !== entry) {
    return conflict(`The root ${root} overlaps with ${other.root}, the root of tenant ${other.name}`, other);
  }
  if (entry !== undefined && entry.root !== root) {
    return conflict(`The ensemble has a tenant ${user} with another root, ${entry.root}`, entry);
  }
  // A login without an owner was granted with zabctl, and may be in use. That of an earlier resource is about to end.
  if (entry !== undefined && !isPermitted && (entry.owner !== undefined || entry.passwordHashes.length === 0)) {
    const message = `${root} has the znodes of an earlier tenant ${user}. ${askToAdopt(tenant)}, or to delete them with zabctl tenant delete ${user} --delete-data`;
    return { reason: 'DataRetained', message };
  }
  // Otherwise two permitted resources would take the record from each other for ever.
  if (entry !== undefined && entry.passwordHashes.length > 0) {
    const message = `Tenant ${user} of the ensemble still has a login. Delete its CoordinationTenant, or end the login with zabctl tenant delete ${user}`;
    return { reason: 'TenantConflict', message };
  }
  if (vacancy?.rootExists === true && !isPermitted) {
    return { reason: 'AdoptionNotAllowed', message: `${root} exists already. ${askToAdopt(tenant)}` };
  }
  return undefined;
}

function conflict(cause: string, { name }: TableEntry): TenantFinding {
  const remedy = `Create a CoordinationTenant with another name or root, or have the other tenant removed with zabctl tenant delete ${name} --release`;
  return { reason: 'TenantConflict', message: `${cause}. ${remedy}` };
}

function mayAdopt(tenant: CoordinationTenant, { spec }: CoordinationCluster): boolean {
  return (spec.tenants?.adoptions ?? []).some(
    ({ namespace, name, root, user }) =>
      namespace === namespaceOf(tenant) &&
      name === tenant.metadata.name &&
      root === rootOf(tenant) &&
      user === tenant.spec.user,
  );
}

function askToAdopt(tenant: CoordinationTenant): string {
  const { metadata, spec } = tenant;
  const entry = { namespace: namespaceOf(tenant), name: metadata.name, root: rootOf(tenant), user: spec.user };
  return `Ask the administrator of ${describeCluster(tenant)} to add ${JSON.stringify(entry)} to spec.tenants.adoptions`;
}
