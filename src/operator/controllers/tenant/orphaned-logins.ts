import { COORDINATION_CLUSTER, type CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { COORDINATION_TENANT } from '../../../api/coordination-tenant.ts';
import type { KubeObject } from '../../../api/objects.ts';
import { readTenants, updateTenant } from '../../../client/tenants.ts';
import type { Logger } from '../../../common/types.ts';
import type { KubeClient } from '../../kube/client/kube-client.ts';
import type { EventRecorder } from '../../kube/event-recorder.ts';
import { keyOf, type ReadableCache } from '../../kube/informer/object-cache.ts';
import type { Observed } from '../../plan/model/observed.ts';
import { whyClosed } from '../../plan/tenant/ensemble-access.ts';
import { orphanedLogins } from '../../plan/tenant/tenant-deletion.ts';
import type { Pod } from '../../resources/kubernetes.ts';
import type { EnsembleLogin, InSession } from './member-session.ts';

const INTERVAL_MS = 60_000;

/** What {@link OrphanedLogins} reads and writes with. */
export interface OrphanedLoginsOptions {
  readonly client: Pick<KubeClient, 'list'>;
  readonly tenants: Pick<ReadableCache<KubeObject>, 'values'>;
  /** The only namespaces that the operator watches; undefined for all. */
  readonly watchNamespaces: readonly string[] | undefined;
  readonly sources: { readonly inSession: InSession };
  readonly assertLeading: () => void;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly logger: Logger;
}

/** Ends the logins whose CoordinationTenant is gone. It never deletes a znode, and opens no session at an ensemble without tenants. */
export class OrphanedLogins {
  readonly #options: OrphanedLoginsOptions;
  /** The clusters that were checked in the last interval, with their timeline: a restored one is checked at once. */
  readonly #checked = new Set<string>();

  constructor(options: OrphanedLoginsOptions) {
    this.#options = options;
  }

  /** Call this in each reconcile of a cluster. It never rejects. */
  async end(
    cluster: CoordinationCluster,
    { pods, reports, superUser, tls }: Pick<Observed, 'pods' | 'reports' | 'superUser' | 'tls'>,
  ): Promise<void> {
    const pod = pods.find(({ metadata }) => reports.get(metadata.name)?.state === 'leader');
    const report = pod && reports.get(pod.metadata.name);
    if (pod === undefined || superUser === undefined || report?.hasTenants !== true) return;
    // The tenants of an ensemble that spans clusters may be resources of another API server.
    if (whyClosed(cluster) !== undefined || (cluster.status?.membership?.foreignServers ?? []).length > 0) return;
    const key = `${cluster.metadata.uid}/${report.timeline?.id}`;
    if (this.#checked.has(key)) return;
    this.#checked.add(key);
    setTimeout(() => this.#checked.delete(key), INTERVAL_MS).unref();
    await this.#check({ cluster, superUser, tls }, pod).catch((error: unknown) => {
      const fields = { key: keyOf(cluster), error: String(error) };
      this.#options.logger.warn('cannot check the logins of tenants; trying again in a minute', fields);
    });
  }

  async #check(login: EnsembleLogin, pod: Pod): Promise<void> {
    const { client, tenants, watchNamespaces = [undefined], sources, assertLeading, events } = this.#options;
    const suspects = orphanedLogins(await sources.inSession(login, pod, readTenants), uidsOf(tenants.values()));
    if (suspects.length === 0) return;
    // Not the cache, which is empty without the CRD or the right to it. A list fails in both cases.
    const lists = await Promise.all(
      watchNamespaces.map((namespace) => client.list(COORDINATION_TENANT, { namespace })),
    );
    for (const entry of orphanedLogins(suspects, uidsOf(lists.flatMap(({ items }) => items)))) {
      assertLeading();
      await sources.inSession(login, pod, async (zk) => await updateTenant(zk, entry, { passwordHashes: [] }));
      const message = `Ended the login of tenant ${entry.name}, whose CoordinationTenant no longer exists. ${entry.root} is kept for the super user`;
      await events.record(COORDINATION_CLUSTER, login.cluster, {
        type: 'Normal',
        reason: 'OrphanedLoginEnded',
        message,
      });
    }
  }
}

function uidsOf(objects: Iterable<KubeObject>): Set<string> {
  return new Set([...objects].map(({ metadata }) => metadata.uid ?? ''));
}
