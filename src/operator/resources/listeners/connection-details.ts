import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { Listener } from '../../../api/listeners.ts';
import type { KubeObject } from '../../../api/objects.ts';
import { ownedMetadata, type Ensemble } from '../ensemble.ts';
import type { ConfigMap } from '../kubernetes.ts';
import { clientServiceName, clusterDomainOf, memberSlots, namespaceOf } from '../names.ts';
import { externalAddress, externalEndpoints } from './external-services.ts';

/**
 * The ConfigMap that clients mount: `LISTENER.connect` and `LISTENER.external-connect` with the connect strings, and `ca.crt`.
 *
 * @param existing Has the Services, with the addresses that Kubernetes has assigned.
 * @param caBundle The CAs that clients must trust, in PEM.
 */
export function connectionDetails(
  { cluster, sizes }: Ensemble,
  existing: readonly KubeObject[],
  caBundle: string | undefined,
): ConfigMap {
  const endpoints = externalEndpoints(cluster, memberSlots(cluster, sizes));
  const data: Record<string, string> = caBundle === undefined ? {} : { 'ca.crt': caBundle };
  for (const listener of cluster.spec.listeners) {
    data[`${listener.name}.connect`] = connectString(cluster, listener);
    const addresses = endpoints
      .filter((one) => one.listener === listener)
      .flatMap((one) => externalAddress(one, existing) ?? []);
    if (addresses.length > 0) data[`${listener.name}.external-connect`] = [...new Set(addresses)].join(',');
  }
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: ownedMetadata(cluster, clientServiceName(cluster)),
    data,
    immutable: false,
  };
}

function connectString(cluster: CoordinationCluster, { port }: Listener): string {
  return `${clientServiceName(cluster)}.${namespaceOf(cluster)}.svc.${clusterDomainOf(cluster)}:${port}`;
}
