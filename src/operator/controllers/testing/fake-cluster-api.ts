import assert, { AssertionError } from 'node:assert/strict';
import type { CoordinationClusterStatus } from '../../../api/cluster-status.ts';
import {
  COORDINATION_CLUSTER,
  parseCoordinationCluster,
  type CoordinationCluster,
} from '../../../api/coordination-cluster.ts';
import { COORDINATION_BACKUP_SCHEDULE } from '../../../api/coordination-backup-schedule.ts';
import type { KubeObject, OwnerReference, ResourceType } from '../../../api/objects.ts';
import { CodedError } from '../../../common/errors.ts';
import { SILENT } from '../../../common/testing/silent-logger.ts';
import { ApiError } from '../../kube/client/errors.ts';
import type { DeletePreconditions, KubeClient, Scope } from '../../kube/client/kube-client.ts';
import { EventRecorder } from '../../kube/event-recorder.ts';
import type { PlanSettings } from '../../plan/model/observed.ts';
import type { FakeCluster } from '../../plan/testing/fake-cluster.ts';
import { fakePki } from '../../plan/testing/fake-pki.ts';
import { KINDS, type Kind, type Secret } from '../../resources/kubernetes.ts';
import { clusterKind, type ClusterKindOptions } from '../cluster/cluster-kind.ts';
import type { ControlledKind } from '../loop/controlled-kind.ts';
import { Controller, type ControllerOptions } from '../loop/controller.ts';
import type { CachedKind } from '../observe/observe.ts';
import { fakeCaches } from './fake-caches.ts';
import { fakeKey } from './fake-key.ts';
import { isInScope } from './selectors.ts';

/** The outcome of a write: done, rejected with an HTTP status, done without an answer, or interrupted by a crash of the operator. */
export type WriteOutcome =
  'done' | 'conflict' | 'tooManyRequests' | 'serverError' | 'answerLost' | 'crashBefore' | 'crashAfter';

const HTTP_STATUS: Partial<Record<WriteOutcome, number>> = { conflict: 409, tooManyRequests: 429, serverError: 500 };

/** How the API server differs from the cluster for as long as it runs. */
export interface ApiFaults {
  /** What it lists in place of the objects of the cluster, which the caches and the members still show. */
  readonly listed?: readonly KubeObject[];
  /** Its answer to every server-side apply. */
  readonly applyError?: ApiError;
  /** The applies and deletions that it rejects for good. They are named like `delete Pod test-0`. */
  readonly forbidden?: RegExp | undefined;
  /** How long each write takes by the controller's clock. The cluster does not change meanwhile. */
  readonly writeMs?: number | undefined;
  /** Its answer to every expansion of a claim. */
  readonly expansionError?: ApiError;
}

/** All that the controller of clusters is created with. */
type ClusterContext = ClusterKindOptions & ControllerOptions<CoordinationCluster, CoordinationClusterStatus>;

const SETTINGS = { defaultImage: 'zabkeeper:test', operatorNamespace: 'zabkeeper-system' };

class OperatorCrash extends Error {}

/** For tests: an unreliable API server for a {@link FakeCluster}, and a controller that is started again after each crash. */
export class FakeClusterApi {
  /** What the controller has written, in order. */
  readonly applied: KubeObject[] = [];
  readonly deleted: (DeletePreconditions & { readonly name: string })[] = [];
  readonly statuses: CoordinationClusterStatus[] = [];
  /** How often the controller has done the work that follows the steps. */
  afterStepsRuns = 0;
  readonly #cluster: FakeCluster;
  readonly #faults: ApiFaults;
  readonly #caches = new Map<CachedKind, ReadonlyMap<string, KubeObject>>();
  readonly #events = new Map<string, string>();
  readonly #versioned = new WeakMap<CoordinationCluster, CoordinationCluster>();
  readonly #clock = { now: (): number => this.#elapsedMs };
  #elapsedMs = 0;
  #version = 0;
  #outcomes: WriteOutcome[] = [];
  #controller: Controller<CoordinationCluster, CoordinationClusterStatus>;
  #hasCrashed = false;

  constructor(cluster: FakeCluster, faults: ApiFaults = {}) {
    this.#faults = faults;
    this.#cluster = cluster;
    this.#controller = this.#startController();
    this.updateCaches();
  }

  /** Brings the caches of the controller up to date. They show no later change until this is called again. */
  updateCaches(): void {
    for (const kind of [
      'Service',
      'NetworkPolicy',
      'ConfigMap',
      'Pod',
      'PersistentVolumeClaim',
      'PodDisruptionBudget',
    ] as const) {
      const objects = this.#objects(kind).map((object) => [`default/${object.metadata.name}`, object] as const);
      this.#caches.set(kind, new Map(objects));
    }
  }

