import type { CoordinationClusterStatus } from '../../../api/coordination-cluster.ts';

/** An update is reconciled every few seconds. One that was not for this long belongs to a cluster that is gone or cannot be read. */
const TURN_MS = 60_000;

/**
 * Counts the ensembles that are being updated. It is in memory, because cached statuses lag behind the decisions of parallel reconciles.
 * After a restart of the operator, each update that is under way counts again from its first reconcile.
 */
export class UpdateTurns {
  readonly #updatesMax: number;
  /** By the UID of the cluster. */
  readonly #seenAtMs = new Map<string, number>();

  constructor(updatesMax: number) {
    this.#updatesMax = updatesMax;
  }

  /** Whether the other clusters have all turns. The plan that depends on the answer must be noted without a pause in between. */
  areTaken(uid: string, nowMs: number): boolean {
    for (const [other, atMs] of this.#seenAtMs) if (Math.abs(nowMs - atMs) > TURN_MS) this.#seenAtMs.delete(other);
    return !this.#seenAtMs.has(uid) && this.#seenAtMs.size >= this.#updatesMax;
  }

  /** An update that is blocked gives its turn back, so that one broken ensemble delays no other. */
  note(uid: string, status: CoordinationClusterStatus | undefined, nowMs: number): void {
    const reason = status?.conditions?.find(({ type }) => type === 'Updated')?.reason;
    if (status?.operation === 'Update' && reason === 'Updating') this.#seenAtMs.set(uid, nowMs);
    else this.#seenAtMs.delete(uid);
  }
}
