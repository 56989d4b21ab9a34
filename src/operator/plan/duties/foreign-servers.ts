import type { ClusterState } from '../state/cluster-state.ts';
import { listForeign } from '../state/foreign-servers.ts';
import { NOTHING_TO_DO, type DutyResult } from './duty.ts';

/** Reports voters of other clusters that do not serve. Only their own operator or administrator can bring them back. */
export function checkForeignServers({ absentForeignVoters, isHibernated }: ClusterState): DutyResult {
  if (absentForeignVoters.length === 0 || isHibernated) return NOTHING_TO_DO;
  const message =
    `Voters outside this cluster do not serve: ${listForeign(absentForeignVoters)}. Check their cluster and the network to it. Updates ` +
    'and scaling wait until they are back';
  return { report: { reason: 'ForeignVotersAbsent', message } };
}
