import type { ClusterReason } from '../../../api/cluster-reasons.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { elapsedMs } from './pod-diagnosis.ts';

/** After this time, a missing leader is reported as a lost quorum. */
const ELECTION_TIMEOUT_MS = 10_000;

/** Why the condition Available is False just after the operator has restarted the leader. */
export const ELECTING = {
  reason: 'ElectingLeader' satisfies ClusterReason,
  message: 'The voters are electing a leader: clients wait, and keep their sessions',
} as const;

/** Whether an outage that is observed now is still short enough to be an election. */
export function mayBeElection({ status }: CoordinationCluster, now: string): boolean {
  const available = status?.conditions?.find(({ type }) => type === 'Available');
  if (available?.status !== 'False') return true;
  return available.reason === ELECTING.reason && elapsedMs(available.lastTransitionTime, now) < ELECTION_TIMEOUT_MS;
}