  /** The recorded Events, as `reason: message`. */
  get eventLog(): string[] {
    return [...this.#events.values()];
  }

  /** The reasons of the recorded Events. */
  get eventReasons(): string[] {
    return this.eventLog.map((event) => event.slice(0, event.indexOf(':')));
  }

  /** The controller reconciles once, and has to get to the end. */
  async reconcileOrThrow(): ReturnType<Controller<CoordinationCluster, CoordinationClusterStatus>['reconcile']> {
    return await this.#controller.reconcile('default/test');
  }

  /** The controller reconciles once, and may fail. Its writes have these outcomes in turn; further ones succeed. */
  async reconcile(outcomes: readonly WriteOutcome[] = []): Promise<void> {
    await this.#attempt(outcomes, async () => await this.reconcileOrThrow());
  }

  /** The same for the controller of backups or of schedules. Returns whether the resource has changed. */
  async reconcileWith<Resource extends KubeObject & { readonly status?: Status | undefined }, Status extends object>(
    createKind: (client: KubeClient, settings: PlanSettings, namespaces: undefined) => ControlledKind<Resource, Status>,
    { kind, metadata: { name } }: Resource,
    outcomes: readonly WriteOutcome[],
  ): Promise<boolean> {
    const { kubernetes } = this.#cluster;
    const stored = (): KubeObject => kubernetes.objects.get(`${kind}/${name}`) ?? assert.fail(name);
    const before = stored();
    const update = async (change: object): Promise<string> =>
      await this.#write(() => {
        kubernetes.apply({ ...stored(), ...change });
        return stored().metadata.resourceVersion ?? '';
      });
    const client = this.#client();
    const controller = new Controller(createKind(client, SETTINGS, undefined), {
      client,
      resource: {
        setStatus: async (_, status) => await update({ status }),
        setFinalizers: async ({ metadata }, finalizers) => await update({ metadata: { ...metadata, finalizers } }),
        confirm: async ({ metadata }) => metadata.resourceVersion ?? '',
      },
      events: new EventRecorder(client, 'operator', 'operator-0', SILENT),
      logger: SILENT,
      clock: this.#clock,
    });
    await this.#attempt(outcomes, async () => await controller.reconcile(`default/${name}`));
    return stored() !== before;
  }

  #admit(write: string): void {
    if (this.#faults.forbidden?.test(write) === true) throw new ApiError(write, 403, { message: 'denied by a policy' });
  }

  async #attempt(outcomes: readonly WriteOutcome[], reconcile: () => Promise<unknown>): Promise<void> {
    this.#outcomes = [...outcomes];
    if (this.#hasCrashed) this.#controller = this.#startController();
    this.#hasCrashed = false;
    try {
      await reconcile();
    } catch (error) {
      if (error instanceof AssertionError) throw error;
      if (!(error instanceof CodedError || error instanceof OperatorCrash)) throw error;
    }
  }

  #startController(): Controller<CoordinationCluster, CoordinationClusterStatus> {
    const client = this.#client();
    const context: ClusterContext = {
      sources: {
        client,
        key: fakeKey,
        pki: fakePki,
        caches: fakeCaches((kind) => this.#caches.get(kind) ?? new Map()),
        // A pod that is gone does not answer.
        readMembers: async (pods) => {
          const { reports } = this.#cluster.observe();
          const exists = (name: string) =>
            pods.some(
              ({ metadata }) => metadata.name === name && metadata.uid === this.#cluster.pods.get(name)?.metadata.uid,
            );
          return new Map([...reports].filter(([name]) => exists(name)));
        },
      },
      client,
      resource: {
        setStatus: async (resource, status) =>
          await this.#writeResource(resource, () => {
            this.statuses.push(status);
            this.#cluster.recordStatus(status);
          }),
        setFinalizers: async (resource, finalizers) =>
          await this.#writeResource(resource, () => this.#cluster.perform({ do: 'setFinalizers', finalizers })),
        confirm: async (resource) => await this.#writeResource(resource, () => undefined),
      },
      events: new EventRecorder(client, 'operator', 'operator-0', SILENT),
      askMember: async (step) => await this.#write(() => this.#cluster.perform(step)).then(() => undefined),
      concurrentUpdates: 1,
      observeSource: async () => ({
        source: this.#cluster.observe().source ?? assert.fail('the cluster has no source'),
      }),
      settled: { add: (_, { intervalMs }) => intervalMs, remove: () => undefined },
      reconfigure: async (change) => {
        try {
          await this.#write(() => this.#cluster.perform(change));
          return { result: 'done' };
        } catch (error) {
          if (!(error instanceof CodedError)) throw error;
          return { result: 'unknown', why: String(error) };
        }
      },
      settings: { ...SETTINGS, restrictions: this.#cluster.restrictions },
      logger: SILENT,
      clock: this.#clock,
    };
    const kind = clusterKind(context, async () => void this.afterStepsRuns++);
    return new Controller({ ...kind, parse: parseOnce }, context);
  }

  #client(): KubeClient {
    const client = {
      now: () => new Date(this.#cluster.now),
      get: async (type: Located, _: string | undefined, name: string) =>
        this.#objects(kindOf(type)).find(({ metadata }) => metadata.name === name),
      list: async (type: Located, scope: Scope) => ({
        items:
          this.#faults.listed?.filter(({ kind }) => kind === kindOf(type)) ??
          this.#objects(kindOf(type)).filter((object) => isInScope(object, scope)),
        resourceVersion: '1',
      }),
      apply: async <T extends KubeObject>(type: Located, object: T) => {
        const kind = kindOf(type) as Kind;
        const found = (): T | undefined =>
          this.#objects(kind).find(({ metadata }) => metadata.name === object.metadata.name) as T | undefined;
        return await this.#write(() => {
          if (this.#faults.applyError !== undefined) throw this.#faults.applyError;
          this.#admit(`apply ${kind} ${object.metadata.name}`);
          this.applied.push(object);
          const condition = object.metadata.resourceVersion;
          if (condition !== undefined) requireThat(condition === found()?.metadata.resourceVersion);
          this.#cluster.perform({ do: 'apply', kind, object });
          return found() ?? object;
        });
      },
      create: async <T extends KubeObject>(type: Located, object: T, options?: { dryRun?: 'All' }) =>
        await this.#write(() => {
          const { name } = object.metadata;
          if (options?.dryRun !== undefined) {
            // A policy does not tell a creation from an apply.
            this.#admit(`apply ${kindOf(type)} ${name}`);
            return object;
          }
          if (type.plural === 'events') {
            requireThat(!this.#events.has(name));
            const { reason, message } = object as T & { reason?: string; message?: string };
            this.#events.set(name, `${reason}: ${message}`);
            return object;
          }
          const kind = kindOf(type) as Kind;
          requireThat(!this.#objects(kind).some(({ metadata }) => metadata.name === name));
          this.#cluster.perform({ do: 'create', kind, object });
          return object;
        }),
      delete: async (
        type: Located,
        _: string,
        name: string,
        preconditions: DeletePreconditions,
        propagation?: string,
      ) => {
        const { uid, resourceVersion } = preconditions;
        const kind = kindOf(type) as Kind;
        await this.#write(() => {
          this.#admit(`delete ${kind} ${name}`);
          this.deleted.push({ name, ...preconditions });
          const found = this.#objects(kind).find(({ metadata }) => metadata.name === name);
          if (found === undefined) return;
          requireThat(found.metadata.uid === uid);
          requireThat(resourceVersion === undefined || found.metadata.resourceVersion === resourceVersion);
          this.#cluster.perform({
            do: 'delete',
            kind,
            name,
            uid,
            resourceVersion,
            keepsDependents: propagation === 'Orphan',
          });
        });
      },
      evict: async (_: Located, __: string, name: string, uid: string) =>
        await this.#write(() => {
          this.#admit(`delete Pod ${name}`);
          requireThat(this.#cluster.pods.get(name)?.metadata.uid === uid);
          this.#cluster.perform({ do: 'delete', kind: 'Pod', name, uid, isEviction: true });
        }),
      addOwners: async (type: Located, _: string, name: string, owners: readonly OwnerReference[]) => {
        // It changes no member and may be repeated, so it takes neither a fault nor a round of the simulator.
        if (this.#hasCrashed) throw new OperatorCrash();
        this.#cluster.kubernetes.addOwners(`${kindOf(type)}/${name}`, owners);
      },
      mergePatch: async <T extends KubeObject>(type: Located, _: string, name: string, patch: unknown) =>
        await this.#write(() => {
          const { metadata, spec } = patch as ObjectPatch;
          const found = this.#objects(kindOf(type)).find((object) => object.metadata.name === name);
          if (type.plural === 'events') return found as T;
          if (spec !== undefined && 'selector' in spec) {
            const { resourceVersion } = metadata;
            requireThat(found?.metadata.resourceVersion === resourceVersion);
            const announce = { type: 'Normal', reason: 'TakingOver', message: '' } as const;
            this.#cluster.perform({ do: 'patchService', name, resourceVersion, spec, announce });
            return found as T;
          }
          requireThat(found?.metadata.uid === metadata.uid);
          if (spec === undefined) {
            const { resourceVersion } = metadata;
            requireThat(resourceVersion === undefined || found?.metadata.resourceVersion === resourceVersion);
            this.#cluster.perform({ do: 'patchMetadata', kind: kindOf(type) as Kind, name, ...metadata });
            return found as T;
          }
          if (this.#faults.expansionError !== undefined) throw this.#faults.expansionError;
          // A cache may still show the volume.
          if (this.#cluster.claims.get(name)?.status?.phase === 'Lost')
            throw new ApiError('write', 422, { message: 'spec is immutable except for bound claims' });
          const size = spec.resources.requests.storage;
          this.#cluster.perform({ do: 'expandClaim', name, uid: metadata.uid, size });
          return found as T;
        }),
    };
    return client as unknown as KubeClient;
  }

  /** @throws ApiError 409 where the resource has changed since it was read */
  async #writeResource(resource: CoordinationCluster, effect: () => unknown): Promise<string> {
    return await this.#write(() => {
      requireThat(resource.metadata.resourceVersion === this.#resource?.metadata.resourceVersion);
      effect();
      return this.#resource?.metadata.resourceVersion ?? '';
    });
  }

  async #write<T>(effect: () => T): Promise<T> {
    if (this.#hasCrashed) throw new OperatorCrash();
    this.#elapsedMs += this.#faults.writeMs ?? 0;
    const outcome = this.#outcomes.shift() ?? 'done';
    const status = HTTP_STATUS[outcome];
    if (status !== undefined) throw new ApiError('write', status, { message: outcome });
    if (outcome === 'crashBefore') this.#crash();
    const result = effect();
    if (outcome === 'crashAfter') this.#crash();
    if (outcome === 'answerLost') throw new CodedError('ZK_API_UNREACHABLE', 'the answer is lost');
    return result;
  }

  #crash(): never {
    this.#hasCrashed = true;
    throw new OperatorCrash();
  }

  /** The CoordinationCluster with a resource version that differs after each change. */
  get #resource(): CoordinationCluster | undefined {
    if (this.#cluster.isGone) return undefined;
    const { resource } = this.#cluster;
    const known = this.#versioned.get(resource);
    if (known !== undefined) return known;
    const versioned = { ...resource, metadata: { ...resource.metadata, resourceVersion: String(++this.#version) } };
    this.#versioned.set(resource, versioned);
    return versioned;
  }

  #objects(kind: string): KubeObject[] {
    if (kind === COORDINATION_CLUSTER.kind) return this.#resource === undefined ? [] : [this.#resource];
    const { objects, pods, claims, kubernetes, snapshotChecks, restoreClaim = [] } = this.#cluster;
    if (kind === 'Pod') return [...pods.values(), ...snapshotChecks.pods].map(asServed);
    if (kind === 'PersistentVolumeClaim') return [...claims.values()].concat(restoreClaim).map(asServed);
    if (!(kind in KINDS) && kind !== COORDINATION_BACKUP_SCHEDULE.kind) return [...kubernetes.readOnlyObjects(kind)];
    return [...objects.values()].filter((object) => object.kind === kind).map(asServed);
  }
}

const parsed = new WeakMap<KubeObject, CoordinationCluster>();

/** Most reconciles of a simulation find the resource unchanged. */
function parseOnce(object: KubeObject): CoordinationCluster {
  const cluster = parsed.get(object) ?? parseCoordinationCluster(object);
  parsed.set(object, cluster);
  return cluster;
}

const served = new WeakMap<KubeObject, KubeObject>();

/** With its namespace, and the entries of a Secret in base64. */
function asServed(object: Secret): KubeObject {
  const known = served.get(object);
  if (known !== undefined) return known;
  const encoded = Object.entries(object.stringData ?? {}).map(([key, value]) => [key, btoa(value)] as const);
  const data = object.kind === 'Secret' ? { data: Object.fromEntries(encoded) } : {};
  const result = { ...object, ...data, metadata: { ...object.metadata, namespace: 'default' } };
  served.set(object, result);
  return result;
}

type Located = Pick<ResourceType, 'plural'>;

/** With a spec, it expands a claim or redirects a Service; without one, it changes labels or annotations. */
interface ObjectPatch {
  readonly metadata: {
    readonly uid: string;
    readonly resourceVersion?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec?:
    { readonly resources: { readonly requests: { readonly storage: string } } } | { readonly selector: object };
}

const KINDS_BY_PLURAL = new Map<string, string>(
  [COORDINATION_CLUSTER, COORDINATION_BACKUP_SCHEDULE, ...Object.values(KINDS)].map(({ plural, kind }) => [
    plural,
    kind,
  ]),
);

function kindOf({ plural }: Located): string {
  return KINDS_BY_PLURAL.get(plural) ?? plural;
}

function requireThat(condition: boolean): void {
  if (!condition) throw new ApiError('write', 409, { reason: 'Conflict' });
}
