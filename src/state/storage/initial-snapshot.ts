import type { SnapshotSource, StorageOperation } from './types.ts';

/** Inserts a snapshot of the initial state before the first log entry of an empty disk; see {@link StorageEvents.initialState}. */
export class InitialSnapshot {
  readonly #initialState: () => SnapshotSource;
  #needed = false;

  constructor(initialState: () => SnapshotSource) {
    this.#initialState = initialState;
  }

  /** Takes the result of a recovery. */
  onRecovery(snapshotZxid: number | undefined, empty: boolean): void {
    this.#needed = empty && snapshotZxid === undefined;
  }

  /** Returns the operations, with the initial snapshot inserted if it is needed. */
  prependTo(operations: readonly StorageOperation[]): readonly StorageOperation[] {
    if (!this.#needed) return operations;
    const first = operations.findIndex(({ type }) => type === 'append' || type === 'installSnapshot');
    if (first === -1) return operations;
    this.#needed = false;
    if (operations[first]?.type === 'installSnapshot') return operations;
    const initial: StorageOperation = { type: 'installSnapshot', source: this.#initialState() };
    return [...operations.slice(0, first), initial, ...operations.slice(first)];
  }
}
