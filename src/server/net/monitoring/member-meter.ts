import { Fifo } from '../../../common/fifo.ts';
import { counterOf, epochOf, type Zxid } from '../../../common/zxid.ts';
import type { CloseCode } from '../../pipeline/client-connection.ts';
import type { MemberInput, MemberOutput, MemberPersistOperation, Now } from '../../pipeline/types.ts';
import { int32At } from '../../../protocol/jute-reader.ts';
import { PacketType, type QuorumPacket } from '../../../protocol/quorum/messages.ts';
import { ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import type { LearnerConnection, Ticket, ZabRole } from '../../zab/types.ts';
import { LearnerSyncMeter } from './learner-sync-meter.ts';
import { Summary } from '../../../common/summary.ts';

/** How many batches are remembered for a learner. If it is further behind, its ACKs of older ones are not measured. */
const BATCHES_MAX = 1024;

/** The offset of the leader's wall clock time in the header of a transaction, after session id (8 bytes), cxid (4) and zxid (8). */
const HEADER_TIME_OFFSET = 20;

/** A batch that the leader has sent. */
interface SentBatch {
  readonly lastZxid: Zxid;
  readonly sentMs: number;
}

/** A request to the log that is not durable yet. */
interface PendingAppend {
  readonly ticket: Ticket;
  readonly sinceMs: number;
  /** When the leader created its last transaction. */
  readonly createdMs: number | undefined;
}

/**
 * Derives metrics from the inputs and outputs of a member. To keep the cost low, it measures batches instead of single proposals.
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
  /** Monotonic time of the last packet from a leader, and from any learner. */
  readonly heardAtMs = { leader: 0, learner: 0 };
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
  /** Client connections closed because this server was not part of a quorum. */
  closedWhileNotServing = 0;

  #role: ZabRole = { state: 'looking' };
  #lookingSinceMs: number | undefined;
  #unavailableSinceMs: number | undefined;
  #synchronizingSinceMs = 0;
  readonly #persisting = new Fifo<PendingAppend>();
  /** The batches without a commit, and those without the ACK of a learner. Oldest first. */
  readonly #uncommitted = new Fifo<SentBatch>();
  readonly #unacknowledged = new Map<LearnerConnection, Fifo<SentBatch>>();
  #lastCommitted: Zxid = 0;
  #proposalTimedAtMs = 0;
  /** On a follower: the zxids of the proposals without a COMMIT. */
  readonly #awaitingCommit = new Fifo<{ first: Zxid; readonly last: Zxid }>();

  constructor(nowMs: number) {
    this.#lookingSinceMs = nowMs;
    this.#unavailableSinceMs = nowMs;
  }

  /** Since when the oldest write to the log waits; undefined if all are durable. */
  get persistingSinceMs(): number | undefined {
    return this.#persisting.peek()?.sinceMs;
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
        this.heardAtMs.learner = nowMs;
        if (input.packet.type === PacketType.ack) this.#acknowledged(input.connection, input.packet.zxid, nowMs);
        else if (input.packet.type === PacketType.revalidate) this.revalidations++;
        break;
      case 'learnerClosed':
        this.#forgetLearner(input.connection);
        break;
      case 'leaderPacket':
        this.heardAtMs.leader = nowMs;
        this.#onLeaderPacket(input.packet, nowMs, wallMs);
        break;
      case 'leaderProposals': {
        this.heardAtMs.leader = nowMs;
        const { batch } = input;
        this.#received(batch.firstZxid, batch.lastZxid, batch.entryAt(0, batch.firstZxid).bytes, nowMs, wallMs);
        break;
      }
      default:
    }
  }

  /** Records an output of the member. */
  output(output: MemberOutput, { monotonicMs: nowMs }: Now): void {
    switch (output.type) {
      case 'sendToLearners':
        this.#onSendToLearners(output.connections, output.packet, nowMs);
        break;
      case 'sendProposals':
        this.#proposed(output.connections, output.batch, nowMs);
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
        if (entries > 0) this.#queued(output.ticket, entries, newestCreatedMs(output.operations), nowMs);
        break;
      }
      case 'role':
        this.#changeRole(output.role, nowMs);
        break;
      default:
    }
  }

  #queued(ticket: Ticket, entries: number, createdMs: number | undefined, nowMs: number): void {
    this.entriesQueued += entries;
    this.batchEntries.record(entries);
    this.queueLength.record(this.#persisting.length);
    this.#persisting.push({ ticket, sinceMs: nowMs, createdMs });
  }

  #persisted(ticket: Ticket, nowMs: number, wallMs: number): void {
    for (let next = this.#persisting.peek(); next && next.ticket <= ticket; next = this.#persisting.peek()) {
      this.#persisting.shift();
      this.persistMs.record(nowMs - next.sinceMs);
      recordAge(this.ackCreationMs, next.createdMs, wallMs);
    }
  }

  #forgetLearner(connection: LearnerConnection): void {
    this.ackMs.delete(connection);
    this.#unacknowledged.delete(connection);
    this.syncs.closed(connection);
  }

  #onSendToLearners(connections: readonly LearnerConnection[], { type, zxid }: QuorumPacket, nowMs: number): void {
    if (type === PacketType.commit || type === PacketType.inform) this.#committed(zxid, nowMs);
    else if (type === PacketType.diff) for (const connection of connections) this.syncs.started(connection, 'diff');
    else if (type === PacketType.upToDate) for (const connection of connections) this.syncs.upToDate(connection, nowMs);
  }

  #proposed(connections: readonly LearnerConnection[], batch: ProposalBatch, nowMs: number): void {
    this.proposals += batch.length;
    batch.forEachRange((start, end) => this.proposalBytes.record(end - start));
    const sent = { lastZxid: batch.lastZxid, sentMs: nowMs };
    remember(this.#uncommitted, sent);
    for (const connection of connections) {
      let batches = this.#unacknowledged.get(connection);
      if (batches === undefined) this.#unacknowledged.set(connection, (batches = new Fifo()));
      remember(batches, sent);
    }
  }

  #committed(zxid: Zxid, nowMs: number): void {
    if (zxid <= this.#lastCommitted || !this.#isOfOwnEpoch(zxid)) return;
    // One COMMIT can stand for several proposals.
    this.commits += Math.min(zxid - this.#lastCommitted, counterOf(zxid));
    this.#lastCommitted = zxid;
    recordThrough(this.quorumAckMs, this.#uncommitted, zxid, nowMs);
  }

  #acknowledged(connection: LearnerConnection, zxid: Zxid, nowMs: number): void {
    const batches = this.#unacknowledged.get(connection);
    if (batches === undefined) return;
    let summary = this.ackMs.get(connection);
    if (summary === undefined) this.ackMs.set(connection, (summary = new Summary()));
    recordThrough(summary, batches, zxid, nowMs);
  }

  #isOfOwnEpoch(zxid: Zxid): boolean {
    return this.#role.state === 'leading' && epochOf(zxid) === this.#role.epoch;
  }

  #onLeaderPacket({ type, zxid, data }: QuorumPacket, nowMs: number, wallMs: number): void {
    if (type === PacketType.inform) this.commitsReceived++;
    if (type === PacketType.commit) this.commitsReceived += this.#takeProposalsThrough(zxid);
    if (type === PacketType.commitAndActivate) this.#takeProposalsThrough(zxid);
    if (type === PacketType.proposal) this.#received(zxid, zxid, data, nowMs, wallMs);
  }

  #received(first: Zxid, last: Zxid, firstEntry: Uint8Array | null, nowMs: number, wallMs: number): void {
    this.#awaitingCommit.push({ first, last });
    this.proposalsReceived += last - first + 1;
    if (nowMs === this.#proposalTimedAtMs || firstEntry === null) return;
    this.#proposalTimedAtMs = nowMs;
    recordAge(this.proposalLatencyMs, createdMsOf(firstEntry, 0, firstEntry.length), wallMs);
  }

  /** How many proposals a COMMIT stands for. */
  #takeProposalsThrough(zxid: Zxid): number {
    let count = 0;
    for (let next = this.#awaitingCommit.peek(); next && next.first <= zxid; next = this.#awaitingCommit.peek()) {
      count += Math.min(next.last, zxid) - next.first + 1;
      if (next.last <= zxid) this.#awaitingCommit.shift();
      else next.first = zxid + 1;
    }
    return Math.max(count, 1);
  }

  #changeRole(role: ZabRole, nowMs: number): void {
    this.#role = role;
    this.leadingSinceMs = undefined;
    if (role.state === 'looking') {
      this.#awaitingCommit.clear();
      this.#uncommitted.clear();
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

function remember(batches: Fifo<SentBatch>, batch: SentBatch): void {
  batches.push(batch);
  if (batches.length > BATCHES_MAX) batches.shift();
}

/** Removes the batches that end at or before a zxid, and records their ages. One ACK or COMMIT can stand for several. */
function recordThrough(summary: Summary, batches: Fifo<SentBatch>, zxid: Zxid, nowMs: number): void {
  for (let next = batches.peek(); next && next.lastZxid <= zxid; next = batches.peek()) {
    batches.shift();
    summary.record(nowMs - next.sentMs);
  }
}

function newestCreatedMs(operations: readonly MemberPersistOperation[]): number | undefined {
  const last = operations.at(-1);
  if (last?.type !== 'append') return undefined;
  const { entries } = last;
  if (!(entries instanceof ProposalBatch)) {
    const bytes = entries.at(-1)?.bytes;
    return bytes && createdMsOf(bytes, 0, bytes.length);
  }
  let createdMs: number | undefined;
  entries.forEachRange((start, end) => (createdMs = createdMsOf(entries.packets, start, end)));
  return createdMs;
}

/** When the transaction in this range was created, according to the clock of its leader. */
function createdMsOf(bytes: Uint8Array, start: number, end: number): number | undefined {
  const at = start + HEADER_TIME_OFFSET;
  return at + 8 > end ? undefined : int32At(bytes, at) * 2 ** 32 + (int32At(bytes, at + 4) >>> 0);
}

function recordAge(summary: Summary, createdMs: number | undefined, wallMs: number): void {
  // If this server's clock is behind that of the leader, the age is unknown.
  if (createdMs !== undefined && createdMs <= wallMs) summary.record(wallMs - createdMs);
}
