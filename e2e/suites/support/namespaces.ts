import { kubectl, list, type KubernetesObject } from './kubectl.ts';

/** Creates a namespace. If an earlier run left one of this name, it is deleted first. */
export async function recreateNamespace(namespace: string): Promise<void> {
  await kubectl(['delete', 'namespace', namespace, '--ignore-not-found', '--timeout=150s'], { timeoutMs: 160_000 });
  await kubectl(['create', 'namespace', namespace]);
}

const KINDS =
  'cc,statefulsets,pods,services,networkpolicies,configmaps,secrets,persistentvolumeclaims,poddisruptionbudgets,jobs';

/** Objects that Kubernetes creates in every namespace, and the pod of the tests' clients. */
const UNRELATED = /^(configmap\/kube-root-ca\.crt|pod\/client|service\/kubernetes)$/;

/** The clusters of a namespace and the objects that the operator created for them, as `kind/name`. */
export async function listOwnObjects(namespace: string): Promise<string[]> {
  const objects = await list<KubernetesObject & { readonly kind: string }>(namespace, KINDS);
  return objects
    .map(({ kind, metadata }) => `${kind.toLowerCase()}/${metadata.name}`)
    .filter((name) => !UNRELATED.test(name))
    .toSorted();
}
