import type { CoordinationClusterStatus } from '../../../api/cluster-status.ts';

/** An update is reconciled every few seconds. One that was not for this long belongs to a cluster that is gone or cannot be read. */
const TURN_MS = 60_000;

/** An update that has restarted no further member for this long is stuck, even if nothing says why. */
const STUCK_MS = 15 * 60_000;

interface Update {
  readonly seenAtMs: number;
  readonly updatedMembers: number | undefined;
  readonly progressAtMs: number;
}

/**
 * Counts the ensembles that are being updated. It is in memory, because cached statuses lag behind the decisions of parallel reconciles.
 * After a restart of the operator, each update that is under way counts again from its first reconcile.
 */
export class UpdateTurns {
  readonly #updatesMax: number;
  /** By the UID of the cluster. */
  readonly #updates = new Map<string, Update>();

  constructor(updatesMax: number) {
    this.#updatesMax = updatesMax;
  }

  /** Whether the other clusters have all turns. The plan that depends on the answer must be noted without a pause in between. */
  areTaken(uid: string, nowMs: number): boolean {
    let turns = 0;
    for (const [other, { seenAtMs, progressAtMs }] of this.#updates) {
      if (Math.abs(nowMs - seenAtMs) > TURN_MS) this.#updates.delete(other);
      else if (Math.abs(nowMs - progressAtMs) < STUCK_MS) turns++;
    }
    return !this.#updates.has(uid) && turns >= this.#updatesMax;
  }

  /** An update that is blocked gives its turn back, so that one broken ensemble delays no other. */
  note(uid: string, status: CoordinationClusterStatus | undefined, nowMs: number): void {
    const reason = status?.conditions?.find(({ type }) => type === 'Updated')?.reason;
    if (status?.operation !== 'Update' || reason !== 'Updating') return void this.#updates.delete(uid);
    const known = this.#updates.get(uid);
    const progressAtMs =
      known !== undefined && known.updatedMembers === status.updatedReplicas ? known.progressAtMs : nowMs;
    this.#updates.set(uid, { seenAtMs: nowMs, updatedMembers: status.updatedReplicas, progressAtMs });
  }
}
