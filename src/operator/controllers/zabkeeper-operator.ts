import type { PlanSettings } from '../plan/model/observed.ts';
import { ResourceEventType, type ResourceEvent, type ResourceMeta } from '@dot-i/k8s-operator';
import {
  COORDINATION_BACKUP_SCHEDULE,
  type CoordinationBackupSchedule,
} from '../../api/coordination-backup-schedule.ts';
import { COORDINATION_CLUSTER, type CoordinationCluster } from '../../api/coordination-cluster.ts';
import { COORDINATION_TENANT, type CoordinationTenant } from '../../api/coordination-tenant.ts';
import { apiVersionOf, type KubeObject, type ResourceType } from '../../api/objects.ts';
import type { Logger } from '../../common/types.ts';
import type { ConfirmedWrite, WriteHooks } from '../kube/client/kube-client.ts';
import { EventRecorder } from '../kube/event-recorder.ts';
import { keyOf } from '../kube/informer/object-cache.ts';
import { DEFAULT_LEASE_TIMING, LeaderElection } from '../kube/leader-election.ts';
import type { Metrics } from '../kube/metrics.ts';
import { WorkQueue } from '../kube/queue/work-queue.ts';
import { runWorkers, type WorkResult } from '../kube/queue/workers.ts';
import { ResilientOperator } from '../kube/resilient-operator.ts';
import { X509Pki } from '../pki/pki.ts';
import { KINDS } from '../resources/kubernetes.ts';
import { MANAGER } from '../resources/names.ts';
import { askMemberWithHooks } from './cluster/ask-member.ts';
import { reconfigureWithHooks } from './cluster/reconfigure.ts';
import { SettledClusters } from './cluster/settled-clusters.ts';
import { addGauges } from './gauges.ts';
import { CONTROLLED_KINDS, type ControllerContext, type KindRegistration } from './kinds.ts';
import type { ResourceWriter } from './loop/controller.ts';
import { readMembers } from './observe/member-reader.ts';
import { observeSource } from './observe/observe-source.ts';
import type { CachedKind } from './observe/observe.ts';
import { OperatorKey } from './observe/operator-key.ts';
import { OwnWrites } from './own-writes.ts';
import { ClusterChanges } from './tenant/cluster-changes.ts';
import { inSession } from './tenant/member-session.ts';

/** How many resources of each kind are reconciled at the same time. */
const CONCURRENCY = 8;

/** How many further reconciles may wait meanwhile, for instance for members that do not answer. */
const WAITING_MAX = 64;

/** Selects the objects that belong to resources of this operator; pods and claims have the label from their templates. */
const OWNED_LABELS = 'app.kubernetes.io/name=zabkeeper';

/** The kinds of the objects that belong to custom resources. Not Secrets: the operator may read them by name, but not list them. */
const OWNED = [
  'Service',
  'NetworkPolicy',
  'ConfigMap',
  'Pod',
  'PersistentVolumeClaim',
  'StatefulSet',
  'PodDisruptionBudget',
  'Job',
] as const;

/** What is the same for the controllers of all kinds. */
type SharedContext = Omit<ControllerContext, 'resource'>;

/** What the operator is started with. */
export interface ZabkeeperOperatorOptions {
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly context?: string | undefined;
  /** The only namespaces to watch; all if there are none. */
  readonly watchNamespaces?: readonly string[] | undefined;
  /** Namespaces that other operators manage. */
  readonly ignoreNamespaces?: readonly string[] | undefined;
  /** The namespace of the Lease and of the operator's key. */
  readonly leaseNamespace: string;
  /** Unique to this process: the name of its pod. */
  readonly identity: string;
  readonly settings: PlanSettings;
  readonly concurrentUpdates: number;
  /** Called after each write except those to the Lease. */
  readonly onWrite?: ((write: ConfirmedWrite) => void) | undefined;
}

/** Two requests for the Lease must fit into the deadline. Less would not do where a slow admission webhook covers Leases. */
const LEASE_REQUEST_TIMEOUT_MS = DEFAULT_LEASE_TIMING.renewDeadlineMs / 2;

