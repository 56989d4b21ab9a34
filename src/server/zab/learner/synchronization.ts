import { decodeUtf8 } from '../../../common/utf8.ts';
import { epochOf, formatZxid, makeZxid, type Zxid } from '../../../common/zxid.ts';
import { PacketType, QUORUM_PROTOCOL_VERSION, type QuorumPacket } from '../../../protocol/quorum/messages.ts';
import { decodeLeaderInfo } from '../../../protocol/quorum/packet-codec.ts';
import type { PeerContext } from '../context.ts';
import { isPlausibleLeaderEpoch } from '../epoch-bounds.ts';
import { ackEpochPacket, learnerInfoPacket, packet } from '../packets.ts';
import { throwViolation } from '../protocol-violation.ts';
import type { Membership, Ticket, ZabInput } from '../types.ts';
import { NON_VOTING_ZXID } from '../vote.ts';
import { IncomingHistory } from './incoming-history.ts';
import { entryOf, informedEntryOf, type LearnerLog } from './learner-log.ts';

/** The state after a truncation of the log. */
export type Reloaded = Extract<ZabInput, { readonly type: 'reloaded' }>;

/** What a learner waits for. */
export type SynchronizationPhase =
  /** Sent FOLLOWERINFO or OBSERVERINFO; waiting for LEADERINFO. */
  | 'registering'
  /** Writing the leader's epoch to disk, or the snapshot of an earlier connection. */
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
  | 'awaitingUpToDate';

/** A learner's part of ZAB's discovery and synchronization: it accepts the leader's epoch, and makes the leader's history durable. */
export class Synchronization {
  readonly #context: PeerContext;
  readonly #log: LearnerLog;
  readonly #isObserver: boolean;
  #phase: SynchronizationPhase = 'registering';
  /** The disk write that the phases `acceptingEpoch` and `loggingHistory` wait for. */
  #ticket: Ticket = 0;
  /** The leader's epoch. */
  #epoch = 0;
  /** The current epoch to report with ACKEPOCH; -1 if this server had accepted the leader's epoch before. */
  #epochToReport = -1;
  #incoming: IncomingHistory;
  #leaderMembership: Membership | undefined;

  constructor(context: PeerContext, log: LearnerLog, isObserver: boolean) {
    this.#context = context;
    this.#log = log;
    this.#isObserver = isObserver;
    this.#incoming = new IncomingHistory(0, isObserver);
  }

  get phase(): SynchronizationPhase {
    return this.#phase;
  }

  /** Whether both servers wait for this server's disk. */
  get waitsForDisk(): boolean {
    return this.#phase === 'acceptingEpoch' || this.#phase === 'loggingHistory';
  }

  /** Whether NEWLEADER has arrived. Later packets belong to the broadcast. */
  get hasHistory(): boolean {
    return this.#phase === 'loggingHistory' || this.#phase === 'awaitingUpToDate';
  }

  /** The configuration in NEWLEADER. */
  get leaderMembership(): Membership | undefined {
    return this.#leaderMembership;
  }

  /** Sends the first packet of a connection. */
  register(): void {
    const { serverId, acceptedEpoch, membership, fence } = this.#context;
    const info = {
      serverId,
      protocolVersion: QUORUM_PROTOCOL_VERSION,
      configVersion: membership.version,
      timeline: fence.timeline,
    };
    this.#send(learnerInfoPacket(this.#isObserver, acceptedEpoch, info));
  }

