import { HttpMethod, PatchStrategy } from '@kubernetes/client-node';
import { apiVersionOf, type KubeObject, type OwnerReference } from '../../../api/objects.ts';
import { CodedError } from '../../../common/errors.ts';
import { ApiError, isNotFound, type ApiStatus } from './errors.ts';
import { IdleTimer } from './idle-timer.ts';
import { jsonLines } from './json-lines.ts';
import { resourcePath, type ResourceLocation } from './resource-path.ts';
import { ResourceVersions } from './resource-versions.ts';
import { retryOnce } from './retry.ts';
import { describeRequest, type ApiRequest, type Transport } from './transport.ts';

/** Which objects of a type to list or watch. */
export interface Scope {
  /** All namespaces if undefined. */
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
  /** Only for a list: it ends after this many objects. */
  readonly itemsMax?: number;
}

/** The objects of a type at one resource version. */
export interface ObjectList<T extends KubeObject> {
  readonly items: readonly T[];
  /** Where a watch that continues this list has to start. */
  readonly resourceVersion: string;
}

/** One event of a watch. A bookmark carries a resource version and no change. */
export type WatchEvent<T extends KubeObject> =
  | { readonly type: 'ADDED' | 'MODIFIED' | 'DELETED'; readonly object: T }
  | { readonly type: 'BOOKMARK'; readonly object: KubeObject };

/** The API server deletes an object only if it still has this UID and, if given, this resource version. */
export interface DeletePreconditions {
  readonly uid: string;
  readonly resourceVersion?: string;
}

/** A write that the API server has confirmed. */
export interface ConfirmedWrite {
  readonly request: ApiRequest;
  /** The object after the write. For a deletion: the object or a Status, as the API server sent it. */
  readonly response: unknown;
}

/** Functions that run around every write. */
export interface WriteHooks {
  /** Throws if this process must not write. Runs immediately before the request is sent, and again while it is unanswered. */
  readonly beforeWrite: () => void;
  /** Receives every write that succeeded. */
  readonly afterWrite: (write: ConfirmedWrite) => void;
}

/** Limit for a read other than a watch, in milliseconds. */
const READ_TIMEOUT_MS = 8_000;

/**
 * Limit for a write, in milliseconds. The API server gives up after 34 s. An admission webhook that does not answer can take 30 s of
 * them, and only then is the write accepted, or rejected with the webhook's name.
 */
const WRITE_TIMEOUT_MS = 35_000;

/** How often an unanswered write checks that it is still permitted. Short enough that it is cancelled before the lease expires. */
export const WRITE_CHECK_INTERVAL_MS = 4_000;

/** The API server ends a watch after this many seconds; the next watch continues from the last resource version. */
const WATCH_TIMEOUT_SECONDS = 120;

/** A watch that has neither data nor ends for this long, in milliseconds, is broken. Kubernetes promises no bookmarks in between. */
export const WATCH_IDLE_TIMEOUT_MS = (WATCH_TIMEOUT_SECONDS + 30) * 1000;

/** Objects per page of a list. */
const PAGE_SIZE = 500;

/** Allows every write and ignores the results. */
export const NO_WRITE_HOOKS: WriteHooks = { beforeWrite: () => undefined, afterWrite: () => undefined };

interface KubeClientOptions {
  readonly transport: Transport;
  readonly fieldManager: string;
  readonly versions: ResourceVersions;
  readonly hooks: WriteHooks;
  readonly maxTimeoutMs: number;
}

/**
 * A client for the Kubernetes API that sends and returns plain JSON.
 *
 * - A read that fails for a transient reason is retried once, see {@link retryOnce}. A write is never retried: the next
 *   reconcile decides whether it is still needed.
 * - A list that is older than a state already seen is rejected, see {@link ResourceVersions}.
 * - A write ends within {@link WRITE_TIMEOUT_MS} and runs the {@link WriteHooks}.
 *
 * All methods throw {@link ApiError} if the API server rejects the request, and CodedError ZK_API_UNREACHABLE if it
 * does not answer.
 */
export class KubeClient {
  readonly #options: KubeClientOptions;

  private constructor(options: KubeClientOptions) {
    this.#options = options;
  }

  /**
   * A client without write hooks.
   *
   * @param fieldManager the name under which the API server records the fields that this client sets
   */
  static fromTransport(transport: Transport, fieldManager: string): KubeClient {
    const versions = new ResourceVersions();
    return new KubeClient({ transport, fieldManager, versions, hooks: NO_WRITE_HOOKS, maxTimeoutMs: Infinity });
  }

