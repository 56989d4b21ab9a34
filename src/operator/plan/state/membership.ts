import type { BootstrapLatch, ForeignServer, MembershipStatus } from '../../../api/cluster-status.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { memberSlots, type MemberRole, type MemberSlot } from '../../resources/names.ts';
import type { MemberReport } from '../model/member-report.ts';
import { isForeignId, joinedServers } from './foreign-servers.ts';

/** The ensemble's voting configuration, as far as the operator knows it. */
export interface Membership extends MembershipStatus {
  /**
   * A leader reports it, and no newer version is known. Otherwise it is the last known configuration, and no member may be removed on its
   * account: a member that does not answer may have a newer one.
   */
  readonly isCurrent: boolean;
}

/** The version of the list in zoo.cfg; the first leader of an ensemble replaces it (ZOOKEEPER-1783). */
export const INITIAL_VERSION = '0';

/** The configuration in force. @param leader The report of the leader, or of a member that serves under a foreign one. */
export function currentMembership(
  cluster: CoordinationCluster,
  latch: BootstrapLatch | undefined,
  reports: readonly MemberReport[],
  leader: MemberReport | undefined,
): Membership {
  // The zoo.cfg of a member that joins lists it before the ensemble does.
  const isInformed = ({ serving, configuration }: MemberReport): boolean =>
    latch?.origin !== 'Joined' || serving || configuration.version !== INITIAL_VERSION;
  // A retained volume may have a higher version from another timeline, which says nothing about the leader's ensemble.
  const isRelated = ({ timeline }: MemberReport): boolean =>
    leader === undefined || timeline === undefined || timeline.id === leader.timeline?.id;
  const informed = reports.filter((report) => isInformed(report) && isRelated(report));
  const known = [
    ...recordedMembership(cluster, latch, reports, leader),
    ...informed.map((report) => reportedMembership(cluster, report)),
  ];
  const newest = known.toSorted((a, b) => versionNumber(b) - versionNumber(a))[0];
  const leaders = leader && reportedMembership(cluster, leader);
  if (leaders !== undefined && newest !== undefined && versionNumber(leaders) >= versionNumber(newest)) {
    return { ...leaders, isCurrent: true };
  }
  return { ...(newest ?? initialMembership(cluster, latch)), isCurrent: false };
}

/** The configuration in the status, from an earlier leader. Empty if there is none, or if the members disprove it. */
function recordedMembership(
  { status }: CoordinationCluster,
  latch: BootstrapLatch | undefined,
  reports: readonly MemberReport[],
  leader: MemberReport | undefined,
): MembershipStatus[] {
  const recorded = status?.membership;
  if (latch === undefined || recorded === undefined || Number.isNaN(versionNumber(recorded))) return [];
  return leader !== undefined && isDisproved(recorded, reports, leader) ? [] : [recorded];
}

/**
 * Whether a majority of the recorded voters serves under a leader with an older configuration. A voter that acknowledged a configuration
 * has it on disk and uses it as soon as it serves. So the volumes were replaced by older ones, for instance from a volume snapshot.
 */
function isDisproved(recorded: MembershipStatus, reports: readonly MemberReport[], leader: MemberReport): boolean {
  const isOlder = ({ configuration }: MemberReport): boolean => versionNumber(configuration) < versionNumber(recorded);
  const follows = ({ serverId, serving, epoch, leaderId }: MemberReport): boolean =>
    serving && epoch === leader.epoch && (serverId === leader.serverId || leaderId === leader.serverId);
  const witnesses = reports.filter((one) => recorded.voters.includes(one.serverId) && follows(one) && isOlder(one));
  return isOlder(leader) && witnesses.length > recorded.voters.length / 2;
}

/** The version as a number, for comparisons: a version is a zxid in hexadecimal. */
export function versionNumber({ version }: { readonly version: string }): number {
  return Number.parseInt(version, 16);
}

/** Whether the configuration lists the member, with the role of its slot. */
export function isListed({ voters, observers }: MembershipStatus, { serverId, role }: MemberSlot): boolean {
  return (role === 'participant' ? voters : observers).includes(serverId);
}

function reportedMembership(cluster: CoordinationCluster, { configuration }: MemberReport): MembershipStatus {
  const { version, servers } = configuration;
  const foreignServers = servers.filter(({ id }) => isForeignId(cluster, id));
  return {
    version,
    ...idsByRole(servers.toSorted((a, b) => a.id - b.id)),
    ...(foreignServers.length > 0 && { foreignServers }),
  };
}

export function idsByRole(
  servers: readonly Pick<ForeignServer, 'id' | 'role'>[],
): Record<'voters' | 'observers', number[]> {
  const idsOf = (role: MemberRole): number[] => servers.flatMap((server) => (server.role === role ? server.id : []));
  return { voters: idsOf('participant'), observers: idsOf('observer') };
}

/** The configuration that zoo.cfg lists, valid until the first leader records one. */
export function initialMembership(cluster: CoordinationCluster, latch: BootstrapLatch | undefined): MembershipStatus {
  if (latch?.origin === 'Joined') {
    const foreignServers = joinedServers(cluster);
    return { version: INITIAL_VERSION, ...idsByRole(foreignServers), foreignServers };
  }
  const sizes = { participant: latch?.replicas ?? cluster.spec.replicas, observer: 0 };
  return configurationOf(memberSlots(cluster, sizes));
}

/** The configuration of a zoo.cfg that lists these members. */
export function configurationOf(slots: readonly MemberSlot[]): MembershipStatus {
  return { version: INITIAL_VERSION, ...idsByRole(slots.map(({ serverId: id, role }) => ({ id, role }))) };
}
