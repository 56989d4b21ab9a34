import type { Tenant } from '../../../state/database/types.ts';
import type { TenantCounts } from '../member-status.ts';

/** What the connections of one tenant, login or address use of this member. Only `Shares` changes it. */
export class Account {
  readonly name: string;
  readonly tenant: { readonly record: Tenant; readonly counts: TenantCounts } | undefined;
  connections = 0;
  outstanding = 0;
  heavyBytes = 0;
  /** The step to which the following fields belong. */
  stepNumber = -1;
  reads = 0;
  replyBytes = 0;
  /** The requests that `requestsPerSecond` allows now, and when they were last added. */
  tokens = 0;
  filledMs = -Infinity;

  constructor(name: string, tenant?: Account['tenant']) {
    this.name = name;
    this.tenant = tenant;
  }
}
