import type { KubeObject } from '../../../api/objects.ts';
import type { Logger } from '../../../common/types.ts';
import { Backoff } from '../backoff.ts';
import type { KubeClient, Scope } from '../client/kube-client.ts';
import type { ResourceLocation } from '../client/resource-path.ts';
import { delay } from '../delay.ts';
import { isForbidden, isNotFound, requiresRelist, retryAfterMs } from '../client/errors.ts';
import { ObjectCache, type CacheChange, type ReadableCache } from './object-cache.ts';

/** Options of a {@link Reflector}. */
export interface ReflectorOptions<T extends KubeObject> {
  readonly client: Pick<KubeClient, 'list' | 'watch'>;
  readonly type: ResourceLocation;
  readonly scope: Scope;
  /** It is no failure if the type does not exist, or may not be listed. The reflector keeps trying. */
  readonly isOptional?: boolean | undefined;
  readonly logger: Logger;
  /** Receives every change, in order. Must not throw. */
  readonly onChange: (change: CacheChange<T>) => void;
  /** Called for every failed list or watch. */
  readonly onFailure: () => void;
}

/**
 * After this many failures in a row the reflector lists again instead of resuming the watch: after a restore of
 * etcd from a backup, the API server may never reach the last known resource version.
 */
const FAILED_WATCHES_MAX = 5;

/** A watch that ends without an event after this many milliseconds was healthy. One that ends at once must not be repeated at once. */
const QUIET_WATCH_MIN_MS = 10_000;

/**
 * Keeps a cache of one resource type up to date: it lists all objects once and then watches for changes. After a broken
 * connection it resumes the watch from the last resource version. It lists again only if the API server no longer has
 * that version, and then also reports the objects deleted in between. It retries after any failure.
 */
export class Reflector<T extends KubeObject> {
  readonly #options: ReflectorOptions<T>;
  readonly #cache = new ObjectCache<T>();
  readonly #synced = Promise.withResolvers<void>();
  readonly #backoff = new Backoff(200, 15_000);
  #hasSynced = false;
  #resourceVersion: string | undefined;
  #failuresInARow = 0;

  constructor(options: ReflectorOptions<T>) {
    this.#options = options;
  }

  /** The last known objects. */
  get cache(): ReadableCache<T> {
    return this.#cache;
  }

  /** Whether the first list is complete. */
  get hasSynced(): boolean {
    return this.#hasSynced;
  }

  /** Resolves when the first list is complete. */
  get synced(): Promise<void> {
    return this.#synced.promise;
  }

  /** Runs until the signal aborts; never rejects. */
  async run(stop: AbortSignal): Promise<void> {
    const { scope } = this.#options;
    while (!stop.aborted) {
      let minDelayMs = 0;
      try {
        this.#resourceVersion ??= await this.#list();
        await this.#watch(this.#resourceVersion, stop);
      } catch (error) {
        this.#failuresInARow += 1;
        if (requiresRelist(error) || this.#failuresInARow >= FAILED_WATCHES_MAX) this.#resourceVersion = undefined;
        // A deleted namespace takes the operator's RoleBinding with it. That must not stop the work in the other namespaces.
        if (scope.namespace !== undefined && isForbidden(error)) this.#markSynced();
        minDelayMs = retryAfterMs(error);
        this.#reportFailure(error);
      }
      // The API server ends each watch after a few minutes. The delay is short then, because that resets the backoff.
      if (!stop.aborted) await delay(Math.max(this.#backoff.next(), minDelayMs), stop);
    }
  }

  #reportFailure(error: unknown): void {
    const { type, isOptional, logger, onFailure } = this.#options;
    if (isOptional === true && (isNotFound(error) || isForbidden(error))) {
      const message = `${type.plural} are ignored until the CRDs and the roles of this version are applied`;
      if (this.#failuresInARow === 1) logger.warn(message, { error: String(error) });
      this.#markSynced();
      return;
    }
    onFailure();
    logger.warn(`watching ${type.plural} failed; trying again`, { error: String(error) });
  }

  async #list(): Promise<string> {
    const { client, type, scope } = this.#options;
    const listing = await client.list<T>(type, scope);
    this.#report(this.#cache.replace(listing.items));
    this.#markSynced();
    return listing.resourceVersion;
  }

  #markSynced(): void {
    this.#hasSynced = true;
    this.#synced.resolve();
  }

  async #watch(from: string, stop: AbortSignal): Promise<void> {
    const { client, type, scope } = this.#options;
    const startedMs = performance.now();
    for await (const event of client.watch<T>(type, scope, from, stop)) {
      this.#noteSuccess();
      if (event.type !== 'BOOKMARK') {
        const { object } = event;
        this.#report(event.type === 'DELETED' ? this.#cache.remove(object) : this.#cache.put(object));
      }
      this.#resourceVersion = event.object.metadata.resourceVersion ?? this.#resourceVersion;
    }
    if (performance.now() - startedMs >= QUIET_WATCH_MIN_MS) this.#noteSuccess();
  }

  #noteSuccess(): void {
    this.#backoff.reset();
    this.#failuresInARow = 0;
  }

  #report(changes: readonly CacheChange<T>[]): void {
    for (const change of changes) this.#options.onChange(change);
  }
}
