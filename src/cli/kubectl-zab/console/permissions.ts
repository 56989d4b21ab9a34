import { namespaceOf } from '../../../operator/resources/names.ts';
import { rejected, type Target } from '../clusters.ts';

/** A verb and a resource of the core group, as `kubectl auth can-i` takes them, and the name of an object. */
export type Permission = readonly [verb: string, resource: string, name?: string];

/** @throws CodedError ZK_OPERATION_REJECTED, which names all that are missing */
export async function requirePermissions(
  target: Target,
  purpose: string,
  permissions: readonly Permission[],
): Promise<void> {
  const allowed = await Promise.all(permissions.map((permission) => isAllowed(target, permission)));
  const missing = permissions.filter((_, index) => allowed[index] !== true).map((each) => `'${each.join(' ')}'`);
  if (missing.length === 0) return;
  throw rejected(
    `${purpose} needs the Kubernetes permission ${missing.join(' and ')} in the namespace ${namespaceOf(target.cluster)}; ask an administrator for a Role with it`,
  );
}

async function isAllowed({ kubectl, cluster }: Target, [verb, path, name]: Permission): Promise<boolean> {
  const [resource, subresource] = path.split('/');
  const review = {
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SelfSubjectAccessReview',
    spec: { resourceAttributes: { namespace: namespaceOf(cluster), verb, resource, subresource, name } },
  };
  const args = ['create', '--filename=-', '--validate=false', '--output=jsonpath={.status.allowed}'];
  return (await kubectl.run(args, JSON.stringify(review))) === 'true';
}
