import { joinHostPort, PORTS } from '../../resources/names.ts';
import type { Reconfiguration } from '../model/result.ts';
import type { ClusterState } from '../state/cluster-state.ts';

/** What a reconfiguration changes. */
export type Change = Pick<Reconfiguration, 'joining' | 'leaving' | 'announce'>;

/** The step that asks for a change of the current configuration; none while no member can take the request. */
export function reconfigure({ leader, members, membership }: ClusterState, change: Change): Reconfiguration[] {
  // The operator connects only to its own members, which forward the request to a foreign leader.
  const member = leader ?? members.find(({ isInSync }) => isInSync);
  const podIP = member?.pod?.status?.podIP;
  if (member === undefined || podIP === undefined) return [];
  const through = { podName: member.slot.podName, address: joinHostPort(podIP, PORTS.operator) };
  return [{ do: 'reconfigure', through, ...change, version: membership.version }];
}
