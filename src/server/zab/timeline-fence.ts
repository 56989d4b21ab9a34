import { dataEpoch, isBeforeTimeline } from '../../common/timeline.ts';
import type { ServerId } from '../../common/types.ts';
import { PeerState, type Notification } from '../../protocol/quorum/messages.ts';
import { throwViolation } from './protocol-violation.ts';
import { NO_PROPOSAL } from './vote.ts';

/**
 * Keeps members from before a restore or recovery out of the ensemble. ZAB would replace their data with the leader's and then count
 * them. But their data may be the only copy of what the restore left out, and they must not decide anything in a history that is not theirs.
 *
 * The messages of ZooKeeper have no field for a timeline. Epochs tell it: those of earlier timelines are below {@link firstEpoch}.
 */
export class TimelineFence {
  /** 0 if the ensemble was never restored or recovered. Then nothing is excluded. */
  firstEpoch = 0;
  /** Without `senderEpoch`, a vote for another server says nothing about the sender's data. So the result of its last vote for itself is kept. */
  readonly #oldMembers = new Set<ServerId>();
  readonly #warn: (message: string, fields: Readonly<Record<string, unknown>>) => void;

  constructor(warn: (message: string, fields: Readonly<Record<string, unknown>>) => void) {
    this.#warn = warn;
  }

  raise(firstEpoch = 0): void {
    this.firstEpoch = Math.max(this.firstEpoch, firstEpoch);
  }

  isOld(epoch: number): boolean {
    return isBeforeTimeline(epoch, this.firstEpoch);
  }

  /** Whether a server with this current epoch has the history of this timeline. One with an empty disk has not. */
  mayLead(currentEpoch: number): boolean {
    return currentEpoch >= this.firstEpoch;
  }

  admitsVote(from: ServerId, { leader, peerEpoch, zxid, state, senderEpoch }: Notification): boolean {
    const epoch = senderEpoch ?? dataEpoch(peerEpoch, zxid);
    if (this.isOld(epoch)) {
      if (!this.#oldMembers.has(from)) {
        const fields = { server: from, epoch, timelineEpoch: this.firstEpoch };
        this.#warn(`ignoring the votes of a server: ${OLD_DATA}`, fields);
      }
      this.#oldMembers.add(from);
      return false;
    }
    // An observer proposes no leader, so it cannot show that it has other data now. Its votes only ask for the leader.
    if (leader === from || leader === NO_PROPOSAL) this.#oldMembers.delete(from);
    return state !== PeerState.looking || !this.#oldMembers.has(from);
  }

  /** @throws CodedError ZK_PROTOCOL_VIOLATION if a learner reports an epoch of an earlier timeline. */
  checkLearner(serverId: ServerId | undefined, epoch: number): void {
    if (!this.isOld(epoch)) return;
    throwViolation(
      `learner ${serverId} has epoch ${epoch}, and this timeline began with ${this.firstEpoch}: ${OLD_DATA}`,
    );
  }
}

const OLD_DATA =
  'its data is from before a restore or recovery; move its files to another place, and it synchronizes from the leader';
