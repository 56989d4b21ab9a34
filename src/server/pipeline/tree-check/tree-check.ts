import { describeHashes, type TreeComparison } from '../../../common/tree-comparison.ts';
import type { ServerId } from '../../../common/types.ts';
import { PacketType, type QuorumPacket } from '../../../protocol/quorum/messages.ts';
import { decodeTreeHashes, encodeTreeHashes } from '../../../protocol/quorum/tree-hash-codec.ts';
import type { Database } from '../../../state/database/types.ts';
import { packet } from '../../zab/packets.ts';
import type { LearnerConnection, LearnerStatus, ZabRole } from '../../zab/types.ts';
import type { MemberConfig, TreeCheckSettings } from '../member-config.ts';
import type { Step } from '../step.ts';
import { Round, type IsQuorum } from './round.ts';

/** From the start of one slice to that of the next. In between, the member serves its clients. */
const SLICE_INTERVAL_MS = 1;

/** About half a millisecond of work. With less, the timers between the slices are a noticeable part of the cost. */
const SLICE_BYTES = 512 * 1024;

/**
 * After a long step, a member hashes one more slice for each such delay. Otherwise a busy one would not finish before the next round.
 * The delay is much longer than a slice, so that slow hashing does not cause more hashing: a write waits for several steps.
 */
const DELAY_PER_EXTRA_SLICE_MS = 8;
const SLICES_PER_STEP_MAX = 16;

/**
 * The least interval between two rounds grows with the tree, so that hashing takes less than 2 % of a core (`make bench-tree-check`).
 * With 10 million znodes of 100 B, the interval and the hashing together stay below five minutes.
 */
const INTERVAL_PER_ZNODE_MS = 0.022;
const INTERVAL_PER_BYTE_MS = 0.000_04;

/** A new leader waits for this part of the interval, in which its learners join. */
const JOIN_SHARE = 0.1;

/** An outvoted leader waits at most for this part of the interval, until the learners with its tree have left. */
const LEAVE_SHARE = 0.1;

/** A difference that no round has shown for this many intervals is no longer reported: the other member has left, or was repaired. */
const UNDECIDED_INTERVALS = 3;

/** How many slices a step hashes if it begins this long after the next one was due. */
export function slicesAfter(delayMs: number): number {
  return Math.min(1 + Math.floor(delayMs / DELAY_PER_EXTRA_SLICE_MS), SLICES_PER_STEP_MAX);
}

/** What the check needs to know from the ZAB peer. */
export interface TreeCheckPeer {
  readonly learners: () => readonly LearnerStatus[];
  /** During a reconfiguration, of both configurations: the others must be able to elect a leader without an outvoted member. */
  readonly isQuorum: IsQuorum;
}

/**
 * Compares the tree of this member with those of the others. The leader asks for hashes between two commits, collects the answers, and
 * passes them on to all. Each member then decides about itself only, so the leader counts like any other voter.
 */
export class TreeCheck {
  /** The newest result. */
  last: TreeComparison | undefined;
  readonly #serverId: ServerId;
  readonly #settings: TreeCheckSettings | undefined;
  readonly #database: Database;
  readonly #step: Step;
  readonly #peer: TreeCheckPeer;
  #isLeading = false;
  #isObserving = false;
  /** The learners or observers that take part, each with its hash in this round. */
  readonly #subscribers = new Map<LearnerConnection, bigint | undefined>();
  /** On the leader: the learners that were sent a list which outvotes them. A later list or configuration does not bring their data back. */
  readonly #outvoted = new Set<LearnerConnection>();
  #round: Round | undefined;
  #hasNewHashes = false;
  #undecidedUntilMs = Infinity;
  /** On an outvoted leader that waits for its learners. */
  #leaveAtMs = Infinity;
  /** It outlasts roles: otherwise an ensemble with frequent elections would never compare. */
  #nextRoundMs = Infinity;
  #nextSliceMs = Infinity;

  constructor({ zab, treeCheck }: MemberConfig, database: Database, step: Step, peer: TreeCheckPeer) {
    this.#serverId = zab.serverId;
    this.#settings = treeCheck;
    this.#database = database;
    this.#step = step;
    this.#peer = peer;
  }

