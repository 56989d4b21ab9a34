import { Fifo } from '../../../common/fifo.ts';
import type { Zxid } from '../../../common/zxid.ts';
import type { Ticket } from '../types.ts';

/** A write that the disk has not completed. */
interface PendingWrite {
  readonly ticket: Ticket;
  /** The end of the log with this write. */
  readonly zxid: Zxid;
  /** The memory of its log entries. */
  readonly bytes: number;
}

/** Measures how far this server's disk is behind, in time and in bytes. */
export class DiskWatch {
  readonly #pending = new Fifo<PendingWrite>();
  #pendingBytes = 0;
  #requested: Ticket = 0;
  #completed: Ticket = 0;
  /** When the disk last completed a write, or got one while it was idle. */
  progressAtMs = 0;
  /** The write that {@link sampleLagMs} follows, and the end of the log at that write. */
  #sampleTicket: Ticket = 0;
  #sampleZxid: Zxid = 0;
  #sampledAtMs = 0;
  #lagMs: number | undefined;

  get isIdle(): boolean {
    return this.#completed >= this.#requested;
  }

  noteRequested(write: PendingWrite, nowMs: number): void {
    if (this.isIdle) this.progressAtMs = nowMs;
    this.#requested = write.ticket;
    this.#pending.push(write);
    this.#pendingBytes += write.bytes;
  }

  noteCompleted(ticket: Ticket, nowMs: number): void {
    this.#completed = ticket;
    while ((this.#pending.peek()?.ticket ?? Infinity) <= ticket)
      this.#pendingBytes -= this.#pending.shift()?.bytes ?? 0;
    this.progressAtMs = nowMs;
  }

  /** The disk cannot report a write while this process does not run. */
  notePause(durationMs: number, nowMs: number): void {
    this.progressAtMs = Math.min(this.progressAtMs + durationMs, nowMs);
  }

  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  /** The bytes of the committed entries that are not durable here. Like the lag, they stay 0 while all disks are slow. */
  pendingBytesThrough(committedZxid: Zxid): number {
    return this.#pending.toArray().reduce((sum, { zxid, bytes }) => sum + (zxid <= committedZxid ? bytes : 0), 0);
  }

  /**
   * For how long an entry has been committed without being durable here. The other disks have then written the entry, so the result stays 0
   * while all disks are slow. Call this periodically.
   *
   * @param intervalMaxMs The most that one call adds to the lag. After a pause of the process, the disk's report may still be on its way.
   */
  sampleLagMs(loggedZxid: Zxid, committedZxid: Zxid, nowMs: number, intervalMaxMs: number): number {
    if (this.#completed >= this.#sampleTicket) {
      this.#sampleTicket = this.#requested;
      this.#sampleZxid = loggedZxid;
      this.#lagMs = undefined;
    } else if (committedZxid >= this.#sampleZxid) {
      this.#lagMs = this.#lagMs === undefined ? 0 : this.#lagMs + Math.min(nowMs - this.#sampledAtMs, intervalMaxMs);
    }
    this.#sampledAtMs = nowMs;
    return this.#lagMs ?? 0;
  }
}
