import { memberAddress } from '../../resources/names.ts';
import type { Step } from '../model/result.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { DutyResult } from './duty.ts';

/**
 * While a member does not serve, sends each member the IP addresses of the others, because a DNS cache may still have
 * those of earlier pods. Members also learn addresses from each other, but not if all of them have restarted, if they
 * have no TLS, or if a sidecar hides the source of a connection.
 */
export function sendPeerAddresses({ cluster, members }: ClusterState): DutyResult {
  if (members.every(({ isServing }) => isServing)) return { steps: [] };
  // A report proves that the pod has this address now. That of a terminating pod may soon belong to another one.
  const answering = members.flatMap(({ slot: { podName }, pod, hasLivePod, report }) => {
    const address = pod?.status?.podIP;
    if (!hasLivePod || report === undefined || address === undefined) return [];
    return [{ podName, host: memberAddress(cluster, podName), address, known: report.peerAddresses }];
  });
  const steps = answering.flatMap(({ podName, known }): Step[] => {
    if (known === undefined) return [];
    const others = answering.filter((other) => other.podName !== podName);
    const knowsAll = others.every(({ host, address }) => known[host] === address);
    if (knowsAll && Object.keys(known).length === others.length) return [];
    const peerAddresses = Object.fromEntries(others.map(({ host, address }) => [host, address]));
    return [{ do: 'askMember', podName, request: { peerAddresses } }];
  });
  return { steps };
}
