import type { GreedyClient } from '../../../common/admin-api.ts';
import { describeGreed, type Greed, type GreedCause } from '../../../common/greed.ts';
import { formatSessionId } from '../../../common/session-id.ts';
import { usersOf } from '../sessions/session-origins.ts';
import type { Step } from '../step.ts';
import type { Client, Waits } from './client.ts';
import type { LimitLog } from './limit-log.ts';

/** A client is greedy once it has waited for {@link WAITED_MS_MIN} within this time. A short burst is ordinary. */
const WINDOW_MS = 5000;
const WAITED_MS_MIN = 1000;

/** It stays greedy for this long afterwards. */
const GREEDY_FOR_MS = 2 * WINDOW_MS;

/** A client that has less of a limit than this waits because of the others. */
const SHARE_MIN = 0.1;

/** Names the clients that keep waiting because they take more than their share. It only reports: `FairShares` slows them. */
export class GreedyClients {
  readonly #step: Step;
  readonly #limitLog: LimitLog;
  /** The open connections that were greedy at some time. */
  readonly #named = new Set<Client>();

  constructor(step: Step, limitLog: LimitLog) {
    this.#step = step;
    this.#limitLog = limitLog;
  }

  /** The next request of a client waits, while it has `used` of `limit` and other clients are active. */
  beginWait(client: Client, cause: GreedCause, used: number, limit: number): void {
    if (used < limit * SHARE_MIN) return;
    const { nowMs } = this.#step;
    client.waits ??= {
      cause,
      used,
      limit,
      sinceMs: undefined,
      windowStartMs: nowMs,
      inWindowMs: 0,
      totalMs: 0,
      greedyUntilMs: -Infinity,
    };
    const { waits } = client;
    waits.cause = cause;
    waits.used = used;
    waits.limit = limit;
    waits.sinceMs ??= nowMs;
  }

  /** A request of the client that had to wait is processed. */
  endWait(client: Client): void {
    const { waits } = client;
    if (waits?.sinceMs === undefined) return;
    const { nowMs } = this.#step;
    if (waits.sinceMs - waits.windowStartMs > WINDOW_MS) {
      waits.windowStartMs = waits.sinceMs;
      waits.inWindowMs = 0;
    }
    const wasGreedyInWindow = waits.inWindowMs >= WAITED_MS_MIN;
    waits.inWindowMs += nowMs - waits.sinceMs;
    waits.totalMs += nowMs - waits.sinceMs;
    waits.sinceMs = undefined;
    if (waits.inWindowMs < WAITED_MS_MIN) return;
    waits.greedyUntilMs = nowMs + GREEDY_FOR_MS;
    if (wasGreedyInWindow) return;
    this.#named.add(client);
    this.#step.witness?.clientSlowed(client, toGreed(waits));
    // Once in each window, because the log may have omitted this client in favor of another one.
    this.#log(client, toGreed(waits));
  }

  /** Undefined unless the client is greedy now. */
  greedOf({ waits }: Client): Greed | undefined {
    return waits !== undefined && waits.greedyUntilMs > this.#step.nowMs ? toGreed(waits) : undefined;
  }

  list(): GreedyClient[] {
    return [...this.#named].flatMap((client) => {
      const greed = this.greedOf(client);
      return greed === undefined ? [] : [{ address: client.address, ...greed }];
    });
  }

  remove(client: Client): void {
    this.#named.delete(client);
  }

  #log({ address, sessionId, identities }: Client, greed: Greed): void {
    const message = 'a client takes more than its share, so its requests wait while those of other clients go first';
    this.#limitLog.report(greed.cause, message, {
      address,
      session: formatSessionId(sessionId),
      users: usersOf(identities),
      evidence: describeGreed(greed),
    });
  }
}

function toGreed({ cause, used, limit, totalMs }: Waits): Greed {
  return { cause, used, limit, waitedMs: Math.round(totalMs) };
}
