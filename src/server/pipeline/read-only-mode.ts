import type { Database } from '../../state/database/types.ts';
import type { ZabRole } from '../zab/types.ts';
import type { Clients } from './clients/clients.ts';
import { ReadOnlyService } from './services/read-only-service.ts';
import type { Step } from './step.ts';
import type { CloseReason } from './client-connection.ts';

const FOUND_LEADER: CloseReason = {
  code: 'readOnlyEnded',
  text: 'this server has found a leader and is no longer read-only',
};

/**
 * Serves clients that accept a read-only server from the last state of this member, while it looks for a leader
 * (`readonlymode.enabled`). That state contains the whole log, also writes that the ensemble may still discard, as in
 * ZooKeeper.
 */
export class ReadOnlyMode {
  readonly #afterMs: number;
  readonly #database: Database;
  readonly #clients: Clients;
  readonly #step: Step;
  #startsAtMs = Infinity;
  #isActive = false;
  #hasSynchronized = false;

  /** @param afterMs How long the member looks for a leader before the mode starts. Infinity disables the mode. */
  constructor(afterMs: number, database: Database, clients: Clients, step: Step) {
    this.#afterMs = afterMs;
    this.#database = database;
    this.#clients = clients;
    this.#step = step;
  }

  get isActive(): boolean {
    return this.#isActive;
  }

  /** When {@link startIfDue} must be called; Infinity if the mode is active or not needed. */
  get deadlineMs(): number {
    return this.#startsAtMs;
  }

  /** @param currentEpoch From the disk: the epoch of the last leader that this member has synchronized with, or 0. */
  recover(currentEpoch: number): void {
    this.#hasSynchronized = currentEpoch > 0;
  }

  /** Ends the mode when a leader was found: the synchronization with it changes the state. */
  changeRole(role: ZabRole): void {
    if (role.state === 'looking') {
      // An election that starts again continues the same time without a leader.
      if (!this.#isActive) this.#startsAtMs = Math.min(this.#startsAtMs, this.#step.nowMs + this.#afterMs);
      return;
    }
    this.#hasSynchronized ||= role.serving;
    this.#startsAtMs = Infinity;
    if (!this.#isActive) return;
    this.#isActive = false;
    this.#clients.stopServing();
    this.#clients.closeAll(FOUND_LEADER);
  }

  startIfDue(): void {
    if (this.#step.nowMs < this.#startsAtMs) return;
    this.#startsAtMs = Infinity;
    // A new member would answer that no znode exists. That is only right if its ensemble was empty too.
    if (this.#database.lastZxid === 0 && !this.#hasSynchronized) return;
    this.#isActive = true;
    this.#clients.startServing(new ReadOnlyService(this.#clients));
    this.#step.log('warn', 'no leader found: serving only clients that accept a read-only server', {
      withoutLeaderMs: this.#afterMs,
    });
  }
}
