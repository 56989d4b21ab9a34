import type { Condition } from '../../../api/common-schemas.ts';
import { nextConditions, type ConditionValue } from '../../../api/conditions.ts';
import type { CoordinationTenant, CoordinationTenantStatus } from '../../../api/coordination-tenant.ts';
import type { TenantCondition, TenantReason } from '../../../api/tenant-reasons.ts';
import type { TenantUsage } from '../../../common/tenants.ts';
import { bindingSecretName } from '../../resources/tenants.ts';
import type { PlannedEvent } from '../model/result.ts';
import type { ObservedTenant, TenantFinding, TenantOutcome, WriteFailure } from './model.ts';
import { describeCluster, grantedLimits, isNamespaceAllowed, ownEntry } from './permissions.ts';

/** When to reconcile again, in milliseconds. No watch reports the table, the usage or the Secret. */
const REQUEUE_MS: Readonly<Partial<Record<TenantReason, number>>> = {
  Provisioning: 1_000,
  ClusterNotAvailable: 5_000,
  AsExpected: 60_000,
};
const BLOCKED_REQUEUE_MS = 15_000;

const NEAR_LIMIT_SHARE = 0.9;
const RECREATION_SHOWN_MS = 24 * 3_600_000;
const USAGES = ['znodes', 'bytes', 'connections', 'watches'] as const;
const EXPECTED: ReadonlySet<string> = new Set<TenantReason>(['AsExpected', 'Provisioning']);

export function tenantCondition({ status }: CoordinationTenant, type: TenantCondition): Condition | undefined {
  return status?.conditions?.find((condition) => condition.type === type);
}

/** @param isRootRecreated The plan is about to create an empty root for a tenant that has had one. */
export function tenantOutcome(
  tenant: CoordinationTenant,
  observed: ObservedTenant,
  ready: TenantFinding,
  isRootRecreated = false,
): TenantOutcome {
  const { now, ensemble } = observed;
  const { message: _, usage: lastUsage, ...recorded } = tenant.status ?? {};
  const entry = ownEntry(tenant, ensemble);
  const usage = entry && (highestUsage(observed) ?? lastUsage);
  const values: Record<TenantCondition, ConditionValue> = {
    Ready: { ...ready, status: ready.reason === 'AsExpected' ? 'True' : 'False' },
    RootPreserved: rootPreserved(tenant, now, isRootRecreated),
    LimitsGranted: limitsGranted(tenant, observed) ?? unknown(ready),
    WithinLimits: usage === undefined ? unknown(ready) : withinLimits(usage, entry?.limits),
  };
  const observedGeneration = tenant.metadata.generation ?? 0;
  const conditions = nextConditions(tenant.status?.conditions ?? [], values, observedGeneration, now);
  const problem = conditions.find(({ status }) => status === 'False');
  const status: CoordinationTenantStatus = {
    ...recorded,
    observedGeneration,
    ...(problem && { message: problem.message }),
    ...(entry && { root: entry.root, user: entry.name, limits: entry.limits }),
    ...(usage && { usage }),
    ...(ready.reason === 'AsExpected' && { binding: { name: bindingSecretName(tenant) } }),
    conditions,
  };
  const events = conditions.flatMap((condition) => changeEvents(tenant, condition));
  return { status, events, requeueAfterMs: REQUEUE_MS[ready.reason] ?? BLOCKED_REQUEUE_MS };
}

function changeEvents(tenant: CoordinationTenant, { type, status, reason, message }: Condition): PlannedEvent[] {
  const before = tenant.status?.conditions?.find((condition) => condition.type === type);
  if (before?.reason === reason || (type !== 'Ready' && status !== 'False')) return [];
  return [{ type: EXPECTED.has(reason) ? 'Normal' : 'Warning', reason: reason as TenantReason, message }];
}

function unknown({ reason }: TenantFinding): ConditionValue {
  return { status: 'Unknown', reason, message: 'See the condition Ready' };
}

