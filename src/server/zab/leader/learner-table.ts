import type { ServerId } from '../../../common/types.ts';
import type { Zxid } from '../../../common/zxid.ts';
import { PacketType, type QuorumPacket } from '../../../protocol/quorum/messages.ts';
import type { ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import type { PeerContext } from '../context.ts';
import { maxWeightOf } from '../membership.ts';
import { packet } from '../packets.ts';
import { isProtocolError } from '../protocol-violation.ts';
import { QuorumSet } from '../quorum-tracker.ts';
import type { LearnerConnection, LearnerStatus } from '../types.ts';
import { LearnerHandler } from './learner-handler.ts';

/** The learners connected to a leader or observer master: their stages, which packets each one receives, and timeouts. */
export class LearnerTable {
  readonly #context: PeerContext;
  readonly #handlers = new Map<LearnerConnection, LearnerHandler>();
  /**
   * The connections that receive PROPOSAL and COMMIT, and those that receive INFORM. Outputs refer to these arrays, so
   * they are replaced instead of changed.
   */
  #followers: readonly LearnerConnection[] = [];
  #observers: readonly LearnerConnection[] = [];
  /** The followers again, by whether one COMMIT stands for several proposals. */
  #cumulativeFollowers: readonly LearnerConnection[] = [];
  #otherFollowers: readonly LearnerConnection[] = [];
  #servingVoters: readonly LearnerHandler[] = [];
  readonly #onClosed: (handler: LearnerHandler) => void;

  /** @param onClosed Called after a connection was removed. */
  constructor(context: PeerContext, onClosed: (handler: LearnerHandler) => void) {
    this.#context = context;
    this.#onClosed = onClosed;
  }

  /** The serving learners that count in quorums. */
  get servingVoters(): readonly LearnerHandler[] {
    return this.#servingVoters;
  }

  /** When the next learner times out. */
  get deadlineMs(): number {
    let deadlineMs = Number.POSITIVE_INFINITY;
    for (const handler of this.#handlers.values()) {
      if (handler.isReplyExpected) deadlineMs = Math.min(deadlineMs, this.#deadlineOf(handler));
    }
    return deadlineMs;
  }

  add(connection: LearnerConnection): void {
    this.#handlers.set(connection, new LearnerHandler(connection, this.#context.nowMs));
  }

  get(connection: LearnerConnection): LearnerHandler | undefined {
    return this.#handlers.get(connection);
  }

  /** Processes a packet of an open connection, and closes the connection if the packet violates the protocol. */
  receive(connection: LearnerConnection, process: (handler: LearnerHandler) => void): void {
    const handler = this.#handlers.get(connection);
    if (handler === undefined) return;
    handler.lastReceivedAtMs = this.#context.nowMs;
    try {
      process(handler);
    } catch (error) {
      if (!isProtocolError(error)) throw error;
      this.close(handler, error.message);
    }
  }

  /** Determines again which learners count in quorums. Call this after the configuration has changed. */
  updateVoters(): void {
    for (const handler of this.#handlers.values()) handler.isVoter = this.#isVoter(handler);
    this.#updateLists();
  }

  /** The learners in this stage. A copy, so that the caller may close connections while iterating. */
  inStage(stage: LearnerHandler['stage']): readonly LearnerHandler[] {
    return [...this.#handlers.values()].filter((handler) => handler.stage === stage);
  }

  /**
   * Assigns a server id to a connection and closes any older connection of that server. A server has one connection, so
   * the older one is dead even if it has not timed out yet.
   */
  identify(handler: LearnerHandler, serverId: ServerId): void {
    for (const other of this.#handlers.values()) {
      if (other.serverId === serverId) this.close(other, 'this server connected again');
    }
    handler.serverId = serverId;
    handler.isVoter = this.#isVoter(handler);
  }

  #isVoter({ isObserver, serverId }: LearnerHandler): boolean {
    return !isObserver && serverId !== undefined && maxWeightOf(this.#context.quorumMemberships, serverId) > 0;
  }

  advance(handler: LearnerHandler, stage: LearnerHandler['stage']): void {
    handler.stage = stage;
    handler.lastReceivedAtMs = this.#context.nowMs;
    this.#updateLists();
  }

  /**
   * Whether a quorum is connected, in any stage. Silent connections do not distort this for long, because they time
   * out.
   * @param matches Which voters count besides this server.
   */
  hasQuorum(matches: (handler: LearnerHandler) => boolean = () => true): boolean {
    return this.#votersWhere(matches).isQuorum();
  }

  /** Whether the connected voters can establish an epoch. Voters that may have lost their data do not count. */
  canEstablishEpoch(): boolean {
    const { nonVotingPeers } = this.#context;
    return this.#votersWhere(({ hasDurableHistory, serverId }) => {
      return hasDurableHistory && serverId !== undefined && !nonVotingPeers.has(serverId);
    }).isQuorum();
  }

  /** This server and the voters that have acknowledged NEWLEADER and did not lose their data before. */
  syncedVoters(): QuorumSet {
    return this.#votersWhere((handler) => handler.stage === 'synced' && handler.hasDurableHistory);
  }

  closeTimedOut(): void {
    for (const handler of this.#handlers.values()) {
      if (!handler.isReplyExpected || this.#context.nowMs < this.#deadlineOf(handler)) continue;
      this.close(handler, `it timed out (stage ${handler.stage})`);
    }
  }

  close(handler: LearnerHandler, reason: string): void {
    const { connection, serverId } = handler;
    this.#context.emit({ type: 'closeLearner', connection, reason });
    this.#context.log('warn', 'closed the connection to a learner', { learner: serverId, reason });
    this.remove(handler);
  }

  /** Removes a connection that has ended. */
  remove(handler: LearnerHandler): void {
    this.#handlers.delete(handler.connection);
    this.#updateLists();
    this.#onClosed(handler);
  }

  closeAll(reason: string): void {
    for (const connection of this.#handlers.keys()) this.#context.emit({ type: 'closeLearner', connection, reason });
    this.#handlers.clear();
  }

  send(handler: LearnerHandler, packet: QuorumPacket): void {
    this.#context.emit({ type: 'sendToLearners', connections: [handler.connection], packet });
  }

  sendToFollowers(packet: QuorumPacket): void {
    this.#sendTo(this.#followers, packet);
  }

  sendProposals(batch: ProposalBatch): void {
    if (this.#followers.length > 0) this.#context.emit({ type: 'sendProposals', connections: this.#followers, batch });
  }

  /** Sends COMMIT to the followers that need one for each proposal. */
  commitOne(zxid: Zxid): void {
    if (this.#otherFollowers.length > 0) this.#sendTo(this.#otherFollowers, packet(PacketType.commit, zxid));
  }

  /** Sends one COMMIT for all proposals up to this zxid to the followers that accept it. */
  commitThrough(zxid: Zxid): void {
    this.#sendTo(this.#cumulativeFollowers, packet(PacketType.commit, zxid));
  }

  #sendTo(connections: readonly LearnerConnection[], packet: QuorumPacket): void {
    if (connections.length > 0) this.#context.emit({ type: 'sendToLearners', connections, packet });
  }

  get hasObservers(): boolean {
    return this.#observers.length > 0;
  }

  sendToObservers(packet: QuorumPacket): void {
    this.#context.emit({ type: 'sendToLearners', connections: this.#observers, packet });
  }

  statuses(): readonly LearnerStatus[] {
    const statuses: LearnerStatus[] = [];
    for (const handler of this.#handlers.values()) {
      const { connection, serverId, isObserver, isVoter, stage, replicatedZxid, link, enforcesTenants } = handler;
      if (serverId === undefined) continue;
      const status = {
        connection,
        serverId,
        isObserver,
        isVoter,
        serving: stage === 'serving',
        replicatedZxid,
        enforcesTenants,
      };
      statuses.push(link?.isLagging === true ? { ...status, isLagging: true } : status);
    }
    return statuses;
  }

  /** This server and the connected voters that match. */
  #votersWhere(matches: (handler: LearnerHandler) => boolean): QuorumSet {
    const quorum = new QuorumSet(this.#context.quorumMemberships);
    quorum.add(this.#context.serverId);
    for (const handler of this.#handlers.values()) {
      if (handler.isVoter && handler.serverId !== undefined && matches(handler)) quorum.add(handler.serverId);
    }
    return quorum;
  }

  #deadlineOf(handler: LearnerHandler): number {
    const { syncLimitMs, initLimitMs } = this.#context;
    return handler.lastReceivedAtMs + (handler.stage === 'serving' ? syncLimitMs : initLimitMs);
  }

  #updateLists(): void {
    const receivers = [...this.#handlers.values()].filter((handler) => handler.isReceivingProposals);
    const followers = receivers.filter((handler) => !handler.isObserver);
    this.#followers = connectionsOf(followers);
    this.#cumulativeFollowers = connectionsOf(followers.filter((handler) => handler.isCommitCumulative));
    this.#otherFollowers = connectionsOf(followers.filter((handler) => !handler.isCommitCumulative));
    this.#observers = connectionsOf(receivers.filter((handler) => handler.isObserver));
    this.#servingVoters = receivers.filter((handler) => handler.isVoter && handler.stage === 'serving');
  }
}

function connectionsOf(handlers: readonly LearnerHandler[]): LearnerConnection[] {
  return handlers.map((handler) => handler.connection);
}
