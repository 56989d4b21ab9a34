import type { LearnerConnection } from '../../zab/types.ts';
import { Summary } from '../../../common/summary.ts';

type SyncMethod = 'diff' | 'snapshot';

interface Synchronization {
  readonly sinceMs: number;
  method: SyncMethod | undefined;
}

/** Measures on a leader how long learners take to synchronize. */
export class LearnerSyncMeter {
  /** From the connection of a learner until it is up to date. */
  readonly durationMs = new Summary();
  /** The number of concurrent synchronizations, recorded at the start of each. */
  readonly inFlight: Readonly<Record<SyncMethod, Summary>> = { diff: new Summary(), snapshot: new Summary() };
  readonly startedCount: Record<SyncMethod, number> = { diff: 0, snapshot: 0 };
  readonly #synchronizations = new Map<LearnerConnection, Synchronization>();

  connected(connection: LearnerConnection, nowMs: number): void {
    this.#synchronizations.set(connection, { sinceMs: nowMs, method: undefined });
  }

  started(connection: LearnerConnection, method: SyncMethod): void {
    this.startedCount[method]++;
    const synchronization = this.#synchronizations.get(connection);
    if (synchronization !== undefined) synchronization.method = method;
    let inFlight = 0;
    for (const each of this.#synchronizations.values()) if (each.method === method) inFlight++;
    this.inFlight[method].record(inFlight);
  }

  upToDate(connection: LearnerConnection, nowMs: number): void {
    const synchronization = this.#synchronizations.get(connection);
    if (synchronization === undefined) return;
    this.#synchronizations.delete(connection);
    this.durationMs.record(nowMs - synchronization.sinceMs);
  }

  closed(connection: LearnerConnection): void {
    this.#synchronizations.delete(connection);
  }
}
