import type { KubeObject, ResourceType } from '../../../api/objects.ts';
import type { KubeClient } from '../../kube/client/kube-client.ts';
import { ApiError, isForbidden } from '../../kube/client/errors.ts';
import { isLarger } from '../../plan/shared/quantity.ts';

const RESOURCE_QUOTA: ResourceType = { group: '', version: 'v1', plural: 'resourcequotas', kind: 'ResourceQuota' };

type Amounts = Readonly<Record<string, string>>;

interface ResourceQuota extends KubeObject {
  readonly status?: { readonly hard?: Amounts; readonly used?: Amounts };
}

/** `exceeded quota: team, requested: pods=1, used: pods=2, limited: pods=2`, as the admission plugin ResourceQuota writes it. */
const EXCEEDED = /exceeded quota: ([^\s,]+), requested: (\S+), used: (\S+), limited: (\S+)/;

/**
 * The errors with the present values of the quotas that they name. Kubernetes records only one Event in five minutes about a StatefulSet
 * that fails for long, so the values in the Event may be those of a quota that was changed since.
 *
 * @param errors By the names of the pods.
 */
export async function withCurrentLimits(
  errors: ReadonlyMap<string, string>,
  namespace: string,
  client: Pick<KubeClient, 'get'>,
): Promise<ReadonlyMap<string, string>> {
  const names = new Set([...errors.values()].flatMap((message) => EXCEEDED.exec(message)?.[1] ?? []));
  const read = [...names].map(async (name) => [name, await readQuota(namespace, name, client)] as const);
  const quotas = new Map(await Promise.all(read));
  const update = (message: string): string =>
    message.replace(EXCEEDED, (before: string, name: string, requested: string) => {
      const { used, hard } = quotas.get(name)?.status ?? {};
      if (used === undefined || hard === undefined) return before;
      const resources = [...amountsOf(requested).keys()];
      const print = (amounts: Amounts): string => resources.map((key) => `${key}=${amounts[key] ?? '0'}`).join(',');
      return `exceeded quota: ${name}, requested: ${requested}, used: ${print(used)}, limited: ${print(hard)}`;
    });
  return new Map([...errors].map(([podName, message]) => [podName, update(message)]));
}

/**
 * Whether a quota has rejected a dry run that may succeed once the object with the same name is deleted. That object still counts, so only
 * a quota that is over its limit already rules the successor out. Quotas are the last step of admission, so all others have passed.
 */
export function needsRoomOfPredecessor(error: unknown): boolean {
  const [, , , used, limited] = (error instanceof ApiError ? EXCEEDED.exec(error.serverMessage) : undefined) ?? [];
  if (used === undefined || limited === undefined) return false;
  const limits = amountsOf(limited);
  return [...amountsOf(used)].every(([resource, amount]) => !isLarger(amount, limits.get(resource) ?? '0'));
}

/** Parses `pods=2,requests.cpu=500m`. */
function amountsOf(list: string): ReadonlyMap<string, string> {
  return new Map(list.split(',').map((amount) => amount.split('=') as [string, string]));
}

/** Undefined if the quota is gone, or the operator has no permission to read it: it works without. */
async function readQuota(
  namespace: string,
  name: string,
  client: Pick<KubeClient, 'get'>,
): Promise<ResourceQuota | undefined> {
  try {
    return await client.get<ResourceQuota>(RESOURCE_QUOTA, namespace, name);
  } catch (error) {
    if (isForbidden(error)) return undefined;
    throw error;
  }
}
