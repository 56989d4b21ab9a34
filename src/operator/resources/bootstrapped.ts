import type { CoordinationCluster } from '../../api/coordination-cluster.ts';
import { BOOTSTRAPPED_VARIABLES } from '../../common/environment-variables.ts';
import { ownedMetadata } from './ensemble.ts';
import type { ConfigMap, EnvVar } from './kubernetes.ts';
import { bootstrappedConfigMapName } from './names.ts';

/**
 * Marks an ensemble as bootstrapped, for the pods that took part in the bootstrap.
 *
 * These pods keep the flag `--initialize`, because removing it would restart them. Without this mark, a member that
 * loses its disk later and restarts would vote with an empty one, and committed data could be lost.
 * {@link bootstrappedVariables} passes the mark to the containers. The key is the UID of the cluster, so that a
 * ConfigMap left by a deleted cluster with the same name has no effect.
 */
export function bootstrappedConfigMap(cluster: CoordinationCluster): ConfigMap {
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: ownedMetadata(cluster, bootstrappedConfigMapName(cluster)),
    data: { [keyOf(cluster)]: 'true' },
    // A kubelet could keep the immutable mark of a deleted cluster, and never see this one. See `operator-secret.ts`.
    immutable: false,
  };
}

/**
 * The variables that Kubernetes sets from the ConfigMap whenever a container starts. Not set before the ConfigMap
 * exists.
 */
export function bootstrappedVariables(cluster: CoordinationCluster): EnvVar[] {
  const configMapKeyRef = { name: bootstrappedConfigMapName(cluster), key: keyOf(cluster), optional: true };
  return BOOTSTRAPPED_VARIABLES.map((name) => ({ name, valueFrom: { configMapKeyRef } }));
}

function keyOf({ metadata }: CoordinationCluster): string {
  return metadata.uid ?? '';
}
