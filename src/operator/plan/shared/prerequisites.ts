import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { CLUSTER_FINALIZER, sessionSecretName } from '../../resources/names.ts';
import { operatorSecret, separateSessionSecret } from '../../resources/operator-secret.ts';
import type { Observed } from '../model/observed.ts';
import type { Step } from '../model/step.ts';
import { isTerminating } from './objects.ts';

/** Adds the operator's finalizer if it is missing. The API server rejects that for a terminating resource. */
export function addFinalizer(cluster: CoordinationCluster): readonly Step[] {
  const { finalizers = [] } = cluster.metadata;
  if (finalizers.includes(CLUSTER_FINALIZER) || isTerminating(cluster)) return [];
  return [{ do: 'setFinalizers', finalizers: [...finalizers, CLUSTER_FINALIZER] }];
}

/** Creates the Secret of the super user, or the one with the session secret, if it is missing. */
export function createSecret(cluster: CoordinationCluster, observed: Observed): readonly Step[] {
  const { superUser, hasSeparateSessionSecret, derivedSecrets, existing } = observed;
  if (superUser === undefined)
    return [{ do: 'create', kind: 'Secret', object: operatorSecret(cluster, derivedSecrets) }];
  const exists = existing.some(
    ({ kind, metadata }) => kind === 'Secret' && metadata.name === sessionSecretName(cluster),
  );
  if (hasSeparateSessionSecret !== true || exists) return [];
  return [{ do: 'create', kind: 'Secret', object: separateSessionSecret(cluster, derivedSecrets) }];
}