  /** @throws CodedError if the packet violates the protocol */
  receive(packet: QuorumPacket): void {
    if (this.#phase === 'registering') this.#receiveLeaderInfo(packet);
    else if (this.#phase === 'awaitingSync') this.#receiveSync(packet);
    else if (this.#phase === 'receivingHistory') this.#receiveHistory(packet);
    else throwViolation(`unexpected packet of type ${packet.type} (phase ${this.#phase})`);
  }

  snapshotReceived(configuration: string | undefined): void {
    const { history } = this.#context;
    const zxid = this.#incoming.lastZxid;
    history.reset(zxid, []);
    this.#context.snapshotZxid = zxid;
    this.#context.needsSnapshot = false;
    this.#context.resetNextConfig(configuration);
    this.#context.installTicket = this.#context.persist([{ type: 'installSnapshot', zxid }]);
    this.#phase = 'receivingHistory';
  }

  reloaded({ lastZxid, recentEntries, snapshotZxid, configuration }: Reloaded): void {
    const requestedZxid = this.#incoming.lastZxid;
    this.#context.isReloading = false;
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
  }

  /** Acknowledges NEWLEADER. Also sent after UPTODATE, as ZooKeeper's learners do. */
  sendEpochAck(): void {
    this.#send(packet(PacketType.ack, makeZxid(this.#context.currentEpoch, 0)));
  }

  /* discovery */

  #receiveLeaderInfo({ type, zxid, data }: QuorumPacket): void {
    if (type !== PacketType.leaderInfo) throwViolation(`received packet type ${type} instead of LEADERINFO`);
    const epoch = epochOf(zxid);
    const { acceptedEpoch, currentEpoch } = this.#context;
    // Only voters must reject epochs older than the accepted one, because only their acceptance counts in a quorum. If
    // observers did so too, the epoch of a leader that was never established could exclude them from the real leader.
    // They only must not return to a history older than their own.
    const minEpoch = this.#isAcceptedEpochBinding ? acceptedEpoch : currentEpoch;
    if (epoch < minEpoch) throwViolation(`the leader's epoch ${epoch} is older than epoch ${minEpoch} of this server`);
    if (this.#context.fence.isOld(epoch)) throwViolation(`the leader's epoch ${epoch} is of an earlier timeline`);
    if (data !== null) this.#context.fence.checkTimeline('the leader', decodeLeaderInfo(data).timeline);
    if (!isPlausibleLeaderEpoch(this.#context, epoch))
      throwViolation(`the leader offers an impossible epoch: ${epoch}`);
    this.#epoch = epoch;
    this.#phase = 'acceptingEpoch';
    if (epoch <= acceptedEpoch) {
      // The answer can be a further snapshot, and the memory may not hold both.
      const { installTicket } = this.#context;
      if (installTicket === undefined) this.#acknowledgeEpoch();
      else this.#ticket = installTicket;
      return;
    }
    this.#context.acceptedEpoch = epoch;
    this.#epochToReport = currentEpoch;
    this.#ticket = this.#context.persist([{ type: 'acceptedEpoch', epoch }]);
  }

  get #isAcceptedEpochBinding(): boolean {
    return !this.#isObserver && this.#context.mayVote;
  }

  #acknowledgeEpoch(): void {
    const { config, history, snapshotZxid } = this.#context;
    this.#phase = 'awaitingSync';
    const lastZxid = this.#isLogUsable ? history.lastLoggedZxid : NON_VOTING_ZXID;
    // An observer of Apache ZooKeeper needs the answer to a sync between the commits around it, also through its master.
    const acceptsCumulativeCommits = config.offersCumulativePackets === true && config.hasObserverMasters !== true;
    const ack = {
      currentEpoch: this.#epochToReport,
      snapshotZxid,
      acceptsCumulativeCommits,
      ...(config.tenants && { enforcesTenants: true as const }),
    };
    this.#send(ackEpochPacket(lastZxid, this.#context.health.isEnabled ? { ...ack, acceptsHeartbeats: true } : ack));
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
        this.#context.log('info', 'receiving a snapshot', { zxid: formatZxid(zxid) });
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
    // The state stays if it has none of these entries, and so can the clients.
    if (zxid > 0 && this.#context.nextMembership === undefined && history.truncate(zxid)) {
      this.#context.persist([{ type: 'truncate', zxid }]);
      this.#beginHistoryAfter(zxid, 'receivingHistory');
      return;
    }
    this.#context.log('info', 'truncating the log', { zxid: formatZxid(zxid) });
    this.reload(zxid);
  }

  /** Loads the state from the disk again, without the entries after this zxid. */
  reload(zxid: Zxid): void {
    this.#beginHistoryAfter(zxid, 'truncating');
    this.#context.isReloading = true;
    this.#context.emit({ type: 'truncateAndReload', zxid });
  }

  #beginHistoryAfter(zxid: Zxid, phase: SynchronizationPhase): void {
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
    this.sendEpochAck();
  }

  #send(packet: QuorumPacket): void {
    this.#context.emit({ type: 'sendToLeader', packet });
  }
}
