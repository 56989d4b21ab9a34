import operatorModule, { ResourceMetaImpl, type ResourceEvent, type ResourceMeta } from '@dot-i/k8s-operator';
import type { KubeObject } from '../../api/objects.ts';
import { CodedError } from '../../common/errors.ts';
import type { Logger } from '../../common/types.ts';
import { KubeClient, NO_WRITE_HOOKS, type WriteHooks } from './client/kube-client.ts';
import { resourcePath, type ResourceLocation } from './client/resource-path.ts';
import { Transport } from './client/transport.ts';
import { EventDelivery, type EventHandler } from './informer/event-delivery.ts';
import { combineCaches, type ReadableCache } from './informer/object-cache.ts';
import { Reflector } from './informer/reflector.ts';
import type { Metrics } from './metrics.ts';

/** Options of a {@link ResilientOperator}. */
export interface ResilientOperatorOptions {
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** The name under which the API server records the fields that this operator sets. */
  readonly fieldManager: string;
  /** The context of the kubeconfig to use; its current one if undefined. */
  readonly context?: string | undefined;
  /** Objects in these namespaces are not watched. */
  readonly ignoreNamespaces?: readonly string[] | undefined;
}

interface WatchOptions {
  readonly labelSelector?: string;
  /** The operator starts even if the type does not exist, or if it may not list it. */
  readonly isOptional?: boolean | undefined;
}

/**
 * The class `Operator` of `@dot-i/k8s-operator`, made fit for production. A subclass implements `init`, which calls
 * `watchResource` for each resource type; `start` and `stop` control the life cycle.
 *
 * The methods overridden here lose events, end the process on a failed watch, or log write errors instead of throwing
 * them. Subclasses must not call the methods that are inherited unchanged, such as `handleResourceFinalizer` and
 * `patchResourceStatus`: they have the same defects. Use {@link ResilientOperator.client} instead.
 */
export abstract class ResilientOperator extends operatorModule.default {
  /** A client without write hooks. */
  protected readonly client: KubeClient;
  protected readonly metrics: Metrics;
  readonly #log: Logger;
  readonly #fieldSelector: string | undefined;
  readonly #hookedClient: KubeClient;
  readonly #stop = new AbortController();
  /** By resource type, one for each watched namespace. */
  readonly #reflectors = new Map<string, readonly Reflector<KubeObject>[]>();
  readonly #running: Promise<void>[] = [];

