import { CodedError } from '../../common/errors.ts';
import type { Logger } from '../../common/types.ts';

/** The same rejection is logged once in this time. */
const INTERVAL_MS = 60_000;

/** How many different rejections are logged in {@link INTERVAL_MS}: a reconnect storm must not fill the log's disk. */
const LINES_MAX = 20;

/** A connection or request that this server rejected. */
export interface Rejection {
  /** What was rejected, such as `client` or `learner`. */
  readonly of: string;
  readonly address: string;
  /** A stable code for log queries. */
  readonly reason: string;
  /** Says what was wrong, with the limit or value that is the cause. */
  readonly detail: string;
}

/** The reason for closing a connection whose data could not be processed. */
export function rejectionOf(error: unknown): Pick<Rejection, 'reason' | 'detail'> {
  if (error instanceof CodedError) return { reason: error.code, detail: error.message };
  return { reason: 'internalError', detail: String(error) };
}

/**
 * Logs why connections and requests are rejected, because the client only sees a lost connection. All ports share one
 * log, so that they share its rate limit.
 */
export class RejectionLog {
  readonly #logger: Logger;
  /** The rejections logged in the current interval, as `reason address`. */
  readonly #logged = new Set<string>();
  /** How many rejections were not logged in the current interval, by reason. */
  readonly #omitted = new Map<string, number>();
  #isIntervalRunning = false;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  add({ of, address, reason, detail }: Rejection): void {
    this.#startInterval();
    const key = `${reason} ${address}`;
    if (this.#logged.has(key) || this.#logged.size >= LINES_MAX) {
      this.#omitted.set(reason, (this.#omitted.get(reason) ?? 0) + 1);
      return;
    }
    this.#logged.add(key);
    this.#logger.warn(`rejected a ${of}`, { address, reason, detail });
  }

  #startInterval(): void {
    if (this.#isIntervalRunning) return;
    this.#isIntervalRunning = true;
    setTimeout(() => this.#endInterval(), INTERVAL_MS).unref();
  }

  #endInterval(): void {
    this.#isIntervalRunning = false;
    this.#logged.clear();
    if (this.#omitted.size === 0) return;
    const count = Object.fromEntries(this.#omitted);
    this.#omitted.clear();
    this.#logger.warn('rejected more connections or requests for reasons that are already logged', {
      count,
      withinMs: INTERVAL_MS,
    });
  }
}