function healthy(message: string): ConditionValue {
  return { status: 'True', reason: 'AsExpected', message };
}

function unhealthy(reason: TenantReason, message: string): ConditionValue {
  return { status: 'False', reason, message };
}

function rootPreserved(tenant: CoordinationTenant, now: string, isRootRecreated: boolean): ConditionValue {
  const before = tenantCondition(tenant, 'RootPreserved');
  const isRecent =
    before?.status === 'False' && Date.parse(now) - Date.parse(before.lastTransitionTime) < RECREATION_SHOWN_MS;
  if (!isRootRecreated && !isRecent) return healthy('The root was not created again in the last 24 hours');
  return unhealthy(
    'RootRecreated',
    `${describeCluster(tenant)} no longer had this tenant, as after a restore to an earlier time, so the tenant has an empty root. ` +
      'If the application needs its znodes, ask the administrator of the ensemble to restore a later state',
  );
}

function limitsGranted(tenant: CoordinationTenant, { cluster }: ObservedTenant): ConditionValue | undefined {
  if (cluster === undefined || !isNamespaceAllowed(tenant, cluster)) return undefined;
  const { limits, reduced } = grantedLimits(tenant, cluster);
  if (reduced.length === 0) return healthy('No limit exceeds the maximum of the namespace');
  const maxima = reduced.map((name) => `${name} ${limits[name]}`).join(', ');
  return unhealthy(
    'LimitsAboveMaximum',
    `spec.limits exceeds the maximum of this namespace, which applies instead: ${maxima}. Lower the limits, or ask the administrator of ${describeCluster(tenant)} to raise maxLimits`,
  );
}

function withinLimits(usage: TenantUsage, limits: CoordinationTenantStatus['limits'] = {}): ConditionValue {
  const near = USAGES.filter((name) => usage[name] >= NEAR_LIMIT_SHARE * (limits[name] ?? Infinity));
  if (near.length === 0) return healthy('The tenant uses less than 90 % of each limit');
  const amounts = near.map((name) => `${usage[name]} of ${limits[name]} ${name}`).join(', ');
  return unhealthy(
    'NearLimit',
    `The tenant uses ${amounts}, and the members reject more than a limit. Use less, or raise spec.limits`,
  );
}

/** The limits of connections and watches apply to each member, so the fullest one counts. */
function highestUsage({ ensemble }: ObservedTenant): TenantUsage | undefined {
  const usages = (ensemble?.members ?? []).flatMap(({ usage }) => usage ?? []);
  if (usages.length === 0) return undefined;
  const max = (name: keyof TenantUsage): number => Math.max(...usages.map((usage) => usage[name]));
  return { znodes: max('znodes'), bytes: max('bytes'), connections: max('connections'), watches: max('watches') };
}

/** What the condition Ready says after a write has failed. */
export function failureFinding(tenant: CoordinationTenant, { cause, detail }: WriteFailure): TenantFinding {
  const [cluster, secret] = [describeCluster(tenant), bindingSecretName(tenant)];
  switch (cause) {
    case 'unsupported':
      return { reason: 'MembersUnsupported', message: `${cluster} rejected the tenant: ${detail}` };
    case 'conflict':
      return { reason: 'TenantConflict', message: `${cluster} rejected the tenant: ${detail}` };
    case 'foreignSecret': {
      const message = `Secret ${secret} exists, and the operator may not replace it (${detail}). Delete that Secret, or create a CoordinationTenant with another name`;
      return { reason: 'SecretConflict', message };
    }
    case 'rejected': {
      const message = `The API server rejected a write for this tenant: ${detail}. Check the quotas and policies of the namespace, and apply the manifests of the operator again`;
      return { reason: 'StepRejected', message };
    }
    case 'interrupted': {
      const message = `${cluster} did not complete a change of the tenant (${detail}). The operator tries again`;
      return { reason: 'ClusterNotAvailable', message };
    }
  }
}
