import type { ForeignServer } from '../../api/cluster-status.ts';
import { COORDINATION_CLUSTER, type CoordinationCluster } from '../../api/coordination-cluster.ts';
import type { ObjectMeta } from '../../api/objects.ts';
import type { TlsMode } from '../../api/tls.ts';
import { namespaceOf, objectLabels, type SetSizes } from './names.ts';
import { ownerReference } from './owner-reference.ts';
import type { PodIdentity } from './security-context.ts';

/** The values of `sessionPassword.apache` beside its default. */
export type ApachePasswords = 'issue' | 'accept';

/**
 * A CoordinationCluster and the decisions of the plan about it: everything that its Kubernetes objects are generated
 * from.
 */
export interface Ensemble extends PodIdentity {
  readonly cluster: CoordinationCluster;
  /**
   * Pods per role. During scaling this differs from the spec, because it follows the configuration that the ensemble
   * agreed on.
   */
  readonly sizes: SetSizes;
  /** The servers of the ensemble outside this cluster, which a member with an empty disk needs to find the leader. */
  readonly foreignServers?: readonly ForeignServer[] | undefined;
  /** Image of the servers: that of the spec, or else the operator's default. */
  readonly image: string;
  /** While TLS is turned on or off, this differs from the spec. */
  readonly tlsMode: TlsMode;
  /** Only set while the ensemble changes to secret session passwords. */
  readonly apachePasswords?: ApachePasswords | undefined;
  /** The session secret has a Secret of its own, see `operator-secret.ts`. */
  readonly hasSeparateSessionSecret?: boolean | undefined;
  /** Digest of the super user that the operator authenticates as, see `operator-secret.ts`. */
  readonly superDigest: string;
}

/** Metadata of an object that belongs to a cluster and is deleted with it. */
export function ownedMetadata(cluster: CoordinationCluster, name: string): ObjectMeta {
  return {
    name,
    namespace: namespaceOf(cluster),
    labels: objectLabels(cluster),
    ownerReferences: [ownerReference(COORDINATION_CLUSTER, cluster)],
  };
}

/**
 * Builds a value once for each version of a resource and each set of decisions. A plan needs the pod template and
 * zoo.cfg several times, and a settled cluster is planned again every few seconds.
 */
export function oncePerEnsemble<Options extends readonly (string | boolean)[], Value>(
  build: (ensemble: Ensemble, ...options: Options) => Value,
): (ensemble: Ensemble, ...options: Options) => Value {
  const built = new WeakMap<CoordinationCluster, Map<string, Value>>();
  return (ensemble, ...options) => {
    const { cluster, ...decisions } = ensemble;
    const key = JSON.stringify([decisions, options]);
    const values = built.get(cluster) ?? new Map<string, Value>();
    const value = values.get(key) ?? build(ensemble, ...options);
    built.set(cluster, values.set(key, value));
    return value;
  };
}
