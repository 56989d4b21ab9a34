import type { HealthLimits } from './health.ts';
import { StallMeter } from './stall-meter.ts';

/** The score rises if a learner stalls for more than a third of the time. */
const DRAIN_RATE = 1 / 2;

/** What a leader knows of the health of one serving learner. */
export class LearnerLink {
  readonly stalls: StallMeter;
  /** Whether it is silent or late while a quorum is punctual. */
  isLagging = false;
  /** Whether the leader tells it to shed its clients. One pause is no reason for that, however long. */
  mustShed = false;
  /** When it last voted for another leader. Its connection may take seconds longer to end. */
  leftAtMs = Number.NEGATIVE_INFINITY;
  readonly #heartbeatMs: number;
  #pingAtMs: number;
  /** When the last four hiccups have ended. */
  #hiccupsMs: readonly number[] = [];

  /** @param previous Of the learner's previous connection. A learner that reconnects because of stalls must not look punctual. */
  constructor(limits: HealthLimits, previous: LearnerLink | undefined, nowMs: number) {
    this.stalls = previous?.stalls ?? new StallMeter(limits, DRAIN_RATE, 0, nowMs);
    this.stalls.noteReply(nowMs);
    this.#heartbeatMs = limits.heartbeatMs;
    this.#pingAtMs = nowMs;
  }

  /**
   * Returns the time since the previous reply. On a busy link, one retransmission of TCP is too short for a stall. It
   * shows as a hiccup: no reply for a whole heartbeat, and the answer to a ping half a heartbeat late.
   */
  noteReply(isPing: boolean, nowMs: number): number {
    const gapMs = this.stalls.noteReply(nowMs);
    if (gapMs > this.#heartbeatMs && nowMs - this.#pingAtMs > 1.5 * this.#heartbeatMs) {
      this.#hiccupsMs = [...this.#hiccupsMs.slice(-3), nowMs];
    }
    if (isPing) this.#pingAtMs = nowMs;
    return gapMs;
  }

  /** Each stall counts as a hiccup too. */
  hiccupsSince(sinceMs: number): number {
    return this.#hiccupsMs.filter((endMs) => endMs > sinceMs).length;
  }
}
