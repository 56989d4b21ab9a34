import type { ForeignServer } from '../../../api/cluster-status.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { DEFAULT_CLIENT_PORT } from '../../../api/ports.ts';
import { FINAL_STAGES, type TakeOver, type TakeOverStatus } from '../../../api/take-over.ts';
import { assert } from '../../../common/errors.ts';
import {
  DNS_CACHE_MS,
  hasSameServers,
  resolveWildcards,
  type ServerProbe,
  type SourceConfiguration,
  type SourceServer,
} from '../../../client/take-over/source-ensemble.ts';
import { isPodReady, type Pod } from '../../resources/kubernetes.ts';
import { joinHostPort, type MemberRole } from '../../resources/names.ts';
import { revisionOf } from '../../resources/take-over/interim-sets.ts';
import type { SourceSet } from '../../resources/take-over/source-objects.ts';
import type { Observed, ObservedSource } from '../model/observed.ts';
import { diagnosePod, elapsedMs, type Diagnosis } from '../shared/pod-diagnosis.ts';
import { majorityOf, summarizeMembers, type Member, type Members } from './members.ts';
import { idsByRole, type Membership } from './membership.ts';
import type { ObservedMember } from './observed-member.ts';
import { startedTakeOver } from './stage.ts';
import { podNames } from './stateful-sets.ts';

// Apache ZooKeeper has no `GET /status`. So during a take-over, roles and readiness are read through the client ports, of the
// members too. To all other duties the old servers are foreign servers, see `foreign-servers.ts`.

/** The source of a take-over, with what the manifest asks of it. */
export interface Source extends ObservedSource {
  readonly request: TakeOver;
}

/** A server of the source, or a member of the cluster that joins it. */
export interface Server {
  readonly id: number;
  readonly name: string;
  readonly host: string;
  /** It is a member of the cluster. */
  readonly isOwn: boolean;
  /** Its client port as `host:port`; undefined while it has no pod with an address. */
  readonly address: string | undefined;
  readonly pod: Pod | undefined;
  readonly probe: ServerProbe | undefined;
  readonly diagnosis: Diagnosis | undefined;
  /** By the leader's configuration; undefined if that does not list it, or if there is no leader. */
  readonly role: MemberRole | undefined;
  readonly isVoter: boolean;
  /** It has just committed a session, has the leader's configuration, and its pod is ready. */
  readonly isServing: boolean;
}

/** The ensemble of a take-over that has started. */
export interface SharedEnsemble {
  readonly record: TakeOverStatus;
  readonly oldServers: readonly Server[];
  readonly newServers: readonly Server[];
  /** Those of both that the leader lists. */
  readonly listed: readonly Server[];
  readonly leader: Server | undefined;
  /** The leader's. */
  readonly configuration: SourceConfiguration | undefined;
}

/** Whether the way back is closed. */
export function isFinal({ stage }: TakeOverStatus): boolean {
  return FINAL_STAGES.some((final) => final === stage);
}

/** The pods of a source that is a StatefulSet: as recorded, or else as it has them now. */
export function sourcePodNames(cluster: CoordinationCluster, set: SourceSet | undefined): string[] {
  return startedTakeOver(cluster)?.servers.map(({ name }) => name) ?? (set === undefined ? [] : podNames(set));
}

/** `host:port` of a pod that has an address. */
export function podAddress(pod: Pod | undefined, port: number): string | undefined {
  const { podIP = '' } = pod?.status ?? {};
  return podIP === '' ? undefined : joinHostPort(podIP, port);
}

/**
 * The cluster as it runs beside the source, which has none of its certificates. Listeners that depend on TLS open afterwards, unless they
 * have the stores of the source.
 */
export function withoutTls(cluster: CoordinationCluster): CoordinationCluster {
  const { spec } = cluster;
  const listeners = spec.listeners
    .filter(({ tls, authentication }) => tls !== 'Required' && !authentication.includes('x509'))
    .map((listener) => Object.assign({}, listener, { tls: 'Disabled' } as const));
  const hasStores = spec.bootstrap?.takeOver?.clientTls !== undefined;
  return { ...cluster, spec: { ...spec, tls: { ...spec.tls, enabled: false }, ...(!hasStores && { listeners }) } };
}

/** The source of a cluster that is in a stage of a take-over. */
export function deriveSource(cluster: CoordinationCluster, { source }: Observed): Source {
  const request = cluster.spec.bootstrap?.takeOver;
  // An unobserved source would look like one that is gone.
  assert(request !== undefined && source !== undefined, 'the source of a take-over is observed');
  const record = startedTakeOver(cluster);
  const allowsWildcards = request.statefulSet !== undefined || (record?.attachOnly ?? request.goal === 'Attach');
  const probes = allowsWildcards ? resolveWildcards(source.probes, record?.servers) : source.probes;
  return { ...source, request, probes };
}

