import { dataEpoch } from '../../common/timeline.ts';
import { epochOf, formatZxid, type Zxid } from '../../common/zxid.ts';
import type { ServerId } from '../../common/types.ts';
import { PeerState, type Notification, type QuorumPacket } from '../../protocol/quorum/messages.ts';
import type { ProposalBatch } from '../../protocol/quorum/proposal-batch.ts';
import type { LogEntry } from '../../protocol/transactions.ts';
import { Health } from './health/health.ts';
import { History } from './history.ts';
import { Invariants } from './invariants.ts';
import { throwViolation } from './protocol-violation.ts';
import { hasReconfigEntry, parseReconfigEntry } from './reconfig-entry.ts';
import { isVoter, votersOf } from './membership.ts';
import { bytesOf } from './segments.ts';
import { TimelineFence } from './timeline-fence.ts';
import { NO_PROPOSAL, type Vote } from './vote.ts';
import type {
  Contact,
  LearnerConnection,
  LearnerStatus,
  Membership,
  PersistOperation,
  RecoveredState,
  Ticket,
  ZabConfig,
  ZabOutput,
  ZabRole,
} from './types.ts';

/** The next role of a peer. A role requests it during a step; the peer changes roles at the end of that step. */
export type RoleChange =
  | { readonly type: 'startElection'; readonly reason: string }
  /** The election is over: lead, follow or observe according to this vote. For `isUnelected`, see `StrandedVoters`. */
  | { readonly type: 'endElection'; readonly vote: Vote; readonly isUnelected?: boolean };

/** What a peer is doing: an election, leading, learning, or abstaining. One class implements each. */
export interface Role {
  /** The {@link PeerState} that election messages report. */
  readonly state: number;
  /** When `tick` is due next; Infinity if it is not needed. */
  readonly deadlineMs: number;
  tick(): void;
  /** The disk has completed this ticket and all before it. */
  persisted(ticket: Ticket): void;
  /** Ends the role and closes its connections. */
  end(): void;
}

/** Accepts learners and replicates to them: a leader or an observer master (LearnerMaster in ZooKeeper). */
export interface LearnerMaster {
  connected(connection: LearnerConnection): void;
  received(connection: LearnerConnection, packet: QuorumPacket): void;
  /** Part of the snapshot was sent to this learner. */
  snapshotProgress(connection: LearnerConnection): void;
  closed(connection: LearnerConnection): void;
  learnerStatuses(): readonly LearnerStatus[];
}

/** The state that all roles of a peer share: configurations, epochs, the log, and the outputs of the current step. */
export class PeerContext {
  readonly config: ZabConfig;
  readonly history: History;
  readonly health: Health;
  readonly fence = new TimelineFence({
    hasData: () => this.history.lastLoggedZxid > 0,
    warn: (message, fields) => this.log('warn', message, fields),
  });
  /** The configuration in force: the newest one known to be committed. */
  membership: Membership;
  /**
   * A newer configuration in this server's log that is not known to be committed. Until it is, every decision needs a
   * quorum of both configurations.
   */
  nextMembership: Membership | undefined;
  /**
   * An even newer configuration that another server reported during the election. Its voters take part in the election,
   * for two reasons: servers that have logged it may propose one of them, and a quorum may need one of them. It does
   * not change which quorums are required.
   */
  #peerMembership: Membership | undefined;
  #peerMembershipAtMs = 0;
  /**
   * The epochs as last passed to the disk. They may not be durable yet; whatever depends on them waits for the ticket.
   */
  acceptedEpoch: number;
  currentEpoch: number;
  /** The zxid of the newest snapshot that was loaded or received. The log cannot be truncated to an earlier zxid. */
  snapshotZxid: Zxid;
  /** Set after a leader requested an impossible truncation: only a snapshot can synchronize this server. */
  needsSnapshot = false;
  /** Set while a leader's snapshot is being written, which keeps its state in memory. */
  installTicket: Ticket | undefined;
  /** See {@link ZabConfig.mayVote}. Becomes true when this server has synchronized. */
  mayVote: boolean;
  /** When this ticket is durable, the disk has the complete history of an epoch, so {@link mayVote} becomes true. */
  #completeHistoryTicket: Ticket = Number.POSITIVE_INFINITY;
  /** The number of the current election round (ZooKeeper's logical clock; `electionEpoch` in messages). */
  round = 0;
  /** The vote that elected the current leader. */
  vote: Vote;
  /** Voters that reported that they may not vote yet. They do not count when a new epoch is established. */
  readonly nonVotingPeers = new Set<ServerId>();
  /** During a leadership transfer: the follower that this server proposes in the next election instead of itself. */
  transferVote: Pick<Vote, 'leader' | 'zxid'> | undefined;
  /** The previous leader if its connection has just ended. The next election does not wait for its vote. */
  lostLeader: ServerId | undefined;
  /** The previous leader if it did not answer in time. The next election prefers every other server for a while. */
  unresponsiveLeader: ServerId | undefined;
  /** Whether that leader was silent or late although it sends heartbeats, so that the other voters may leave it too. */
  hasLeaderStalled = false;
  /** True from `truncateAndReload` to `reloaded`. The contents of the log are unknown meanwhile. */
  isReloading = false;
  /** Since when this server has been without a quorum; Infinity while it serves. */
  notServingSinceMs = Number.POSITIVE_INFINITY;
  /** As the last output `role` has said. */
  isServing = false;
  /** When this server, as a serving leader, last stepped down for a voter with a newer accepted epoch. */
  epochStepDownAtMs = Number.NEGATIVE_INFINITY;
  nowMs = 0;
  roleChange: RoleChange | undefined;
  readonly #invariants: Invariants;
  #outputs: ZabOutput[] = [];
  #nextTicket: Ticket = 1;

