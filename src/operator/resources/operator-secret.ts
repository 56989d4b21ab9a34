import type { CoordinationCluster } from '../../api/coordination-cluster.ts';
import { DEFAULT_DIGEST_ALGORITHM, digestAlgorithmOf } from '../../common/digest-auth.ts';
import { digestIdentity } from '../../common/digest-hashes.ts';
import { ownedMetadata } from './ensemble.ts';
import type { Secret } from './kubernetes.ts';
import { operatorSecretName, sessionSecretName } from './names.ts';

/**
 * The credentials of ZooKeeper's super user, which the operator uses to reconfigure the ensemble and to take snapshots.
 * ACLs do not apply to it.
 */
export interface SuperUser {
  readonly username: string;
  readonly password: string;
}

/** What the operator derives for an ensemble from its own key. */
export interface DerivedSecrets {
  /** The password of the super user. */
  readonly password: string;
  /** Makes the passwords of sessions impossible to guess. */
  readonly sessionSecret: string;
}

const USERNAME = 'super';

export function superUser(password: string): SuperUser {
  return { username: USERNAME, password };
}

/**
 * The value of `DigestAuthenticationProvider.superDigest` in the cluster's zoo.cfg. It protects only passwords that
 * cannot be guessed; therefore the operator derives the password from a random key.
 */
export function superDigest({ spec }: CoordinationCluster, { username, password }: SuperUser): string {
  const algorithm = spec.config['DigestAuthenticationProvider.digestAlg']?.toString() ?? '';
  return digestIdentity(`${username}:${password}`, digestAlgorithmOf(algorithm) ?? DEFAULT_DIGEST_ALGORITHM);
}

/**
 * The Secret with the super user's credentials and the session secret. The operator never changes it, because
 * running members know only these values.
 */
export function operatorSecret(cluster: CoordinationCluster, secrets: DerivedSecrets): Secret {
  return ownedSecret(cluster, operatorSecretName(cluster), { username: USERNAME, ...secrets });
}

/** The session secret of a cluster whose {@link operatorSecret} lacks it, because version 0.1 created that. */
export function separateSessionSecret(cluster: CoordinationCluster, { sessionSecret }: DerivedSecrets): Secret {
  return ownedSecret(cluster, sessionSecretName(cluster), { sessionSecret });
}

/**
 * It must not be immutable. A kubelet never reads an immutable object again while a pod of its node refers to the name, so new pods would
 * get the values of a deleted Secret: https://github.com/kubernetes/kubernetes/issues/131589.
 */
function ownedSecret(cluster: CoordinationCluster, name: string, stringData: Record<string, string>): Secret {
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: ownedMetadata(cluster, name),
    type: 'Opaque',
    stringData,
  };
}