  /** A client over the same connection that runs these hooks around its writes. */
  withWriteHooks(hooks: WriteHooks): KubeClient {
    return new KubeClient({ ...this.#options, hooks });
  }

  /** A client over the same connection that limits every request to this many milliseconds. */
  withMaxTimeout(maxTimeoutMs: number): KubeClient {
    return new KubeClient({ ...this.#options, maxTimeoutMs });
  }

  /** The current time by the API server's clock, which also sets the timestamps in objects. */
  now(): Date {
    return new Date(Date.now() + this.#options.transport.clockOffsetMs);
  }

  /** The latest state of an object (a quorum read of etcd); undefined if it does not exist. */
  async get<T extends KubeObject>(
    type: ResourceLocation,
    namespace: string | undefined,
    name: string,
  ): Promise<T | undefined> {
    try {
      const object = await this.#read<T>({ method: HttpMethod.GET, path: resourcePath(type, namespace, name) });
      // As in the caches: nothing reads them, and a settled cluster keeps its last observation.
      Reflect.deleteProperty(object.metadata ?? {}, 'managedFields');
      return object;
    } catch (error) {
      if (isNotFound(error)) return undefined;
      throw error;
    }
  }

  /**
   * The latest state of all objects in the scope (a quorum read of etcd).
   *
   * @throws CodedError ZK_API_STALE if the API server had already sent a newer state before this request
   */
  async list<T extends KubeObject>(type: ResourceLocation, scope: Scope): Promise<ObjectList<T>> {
    const items: T[] = [];
    const latestVersion = this.#options.versions.latest(resourcePath(type));
    let next: string | undefined;
    for (;;) {
      const request: ApiRequest = {
        method: HttpMethod.GET,
        path: resourcePath(type, scope.namespace),
        query: {
          labelSelector: scope.labelSelector,
          fieldSelector: scope.fieldSelector,
          limit: String(scope.itemsMax ?? PAGE_SIZE),
          continue: next,
        },
      };
      const page = await this.#read<RawList<T>>(request);
      // All pages have the resource version of the first.
      if (next === undefined) this.#rejectStale(request, type, page.metadata.resourceVersion, latestVersion);
      // Unlike the objects of a watch, the items of a list have neither apiVersion nor kind.
      const kind = page.kind.replace(/List$/, '');
      for (const item of page.items) items.push({ ...item, apiVersion: apiVersionOf(type), kind });
      next = page.metadata.continue === '' ? undefined : page.metadata.continue;
      if (next === undefined || items.length >= (scope.itemsMax ?? Infinity))
        return { items, resourceVersion: page.metadata.resourceVersion };
    }
  }

  /**
   * Every change after a resource version. Returns when the API server ends the watch, which it does every few minutes.
   *
   * @throws ApiError if the API server reports an error, for example that the resource version has expired
   * @throws CodedError ZK_API_UNREACHABLE if the connection breaks or no data arrives for too long
   */
  async *watch<T extends KubeObject>(
    type: ResourceLocation,
    scope: Scope,
    resourceVersion: string,
    stop: AbortSignal,
  ): AsyncGenerator<WatchEvent<T>> {
    const idleTimer = new IdleTimer(WATCH_IDLE_TIMEOUT_MS);
    const request: ApiRequest = {
      method: HttpMethod.GET,
      path: resourcePath(type, scope.namespace),
      query: {
        watch: 'true',
        allowWatchBookmarks: 'true',
        resourceVersion,
        timeoutSeconds: String(WATCH_TIMEOUT_SECONDS),
        labelSelector: scope.labelSelector,
        fieldSelector: scope.fieldSelector,
      },
      signal: AbortSignal.any([stop, idleTimer.signal]),
    };
    try {
      const response = await this.#options.transport.send(request);
      const stream = response.body.stream();
      if (stream === null) return;
      for await (const line of jsonLines(stream, () => idleTimer.reset())) {
        const event = line as WatchEvent<T> | { readonly type: 'ERROR'; readonly object: ApiStatus };
        if (event.type === 'ERROR')
          throw new ApiError(describeRequest(request), event.object.code ?? 500, event.object);
        this.#options.versions.record(resourcePath(type), event.object.metadata.resourceVersion);
        yield event;
      }
    } catch (error) {
      if (stop.aborted) return;
      if (error instanceof CodedError) throw error;
      const message = `${describeRequest(request)}: the watch was interrupted: ${String(error)}`;
      throw new CodedError('ZK_API_UNREACHABLE', message, { cause: error });
    } finally {
      idleTimer.clear();
    }
  }

  /**
   * Creates or changes an object by server-side apply. Fields that an earlier apply set and this one omits are removed;
   * fields owned by other managers are taken over (`force`), because the operator owns what it applies.
   *
   * @throws ApiError 409 if the metadata has a resource version that is no longer current
   * @see https://kubernetes.io/docs/reference/using-api/server-side-apply/
   */
  async apply<T extends KubeObject>(type: ResourceLocation, object: T): Promise<T> {
    return await this.#apply(resourcePath(type, object.metadata.namespace, object.metadata.name), object);
  }

  /** Like {@link KubeClient.apply}, for the status subresource. */
  async applyStatus<T extends KubeObject>(type: ResourceLocation, object: T): Promise<T> {
    return await this.#apply(`${resourcePath(type, object.metadata.namespace, object.metadata.name)}/status`, object);
  }

  /** Changes single fields by a JSON merge patch, for fields that server-side apply cannot set, such as finalizers. */
  async mergePatch<T extends KubeObject>(
    type: ResourceLocation,
    namespace: string,
    name: string,
    patch: unknown,
    subresource?: 'status',
  ): Promise<T> {
    const path = resourcePath(type, namespace, name);
    return await this.#write<T>({
      method: HttpMethod.PATCH,
      path: subresource === undefined ? path : `${path}/${subresource}`,
      query: { fieldManager: this.#options.fieldManager },
      contentType: PatchStrategy.MergePatch,
      body: patch,
    });
  }

  /** Succeeds if the object no longer exists. Only for the kinds of Kubernetes itself: others take no strategic merge patch. */
  async addOwners(
    type: ResourceLocation,
    namespace: string,
    name: string,
    ownerReferences: readonly OwnerReference[],
  ): Promise<void> {
    try {
      await this.#write({
        method: HttpMethod.PATCH,
        path: resourcePath(type, namespace, name),
        query: { fieldManager: this.#options.fieldManager },
        contentType: PatchStrategy.StrategicMergePatch,
        body: { metadata: { ownerReferences } },
      });
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }

  /** @throws ApiError 409 if the object exists */
  async create<T extends KubeObject>(type: ResourceLocation, object: T, options: { dryRun?: 'All' } = {}): Promise<T> {
    const path = resourcePath(type, object.metadata.namespace);
    const query = { fieldManager: this.#options.fieldManager, ...options };
    return await this.#write<T>({ method: HttpMethod.POST, path, query, body: object });
  }

  /** @throws ApiError 409 if the resource version in the metadata is no longer current */
  async replace<T extends KubeObject>(type: ResourceLocation, object: T): Promise<T> {
    const path = resourcePath(type, object.metadata.namespace, object.metadata.name);
    const query = { fieldManager: this.#options.fieldManager };
    return await this.#write<T>({ method: HttpMethod.PUT, path, query, body: object });
  }

  /**
   * Deletes the object that was observed, and never a newer one with the same name. Succeeds if it no longer exists.
   *
   * @throws ApiError 409 if a precondition does not hold
   */
  async delete(
    type: ResourceLocation,
    namespace: string,
    name: string,
    preconditions: DeletePreconditions,
    propagationPolicy: 'Background' | 'Orphan' = 'Background',
  ): Promise<void> {
    try {
      await this.#write({
        method: HttpMethod.DELETE,
        path: resourcePath(type, namespace, name),
        body: { apiVersion: 'v1', kind: 'DeleteOptions', propagationPolicy, preconditions },
      });
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }

  /**
   * Deletes the pod with this UID if its PodDisruptionBudget allows that. It takes no resource version: the API server spends the budget
   * before it checks the preconditions, and a failed check would leave the budget spent for two minutes.
   *
   * @throws ApiError 429 with the cause `DisruptionBudget` if the budget does not allow it
   * @see https://kubernetes.io/docs/concepts/scheduling-eviction/api-eviction/
   */
  async evict(pods: ResourceLocation, namespace: string, name: string, uid: string): Promise<void> {
    const deleteOptions = { preconditions: { uid } };
    await this.#write({
      method: HttpMethod.POST,
      path: `${resourcePath(pods, namespace, name)}/eviction`,
      body: { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace }, deleteOptions },
    });
  }

  async #apply<T extends KubeObject>(path: string, object: T): Promise<T> {
    return await this.#write<T>({
      method: HttpMethod.PATCH,
      path,
      query: { fieldManager: this.#options.fieldManager, force: 'true' },
      contentType: PatchStrategy.ServerSideApply,
      body: object,
    });
  }

