import type { ForeignServer, MembershipStatus } from '../../../api/cluster-status.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { allMemberSlots } from '../../resources/names.ts';
import type { MemberReport } from '../model/member-report.ts';
import type { Observed } from '../model/observed.ts';

// A foreign server is in the configuration of the ensemble, but is no member of this CoordinationCluster: it runs in another Kubernetes
// cluster, or belongs to an ensemble that this one has joined. It counts for the quorum, and scaling never adds or removes it.

/** Whether no member of this cluster can have the id. */
export function isForeignId(cluster: CoordinationCluster, id: number): boolean {
  return !allMemberSlots(cluster).some(({ serverId }) => serverId === id);
}

/** The servers through which the first member finds an existing ensemble. Empty for a cluster that forms its own. */
export function joinedServers({ spec }: CoordinationCluster): ForeignServer[] {
  return (spec.bootstrap?.join?.servers ?? []).map((line) => {
    const [key = '', address = ''] = line.split('=');
    return { id: Number(key.slice('server.'.length)), role: 'participant', address: `${address}:participant` };
  });
}

/** The foreign servers that vote. */
export function foreignVoters({ foreignServers = [] }: MembershipStatus): ForeignServer[] {
  return foreignServers.filter(({ role }) => role === 'participant');
}

/** The foreign voters that are known not to serve, or to be sick. @param leader Its report, if it is a member of this cluster. */
export function absentForeignVoters(
  membership: MembershipStatus,
  leader: MemberReport | undefined,
  { unreadyForeignVoters }: Observed,
): ForeignServer[] {
  const following = leader?.learners?.filter(({ sick }) => sick !== true).map(({ id }) => id);
  return foreignVoters(membership).filter(({ id }) =>
    following === undefined ? unreadyForeignVoters?.has(id) : !following.includes(id),
  );
}

/** The host name or IP address of a foreign server. */
export function hostOf({ address }: ForeignServer): string {
  return address.replace(/:\d+:\d+:[a-z].*$/, '');
}

/** The host name of a server without the name of its pod. */
export function domainOf(server: ForeignServer): string {
  return hostOf(server).replace(/^[-a-z0-9]+\./, '');
}

/** Whether the host of a server is in one of `multiCluster.peerDomains`. */
export function isInPeerDomain({ spec }: CoordinationCluster, server: ForeignServer): boolean {
  return spec.multiCluster?.peerDomains.includes(domainOf(server)) ?? false;
}

/** Foreign servers for a message: `server.31 (zk-30.west.example.com)`. */
export function listForeign(servers: readonly ForeignServer[]): string {
  return servers.map((server) => `server.${server.id} (${hostOf(server)})`).join(', ');
}
