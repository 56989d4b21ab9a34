import { Fifo } from '../../../common/fifo.ts';
import { counterOf, epochOf, type Zxid } from '../../../common/zxid.ts';
import type { CloseCode } from '../../pipeline/client-connection.ts';
import type { MemberInput, MemberOutput, MemberPersistOperation, Now } from '../../pipeline/types.ts';
import { int32At } from '../../protocol/jute-reader.ts';
import { PacketType, type QuorumPacket } from '../../protocol/quorum/messages.ts';
import type { LearnerConnection, Ticket, ZabRole } from '../../zab/types.ts';
import { LearnerSyncMeter } from './learner-sync-meter.ts';
import { Summary } from './summary.ts';

/** How many batches are remembered. Acknowledgements of older ones, from learners that are far behind, are not measured. */
const BATCHES_MAX = 1024;

/** The offset of the leader's wall clock time in the header of a transaction, after session id (8 bytes), cxid (4) and zxid (8). */
const HEADER_TIME_OFFSET = 20;

/**
 * Derives metrics from the inputs and outputs of a member. To keep the cost low, it measures batches instead of single proposals:
 * the proposals of one event loop turn are one batch, identified by its last zxid.
 */
export class MemberMeter {
  /* turns of the event loop */
  readonly turnMs = new Summary();
  readonly turnInputs = new Summary();

  /* elections */
  readonly electionMs = new Summary();
  readonly unavailableMs = new Summary();
  readonly leaderUnavailableMs = new Summary();
  readonly followerSyncMs = new Summary();
  readonly observerSyncMs = new Summary();
  lookingCount = 0;
  /** Monotonic time since which this server serves as the leader. */
  leadingSinceMs: number | undefined;

  /* a leader */
  readonly quorumAckMs = new Summary();
  readonly ackMs = new Map<LearnerConnection, Summary>();
  readonly proposalBytes = new Summary();
  proposals = 0;
  commits = 0;
  readonly syncs = new LearnerSyncMeter();
  revalidations = 0;

  /* a learner */
  readonly proposalLatencyMs = new Summary();
  proposalsReceived = 0;
  commitsReceived = 0;

  /* the log */
  readonly persistMs = new Summary();
  /** From the creation of a transaction on the leader until it is durable here, when this server acknowledges it. */
  readonly ackCreationMs = new Summary();
  readonly batchEntries = new Summary();
  readonly queueLength = new Summary();
  entriesQueued = 0;

  /* clients */
  pauses = 0;
  /** Client connections closed because this server was not part of a quorum. */
  closedWhileNotServing = 0;

  #role: ZabRole = { state: 'looking' };
  #lookingSinceMs: number | undefined;
  #unavailableSinceMs: number | undefined;
  #synchronizingSinceMs = 0;
  /** The batches passed to the log that are not durable yet, each with its last transaction. */
  readonly #persisting = new Map<Ticket, { readonly sinceMs: number; readonly newest: Uint8Array | undefined }>();
  /** The time at which each batch was proposed, oldest first. */
  readonly #batches = new Map<Zxid, number>();
  /** The batches without a commit, oldest first. */
  #uncommitted: Zxid[] = [];
  #lastProposed: Zxid = 0;
  /** When the batch that is still being proposed started; undefined if there is none. */
  #batchStartedAtMs: number | undefined;
  #lastCommitted: Zxid = 0;
  #proposalTimedAtMs = 0;
  /** On a follower: the proposals without a COMMIT. */
  readonly #awaitingCommit = new Fifo<Zxid>();

  constructor(nowMs: number) {
    this.#lookingSinceMs = nowMs;
    this.#unavailableSinceMs = nowMs;
  }

  /** Records an event loop turn of the driver. */
  turnEnded(inputs: number, tookMs: number): void {
    this.turnInputs.record(inputs);
    this.turnMs.record(tookMs);
  }

