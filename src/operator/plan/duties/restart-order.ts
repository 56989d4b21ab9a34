import type { ClusterState } from '../state/cluster-state.ts';
import { domainOf, foreignVoters, isInPeerDomain } from '../state/foreign-servers.ts';
import { majorityOf } from '../state/members.ts';

/** A member, or a server of the source of a take-over. */
interface Restartable {
  readonly isServing: boolean;
  readonly isVoter: boolean;
}

/**
 * The next server to restart: those that do not serve, then those without a vote, then from the last to the first, then the leader.
 *
 * @param outdated In ascending order of id.
 */
export function nextToRestart<T extends Restartable>(outdated: readonly T[], leader: T | undefined): T | undefined {
  const rank = (one: T): number => (one === leader ? 4 : (one.isServing ? 2 : 0) + (one.isVoter ? 1 : 0));
  return outdated.toReversed().sort((a, b) => rank(a) - rank(b))[0];
}

// The parts of an ensemble often get the same change at the same moment, for instance from a GitOps tool. Each operator would observe all
// voters serving, and restart one. They take turns by the clock instead of by a lock, which a lost cluster could not release.

const TURN_MS = 30_000;

/** A restart begins in this first part of a turn. The rest covers differences of the clocks, and the time until others observe it. */
const START_WINDOW_MS = 10_000;

/** Whether this part may begin to restart a voter now. Always true if the quorum survives one restart in every part. */
export function isTurnToRestart({ cluster, membership, now }: ClusterState): boolean {
  const own = cluster.spec.multiCluster?.domain;
  const others = foreignVoters(membership).filter((voter) => isInPeerDomain(cluster, voter));
  if (own === undefined || others.length === 0) return true;
  const parts = [...new Set([own, ...others.map(domainOf)])].sort();
  const voters = membership.voters.length;
  if (voters - parts.length >= majorityOf(voters)) return true;
  const nowMs = Date.parse(now);
  return parts[Math.floor(nowMs / TURN_MS) % parts.length] === own && nowMs % TURN_MS < START_WINDOW_MS;
}
