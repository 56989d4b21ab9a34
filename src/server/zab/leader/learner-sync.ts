import { epochOf, formatZxid, makeZxid, type Zxid } from '../../../common/zxid.ts';
import { PacketType } from '../../../protocol/quorum/messages.ts';
import type { PeerContext } from '../context.ts';
import { entryPacket, newLeaderPacket, packet } from '../packets.ts';
import type { LearnerHandler } from './learner-handler.ts';
import type { LearnerTable } from './learner-table.ts';
import { chooseSync, type SyncPlan } from './sync-plan.ts';

/** Synchronizes learners: sends each one the history that it lacks (LearnerHandler.syncFollower in ZooKeeper). */
export class LearnerSync {
  readonly #context: PeerContext;
  readonly #learners: LearnerTable;
  /** Learners that are synchronized after the next commit, see {@link #isAwaitingCommit}. */
  #awaitingCommit: LearnerHandler[] = [];

  constructor(context: PeerContext, learners: LearnerTable) {
    this.#context = context;
    this.#learners = learners;
  }

  /** Synchronizes a learner that has accepted the epoch, at once or after the next commit. */
  start(handler: LearnerHandler): void {
    if (this.#isAwaitingCommit(handler)) this.#awaitingCommit.push(handler);
    else this.#synchronize(handler);
  }

  /**
   * Continues with the learners that waited for a commit. Call this after commits.
   * @param force Synchronize all of them now. They may be needed for the quorum that commits.
   */
  resume(force = false): void {
    if (this.#awaitingCommit.length === 0) return;
    const waiting = this.#awaitingCommit;
    this.#awaitingCommit = [];
    for (const handler of waiting) {
      if (this.#learners.get(handler.connection) !== handler) continue;
      if (!force && this.#isAwaitingCommit(handler)) this.#awaitingCommit.push(handler);
      else this.#synchronize(handler);
    }
  }

  /**
   * Whether the learner's log ends with proposals of this epoch that are not committed yet. This happens when a
   * follower reconnects under load. After the commit it needs only a DIFF. Before it, the follower would have to
   * truncate these proposals, reload its state and log them again.
   */
  #isAwaitingCommit({ lastZxid }: LearnerHandler): boolean {
    const { history, currentEpoch } = this.#context;
    const { lastDeliveredZxid, lastLoggedZxid } = history;
    return epochOf(lastZxid) === currentEpoch && lastZxid > lastDeliveredZxid && lastZxid <= lastLoggedZxid;
  }

  #synchronize(handler: LearnerHandler): void {
    const plan = chooseSync(this.#context.history, handler);
    if (this.#hidesCommittedConfig(handler, plan)) {
      const version = formatZxid(this.#context.membership.version);
      this.#learners.close(handler, `it must first learn configuration ${version} from an election message`);
      return;
    }
    this.#sendHistory(handler, plan);
    this.#learners.advance(handler, 'syncing');
  }

  /**
   * Whether a snapshot would hide the committed configuration from the learner. A snapshot contains only the newest
   * configuration, which may be uncommitted. A learner whose own configuration is older than the committed one would
   * then know the configurations before and after the committed one, but not that one. After a restart it would form
   * quorums of those two, and they may share no server with the quorum that discards the uncommitted configuration.
   *
   * A DIFF contains every configuration in order. Election messages contain the committed one, so the learner knows it
   * when it connects again. ZooKeeper's leaders do not check this.
   */
  #hidesCommittedConfig(handler: LearnerHandler, plan: SyncPlan): boolean {
    const { history, membership, nextMembership } = this.#context;
    if (nextMembership === undefined || nextMembership.version > history.lastDeliveredZxid) return false;
    return handler.configVersion < membership.version && plan.type === 'snap';
  }

  /**
   * Sends all delivered entries by DIFF, TRUNC or SNAP, then the uncommitted proposals, then NEWLEADER. Later proposals
   * follow behind it. Until the epoch is established, the leader's whole log counts as delivered.
   */
  #sendHistory(handler: LearnerHandler, plan: SyncPlan): void {
    const { history, currentEpoch, membership, nextMembership } = this.#context;
    const { lastDeliveredZxid } = history;
    handler.historyZxid = lastDeliveredZxid;
    const startZxid = this.#sendPlan(handler, plan, lastDeliveredZxid);
    for (const entry of history.between(startZxid, lastDeliveredZxid)) {
      this.#learners.send(handler, entryPacket(PacketType.proposal, entry));
      this.#learners.send(handler, packet(PacketType.commit, entry.zxid));
    }
    if (!handler.isObserver) {
      for (const entry of history.between(lastDeliveredZxid, history.lastLoggedZxid)) {
        this.#learners.send(handler, entryPacket(PacketType.proposal, entry));
      }
    }
    // A configuration from before this epoch is part of the initial history, which a quorum commits by accepting it. A
    // configuration proposed in this epoch may still fail.
    const isInitial = nextMembership !== undefined && nextMembership.version <= makeZxid(currentEpoch, 0);
    const { text } = isInitial ? nextMembership : membership;
    this.#learners.send(handler, newLeaderPacket(currentEpoch, text));
    this.#context.log('info', 'synchronizing a learner', {
      learner: handler.serverId,
      by: plan.type,
      learnerZxid: formatZxid(handler.lastZxid),
      committedZxid: formatZxid(lastDeliveredZxid),
    });
  }

  /** Sends DIFF, TRUNC or SNAP. Returns the zxid after which entries must follow. */
  #sendPlan(handler: LearnerHandler, plan: SyncPlan, committedZxid: Zxid): Zxid {
    switch (plan.type) {
      case 'diff':
        this.#learners.send(handler, packet(PacketType.diff, committedZxid));
        return plan.after;
      case 'trunc':
        this.#learners.send(handler, packet(PacketType.trunc, plan.to));
        return plan.to;
      case 'snap':
        this.#learners.send(handler, packet(PacketType.snap, committedZxid));
        this.#context.emit({ type: 'sendSnapshot', connection: handler.connection });
        return committedZxid;
    }
  }
}
