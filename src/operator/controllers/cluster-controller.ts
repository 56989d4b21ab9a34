import {
  COORDINATION_CLUSTER,
  parseCoordinationCluster,
  type CoordinationCluster,
  type CoordinationClusterStatus,
} from '../../api/coordination-cluster.ts';
import type { KubeObject } from '../../api/objects.ts';
import { isConflict } from '../kube/client/errors.ts';
import type { KubeClient } from '../kube/client/kube-client.ts';
import { splitKey } from '../kube/informer/object-cache.ts';
import type { WorkResult } from '../kube/queue/workers.ts';
import type { Observed, Plan, PlanSettings, Reconfiguration } from '../plan/model.ts';
import { planCluster } from '../plan/plan.ts';
import { clusterViolation } from '../plan/restrictions/violations.ts';
import { pendingTakeOver, planTakeOver } from '../plan/take-over/plan-take-over.ts';
import { canonicalJson } from '../resources/fingerprint.ts';
import { AppliedObjects } from './applied-objects.ts';
import { executeSteps, isDestructive } from './execute-steps.ts';
import { observe, type ObservationSources } from './observe.ts';
import { observeSource } from './observe-source.ts';
import { adminTls } from './observe-tls.ts';
import { parseOrReport } from './parse-resource.ts';
import { ReconfigAttempts } from './reconfig-attempts.ts';
import type { Reconfigure, ReconfigureOutcome } from './reconfigure.ts';
import { REJECTED_RETRY_MS, type ControllerOptions } from './resource-controller.ts';
import { withSecretAccess } from './secret-access.ts';
import { writeStatus } from './write-status.ts';

/** What a {@link ClusterController} works with. */
export interface ClusterControllerOptions extends ControllerOptions<CoordinationCluster, CoordinationClusterStatus> {
  readonly sources: ObservationSources & { readonly client: Pick<KubeClient, 'create'> };
  readonly reconfigure: Reconfigure;
  readonly settings: PlanSettings;
}

/** Reconciles CoordinationClusters: read, plan, act. */
export class ClusterController {
  readonly #options: ClusterControllerOptions;
  readonly #applied = new AppliedObjects();
  readonly #reconfigAttempts = new ReconfigAttempts();

  constructor(options: ClusterControllerOptions) {
    this.#options = options;
  }

  /** Reconciles the cluster `namespace/name` once. Rejects if another attempt may succeed; the steps done so far are safe. */
  async reconcile(key: string): Promise<WorkResult> {
    const { sources, client, resource, events, logger } = this.#options;
    const { namespace, name } = splitKey(key);
    const object = await sources.client.get<KubeObject>(COORDINATION_CLUSTER, namespace, name);
    if (object === undefined) return {};
    const cluster = await parseOrReport(COORDINATION_CLUSTER, object, parseCoordinationCluster, events);
    if (cluster === undefined) return { requeueAfterMs: REJECTED_RETRY_MS };
    const { observed, plan } = await this.#plan(cluster);
    try {
      let current = cluster;
      const failures = await executeSteps(cluster, plan.steps, observed, {
        client,
        applied: this.#applied,
        logger,
        setFinalizers: async (finalizers) => {
          current = atVersion(current, await resource.setFinalizers(current, finalizers));
        },
        confirm: async () => void (await resource.confirm(current)),
        announce: async (event) => await events.record(COORDINATION_CLUSTER, current, event),
        issue: async (order) => await sources.pki.issue(order),
        reconfigure: async (change) => await this.#reconfigure(cluster, change, observed),
      });
      const conclusion = failures.length === 0 ? plan : plan.afterFailures(failures);
      // Before the status: after a crash in between, the same Events are recorded again for the same version, and Kubernetes merges them.
      for (const event of conclusion.events) await events.record(COORDINATION_CLUSTER, current, event);
      await this.#recordStatus(current, conclusion.status);
      if (conclusion.status === undefined) this.#forget(cluster);
      return { requeueAfterMs: failures.some(({ stopsPlan }) => stopsPlan) ? REJECTED_RETRY_MS : plan.requeueAfterMs };
    } catch (error) {
      if (!isConflict(error)) throw error;
      // An object changed since it was read. That is no failure: read and plan again.
      logger.debug('conflict, reconciling again', { key, error: String(error) });
      return { requeue: true };
    }
  }

  /** Plans on caches; if that leads to a destructive step, plans once more on what the API server has now. */
  async #plan(cluster: CoordinationCluster): Promise<{ observed: Observed; plan: Plan }> {
    const { settings, events, sources: shared } = this.#options;
    const sources = { ...shared, client: withSecretAccess(shared.client, cluster, events) };
    const takeOver = pendingTakeOver(cluster);
    if (takeOver !== undefined) {
      const observed = await observe(cluster, sources, 'api');
      // The operator does not connect to endpoints that its restrictions forbid.
      const allowed = clusterViolation(cluster, [], settings) === undefined ? takeOver : { ...takeOver, servers: [] };
      const source = await observeSource(cluster, allowed, observed.pods, sources.client);
      return { observed, plan: planTakeOver(cluster, takeOver, observed, source, settings) };
    }
    const cached = await observe(cluster, sources, 'cache');
    const plan = planCluster(cluster, cached, settings);
    if (!plan.steps.some((step) => isDestructive(step, cached.existing))) return { observed: cached, plan };
    const observed = await observe(cluster, sources, 'api');
    return { observed, plan: planCluster(cluster, observed, settings) };
  }

  async #reconfigure(
    cluster: CoordinationCluster,
    { user, ...change }: Reconfiguration,
    { superUser, pods, tls }: Observed,
  ): Promise<ReconfigureOutcome> {
    if (superUser === undefined) return { result: 'unknown', why: 'the Secret of the super user does not exist yet' };
    const pod = pods.find(({ metadata }) => metadata.name === change.through.podName);
    const outcome = await this.#options.reconfigure(change, user ?? superUser, pod && adminTls(cluster, tls, pod));
    return this.#reconfigAttempts.recordOutcome(cluster.metadata.uid ?? '', change, outcome);
  }

  #forget({ metadata: { uid = '' } }: CoordinationCluster): void {
    this.#applied.forget(uid);
    this.#reconfigAttempts.forget(uid);
  }

  async #recordStatus(cluster: CoordinationCluster, status: CoordinationClusterStatus | undefined): Promise<void> {
    if (status === undefined || canonicalJson(status) === canonicalJson(cluster.status ?? {})) return;
    const { namespace, name } = cluster.metadata;
    const { phase, readiness, leader, message } = status;
    const { resource, events, logger } = this.#options;
    logger.info('status', { namespace, name, phase, readiness, leader, message });
    await writeStatus(COORDINATION_CLUSTER, cluster, events, async () => await resource.setStatus(cluster, status));
  }
}

function atVersion(cluster: CoordinationCluster, resourceVersion: string): CoordinationCluster {
  return { ...cluster, metadata: { ...cluster.metadata, resourceVersion } };
}
