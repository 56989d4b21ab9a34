import type { Zxid } from '../../../common/zxid.ts';
import { PacketType, type QuorumPacket } from '../../../protocol/quorum/messages.ts';

/** How long the packets for a follower that nobody waits for are collected. */
export const HOLD_MS = 8;

/** Commits are a stream if they follow each other faster than this. With fewer commits, collecting would save little. */
const STREAM_GAP_MS = 3;
/** A stream begins when this many commits are ahead of that pace. */
const STREAM_COMMITS_MIN = 16;
/** A stream survives a pause of the member, but not one of more than 150 ms. */
const STREAM_COMMITS_MAX = 64;

/**
 * Decides whether the packets for a follower may wait for a moment. In a stream of single writes, a follower is woken three times for each,
 * and costs the leader two writes to its socket and a turn for its ACK. That is wasted if the quorum is complete without this follower, and
 * if it forwards no requests.
 *
 * The followers that completed the last quorum are never held. So if one of them becomes slow, a write waits at most {@link HOLD_MS} for a
 * held one, which then takes its place. For ZAB this is only a network with a longer delay.
 */
export class LearnerPace {
  #ackedZxid: Zxid = 0;
  #isSpare = false;
  #turnHasCommit = false;
  #turnHasUrgentPacket = false;
  #lastTurnAtMs = -Infinity;
  /** A leaky bucket: each turn with a commit adds one, and each {@link STREAM_GAP_MS} takes one away. */
  #streamCommits = 0;

  received({ type, zxid }: QuorumPacket): void {
    if (type === PacketType.ack) this.#ackedZxid = zxid;
    else if (type === PacketType.request) this.#streamCommits = 0;
  }

  sent({ type, zxid }: QuorumPacket): void {
    if (type === PacketType.commit) {
      this.#turnHasCommit = true;
      this.#isSpare = this.#ackedZxid < zxid;
    } else if (type !== PacketType.proposal) this.#turnHasUrgentPacket = true;
  }

  /** @returns `hold` if the packets of the turn that has just ended may wait. */
  endTurn(nowMs: number): 'hold' | 'send' {
    const remaining = Math.max(0, this.#streamCommits - (nowMs - this.#lastTurnAtMs) / STREAM_GAP_MS);
    this.#streamCommits = Math.min(STREAM_COMMITS_MAX, remaining + (this.#turnHasCommit ? 1 : 0));
    const mayHold = this.#isSpare && !this.#turnHasUrgentPacket && this.#streamCommits >= STREAM_COMMITS_MIN;
    this.#lastTurnAtMs = nowMs;
    this.#turnHasCommit = this.#turnHasUrgentPacket = false;
    return mayHold ? 'hold' : 'send';
  }
}
