import type { ServerId } from '../../common/types.ts';
import { hostOf } from '../cluster/network.ts';
import type { LastingFault, Target } from './lasting-faults.ts';

/** With the time to rejoin, this stays below a third of the clients' timeout. */
const ABSENCE_MAX_MS = 2_600;

/** The server pauses, or loses its network. Like TCP, each link takes its own time to recover. */
function beAbsent({ cluster, clients, random, later }: Target, server: ServerId): readonly ServerId[] {
  const absentMs = random.between(400, ABSENCE_MAX_MS);
  if (random.chance(0.5)) {
    cluster.pause(server, absentMs);
    return [];
  }
  for (const other of [...cluster.ids.map(hostOf), ...clients]) {
    for (const [from, to] of [
      [hostOf(server), other],
      [other, hostOf(server)],
    ] as const) {
      cluster.network.setBlocked(from, to, true);
      later(random.between(absentMs / 2, absentMs), () => cluster.network.setBlocked(from, to, false));
    }
  }
  return [];
}

/** Leaves exactly a quorum, and then lets one of its members be absent every ten seconds. */
function beAbsentFromBareQuorum(target: Target, server: ServerId): readonly ServerId[] {
  const { cluster, followers, later } = target;
  for (const id of followers.slice(followers.length / 2)) cluster.crash(id, false);
  for (const atMs of [2_000, 12_000, 22_000]) later(atMs, () => beAbsent(target, server));
  return [];
}

const BOUNDS = { outageMaxMs: ABSENCE_MAX_MS + 700, keepsClients: true, electionsMax: 0 } as const;
const REPEATED = { ...BOUNDS, clientOutageMaxMs: BOUNDS.outageMaxMs };

/**
 * A cure is never worse than waiting. A leader is given up only if a better quorum exists, and a member that is back
 * within a third of a session's timeout keeps that client.
 */
export const SHORT_FAULTS: readonly LastingFault[] = [
  { name: 'the leader is absent', inject: (target) => beAbsent(target, target.leader), ...BOUNDS, electionsMax: 1 },
  { name: 'a follower is absent', inject: (target) => beAbsent(target, target.followers[0]), ...BOUNDS },
  {
    name: 'the leader of a bare quorum is absent',
    inject: (target) => beAbsentFromBareQuorum(target, target.leader),
    ...REPEATED,
  },
  {
    name: 'a follower of a bare quorum is absent',
    inject: (target) => beAbsentFromBareQuorum(target, target.followers[0]),
    ...REPEATED,
  },
];