  constructor(config: ZabConfig, recovered: RecoveredState) {
    const { acceptedEpoch, currentEpoch, lastZxid, snapshotZxid } = recovered;
    this.config = config;
    this.health = new Health(this);
    this.membership = config.membership;
    this.mayVote = config.mayVote;
    this.fence.raise(recovered.timelineEpoch);
    this.fence.enter(recovered.timeline);
    this.snapshotZxid = snapshotZxid;
    this.history = new History(config.committedLogEntries, lastZxid, recovered.recentEntries, config);
    this.currentEpoch = currentEpoch;
    // The accepted epoch is durable before anything of that epoch is logged. If it is older, its file was lost or
    // replaced. The newest epoch in the data is the safe choice, because the server then follows no leader of an older
    // one.
    this.acceptedEpoch = Math.max(acceptedEpoch, currentEpoch, epochOf(lastZxid));
    this.#invariants = new Invariants(this);
    this.resetNextConfig(recovered.configuration);
    this.vote = {
      leader: NO_PROPOSAL,
      zxid: NO_PROPOSAL,
      peerEpoch: NO_PROPOSAL,
      electionEpoch: 0,
      state: PeerState.looking,
    };
    if (this.acceptedEpoch > acceptedEpoch) {
      this.log('warn', 'the accepted epoch on disk is older than the history; using the epoch of the history', {
        acceptedEpoch,
        currentEpoch,
        lastZxid: formatZxid(lastZxid),
      });
    }
  }

  get serverId(): ServerId {
    return this.config.serverId;
  }

  /** The configurations of which each must have a quorum: two during a reconfiguration, else one. */
  get quorumMemberships(): readonly Membership[] {
    return this.nextMembership === undefined ? [this.membership] : [this.membership, this.nextMembership];
  }

