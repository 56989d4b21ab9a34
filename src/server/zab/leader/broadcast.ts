import { assert } from '../../../common/errors.ts';
import { COUNTER_MAX, counterOf, formatZxid, makeZxid, type Zxid } from '../../../common/zxid.ts';
import type { ServerId } from '../../../common/types.ts';
import { encodeDesignatedLeader } from '../../../protocol/quorum/packet-codec.ts';
import { PacketType, type QuorumPacket } from '../../../protocol/quorum/messages.ts';
import type { ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import type { LogEntry } from '../../../protocol/transactions.ts';
import type { PeerContext } from '../context.ts';
import { LeaderHealth } from '../health/leader-health.ts';
import { entryPacket, packet } from '../packets.ts';
import { AckTracker, QuorumSet } from '../quorum-tracker.ts';
import type { Membership, Ticket } from '../types.ts';
import { throwViolation } from '../protocol-violation.ts';
import { LeadershipCheck } from './leadership-check.ts';
import type { LearnerHandler } from './learner-handler.ts';
import type { LearnerTable } from './learner-table.ts';

/** Proposals that are being written to this server's disk. */
interface PendingAppend {
  readonly ticket: Ticket;
  readonly zxid: Zxid;
  readonly sinceMs: number;
}

/** The broadcast phase of an established leader: proposals, acknowledgements, commits and pings. */
export class Broadcast {
  readonly health: LeaderHealth;
  readonly #context: PeerContext;
  readonly #learners: LearnerTable;
  readonly #acks: AckTracker;
  readonly #leadershipCheck: LeadershipCheck;
  readonly #pendingAppends: PendingAppend[] = [];

  constructor(context: PeerContext, learners: LearnerTable) {
    this.#context = context;
    this.#learners = learners;
    this.health = new LeaderHealth(context, learners, (handler, verdict) =>
      this.#ping([handler], Uint8Array.of(verdict)),
    );
    this.#acks = new AckTracker((zxid) => {
      const { membership, nextMembership } = context;
      // Proposals before a reconfiguration do not need a quorum of the new configuration.
      if (nextMembership === undefined || zxid < nextMembership.version) return [membership];
      return [membership, nextMembership];
    });
    this.#leadershipCheck = new LeadershipCheck(
      context.serverId,
      () => context.quorumMemberships,
      (handlers) => this.#ping(handlers),
    );
  }

  /**
   * Replicates entries that continue the log. They are sent to followers while they are being written to this server's
   * disk. This server counts in the quorum only after that write.
   */
  propose(batch: ProposalBatch): void {
    const { currentEpoch, nowMs, quorumMemberships } = this.#context;
    const { firstZxid, lastZxid } = batch;
    if (counterOf(lastZxid) === COUNTER_MAX) {
      this.#context.startElection(`the zxid counter of epoch ${currentEpoch} is exhausted`);
      return;
    }
    const expected = this.#lastProposedZxid + 1;
    // Hot path: format the message only if the check fails.
    if (firstZxid !== expected) {
      assert(false, `entry ${formatZxid(firstZxid)} was proposed instead of ${formatZxid(expected)}`);
    }
    this.#context.appendBatch(batch);
    this.#learners.sendProposals(batch);
    if (this.#context.quorumMemberships.length !== quorumMemberships.length) this.#learners.updateVoters();
    const ticket = this.#context.persist([{ type: 'append', entries: batch }]);
    this.#pendingAppends.push({ ticket, zxid: lastZxid, sinceMs: nowMs });
  }

  persisted(ticket: Ticket): void {
    let done = 0;
    let durable: Zxid = 0;
    for (const append of this.#pendingAppends) {
      if (append.ticket > ticket) break;
      done++;
      durable = append.zxid;
    }
    if (done === 0) return;
    this.#pendingAppends.splice(0, done);
    this.#acks.acknowledge(this.#context.serverId, durable);
    this.#commit(durable);
  }

  confirmLeadership(token: number): void {
    this.#emitConfirmed(this.#leadershipCheck.request(token, this.#learners.servingVoters));
  }

  /** Processes a packet from a learner that has acknowledged NEWLEADER. */
  receive(handler: LearnerHandler, packet: QuorumPacket): void {
    if (packet.type === PacketType.ack) {
      this.health.received(handler, packet.type);
      this.#receiveAck(handler, packet.zxid);
      return;
    }
    const { serverId, connection } = handler;
    if (handler.stage !== 'serving' || serverId === undefined) return;
    if (packet.type === PacketType.ping) {
      handler.notePingAnswered();
      this.#emitConfirmed(this.#leadershipCheck.notePingAnswered(handler, this.#learners.servingVoters));
    }
    this.health.received(handler, packet.type);
    if (packet.type === PacketType.peersPunctual) return;
    this.#context.emit({ type: 'fromLearner', connection, server: serverId, packet });
  }

  removeLearner(handler: LearnerHandler): void {
    if (handler.serverId !== undefined) this.#acks.remove(handler.serverId);
  }

  pingAll(): void {
    this.#ping(this.#learners.inStage('serving'));
    this.#leadershipCheck.notePingsSent(this.#learners.servingVoters);
  }

  /**
   * Steps down if this server's disk does not complete writes, and disconnects followers whose disks do not. Pings
   * cannot detect this, because a server with a blocked disk still answers them.
   *
   * With heartbeats, a server whose disk lags behind the commits has left earlier by itself. What remains here are proposals without
   * a quorum, and servers are spared whose departure would not help, as when all disks stall together.
   */
  checkDisks(): void {
    const { nowMs, syncLimitMs, history } = this.#context;
    const { isActive } = this.health;
    const oldest = this.#pendingAppends.find(({ zxid }) => !isActive || zxid > history.lastDeliveredZxid);
    const isOverdue = oldest !== undefined && nowMs - oldest.sinceMs >= syncLimitMs;
    if (isOverdue && (!isActive || this.#couldOthersCommit(oldest.zxid))) {
      this.#context.startElection('the disk of this server has not completed a write within syncLimit');
      return;
    }
    const dueZxid = isActive ? history.lastDeliveredZxid : history.lastLoggedZxid;
    for (const handler of this.#learners.inStage('serving')) {
      if (!handler.isAckOverdue(dueZxid, nowMs, syncLimitMs)) continue;
      this.#learners.close(handler, 'it did not acknowledge a proposal within syncLimit; its disk may be blocked');
    }
  }

  /** Whether a quorum remains without this server and the followers that have not written this proposal either. */
  #couldOthersCommit(zxid: Zxid): boolean {
    const { voters, serverId, quorumMemberships } = this.#context;
    const stalled = this.#learners.servingVoters.filter(({ replicatedZxid }) => replicatedZxid < zxid);
    const others = new QuorumSet(quorumMemberships);
    for (const id of voters) if (id !== serverId && stalled.every((each) => each.serverId !== id)) others.add(id);
    return others.isQuorum();
  }

  get #lastProposedZxid(): Zxid {
    return Math.max(this.#context.history.lastLoggedZxid, makeZxid(this.#context.currentEpoch, 0));
  }

  #receiveAck(handler: LearnerHandler, zxid: Zxid): void {
    // The ACK of UPTODATE repeats the zxid of the ACK of NEWLEADER and acknowledges no proposal.
    if (zxid <= handler.ackedZxid || counterOf(zxid) === 0) return;
    if (zxid > this.#context.history.lastLoggedZxid) {
      throwViolation(`ACK of ${formatZxid(zxid)}, which was not proposed`);
    }
    handler.ackedZxid = zxid;
    // Also track followers that do not vote: a reconfiguration may make them voters. Quorums ignore servers without a
    // vote.
    if (handler.isObserver || handler.serverId === undefined) return;
    this.#acks.acknowledge(handler.serverId, zxid);
    if (zxid > this.#context.history.lastDeliveredZxid) this.#commit(zxid);
  }

  /** Commits the entries that have a quorum after an acknowledgement of this zxid. */
  #commit(acknowledged: Zxid): void {
    const context = this.#context;
    const committed = this.#acks.quorumZxid(context.history.lastDeliveredZxid, acknowledged);
    this.#commitCumulatively(committed);
    for (let entry = context.history.deliverNext(committed); entry; entry = context.history.deliverNext(committed)) {
      if (entry.zxid === context.nextMembership?.version) {
        this.#activate(entry, context.nextMembership);
        return;
      }
      this.#learners.commitOne(entry.zxid);
      if (this.#learners.hasObservers) this.#learners.sendToObservers(entryPacket(PacketType.inform, entry));
      context.emit({ type: 'deliver', entry, committed: true });
    }
  }

  /** A reconfiguration has a packet of its own, and the entries after it need another quorum. So the COMMIT ends before it. */
  #commitCumulatively(committed: Zxid): void {
    const { history, nextMembership } = this.#context;
    const through = Math.min(committed, (nextMembership?.version ?? Infinity) - 1);
    if (through > history.lastDeliveredZxid && counterOf(through) !== 0) this.#learners.commitThrough(through);
  }

  /**
   * Commits a reconfiguration. From here on only the new configuration counts. If this server does not vote in it, it
   * designates another leader and steps down (Leader.tryToCommit in ZooKeeper).
   */
  #activate(entry: LogEntry, membership: Membership): void {
    const context = this.#context;
    const isInConfig = membership.weightOf(context.serverId) > 0;
    const leader = isInConfig ? context.serverId : this.#mostUpToDateVoter(membership);
    const { zxid } = entry;
    this.#learners.sendToFollowers(packet(PacketType.commitAndActivate, zxid, encodeDesignatedLeader(leader)));
    if (this.#learners.hasObservers) {
      const data = encodeDesignatedLeader(leader, entry.bytes);
      this.#learners.sendToObservers(packet(PacketType.informAndActivate, zxid, data));
    }
    context.emit({ type: 'deliver', entry, committed: true });
    context.activate(membership);
    this.#learners.updateVoters();
    if (!isInConfig) {
      context.startElection(`this server is not a voter of the new configuration; it designated server ${leader}`);
      return;
    }
    this.#emitConfirmed(this.#leadershipCheck.restart(this.#learners.servingVoters));
    this.#commit(context.history.lastLoggedZxid);
  }

  /** The connected voter of this configuration that has the newest log. */
  #mostUpToDateVoter(membership: Membership): ServerId {
    let best: LearnerHandler | undefined;
    for (const handler of this.#learners.inStage('serving')) {
      if (handler.serverId === undefined || membership.weightOf(handler.serverId) === 0) continue;
      if (best === undefined || handler.replicatedZxid > best.replicatedZxid) best = handler;
    }
    return best?.serverId ?? this.#context.serverId;
  }

  #ping(handlers: readonly LearnerHandler[], data: Uint8Array | null = null): void {
    if (handlers.length === 0) return;
    for (const handler of handlers) handler.notePingSent(this.#context.history.lastDeliveredZxid);
    const connections = handlers.map((handler) => handler.connection);
    this.#context.emit({
      type: 'sendToLearners',
      connections,
      packet: packet(PacketType.ping, this.#lastProposedZxid, data),
    });
  }

  #emitConfirmed(tokens: readonly number[]): void {
    for (const token of tokens) this.#context.emit({ type: 'leadershipConfirmed', token });
  }
}