  /** Records an input of the member. */
  input(input: MemberInput, { monotonicMs: nowMs, wallMs }: Now): void {
    switch (input.type) {
      case 'persisted':
        this.#persisted(input.ticket, nowMs, wallMs);
        break;
      case 'learnerConnected':
        this.syncs.connected(input.connection, nowMs);
        break;
      case 'learnerPacket':
        if (input.packet.type === PacketType.ack) this.#acknowledged(input.connection, input.packet.zxid, nowMs);
        else if (input.packet.type === PacketType.revalidate) this.revalidations++;
        break;
      case 'learnerClosed':
        this.#forgetLearner(input.connection);
        break;
      case 'leaderPacket':
        this.#onLeaderPacket(input.packet, nowMs, wallMs);
        break;
      default:
    }
  }

  /** Records an output of the member. */
  output(output: MemberOutput, { monotonicMs: nowMs }: Now): void {
    switch (output.type) {
      case 'sendToLearners':
        this.#onSendToLearners(output.connections, output.packet, nowMs);
        break;
      case 'sendSnapshot':
        this.syncs.started(output.connection, 'snapshot');
        break;
      case 'closeLearner':
        this.#forgetLearner(output.connection);
        break;
      case 'closeClient':
        if (isClosedWithoutQuorum(output.reason.code)) this.closedWhileNotServing++;
        break;
      case 'persist': {
        const entries = output.operations.reduce(
          (sum, operation) => sum + (operation.type === 'append' ? operation.entries.length : 0),
          0,
        );
        if (entries > 0) this.#queued(output.ticket, entries, newestBytes(output.operations), nowMs);
        break;
      }
      case 'pauseClients':
        if (output.paused) this.pauses++;
        break;
      case 'role':
        this.#changeRole(output.role, nowMs);
        break;
      default:
    }
  }

  #queued(ticket: Ticket, entries: number, newest: Uint8Array | undefined, nowMs: number): void {
    this.entriesQueued += entries;
    this.batchEntries.record(entries);
    this.queueLength.record(this.#persisting.size);
    this.#persisting.set(ticket, { sinceMs: nowMs, newest });
  }

