import type { ServerId } from '../../../common/types.ts';
import type { Zxid } from '../../../common/zxid.ts';
import { PeerState } from '../../../protocol/quorum/messages.ts';
import type { PeerContext } from '../context.ts';
import type { LearnerTable } from './learner-table.ts';

/**
 * Transfers the leadership to a follower. ZAB has no message for this: the leader starts an election and votes for a
 * follower with a complete log.
 */
export class LeadershipTransfer {
  readonly #context: PeerContext;
  readonly #learners: LearnerTable;
  #isRequested = false;
  #preferred: ServerId | undefined;
  /** Writes wait during a transfer, so a preferred follower that is behind gets only until then to catch up. */
  #preferredUntilMs = 0;

  constructor(context: PeerContext, learners: LearnerTable) {
    this.#context = context;
    this.#learners = learners;
  }

  request(preferred: ServerId | undefined): void {
    if (this.#isRequested) return;
    this.#preferred = preferred;
    this.#preferredUntilMs = this.#context.nowMs + this.#context.config.tickTimeMs;
    this.#isRequested = true;
    this.tryComplete();
  }

  /**
   * Starts the election if everything is committed and a follower has all of it. Call this whenever that may have
   * changed.
   *
   * Of several such followers, chooses the preferred one, or else the one with the greatest id. With equal logs that one
   * wins the election in any case, so all servers agree at once. If no healthy voter is connected, an election starts as
   * well: the layer above holds back new requests during a transfer, and they must not wait forever.
   */
  tryComplete(): void {
    if (!this.#isRequested) return;
    const { history, nowMs } = this.#context;
    const voters = this.#learners.servingVoters.filter(({ link }) => link?.isLagging !== true);
    if (voters.length === 0) this.#context.startElection('no follower is connected to transfer the leadership to');
    if (history.lastDeliveredZxid !== history.lastLoggedZxid) return;
    const preferred = voters.find(({ serverId }) => serverId === this.#preferred);
    if (preferred?.serverId !== undefined && nowMs < this.#preferredUntilMs) {
      if (preferred.replicatedZxid >= history.lastLoggedZxid) this.#nominate(preferred.serverId);
      return;
    }
    let transferee: ServerId | undefined;
    for (const { serverId, replicatedZxid } of voters) {
      if (serverId === undefined || replicatedZxid < history.lastLoggedZxid) continue;
      if (transferee === undefined || serverId > transferee) transferee = serverId;
    }
    if (transferee !== undefined) this.#complete(transferee, history.lastLoggedZxid);
  }

  /**
   * Makes a follower win against those with the same log and a greater id: the vote for it has a zxid that is one too
   * high. This is safe, because only this leader creates zxids in its epoch, and it creates no more. The vote therefore
   * beats no log that is longer than the follower's, and still loses to every later epoch.
   */
  #nominate(leader: ServerId): void {
    const context = this.#context;
    const zxid = context.history.lastLoggedZxid + 1;
    const vote = {
      leader,
      zxid,
      peerEpoch: context.currentEpoch,
      electionEpoch: context.round + 1,
      state: PeerState.looking,
    };
    // Sent before the connections close: followers do not wait for the vote of a leader that they have lost.
    for (const id of context.voters) if (id !== context.serverId) context.sendVote(id, vote);
    this.#complete(leader, zxid);
  }

  #complete(transferee: ServerId, zxid: Zxid): void {
    this.#isRequested = false;
    this.#context.transferVote = { leader: transferee, zxid };
    this.#context.startElection(`transferring the leadership to server ${transferee}`);
  }
}
