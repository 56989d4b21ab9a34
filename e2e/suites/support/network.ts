import { execFileSync } from 'node:child_process';
import type { ClusterUnderTest } from './cluster.ts';
import { runKindScript } from './kind.ts';
import { get, kubectl, type KubernetesObject } from './kubectl.ts';

/** Starts or stops the enforcement of NetworkPolicies in the whole cluster, so only for suites that run alone. */
export async function enforceNetworkPolicies(state: 'on' | 'off'): Promise<void> {
  await runKindScript('network-policy.sh', state);
}

/** The contents of the ConfigMap NAME-client. */
export async function connectionDetails({ namespace, name }: ClusterUnderTest): Promise<Record<string, string>> {
  const configMap = await get<KubernetesObject & { data: Record<string, string> }>(
    namespace,
    'configmap',
    `${name}-client`,
  );
  return configMap?.data ?? {};
}

/** The address of a node, which this machine can reach too. */
export async function nodeAddress(): Promise<string> {
  return kubectl(['get', 'nodes', '-o', 'jsonpath={.items[0].status.addresses[?(@.type=="InternalIP")].address}']);
}

/** A CA in PEM, named as in kazoo. It is also valid as the certificate of a client. */
export function selfSignedAuthority(): { keyfile: string; certfile: string } {
  const args = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 -subj /CN=shop -keyout -'.split(
    ' ',
  );
  const [keyfile = '', certfile = ''] = execFileSync('openssl', args, { encoding: 'utf8', stdio: 'pipe' }).split(
    /(?=-----BEGIN)/,
  );
  return { keyfile, certfile };
}