  #persisted(ticket: Ticket, nowMs: number, wallMs: number): void {
    const batch = this.#persisting.get(ticket);
    if (batch === undefined) return;
    this.#persisting.delete(ticket);
    this.persistMs.record(nowMs - batch.sinceMs);
    recordAge(this.ackCreationMs, batch.newest, wallMs);
  }

  #forgetLearner(connection: LearnerConnection): void {
    this.ackMs.delete(connection);
    this.syncs.closed(connection);
  }

  #onSendToLearners(
    connections: readonly LearnerConnection[],
    { type, zxid, data }: QuorumPacket,
    nowMs: number,
  ): void {
    if (type === PacketType.proposal) this.#proposed(zxid, data?.length ?? 0, nowMs);
    else if (type === PacketType.commit || type === PacketType.inform) this.#committed(zxid, nowMs);
    else if (type === PacketType.diff) for (const connection of connections) this.syncs.started(connection, 'diff');
    else if (type === PacketType.upToDate) for (const connection of connections) this.syncs.upToDate(connection, nowMs);
  }

  /** Ignores proposals of old transactions, with which a learner is synchronized. */
  #proposed(zxid: Zxid, bytes: number, nowMs: number): void {
    if (zxid <= this.#lastProposed || !this.#isOfOwnEpoch(zxid)) return;
    this.proposals++;
    this.proposalBytes.record(bytes);
    if (nowMs !== this.#batchStartedAtMs) this.#endBatch();
    this.#lastProposed = zxid;
    this.#batchStartedAtMs = nowMs;
  }

  /** Completes the batch that is being proposed. Called at the first event after its last proposal. */
  #endBatch(): void {
    if (this.#batchStartedAtMs === undefined) return;
    this.#batches.set(this.#lastProposed, this.#batchStartedAtMs);
    this.#uncommitted.push(this.#lastProposed);
    this.#batchStartedAtMs = undefined;
    if (this.#batches.size > BATCHES_MAX) this.#forgetOldest();
  }

  #committed(zxid: Zxid, nowMs: number): void {
    if (zxid <= this.#lastCommitted || !this.#isOfOwnEpoch(zxid)) return;
    // One COMMIT can stand for several proposals.
    this.commits += Math.min(zxid - this.#lastCommitted, counterOf(zxid));
    this.#lastCommitted = zxid;
    this.#endBatch();
    let [oldest] = this.#uncommitted;
    while (oldest !== undefined && oldest <= zxid) {
      const sentMs = this.#batches.get(oldest);
      if (sentMs !== undefined) this.quorumAckMs.record(nowMs - sentMs);
      this.#uncommitted.shift();
      [oldest] = this.#uncommitted;
    }
  }

  #acknowledged(connection: LearnerConnection, zxid: Zxid, nowMs: number): void {
    this.#endBatch();
    const sentMs = this.#batches.get(zxid);
    if (sentMs === undefined) return;
    let summary = this.ackMs.get(connection);
    if (summary === undefined) this.ackMs.set(connection, (summary = new Summary()));
    summary.record(nowMs - sentMs);
  }

  #forgetOldest(): void {
    for (const zxid of this.#batches.keys()) {
      this.#batches.delete(zxid);
      return;
    }
  }

  #isOfOwnEpoch(zxid: Zxid): boolean {
    return this.#role.state === 'leading' && epochOf(zxid) === this.#role.epoch;
  }

  #onLeaderPacket({ type, zxid, data }: QuorumPacket, nowMs: number, wallMs: number): void {
    if (type === PacketType.inform) this.commitsReceived++;
    if (type === PacketType.commit) this.commitsReceived += this.#takeProposalsThrough(zxid);
    if (type === PacketType.commitAndActivate) this.#takeProposalsThrough(zxid);
    if (type !== PacketType.proposal) return;
    this.#awaitingCommit.push(zxid);
    this.proposalsReceived++;
    if (nowMs === this.#proposalTimedAtMs || data === null) return;
    this.#proposalTimedAtMs = nowMs;
    recordAge(this.proposalLatencyMs, data, wallMs);
  }

  /** How many proposals a COMMIT stands for. */
  #takeProposalsThrough(zxid: Zxid): number {
    let count = 0;
    for (; (this.#awaitingCommit.peek() ?? Infinity) <= zxid; count++) this.#awaitingCommit.shift();
    return Math.max(count, 1);
  }

  #changeRole(role: ZabRole, nowMs: number): void {
    this.#role = role;
    this.leadingSinceMs = undefined;
    if (role.state === 'looking') {
      this.#awaitingCommit.clear();
      this.lookingCount++;
      this.#lookingSinceMs = nowMs;
      this.#unavailableSinceMs ??= nowMs;
      return;
    }
    if (this.#lookingSinceMs !== undefined) {
      this.electionMs.record(nowMs - this.#lookingSinceMs);
      this.#lookingSinceMs = undefined;
      this.#synchronizingSinceMs = nowMs;
    }
    if (role.serving) this.#startServing(role.state, nowMs);
  }

  #startServing(state: Exclude<ZabRole['state'], 'looking'>, nowMs: number): void {
    if (state === 'leading') this.leadingSinceMs = nowMs;
    if (this.#unavailableSinceMs === undefined) return;
    const unavailableMs = nowMs - this.#unavailableSinceMs;
    this.#unavailableSinceMs = undefined;
    this.unavailableMs.record(unavailableMs);
    const synchronizedMs = nowMs - this.#synchronizingSinceMs;
    if (state === 'leading') this.leaderUnavailableMs.record(unavailableMs);
    else if (state === 'following') this.followerSyncMs.record(synchronizedMs);
    else this.observerSyncMs.record(synchronizedMs);
  }
}

function isClosedWithoutQuorum(code: CloseCode): boolean {
  return code === 'notServing' || code === 'notReadOnlyClient';
}

function newestBytes(operations: readonly MemberPersistOperation[]): Uint8Array | undefined {
  const last = operations.at(-1);
  return last?.type === 'append' ? last.entries.at(-1)?.bytes : undefined;
}

/** Records the time since a transaction was created, according to the clock of its leader. */
function recordAge(summary: Summary, transaction: Uint8Array | undefined, wallMs: number): void {
  if (transaction === undefined || transaction.length < HEADER_TIME_OFFSET + 8) return;
  const createdMs =
    int32At(transaction, HEADER_TIME_OFFSET) * 2 ** 32 + (int32At(transaction, HEADER_TIME_OFFSET + 4) >>> 0);
  const ageMs = wallMs - createdMs;
  // Negative if this server's clock is behind that of the leader: the age is unknown.
  if (ageMs >= 0) summary.record(ageMs);
}
