import {
  COORDINATION_TENANT,
  parseCoordinationTenant,
  type CoordinationTenant,
  type CoordinationTenantStatus,
} from '../../../api/coordination-tenant.ts';
import { ZooKeeperError } from '../../../client/errors.ts';
import { createTenant, deleteTenantWithData, updateTenant, type StoredTenant } from '../../../client/tenants.ts';
import type { ZooKeeper } from '../../../client/zookeeper.ts';
import { CodedError } from '../../../common/errors.ts';
import type { Logger } from '../../../common/types.ts';
import type { KubeClient } from '../../kube/client/kube-client.ts';
import { keyOf } from '../../kube/informer/object-cache.ts';
import type { TableWrite, TenantWrite, WriteFailure } from '../../plan/tenant/model.ts';
import { planTenant } from '../../plan/tenant/plan-tenant.ts';
import { userOf } from '../../resources/tenants.ts';
import type { ControlledKind } from '../loop/controlled-kind.ts';
import { observeTenant, type TenantObservation, type TenantSources } from './observe-tenant.ts';
import { writeBinding } from './write-binding.ts';

/** What the reconcile of a tenant reads and writes with. */
export interface TenantKindOptions {
  readonly sources: TenantSources;
  /** Writes only while this replica holds the lease. */
  readonly client: Pick<KubeClient, 'create' | 'replace'>;
  /** Throws unless this replica holds the lease. */
  readonly assertLeading: () => void;
  readonly logger: Logger;
}

/** How CoordinationTenants are reconciled. */
export function tenantKind(options: TenantKindOptions): ControlledKind<CoordinationTenant, CoordinationTenantStatus> {
  return {
    type: COORDINATION_TENANT,
    parse: parseCoordinationTenant,
    plan: async (tenant) => {
      const observed = await observeTenant(tenant, options.sources);
      const { steps, write, conclude } = planTenant(tenant, observed);
      let failure: WriteFailure | undefined;
      return {
        steps,
        existing: [],
        afterSteps: async () => {
          failure = write && (await carryOut(write, tenant, observed, options));
        },
        conclude: ([rejected]) =>
          conclude(rejected ? { cause: 'rejected', detail: rejected.error?.serverMessage ?? '' } : failure),
      };
    },
  };
}

async function carryOut(
  write: TenantWrite,
  tenant: CoordinationTenant,
  { table }: TenantObservation,
  { client, assertLeading, logger }: TenantKindOptions,
): Promise<WriteFailure | undefined> {
  if (write.do === 'writeSecret') return await writeBinding(client, tenant, write.secret);
  if (table === undefined) throw new CodedError('ZK_ASSERTION', `${write.do} was planned without an ensemble`);
  assertLeading();
  logger.info('changing a tenant', { key: keyOf(tenant), change: write.do });
  try {
    await table.inSession(async (zk) => await writeTable(zk, write, userOf(tenant), table.entry));
    return undefined;
  } catch (error) {
    if (error instanceof ZooKeeperError) return { cause: 'interrupted', detail: error.message };
    if (!(error instanceof CodedError)) throw error;
    if (error.code === 'ZK_TENANTS_UNSUPPORTED') return { cause: 'unsupported', detail: error.message };
    if (error.code === 'ZK_TENANT_CONFLICT') return { cause: 'conflict', detail: error.message };
    throw error;
  }
}

async function writeTable(zk: ZooKeeper, write: TableWrite, user: string, entry?: StoredTenant): Promise<void> {
  if (write.do === 'createTenant') await createTenant(zk, user, write.record, write.adopts);
  else if (entry === undefined) throw new CodedError('ZK_ASSERTION', `${write.do} was planned without a record`);
  else if (write.do === 'updateTenant') await updateTenant(zk, entry, write.changes);
  else await deleteTenantWithData(zk, entry);
}
