import type { ServerId } from '../../../common/types.ts';
import { decodeUtf8 } from '../../../common/utf8.ts';
import { epochOf, formatZxid, makeZxid, type Zxid } from '../../../common/zxid.ts';
import { PacketType, PeerState, QUORUM_PROTOCOL_VERSION, type QuorumPacket } from '../../protocol/quorum/messages.ts';
import { ProposalBatch } from '../../protocol/quorum/proposal-batch.ts';
import type { PeerContext, Role } from '../context.ts';
import { isPlausibleLeaderEpoch } from '../epoch-bounds.ts';
import { votersOf } from '../membership.ts';
import { ackEpochPacket, entryPacket, leaderFeaturesOf, learnerInfoPacket, packet } from '../packets.ts';
import type { Membership, Ticket, ZabInput } from '../types.ts';
import { isProtocolError, throwViolation } from '../protocol-violation.ts';
import { NON_VOTING_ZXID } from '../vote.ts';
import { IncomingHistory } from './incoming-history.ts';
import { entryOf, informedEntryOf, LearnerLog } from './learner-log.ts';
import type { MasterRotation } from './master-rotation.ts';
import { ObserverMaster } from './observer-master.ts';

/**
 * How long to retry a failed connection to a new leader. The leader may not know yet that it was elected, or DNS may
 * not resolve its name yet. If the leader has crashed, this delays the next election. ZooKeeper's followers try five
 * times with the same interval (Learner.connectToLeader).
 */
const DIAL_TIMEOUT_MS = 1_000;
const DIAL_RETRY_MS = 100;

type Reloaded = Extract<ZabInput, { readonly type: 'reloaded' }>;

type Phase =
  /** Connecting to the leader. */
  | 'dialing'
  /** Waiting before the next attempt to connect. */
  | 'waitingToRedial'
  /** Sent FOLLOWERINFO or OBSERVERINFO; waiting for LEADERINFO. */
  | 'registering'
  /** Writing the leader's epoch to disk. */
  | 'acceptingEpoch'
  /** Sent ACKEPOCH; waiting for DIFF, TRUNC or SNAP. */
  | 'awaitingSync'
  | 'receivingSnapshot'
  | 'truncating'
  /** Receiving entries until NEWLEADER. */
  | 'receivingHistory'
  /** Received NEWLEADER; writing the history and the current epoch to disk. */
  | 'loggingHistory'
  /** Acknowledged NEWLEADER; waiting for UPTODATE. */
  | 'awaitingUpToDate'
  | 'serving';

