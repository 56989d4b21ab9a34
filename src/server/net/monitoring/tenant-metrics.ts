import type { TenantLimit } from '../../../common/tenants.ts';
import type { TenantCounts, TenantStatus } from '../../pipeline/member-status.ts';
import type { MetricList } from './metric.ts';

/** Adds the metrics that have the name of a tenant in the label `key`. An ensemble without tenants has none of them. */
export function addTenants(tenants: readonly TenantStatus[], list: MetricList): void {
  if (tenants.length === 0) return;
  const series = (valueOf: (tenant: TenantStatus) => number | undefined): (readonly [string, number])[] =>
    tenants.flatMap((tenant) => {
      const value = valueOf(tenant);
      return value === undefined ? [] : [[tenant.name, value] as const];
    });
  const limit = (name: string, field: TenantLimit, what: string): void =>
    list.gauges(
      `zabkeeper_tenant_${name}_limit`,
      series(({ limits }) => limits[field]),
      `Limit for the ${what}, by tenant; absent without one`,
    );
  for (const [field, what] of USAGES) {
    list.gauges(
      `zabkeeper_tenant_${field}`,
      series(({ usage }) => usage[field]),
      `The ${what}, by tenant`,
    );
    limit(field, field, what);
  }
  limit('requests_per_second', 'requestsPerSecond', 'requests to this server in a second');
  for (const [name, field, help] of COUNTS) {
    list.counters(
      `zabkeeper_tenant_${name}_total`,
      series(({ counts }) => counts[field]),
      `${help}, by tenant`,
    );
  }
}

const USAGES = [
  ['znodes', 'znodes at and below the root'],
  ['bytes', 'bytes of paths, data and ACLs'],
  ['connections', 'connections to this server'],
  ['watches', 'watched paths of the connections to this server'],
] as const;

const COUNTS: readonly (readonly [string, keyof TenantCounts, string])[] = [
  ['requests', 'requests', 'Requests without pings'],
  [
    'requests_delayed',
    'requestsDelayed',
    'Times that a connection had to wait for the share or the rate of its tenant',
  ],
  ['requests_denied', 'requestsDenied', 'Requests that failed because they reached outside the root'],
  [
    'writes_rejected',
    'writesRejected',
    'Writes that this server rejected as the leader, at the limit for znodes or bytes',
  ],
  ['connections_rejected', 'connectionsRejected', 'Logins that were rejected at the limit for connections'],
  ['watches_rejected', 'watchesRejected', 'Watches that were rejected at their limit'],
];
