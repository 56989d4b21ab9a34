import type { Zxid } from '../../../common/zxid.ts';
import type { Ticket } from '../types.ts';

/** Measures how long this server's disk takes. It follows one write at a time, so it allocates nothing for a write. */
export class DiskWatch {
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

  noteRequested(ticket: Ticket, nowMs: number): void {
    if (this.isIdle) this.progressAtMs = nowMs;
    this.#requested = ticket;
  }

  noteCompleted(ticket: Ticket, nowMs: number): void {
    this.#completed = ticket;
    this.progressAtMs = nowMs;
  }

  /** The disk cannot report a write while this process does not run. */
  notePause(durationMs: number, nowMs: number): void {
    this.progressAtMs = Math.min(this.progressAtMs + durationMs, nowMs);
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
