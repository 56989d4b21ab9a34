import type { Patience } from '../../../common/admin-api.ts';
import type { ServerId } from '../../../common/types.ts';
import { makeZxid } from '../../../common/zxid.ts';
import { PacketType, PeerState, type Notification, type QuorumPacket } from '../../../protocol/quorum/messages.ts';
import { ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import type { PeerContext, Role } from '../context.ts';
import { LearnerHealth } from '../health/learner-health.ts';
import { votersOf } from '../membership.ts';
import { entryPacket, leaderFeaturesOf } from '../packets.ts';
import type { Contact, Ticket } from '../types.ts';
import { isProtocolError, throwViolation } from '../protocol-violation.ts';
import { LearnerLog } from './learner-log.ts';
import type { MasterRotation } from './master-rotation.ts';
import { ObserverMaster } from './observer-master.ts';
import { Synchronization, type Reloaded, type SynchronizationPhase } from './synchronization.ts';

/**
 * How long to retry a failed connection to a new leader. The leader may not know yet that it was elected, or DNS may
 * not resolve its name yet. If the leader has crashed, this delays the next election. ZooKeeper's followers try five
 * times with the same interval (Learner.connectToLeader).
 */
const DIAL_TIMEOUT_MS = 1_000;
const DIAL_RETRY_MS = 100;

type Phase =
  /** Connecting to the leader. */
  | 'dialing'
  /** Waiting before the next attempt to connect. */
  | 'waitingToRedial'
  /** From the connection until UPTODATE. */
  | 'synchronizing'
  | 'serving';

/**
 * A server that follows or observes a leader. It connects, lets Synchronization reach the leader's history, and then
 * receives the broadcast. It is the counterpart of Leader; in ZooKeeper this is Learner and its subclasses.
 */
export class Learner implements Role {
  readonly state: number;
  readonly #context: PeerContext;
  readonly #leader: ServerId;
  readonly #isObserver: boolean;
  readonly #electedAtMs: number;
  #phase: Phase = 'dialing';
  /** Whether the driver has a connection to the leader or is opening one. */
  #isConnectionOpen = false;
  #lastReceivedAtMs: number;
  readonly #log: LearnerLog;
  readonly #synchronization: Synchronization;
  /** Only while it serves. */
  #health: LearnerHealth | undefined;
  #leaderAcceptsKeeperWrites = false;
  #leaderComparesTrees = false;
  #leaderGrantsLeases = false;
  /** Only on an observer of an ensemble with observer masters. */
  readonly #masters: MasterRotation | undefined;
  /** The server at the other end of the connection: the leader or an observer master. */
  #upstream: ServerId;
  /** Only on a serving follower of an ensemble with observer masters. */
  observerMaster: ObserverMaster | undefined;

  constructor(context: PeerContext, leader: ServerId, masters: MasterRotation) {
    this.#context = context;
    this.#leader = leader;
    this.#isObserver = context.isObserver;
    this.#masters = this.#isObserver && context.config.hasObserverMasters === true ? masters : undefined;
    this.#upstream = leader;
    this.state = this.#isObserver ? PeerState.observing : PeerState.following;
    this.#electedAtMs = context.nowMs;
    this.#lastReceivedAtMs = context.nowMs;
    this.#log = new LearnerLog(context, this.#isObserver);
    this.#synchronization = new Synchronization(context, this.#log, this.#isObserver);
  }

  get deadlineMs(): number {
    return Math.min(
      this.#phaseDeadlineMs,
      this.#health?.deadlineMs ?? Infinity,
      this.observerMaster?.deadlineMs ?? Infinity,
    );
  }

  get patience(): Patience | undefined {
    return this.#health?.patience;
  }

  get contact(): Contact | undefined {
    return this.#health?.contact;
  }

  get #phaseDeadlineMs(): number {
    // Writing a large snapshot may take long.
    if (this.#synchronization.waitsForDisk) return Number.POSITIVE_INFINITY;
    if (this.#phase === 'waitingToRedial') return this.#lastReceivedAtMs + DIAL_RETRY_MS;
    return this.#health?.leaveAtMs ?? this.#lastReceivedAtMs + this.#context.initLimitMs;
  }

  get #detailedPhase(): Phase | SynchronizationPhase {
    return this.#phase === 'synchronizing' ? this.#synchronization.phase : this.#phase;
  }

  /** Whether this server has synchronized with the leader and serves clients. */
  get hasServed(): boolean {
    return this.#phase === 'serving';
  }

  start(): void {
    this.#reportRole(false);
    this.#masters?.beginAttempt(votersOf(this.#context.membership).filter((id) => id !== this.#leader));
    this.#dial();
  }

  tick(): void {
    this.observerMaster?.tick();
    this.#health?.tick();
    if (this.#context.nowMs < this.#phaseDeadlineMs) return;
    if (this.#phase === 'waitingToRedial') {
      this.#dial();
      return;
    }
    this.#context.unresponsiveLeader = this.#upstream;
    if (this.#health?.hasHeartbeats === true) {
      this.#context.lostLeader = this.#upstream;
      this.#context.startElection(`${this.#upstreamName} ${this.#health.silenceEvidence}`);
    } else this.#context.startElection(`${this.#upstreamName} timed out (${this.#detailedPhase})`);
  }

  voteReceived(from: ServerId, notification: Notification): void {
    this.#health?.receiveVote(from, notification);
  }

  end(): void {
    this.#health?.end();
    this.observerMaster?.end();
    this.#disconnect();
  }

  /** Whether this server has dropped its state for a snapshot that is not complete yet. */
  get lacksState(): boolean {
    return this.#synchronization.phase === 'receivingSnapshot';
  }

  /** Gives up the snapshot, and returns to the state on the disk. */
  reloadState(): void {
    this.#disconnect();
    this.#context.log('info', "the leader's snapshot is incomplete; returning to the state on the disk");
    this.#synchronization.reload(this.#context.history.lastLoggedZxid);
  }

  connected(): void {
    this.#context.lostLeader = undefined;
    this.#phase = 'synchronizing';
    this.#lastReceivedAtMs = this.#context.nowMs;
    this.#synchronization.register();
  }

  closed(reason: string): void {
    this.#isConnectionOpen = false;
    this.#context.lostLeader = this.#upstream;
    const mayRetry = this.#phase === 'dialing' || this.#detailedPhase === 'registering';
    // A server that refuses the connection is reachable. One that does not answer for so long is not.
    const hasNotAnswered = this.#phase === 'dialing' && this.#context.nowMs - this.#lastReceivedAtMs >= DIAL_TIMEOUT_MS;
    if (hasNotAnswered) this.#context.unresponsiveLeader = this.#upstream;
    if (!mayRetry || this.#context.nowMs - this.#electedAtMs >= DIAL_TIMEOUT_MS) {
      this.#context.startElection(`lost the connection to ${this.#upstreamName}: ${reason}`);
      return;
    }
    this.#phase = 'waitingToRedial';
    this.#lastReceivedAtMs = this.#context.nowMs;
  }

  /** The leader has started an election. If its round is newer than the one that elected it, it has stopped leading. */
  leaderStartedElection(round: number): void {
    if (this.#phase === 'serving' || round <= this.#context.vote.electionEpoch) return;
    this.#context.startElection(`leader ${this.#leader} has stopped leading`);
  }

  received(message: QuorumPacket | ProposalBatch): void {
    this.#health?.noteMessage();
    this.#lastReceivedAtMs = this.#context.nowMs;
    try {
      if (message instanceof ProposalBatch) this.#receiveBatch(message);
      else this.#receive(message);
      if (this.#phase === 'serving') this.#checkConfiguration();
    } catch (error) {
      if (!isProtocolError(error)) throw error;
      this.#context.log('warn', 'disconnecting from the leader: it violated the protocol', {
        code: error.code,
        leader: this.#leader,
      });
      this.#context.startElection(error.message);
    }
  }

  snapshotProgress(): void {
    this.#lastReceivedAtMs = this.#context.nowMs;
  }

  snapshotReceived(configuration: string | undefined): void {
    this.#lastReceivedAtMs = this.#context.nowMs;
    this.#synchronization.snapshotReceived(configuration);
  }

  reloaded(input: Reloaded): void {
    this.#lastReceivedAtMs = this.#context.nowMs;
    this.#synchronization.reloaded(input);
  }

  persisted(ticket: Ticket): void {
    // The leader has been waiting for this server, so its silence until now does not count.
    if (this.#synchronization.waitsForDisk) this.#lastReceivedAtMs = this.#context.nowMs;
    this.#synchronization.persisted(ticket);
    this.#log.persisted(ticket);
  }

  #dial(): void {
    this.#phase = 'dialing';
    this.#isConnectionOpen = true;
    this.#lastReceivedAtMs = this.#context.nowMs;
    const master = this.#masters?.next();
    this.#upstream = master ?? this.#leader;
    this.#context.emit({ type: 'connectLeader', leader: this.#upstream, isObserverMaster: master !== undefined });
  }

  #disconnect(): void {
    if (this.#isConnectionOpen) this.#context.emit({ type: 'disconnectLeader' });
    this.#isConnectionOpen = false;
  }

  get #upstreamName(): string {
    return `${this.#upstream === this.#leader ? 'leader' : 'observer master'} ${this.#upstream}`;
  }

  #receive(packet: QuorumPacket): void {
    if (this.#phase === 'serving') {
      this.#receiveBroadcast(packet);
      return;
    }
    // From the previous connection, which this peer closed after the driver had read the packet.
    if (this.#phase !== 'synchronizing') return;
    if (!this.#synchronization.hasHistory) this.#synchronization.receive(packet);
    else if (packet.type === PacketType.upToDate) this.#serve(packet);
    else this.#receiveBroadcast(packet);
  }

  #receiveBatch(batch: ProposalBatch): void {
    // An observer master takes each entry from the history when it is committed, which would decode a batch again and again.
    if (this.#phase === 'serving' && this.observerMaster === undefined) this.#log.proposeBatch(batch);
    else for (const entry of batch) this.#receive(entryPacket(PacketType.proposal, entry));
  }

  #serve(upToDate: QuorumPacket): void {
    const { config, vote, currentEpoch } = this.#context;
    const { phase, leaderMembership } = this.#synchronization;
    if (phase !== 'awaitingUpToDate') throwViolation('UPTODATE before NEWLEADER was acknowledged');
    const { acceptsKeeperWrites, acceptsCumulativeAcks, comparesTrees, grantsLeases } = leaderFeaturesOf(upToDate);
    this.#log.serve(acceptsCumulativeAcks && config.offersCumulativePackets === true);
    this.#context.activateThrough(this.#log.committedZxid);
    // ZooKeeper's leaders may send a configuration that is proposed but not committed. It is then newer than the epoch.
    if (leaderMembership !== undefined && leaderMembership.version <= makeZxid(currentEpoch, 0)) {
      this.#context.activate(leaderMembership);
    }
    this.#context.vote = { ...vote, peerEpoch: currentEpoch };
    this.#phase = 'serving';
    this.#health = new LearnerHealth(this.#context, this.#leader);
    this.#leaderAcceptsKeeperWrites = acceptsKeeperWrites;
    this.#leaderComparesTrees = comparesTrees === true;
    this.#leaderGrantsLeases = grantsLeases === true && config.detectsSickMembers === true;
    this.#context.clearPeerConfig();
    this.#synchronization.sendEpochAck();
    this.#masters?.noteServing();
    if (!this.#isObserver && config.hasObserverMasters === true) {
      this.observerMaster = new ObserverMaster(this.#context, acceptsKeeperWrites, this.#leaderGrantsLeases);
    }
    this.#reportRole(true);
  }

  /** Leaves the leader if a new configuration changes this server's role or removes the leader from the voters. */
  #checkConfiguration(): void {
    const { membership, isObserver } = this.#context;
    if (isObserver === this.#isObserver && membership.weightOf(this.#leader) > 0) return;
    this.#context.lostLeader = this.#leader;
    this.#context.startElection('the new configuration changes the role of this server or of its leader');
  }

  #receiveBroadcast(packet: QuorumPacket): void {
    switch (packet.type) {
      case PacketType.proposal:
        this.#log.propose(packet);
        return;
      case PacketType.commit:
      case PacketType.commitAndActivate:
        this.#commit(packet);
        return;
      case PacketType.inform:
      case PacketType.informAndActivate:
        this.#log.inform(packet);
        return;
      case PacketType.ping:
      case PacketType.revalidate:
      case PacketType.sync:
      case PacketType.lease:
      case PacketType.treeHashRequest:
      case PacketType.treeHashes:
        if (this.#phase === 'serving') this.#context.emit({ type: 'fromLeader', packet });
        if (packet.type === PacketType.ping) this.#health?.receivePing(packet);
        return;
      default:
        this.#context.log('debug', 'ignored a packet from the leader', { packetType: packet.type });
    }
  }

  #commit(commit: QuorumPacket): void {
    const { history } = this.#context;
    // Delivering can drop the entries from the history, so take them first.
    const entries = this.observerMaster && history.between(history.lastDeliveredZxid, commit.zxid);
    this.#log.commit(commit.zxid);
    if (entries !== undefined) this.observerMaster?.inform(entries, commit);
  }

  #reportRole(serving: boolean): void {
    const state = this.#isObserver ? 'observing' : 'following';
    const epoch = this.#context.currentEpoch;
    const leaderAcceptsKeeperWrites = this.#leaderAcceptsKeeperWrites;
    const via = this.#upstream === this.#leader ? {} : { observerMaster: this.#upstream };
    const offers = {
      leaderAcceptsKeeperWrites,
      ...(this.#leaderComparesTrees && { leaderComparesTrees: true }),
      ...(this.#leaderGrantsLeases && { leaderGrantsLeases: true }),
    };
    this.#context.reportRole({ state, leader: this.#leader, ...via, serving, epoch, ...offers });
  }
}
