import { DEFAULT_CLIENT_PORT } from '../../../api/ports.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { TakeOverStatus } from '../../../api/take-over.ts';
import { peerLine } from '../../../client/take-over/source-ensemble.ts';
import { memberSlots, PORTS, type MemberRole, type MemberSlot } from '../names.ts';

/** The take-over of this cluster. One with the UID of another resource was copied by a backup tool, and is ignored. */
export function takeOverRecord({ status, metadata }: CoordinationCluster): TakeOverStatus | undefined {
  return status?.takeOver?.id === metadata.uid ? status?.takeOver : undefined;
}

/** The take-over while the members of the cluster share an ensemble with the source. */
export function activeRecord(cluster: CoordinationCluster): TakeOverStatus | undefined {
  const record = takeOverRecord(cluster);
  return record === undefined || ['Reverted', 'Securing', 'Completed'].includes(record.stage) ? undefined : record;
}

/** The members of the cluster that join the source. */
export function joiningSlots(cluster: CoordinationCluster, { replicas }: TakeOverStatus): MemberSlot[] {
  return memberSlots(cluster, { participant: replicas, observer: 0 });
}

/** The `server.N` lines of the source. */
export function sourceLines({ servers }: TakeOverStatus): string[] {
  return servers.map((server) => [peerLine(server), server.clientPort ?? []].flat().join(';'));
}

/** The `server.N` line of a member of the cluster in the ensemble of the source. */
export function joiningLine({ id, host }: { readonly id: number; readonly host: string }, role: MemberRole): string {
  return `${peerLine({ id, host, role, quorumPort: PORTS.quorum, electionPort: PORTS.election })};${DEFAULT_CLIENT_PORT}`;
}

/**
 * The servers in the zoo.cfg of joining members; undefined without a take-over. These members are observers there, so that they cannot
 * form a quorum of their own. They vote only by a configuration that the source has committed.
 */
export function takeOverServers(cluster: CoordinationCluster): string[] | undefined {
  const record = activeRecord(cluster);
  if (record === undefined) return undefined;
  const own = joiningSlots(cluster, record).map(({ serverId: id, host }) => joiningLine({ id, host }, 'observer'));
  return [...sourceLines(record), ...own];
}

/** The keys of zoo.cfg that a take-over overrides. */
export function takeOverKeys(cluster: CoordinationCluster): Record<string, string> {
  // Clients get a secret password when they reconnect, which all of them do during this rolling restart.
  if (takeOverRecord(cluster)?.stage === 'Securing') return { 'sessionPassword.apache': 'accept' };
  const record = activeRecord(cluster);
  if (record === undefined) return {};
  // An attached member stays an observer by ignoring the leader's configuration, which does not list it.
  return { 'sessionPassword.apache': 'issue', reconfigEnabled: String(!record.attachOnly) };
}