  /** The configurations that determine the voters in elections. */
  get electionMemberships(): readonly Membership[] {
    if (this.#peerMembership === undefined) return this.quorumMemberships;
    return [...this.quorumMemberships, this.#peerMembership];
  }

  /** The ids of all servers that take part in elections. */
  get voters(): readonly ServerId[] {
    return [...new Set(this.electionMemberships.flatMap((membership) => votersOf(membership)))];
  }

  isVoterId(id: ServerId): boolean {
    return this.electionMemberships.some((membership) => isVoter(membership, id));
  }

  /** Whether this server is configured to vote. Its votes count only if {@link mayVote} is true as well. */
  get isVoter(): boolean {
    return this.isVoterId(this.serverId);
  }

  /**
   * Whether this server connects to leaders as an observer. A server that is in no configuration connects as a follower
   * that does not count. So does an observer that is about to become a voter, because the quorum that commits the
   * reconfiguration may need it.
   */
  get isObserver(): boolean {
    const isConfigured = this.membership.members.some(({ id, role }) => id === this.serverId && role === 'observer');
    return isConfigured && !this.isVoter;
  }

  /** Parses a configuration. Undefined if the text is invalid or this server's configuration is static. */
  readMembership(text: string): Membership | undefined {
    try {
      return this.config.readMembership?.(text);
    } catch (error) {
      this.log('warn', 'ignored an invalid configuration', { text, reason: String(error) });
      return undefined;
    }
  }

  /**
   * Replaces {@link nextMembership} after the log was truncated or the state replaced.
   * @param text The newest configuration in the log and state.
   */
  resetNextConfig(text: string | undefined): void {
    this.nextMembership = undefined;
    if (text !== undefined) this.noteNextConfig(text);
  }

  /** Notes a configuration that is logged but not committed, if it is newer than the known ones. */
  noteNextConfig(text: string): void {
    const membership = this.readMembership(text);
    if (membership !== undefined) this.#setNextMembership(membership);
  }

  #setNextMembership(membership: Membership): void {
    const known = this.nextMembership ?? this.membership;
    if (membership.version <= known.version) return;
    this.nextMembership = membership;
    this.emit({ type: 'nextConfiguration', membership });
  }

  /**
   * Notes an uncommitted configuration from another server's election message.
   * @returns Whether it is newer than the known ones.
   */
  notePeerConfig(text: string): boolean {
    const membership = text === '' ? undefined : this.readMembership(text);
    const known = this.#peerMembership ?? this.nextMembership ?? this.membership;
    if (membership === undefined || membership.version < known.version) return false;
    this.#peerMembershipAtMs = this.nowMs;
    if (membership.version === known.version) return false;
    this.#peerMembership = membership;
    this.emit({ type: 'nextConfiguration', membership });
    return true;
  }

  /** How long no server has repeated the configuration of {@link notePeerConfig}; 0 without one. */
  get peerConfigAgeMs(): number {
    return this.#peerMembership === undefined ? 0 : this.nowMs - this.#peerMembershipAtMs;
  }

  /** Forgets {@link notePeerConfig}: after synchronization, a pending reconfiguration is in this server's own log. */
  clearPeerConfig(): void {
    this.#peerMembership = undefined;
  }

  /** @throws CodedError ZK_PROTOCOL_VIOLATION if the entry does not continue the log. */
  append(entry: LogEntry): void {
    this.checkZxid(entry.zxid);
    // Parsed first, so that a malformed entry is neither logged nor delivered.
    const text = parseReconfigEntry(entry);
    this.history.append(entry);
    this.#noteReconfiguration(text);
  }

  /** Like {@link append}. */
  appendBatch(batch: ProposalBatch): void {
    this.checkZxid(batch.lastZxid);
    const texts = hasReconfigEntry(batch) ? Array.from(batch, parseReconfigEntry) : [];
    this.history.append(batch);
    for (const text of texts) this.#noteReconfiguration(text);
  }

  #noteReconfiguration(text: string | undefined): void {
    const membership = text === undefined ? undefined : this.readMembership(text);
    if (membership === undefined) return;
    const previous = this.nextMembership;
    // A leader proposes a reconfiguration only after the previous one is committed. So the previous one is in force
    // now.
    if (previous !== undefined && previous.version < membership.version) this.activate(previous);
    this.#setNextMembership(membership);
  }

  /** @throws CodedError ZK_PROTOCOL_VIOLATION for data of a later epoch, which would be the accepted one after a restart. */
  checkZxid(zxid: Zxid): void {
    if (epochOf(zxid) > this.acceptedEpoch)
      throwViolation(`zxid ${formatZxid(zxid)} is after epoch ${this.acceptedEpoch}`);
  }

