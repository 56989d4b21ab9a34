import type { QuorumKerberos, TakeOverStatus } from '../../../api/take-over.ts';

// Apache ZooKeeper admits a principal only if it has the host of a server that it knew at its start (QuorumPeer.initialize). So the members
// log in as an old server, and zabkeeper admits the old hosts also after they have left. Logins to a member are for its own host.

type Servers = readonly Pick<TakeOverStatus['servers'][number], 'name' | 'host'>[];

/** A member of the cluster, or zabkeeper in a pod of the source. */
export type PodKind = 'member' | 'replacement';

/** The principal to which others log in at this host. */
export function servicePrincipalAt({ servicePrincipal, realm }: QuorumKerberos, host: string): string {
  return `${withHost(servicePrincipal, host.toLowerCase())}@${realm}`;
}

/** The principal as which a pod logs in. That of replaced pods may contain `{hostname}`. */
export function learnerPrincipalOf(kerberos: QuorumKerberos, [first]: Servers, pod: PodKind): string {
  const { servicePrincipal, learnerPrincipal = servicePrincipal, realm } = kerberos;
  const host = first?.host ?? '';
  return `${withHost(learnerPrincipal, pod === 'member' ? host : host.replace(/^[^.]+/, '{hostname}'))}@${realm}`;
}

/** The keys `quorum.auth.kerberos.*` of zoo.cfg, except the keytab. */
export function kerberosKeys(kerberos: QuorumKerberos, servers: Servers, pod: PodKind): Record<string, string> {
  return {
    'quorum.auth.kerberos.servicePrincipal': kerberos.servicePrincipal,
    'quorum.auth.kerberos.learnerPrincipal': learnerPrincipalOf(kerberos, servers, pod),
    'quorum.auth.kerberos.kdcs': kerberos.kdcs.join(','),
    'quorum.auth.kerberos.extraHosts': servers.map(({ host }) => host).join(','),
  };
}

function withHost(principal: string, host: string): string {
  return principal.replace(/\/_HOST$/, () => `/${host}`);
}