  get deadlineMs(): number {
    return Math.min(this.#nextSliceMs, this.#leaveAtMs, this.#isLeading ? this.#nextRoundMs : Infinity);
  }

  /** Only the state of a serving member is committed, so a round ends with the role. */
  changeRole(role: ZabRole): void {
    this.#dropRound();
    this.#subscribers.clear();
    this.#outvoted.clear();
    this.#isLeading = role.state === 'leading' && role.serving;
    this.#isObserving = role.state === 'observing';
    if (this.#settings === undefined || role.state === 'looking' || !role.serving) return;
    const [{ nowMs }, { intervalMs }] = [this.#step, this.#settings];
    const dueMs = Math.min(this.#nextRoundMs, nowMs + intervalMs);
    this.#nextRoundMs = Math.max(dueMs, nowMs + JOIN_SHARE * intervalMs);
    if ('leader' in role && role.leaderComparesTrees === true) {
      this.#step.emit({ type: 'sendToLeader', packet: packet(PacketType.treeCheckJoin, 0) });
    }
  }

  /**
   * @returns false for a packet that is no part of the check.
   * @throws CodedError ZK_FRAME_MALFORMED
   */
  handleLearnerPacket(connection: LearnerConnection, server: ServerId, { type, zxid, data }: QuorumPacket): boolean {
    if (type === PacketType.treeCheckJoin) this.#subscribers.set(connection, undefined);
    else if (type !== PacketType.treeHashes) return false;
    else if (this.#isLeading && zxid === this.#round?.zxid) {
      this.#subscribers.set(connection, decodeTreeHashes(data).get(server));
      this.#outvoted.delete(connection);
      this.#hasNewHashes = true;
    }
    return true;
  }

  /** Like {@link handleLearnerPacket}. An observer master passes these packets on to its observers. */
  handleLeaderPacket(received: QuorumPacket): boolean {
    const { type, zxid, data } = received;
    if (type !== PacketType.treeHashRequest && type !== PacketType.treeHashes) return false;
    this.#sendToSubscribers(received);
    if (type === PacketType.treeHashRequest) {
      this.#endRound();
      // The same tree can have another zxid: Apache ZooKeeper labels a snapshot with the start of its epoch.
      if (zxid === this.#database.lastZxid) this.#beginRound();
    } else if (zxid === this.#round?.zxid) {
      this.#round.hashes = decodeTreeHashes(data);
      this.#decideAsLearner(this.#round);
    }
    return true;
  }

  /**
   * Call it at the end of a step. By then, a leader has sent the commits of all that it has applied, and has proposed each
   * reconfiguration that it has accepted. So a learner judges a list of hashes by the same configurations as the leader.
   */
  advance(): void {
    const { nowMs } = this.#step;
    const mayLeave = this.#leaveAtMs !== Infinity && !this.#awaitsLearners;
    if ((this.#hasNewHashes || mayLeave) && this.#round !== undefined) this.#publish(this.#round);
    if (this.#isLeading && nowMs >= this.#nextRoundMs) this.#requestHashes();
    if (this.last?.outcome === 'undecided' && nowMs >= this.#undecidedUntilMs) this.last = undefined;
    if (this.#round !== undefined && nowMs >= this.#nextSliceMs) this.#hashSlice(this.#round);
  }

  /** On the leader: whether this learner is about to drop its data, although it is still connected. */
  isOutvoted(connection: LearnerConnection): boolean {
    return this.#outvoted.has(connection);
  }

  #hashSlice(round: Round): void {
    const { nowMs } = this.#step;
    round.advance(slicesAfter(nowMs - this.#nextSliceMs) * (this.#settings?.sliceBytes ?? SLICE_BYTES));
    this.#nextSliceMs = round.ownHash === undefined ? nowMs + SLICE_INTERVAL_MS : Infinity;
    if (round.ownHash === undefined) return;
    if (this.#isLeading) return this.#publish(round);
    const data = encodeTreeHashes(new Map([[this.#serverId, round.ownHash]]));
    this.#step.emit({ type: 'sendToLeader', packet: packet(PacketType.treeHashes, round.zxid, data) });
    this.#decideAsLearner(round);
  }

  /**
   * A voter waits for the leader's answer to its own hash. Earlier lists can name voters that have left since, and the leader must know
   * that it cannot count on this one. The hash of an observer may end at its observer master.
   */
  #decideAsLearner(round: Round): void {
    if (this.#isObserving || round.hashes.has(this.#serverId)) this.#report(round.decide(this.#peer.isQuorum));
  }

  #requestHashes(): void {
    this.#endRound();
    this.#sendToSubscribers(packet(PacketType.treeHashRequest, this.#database.lastZxid));
    for (const connection of this.#subscribers.keys()) this.#subscribers.set(connection, undefined);
    if (this.#subscribers.size > 0) this.#beginRound();
  }

  #beginRound(): void {
    this.#round = new Round(this.#serverId, this.#database);
    this.#nextSliceMs = this.#step.nowMs;
  }

  get #intervalMs(): number {
    const { znodeCount, dataBytes } = this.#database;
    const intervalMinMs = znodeCount * INTERVAL_PER_ZNODE_MS + dataBytes * INTERVAL_PER_BYTE_MS;
    return Math.max(this.#settings?.intervalMs ?? Infinity, intervalMinMs);
  }

  #endRound(): void {
    this.#nextRoundMs = this.#step.nowMs + this.#intervalMs;
    this.#report(this.#round?.giveUp());
    this.#dropRound();
  }

  #dropRound(): void {
    this.#round?.close();
    this.#round = undefined;
    this.#hasNewHashes = false;
    this.#leaveAtMs = Infinity;
    this.#nextSliceMs = Infinity;
  }

  /** Only connected members count: an outvoted one relies on them to stay a quorum. */
  #publish(round: Round): void {
    const hashes = new Map<ServerId, bigint>();
    if (round.ownHash !== undefined) hashes.set(this.#serverId, round.ownHash);
    for (const { connection, serverId } of this.#peer.learners()) {
      const hash = this.#subscribers.get(connection);
      if (hash !== undefined) hashes.set(serverId, hash);
    }
    round.hashes = hashes;
    this.#hasNewHashes = false;
    this.#sendToSubscribers(packet(PacketType.treeHashes, round.zxid, encodeTreeHashes(hashes)));
    const agreed = round.agreedHash(this.#peer.isQuorum);
    for (const [connection, hash] of this.#subscribers) {
      if (hash !== undefined && agreed !== undefined && hash !== agreed) this.#outvoted.add(connection);
    }
    if (agreed !== undefined && round.ownHash !== undefined && agreed !== round.ownHash) {
      const latestMs = Math.min(this.#step.nowMs + LEAVE_SHARE * this.#intervalMs, this.#nextRoundMs);
      this.#leaveAtMs = Math.min(this.#leaveAtMs, latestMs);
      if (this.#awaitsLearners) return;
    }
    this.#leaveAtMs = Infinity;
    this.#report(round.decide(this.#peer.isQuorum));
    if (hashes.size > this.#subscribers.size) this.#report(round.giveUp());
  }

  /**
   * A learner can have received the leader's wrong tree in a snapshot, and only the leader can tell it so. If it stayed, it could win the
   * next election and give that tree back, again and again.
   */
  get #awaitsLearners(): boolean {
    const isSuspect = ({ connection }: LearnerStatus): boolean =>
      this.#outvoted.has(connection) ||
      (this.#subscribers.has(connection) && this.#subscribers.get(connection) === undefined);
    return this.#step.nowMs < this.#leaveAtMs && this.#peer.learners().some(isSuspect);
  }

  #sendToSubscribers(sent: QuorumPacket): void {
    const open = new Set(this.#peer.learners().map(({ connection }) => connection));
    for (const connection of this.#subscribers.keys()) if (!open.has(connection)) this.#subscribers.delete(connection);
    const connections = [...this.#subscribers.keys()];
    if (connections.length > 0) this.#step.emit({ type: 'sendToLearners', connections, packet: sent });
  }

  #report(comparison: TreeComparison | undefined): void {
    if (comparison === undefined || this.last?.outcome === 'outvoted') return;
    this.last = comparison;
    if (comparison.outcome === 'confirmed') this.#step.counts.treesConfirmed++;
    if (comparison.outcome !== 'undecided') return;
    this.#undecidedUntilMs = this.#step.nowMs + UNDECIDED_INTERVALS * this.#intervalMs;
    this.#step.log('warn', 'the trees of the members differ, and no quorum agrees on one; all members keep serving', {
      evidence: describeHashes(comparison),
    });
  }
}
