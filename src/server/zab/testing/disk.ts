import { assert } from '../../../common/errors.ts';
import { epochOf, type Zxid } from '../../../common/zxid.ts';
import type { LogEntry } from '../../../protocol/transactions.ts';
import type { PersistOperation, RecoveredState, Ticket } from '../types.ts';

/** The replicated state in tests: simply all entries applied so far. */
export type TestState = readonly LogEntry[];

/** A queued operation, with the server's state at that time (for `installSnapshot`). */
type Operation = PersistOperation & { readonly ticket: Ticket; readonly state: TestState };

/** An in-memory disk. The test completes operations one by one; a crash loses the pending ones. */
export class TestDisk {
  acceptedEpoch: number | undefined;
  currentEpoch: number | undefined;
  snapshot: { readonly zxid: Zxid; readonly state: TestState } | undefined;
  log: LogEntry[] = [];
  #queue: Operation[] = [];

  get pending(): number {
    return this.#queue.length;
  }

  get lastZxid(): Zxid {
    return this.log.at(-1)?.zxid ?? this.snapshot?.zxid ?? 0;
  }

  get state(): TestState {
    return [...(this.snapshot?.state ?? []), ...this.log];
  }

  enqueue(ticket: Ticket, operations: readonly PersistOperation[], state: TestState): void {
    for (const operation of operations) this.#queue.push({ ...operation, ticket, state });
  }

  /** Executes the next operation. Returns its ticket if that was the ticket's last operation. */
  completeNext(): Ticket | undefined {
    const operation = this.#queue.shift();
    if (operation === undefined) return undefined;
    this.#do(operation);
    return this.#queue[0]?.ticket === operation.ticket ? undefined : operation.ticket;
  }

  /** Loses all pending operations except the first `survivingOperations`. */
  crash(survivingOperations: number): void {
    for (let i = 0; i < survivingOperations; i++) this.completeNext();
    this.#queue = [];
  }

  wipe(): void {
    this.acceptedEpoch = undefined;
    this.currentEpoch = undefined;
    this.snapshot = undefined;
    this.log = [];
    this.#queue = [];
  }

  /** Completes all pending operations, then truncates the log. Returns the completed tickets. */
  truncate(zxid: Zxid): readonly Ticket[] {
    const tickets: Ticket[] = [];
    while (this.#queue.length > 0) {
      const ticket = this.completeNext();
      if (ticket !== undefined) tickets.push(ticket);
    }
    assert(zxid >= (this.snapshot?.zxid ?? 0), 'the log cannot be truncated to before its snapshot');
    this.log = this.log.filter((entry) => entry.zxid <= zxid);
    return tickets;
  }

  recover(): RecoveredState {
    const { lastZxid, log, acceptedEpoch, currentEpoch } = this;
    const epoch = epochOf(lastZxid);
    return {
      lastZxid,
      recentEntries: [...log],
      snapshotZxid: this.snapshot?.zxid ?? 0,
      acceptedEpoch: acceptedEpoch ?? epoch,
      currentEpoch: currentEpoch ?? epoch,
    };
  }

  #do(operation: Operation): void {
    switch (operation.type) {
      case 'append':
        this.log.push(...operation.entries);
        return;
      case 'acceptedEpoch':
        this.acceptedEpoch = operation.epoch;
        return;
      case 'currentEpoch':
        this.currentEpoch = operation.epoch;
        return;
      case 'truncate':
        this.log = this.log.filter(({ zxid }) => zxid <= operation.zxid);
        return;
      case 'installSnapshot':
        this.snapshot = { zxid: operation.zxid, state: operation.state };
        this.log = [];
        return;
    }
  }
}
