import { join } from 'node:path';
import { DEFAULT_SETTINGS, type StorageSettings } from '../engine.ts';
import { WorkerStorage } from './worker-storage.ts';
import type { Storage, StorageEvents } from '../types.ts';

/** Options of {@link openStorage}. */
export interface OpenStorageOptions extends StorageEvents {
  /** `dataDir` of zoo.cfg. Snapshots and epochs are in its subdirectory `version-2`. */
  readonly dataDir: string;
  /** `dataLogDir` of zoo.cfg. The log is in its subdirectory `version-2`. Default: `dataDir`. */
  readonly dataLogDir?: string;
  /** Settings that differ from {@link DEFAULT_SETTINGS}. */
  readonly settings?: Partial<StorageSettings>;
  /** `snapshot.trust.empty` of zoo.cfg: accept a log without a snapshot. */
  readonly trustEmptySnapshot?: boolean;
  /** Whether the server has no peers, and can start without its epoch files. */
  readonly isStandalone?: boolean;
}

/** Creates the storage of a server. Call {@link Storage.recover} next, which also creates missing directories. */
export function openStorage(options: OpenStorageOptions): Storage {
  const {
    dataDir,
    dataLogDir = dataDir,
    settings,
    trustEmptySnapshot = false,
    isStandalone = false,
    ...events
  } = options;
  const merged = { ...DEFAULT_SETTINGS, ...settings };
  if (!merged.forceSync) {
    events.onWarning('forceSync=no: the log is not synced, so a crash of the machine loses acknowledged writes');
  }
  return new WorkerStorage({
    ...events,
    snapshotDirectory: join(dataDir, 'version-2'),
    logDirectory: join(dataLogDir, 'version-2'),
    settings: merged,
    trustEmptySnapshot,
    isStandalone,
  });
}
