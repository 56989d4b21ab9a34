import type { ServerId } from '../../common/types.ts';
import type { Zxid } from '../../common/zxid.ts';
import { PeerState, type Notification } from '../../protocol/quorum/messages.ts';
import { maxWeightOf } from './membership.ts';
import type { Membership } from './types.ts';

/** A vote in a leader election, with the state of the server that cast it. */
export interface Vote {
  /** The proposed leader. */
  readonly leader: ServerId;
  /** The last logged zxid of the proposed leader. */
  readonly zxid: Zxid;
  /** The current epoch of the proposed leader; after it is established, its new epoch. */
  readonly peerEpoch: number;
  /** The election round in which the vote was cast. */
  readonly electionEpoch: number;
  /** The {@link PeerState} of the voting server. */
  readonly state: number;
}

/**
 * The leader, zxid and epoch of a vote that proposes no leader (Java's Long.MIN_VALUE, exact in a JavaScript number).
 */
export const NO_PROPOSAL = -(2 ** 63);

/** The zxid in votes of a server that may not vote. Other servers ignore such votes, as ZooKeeper does. */
export const NON_VOTING_ZXID: Zxid = -1;

/**
 * Whether a vote wins over another one (FastLeaderElection.totalOrderPredicate): newer epoch, then newer zxid, then
 * greater server id. A server of weight 0 loses to every other server.
 */
export function isBetterVote(memberships: readonly Membership[], candidate: Vote, current: Vote): boolean {
  if (maxWeightOf(memberships, candidate.leader) === 0) return false;
  if (maxWeightOf(memberships, current.leader) === 0) return true;
  if (candidate.peerEpoch !== current.peerEpoch) return candidate.peerEpoch > current.peerEpoch;
  if (candidate.zxid !== current.zxid) return candidate.zxid > current.zxid;
  return candidate.leader > current.leader;
}

/**
 * Whether two votes support the same leader. For servers that already follow or lead, only leader and epoch count,
 * because they may have voted in different rounds and with different zxids (ZOOKEEPER-1732, ZOOKEEPER-1805).
 */
export function isSameVote(a: Vote, b: Vote): boolean {
  if (a.leader !== b.leader || a.peerEpoch !== b.peerEpoch) return false;
  if (a.state !== PeerState.looking && b.state !== PeerState.looking) return true;
  return a.zxid === b.zxid && a.electionEpoch === b.electionEpoch;
}

/** The vote in an election message. */
export function toVote(notification: Notification): Vote {
  const { leader, zxid, peerEpoch, electionEpoch, state } = notification;
  return { leader, zxid, peerEpoch, electionEpoch, state };
}
