import type { StateReceiver } from '../../pipeline/types.ts';
import { Summary } from '../../../common/summary.ts';

/** Measures how long the recovery of the state from disk takes. */
export class RecoveryMeter {
  readonly totalMs = new Summary();
  readonly snapshotMs = new Summary();
  readonly transactionsMs = new Summary();
  readonly transactions = new Summary();

  /** Calls `load` with a wrapper of `receiver` that measures, and returns its result. */
  measure<T>(receiver: StateReceiver, load: (receiver: StateReceiver) => T): T {
    const startedMs = performance.now();
    let snapshotEndMs = startedMs;
    let transactions = 0;
    const recovery = load({
      begin: () => {
        transactions = 0;
        receiver.begin();
      },
      snapshotChunk: (bytes) => receiver.snapshotChunk(bytes),
      snapshotEnd: (zxid, digest) => {
        receiver.snapshotEnd(zxid, digest);
        snapshotEndMs = performance.now();
      },
      entry: (entry) => {
        transactions++;
        receiver.entry(entry);
      },
    });
    const nowMs = performance.now();
    this.totalMs.record(nowMs - startedMs);
    this.snapshotMs.record(snapshotEndMs - startedMs);
    this.transactionsMs.record(nowMs - snapshotEndMs);
    this.transactions.record(transactions);
    return recovery;
  }
}
