import type { CoordinationCluster } from '../../api/coordination-cluster.ts';
import { ownedMetadata } from './ensemble.ts';
import type { PodDisruptionBudget } from './kubernetes.ts';
import { OBSERVER_LABEL, selectorLabels, statefulSetName } from './names.ts';

/**
 * Limits evictions, such as by a node drain, to one voter at a time. Observers are not covered, because no quorum
 * depends on them.
 *
 * With `IfHealthyBudget`, a member that is not ready is evicted only while enough others are: it may hold the latest
 * writes. A single pod gets `AlwaysAllow`: its budget requires no ready pod, and `IfHealthyBudget` would then allow its
 * eviction while it is ready, but never while it is not (eviction.go of the API server).
 *
 * @param pods The replicas of the voters' StatefulSet.
 * @param setAside Pods of the voters' StatefulSet that have left the configuration. Kubernetes expects as many pods as the StatefulSet
 *   has replicas, so each of them is counted as unavailable, whether it is ready or not, and is allowed for.
 * @param surplus Pods beyond the replicas, while the StatefulSet shrinks or has yet to grow. Kubernetes does not expect them,
 *   but would count a ready one in place of a voter that is down.
 */
export function disruptionBudget(
  cluster: CoordinationCluster,
  pods: number,
  setAside: readonly string[] = [],
  surplus: readonly string[] = [],
): PodDisruptionBudget {
  const excluded = [...setAside, ...surplus];
  const others = { key: 'statefulset.kubernetes.io/pod-name', operator: 'NotIn', values: excluded } as const;
  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: ownedMetadata(cluster, statefulSetName(cluster)),
    spec: {
      maxUnavailable: 1 + setAside.length,
      selector: {
        matchLabels: selectorLabels(cluster),
        matchExpressions: [
          { key: OBSERVER_LABEL.key, operator: 'NotIn', values: [OBSERVER_LABEL.value] },
          ...(excluded.length === 0 ? [] : [others]),
        ],
      },
      unhealthyPodEvictionPolicy: pods === 1 ? 'AlwaysAllow' : 'IfHealthyBudget',
    },
  };
}
