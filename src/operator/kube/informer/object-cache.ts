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
}

/** One view of the caches of several namespaces. */
export function combineCaches<T extends KubeObject>(caches: readonly ReadableCache<T>[]): ReadableCache<T> {
  return {
    get: (key) => caches.find((cache) => cache.get(key) !== undefined)?.get(key),
    *values() {
      for (const cache of caches) yield* cache.values();
    },
  };
}

/** Stores the last known objects of one type, and reports what each list or watch event changed. */
export class ObjectCache<T extends KubeObject> implements ReadableCache<T> {
  readonly #objects = new Map<ObjectKey, T>();

  get(key: ObjectKey): T | undefined {
    return this.#objects.get(key);
  }

  values(): IterableIterator<T> {
    return this.#objects.values();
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
    this.#objects.set(key, object);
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
    return this.#objects.delete(keyOf(object)) ? [{ type: 'DELETED', object }] : [];
  }
}
