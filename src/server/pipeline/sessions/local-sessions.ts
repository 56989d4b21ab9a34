import type { SessionId } from '../../../common/types.ts';
import { ExpiryQueue, type Expirable } from './expiry-queue.ts';

interface LocalSession extends Expirable {
  readonly id: SessionId;
  timeoutMs: number;
}

/**
 * The sessions that only this member knows (`localSessionsEnabled`). They cannot own ephemeral znodes, so nothing happens
 * when one expires, and expired ones are only removed when another session opens.
 */
export class LocalSessions {
  readonly #sessions = new Map<SessionId, LocalSession>();
  readonly #expiry: ExpiryQueue<LocalSession>;
  #doubted: { readonly ids: readonly SessionId[]; readonly epoch: number } | undefined;

  constructor(tickTimeMs: number) {
    this.#expiry = new ExpiryQueue(tickTimeMs);
  }

  open(id: SessionId, timeoutMs: number, nowMs: number): void {
    this.#removeExpired(nowMs);
    const session: LocalSession = { id, timeoutMs, expiresMs: 0, bucketMs: 0 };
    this.#sessions.set(id, session);
    this.#expiry.add(session, nowMs, timeoutMs);
  }

  /** Extends the lifetime of a session, and sets its timeout. Returns false if it is unknown or has expired. */
  renew(id: SessionId, timeoutMs: number, nowMs: number): boolean {
    this.#removeExpired(nowMs);
    const session = this.#sessions.get(id);
    if (session === undefined) return false;
    session.timeoutMs = timeoutMs;
    this.#expiry.touch(session, nowMs, timeoutMs);
    return true;
  }

  /** Extends the lifetime of a session whose client is connected. */
  touch(id: SessionId, nowMs: number): void {
    const session = this.#sessions.get(id);
    if (session !== undefined) this.#expiry.touch(session, nowMs, session.timeoutMs);
  }

  /** Gives every session its full timeout, because no client could reach this member before. */
  restart(nowMs: number): void {
    for (const session of this.#sessions.values()) this.#expiry.touch(session, nowMs, session.timeoutMs);
  }

  /**
   * Notes the sessions whose writes an observer master may still forward in this epoch, after this member has left that master. The
   * leader knows no owner of a local session, so it would accept such a write after later ones.
   */
  doubt(ids: readonly SessionId[], epoch: number): void {
    this.#doubted = { ids, epoch };
  }

  /** Call this before the member serves again. In the same epoch, the doubted sessions expire. */
  resolveDoubts(epoch: number): void {
    if (this.#doubted?.epoch === epoch) for (const id of this.#doubted.ids) this.remove(id);
    this.#doubted = undefined;
  }

  /** How many sessions have not expired. */
  count(nowMs: number): number {
    let count = 0;
    for (const { expiresMs } of this.#sessions.values()) if (expiresMs > nowMs) count++;
    return count;
  }

  remove(id: SessionId): void {
    const session = this.#sessions.get(id);
    if (session === undefined) return;
    this.#sessions.delete(id);
    this.#expiry.remove(session);
  }

  #removeExpired(nowMs: number): void {
    for (const { id } of this.#expiry.poll(nowMs, Infinity)) this.#sessions.delete(id);
  }
}
