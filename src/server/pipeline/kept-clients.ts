import type { Database } from '../../state/database/types.ts';
import { OpCode } from '../../protocol/opcodes.ts';
import type { Contact } from '../zab/types.ts';
import type { ClientId, CloseReason } from './client-connection.ts';
import type { Client } from './connections/client.ts';
import type { Clients } from './clients/clients.ts';
import type { Dialect } from './connections/dialect.ts';
import type { ReplyBuffer } from './connections/reply-buffer.ts';
import type { FormerService, QuorumService } from './connections/request-service.ts';
import type { Step } from './step.ts';

/** A client gives up after two thirds of its timeout. After one third, it has enough time left to find another member. */
const TIMEOUT_SHARE = 1 / 3;

/** Any client waits this long for the result of an election, which an observer asks for after 200 and 600 ms. */
const ELECTION_MS = 650;

/** And this long in all, once a leader is elected. */
const SYNCHRONIZATION_MS = 1_500;

export const QUORUM_LOST: CloseReason = { code: 'quorumLost', text: 'this server has lost its quorum' };

interface Wait {
  readonly former: FormerService;
  readonly formerEpoch: number;
  readonly sinceMs: number;
  readonly whenCommitted: (() => void)[];
}

/**
 * The clients of a member that has lost its quorum. Each stays connected for a third of its timeout, because a reconnect can cost it a leadership.
 *
 * During an election, the `ClientGate` holds their requests. The member applies entries as usual, but withholds the replies and watch events,
 * because the next leader may discard those entries. When the member serves in a later epoch, and has neither reloaded its state nor
 * received a snapshot, all that it has applied is committed. It has also seen all that the former leader will ever commit, so a forwarded
 * write without a transaction can be submitted again. In any other case the connections are closed.
 * `simulation/models/session-order.pml` checks these rules.
 */
export class KeptClients {
  readonly #clients: Clients;
  readonly #replies: ReplyBuffer;
  readonly #database: Database;
  readonly #step: Step;
  #wait: Wait | undefined;
  /** Set while the member has lost the contact with its quorum, in an election or before one. */
  #outage: { readonly contactMs: number; reviewAtMs: number; hasLasted?: true } | undefined;

  constructor(clients: Clients, replies: ReplyBuffer, database: Database, step: Step) {
    this.#clients = clients;
    this.#replies = replies;
    this.#database = database;
    this.#step = step;
  }

  /** The service under the lost leader, while clients are kept. */
  get former(): FormerService | undefined {
    return this.#wait?.former;
  }

  get areWaiting(): boolean {
    return this.#wait !== undefined;
  }

  has(id: ClientId): boolean {
    return this.areWaiting && this.#clients.get(id)?.phase === 'open';
  }

  /** Whether the member still has its role, but has heard no leader or no quorum for longer than an election takes. */
  get isOutOfTouch(): boolean {
    return this.#outage?.hasLasted === true && !this.areWaiting;
  }

  /** When {@link review} is due. */
  get deadlineMs(): number {
    return this.#outage?.reviewAtMs ?? Infinity;
  }

  keep(former: FormerService, formerEpoch: number, contact: Contact): void {
    const { nowMs, outputs } = this.#step;
    for (const client of this.#clients.all()) {
      // A leader drops the requests of a session that it expires, and the next leader may keep that session.
      if (client.phase !== 'open' || client.session?.isClosing === true) this.#clients.close(client, QUORUM_LOST);
      client.session = undefined;
    }
    this.#replies.withholdAll(outputs);
    this.#wait = { former, formerEpoch, sinceMs: nowMs, whenCommitted: [] };
    this.#outage = { contactMs: contact.lastMs, reviewAtMs: nowMs + ELECTION_MS };
  }

  noteLeader(): void {
    if (this.#wait === undefined || this.#outage === undefined) return;
    this.#outage.reviewAtMs = Math.max(this.#outage.reviewAtMs, this.#wait.sinceMs + SYNCHRONIZATION_MS);
  }

  /** Closes the connections that have waited for long enough. */
  review(contact: Contact | undefined): void {
    const { nowMs } = this.#step;
    if (contact?.isLost === true) this.#outage ??= { contactMs: contact.lastMs, reviewAtMs: nowMs + ELECTION_MS };
    else if (!this.areWaiting) this.#outage = undefined;
    const outage = this.#outage;
    if (outage === undefined || nowMs < outage.reviewAtMs) return;
    outage.hasLasted = true;
    outage.reviewAtMs = Infinity;
    // During an election, new clients wait by their own rules.
    for (const client of this.areWaiting ? this.#open() : this.#clients.all()) {
      const dueMs = client.phase === 'open' ? outage.contactMs + Math.ceil(client.timeoutMs * TIMEOUT_SHARE) : nowMs;
      if (dueMs <= nowMs) this.#clients.close(client, QUORUM_LOST);
      else outage.reviewAtMs = Math.min(outage.reviewAtMs, dueMs);
    }
    if (outage.reviewAtMs === Infinity) this.close();
  }

  /** Runs an action now or, while clients are kept, when the entries that are applied by now turn out to be committed. */
  whenCommitted(action: () => void): void {
    if (this.#wait === undefined) action();
    else this.#wait.whenCommitted.push(action);
  }

  /** Gives up. The outcome of outstanding requests is unknown, so they get no reply. */
  close(): void {
    if (this.#wait === undefined) return;
    for (const client of this.#open()) this.#clients.close(client, QUORUM_LOST);
    this.#replies.endWithholdingAll();
    this.#wait = this.#outage = undefined;
  }

  /** The member serves again. */
  resume(service: QuorumService, epoch: number, dialect: Dialect): void {
    // In the same epoch, the leader may still propose what it has received on the previous connection.
    if (epoch === this.#wait?.formerEpoch) this.close();
    const wait = this.#wait;
    if (wait === undefined) return;
    this.#wait = this.#outage = undefined;
    for (const client of this.#open()) {
      if (!this.#mayStay(client, dialect)) this.#clients.close(client, QUORUM_LOST);
    }
    this.#replies.endWithholdingAll();
    for (const action of wait.whenCommitted) action();
    for (const client of this.#open()) service.adopt(client);
    for (const request of wait.former.unanswered()) {
      if (request.client.phase !== 'open') continue;
      if (request.type === OpCode.sync) service.sync(request);
      else service.submit(request);
    }
  }

  /**
   * A new leader gives a session to the first member that writes for it. If the client has left this connection unnoticed and has written
   * through another member, its older requests here must not follow that write.
   */
  #mayStay(client: Client, dialect: Dialect): boolean {
    if (client.hasRival) return false;
    if (client.dialect !== 'zookeeper' && client.dialect !== dialect) return false;
    return client.hasLocalSession || this.#database.sessions.has(client.sessionId);
  }

  #open(): Client[] {
    return [...this.#clients.all()].filter(({ phase }) => phase === 'open');
  }
}
