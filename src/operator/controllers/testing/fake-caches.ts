import type { KubeObject } from '../../../api/objects.ts';
import type { CachedKind, ObservationSources } from '../observe/observe.ts';

/** For tests: caches of the objects that `objectsOf` returns, by `namespace/name`. */
export function fakeCaches(
  objectsOf: (kind: CachedKind) => ReadonlyMap<string, KubeObject>,
): ObservationSources['caches'] {
  const cacheOf = (kind: CachedKind) => ({
    get: (key: string) => objectsOf(kind).get(key),
    values: () => objectsOf(kind).values(),
    ofInstance: (namespace: string, instance: string) =>
      [...objectsOf(kind).values()].filter(
        ({ metadata }) =>
          metadata.namespace === namespace && metadata.labels?.['app.kubernetes.io/instance'] === instance,
      ),
  });
  return {
    Service: cacheOf('Service'),
    ConfigMap: cacheOf('ConfigMap'),
    Pod: cacheOf('Pod'),
    PersistentVolumeClaim: cacheOf('PersistentVolumeClaim'),
    NetworkPolicy: cacheOf('NetworkPolicy'),
    PodDisruptionBudget: cacheOf('PodDisruptionBudget'),
  };
}
