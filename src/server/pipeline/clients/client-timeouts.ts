import type { CloseReason } from '../client-connection.ts';
import type { Scheduler } from '../scheduler/scheduler.ts';
import { ExpiryQueue } from '../sessions/expiry-queue.ts';
import type { Step } from '../step.ts';
import type { Client, CloseClient } from '../connections/client.ts';
import type { RequestService } from '../connections/request-service.ts';
import type { SessionLeases } from '../connections/session-leases.ts';
import type { TenantConnections } from '../logins/tenant-connections.ts';

/** A connection without a session is closed after this time without a frame (ZooKeeper's sessionlessCnxnTimeout). */
const SESSIONLESS_TIMEOUT_MS = 10_000;

/**
 * Extends the connection, session and lease of a client that is alive, and closes the connection of a silent one.
 * A frame counts when it arrives, and not when it is processed: its client may have frozen since.
 */
export class ClientTimeouts {
  readonly #expiry: ExpiryQueue<Client>;
  readonly #leases: SessionLeases;
  readonly #tenants: TenantConnections;
  readonly #step: Step;
  readonly #close: CloseClient;

  constructor(tickTimeMs: number, leases: SessionLeases, tenants: TenantConnections, step: Step, close: CloseClient) {
    this.#expiry = new ExpiryQueue(tickTimeMs);
    this.#leases = leases;
    this.#tenants = tenants;
    this.#step = step;
    this.#close = close;
  }

  handleConnect(client: Client): void {
    this.#expiry.add(client, this.#step.nowMs, SESSIONLESS_TIMEOUT_MS);
  }

  /** The ConnectRequest of the client is accepted, and its session is not open yet. */
  handleAccepted(client: Client): void {
    this.#expiry.touch(client, this.#step.nowMs, Math.max(client.timeoutMs, SESSIONLESS_TIMEOUT_MS));
  }

  handleSessionOpen(client: Client): void {
    this.#expiry.touch(client, this.#step.nowMs, client.timeoutMs);
    this.#leases.noteHeard(client);
    client.unprovenEphemeral = this.#tenants.ephemeralOfTenant(client.sessionId);
  }

  keepAlive(client: Client, service: RequestService | undefined): void {
    if (client.phase !== 'open' || client.isDisconnected) return;
    this.#leases.noteHeard(client);
    if (this.#tenants.lacksLogin(client)) return;
    this.#expiry.touch(client, this.#step.nowMs, client.timeoutMs);
    service?.touch(client);
  }

  remove(client: Client): void {
    this.#expiry.remove(client);
  }

  nextDeadlineMs(): number {
    return this.#expiry.nextDeadlineMs();
  }

  closeSilent(scheduler: Scheduler): void {
    const { nowMs } = this.#step;
    for (const client of this.#expiry.poll(nowMs, Infinity)) {
      const timeoutMs = client.timeoutMs || SESSIONLESS_TIMEOUT_MS;
      this.#close(
        client,
        this.#tenants.lacksLogin(client) ? noLogin(timeoutMs) : timeoutReason(scheduler, client, timeoutMs),
      );
    }
  }
}

function noLogin(timeoutMs: number): CloseReason {
  const text = `within ${timeoutMs} ms, the client sent no login that its port or the tenant of its session requires`;
  return { code: 'clientSilent', text };
}

/** Only a client that this server reads from is known to be silent. */
function timeoutReason(scheduler: Scheduler, client: Client, timeoutMs: number): CloseReason {
  const backlog = scheduler.backlogOf(client);
  if (backlog?.flow !== 'paused') return { code: 'clientSilent', text: `the client sent nothing for ${timeoutMs} ms` };
  const text = `the client has read too little of its responses for ${timeoutMs} ms, and ${backlog.frames.length} requests wait`;
  return { code: 'responsesNotRead', text };
}