  /** Puts a committed configuration in force. Ignores versions that are not newer than the current one. */
  activate(membership: Membership): void {
    const { version } = membership;
    if (version <= this.membership.version) return;
    this.membership = membership;
    if (this.nextMembership !== undefined && this.nextMembership.version <= version) this.nextMembership = undefined;
    if (this.#peerMembership !== undefined && this.#peerMembership.version <= version) this.#peerMembership = undefined;
    this.log('info', 'a new configuration is in force', { configuration: membership.text });
    this.emit({ type: 'configuration', membership });
  }

  /** Puts the next configuration in force if it is committed. */
  activateThrough(committedZxid: Zxid): void {
    const { nextMembership } = this;
    if (nextMembership !== undefined && nextMembership.version <= committedZxid) this.activate(nextMembership);
  }

  get initLimitMs(): number {
    return this.config.initLimitTicks * this.config.tickTimeMs;
  }

  get syncLimitMs(): number {
    return this.config.syncLimitTicks * this.config.tickTimeMs;
  }

  emit(output: ZabOutput): void {
    this.#invariants.checkOutput(output);
    this.#outputs.push(output);
  }

  reportRole(role: ZabRole, electionReason?: string, contact?: Contact): void {
    this.isServing = role.state !== 'looking' && role.serving;
    this.notServingSinceMs = this.isServing ? Number.POSITIVE_INFINITY : Math.min(this.notServingSinceMs, this.nowMs);
    if (this.isServing) this.health.noteServing();
    this.emit({
      type: 'role',
      role,
      ...(electionReason !== undefined && { electionReason }),
      ...(contact && { contact }),
    });
  }

  persist(operations: readonly PersistOperation[]): Ticket {
    const ticket = this.#nextTicket++;
    let bytes = 0;
    for (const operation of operations) if (operation.type === 'append') bytes += bytesOf(operation.entries);
    this.health.disk.noteRequested({ ticket, zxid: this.history.lastLoggedZxid, bytes }, this.nowMs);
    this.emit({ type: 'persist', ticket, operations });
    return ticket;
  }

  /** @param ticket Writes the complete history of an epoch, followed by the epoch itself. */
  expectCompleteHistory(ticket: Ticket): void {
    this.#completeHistoryTicket = ticket;
  }

  /** @returns Whether this server may vote from now on and could not before. */
  notePersisted(ticket: Ticket): boolean {
    this.#invariants.notePersisted(ticket);
    this.health.disk.noteCompleted(ticket, this.nowMs);
    if (ticket >= (this.installTicket ?? 0)) this.installTicket = undefined;
    if (this.mayVote || ticket < this.#completeHistoryTicket) return false;
    this.mayVote = true;
    return true;
  }

  /** Delivers all logged entries up to and including this zxid. */
  deliver(through: Zxid, committed: boolean): void {
    for (;;) {
      const entry = this.history.deliverNext(through);
      if (entry === undefined) return;
      this.emit({ type: 'deliver', entry, committed });
      if (committed) this.activateThrough(entry.zxid);
    }
  }

  log(level: 'debug' | 'info' | 'warn', message: string, fields: Readonly<Record<string, unknown>> = {}): void {
    this.emit({ type: 'log', level, message, fields });
  }

  /** Ends the current role at the end of this step and starts an election. If called twice, the first reason counts. */
  startElection(reason: string): void {
    this.roleChange ??= { type: 'startElection', reason };
  }

  sendVote(to: ServerId, vote: Vote, isStranded = false): void {
    const { leader, zxid, peerEpoch, electionEpoch, state } = vote;
    const config = this.membership.text;
    const nextConfig = this.nextMembership?.text ?? '';
    const notification: Notification = { leader, zxid, peerEpoch, electionEpoch, state, config, nextConfig };
    // The vote may be for a server of a later timeline, which must not count it. See `TimelineFence`.
    const senderEpoch = dataEpoch(this.currentEpoch, this.history.lastLoggedZxid);
    const isBehind = senderEpoch > 0 && senderEpoch < peerEpoch;
    const { timeline } = this.fence;
    const sender = timeline === undefined ? isBehind && { senderEpoch } : { senderEpoch, timeline };
    this.emit({
      type: 'sendVote',
      to,
      notification: { ...notification, ...sender, ...(isStranded && { isStranded }) },
    });
  }

  takeOutputs(): readonly ZabOutput[] {
    this.#invariants.checkState();
    const outputs = this.#outputs;
    this.#outputs = [];
    return outputs;
  }
}
