import type { CloseReason } from '../client-connection.ts';
import type { ExpiryQueue } from '../sessions/expiry-queue.ts';
import type { Step } from '../step.ts';
import type { ClientBackpressure } from './client-backpressure.ts';
import type { Client, CloseClient } from './client.ts';
import type { RequestService } from './request-service.ts';

/** A connection without a session is closed after this time without a frame (ZooKeeper's sessionlessCnxnTimeout). */
const SESSIONLESS_TIMEOUT_MS = 10_000;

/** Closes the connections of silent clients. A client that this server does not read from is not silent. */
export class ClientTimeouts {
  readonly #expiry: ExpiryQueue<Client>;
  readonly #backpressure: ClientBackpressure;
  readonly #step: Step;
  readonly #close: CloseClient;

  /** @param expiry Shared with the `RequestRouter`, which extends the timeout of a client for each request. */
  constructor(expiry: ExpiryQueue<Client>, backpressure: ClientBackpressure, step: Step, close: CloseClient) {
    this.#expiry = expiry;
    this.#backpressure = backpressure;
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
  }

  /** Extends the connection and the session of a client whose requests wait, because it shows that it is alive. */
  keepAlive(client: Client, service: RequestService | undefined): void {
    if (client.phase !== 'open' || client.missingLogins.length > 0) return;
    this.#expiry.touch(client, this.#step.nowMs, client.timeoutMs);
    service?.touch(client);
  }

  remove(client: Client): void {
    this.#expiry.remove(client);
  }

  nextDeadlineMs(): number {
    return this.#expiry.nextDeadlineMs();
  }

  closeSilent(): void {
    const { nowMs } = this.#step;
    for (const client of this.#expiry.poll(nowMs, Infinity)) {
      const timeoutMs = client.timeoutMs || SESSIONLESS_TIMEOUT_MS;
      if (this.#backpressure.isReadPaused(client)) this.#expiry.add(client, nowMs, timeoutMs);
      else this.#close(client, timeoutReason(client, timeoutMs));
    }
  }

  /** Extends the sessions of clients that this server does not read from: their heartbeats cannot arrive. */
  touchPausedSessions(service: RequestService): void {
    const backpressure = this.#backpressure;
    // This runs for each PING of the leader, and each sync causes one. So do not visit all clients every time.
    for (const client of backpressure.pausedClients) {
      if (client.phase === 'open' && backpressure.isReadPaused(client)) service.touch(client);
    }
  }
}

/** Only a client that this server reads from is known to be silent. */
function timeoutReason({ isSocketPaused, deferredFrames }: Client, timeoutMs: number): CloseReason {
  if (!isSocketPaused) return { code: 'clientSilent', text: `the client sent nothing for ${timeoutMs} ms` };
  const text = `the client has read too little of its responses for ${timeoutMs} ms, and ${deferredFrames.length} requests wait`;
  return { code: 'responsesNotRead', text };
}
