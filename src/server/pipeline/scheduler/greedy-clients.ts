import type { GreedyClient } from '../../../common/admin-api.ts';
import { describeGreed, type Greed } from '../../../common/greed.ts';
import { formatSessionId } from '../../../common/session-id.ts';
import { usersOf } from '../sessions/session-origins.ts';
import type { Step } from '../step.ts';
import type { Client } from '../connections/client.ts';

/** A client is greedy once it has waited for {@link WAITED_MS_MIN} within this time. A short burst is ordinary. */
const WINDOW_MS = 5000;
const WAITED_MS_MIN = 1000;

/** It stays greedy for this long afterwards. */
const GREEDY_FOR_MS = 2 * WINDOW_MS;

/** An account that has less of a limit than this waits because of the others. */
const SHARE_MIN = 0.1;

type Evidence = Omit<Greed, 'waitedMs'>;

/** The recent waits of a client. */
interface Waits {
  evidence: Evidence;
  /** Undefined while the client does not wait. */
  sinceMs: number | undefined;
  windowStartMs: number;
  inWindowMs: number;
  totalMs: number;
  greedyUntilMs: number;
}

/** Names the clients that keep waiting because they take more than their share. It only reports: the `Scheduler` slows them. */
export class GreedyClients {
  readonly #step: Step;
  readonly #waits = new Map<Client, Waits>();

  constructor(step: Step) {
    this.#step = step;
  }

  beginWait(client: Client, evidence: Evidence | undefined): void {
    if (evidence === undefined || evidence.used < evidence.limit * SHARE_MIN) return;
    const { nowMs } = this.#step;
    const earlier = this.#waits.get(client);
    const totals = earlier ?? { windowStartMs: nowMs, inWindowMs: 0, totalMs: 0, greedyUntilMs: -Infinity };
    this.#waits.set(client, { ...totals, evidence, sinceMs: earlier?.sinceMs ?? nowMs });
  }

  /** A request of the client that had to wait is processed. */
  endWait(client: Client): void {
    const waits = this.#waits.get(client);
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
    this.#step.observer.clientSlowed?.(client, toGreed(waits));
    // Once in each window, because the log may have omitted this client in favor of another one.
    this.#log(client, toGreed(waits));
  }

  /** Undefined unless the client is greedy now. */
  greedOf(client: Client): Greed | undefined {
    const waits = this.#waits.get(client);
    return waits !== undefined && waits.greedyUntilMs > this.#step.nowMs ? toGreed(waits) : undefined;
  }

  list(): GreedyClient[] {
    return [...this.#waits.keys()].flatMap((client) => {
      const greed = this.greedOf(client);
      return greed === undefined ? [] : [{ address: client.address, ...greed }];
    });
  }

  remove(client: Client): void {
    this.#waits.delete(client);
  }

  #log({ address, sessionId, identities }: Client, greed: Greed): void {
    const message = 'a client takes more than its share, so its requests wait while those of other clients go first';
    this.#step.logLimit(greed.cause, message, {
      address,
      session: formatSessionId(sessionId),
      users: usersOf(identities),
      evidence: describeGreed(greed),
    });
  }
}

function toGreed({ evidence, totalMs }: Waits): Greed {
  return { ...evidence, waitedMs: Math.round(totalMs) };
}
