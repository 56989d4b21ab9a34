import type { CoordinationCluster } from '../../api/coordination-cluster.ts';
import type { KubeObject } from '../../api/objects.ts';
import { ownedMetadata } from './ensemble.ts';

/** The ServiceAccount of the members. `default` is named too, because Kubernetes keeps the old name when an update leaves it out. */
export function serviceAccountName({ metadata, spec: { serviceAccount } }: CoordinationCluster): string {
  return serviceAccount === undefined ? 'default' : (serviceAccount.name ?? `${metadata.name}-member`);
}

/** The ServiceAccount that the operator creates; undefined if the members use an existing one. */
export function ownServiceAccount(cluster: CoordinationCluster): KubeObject | undefined {
  const { serviceAccount } = cluster.spec;
  if (serviceAccount === undefined || serviceAccount.name !== undefined) return undefined;
  const metadata = {
    ...ownedMetadata(cluster, serviceAccountName(cluster)),
    annotations: serviceAccount.annotations ?? {},
  };
  return { apiVersion: 'v1', kind: 'ServiceAccount', metadata };
}
