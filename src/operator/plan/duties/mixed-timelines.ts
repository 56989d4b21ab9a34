import { objectToVolumeLoss } from '../gate/rules.ts';
import type { ClusterState } from '../state/cluster-state.ts';

/** A cluster that is deleted during a restore leaves such volumes. Its record is gone, so only a person knows which data is wanted. */
export function mixedTimelines(state: ClusterState): string | undefined {
  const found = state.members.flatMap(({ slot, report }) =>
    report === undefined || Number(report.lastZxid) === 0 ? [] : [{ name: slot.podName, id: report.timeline?.id }],
  );
  if (new Set(found.map(({ id }) => id)).size <= 1) return undefined;
  const list = found.map(({ name, id }) => `${name} (${id === undefined ? 'never restored' : `timeline ${id}`})`);
  const remedy =
    objectToVolumeLoss(state, []) === undefined
      ? 'If the majority serves the data that you want, delete the volume claims and pods of the other members. Otherwise use kubectl zab restore'
      : 'Bring a majority of one timeline back, or use kubectl zab restore';
  return `The members have data of different timelines, and cannot all serve: ${list.join(', ')}. ${remedy}`;
}
