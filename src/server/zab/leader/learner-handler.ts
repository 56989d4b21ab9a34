import type { ServerId } from '../../../common/types.ts';
import type { Zxid } from '../../../common/zxid.ts';
import type { LearnerLink } from '../health/learner-link.ts';
import type { LearnerConnection } from '../types.ts';

/** The progress of a learner, as its leader sees it. */
export type LearnerStage =
  /** Connected. The leader expects FOLLOWERINFO or OBSERVERINFO. */
  | 'connected'
  /** Identified. It waits for LEADERINFO with the new epoch. */
  | 'registered'
  /** LEADERINFO sent. The leader expects ACKEPOCH. */
  | 'offeredEpoch'
  /** It accepted the epoch. It waits until a quorum has accepted it. */
  | 'acceptedEpoch'
  /** History and NEWLEADER sent. The leader expects an ACK, and sends all new proposals. */
  | 'syncing'
  /** It acknowledged NEWLEADER. It waits until a quorum has acknowledged it. */
  | 'synced'
  /** UPTODATE sent. It serves clients. */
  | 'serving';

/** A leader's state for one connection of a learner. */
export class LearnerHandler {
  readonly connection: LearnerConnection;
  serverId: ServerId | undefined;
  /** Whether it counts in quorums: it connected as a follower and has a weight. */
  isVoter = false;
  isObserver = false;
  /** False if it may have lost its log and accepted epoch. It then does not count when the epoch is established. */
  hasDurableHistory = true;
  /** Whether one COMMIT stands for all proposals up to its zxid. */
  isCommitCumulative = false;
  acceptsHeartbeats = false;
  /** Undefined before its ACKEPOCH. */
  enforcesTenants: boolean | undefined;
  /** Set while it serves and gets heartbeats. */
  link: LearnerLink | undefined;
  stage: LearnerStage = 'connected';
  /** The version of its own committed configuration. */
  configVersion: Zxid = 0;
  /** The bounds of its log from ACKEPOCH, see LearnerLogBounds. */
  lastZxid: Zxid = 0;
  snapshotZxid: Zxid = 0;
  /** When its last packet arrived, or when the leader began to wait for one. */
  lastReceivedAtMs: number;
  /** The last proposal that it acknowledged. */
  ackedZxid: Zxid = 0;
  /** The end of the history sent before NEWLEADER. The ACK of NEWLEADER acknowledges all of it. */
  historyZxid: Zxid = 0;
  pingsSent = 0;
  pingsAnswered = 0;
  /** The committed zxid at the time of each ping that it has not answered yet. */
  readonly #pingZxids: Zxid[] = [];
  /** Observers only: the committed zxid at the time of the last answered ping. */
  #readZxid: Zxid = 0;
  /** A proposal, and the time by which it must be acknowledged (ZooKeeper's SyncLimitCheck). */
  #ackDueZxid: Zxid = 0;
  #ackDueAtMs = Number.POSITIVE_INFINITY;

  constructor(connection: LearnerConnection, nowMs: number) {
    this.connection = connection;
    this.lastReceivedAtMs = nowMs;
  }

  /** The newest zxid that it is known to have. Valid after it has acknowledged NEWLEADER. */
  get replicatedZxid(): Zxid {
    return Math.max(this.ackedZxid, this.historyZxid, this.#readZxid);
  }

  notePingSent(committedZxid: Zxid): void {
    this.pingsSent++;
    this.#pingZxids.push(committedZxid);
  }

  /** An answer shows that the learner has read everything sent before the ping. Observers acknowledge nothing else. */
  notePingAnswered(): void {
    this.pingsAnswered++;
    const committedZxid = this.#pingZxids.shift();
    if (this.isObserver && committedZxid !== undefined) this.#readZxid = committedZxid;
  }

  /** Whether the leader waits for a packet from this learner. In the other stages the learner waits for the leader. */
  get isReplyExpected(): boolean {
    return this.stage !== 'registered' && this.stage !== 'acceptedEpoch' && this.stage !== 'synced';
  }

  /** Whether the leader sends new proposals to this learner (INFORM to observers). */
  get isReceivingProposals(): boolean {
    return this.stage === 'syncing' || this.stage === 'synced' || this.stage === 'serving';
  }

  /**
   * Whether a proposal has been unacknowledged for longer than `limitMs`, which means that the learner's disk is
   * blocked. Call this periodically: it checks one proposal at a time.
   * @param dueZxid The newest proposal that the learner should acknowledge.
   */
  isAckOverdue(dueZxid: Zxid, nowMs: number, limitMs: number): boolean {
    if (this.isObserver) return false;
    if (this.replicatedZxid < this.#ackDueZxid) return nowMs >= this.#ackDueAtMs;
    this.#ackDueZxid = dueZxid;
    this.#ackDueAtMs = nowMs + limitMs;
    return false;
  }
}
