import type { Patience } from '../../../common/admin-api.ts';
import { assert } from '../../../common/errors.ts';
import type { ServerId } from '../../../common/types.ts';
import { formatZxid, makeZxid, type Zxid } from '../../../common/zxid.ts';
import { PacketType, PeerState, type QuorumPacket } from '../../../protocol/quorum/messages.ts';
import type { ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import type { LearnerMaster, PeerContext, Role } from '../context.ts';
import { leaderInfoPacket, packet, upToDatePacket } from '../packets.ts';
import { throwViolation } from '../protocol-violation.ts';
import { QuorumSet } from '../quorum-tracker.ts';
import type { Contact, LearnerConnection, LearnerStatus, Ticket } from '../types.ts';
import { isBetterVote, type Vote } from '../vote.ts';
import { Broadcast } from './broadcast.ts';
import { LeadershipTransfer } from './leadership-transfer.ts';
import type { LearnerHandler } from './learner-handler.ts';
import { checkHistoryAck, readEpochAck, readLearnerInfo } from './learner-handshake.ts';
import { LearnerSync } from './learner-sync.ts';
import { LearnerTable } from './learner-table.ts';

type Phase =
  /** Waiting until a quorum has reported its accepted epochs. */
  | 'discovery'
  /** Writing the new epoch to this server's disk. */
  | 'acceptingEpoch'
  /** Waiting until a quorum has accepted the new epoch. */
  | 'offeringEpoch'
  /** Waiting until a quorum has logged this server's history. */
  | 'synchronization'
  /** The epoch is established: serving. */
  | 'broadcast';

/**
 * An elected server. It establishes a new epoch, then replicates proposals through {@link Broadcast}. The phases are
 * those of the ZAB protocol; in ZooKeeper this is Leader.lead and LearnerHandler.run.
 */
export class Leader implements Role, LearnerMaster {
  readonly state = PeerState.leading;
  readonly #context: PeerContext;
  readonly #learners: LearnerTable;
  readonly #sync: LearnerSync;
  readonly #transfer: LeadershipTransfer;
  readonly #broadcast: Broadcast;
  readonly #startedAtMs: number;
  readonly #isUnelected: boolean;
  #phase: Phase = 'discovery';
  #phaseDeadlineMs = 0;
  #phaseTimeoutReason = '';
  /** When to step down if too few voters are connected. Set when a voter has given up on this leader. */
  #stepDownDeadlineMs = Number.POSITIVE_INFINITY;
  #nextPingMs = Number.POSITIVE_INFINITY;
  #halfTicks = 0;
  /** The current epoch before this server was elected. No voter in the quorum may have a newer history. */
  readonly #previousEpoch: number;
  /** The epoch that this leader establishes: one more than all accepted epochs that a quorum reported. */
  #epoch = 0;
  readonly #epochReporters: QuorumSet;
  #maxAcceptedEpoch: number;
  /** The epoch in the last vote of each voter that has looked for a leader since this server was elected. */
  readonly #votedEpochs = new Map<ServerId, number>();
  /** The servers that have accepted the new epoch. */
  readonly #epochAcks: QuorumSet;
  /** The disk write of the accepted epoch, later that of the current epoch. */
  #epochTicket: Ticket = 0;
  #isHistoryDurable = false;

  /** @param isUnelected Whether it leads stranded voters without having won the votes; see `StrandedVoters`. */
  constructor(context: PeerContext, isUnelected: boolean) {
    this.#context = context;
    this.#isUnelected = isUnelected;
    this.#startedAtMs = context.nowMs;
    this.#previousEpoch = context.currentEpoch;
    this.#maxAcceptedEpoch = context.acceptedEpoch;
    this.#epochReporters = new QuorumSet(context.quorumMemberships);
    this.#epochAcks = new QuorumSet(context.quorumMemberships);
    this.#learners = new LearnerTable(context, (handler) => {
      this.#broadcast.removeLearner(handler);
      this.#transfer.tryComplete();
    });
    this.#sync = new LearnerSync(context, this.#learners);
    this.#transfer = new LeadershipTransfer(context, this.#learners);
    this.#broadcast = new Broadcast(context, this.#learners);
  }

  get patience(): Patience {
    return this.#broadcast.health.patience;
  }

  get contact(): Contact | undefined {
    return this.#broadcast.health.contact;
  }

  get deadlineMs(): number {
    const ownMs = Math.min(this.#nextPingMs, this.#phaseDeadlineMs, this.#stepDownDeadlineMs, this.#yieldAtMs);
    return Math.min(ownMs, this.#learners.deadlineMs, this.#broadcast.health.deadlineMs);
  }

  /** A single voter has no server to yield to. */
  get #yieldAtMs(): number {
    if (this.#phase === 'broadcast' || this.#context.voters.length === 1) return Number.POSITIVE_INFINITY;
    return this.#context.health.yieldAtMs;
  }

  start(): void {
    this.#reportRole(false);
    this.#beginPhase('discovery');
    this.#countEpochReport(this.#context.serverId);
  }

  end(): void {
    this.#learners.closeAll('this server is no longer the leader');
  }

  tick(): void {
    const { nowMs } = this.#context;
    this.#learners.closeTimedOut();
    this.#broadcast.health.tick();
    if (nowMs >= this.#phaseDeadlineMs) this.#context.startElection(this.#phaseTimeoutReason);
    else if (nowMs >= this.#yieldAtMs) this.#context.health.yieldLeadership();
    else if (nowMs >= this.#stepDownDeadlineMs) this.#stepDownWithoutQuorum();
    else if (nowMs >= this.#nextPingMs) this.#halfTick();
  }

  persisted(ticket: Ticket): void {
    const isEpochDurable = ticket >= this.#epochTicket;
    if (this.#phase === 'acceptingEpoch' && isEpochDurable) this.#offerEpoch();
    else if (this.#phase === 'synchronization' && isEpochDurable) {
      this.#isHistoryDurable = true;
      this.#tryEstablishEpoch();
    } else if (this.#phase === 'broadcast') {
      this.#broadcast.persisted(ticket);
      this.#sync.resume();
      this.#transfer.tryComplete();
    }
  }

  /**
   * A voter has started an election, although this server was elected. This server steps down if it has no quorum of
   * voters one tick after it was elected, so that another one can lead.
   * @param cast If it is from a newer round than the one that elected this server, or for a better server in that round, the
   *   voter has given up on this leader. It may never send another vote, so the check is scheduled.
   */
  voterStartedElection(voter: ServerId, cast: Vote): void {
    this.#votedEpochs.set(voter, cast.peerEpoch);
    const { nowMs, config, vote } = this.#context;
    const isNewerRound = cast.electionEpoch > vote.electionEpoch;
    if (isNewerRound) this.#broadcast.health.voterLeft(voter);
    if (this.#phase === 'broadcast') return;
    const deadlineMs = this.#startedAtMs + config.tickTimeMs;
    const isOutvoted =
      cast.electionEpoch === vote.electionEpoch && isBetterVote(this.#context.electionMemberships, cast, vote);
    if (nowMs >= deadlineMs) this.#stepDownWithoutQuorum();
    else if (isNewerRound || isOutvoted) this.#stepDownDeadlineMs = deadlineMs;
  }

  #stepDownWithoutQuorum(): void {
    this.#stepDownDeadlineMs = Number.POSITIVE_INFINITY;
    if (this.#phase === 'broadcast' || this.#learners.canEstablishEpoch()) return;
    this.#context.startElection('too few of the voters that elected this server have connected to it');
  }

  /** See the input `propose`. */
  propose(batch: ProposalBatch): void {
    this.#assertServing('propose');
    this.#broadcast.propose(batch);
  }

  /** See the input `transferLeadership`. */
  transferLeadership(to: ServerId | undefined): void {
    this.#assertServing('transferLeadership');
    this.#transfer.request(to);
  }

  /** See the input `confirmLeadership`. */
  confirmLeadership(token: number): void {
    this.#assertServing('confirmLeadership');
    this.#broadcast.confirmLeadership(token);
  }

  #assertServing(inputType: string): void {
    assert(this.#phase === 'broadcast', `the input '${inputType}' requires a serving leader (phase ${this.#phase})`);
  }

  learnerStatuses(): readonly LearnerStatus[] {
    return this.#learners.statuses();
  }

  /* connections */

  connected(connection: LearnerConnection): void {
    this.#learners.add(connection);
  }

  closed(connection: LearnerConnection): void {
    const handler = this.#learners.get(connection);
    if (handler !== undefined) this.#learners.remove(handler);
  }

  snapshotProgress(connection: LearnerConnection): void {
    const handler = this.#learners.get(connection);
    if (handler === undefined) return;
    handler.lastReceivedAtMs = this.#context.nowMs;
    if (this.#phase === 'synchronization' && handler.isVoter) this.#beginPhase('synchronization');
  }

  received(connection: LearnerConnection, packet: QuorumPacket): void {
    this.#learners.receive(connection, (handler) => this.#receive(handler, packet));
  }

  #receive(handler: LearnerHandler, packet: QuorumPacket): void {
    switch (handler.stage) {
      case 'connected':
        this.#receiveInfo(handler, packet);
        return;
      case 'offeredEpoch':
        this.#receiveEpochAck(handler, packet);
        return;
      case 'syncing':
        this.#receiveHistoryAck(handler, packet);
        return;
      case 'synced':
      case 'serving':
        this.#broadcast.receive(handler, packet);
        this.#sync.resume();
        this.#transfer.tryComplete();
        return;
      default:
        throwViolation(`unexpected packet of type ${packet.type} (stage ${handler.stage})`);
    }
  }

  /* discovery: find an epoch that is newer than every epoch that a quorum has accepted */

  #receiveInfo(handler: LearnerHandler, info: QuorumPacket): void {
    const { serverId, acceptedEpoch } = readLearnerInfo(handler, info, this.#context);
    this.#learners.identify(handler, serverId);
    this.#learners.advance(handler, 'registered');
    this.#receiveAcceptedEpoch(handler, serverId, acceptedEpoch);
  }

  #receiveAcceptedEpoch(handler: LearnerHandler, serverId: ServerId, acceptedEpoch: number): void {
    const isCounted = handler.isVoter && !this.#context.nonVotingPeers.has(serverId);
    if (this.#phase === 'discovery') {
      if (handler.isVoter) this.#maxAcceptedEpoch = Math.max(this.#maxAcceptedEpoch, acceptedEpoch);
      if (isCounted) this.#countEpochReport(serverId);
      return;
    }
    if (isCounted && acceptedEpoch > this.#epoch) {
      if (this.#hasOtherHistory(serverId)) {
        // No reply: the voter would reject it and connect again at once. It tries again after initLimit instead.
        const reason = `it has data of an epoch after ${this.#epoch}; check whether its disk is from another ensemble`;
        this.#context.log('warn', 'excluding a voter', { learner: serverId, reason });
        return;
      }
      if (this.#phase === 'broadcast') {
        if (!this.#mayStepDownFor(serverId)) throwViolation(`it has accepted epoch ${acceptedEpoch}; it may try again`);
        this.#context.epochStepDownAtMs = this.#context.nowMs;
      }
      // This voter can never follow a leader of an older epoch. Only a newer epoch includes it again.
      this.#context.startElection(`server ${serverId} has accepted epoch ${acceptedEpoch}, newer than ${this.#epoch}`);
      return;
    }
    if (this.#phase !== 'acceptingEpoch') this.#sendLeaderInfo(handler);
  }

  /**
   * Whether a voter has the history of a newer epoch than the established one. Either this leader is about to lose its
   * quorum, or the voter's disk is from another ensemble, for example from before a restore. It would win an election and
   * replace all data, so it stays excluded, as in ZooKeeper.
   */
  #hasOtherHistory(voter: ServerId): boolean {
    return this.#phase === 'broadcast' && (this.#votedEpochs.get(voter) ?? 0) > this.#epoch;
  }

  /** An election interrupts all clients. So the voter must also have looked for a leader, and cannot cause one after the other. */
  #mayStepDownFor(voter: ServerId): boolean {
    const { nowMs, epochStepDownAtMs, initLimitMs } = this.#context;
    return this.#votedEpochs.has(voter) && nowMs - epochStepDownAtMs >= initLimitMs;
  }

  #countEpochReport(serverId: ServerId): void {
    this.#epochReporters.add(serverId);
    if (!this.#epochReporters.isQuorum()) return;
    this.#epoch = this.#maxAcceptedEpoch + 1;
    this.#context.acceptedEpoch = this.#epoch;
    this.#epochTicket = this.#context.persist([{ type: 'acceptedEpoch', epoch: this.#epoch }]);
    this.#beginPhase('acceptingEpoch');
  }

  /** Sends the new epoch to the learners. It is durable on this server. */
  #offerEpoch(): void {
    this.#beginPhase('offeringEpoch');
    for (const handler of this.#learners.inStage('registered')) this.#sendLeaderInfo(handler);
    this.#countEpochAck(this.#context.serverId);
  }

  #sendLeaderInfo(handler: LearnerHandler): void {
    this.#learners.advance(handler, 'offeredEpoch');
    this.#learners.send(handler, leaderInfoPacket(this.#epoch, this.#context.fence.timeline));
  }

  #receiveEpochAck(handler: LearnerHandler, ack: QuorumPacket): void {
    const currentEpoch = readEpochAck(handler, ack, this.#context);
    const { serverId, lastZxid: zxid } = handler;
    this.#learners.advance(handler, 'acceptedEpoch');
    if (this.#phase !== 'offeringEpoch') {
      this.#sync.start(handler);
      return;
    }
    // -1: the learner had accepted this epoch before. It may have promised it to another leader, so it does not count.
    if (currentEpoch === -1 || serverId === undefined) return;
    if (this.#isAheadOfLeader(currentEpoch, zxid)) {
      const history = `epoch ${currentEpoch}, last zxid ${formatZxid(zxid)}`;
      if (!handler.isVoter) throwViolation(`server ${serverId} does not vote and has a newer history: ${history}`);
      // That voter would win the next election in vain. If a quorum is not ahead, the voter's additional entries are not committed.
      if (this.#isUnelected) throwViolation(`it has a newer history, and may join once a quorum has: ${history}`);
      this.#awaitOtherVoters(`server ${serverId} has a newer history than this leader: ${history}`);
      return;
    }
    if (handler.isVoter && handler.hasDurableHistory) this.#countEpochAck(serverId);
  }

  /**
   * A voter that is ahead is usually the sick leader that the others have just replaced, and it would win another election. So they get
   * the time to form a quorum without it. It then loses its uncommitted entries, as if it had answered after them.
   */
  #awaitOtherVoters(reason: string): void {
    const { nowMs, health } = this.#context;
    this.#phaseDeadlineMs = Math.min(this.#phaseDeadlineMs, nowMs + health.limits.reactionMs);
    this.#phaseTimeoutReason = reason;
  }

  #isAheadOfLeader(currentEpoch: number, zxid: Zxid): boolean {
    if (currentEpoch !== this.#previousEpoch) return currentEpoch > this.#previousEpoch;
    return zxid > this.#context.history.lastLoggedZxid;
  }

  #countEpochAck(serverId: ServerId): void {
    this.#epochAcks.add(serverId);
    if (!this.#epochAcks.isQuorum()) return;
    // From now on no older leader can commit anything, and no server in the quorum has entries that this one lacks.
    this.#context.currentEpoch = this.#epoch;
    this.#epochTicket = this.#context.persist([{ type: 'currentEpoch', epoch: this.#epoch }]);
    this.#versionInitialConfig();
    this.#beginPhase('synchronization');
    this.#nextPingMs = this.#context.nowMs + this.#context.config.tickTimeMs / 2;
    for (const handler of this.#learners.inStage('acceptedEpoch')) this.#sync.start(handler);
  }

  /**
   * Gives the initial configuration the version of this epoch. Before that its version is 0, and each server may have a
   * different one in its zoo.cfg. With a version, the leader's configuration takes precedence (ZOOKEEPER-1783).
   */
  #versionInitialConfig(): void {
    const { membership, nextMembership, currentEpoch } = this.#context;
    if (membership.version !== 0 || nextMembership !== undefined || membership.text === '') return;
    const version = makeZxid(currentEpoch, 0).toString(16);
    this.#context.noteNextConfig(membership.text.replace(/^version=.*$/m, `version=${version}`));
  }

  /* synchronization: replicate this server's history to a quorum */

  #receiveHistoryAck(handler: LearnerHandler, ack: QuorumPacket): void {
    checkHistoryAck(ack, this.#epoch);
    this.#learners.advance(handler, 'synced');
    if (this.#phase === 'broadcast') this.#sendUpToDate(handler);
    else this.#tryEstablishEpoch();
  }

  #tryEstablishEpoch(): void {
    const syncedVoters = this.#learners.syncedVoters();
    if (!this.#isHistoryDurable || !syncedVoters.isQuorum()) return;
    const context = this.#context;
    context.log('info', 'leading', {
      epoch: this.#epoch,
      quorum: syncedVoters.ids(),
      lastLoggedZxid: formatZxid(context.history.lastLoggedZxid),
    });
    context.vote = { ...context.vote, peerEpoch: this.#epoch };
    context.clearPeerConfig();
    context.health.recover();
    this.#phase = 'broadcast';
    this.#phaseDeadlineMs = Number.POSITIVE_INFINITY;
    // A reconfiguration from an earlier leader is committed now, because quorums of both configurations have logged it.
    if (context.nextMembership !== undefined) context.activate(context.nextMembership);
    this.#learners.updateVoters();
    const isInConfig = context.membership.weightOf(context.serverId) > 0;
    if (isInConfig) this.#reportRole(true);
    for (const handler of this.#learners.inStage('synced')) this.#sendUpToDate(handler);
    if (!isInConfig) context.startElection('this server is not a voter of the new configuration');
  }

  #sendUpToDate(handler: LearnerHandler): void {
    this.#learners.advance(handler, 'serving');
    const acceptsCumulativeAcks = this.#context.config.offersCumulativePackets === true;
    const { comparesTrees, detectsSickMembers: grantsLeases } = this.#context.config;
    const features = { acceptsKeeperWrites: true, acceptsCumulativeAcks, comparesTrees, grantsLeases };
    this.#learners.send(handler, upToDatePacket(features));
    this.#broadcast.health.negotiate();
    this.#transfer.tryComplete();
  }

  /* pings and timeouts */

  #halfTick(): void {
    const { nowMs, config } = this.#context;
    this.#nextPingMs = nowMs + config.tickTimeMs / 2;
    if (this.#phase === 'synchronization') {
      this.#pingSyncedLearners();
      return;
    }
    this.#halfTicks++;
    if (this.#halfTicks % 2 === 0 && !this.#learners.hasQuorum()) {
      this.#context.startElection('too few followers are connected for a quorum');
      return;
    }
    this.#broadcast.health.negotiate();
    this.#broadcast.checkDisks();
    this.#sync.resume(true);
    this.#broadcast.pingAll();
  }

  /**
   * Keeps synchronized learners from timing out while others still receive a large snapshot. Learners do not answer
   * pings before UPTODATE, so these are not counted.
   */
  #pingSyncedLearners(): void {
    const ping = packet(PacketType.ping, makeZxid(this.#epoch, 0));
    for (const handler of this.#learners.inStage('synced')) this.#learners.send(handler, ping);
  }

  #beginPhase(phase: Phase): void {
    this.#phase = phase;
    this.#phaseDeadlineMs = this.#context.nowMs + this.#context.initLimitMs;
    this.#phaseTimeoutReason = `no quorum within initLimit (${phase})`;
  }

  #reportRole(serving: boolean): void {
    this.#context.reportRole({ state: 'leading', serving, epoch: this.#context.currentEpoch });
  }
}
