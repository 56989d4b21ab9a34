import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { sessionSecretName } from '../../resources/names.ts';
import { operatorSecret, separateSessionSecret } from '../../resources/operator-secret.ts';
import type { Observed } from '../model/observed.ts';
import type { Step } from '../model/result.ts';
import { findObject } from './objects.ts';

/** Creates the Secret of the super user, or the one with the session secret, if it is missing. */
export function createSecret(cluster: CoordinationCluster, observed: Observed): readonly Step[] {
  const { superUser, hasSeparateSessionSecret, derivedSecrets, existing } = observed;
  if (superUser === undefined)
    return [{ do: 'create', kind: 'Secret', object: operatorSecret(cluster, derivedSecrets) }];
  const exists = findObject(existing, 'Secret', sessionSecretName(cluster)) !== undefined;
  if (hasSeparateSessionSecret !== true || exists) return [];
  return [{ do: 'create', kind: 'Secret', object: separateSessionSecret(cluster, derivedSecrets) }];
}
