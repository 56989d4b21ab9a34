import { DEFAULT_CLIENT_PORT } from '../../../api/ports.ts';
import { FINAL_STAGES, type TakeOver, type TakeOverStatus } from '../../../api/take-over.ts';
import {
  hasSameServers,
  peerLine,
  whyNotServing,
  type ServerProbe,
  type SourceConfiguration,
} from '../../../common/source-ensemble.ts';
import { isPodReady, type Pod } from '../../resources/kubernetes.ts';
import { joinHostPort, SERVER_CONTAINER, type MemberRole } from '../../resources/names.ts';
import { joiningSlots } from '../../resources/take-over/member-config.ts';
import { diagnosePod, explainBriefly, type Diagnosis } from '../shared/pod-diagnosis.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { hold, proceed, type Action, type ObservedSource } from './model.ts';

/** A server of the source, or a member of the cluster that joins it. */
export interface Server {
  readonly id: number;
  readonly name: string;
  readonly host: string;
  /** It has one of the cluster's own names. */
  readonly isOwn: boolean;
  /** Its client port as `host:port`; undefined while it has no pod with an address. */
  readonly address: string | undefined;
  readonly pod: Pod | undefined;
  readonly probe: ServerProbe | undefined;
  readonly diagnosis: Diagnosis | undefined;
  /** By the leader's configuration; undefined if that does not list it, or if there is no leader. */
  readonly role: MemberRole | undefined;
  /** It has just committed a session, has the leader's configuration, and its pod is ready. */
  readonly isServing: boolean;
}

/** Everything that a started take-over decides on. */
export interface TakeOverState {
  /** The cluster's own objects and pods. */
  readonly own: ClusterState;
  readonly source: ObservedSource;
  readonly record: TakeOverStatus;
  readonly goal: TakeOver['goal'];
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

/** `host:port` of a pod that has an address. */
export function podAddress(pod: Pod | undefined, port: number): string | undefined {
  const { podIP = '' } = pod?.status ?? {};
  return podIP === '' ? undefined : joinHostPort(podIP, port);
}

/** Relates the recorded servers to pods and probes. */
export function takeOverState(
  own: ClusterState,
  source: ObservedSource,
  record: TakeOverStatus,
  goal: TakeOver['goal'],
): TakeOverState {
  const { cluster, observed, now } = own;
  const identities = [
    ...record.servers.map(({ id, name, host }) => ({ id, name, host, isOwn: false })),
    ...joiningSlots(cluster, record).map(({ serverId: id, podName: name, host }) => ({ id, name, host, isOwn: true })),
  ];
  const leaders = [...source.probes.values()].filter(
    (probe) => probe.mode === 'leader' && probe.configuration !== undefined,
  );
  const leading = leaders.length === 1 ? leaders[0] : undefined;
  const configuration = leading?.configuration;
  const servers = identities.map(({ id, name, host, isOwn }): Server => {
    const layout = isOwn ? { container: SERVER_CONTAINER, clientPort: DEFAULT_CLIENT_PORT } : record.statefulSet;
    const pod = (isOwn ? observed.pods : source.pods).find(({ metadata }) => metadata.name === name);
    const probe = source.probes.get(name);
    const role = configuration?.servers.find((each) => each.id === id && each.host === host)?.role;
    const isCurrent =
      probe?.configuration !== undefined &&
      (configuration === undefined || role === undefined || hasSameServers(probe.configuration, configuration));
    const creationError = observed.podCreationErrors?.get(name);
    return {
      id,
      name,
      host,
      isOwn,
      pod,
      probe,
      role,
      address: layout === undefined ? name : podAddress(pod, layout.clientPort),
      diagnosis: layout && diagnosePod(pod, { container: layout.container, creationError, now }),
      isServing: isCurrent && (layout === undefined || (pod !== undefined && isPodReady(pod))),
    };
  });
  return {
    own,
    source,
    record,
    goal,
    configuration,
    oldServers: servers.filter(({ isOwn }) => !isOwn),
    newServers: servers.filter(({ isOwn }) => isOwn),
    listed: servers.filter(({ role }) => role !== undefined),
    leader: leading && servers.find(({ probe }) => probe === leading),
  };
}

/** Whether there is a leader, and it is not behind the start of the take-over, as that of a reinstalled ensemble would be. */
export function hasOriginalData({ leader, record }: TakeOverState): boolean {
  return (leader?.probe?.zxid ?? -1) >= Number(record.zxid);
}

/** Holds if the ensemble is no longer the one that was examined. */
export function checkIdentity(state: TakeOverState): Action | undefined {
  const { record, leader, configuration, listed, oldServers } = state;
  if (configuration === undefined) return undefined;
  const remedy = isFinal(record) ? 'Undo that' : 'Undo that, or set goal to Revert and start again';
  if (!hasOriginalData(state)) {
    return hold(
      'SourceInconsistent',
      `${leader?.name} has an earlier zxid than at the start (${record.zxid}), so its data was replaced. ${remedy}`,
    );
  }
  const stranger = configuration.servers.find(({ id }) => !listed.some((server) => server.id === id));
  if (stranger !== undefined) {
    return hold('SourceClaimed', `Another take-over or an administrator has added ${peerLine(stranger)}. ${remedy}`);
  }
  const removed = isFinal(record) ? undefined : oldServers.find(({ role }) => role === undefined);
  return removed && hold('SourceInconsistent', `${removed.name} was removed from the ensemble. ${remedy}`);
}

/** Waits until there is a leader and these servers serve. */
export function awaitServing({ leader, record }: TakeOverState, servers: readonly Server[]): Action | undefined {
  const absent = servers.filter(({ isServing }) => !isServing);
  const remedy = isFinal(record) ? 'Correct that' : 'Correct that, or change the goal';
  for (const { name, diagnosis, probe } of absent) {
    if (diagnosis === undefined || probe !== undefined) continue;
    return hold(
      'TakeOverStalled',
      `${name}: ${explainBriefly(diagnosis)}. ${remedy}; no other server is changed meanwhile`,
    );
  }
  // A server elsewhere has no pod that would show it to be starting.
  const isOverdue = ({ pod, address, diagnosis }: Server): boolean =>
    (pod === undefined ? address : diagnosis) !== undefined;
  const overdue = absent.find(isOverdue);
  if (overdue !== undefined) return hold('SourceUnavailable', whyNotServing(overdue.name, overdue.probe));
  if (absent.length > 0) return proceed(`Waiting for ${absent.map(({ name }) => name).join(', ')} to serve`);
  return leader === undefined ? proceed('Waiting for the ensemble to have one leader') : undefined;
}
