import type { KubeObject } from '../../../api/objects.ts';

/** `namespace/name`; the namespace is empty for cluster-scoped objects. */
export type ObjectKey = string;

/** The key of an object: `namespace/name`. */
export function keyOf({ metadata }: Pick<KubeObject, 'metadata'>): ObjectKey {
  return `${metadata.namespace ?? ''}/${metadata.name}`;
}

/** Splits a key into namespace and name. */
export function splitKey(key: ObjectKey): { readonly namespace: string; readonly name: string } {
  const slash = key.indexOf('/');
  return { namespace: key.slice(0, slash), name: key.slice(slash + 1) };
}

/** A difference between the cache and the API server. */
export interface CacheChange<T extends KubeObject> {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED';
  /** The current state; for a deletion, the last known state. */
  readonly object: T;
}

/** The last known objects of one type. Readers must not modify them. */
export interface ReadableCache<T extends KubeObject> {
  get(key: ObjectKey): T | undefined;
  values(): IterableIterator<T>;
  /** The objects of a namespace that have this value in the label `app.kubernetes.io/instance`. It uses an index. */
  ofInstance(namespace: string, instance: string): readonly T[];
}

/** One view of the caches of several namespaces. */
export function combineCaches<T extends KubeObject>(caches: readonly ReadableCache<T>[]): ReadableCache<T> {
  return {
    get: (key) => caches.find((cache) => cache.get(key) !== undefined)?.get(key),
    ofInstance: (namespace, instance) => caches.flatMap((cache) => cache.ofInstance(namespace, instance)),
    *values() {
      for (const cache of caches) yield* cache.values();
    },
  };
}

/** Stores the last known objects of one type, and reports what each list or watch event changed. */
export class ObjectCache<T extends KubeObject> implements ReadableCache<T> {
  readonly #objects = new Map<ObjectKey, T>();
  /** By `namespace/instance`. */
  readonly #instances = new Map<string, Map<ObjectKey, T>>();

  get(key: ObjectKey): T | undefined {
    return this.#objects.get(key);
  }

  values(): IterableIterator<T> {
    return this.#objects.values();
  }

  ofInstance(namespace: string, instance: string): readonly T[] {
    return [...(this.#instances.get(`${namespace}/${instance}`)?.values() ?? [])];
  }

  /** Replaces the content with a full list. Objects missing from it were deleted while no watch was open. */
  replace(items: readonly T[]): CacheChange<T>[] {
    const present = new Set(items.map(keyOf));
    const deleted = [...this.#objects.values()].filter((object) => !present.has(keyOf(object)));
    return [...deleted.flatMap((object) => this.remove(object)), ...items.flatMap((object) => this.put(object))];
  }

  /** Stores an object. If its UID differs, the old object was deleted and another one created under the same name. */
  put(object: T): CacheChange<T>[] {
    const key = keyOf(object);
    const before = this.#objects.get(key);
    // They are half of an object's memory, and nothing reads them.
    Reflect.deleteProperty(object.metadata, 'managedFields');
    this.#objects.set(key, object);
    if (before !== undefined && instanceOf(before) !== instanceOf(object)) this.#removeFromIndex(before);
    this.#instances.set(
      instanceOf(object),
      (this.#instances.get(instanceOf(object)) ?? new Map<ObjectKey, T>()).set(key, object),
    );
    if (before === undefined) return [{ type: 'ADDED', object }];
    if (before.metadata.uid !== object.metadata.uid) {
      return [
        { type: 'DELETED', object: before },
        { type: 'ADDED', object },
      ];
    }
    return before.metadata.resourceVersion === object.metadata.resourceVersion ? [] : [{ type: 'MODIFIED', object }];
  }

  /** Removes an object. */
  remove(object: T): CacheChange<T>[] {
    const known = this.#objects.get(keyOf(object));
    if (known === undefined) return [];
    this.#objects.delete(keyOf(object));
    this.#removeFromIndex(known);
    return [{ type: 'DELETED', object }];
  }

  #removeFromIndex(object: T): void {
    const objects = this.#instances.get(instanceOf(object));
    objects?.delete(keyOf(object));
    if (objects?.size === 0) this.#instances.delete(instanceOf(object));
  }
}

function instanceOf({ metadata: { namespace = '', labels } }: KubeObject): string {
  return `${namespace}/${labels?.['app.kubernetes.io/instance'] ?? ''}`;
}