  constructor({ logger, metrics, fieldManager, context, ignoreNamespaces = [] }: ResilientOperatorOptions) {
    super(logger);
    if (context !== undefined) this.kubeConfig.setCurrentContext(context);
    this.#log = logger;
    const exclusions = ignoreNamespaces.map((name) => `metadata.namespace!=${name}`);
    this.#fieldSelector = exclusions.length === 0 ? undefined : exclusions.join(',');
    this.metrics = metrics;
    this.client = KubeClient.fromTransport(new Transport(this.kubeConfig, metrics.observeRequest), fieldManager);
    // The hooks are read for each write, since a subclass defines them only after this constructor.
    this.#hookedClient = this.client.withWriteHooks({
      beforeWrite: () => this.writeHooks.beforeWrite(),
      afterWrite: (write) => this.writeHooks.afterWrite(write),
    });
  }

  /** Aborts when {@link ResilientOperator.stop} is called. */
  protected get stopping(): AbortSignal {
    return this.#stop.signal;
  }

  /** Hooks for the writes of statuses and finalizers. */
  protected get writeHooks(): WriteHooks {
    return NO_WRITE_HOOKS;
  }

  /** Which caches are not filled yet, for the readiness probe; undefined if all are. */
  get notSyncedReason(): string | undefined {
    const missing = [...this.#reflectors]
      .filter(([, all]) => all.some(({ hasSynced }) => !hasSynced))
      .map(([path]) => path);
    return missing.length === 0 ? undefined : `waiting for the first list of ${missing.join(', ')}`;
  }

  /** Starts the watches. Resolves when every resource type has been listed, or when the operator is stopped. */
  override async start(): Promise<void> {
    await super.start();
    const { promise: stopped, resolve } = Promise.withResolvers<void>();
    this.stopping.addEventListener('abort', () => resolve(), { once: true });
    await Promise.race([Promise.all([...this.#reflectors.values()].flat().map(({ synced }) => synced)), stopped]);
  }

  /** Ends the watches. {@link ResilientOperator.stopped} resolves when they have ended. */
  override stop(): void {
    this.#stop.abort();
  }

  /** Resolves when all watches and event handlers have ended. */
  async stopped(): Promise<void> {
    await Promise.all(this.#running);
  }

  /**
   * Watches a resource type. Unlike the base class it delivers each change once, delivers every deletion, calls a
   * failed handler again, and resumes after any failure.
   */
  protected override async watchResource(
    group: string,
    version: string,
    plural: string,
    onEvent: EventHandler,
    namespace?: string,
    { labelSelector, isOptional }: WatchOptions = {},
  ): Promise<void> {
    const location: ResourceLocation = { group, version, plural };
    const delivery = new EventDelivery(plural, () => reflector.cache, onEvent);
    const reflector = new Reflector<KubeObject>({
      client: this.client,
      type: location,
      scope: { namespace, labelSelector, fieldSelector: this.#fieldSelector },
      isOptional,
      logger: this.#log,
      onChange: delivery.enqueue,
      onFailure: () => this.metrics.watchFailures.inc({ resource: plural }),
    });
    const path = resourcePath(location);
    this.#reflectors.set(path, [...(this.#reflectors.get(path) ?? []), reflector]);
    this.#running.push(
      reflector.run(this.stopping),
      delivery.run(this.stopping, (key, error, retryInMs) =>
        this.#log.error(`the event handler of ${plural} failed`, { key, error: String(error), retryInMs }),
      ),
    );
  }

  /** The cache of a resource type that is watched. */
  protected cacheOf<T extends KubeObject>(location: ResourceLocation): ReadableCache<T> {
    const reflectors = this.#reflectors.get(resourcePath(location));
    if (reflectors === undefined) throw new CodedError('ZK_ASSERTION', `${location.plural} is not watched`);
    return combineCaches(reflectors.map(({ cache }) => cache)) as ReadableCache<T>;
  }

  /**
   * Replaces the status of a resource. The base class only logs errors.
   *
   * @returns the resource's metadata after the write
   * @throws ApiError 409 if the resource version in `meta` is no longer current
   */
  protected override async setResourceStatus(meta: ResourceMeta, status: unknown): Promise<ResourceMeta> {
    const { apiVersion, kind, name, namespace, resourceVersion } = meta;
    const metadata = { name, ...(namespace === undefined ? {} : { namespace }), resourceVersion };
    return metaOf(meta, await this.#hookedClient.applyStatus(locationOf(meta), { apiVersion, kind, metadata, status }));
  }

  /**
   * Replaces the finalizers of a resource. Returns and throws the same as {@link ResilientOperator.setResourceStatus}.
   */
  protected async replaceFinalizers(meta: ResourceMeta, finalizers: readonly string[]): Promise<ResourceMeta> {
    return await this.#patchMetadata(meta, { resourceVersion: meta.resourceVersion, finalizers });
  }

  /**
   * Asserts that the resource version in `meta` is still current, by a patch without changes. A read does not prove it,
   * because the API server may answer from a cache.
   *
   * @throws ApiError 409 if it is not
   */
  protected async assertVersionCurrent(meta: ResourceMeta): Promise<ResourceMeta> {
    return await this.#patchMetadata(meta, { resourceVersion: meta.resourceVersion });
  }

  async #patchMetadata(meta: ResourceMeta, metadata: object): Promise<ResourceMeta> {
    const { name, namespace = '' } = meta;
    return metaOf(meta, await this.#hookedClient.mergePatch(locationOf(meta), namespace, name, { metadata }));
  }
}

/** The base class identifies a resource type as `plural.group/version`. */
function locationOf({ id, apiVersion }: ResourceMeta): ResourceLocation {
  const slash = apiVersion.indexOf('/');
  return {
    plural: id.slice(0, -apiVersion.length - 1),
    group: slash < 0 ? '' : apiVersion.slice(0, slash),
    version: apiVersion.slice(slash + 1),
  };
}

function metaOf({ id }: ResourceMeta, written: KubeObject): ResourceMeta {
  // The base class declares dates where JSON has strings, but reads none of them here.
  const object: unknown = written;
  return ResourceMetaImpl.createWithId(id, object as ResourceEvent['object']);
}
