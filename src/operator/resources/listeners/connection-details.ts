import type { KubeObject } from '../../../api/objects.ts';
import { ownedMetadata, type Ensemble } from '../ensemble.ts';
import type { ConfigMap } from '../kubernetes.ts';
import { clientHost, clientServiceName, memberSlots } from '../names.ts';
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
    data[`${listener.name}.connect`] = `${clientHost(cluster)}:${listener.port}`;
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