  async #write<T>(request: ApiRequest): Promise<T> {
    const { hooks, transport } = this.#options;
    const forbidden = new AbortController();
    const checks = setInterval(() => {
      try {
        hooks.beforeWrite();
      } catch (error) {
        forbidden.abort(error);
      }
    }, WRITE_CHECK_INTERVAL_MS);
    const signal = AbortSignal.any([forbidden.signal, this.#timeout(WRITE_TIMEOUT_MS)]);
    const response = await transport
      .json<T>({ ...request, signal, beforeSend: hooks.beforeWrite })
      .finally(() => clearInterval(checks));
    hooks.afterWrite({ request, response });
    return response;
  }

  async #read<T>(request: ApiRequest): Promise<T> {
    const signal = this.#timeout(READ_TIMEOUT_MS);
    return await retryOnce(async () => await this.#options.transport.json<T>({ ...request, signal }), signal);
  }

  #timeout(timeoutMs: number): AbortSignal {
    return AbortSignal.timeout(Math.min(timeoutMs, this.#options.maxTimeoutMs));
  }

  #rejectStale(request: ApiRequest, type: ResourceLocation, resourceVersion: string, latestVersion: bigint): void {
    const { versions } = this.#options;
    if (!versions.isStale(resourcePath(type), resourceVersion, performance.now(), latestVersion)) return;
    const message = `${describeRequest(request)}: the list has resource version ${resourceVersion}, but ${latestVersion} was seen before`;
    throw new CodedError('ZK_API_STALE', message);
  }
}

interface RawList<T> {
  readonly kind: string;
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string };
  readonly items: readonly T[];
}