/** The operator: watches, a queue of resources of each kind, and workers while this replica holds the lease. */
export class ZabkeeperOperator extends ResilientOperator {
  readonly #options: ZabkeeperOperatorOptions;
  readonly #election: LeaderElection;
  readonly #written = new OwnWrites();
  readonly #clusterChanges = new ClusterChanges();
  /** By kind. Missing or closed while this replica does not hold the lease: a standby operator does not enqueue reconciles. */
  readonly #queues = new Map<string, WorkQueue>();

  constructor(options: ZabkeeperOperatorOptions) {
    super({ ...options, fieldManager: MANAGER });
    this.#options = options.watchNamespaces?.length === 0 ? { ...options, watchNamespaces: undefined } : options;
    this.#election = new LeaderElection({
      client: this.client.withMaxTimeout(LEASE_REQUEST_TIMEOUT_MS),
      namespace: options.leaseNamespace,
      name: MANAGER,
      identity: options.identity,
      timing: DEFAULT_LEASE_TIMING,
      logger: options.logger,
      lead: async (stop) => await this.#lead(stop),
    });
  }

  /** Runs until {@link ZabkeeperOperator.stop}; by then the lease is released and all work has ended. */
  async run(): Promise<void> {
    await this.start();
    await this.#election.run(this.stopping);
    await this.stopped();
  }

  protected override async init(): Promise<void> {
    for (const namespace of this.#options.watchNamespaces ?? [undefined]) await this.#watch(namespace);
    addGauges(this.metrics, {
      leads: () => this.#election.isLeading,
      queueDepths: () =>
        Object.fromEntries(CONTROLLED_KINDS.map(({ type: { kind } }) => [kind, this.#queues.get(kind)?.depth ?? 0])),
      clusters: () => this.cacheOf<CoordinationCluster>(COORDINATION_CLUSTER).values(),
      schedules: () => this.cacheOf<CoordinationBackupSchedule>(COORDINATION_BACKUP_SCHEDULE).values(),
    });
  }

  async #watch(namespace: string | undefined): Promise<void> {
    for (const registration of CONTROLLED_KINDS) {
      const { group, version, plural } = registration.type;
      const onEvent = async (event: ResourceEvent) => this.#changed(registration, event);
      await this.watchResource(group, version, plural, onEvent, namespace, { isOptional: registration.isOptional });
    }
    for (const kind of OWNED) {
      const { group, version, plural } = KINDS[kind];
      const onEvent = async ({ object }: ResourceEvent) => this.#ownedChanged(object);
      await this.watchResource(group, version, plural, onEvent, namespace, { labelSelector: OWNED_LABELS });
    }
  }

  /** Every write passes these hooks, which throw unless this replica holds the lease. */
  protected override get writeHooks(): WriteHooks {
    return { beforeWrite: this.#election.assertLeading, afterWrite: this.#options.onWrite ?? (() => undefined) };
  }

  #changed({ type, parent }: KindRegistration, { object, meta, type: eventType }: ResourceEvent): void {
    const { uid, labels, resourceVersion } = object.metadata ?? {};
    if (eventType === ResourceEventType.Deleted) this.#written.forget({ uid });
    if (!this.#written.has({ uid, resourceVersion })) this.#enqueue(type, meta.namespace, meta.name);
    if (parent !== undefined) this.#enqueue(parent.type, meta.namespace, labels?.[parent.label]);
    if (type === COORDINATION_CLUSTER) this.#wakeTenants(`${meta.namespace}/${meta.name}`);
  }

  #wakeTenants(clusterKey: string): void {
    const cluster = this.cacheOf<CoordinationCluster>(COORDINATION_CLUSTER).get(clusterKey);
    const tenants = this.cacheOf<CoordinationTenant>(COORDINATION_TENANT).values();
    for (const { metadata } of this.#clusterChanges.affectedTenants(clusterKey, cluster, tenants)) {
      this.#enqueue(COORDINATION_TENANT, metadata.namespace, metadata.name);
    }
  }

  /** Finds the owner by labels: pods have no owner reference to it, and volumes have none at all. */
  #ownedChanged({ metadata }: ResourceEvent['object']): void {
    const { 'app.kubernetes.io/component': component = '', 'app.kubernetes.io/instance': name } =
      metadata?.labels ?? {};
    const owner = CONTROLLED_KINDS.find(({ components }) => components.includes(component));
    if (owner !== undefined) this.#enqueue(owner.type, metadata?.namespace, name);
  }

  #enqueue({ kind }: ResourceType, namespace: string | undefined, name: string | undefined): void {
    if (name !== undefined) this.#queues.get(kind)?.add(`${namespace ?? ''}/${name}`);
  }

  async #lead(stop: AbortSignal): Promise<void> {
    const shared = this.#sharedContext();
    await Promise.all(CONTROLLED_KINDS.map(async (registration) => await this.#work(registration, shared, stop)));
  }

  async #work({ type, createController }: KindRegistration, shared: SharedContext, stop: AbortSignal): Promise<void> {
    const { kind } = type;
    const controller = createController({ ...shared, resource: this.#writerOf(type) });
    const queue = new WorkQueue();
    this.#queues.set(kind, queue);
    // Nothing was queued while another replica led, so every resource is reconciled once.
    for (const resource of this.cacheOf<KubeObject>(type).values()) queue.add(keyOf(resource), 'due');
    stop.addEventListener('abort', () => queue.close(), { once: true });
    if (stop.aborted) queue.close();
    await runWorkers({
      queue,
      concurrency: CONCURRENCY,
      waitingMax: WAITING_MAX,
      work: async (key) => await this.#measured(kind, async () => await controller.reconcile(key)),
      onFailure: (key, error, retryInMs) =>
        this.#options.logger.error('reconcile failed', { kind, key, error: String(error), retryInMs }),
    });
  }

  #sharedContext(): SharedContext {
    const { logger, identity, settings, watchNamespaces, leaseNamespace } = this.#options;
    const client = this.client.withWriteHooks(this.writeHooks);
    const caches: Record<CachedKind, ReturnType<typeof this.cacheOf>> = {
      Service: this.cacheOf(KINDS.Service),
      NetworkPolicy: this.cacheOf(KINDS.NetworkPolicy),
      ConfigMap: this.cacheOf(KINDS.ConfigMap),
      Pod: this.cacheOf(KINDS.Pod),
      PersistentVolumeClaim: this.cacheOf(KINDS.PersistentVolumeClaim),
      PodDisruptionBudget: this.cacheOf(KINDS.PodDisruptionBudget),
    };
    return {
      client,
      events: new EventRecorder(client, MANAGER, identity, logger),
      logger,
      settings,
      watchNamespaces,
      // Creating the key and the RoleBinding is idempotent, so it needs no lease.
      sources: {
        client: this.client,
        key: new OperatorKey(this.client, leaseNamespace),
        caches,
        readMembers,
        inSession,
        pki: new X509Pki(),
      },
      tenants: this.cacheOf(COORDINATION_TENANT),
      assertLeading: this.writeHooks.beforeWrite,
      reconfigure: reconfigureWithHooks(this.writeHooks),
      askMember: askMemberWithHooks(this.writeHooks),
      concurrentUpdates: this.#options.concurrentUpdates,
      observeSource,
      settled: new SettledClusters((key) => this.#queues.get(COORDINATION_CLUSTER.kind)?.add(key)),
    };
  }

  #writerOf(type: ResourceType): ResourceWriter {
    return {
      setStatus: async (resource, status) =>
        this.#noteWritten(resource, await this.setResourceStatus(metaOf(type, resource), status)),
      setFinalizers: async (resource, finalizers) =>
        this.#noteWritten(resource, await this.replaceFinalizers(metaOf(type, resource), finalizers)),
      confirm: async (resource) => (await this.assertVersionCurrent(metaOf(type, resource))).resourceVersion,
    };
  }

  #noteWritten({ metadata }: KubeObject, { resourceVersion }: ResourceMeta): string {
    this.#written.note(metadata, resourceVersion);
    return resourceVersion;
  }

  async #measured(kind: string, work: () => Promise<WorkResult>): Promise<WorkResult> {
    const { reconcileSeconds, reconciliations } = this.metrics;
    const end = reconcileSeconds.startTimer({ kind });
    let result = 'error';
    try {
      const outcome = await work();
      result = 'success';
      return outcome;
    } finally {
      end();
      reconciliations.inc({ kind, result });
    }
  }
}

function metaOf(type: ResourceType, { metadata }: KubeObject): ResourceMeta {
  const apiVersion = apiVersionOf(type);
  return {
    id: `${type.plural}.${apiVersion}`,
    name: metadata.name,
    namespace: metadata.namespace ?? '',
    resourceVersion: metadata.resourceVersion ?? '',
    apiVersion,
    kind: type.kind,
  };
}
