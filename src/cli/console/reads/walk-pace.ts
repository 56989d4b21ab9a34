import type { EventLoopTimes } from '../../../common/admin-api.ts';

/** After each request a walk rests this many times as long as the request took, and longer at a busy member. */
const REST_FACTOR = 8;
/** For a member that does not report its load: the time beyond the fastest request is spent in its queue, and counts this many times more. */
const QUEUE_REST_FACTOR = 48;
const REST_MS_MIN = 10;
export const REST_MS_MAX = 1000;

/** How long a walk of the tree rests between its requests, so that the clients of a member come first. */
export class WalkPace {
  #fastestMs = Infinity;
  #lastTimes: EventLoopTimes | undefined;

  /** @param times What the member has reported with its answer. */
  restMsAfter(tookMs: number, times: EventLoopTimes | undefined): number {
    const idleShare = times && this.#lastTimes && idleShareBetween(this.#lastTimes, times);
    this.#lastTimes = times;
    this.#fastestMs = Math.min(this.#fastestMs, tookMs);
    const restMs = Math.max(REST_MS_MIN, REST_FACTOR * tookMs);
    if (idleShare === undefined) return Math.min(REST_MS_MAX, restMs + QUEUE_REST_FACTOR * (tookMs - this.#fastestMs));
    // The third power spares a member that is mostly idle: at 10 % load the rest grows by a third, and at 50 % eightfold.
    return Math.min(REST_MS_MAX, restMs / idleShare ** 3);
  }
}

/** Undefined if the times are not those of one process. */
function idleShareBetween(before: EventLoopTimes, after: EventLoopTimes): number | undefined {
  const [activeMs, idleMs] = [after.activeMs - before.activeMs, after.idleMs - before.idleMs];
  return activeMs > 0 && idleMs >= 0 ? idleMs / (activeMs + idleMs) : undefined;
}
