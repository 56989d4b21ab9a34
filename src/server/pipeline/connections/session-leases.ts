import type { SessionId } from '../../../common/types.ts';
import type { Database } from '../../../state/database/types.ts';
import type { Step } from '../step.ts';
import type { Client } from './client.ts';
import type { LeaseService } from './request-service.ts';

/** The renewals of this time share one request. */
const RENEWAL_INTERVAL_MS = 100;

/** Idle clients ping after a third of their timeout. A lease lasts this much longer, so that they never wait for it. */
const RENEWAL_SLACK_MS = 2 * RENEWAL_INTERVAL_MS;

/** What the way of a reply to its client and the drift of clocks may take together. */
const DELIVERY_MAX_MS = 200;

/** How much longer than its timeout a leader that grants leases keeps a session. */
export const EXPIRY_GRACE_MS = RENEWAL_SLACK_MS + DELIVERY_MAX_MS;

/**
 * Decides whether a client may get a reply or an event. `simulation/models/session-lease.pml` checks the rule.
 *
 * A client relies on its session, and so on its locks, for two thirds of the timeout after each message. Suppose that
 * this member asks for a lease at time t, and the leader then extends the session and is confirmed by a quorum. Any
 * later leader starts after t with the full timeout, so no leader expires the session before t + timeout. The member
 * may therefore answer until t + timeout / 3, however long it waits for a silent leader.
 */
export class SessionLeases {
  readonly #database: Database;
  readonly #step: Step;
  /** Undefined while the member does not serve. */
  #service: LeaseService | undefined;
  #areRequired = false;
  /** The clients that were heard since the last request. */
  #heard: Client[] = [];
  #lastRequestMs = -Infinity;
  #deadlineMs = Infinity;

  constructor(database: Database, step: Step) {
    this.#database = database;
    this.#step = step;
  }

  /**
   * @param service Undefined if no leader grants leases: then clients are answered without one, as in ZooKeeper.
   * @param kept The clients from before an election, which has ended their renewals.
   */
  start(service: LeaseService | undefined, kept: Iterable<Client>): void {
    this.#service = service;
    this.#areRequired = service !== undefined;
    for (const client of kept) if (client.phase === 'open') this.noteHeard(client);
    if (this.#heard.length > 0) this.#deadlineMs = this.#step.nowMs;
  }

  stop(): void {
    this.#service = undefined;
  }

  /** When {@link renewIfDue} must be called. */
  get deadlineMs(): number {
    return this.#service === undefined ? Infinity : this.#deadlineMs;
  }

  noteHeard(client: Client): void {
    const { lease } = client;
    if (lease.isRenewalDue || !this.#areRequired || client.hasLocalSession) return;
    lease.isRenewalDue = true;
    this.#heard.push(client);
    const fromMs = Math.min(this.#lastRequestMs, lease.requestedMs + lease.timeoutMs / 3);
    this.#deadlineMs = Math.min(this.#deadlineMs, Math.max(this.#step.nowMs, fromMs + RENEWAL_INTERVAL_MS));
  }

  /** @param onRenewed Called when the leader has answered. */
  renewIfDue(onRenewed: () => void): void {
    const { nowMs } = this.#step;
    if (nowMs < this.deadlineMs) return;
    const clients = this.#heard.filter(({ phase }) => phase === 'open');
    this.#heard = [];
    this.#deadlineMs = Infinity;
    if (clients.length === 0) return;
    this.#lastRequestMs = nowMs;
    for (const { lease } of clients) {
      lease.isRenewalDue = false;
      lease.requestedMs = nowMs;
    }
    this.#service?.renewLeases(clients, (ended) => {
      this.#confirm(clients, new Set(ended.map(({ sessionId }) => sessionId)), nowMs);
      onRenewed();
    });
  }

  mayAnswer({ lease, hasLocalSession, isClosingSession }: Client): boolean {
    const ageMs = this.#step.nowMs - lease.confirmedMs;
    if (ageMs <= lease.timeoutMs / 3 + RENEWAL_SLACK_MS) return true;
    if (!this.#areRequired || hasLocalSession || isClosingSession) return true;
    // Some libraries ping less often. Their events must not wait for that, and must not keep a frozen client alive.
    const isSilent = !lease.isRenewalDue && lease.requestedMs === lease.confirmedMs;
    return isSilent && ageMs < lease.timeoutMs;
  }

  #confirm(clients: readonly Client[], ended: ReadonlySet<SessionId>, requestedMs: number): void {
    for (const { lease, sessionId, timeoutMs } of clients) {
      if (ended.has(sessionId)) continue;
      lease.confirmedMs = requestedMs;
      // A new leader starts with the timeout of the session's first connection.
      lease.timeoutMs = Math.min(timeoutMs, this.#database.sessions.get(sessionId) ?? timeoutMs);
    }
  }
}
