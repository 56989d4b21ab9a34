import { Summary, type SummaryReading } from '../../common/summary.ts';

/** What the storage has done since the start of the server. */
export class StorageCounters {
  entriesAppended = 0;
  bytesAppended = 0;
  slowSyncs = 0;
  snapshotsFailed = 0;
  snapshotLastBytes = 0;
  /** From a write to the log until the event loop learns of its sync. */
  readonly syncMs = new Summary();
  readonly snapshotMs = new Summary();
}

export type StorageMetrics = {
  readonly [Name in keyof StorageCounters]: StorageCounters[Name] extends Summary ? SummaryReading : number;
};
