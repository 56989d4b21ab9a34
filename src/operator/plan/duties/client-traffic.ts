import { CLIENT_TRAFFIC_LABEL, isFenced } from '../../resources/names.ts';
import type { PlannedEvent, Step } from '../model/result.ts';
import { patchMetadata } from '../shared/objects.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isConnected, takesClients, type Member } from '../state/members.ts';
import type { DutyResult } from './duty.ts';

/**
 * Takes a frozen, fenced or replaced member out of the client Service, and returns it once it serves again and is none of these.
 *
 * When a node freezes or loses its network, its kubelet reports nothing any more, and Kubernetes counts the pods on it as ready for
 * another 40 seconds. Clients that connect meanwhile get no response until their sessions expire. The label in the selector of the Service
 * takes effect at once. For a frozen member it is only set to `false` while a quorum serves and another member can take the
 * clients.
 */
export function routeClients(state: ClusterState): DutyResult {
  const { members } = state;
  const frozen = members.filter((member) => isFrozen(member, state));
  const responsive = members.filter((member) => !frozen.includes(member));
  const fenced = effectiveFences(responsive, state);
  const reachable = responsive.filter(
    (member) => !fenced.includes(member) && (isConnected(member, state) || trafficLabel(member) === undefined),
  );
  // In this order, a crash in between never leaves the Service without endpoints.
  return {
    steps: [
      ...reachable.flatMap((member) => admitClients(member, state)),
      ...frozen.flatMap(redirectClients),
      ...fenced.flatMap(fence),
      ...(members.some(takesClients) ? state.setAside.flatMap((member) => setTraffic(member, 'false')) : []),
    ],
  };
}

/** The fenced members; none while the Service has no other endpoint, because a fence must not cause an outage. */
function effectiveFences(members: readonly Member[], { cluster }: ClusterState): readonly Member[] {
  const fenced = members.filter(({ slot }) => isFenced(cluster, slot.podName));
  const isEndpoint = (member: Member): boolean =>
    member.hasLivePod && member.isPodReady && !member.isSick && trafficLabel(member) === 'true';
  return members.some((member) => !fenced.includes(member) && isEndpoint(member)) ? fenced : [];
}

/** Kubernetes counts the pod as ready, but neither the operator nor the leader is in contact with the member. */
function isFrozen(member: Member, state: ClusterState): boolean {
  const canOthersServe = state.hasQuorum && state.members.some(takesClients);
  return (
    member.isSilent && !isConnected(member, state) && canOthersServe && state.leader?.report?.learners !== undefined
  );
}

function trafficLabel({ pod }: Member): string | undefined {
  return pod?.metadata.labels?.[CLIENT_TRAFFIC_LABEL];
}

function admitClients(member: Member, { cluster }: ClusterState): readonly Step[] {
  // Pods of an earlier version of the operator have no label; they receive clients already.
  if (trafficLabel(member) === undefined) return setTraffic(member, 'true');
  const { podName } = member.slot;
  if (isFenced(cluster, podName)) {
    const message = `${podName} is fenced, but still receives clients, because no member without a fence is ready`;
    return setTraffic(member, 'true', { type: 'Warning', reason: 'MemberFenced', message });
  }
  const message = `${podName} answers again, or its fence was removed. The client Service forwards clients to this member again`;
  return setTraffic(member, 'true', { type: 'Normal', reason: 'ClientsRedirected', message });
}

function redirectClients(member: Member): readonly Step[] {
  const message =
    `${member.slot.podName} does not answer, although Kubernetes counts its pod as ready. The client Service forwards only to the other ` +
    'members until this member answers again';
  return setTraffic(member, 'false', { type: 'Warning', reason: 'ClientsRedirected', message });
}

function fence(member: Member): readonly Step[] {
  const message = `${member.slot.podName} is fenced: the client Service forwards only to the other members`;
  return setTraffic(member, 'false', { type: 'Normal', reason: 'MemberFenced', message });
}

function setTraffic(member: Member, value: 'true' | 'false', announce?: PlannedEvent): readonly Step[] {
  if (!member.hasLivePod || trafficLabel(member) === value) return [];
  const [labels, resourceVersion] = [{ [CLIENT_TRAFFIC_LABEL]: value }, member.pod?.metadata.resourceVersion];
  return patchMetadata(member.pod, { resourceVersion, labels, ...(announce && { announce }) });
}
