import { Fifo } from '../../../common/fifo.ts';
import { formatZxid, makeZxid, type Zxid } from '../../../common/zxid.ts';
import { decodeDesignatedLeader } from '../../../protocol/quorum/packet-codec.ts';
import { PacketType, type QuorumPacket } from '../../../protocol/quorum/messages.ts';
import type { ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import type { LogEntry } from '../../../protocol/transactions.ts';
import type { PeerContext } from '../context.ts';
import { packet } from '../packets.ts';
import type { Ticket } from '../types.ts';
import { throwViolation } from '../protocol-violation.ts';
import type { IncomingHistory } from './incoming-history.ts';

/** A proposal to acknowledge when it is durable. */
interface PendingAck {
  readonly ticket: Ticket;
  readonly zxid: Zxid;
}

/** The log of a learner: writes entries, acknowledges them when they are durable, and delivers them when committed. */
export class LearnerLog {
  readonly #context: PeerContext;
  readonly #isObserver: boolean;
  readonly #pendingAcks = new Fifo<PendingAck>();
  #committedZxid: Zxid = 0;
  #ackedZxid: Zxid = 0;
  /** False until UPTODATE. Before that, a quorum may not have the initial history, so it is not committed. */
  #isDelivering = false;
  #isAckCumulative = false;

  constructor(context: PeerContext, observer: boolean) {
    this.#context = context;
    this.#isObserver = observer;
  }

  /**
   * Writes the epoch's initial history, then the current epoch. The caller acknowledges NEWLEADER when both are
   * durable. In any other order, a crash could leave a server with an epoch whose history it lacks (ZOOKEEPER-4643,
   * ZOOKEEPER-4646, ZOOKEEPER-4785). Uncommitted entries of the history are acknowledged separately, after NEWLEADER
   * (ZOOKEEPER-3911, ZOOKEEPER-4394).
   */
  logHistory(history: IncomingHistory, epoch: number): Ticket {
    const entries = history.entriesToLog();
    for (const entry of entries) this.#context.append(entry);
    this.#context.currentEpoch = epoch;
    this.#committedZxid = history.committedZxid;
    this.#ackedZxid = Math.max(history.committedZxid, makeZxid(epoch, 0));
    const append = entries.length > 0 ? [{ type: 'append', entries } as const] : [];
    const ticket = this.#context.persist([...append, { type: 'currentEpoch', epoch }]);
    this.#expectAck(ticket, this.#context.history.lastLoggedZxid);
    return ticket;
  }

  /** The last zxid that the leader reported as committed. */
  get committedZxid(): Zxid {
    return this.#committedZxid;
  }

  /** Starts to deliver committed entries. Call this on UPTODATE. */
  serve(isAckCumulative: boolean): void {
    this.#isAckCumulative = isAckCumulative;
    this.#isDelivering = true;
    this.#context.deliver(this.#committedZxid, true);
  }

  /** Logs a PROPOSAL. Observers ignore proposals and log what INFORM contains. */
  propose(packet: QuorumPacket): void {
    if (!this.#isObserver) this.#append(entryOf(packet));
  }

  /** Like {@link propose}. */
  proposeBatch(batch: ProposalBatch): void {
    if (this.#isObserver) return;
    this.#context.appendBatch(batch);
    this.#expectAck(this.#context.persist([{ type: 'append', entries: batch }]), batch.lastZxid);
  }

  /** Commits this proposal and all before it. */
  commit(zxid: Zxid): void {
    if (!this.#isObserver) this.#commit(zxid);
  }

  /** Logs and commits the entry of an INFORM or INFORMANDACTIVATE. */
  inform(packet: QuorumPacket): void {
    if (!this.#isObserver) throwViolation('the leader sent INFORM to a follower');
    const entry = informedEntryOf(packet);
    this.#append(entry);
    this.#commit(entry.zxid);
  }

  /** Acknowledges durable proposals. ZooKeeper's leader needs one ACK for each of them. */
  persisted(ticket: Ticket): void {
    let durable: Zxid = 0;
    for (let next = this.#pendingAcks.peek(); next && next.ticket <= ticket; next = this.#pendingAcks.peek()) {
      durable = next.zxid;
      this.#pendingAcks.shift();
    }
    while (this.#ackedZxid < durable) {
      this.#ackedZxid = this.#isAckCumulative ? durable : this.#ackedZxid + 1;
      this.#context.emit({ type: 'sendToLeader', packet: packet(PacketType.ack, this.#ackedZxid) });
    }
  }

  #append(entry: LogEntry): void {
    this.#context.append(entry);
    const ticket = this.#context.persist([{ type: 'append', entries: [entry] }]);
    this.#expectAck(ticket, entry.zxid);
  }

  #commit(zxid: Zxid): void {
    const { lastLoggedZxid } = this.#context.history;
    if (zxid > lastLoggedZxid) {
      throwViolation(`COMMIT of ${formatZxid(zxid)}, which was not proposed (last: ${formatZxid(lastLoggedZxid)})`);
    }
    this.#committedZxid = Math.max(this.#committedZxid, zxid);
    if (this.#isDelivering) this.#context.deliver(zxid, true);
  }

  #expectAck(ticket: Ticket, zxid: Zxid): void {
    if (!this.#isObserver && zxid > this.#ackedZxid) this.#pendingAcks.push({ ticket, zxid });
  }
}

/** The log entry in a PROPOSAL. */
export function entryOf({ zxid, data }: QuorumPacket): LogEntry {
  if (data === null) throwViolation(`proposal ${formatZxid(zxid)} without a transaction`);
  return { zxid, bytes: data };
}

/** The log entry in an INFORM or INFORMANDACTIVATE. In the latter, it follows the id of the designated leader. */
export function informedEntryOf({ type, zxid, data }: QuorumPacket): LogEntry {
  if (data === null) throwViolation(`INFORM ${formatZxid(zxid)} without a transaction`);
  return { zxid, bytes: type === PacketType.inform ? data : decodeDesignatedLeader(data).proposal };
}