/** Relates the recorded servers and the joining members to their probes. */
export function sharedEnsemble(
  { status }: CoordinationCluster,
  record: TakeOverStatus,
  source: Source,
  candidates: readonly ObservedMember[],
  { now }: Observed,
): SharedEnsemble {
  const leaders = [...source.probes.values()].filter(
    (probe) => probe.mode === 'leader' && probe.configuration !== undefined,
  );
  const leading = leaders.length === 1 ? leaders[0] : undefined;
  const configuration = leading?.configuration;
  const probed = (server: Omit<Server, 'probe' | 'role' | 'isVoter' | 'isServing'>, isUp: boolean): Server => {
    const probe = source.probes.get(server.name);
    const role = configuration?.servers.find(({ id, host }) => id === server.id && host === server.host)?.role;
    const isCurrent =
      probe?.configuration !== undefined &&
      (configuration === undefined || role === undefined || hasSameServers(probe.configuration, configuration));
    return { ...server, probe, role, isVoter: role === 'participant', isServing: isCurrent && isUp };
  };
  const { statefulSet: layout } = record;
  const oldServers = record.servers.map(({ id, name, host }) => {
    const pod = source.pods.find(({ metadata }) => metadata.name === name);
    const address = layout === undefined ? name : podAddress(pod, layout.clientPort);
    const isWanted = source.set !== undefined && podNames(source.set).includes(name);
    const lastRejection = isWanted ? status?.sourcePodRejections?.[name] : undefined;
    const isServer = revisionOf(pod) !== undefined;
    const diagnosis = layout && diagnosePod(pod, { container: layout.container, isServer, lastRejection, now });
    const isUp = layout === undefined || (pod !== undefined && isPodReady(pod));
    return probed({ id, name, host, isOwn: false, pod, address, diagnosis }, isUp);
  });
  const newServers = candidates
    .filter(({ slot }) => slot.role === 'participant' && slot.index < record.replicas)
    .map(({ slot: { serverId: id, podName: name, host }, pod, diagnosis, isPodReady: isUp }) =>
      probed({ id, name, host, isOwn: true, pod, address: podAddress(pod, DEFAULT_CLIENT_PORT), diagnosis }, isUp),
    );
  const servers = [...oldServers, ...newServers];
  const listed = servers.filter(({ role }) => role !== undefined);
  const leader = leading && servers.find(({ probe }) => probe === leading);
  return { record, configuration, oldServers, newServers, listed, leader };
}

const NO_MEMBERSHIP: Membership = { version: '0', voters: [], observers: [], isCurrent: false };

/** The members in the ensemble that they share with the source. There are none before the source is recorded. */
export function probedMembers(
  { status }: CoordinationCluster,
  ensemble: SharedEnsemble | undefined,
  candidates: readonly ObservedMember[],
): Members {
  if (ensemble === undefined) return summarizeMembers([], NO_MEMBERSHIP, undefined, []);
  const { record, oldServers, newServers, leader, configuration } = ensemble;
  const inEnsemble = (member: ObservedMember): Member => {
    const { podName } = member.slot;
    const server = newServers.find(({ name }) => name === podName);
    // A member does not lose its vote by an election.
    const wasVoter = status?.members?.some(({ name, voting }) => name === podName && voting === true) ?? false;
    const isVoter = server !== undefined && (configuration === undefined ? wasVoter : server.isVoter);
    // Attached members are listed only in their own zoo.cfg.
    const isListed = server !== undefined && (isVoter || server.role !== undefined || record.stage === 'Attached');
    // A probe reads after a `sync`, so a member that answers it is not behind.
    const isServing = server?.isServing ?? false;
    return { ...member, isVoter, isListed, isServing, isInSync: isServing };
  };
  const { version = '0', servers = record.servers } = configuration ?? {};

  const isOwn = (id: number): boolean => newServers.some((own) => own.id === id && own.role !== undefined);
  const foreignServers = servers.filter(({ id }) => !isOwn(id)).map(asForeignServer);
  const summary = summarizeMembers(
    candidates.map(inEnsemble),
    { version, ...idsByRole(servers), foreignServers, isCurrent: leader !== undefined },
    leader?.id,
    foreignServers.filter(({ id }) => oldServers.some((old) => old.id === id && old.isVoter && !old.isServing)),
  );
  return { ...summary, isQuorumUnknown: leader === undefined && mayHaveQuorum(ensemble) };
}

function mayHaveQuorum({ record, oldServers, newServers }: SharedEnsemble): boolean {
  const servers = [...oldServers, ...newServers];
  const silent = servers.filter(({ probe, pod }) => probe === undefined && pod !== undefined && isPodReady(pod));
  // Otherwise the voters may have changed since they were recorded, or have no pods to count.
  const canCount = record.statefulSet !== undefined && !isFinal(record);
  const needed = canCount ? majorityOf(idsByRole(record.servers).voters.length) : 1;
  return silent.length >= needed || servers.some(({ probe }) => probe?.mode !== undefined);
}

function asForeignServer({ id, role, host, quorumPort, electionPort }: SourceServer): ForeignServer {
  return { id, role, address: `${host}:${quorumPort}:${electionPort}:${role}` };
}

/** Why this server must not end yet: it leads, and a follower could still resolve its successor to the address of a deleted pod. */
export function dnsDelay({ leader, listed }: SharedEnsemble, name: string, now: string): string | undefined {
  const isNew = ({ pod }: Server): boolean => {
    const startedAt = pod?.status?.containerStatuses?.[0]?.state?.running?.startedAt;
    return startedAt !== undefined && elapsedMs(startedAt, now) < DNS_CACHE_MS;
  };
  if (name !== leader?.name || !listed.some((server) => server !== leader && isNew(server))) return undefined;
  return `The leader ${name} is stopped next, once DNS caches have the addresses of the new pods`;
}
