import { objectToVolumeLoss } from '../gate/rules.ts';
import { reachedEpoch } from '../model/member-report.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Member } from '../state/members.ts';

/**
 * A cluster that is deleted during a restore leaves such volumes, and a volume that was retained may be from a timeline that a later cluster
 * does not know. No record has both timelines, so only a person knows which data is wanted.
 */
export function mixedTimelines(state: ClusterState): string | undefined {
  const bound = boundToTimelines(state);
  if (new Set(bound.map(timelineOf)).size <= 1) return undefined;
  const list = bound.map((member) => `${member.slot.podName} (${timelineOf(member)})`);
  return `The members have data of different timelines, and cannot all serve: ${list.join(', ')}. ${remedy(state)}`;
}

/** The members whose data is from another timeline than the one that the ensemble serves. */
export function onOtherTimelines(state: ClusterState): readonly Member[] {
  const serving = state.members.find(({ isServing }) => isServing);
  return serving === undefined ? [] : boundToTimelines(state).filter((one) => timelineOf(one) !== timelineOf(serving));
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

/** The members with data, and those that an unfinished request has emptied: they follow no leader from before its epoch. */
function boundToTimelines({ members }: ClusterState): readonly Member[] {
  const newestEpoch = Math.max(0, ...members.filter(hasData).map(({ report }) => (report ? reachedEpoch(report) : 0)));
  return members.filter((one) => hasData(one) || (one.report?.timelineEpoch ?? 0) > newestEpoch);
}

function hasData({ report }: Member): boolean {
  return Number(report?.lastZxid ?? 0) > 0;
}

function timelineOf(member: Member): string {
  const { report } = member;
  const { timelineEpoch = 0 } = report ?? {};
  if (!hasData(member) && timelineEpoch > 0) return `emptied for a timeline from epoch ${timelineEpoch}`;
  return report?.timeline === undefined ? 'never restored' : `timeline ${report.timeline.id}`;
}
