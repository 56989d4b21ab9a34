import type { Database } from '../../state/database/types.ts';
import { OpCode } from '../../protocol/opcodes.ts';
import type { ClientId, CloseReason } from './client-connection.ts';
import type { Client } from './connections/client.ts';
import type { Clients } from './clients/clients.ts';
import type { Dialect } from './connections/dialect.ts';
import type { ReplyBuffer } from './connections/reply-buffer.ts';
import type { QuorumService } from './connections/request-service.ts';
import type { LearnerService } from './services/learner-service.ts';
import type { Step } from './step.ts';

/**
 * How long the clients wait for the result of the election, which an observer asks for after 200 and 600 ms. If only this member has lost
 * the leader, this time is wasted.
 */
const ELECTION_MAX_MS = 650;

/** How long they wait in all, once a leader is elected. */
const WAIT_MAX_MS = 1_500;

export const QUORUM_LOST: CloseReason = { code: 'quorumLost', text: 'this server has lost its quorum' };

interface Wait {
  /** It still knows the requests that it has forwarded. */
  readonly former: LearnerService;
  readonly formerEpoch: number;
  readonly sinceMs: number;
  readonly whenCommitted: (() => void)[];
  hasLeader: boolean;
}

/**
 * The clients of a learner that has lost its leader. They stay connected through a short election, because a reconnect can cost seconds.
 *
 * Meanwhile the `ClientGate` holds their requests. The member applies entries as usual, but withholds the replies and watch events,
 * because the next leader may discard those entries. When the member serves in a later epoch, and has neither truncated its log nor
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

  constructor(clients: Clients, replies: ReplyBuffer, database: Database, step: Step) {
    this.#clients = clients;
    this.#replies = replies;
    this.#database = database;
    this.#step = step;
  }

  /** The service under the lost leader, while clients are kept. */
  get former(): LearnerService | undefined {
    return this.#wait?.former;
  }

  get areWaiting(): boolean {
    return this.#wait !== undefined;
  }

  has(id: ClientId): boolean {
    return this.areWaiting && this.#clients.get(id)?.phase === 'open';
  }

  /** When {@link close} is due. */
  get deadlineMs(): number {
    const wait = this.#wait;
    if (wait === undefined) return Infinity;
    return wait.sinceMs + (wait.hasLeader ? WAIT_MAX_MS : ELECTION_MAX_MS);
  }

  keep(former: LearnerService, formerEpoch: number): void {
    for (const client of this.#clients.all()) if (client.phase !== 'open') this.#clients.close(client, QUORUM_LOST);
    this.#replies.withholdAll(this.#step.outputs);
    this.#wait = { former, formerEpoch, sinceMs: this.#step.nowMs, whenCommitted: [], hasLeader: false };
  }

  noteLeader(): void {
    if (this.#wait !== undefined) this.#wait.hasLeader = true;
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
    this.#wait = undefined;
  }

  /** The member serves again. */
  resume(service: QuorumService, epoch: number, dialect: Dialect): void {
    // In the same epoch, the leader may still propose what it has received on the previous connection.
    if (epoch === this.#wait?.formerEpoch) this.close();
    const wait = this.#wait;
    if (wait === undefined) return;
    this.#wait = undefined;
    for (const client of this.#open()) {
      if (!this.#mayStay(client, dialect)) this.#clients.close(client, QUORUM_LOST);
    }
    this.#replies.endWithholdingAll();
    for (const action of wait.whenCommitted) action();
    for (const client of this.#open()) service.adopt(client);
    // No write is submitted while a sync of its client is in progress, so this order is that of each session.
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
