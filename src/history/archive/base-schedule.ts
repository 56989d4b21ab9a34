import type { Archiver } from './archiver.ts';
import { CLOCK_TOLERANCE_MS } from './clock.ts';
import type { Base } from './layout.ts';
import type { Stretch } from './stretches.ts';

/** The pause after a snapshot, by the number of snapshots in the window. The last one holds for higher numbers too. */
const PAUSES_MS = [0, 0, 0, 10_000, 60_000, 300_000];
const PACE_WINDOW_MS = 3_600_000;

/**
 * Spaces the snapshots that an archiver asks for. Members do not limit their rate, and a fault that lasts, such as a store that loses or
 * rejects every base, makes the next one due at once. Times are by the monotonic clock.
 */
export class BasePace {
  #endsMs: readonly number[] = [];

  /** A member has sent a snapshot, whatever became of it. */
  note(nowMs: number): void {
    this.#endsMs = [...this.#endsMs, nowMs]
      .filter((endMs) => nowMs - endMs < PACE_WINDOW_MS)
      .slice(1 - PAUSES_MS.length);
  }

  /** How long the next snapshot has to wait. No pause is longer than the regular interval. */
  waitMs(nowMs: number, intervalMs: number): number {
    const pauseMs = Math.min(PAUSES_MS[this.#endsMs.length] ?? 0, intervalMs);
    return Math.max(0, (this.#endsMs.at(-1) ?? -Infinity) + pauseMs - nowMs);
  }
}

/**
 * Whether the archiver must take a base snapshot now. It must if the newest transactions have none: at the start, after a gap, and after
 * a loss. It must also if the bases are old or in the future, or if a wrong clock has made the times after them uncertain.
 * While no member answers, time does not advance.
 */
export function needsBase(
  { stretches, bases }: { readonly stretches: readonly Pick<Stretch, 'after'>[]; readonly bases: readonly Base[] },
  { reading, times }: Pick<Archiver, 'reading' | 'times'>,
  intervalMs: number,
): boolean {
  const end = stretches.at(-1);
  if (end === undefined || reading === undefined) return false;
  const { timeMs: nowMs, isAgreed } = reading;
  const recent = bases.filter(({ zxid, timeMs }) => zxid >= end.after && nowMs - timeMs < intervalMs);
  if (!isAgreed) return recent.length === 0;
  const uncertainZxid = times.uncertain.findLast(({ untilMs }) => untilMs > nowMs)?.zxid ?? 0;
  return !recent.some(({ zxid, timeMs }) => zxid >= uncertainZxid && timeMs <= nowMs + 2 * CLOCK_TOLERANCE_MS);
}
