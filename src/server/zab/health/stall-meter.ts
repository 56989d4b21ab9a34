import type { HealthLimits } from './health.ts';

/**
 * Measures how much of the recent time another server has stalled, which means that its next reply was overdue. The score is a leaky
 * bucket: stalls fill it, and punctual time drains it. A constant delay is no stall, so a distant server has a score of 0.
 */
export class StallMeter {
  readonly #limits: HealthLimits;
  readonly #drainRate: number;
  #scoreMs: number;
  #repliedAtMs: number;
  #stalledAtMs = Number.NEGATIVE_INFINITY;
  /** When the last three long stalls have ended. */
  #longStallsMs: readonly number[] = [];

  /** @param drainRate How much a punctual millisecond takes from the score. */
  constructor(limits: HealthLimits, drainRate: number, scoreMs: number, nowMs: number) {
    this.#limits = limits;
    this.#drainRate = drainRate;
    this.#scoreMs = scoreMs;
    this.#repliedAtMs = nowMs;
  }

  /** Returns the time since the previous reply. A stall that is over adds at most half of a sick score: one pause is no sickness. */
  noteReply(nowMs: number): number {
    const gapMs = nowMs - this.#repliedAtMs;
    if (this.#isNewLongStall(nowMs)) this.#longStallsMs = [...this.#longStallsMs.slice(-2), nowMs];
    this.#scoreMs = Math.min(this.scoreMs(nowMs), this.#scoreMs + this.#limits.sickMs / 2);
    this.#repliedAtMs = nowMs;
    if (gapMs > this.#limits.stallMs) this.#stalledAtMs = nowMs;
    return gapMs;
  }

  /** Whether the score comes from more than one stall that is over. */
  get hasStalledRepeatedly(): boolean {
    return this.#scoreMs > this.#limits.sickMs / 2;
  }

  hasStalledLately(nowMs: number): boolean {
    return nowMs - this.#repliedAtMs > this.#limits.stallMs || nowMs < this.#stalledAtMs + this.#limits.sickMs;
  }

  /** Counts the stalls that are longer than one retransmission, including one that still lasts. */
  longStallsSince(sinceMs: number, nowMs: number): number {
    const isStalled = this.#repliedAtMs > sinceMs && this.#isNewLongStall(nowMs);
    return this.#longStallsMs.filter((endMs) => endMs > sinceMs).length + Number(isStalled);
  }

  /** The two directions of a connection recover one after the other, so a single outage can cause two gaps in a row. */
  #isNewLongStall(nowMs: number): boolean {
    const { suspectMs, heartbeatMs } = this.#limits;
    if (nowMs - this.#repliedAtMs <= suspectMs) return false;
    return this.#repliedAtMs - (this.#longStallsMs.at(-1) ?? -Infinity) > heartbeatMs / 4;
  }

  /** Includes a stall that still lasts. */
  scoreMs(nowMs: number): number {
    const gapMs = nowMs - this.#repliedAtMs;
    if (gapMs > this.#limits.stallMs) return Math.min(this.#scoreMs + gapMs, this.#limits.scoreMaxMs);
    return Math.max(0, this.#scoreMs - gapMs * this.#drainRate);
  }
}
