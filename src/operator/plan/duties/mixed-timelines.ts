import { objectToVolumeLoss } from '../gate/rules.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Member } from '../state/members.ts';

/**
 * A cluster that is deleted during a restore leaves such volumes, and a volume that was retained may be from a timeline that a later cluster
 * does not know. No record has both timelines, so only a person knows which data is wanted.
 */
export function mixedTimelines(state: ClusterState): string | undefined {
  const withData = state.members.filter(hasData);
  if (new Set(withData.map(timelineOf)).size <= 1) return undefined;
  const list = withData.map((member) => `${member.slot.podName} (${timelineOf(member)})`);
  return `The members have data of different timelines, and cannot all serve: ${list.join(', ')}. ${remedy(state)}`;
}

/** The members whose data is from another timeline than the one that the ensemble serves. */
export function onOtherTimelines({ members }: ClusterState): readonly Member[] {
  const serving = members.find(({ isServing }) => isServing);
  return serving === undefined ? [] : members.filter((one) => hasData(one) && timelineOf(one) !== timelineOf(serving));
}

function remedy(state: ClusterState): string {
  const others = onOtherTimelines(state);
  const ids = others.map(({ slot }) => slot.serverId);
  if (others.length === 0 || objectToVolumeLoss(state, ids) !== undefined)
    return 'Bring a majority of one timeline back, or use kubectl zab restore';
  // kubectl sends all deletions before it waits, so no claim waits for its pod in vain.
  const objects = others.flatMap(({ slot, claims }) =>
    claims.map(({ metadata }) => `pvc/${metadata.name}`).concat(`pod/${slot.podName}`),
  );
  return `If the majority serves the data that you want, give up the other data with kubectl delete ${objects.join(' ')}. Otherwise use kubectl zab restore`;
}

function hasData({ report }: Member): boolean {
  return Number(report?.lastZxid ?? 0) > 0;
}

function timelineOf({ report }: Member): string {
  return report?.timeline === undefined ? 'never restored' : `timeline ${report.timeline.id}`;
}
