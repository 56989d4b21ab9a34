import { join } from 'node:path';
import { DEFAULT_SETTINGS, type StorageSettings } from '../engine.ts';
import { QueuedStorage } from '../queued-storage.ts';
import type { Storage, StorageEvents } from '../types.ts';
import { createCompressor } from './compression.ts';
import { gunzip } from './gunzip.ts';
import { fastAdler32At } from './native-adler32.ts';
import { NodeDisk } from './node-disk.ts';
import { PoolDisk } from './pool-disk.ts';

// The global is a getter, which costs more than the clock.
const { performance } = globalThis;

const RESOLVED = Promise.resolve();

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
  /** Called for about each MiB that {@link Storage.recover} reads. */
  readonly beforeBlockingRead?: (() => void) | undefined;
}

/** Creates the storage of a server, and its directories if they are missing. Call {@link Storage.recover} next. */
export function openStorage(options: OpenStorageOptions): Storage {
  const {
    dataDir,
    dataLogDir = dataDir,
    settings,
    trustEmptySnapshot = false,
    isStandalone = false,
    beforeBlockingRead,
    ...events
  } = options;
  const merged = { ...DEFAULT_SETTINGS, ...settings };
  if (!merged.forceSync) {
    events.onWarning('forceSync=no: the log is not synced, so a crash of the machine loses acknowledged writes');
  }
  const [snapshotDirectory, logDirectory] = [join(dataDir, 'version-2'), join(dataLogDir, 'version-2')];
  const snapshots = NodeDisk.create(snapshotDirectory, beforeBlockingRead);
  const logs = logDirectory === snapshotDirectory ? snapshots : NodeDisk.create(logDirectory, beforeBlockingRead);
  return new QueuedStorage({
    ...events,
    disks: { snapshots, logs },
    nonBlockingDisks: { snapshots: new PoolDisk(snapshotDirectory), logs: new PoolDisk(logDirectory) },
    nowMs: () => performance.now(),
    // After the caller's turn has sent its packets. A thread of the pool often wakes on the same core, and would delay them.
    schedule: (task) => void RESOLVED.then(task),
    checksum: fastAdler32At,
    createCompressor: () => createCompressor(merged.snapshotCompression),
    gunzip,
    settings: merged,
    trustEmptySnapshot,
    isStandalone,
  });
}
