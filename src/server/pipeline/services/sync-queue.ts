import { Fifo } from '../../../common/fifo.ts';
import { counterOf, type Zxid } from '../../../common/zxid.ts';
import type { LearnerConnection } from '../../zab/types.ts';
import type { PendingRequest } from '../connections/client.ts';

/** A sync that the member itself has requested. */
export interface MemberSync {
  readonly token: number;
}

/** Where to reply to a sync: to a client of the leader, to the learner that forwarded the request, or to the member itself. */
export type SyncWaiter = { readonly request: PendingRequest } | { readonly learner: LearnerConnection } | MemberSync;

interface QueuedSync {
  readonly waiter: SyncWaiter;
  /** Identifies the round of pings that must confirm the leadership first. */
  readonly token: number;
  /** The last proposal when the sync arrived. */
  readonly zxid: Zxid;
}

/**
 * The syncs that wait on the leader, in order.
 *
 * ZooKeeper completes a sync as soon as the proposals before it are committed. A leader that was replaced without
 * noticing can then return an old state (ZOOKEEPER-1675, ZOOKEEPER-3600). Here a sync also waits until a quorum has
 * answered a ping that was sent after the sync arrived. A sync followed by a read is therefore linearizable.
 */
export class SyncQueue {
  readonly #queue = new Fifo<QueuedSync>();
  readonly #actions = new Fifo<{ readonly token: number; readonly run: () => void }>();
  #token = 0;
  #confirmedToken = 0;
  #hasUnconfirmed = false;

  /** Number of waiting syncs. */
  get length(): number {
    return this.#queue.length;
  }

  /** True if a sync or an action has arrived since the last {@link beginRound}. */
  get hasUnconfirmed(): boolean {
    return this.#hasUnconfirmed;
  }

  /** Those of the leader's own clients. */
  requests(): PendingRequest[] {
    return this.#queue.toArray().flatMap(({ waiter }) => ('request' in waiter ? waiter.request : []));
  }

  add(zxid: Zxid, waiter: SyncWaiter): void {
    this.#hasUnconfirmed = true;
    this.#queue.push({ waiter, token: this.#token + 1, zxid });
  }

  /** Runs an action when a quorum has confirmed the leadership after now. Unlike a sync, it waits for no disk. */
  whenConfirmed(run: () => void): void {
    this.#hasUnconfirmed = true;
    this.#actions.push({ token: this.#token + 1, run });
  }

  /**
   * Starts a round that confirms the leadership for all syncs since the last round. Returns its token, or undefined if
   * there were none.
   */
  beginRound(): number | undefined {
    if (!this.#hasUnconfirmed) return undefined;
    this.#hasUnconfirmed = false;
    return ++this.#token;
  }

  /** Notes that a quorum has confirmed the leadership in this round, which also settles all rounds before it. */
  confirm(token: number): void {
    this.#confirmedToken = Math.max(this.#confirmedToken, token);
    while ((this.#actions.peek()?.token ?? Infinity) <= token) this.#actions.shift()?.run();
  }

  /**
   * Removes and returns the next completed sync, or undefined.
   *
   * @param applied The last transaction that this leader has applied.
   * @param committed A proposal that has a quorum. If it was made after the sync arrived, it confirms the leadership as a ping does.
   */
  takeReady(applied: Zxid, committed: Zxid = 0): SyncWaiter | undefined {
    const next = this.#queue.peek();
    if (next === undefined || (next.token > this.#confirmedToken && next.zxid >= committed)) return undefined;
    // If the counter is 0, nothing was proposed in this epoch before the sync, so there is nothing to wait for.
    if (next.zxid > applied && counterOf(next.zxid) !== 0) return undefined;
    this.#queue.shift();
    return next.waiter;
  }
}
