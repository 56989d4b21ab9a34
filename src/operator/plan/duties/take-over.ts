import type { TakeOverStatus } from '../../../api/take-over.ts';
import { takeOverRecord } from '../../resources/take-over/member-config.ts';
import type { Report } from '../model.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { NOTHING_TO_DO, type DutyResult } from './duty.ts';

/** Keeps a cluster from being ready in the last stage of its take-over. The stages before have a plan of their own, in `../take-over`. */
export function secureTakeOver({ cluster }: ClusterState): DutyResult {
  if (takeOverRecord(cluster)?.stage !== 'Securing') return NOTHING_TO_DO;
  return { report: { reason: 'TakingOver', message: 'Changing to secret session passwords' } };
}

/** The take-over is completed when no earlier duty reports anything. All members have restarted then, so all clients have reconnected. */
export function nextTakeOver({ cluster }: ClusterState, [first]: readonly Report[]): TakeOverStatus | undefined {
  const record = takeOverRecord(cluster);
  return record?.stage === 'Securing' && first?.reason === 'TakingOver' ? { ...record, stage: 'Completed' } : record;
}
