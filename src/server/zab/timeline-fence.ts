import { dataEpoch, isBeforeTimeline, timelineName, type Timeline } from '../../common/timeline.ts';
import type { ServerId } from '../../common/types.ts';
import { PeerState, type Notification } from '../../protocol/quorum/messages.ts';
import { throwViolation } from './protocol-violation.ts';
import { NO_PROPOSAL } from './vote.ts';

interface Member {
  hasData(): boolean;
  warn(message: string, fields: Readonly<Record<string, unknown>>): void;
}

/**
 * Keeps members of other timelines out of the ensemble. ZAB would replace their data with the leader's and then count
 * them. But their data may be the only copy of what the restore left out, and they must not decide anything in a history that is not theirs.
 *
 * The messages of ZooKeeper have no field for a timeline. Epochs tell it: those of earlier timelines are below {@link firstEpoch}.
 * Epochs do not tell two restores apart that began with the same one, and ZAB would take their different trees for equal. So a member
 * also names its timeline in its votes and handshakes, and a member with data rejects every name but its own.
 */
export class TimelineFence {
  /** 0 if the ensemble was never restored or recovered. Then nothing is excluded. */
  firstEpoch = 0;
  /** The name of the timeline in this member's tree. */
  timeline: string | undefined;
  /** The servers whose other timeline is already logged. */
  readonly #foreignMembers = new Set<ServerId>();
  /** Without `senderEpoch`, a vote for another server says nothing about the sender's data. So the result of its last vote for itself is kept. */
  readonly #oldMembers = new Set<ServerId>();
  readonly #member: Member;

  constructor(member: Member) {
    this.#member = member;
  }

  /** The member has loaded or received a tree of this timeline. */
  enter(timeline: Timeline | undefined): void {
    this.timeline = timeline && timelineName(timeline);
    this.raise(timeline?.firstEpoch);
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

  admitsVote(from: ServerId, { leader, peerEpoch, zxid, state, senderEpoch, timeline }: Notification): boolean {
    const epoch = senderEpoch ?? dataEpoch(peerEpoch, zxid);
    if (this.isOld(epoch)) {
      if (!this.#oldMembers.has(from)) {
        const fields = { server: from, epoch, timelineEpoch: this.firstEpoch };
        this.#member.warn(`ignoring the votes of a server: ${OLD_DATA}`, fields);
      }
      this.#oldMembers.add(from);
      return false;
    }
    if (this.#isForeign(timeline)) {
      if (!this.#foreignMembers.has(from)) {
        const fields = { server: from, timeline, ownTimeline: this.timeline ?? 'none' };
        this.#member.warn(`ignoring the votes of a server: ${OTHER_TIMELINE}`, fields);
      }
      this.#foreignMembers.add(from);
      return false;
    }
    this.#foreignMembers.delete(from);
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

  /** @throws CodedError ZK_PROTOCOL_VIOLATION if the other side of a handshake names another timeline. */
  checkTimeline(peer: string, timeline: string | undefined): void {
    if (!this.#isForeign(timeline)) return;
    throwViolation(
      `${peer} is on timeline ${timeline}, and this server on ${this.timeline ?? 'none'}: ${OTHER_TIMELINE}`,
    );
  }

  /** A peer that names no timeline may be empty, or a server of Apache ZooKeeper. */
  #isForeign(timeline: string | undefined): boolean {
    return timeline !== undefined && timeline !== this.timeline && this.#member.hasData();
  }
}

const OTHER_TIMELINE =
  'its data is from another restore or recovery; restore all members with the same --to and --epoch, or move the files of the wrong member to another place';

const OLD_DATA =
  'its data is from before a restore or recovery; move its files to another place, and it synchronizes from the leader';
