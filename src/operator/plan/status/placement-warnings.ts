import type { CoordinationClusterStatus } from '../../../api/cluster-status.ts';
import type { Level } from '../model/observed.ts';
import type { PlannedEvent } from '../model/result.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { listPods } from '../state/member-health.ts';
import { majorityOf } from '../state/members.ts';

/** What is risky or unwanted about where the members run. The ensemble serves all the same, so no condition is False for it. */
export function placementWarnings(state: ClusterState): readonly PlannedEvent[] {
  if (state.stage !== 'Running') return [];
  return [concentration(state, 'node') ?? concentration(state, 'zone'), missingLeaderZone(state)].filter(
    (warning) => warning !== undefined,
  );
}

/** Each warning is an Event once, when it appears in the status. */
export function placementEvents(state: ClusterState, next: CoordinationClusterStatus): readonly PlannedEvent[] {
  const shows = (status: CoordinationClusterStatus | undefined, text: string): boolean =>
    status?.conditions?.some(({ message }) => message.includes(text)) === true;
  return placementWarnings(state).filter(
    ({ message }) => shows(next, message) && !shows(state.cluster.status, message),
  );
}

function concentration({ voters, membership, observed }: ClusterState, level: Level): PlannedEvent | undefined {
  const { topology } = observed;
  const byPlace = Map.groupBy(voters, ({ slot }) => topology?.places.get(slot.podName)?.[level]);
  byPlace.delete(undefined);
  const majority = Math.max(2, majorityOf(membership.voters.length));
  const [place, held] = [...byPlace].find(([, each]) => each.length >= majority) ?? [];
  // Of two places, one always has a majority.
  const canImprove = byPlace.size > 2 || topology?.vacant.has(level) === true;
  if (held === undefined || !canImprove) return undefined;
  const message =
    `The ${level} ${place} has a majority of the voters (${listPods(held)}), so its failure would stop the ensemble. Require different ` +
    `${level}s in spec.scheduling, and move one of these members`;
  return { type: 'Warning', reason: 'VotersConcentrated', message };
}

function missingLeaderZone({ cluster, voters, isComplete }: ClusterState): PlannedEvent | undefined {
  const wanted = cluster.spec.placement?.leaderZones ?? [];
  const zones = new Set(voters.flatMap(({ zone }) => zone ?? []));
  if (wanted.length === 0 || !isComplete || wanted.some((zone) => zones.has(zone))) return undefined;
  const found =
    zones.size === 0
      ? 'The nodes have no label topology.kubernetes.io/zone, or the operator may not list nodes'
      : `The voters run in ${[...zones].sort().join(', ')}`;
  const message = `No voter runs in a zone of spec.placement.leaderZones. ${found}`;
  return { type: 'Warning', reason: 'NoVoterInLeaderZones', message };
}
