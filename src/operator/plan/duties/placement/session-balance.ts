import type { Step } from '../../model/result.ts';
import { elapsedMs } from '../../shared/pod-diagnosis.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import { ableMembers } from '../../state/member-health.ts';
import { NOTHING_TO_DO, type DutyResult, type StatusFields } from '../duty.ts';

/** Clients are moved only this long after a member has started. At other times, the clients have chosen how they are spread. */
const PERIOD_MS = 10 * 60_000;

/** Time for clients to reconnect, and for every node to learn of a new endpoint. It is below the interval of idle reconciles. */
const ROUND_MS = 8000;

/** A member with more than this times the mean disconnects clients. */
const EXCESS_MAX = 1.2;

/** A member with fewer clients has no load that is worth a reconnect. */
const CLIENTS_MIN = 8;

/** The share of its clients that a member disconnects in one round. */
const SHARE_PER_ROUND = 0.1;

/**
 * A client picks its next member at random. If so many moves for each member have brought no client to an emptier one, the clients do not
 * know it. By chance, that happens in fewer than one of a thousand cases.
 */
const FUTILE_MOVES_PER_MEMBER_MAX = 8;

interface Load {
  readonly podName: string;
  readonly clients: number;
  /** Of the members between which its clients choose. */
  readonly mean: number;
}

/** Sessions never move by themselves, so a member that has started stays idle until others disconnect some of their clients. */
export function balanceSessions(state: ClusterState): DutyResult {
  const { cluster, now, isComplete } = state;
  const since = lastStart(state);
  if (cluster.spec.placement?.balanceSessions === false || since === undefined || !isComplete) return NOTHING_TO_DO;
  const { balancing } = balancingStatus(state);
  if (Math.abs(elapsedMs(balancing?.movedAt ?? since, now)) < ROUND_MS) return NOTHING_TO_DO;
  const loads = loadsOf(state);
  const lacking = Math.round(sum(loads.map(({ clients, mean }) => Math.max(0, mean - clients))));
  const { missingClients, futileMoves } =
    balancing !== undefined && lacking >= balancing.missingClients
      ? balancing
      : { missingClients: lacking, futileMoves: 0 };
  const moves = loads.filter((load) => surplus(load) > 0);
  if (moves.length === 0 || futileMoves >= FUTILE_MOVES_PER_MEMBER_MAX * loads.length) return NOTHING_TO_DO;
  const message = `Spreading the clients over the members: ${moves.map(({ podName }) => podName).join(', ')} will disconnect a few clients at a time. These clients keep their sessions`;
  const announce = { type: 'Normal', reason: 'MovingClients', message } as const;
  const steps = moves.map((load, index): Step => ({
    do: 'askMember',
    podName: load.podName,
    request: { moveClients: surplus(load) },
    ...(balancing === undefined && index === 0 && { announce }),
  }));
  return {
    steps,
    records: { balancing: { since, movedAt: now, missingClients, futileMoves: futileMoves + sum(moves.map(surplus)) } },
  };
}

/** Keeps the record until its period ends, or another member starts. */
export function balancingStatus(state: ClusterState): StatusFields {
  const { balancing } = state.cluster.status ?? {};
  return balancing?.since === lastStart(state) ? { balancing } : {};
}

/** When a member last became ready; undefined if that is too long ago. */
function lastStart({ members, now }: ClusterState): string | undefined {
  return members
    .flatMap(({ pod }) => pod?.status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime ?? [])
    .filter((time) => Math.abs(elapsedMs(time, now)) < PERIOD_MS)
    .sort()
    .at(-1);
}

/** A client that is kept in its zone returns to a member of that zone. */
function loadsOf(state: ClusterState): readonly Load[] {
  const isZonal = state.cluster.spec.placement?.keepClientsInZone === true;
  const groups = Map.groupBy(ableMembers(state), (member) => isZonal && member.zone);
  return [...groups.values()].flatMap((members) => {
    const counts = members.map(({ slot, report }) => ({ podName: slot.podName, clients: report?.clients ?? 0 }));
    const mean = sum(counts.map(({ clients }) => clients)) / counts.length;
    return counts.map(({ podName, clients }) => ({ podName, clients, mean }));
  });
}

function surplus({ clients, mean }: Load): number {
  if (clients < CLIENTS_MIN || clients <= EXCESS_MAX * mean) return 0;
  return Math.min(Math.floor(clients - mean), Math.ceil(SHARE_PER_ROUND * clients));
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
