import { reportedEpoch } from '../../../../common/survivor.ts';
import { recoveryRecord } from '../../../resources/backup/recovery-record.ts';
import { RESTORE_CONTAINER } from '../../../resources/backup/restore.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import type { Member } from '../../state/members.ts';
import { NOTHING_TO_DO, type DutyResult } from '../duty.ts';

/** Whether the init container of the member's present pod has succeeded. A server answers only after that. */
export function isPrepared({ pod, report }: Member): boolean {
  const container = pod?.status?.initContainerStatuses?.find(({ name }) => name === RESTORE_CONTAINER);
  return report !== undefined || container?.state?.terminated?.exitCode === 0;
}

/** Whether the member reports data of this epoch or a later one. */
export function hasReached(epoch: number, { report }: Member): boolean {
  return report !== undefined && reportedEpoch(report) >= epoch;
}

/**
 * Follows the members that could not start when a request was cancelled. Until the last of them has answered, every new pod keeps the init
 * container that reinstates: a volume that returned with the cancelled timeline would win every election.
 */
export function trackReinstatement({ cluster, members }: ClusterState): DutyResult {
  const last = recoveryRecord(cluster);
  if (last?.toReinstate === undefined) return NOTHING_TO_DO;
  const { toReinstate, ...record } = last;
  // After so many elections, the container would take the ensemble's own data for the cancelled timeline.
  const isOvertaken = members.some((member) => member.isServing && hasReached(toReinstate.epoch, member));
  const answering = new Set(members.flatMap(({ slot, report }) => (report === undefined ? [] : [slot.podName])));
  const left = isOvertaken ? [] : toReinstate.members.filter((name) => !answering.has(name));
  if (left.length === toReinstate.members.length) return NOTHING_TO_DO;
  return {
    records: { recovery: { ...record, ...(left.length > 0 && { toReinstate: { ...toReinstate, members: left } }) } },
  };
}
