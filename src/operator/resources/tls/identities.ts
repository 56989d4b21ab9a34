import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { advertisedTlsHosts } from '../listeners/external-services.ts';
import { allMemberSlots, clientServiceName, clusterDomainOf, memberAddress, namespaceOf } from '../names.ts';

/** What certificates are for: members among each other, clients of the admin port, and the client ports. */
export const PURPOSES = ['members', 'admin', 'server'] as const;

/** One of {@link PURPOSES}. */
export type Purpose = (typeof PURPOSES)[number];

/** The extended key usages. Only a member's certificate is valid at both ends of a connection. */
export const USAGES = {
  members: ['serverAuth', 'clientAuth'],
  admin: ['clientAuth'],
  server: ['serverAuth'],
} as const satisfies Record<Purpose, unknown>;

/** The file name of the only key pair of a Secret, by Kubernetes' convention. */
export const DEFAULT_FILE = 'tls';

/** The file name of the key pair for the client ports. */
export const SERVER_FILE = 'server';

/** One certificate that an ensemble needs. */
export interface Identity {
  readonly purpose: Purpose;
  /** It is stored as FILE.crt and FILE.key. */
  readonly file: string;
  readonly commonName: string;
  /** The subject alternative names. */
  readonly names: readonly string[];
}

/** All certificates of an ensemble. Possible future members are included, so that scaling never waits for a Secret. */
export function identities(cluster: CoordinationCluster): Identity[] {
  const { name } = cluster.metadata;
  return [
    ...allMemberSlots(cluster).map(({ podName, host }): Identity => ({
      purpose: 'members',
      file: podName,
      commonName: podName,
      // The operator and backup Jobs use the name inside the cluster.
      names: [...new Set([host, memberAddress(cluster, podName)])],
    })),
    { purpose: 'admin', file: DEFAULT_FILE, commonName: `${name}-admin`, names: [adminName(cluster)] },
    { purpose: 'server', file: SERVER_FILE, commonName: clientServiceName(cluster), names: serverNames(cluster) },
  ];
}

/** The name that opens the admin port. The CA alone is not enough, because an issuer may sign for other workloads too. */
export function adminName(cluster: CoordinationCluster): string {
  return `${cluster.metadata.name}-admin.${namespaceOf(cluster)}.svc.${clusterDomainOf(cluster)}`;
}

/** The names and addresses by which clients reach members. */
function serverNames(cluster: CoordinationCluster): string[] {
  const labels = [clientServiceName(cluster), namespaceOf(cluster), 'svc', clusterDomainOf(cluster)];
  return [
    ...labels.map((_, index) => labels.slice(0, index + 1).join('.')),
    memberAddress(cluster, '*'),
    ...advertisedTlsHosts(cluster),
  ];
}
