import type { Random } from '../../../common/types.ts';
import type { Step } from '../step.ts';
import type { Client } from '../connections/client.ts';
import { ConnectionThrottle, type Admission } from './connection-throttle.ts';
import { isRenewal } from './handshake.ts';
import type { ConnectionThrottleConfig } from '../throttle-config.ts';

/**
 * How long a client waits for a token before it is rejected. A rejected client pauses before it reconnects, and may
 * come back too late for its session.
 */
const TOKEN_WAIT_TIMEOUT_MS = 1_000;

/** How often waiting clients are admitted. In between, the server has time for the requests of others. */
const ADMISSION_INTERVAL_MS = 10;

interface WaitingClient {
  readonly client: Client;
  /** Its ConnectRequest. */
  readonly frame: Uint8Array;
  readonly sinceMs: number;
}

/**
 * Spreads a flood of ConnectRequests over time, for example after a server has failed, so that the requests and
 * heartbeats of established clients are not delayed.
 */
export class SessionAdmission {
  readonly #throttle: ConnectionThrottle | undefined;
  readonly #step: Step;
  readonly #waiting = new Map<Client, WaitingClient>();
  #nextAdmissionMs = Infinity;

  /** @param config Undefined for no limit. */
  constructor(config: ConnectionThrottleConfig | undefined, random: Random, step: Step) {
    this.#throttle = config === undefined ? undefined : new ConnectionThrottle(config, random);
    this.#step = step;
  }

  /** How likely a client is dropped at random. */
  get dropProbability(): number {
    return this.#throttle?.dropProbability ?? 0;
  }

  /** Decides about a ConnectRequest. A client that has to wait is returned by {@link takeAdmitted} or {@link takeLate}. */
  request(client: Client, frame: Uint8Array): Admission {
    if (this.#throttle === undefined) return 'admit';
    const { nowMs } = this.#step;
    const admission = this.#throttle.request(isRenewal(frame), nowMs, this.#waiting.size > 0);
    this.#step.observer.onSessionRequested?.(this.#throttle.deficit);
    if (admission === 'admit') return admission;
    this.#step.logLimit('connectionMaxTokens', 'clients wait or are rejected because too many connect at once', {
      address: client.address,
    });
    if (admission === 'wait') {
      if (this.#waiting.size === 0) this.#nextAdmissionMs = nowMs + ADMISSION_INTERVAL_MS;
      this.#waiting.set(client, { client, frame, sinceMs: nowMs });
    }
    return admission;
  }

  /** When {@link takeAdmitted} and {@link takeLate} must be called next. */
  get nextDeadlineMs(): number {
    return this.#waiting.size === 0 ? Infinity : this.#nextAdmissionMs;
  }

  /** Removes and returns the next client for which there are tokens; undefined if there is none. */
  takeAdmitted(): WaitingClient | undefined {
    const { nowMs } = this.#step;
    const [next] = this.#waiting.values();
    if (next === undefined) return undefined;
    if (this.#throttle?.take(isRenewal(next.frame), nowMs) !== true) {
      this.#nextAdmissionMs = nowMs + ADMISSION_INTERVAL_MS;
      return undefined;
    }
    this.#waiting.delete(next.client);
    return next;
  }

  /** Returns the clients that have waited too long. The caller closes them. */
  takeLate(): Client[] {
    const late: Client[] = [];
    for (const { client, sinceMs } of this.#waiting.values()) {
      if (this.#step.nowMs - sinceMs < TOKEN_WAIT_TIMEOUT_MS) break;
      late.push(client);
    }
    return late;
  }

  remove(client: Client): void {
    this.#waiting.delete(client);
  }
}