/**
 * A server that follows or observes a leader. It passes through the phases of the ZAB protocol (discovery,
 * synchronization, broadcast) as the counterpart of Leader; in ZooKeeper this is Learner and its subclasses.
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
  /** The disk write that the phases `acceptingEpoch` and `loggingHistory` wait for. */
  #ticket: Ticket = 0;
  /** The leader's epoch. */
  #epoch = 0;
  /** The current epoch to report with ACKEPOCH; -1 if this server had accepted the leader's epoch before. */
  #epochToReport = -1;
  #incoming: IncomingHistory;
  readonly #log: LearnerLog;
  /** The configuration in NEWLEADER. */
  #leaderMembership: Membership | undefined;
  #leaderAcceptsKeeperWrites = false;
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
    this.#incoming = new IncomingHistory(0, this.#isObserver);
    this.#log = new LearnerLog(context, this.#isObserver);
  }

  get deadlineMs(): number {
    return Math.min(this.#phaseDeadlineMs, this.observerMaster?.deadlineMs ?? Infinity);
  }

  get #phaseDeadlineMs(): number {
    switch (this.#phase) {
      case 'waitingToRedial':
        return this.#lastReceivedAtMs + DIAL_RETRY_MS;
      case 'acceptingEpoch':
      case 'loggingHistory':
        // Both servers wait for this server's disk. Writing a large snapshot may take long.
        return Number.POSITIVE_INFINITY;
      case 'serving':
        return this.#lastReceivedAtMs + this.#context.syncLimitMs;
      default:
        return this.#lastReceivedAtMs + this.#context.initLimitMs;
    }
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
    if (this.#context.nowMs < this.#phaseDeadlineMs) return;
    if (this.#phase === 'waitingToRedial') {
      this.#dial();
      return;
    }
    this.#context.unresponsiveLeader = this.#upstream;
    this.#context.startElection(`${this.#upstreamName} timed out (${this.#phase})`);
  }

  end(): void {
    this.observerMaster?.end();
    if (this.#isConnectionOpen) this.#context.emit({ type: 'disconnectLeader' });
  }

  connected(): void {
    this.#context.lostLeader = undefined;
    const { serverId, acceptedEpoch, membership } = this.#context;
    this.#phase = 'registering';
    this.#lastReceivedAtMs = this.#context.nowMs;
    const info = { serverId, protocolVersion: QUORUM_PROTOCOL_VERSION, configVersion: membership.version };
    this.#send(learnerInfoPacket(this.#isObserver, acceptedEpoch, info));
  }

  closed(reason: string): void {
    this.#isConnectionOpen = false;
    this.#context.lostLeader = this.#upstream;
    const mayRetry = this.#phase === 'dialing' || this.#phase === 'registering';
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
    const { history } = this.#context;
    const zxid = this.#incoming.lastZxid;
    this.#lastReceivedAtMs = this.#context.nowMs;
    history.reset(zxid, []);
    this.#context.snapshotZxid = zxid;
    this.#context.needsSnapshot = false;
    this.#context.resetNextConfig(configuration);
    this.#context.persist([{ type: 'installSnapshot', zxid }]);
    this.#phase = 'receivingHistory';
  }

  reloaded({ lastZxid, recentEntries, snapshotZxid, configuration }: Reloaded): void {
    const requestedZxid = this.#incoming.lastZxid;
    this.#context.isReloading = false;
    this.#lastReceivedAtMs = this.#context.nowMs;
    this.#context.history.reset(lastZxid, recentEntries);
    this.#context.snapshotZxid = snapshotZxid;
    this.#context.resetNextConfig(configuration);
    if (lastZxid !== requestedZxid) {
      const [requested, last] = [formatZxid(requestedZxid), formatZxid(lastZxid)];
      this.#context.startElection(`after truncation to ${requested} the log ends at ${last}; synchronizing again`);
      return;
    }
    this.#beginHistoryAfter(lastZxid, 'receivingHistory');
  }

  persisted(ticket: Ticket): void {
    if (this.#phase === 'acceptingEpoch' && ticket >= this.#ticket) this.#acknowledgeEpoch();
    if (this.#phase === 'loggingHistory' && ticket >= this.#ticket) this.#acknowledgeHistory();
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

  get #upstreamName(): string {
    return `${this.#upstream === this.#leader ? 'leader' : 'observer master'} ${this.#upstream}`;
  }

  #receive(packet: QuorumPacket): void {
    switch (this.#phase) {
      case 'registering':
        this.#receiveLeaderInfo(packet);
        return;
      case 'awaitingSync':
        this.#receiveSync(packet);
        return;
      case 'receivingHistory':
        this.#receiveHistory(packet);
        return;
      case 'loggingHistory':
      case 'awaitingUpToDate':
        if (packet.type === PacketType.upToDate) this.#serve(packet);
        else this.#receiveBroadcast(packet);
        return;
      case 'serving':
        this.#receiveBroadcast(packet);
        return;
      case 'dialing':
      case 'waitingToRedial':
        // From the previous connection, which this peer closed after the driver had read the packet.
        return;
      default:
        throwViolation(`unexpected packet of type ${packet.type} (phase ${this.#phase})`);
    }
  }

  #receiveBatch(batch: ProposalBatch): void {
    // An observer master takes each entry from the history when it is committed, which would decode a batch again and again.
    if (this.#phase === 'serving' && this.observerMaster === undefined) this.#log.proposeBatch(batch);
    else for (const entry of batch) this.#receive(entryPacket(PacketType.proposal, entry));
  }

  /* discovery */

  #receiveLeaderInfo({ type, zxid }: QuorumPacket): void {
    if (type !== PacketType.leaderInfo) throwViolation(`received packet type ${type} instead of LEADERINFO`);
    const epoch = epochOf(zxid);
    const { acceptedEpoch, currentEpoch } = this.#context;
    // Only voters must reject epochs older than the accepted one, because only their acceptance counts in a quorum. If
    // observers did so too, the epoch of a leader that was never established could exclude them from the real leader.
    // They only must not return to a history older than their own.
    const minEpoch = this.#isAcceptedEpochBinding ? acceptedEpoch : currentEpoch;
    if (epoch < minEpoch) throwViolation(`the leader's epoch ${epoch} is older than epoch ${minEpoch} of this server`);
    if (this.#context.fence.isOld(epoch)) throwViolation(`the leader's epoch ${epoch} is of an earlier timeline`);
    if (!isPlausibleLeaderEpoch(this.#context, epoch))
      throwViolation(`the leader offers an impossible epoch: ${epoch}`);
    this.#epoch = epoch;
    if (epoch <= acceptedEpoch) {
      this.#acknowledgeEpoch();
      return;
    }
    this.#context.acceptedEpoch = epoch;
    this.#epochToReport = currentEpoch;
    this.#phase = 'acceptingEpoch';
    this.#ticket = this.#context.persist([{ type: 'acceptedEpoch', epoch }]);
  }

  get #isAcceptedEpochBinding(): boolean {
    return !this.#isObserver && this.#context.mayVote;
  }

  #acknowledgeEpoch(): void {
    const { config, history, snapshotZxid } = this.#context;
    this.#phase = 'awaitingSync';
    this.#lastReceivedAtMs = this.#context.nowMs;
    const lastZxid = this.#isLogUsable ? history.lastLoggedZxid : NON_VOTING_ZXID;
    // An observer of Apache ZooKeeper needs the answer to a sync between the commits around it, also through its master.
    const acceptsCumulativeCommits = config.offersCumulativePackets === true && config.hasObserverMasters !== true;
    this.#send(ackEpochPacket(lastZxid, { currentEpoch: this.#epochToReport, snapshotZxid, acceptsCumulativeCommits }));
  }

  get #isLogUsable(): boolean {
    return this.#context.mayVote && !this.#context.needsSnapshot;
  }

  /* synchronization */

  #receiveSync({ type, zxid }: QuorumPacket): void {
    const { history } = this.#context;
    switch (type) {
      case PacketType.diff:
        // The leader received zxid -1 from this server, so it sends the complete history. Remove the incomplete one
        // first.
        if (!this.#isLogUsable && history.lastLoggedZxid > 0) this.#truncate(0);
        else this.#beginHistoryAfter(history.lastLoggedZxid, 'receivingHistory');
        return;
      case PacketType.trunc:
        this.#truncate(zxid);
        return;
      case PacketType.snap:
        this.#context.checkZxid(zxid);
        this.#beginHistoryAfter(zxid, 'receivingSnapshot');
        this.#context.emit({ type: 'receiveSnapshot', zxid });
        return;
      default:
        throwViolation(`received packet type ${type} instead of DIFF, TRUNC or SNAP`);
    }
  }

  /**
   * Truncates the log at the leader's request.
   *
   * This is impossible if the zxid is before this server's snapshot, which then came from a leader that was never
   * established. Only another snapshot helps. zabkeeper's leaders know this server's snapshot from ACKEPOCH and send
   * one at once. ZooKeeper's leaders send one only if this server reports zxid -1, and then do not count it when they
   * establish an epoch. So it reports -1 only after a truncation has failed. Another old zxid would also get a
   * snapshot, but would hide from a leader that this server has a newer history.
   */
  #truncate(zxid: Zxid): void {
    const { history, snapshotZxid } = this.#context;
    if (zxid > history.lastLoggedZxid) {
      const last = formatZxid(history.lastLoggedZxid);
      throwViolation(`the leader requested a truncation to ${formatZxid(zxid)}, but the log ends at ${last}`);
    }
    if (zxid < snapshotZxid) {
      this.#context.needsSnapshot = true;
      const snapshot = formatZxid(snapshotZxid);
      throwViolation(`the leader requested a truncation to ${formatZxid(zxid)}, which is before snapshot ${snapshot}`);
    }
    this.#beginHistoryAfter(zxid, 'truncating');
    this.#context.isReloading = true;
    this.#context.emit({ type: 'truncateAndReload', zxid });
  }

  #beginHistoryAfter(zxid: Zxid, phase: Phase): void {
    this.#incoming = new IncomingHistory(zxid, this.#isObserver);
    this.#phase = phase;
  }

  #receiveHistory(packet: QuorumPacket): void {
    switch (packet.type) {
      case PacketType.proposal:
        this.#incoming.propose(entryOf(packet));
        return;
      case PacketType.commit:
      case PacketType.commitAndActivate:
        this.#incoming.commit(packet.zxid);
        return;
      case PacketType.inform:
      case PacketType.informAndActivate:
        this.#incoming.inform(informedEntryOf(packet));
        return;
      case PacketType.newLeader:
        this.#logHistory(packet);
        return;
      case PacketType.ping:
        return;
      default:
        throwViolation(`received packet type ${packet.type} before NEWLEADER`);
    }
  }

  #logHistory({ zxid, data }: QuorumPacket): void {
    const epoch = this.#epoch;
    if (zxid !== makeZxid(epoch, 0)) {
      throwViolation(`NEWLEADER ${formatZxid(zxid)} does not belong to the accepted epoch ${epoch}`);
    }
    // Before the first entry is appended, so that the history is logged completely or not at all.
    this.#context.checkZxid(this.#incoming.lastZxid);
    this.#phase = 'loggingHistory';
    this.#ticket = this.#log.logHistory(this.#incoming, epoch);
    this.#context.expectCompleteHistory(this.#ticket);
    if (data === null || data.length === 0) return;
    const text = decodeUtf8(data);
    this.#leaderMembership = this.#context.readMembership(text);
    this.#context.noteNextConfig(text);
  }

  #acknowledgeHistory(): void {
    this.#phase = 'awaitingUpToDate';
    this.#lastReceivedAtMs = this.#context.nowMs;
    this.#sendEpochAck();
  }

  #serve(upToDate: QuorumPacket): void {
    const { config, vote, currentEpoch } = this.#context;
    if (this.#phase !== 'awaitingUpToDate') throwViolation('UPTODATE before NEWLEADER was acknowledged');
    const { acceptsKeeperWrites, acceptsCumulativeAcks } = leaderFeaturesOf(upToDate);
    this.#log.serve(acceptsCumulativeAcks && config.offersCumulativePackets === true);
    this.#context.activateThrough(this.#log.committedZxid);
    // ZooKeeper's leaders may send a configuration that is proposed but not committed. It is then newer than the epoch.
    if (this.#leaderMembership !== undefined && this.#leaderMembership.version <= makeZxid(currentEpoch, 0)) {
      this.#context.activate(this.#leaderMembership);
    }
    this.#context.vote = { ...vote, peerEpoch: currentEpoch };
    this.#phase = 'serving';
    this.#leaderAcceptsKeeperWrites = acceptsKeeperWrites;
    this.#context.clearPeerConfig();
    this.#sendEpochAck();
    this.#masters?.noteServing();
    if (!this.#isObserver && config.hasObserverMasters === true) {
      this.observerMaster = new ObserverMaster(this.#context, this.#leaderAcceptsKeeperWrites);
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

  /* broadcast */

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
        if (this.#phase === 'serving') this.#context.emit({ type: 'fromLeader', packet });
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

  /** Acknowledges NEWLEADER. Also sent after UPTODATE, as ZooKeeper's learners do. */
  #sendEpochAck(): void {
    this.#send(packet(PacketType.ack, makeZxid(this.#context.currentEpoch, 0)));
  }

  #send(packet: QuorumPacket): void {
    this.#context.emit({ type: 'sendToLeader', packet });
  }

  #reportRole(serving: boolean): void {
    const state = this.#isObserver ? 'observing' : 'following';
    const epoch = this.#context.currentEpoch;
    const leaderAcceptsKeeperWrites = this.#leaderAcceptsKeeperWrites;
    const via = this.#upstream === this.#leader ? {} : { observerMaster: this.#upstream };
    this.#context.reportRole({ state, leader: this.#leader, ...via, serving, epoch, leaderAcceptsKeeperWrites });
  }
}
