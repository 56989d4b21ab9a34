import { setTimeout as sleep } from 'node:timers/promises';
import { COORDINATION_CLUSTER, type CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { apiVersionOf, type KubeObject, type ObjectMeta } from '../../../api/objects.ts';
import { isConflict, isForbidden, isNamespaceTerminating, isPermanent } from '../../kube/client/errors.ts';
import type { KubeClient } from '../../kube/client/kube-client.ts';
import type { ResourceLocation } from '../../kube/client/resource-path.ts';
import type { EventRecorder } from '../../kube/event-recorder.ts';
import { isTerminating } from '../../plan/shared/objects.ts';
import { ownedMetadata } from '../../resources/ensemble.ts';
import { fingerprint } from '../../resources/fingerprint.ts';
import { KINDS } from '../../resources/kubernetes.ts';

const RBAC = 'rbac.authorization.k8s.io';
const ROLE_BINDING = { group: RBAC, version: 'v1', plural: 'rolebindings' };
const SELF_REVIEW = { group: 'authentication.k8s.io', version: 'v1', plural: 'selfsubjectreviews' };

/** See config/rbac. */
const SECRETS_ROLE = 'zabkeeper-operator-secrets';

/** Authorization and admission read caches. After an installation, admission can take 30 seconds to discover the CRDs. */
const GRANT_TIMEOUT_MS = 40_000;
const FIRST_RETRY_MS = 50;
const RETRY_MAX_MS = 2_000;

type Reader = Pick<KubeClient, 'get' | 'list' | 'now'>;

/**
 * A client for observing one cluster, which obtains the right to Secrets when it is missing. The operator has no such right across
 * namespaces. It binds a role in the cluster's namespace, which the admission policy allows only beside a CoordinationCluster, and
 * Kubernetes deletes the binding with the cluster.
 */
export function withSecretAccess(
  client: Reader & Pick<KubeClient, 'create'>,
  cluster: CoordinationCluster,
  events: Pick<EventRecorder, 'record'>,
): Reader {
  let granted: Promise<void> | undefined;
  const grant = async (): Promise<void> => {
    try {
      await untilAllowed(
        async () => await bindRole(client, SECRETS_ROLE, cluster, (name) => ownedMetadata(cluster, name)),
      );
    } catch (error) {
      if (!isPermanent(error)) throw error;
      const message = `The operator has no access to the Secrets of this namespace, and cannot bind ClusterRole ${SECRETS_ROLE}: ${error.serverMessage}. Apply the manifests of the operator again`;
      await events.record(COORDINATION_CLUSTER, cluster, { type: 'Warning', reason: 'StepRejected', message });
      throw error;
    }
  };
  return {
    now: () => client.now(),
    list: async (type, scope) => await client.list(type, scope),
    async get<T extends KubeObject>(type: ResourceLocation, namespace: string | undefined, name: string) {
      try {
        return await client.get<T>(type, namespace, name);
      } catch (error) {
        if (type.plural !== KINDS.Secret.plural || !isForbidden(error)) throw error;
      }
      // A deletion needs no Secret, and Kubernetes would remove a new binding again.
      if (isTerminating(cluster)) return undefined;
      await (granted ??= grant());
      return await untilAllowed(async () => await client.get<T>(type, namespace, name));
    },
  };
}

interface SelfSubjectReview extends KubeObject {
  readonly status?: { readonly userInfo: { readonly username: string } };
}

/** Binds a ClusterRole to the operator, in the namespace of `owner` and for as long as that exists. */
export async function bindRole(
  client: Pick<KubeClient, 'create'>,
  role: string,
  owner: KubeObject,
  metadataOf: (name: string) => ObjectMeta,
): Promise<void> {
  const review = { apiVersion: apiVersionOf(SELF_REVIEW), kind: 'SelfSubjectReview', metadata: { name: '' } };
  const username = (await client.create<SelfSubjectReview>(SELF_REVIEW, review)).status?.userInfo.username;
  const { name, uid } = owner.metadata;
  try {
    await client.create(ROLE_BINDING, {
      apiVersion: apiVersionOf(ROLE_BINDING),
      kind: 'RoleBinding',
      // The binding of an earlier resource or of another installation may still exist.
      metadata: metadataOf(`${name}-operator-${fingerprint([uid, username])}`),
      roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: role },
      subjects: [{ apiGroup: RBAC, kind: 'User', name: username }],
    });
  } catch (error) {
    if (!isConflict(error)) throw error;
  }
}

/** Repeats a rejected request while a new right or policy may still be on its way. */
export async function untilAllowed<T>(request: () => Promise<T>): Promise<T> {
  const deadlineMs = performance.now() + GRANT_TIMEOUT_MS;
  for (let delayMs = FIRST_RETRY_MS; ; delayMs = Math.min(2 * delayMs, RETRY_MAX_MS)) {
    try {
      return await request();
    } catch (error) {
      if (!isPermanent(error) || isNamespaceTerminating(error) || performance.now() > deadlineMs) throw error;
    }
    await sleep(delayMs);
  }
}
