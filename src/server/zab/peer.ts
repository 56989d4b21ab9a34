import type { Patience } from '../../common/admin-api.ts';
import { assert } from '../../common/errors.ts';
import type { ServerId } from '../../common/types.ts';
import { epochOf, formatZxid } from '../../common/zxid.ts';
import { PeerState, type Notification, type QuorumPacket } from '../../protocol/quorum/messages.ts';
import { PeerContext, type LearnerMaster } from './context.ts';
import { Election } from './election.ts';
import { isPlausibleEpoch } from './epoch-bounds.ts';
import { Abstention } from './health/abstention.ts';
import { Leader } from './leader/leader.ts';
import { Learner } from './learner/learner.ts';
import { MasterRotation } from './learner/master-rotation.ts';
import type {
  Contact,
  LearnerConnection,
  LearnerStatus,
  RecoveredState,
  ZabConfig,
  ZabInput,
  ZabOutput,
  ZabPeer,
} from './types.ts';
import { NON_VOTING_ZXID, type Vote } from './vote.ts';

/**
 * How long to keep a learner's connection that arrives during an election. The learner may have finished the election
 * slightly earlier than this server, and connects to it as its new leader.
 */
const EARLY_CONNECTION_MS = 500;

/**
 * How long a vote stays valid that arrives before this server starts its own election. When a leader steps down, its
 * vote may arrive before the connection closes, and it is not repeated for a while.
 */
const EARLY_VOTE_MS = 500;

/** Creates a ZAB peer from the data on disk. It does nothing until the `start` input. */
export function createZabPeer(config: ZabConfig, recovered: RecoveredState): ZabPeer {
  return new Peer(config, recovered);
}

/** A learner that connected before the election ended. */
interface EarlyConnection {
  readonly sinceMs: number;
  readonly packets: QuorumPacket[];
}

/** The vote of a server that started an election before this one. */
interface EarlyVote {
  readonly sinceMs: number;
  readonly notification: Notification;
}

/** Events on the connections of a leader or observer master. */
type LeaderInput = Extract<ZabInput, { readonly connection: LearnerConnection }>;

/** Events on the connection of a learner, and of the disk on its behalf. */
type LearnerInput = Extract<ZabInput, { readonly type: `leader${string}` | `snapshot${string}` | 'reloaded' }>;

/** Passes each input to the current role (election, leader, learner or abstention) and changes roles. */
class Peer implements ZabPeer {
  readonly #context: PeerContext;
  readonly #earlyConnections = new Map<LearnerConnection, EarlyConnection>();
  readonly #earlyVotes = new Map<ServerId, EarlyVote>();
  readonly #masters: MasterRotation;
  #role: Election | Leader | Learner | Abstention | undefined;
  /** Inputs that arrived while the state was reloaded from disk. */
  #deferredInputs: ZabInput[] = [];

