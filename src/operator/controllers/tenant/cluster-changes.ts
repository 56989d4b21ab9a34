import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { clusterOfTenant, type CoordinationTenant } from '../../../api/coordination-tenant.ts';
import { keyOf } from '../../kube/informer/object-cache.ts';

/** Finds the tenants that a change of a cluster concerns. Most changes of its status concern none. */
export class ClusterChanges {
  readonly #summaries = new Map<string, string>();

  /** @param cluster Undefined if it is gone. */
  affectedTenants(
    key: string,
    cluster: CoordinationCluster | undefined,
    tenants: Iterable<CoordinationTenant>,
  ): CoordinationTenant[] {
    if (cluster === undefined) this.#summaries.delete(key);
    else {
      const { metadata, status } = cluster;
      const summary = JSON.stringify([metadata.generation, status?.phase, status?.tls?.authorities]);
      if (this.#summaries.get(key) === summary) return [];
      this.#summaries.set(key, summary);
    }
    return [...tenants].filter((tenant) => keyOf({ metadata: clusterOfTenant(tenant) }) === key);
  }
}
