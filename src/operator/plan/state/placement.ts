import { isFenced } from '../../resources/names.ts';
import type { ClusterState } from './cluster-state.ts';
import type { Member } from './members.ts';

/** Undefined if its node has no zone, or if the operator may not read nodes. */
export function zoneOf({ observed }: ClusterState, { slot }: Member): string | undefined {
  return observed.topology?.places.get(slot.podName)?.zone;
}

/** The members that may be given more to do. */
export function ableMembers({ cluster, members }: ClusterState): readonly Member[] {
  return members.filter(({ slot, isListed, isInSync }) => isListed && isInSync && !isFenced(cluster, slot.podName));
}