  constructor(config: ZabConfig, recovered: RecoveredState) {
    const { currentEpoch, lastZxid } = recovered;
    this.#context = new PeerContext(config, recovered);
    this.#masters = new MasterRotation(config.serverId);
    if (currentEpoch < epochOf(lastZxid)) {
      const fields = { currentEpoch, lastZxid: formatZxid(lastZxid) };
      this.#context.log(
        'info',
        'the server stopped during its last synchronization; it will synchronize again',
        fields,
      );
    }
  }

  step(input: ZabInput, nowMs: number): readonly ZabOutput[] {
    this.#advanceClock(nowMs);
    if (this.#context.isReloading && input.type !== 'reloaded') {
      this.#deferredInputs.push(input);
      return [];
    }
    this.#process(input);
    // A deferred input may start the next reload.
    while (!this.#context.isReloading) {
      const deferred = this.#deferredInputs.shift();
      if (deferred === undefined) break;
      this.#process(deferred);
    }
    return this.#context.takeOutputs();
  }

  nextDeadlineMs(): number {
    if (this.#role === undefined || this.#context.isReloading) return Number.POSITIVE_INFINITY;
    let deadlineMs = this.#role.deadlineMs;
    for (const { sinceMs } of this.#earlyConnections.values()) {
      deadlineMs = Math.min(deadlineMs, sinceMs + EARLY_CONNECTION_MS);
    }
    return deadlineMs;
  }

  learners(): readonly LearnerStatus[] {
    return this.#learnerMaster?.learnerStatuses() ?? [];
  }

  isVoting(): boolean {
    const { mayVote, membership, serverId } = this.#context;
    return mayVote && membership.weightOf(serverId) > 0;
  }

  isQuorum(ids: ReadonlySet<ServerId>): boolean {
    return this.#context.quorumMemberships.every((membership) => membership.isQuorum(ids));
  }

  currentEpoch(): number {
    return this.#context.currentEpoch;
  }

  timelineEpoch(): number {
    return this.#context.fence.firstEpoch;
  }

  patience(): Patience | undefined {
    return this.#role instanceof Leader || this.#role instanceof Learner ? this.#role.patience : undefined;
  }

  contact(): Contact | undefined {
    return this.#role instanceof Leader || this.#role instanceof Learner ? this.#role.contact : undefined;
  }

  /** After a pause of the process, any input may come before the timer that shows the pause. A reload is such a pause. */
  #advanceClock(nowMs: number): void {
    const { health, isReloading, nowMs: lastMs } = this.#context;
    if (nowMs - lastMs > health.limits.stallMs) {
      const lateMs = nowMs - (isReloading ? lastMs : Math.max(lastMs, this.nextDeadlineMs()));
      if (lateMs > 0) health.disk.notePause(lateMs, nowMs);
    }
    this.#context.nowMs = nowMs;
  }

  #process(input: ZabInput): void {
    assert((this.#role === undefined) === (input.type === 'start'), `the input '${input.type}' is out of order`);
    this.#dispatch(input);
    if (this.#context.isServing) this.#context.health.checkDiskBacklog();
    for (let next = this.#context.roleChange; next !== undefined; next = this.#context.roleChange) {
      // The role changes after `reloaded`, because the next one needs the state.
      if (this.#role instanceof Learner && this.#role.lacksState) return this.#role.reloadState();
      this.#context.roleChange = undefined;
      if (next.type === 'startElection') this.#startElection(next.reason);
      else this.#endElection(next.vote, next.isUnelected === true);
    }
  }

  #dispatch(input: ZabInput): void {
    switch (input.type) {
      case 'start':
        this.#startElection('the server has started');
        return;
      case 'tick':
        this.#tick();
        return;
      case 'cpuTimes':
        this.#context.health.noteCpuTimes(input.times);
        return;
      case 'vote':
        this.#receiveVote(input.from, input.notification);
        return;
      case 'learnerConnected':
      case 'learnerPacket':
      case 'learnerClosed':
      case 'learnerProgress':
        this.#dispatchLeader(input);
        return;
      case 'leaderConnected':
      case 'leaderPacket':
      case 'leaderProposals':
      case 'leaderClosed':
      case 'snapshotProgress':
      case 'snapshotReceived':
      case 'reloaded':
        this.#dispatchLearner(input);
        return;
      case 'persisted':
        // The history counts even if the connection to its leader has ended meanwhile, as it would after a restart.
        if (this.#context.notePersisted(input.ticket) && this.#role instanceof Election) {
          this.#context.startElection('this server has a complete history and may vote now');
        }
        this.#role?.persisted(input.ticket);
        return;
      case 'propose':
        this.#asLeader(input.type).propose(input.batch);
        return;
      case 'confirmLeadership':
        this.#asLeader(input.type).confirmLeadership(input.token);
        return;
      case 'transferLeadership':
        this.#asLeader(input.type).transferLeadership(input.to);
        return;
      case 'deliverLog':
        this.#context.deliver(this.#context.history.lastLoggedZxid, false);
        return;
      case 'stepDown':
        if (!(this.#role instanceof Election)) this.#context.startElection(input.reason);
        return;
    }
  }

  get #learnerMaster(): LearnerMaster | undefined {
    if (this.#role instanceof Leader) return this.#role;
    return this.#role instanceof Learner ? this.#role.observerMaster : undefined;
  }

  #dispatchLeader(input: LeaderInput): void {
    const { connection } = input;
    const master = this.#learnerMaster;
    if (master === undefined) {
      this.#receiveEarly(input);
      return;
    }
    switch (input.type) {
      case 'learnerConnected':
        master.connected(connection);
        return;
      case 'learnerPacket':
        master.received(connection, input.packet);
        return;
      case 'learnerClosed':
        master.closed(connection);
        return;
      case 'learnerProgress':
        master.snapshotProgress(connection);
        return;
    }
  }

  #receiveEarly(input: LeaderInput): void {
    const { connection } = input;
    if (input.type === 'learnerClosed') this.#earlyConnections.delete(connection);
    else if (input.type === 'learnerPacket') {
      const count = this.#earlyConnections.get(connection)?.packets.push(input.packet) ?? 0;
      // A learner waits for the answer to its first packet.
      if (count > 1) this.#rejectLearner(connection);
    } else if (input.type === 'learnerConnected') {
      if (this.#role instanceof Election) {
        this.#earlyConnections.set(connection, { sinceMs: this.#context.nowMs, packets: [] });
      } else this.#rejectLearner(connection);
    }
  }

  #dispatchLearner(input: LearnerInput): void {
    if (!(this.#role instanceof Learner)) return;
    switch (input.type) {
      case 'leaderConnected':
        this.#role.connected();
        return;
      case 'leaderPacket':
        this.#role.received(input.packet);
        return;
      case 'leaderProposals':
        this.#role.received(input.batch);
        return;
      case 'leaderClosed':
        this.#role.closed(input.reason);
        return;
      case 'snapshotProgress':
        this.#role.snapshotProgress();
        return;
      case 'snapshotReceived':
        this.#context.fence.enter(input.timeline);
        this.#role.snapshotReceived(input.configuration);
        return;
      case 'reloaded':
        this.#role.reloaded(input);
        return;
    }
  }

  #asLeader(inputType: string): Leader {
    assert(this.#role instanceof Leader, `the input '${inputType}' requires a leader`);
    return this.#role;
  }

  #tick(): void {
    this.#role?.tick();
    for (const [connection, { sinceMs }] of this.#earlyConnections) {
      if (this.#context.nowMs >= sinceMs + EARLY_CONNECTION_MS) this.#rejectLearner(connection);
    }
  }

  #receiveVote(from: ServerId, notification: Notification): void {
    const { nonVotingPeers, nowMs, fence } = this.#context;
    if (!fence.admitsVote(from, notification)) return;
    const role = this.#role;
    const isLooking = notification.state === PeerState.looking;
    if (role instanceof Learner) role.voteReceived(from, notification);
    if (role instanceof Election && this.#adoptNewerConfigs(notification)) return;
    const fromVoter = this.#context.isVoterId(from);
    if (fromVoter && isLooking) {
      if (notification.zxid === NON_VOTING_ZXID) nonVotingPeers.add(from);
      else nonVotingPeers.delete(from);
    }
    if (role instanceof Election && fromVoter) role.receive(from, notification);
    else if (isLooking) this.#answerVote(from);
    if (!isLooking || !fromVoter || role instanceof Election) return;
    this.#earlyVotes.set(from, { sinceMs: nowMs, notification });
    if (role instanceof Leader) role.voterStartedElection(from, notification);
    else if (role instanceof Learner && from === this.#context.vote.leader) {
      role.leaderStartedElection(notification.electionEpoch);
    }
  }

  /**
   * Adopts newer configurations from an election message. If there is one, the election starts again with its voters.
   */
  #adoptNewerConfigs({ config, nextConfig }: Notification): boolean {
    const context = this.#context;
    if (this.#adoptCommittedConfig(config)) {
      context.startElection('another server has a newer configuration');
      return true;
    }
    if (this.#isPlausibleConfig(nextConfig) && context.notePeerConfig(nextConfig)) {
      context.startElection('another server has logged a newer configuration');
      return true;
    }
    return false;
  }

  /** Adopts a configuration that is in force on another server, and therefore committed, if it is newer. */
  #adoptCommittedConfig(config: string): boolean {
    const context = this.#context;
    if (config === '' || config === context.membership.text) return false;
    const membership = context.readMembership(config);
    if (membership === undefined || membership.version <= context.membership.version) return false;
    if (!isPlausibleEpoch(context, epochOf(membership.version))) return false;
    if (context.fence.isOld(epochOf(membership.version))) return false;
    context.activate(membership);
    return true;
  }

  /** The version of a configuration is a zxid. No reconfiguration could replace one from a far later epoch. */
  #isPlausibleConfig(config: string): boolean {
    const membership = config === '' ? undefined : this.#context.readMembership(config);
    if (membership === undefined || this.#context.fence.isOld(epochOf(membership.version))) return false;
    return isPlausibleEpoch(this.#context, epochOf(membership.version));
  }

  /** Answers the vote of a server in an election with this server's state and vote. */
  #answerVote(to: ServerId): void {
    const role = this.#role;
    if (role instanceof Abstention) return;
    if (role instanceof Election) this.#context.sendVote(to, role.vote);
    else if (role !== undefined) this.#context.sendVote(to, { ...this.#context.vote, state: role.state });
  }

  #startElection(reason: string): void {
    const context = this.#context;
    const hasSyncFailed = this.#role instanceof Learner && !this.#role.hasServed;
    const contact = this.contact();
    this.#role?.end();
    context.log('info', 'starting a leader election', {
      reason,
      lastLoggedZxid: formatZxid(context.history.lastLoggedZxid),
    });
    context.reportRole({ state: 'looking' }, reason, contact);
    if (context.health.decideToAbstain()) {
      context.transferVote = undefined;
      this.#role = new Abstention(context);
      return;
    }
    const election = new Election(context, hasSyncFailed);
    this.#role = election;
    election.start();
    for (const [from, { sinceMs, notification }] of this.#earlyVotes) {
      if (context.nowMs - sinceMs <= EARLY_VOTE_MS) election.receive(from, notification);
    }
    this.#earlyVotes.clear();
  }

  #endElection(vote: Vote, isUnelected: boolean): void {
    const context = this.#context;
    context.vote = vote;
    context.transferVote = undefined;
    const early = [...this.#earlyConnections];
    if (vote.leader !== context.serverId) {
      for (const [connection] of early) this.#rejectLearner(connection);
      const learner = new Learner(context, vote.leader, this.#masters);
      this.#role = learner;
      learner.start();
      return;
    }
    this.#earlyConnections.clear();
    // A vote covers the whole log, committed or not, so the state must contain all of it before this server can lead.
    context.deliver(context.history.lastLoggedZxid, false);
    const leader = new Leader(context, isUnelected);
    this.#role = leader;
    leader.start();
    for (const [connection, { packets }] of early) {
      leader.connected(connection);
      for (const packet of packets) leader.received(connection, packet);
    }
  }

  #rejectLearner(connection: LearnerConnection): void {
    this.#earlyConnections.delete(connection);
    this.#context.emit({ type: 'closeLearner', connection, reason: 'this server is not the leader' });
  }
}
