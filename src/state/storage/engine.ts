import { unreachable } from '../../common/errors.ts';
import type { Zxid } from '../../common/zxid.ts';
import type { StorageCounters } from './counters.ts';
import { resultOf, type DiskWork } from './disk-work.ts';
import { writeEpoch } from './epoch-files.ts';
import type { Checksum } from './formats/adler32.ts';
import {
  installingName,
  savingName,
  snapshotFiles,
  snapshotName,
  type SnapshotCompression,
  type SnapshotFileName,
} from './formats/file-names.ts';
import { finishInstall } from './recovery.ts';
import { truncateTargetMissingError } from './recovery-errors.ts';
import { applyRetention, PREALLOCATION_BYTES_MAX, UNLIMITED_VOLUMES, type Retention } from './retention.ts';
import { SnapshotWriter, isValidSnapshot } from './snapshot-files.ts';
import { TransactionLog, dropEntriesBeyond, logContains } from './transaction-log.ts';
import type { AnyDisks, SnapshotSource, StorageOperation } from './types.ts';

/** The storage settings of zoo.cfg. */
export interface StorageSettings extends Retention {
  /** Whether to sync the log (`forceSync`). Without syncs, a crash of the machine loses acknowledged writes. */
  readonly forceSync: boolean;
  /** The log file grows by this many bytes at a time (`preAllocSize`, in KiB there), so that small syncs change no metadata. */
  readonly preallocateBytes: number;
  /** How snapshots of this server are compressed (`snapshot.compression.method`). A leader's snapshot is stored as it arrives. */
  readonly snapshotCompression: SnapshotCompression;
  /** The storage warns about a sync of the log that takes longer (`fsync.warningthresholdms`). */
  readonly slowSyncMs: number;
}

/** The settings without a zoo.cfg. */
export const DEFAULT_SETTINGS: StorageSettings = {
  forceSync: true,
  preallocateBytes: PREALLOCATION_BYTES_MAX,
  snapshotsRetained: 3,
  purge: true,
  volumeBytes: UNLIMITED_VOLUMES,
  snapshotCompression: 'plain',
  slowSyncMs: 1000,
};

/** What a {@link StorageEngine} needs besides the disks. */
export interface EngineEnvironment {
  readonly settings: StorageSettings;
  readonly counters: StorageCounters;
  readonly nowMs: () => number;
  readonly warn: (message: string) => void;
  readonly checksum: Checksum | undefined;
}

export type EngineOperation =
  | StorageOperation
  /** Ends the log file. When a snapshot begins, that lets a later purge remove the whole file. */
  | { readonly type: 'roll' };

/**
 * Executes one operation at a time, on files that {@link recoverFromDisk} has repaired. After an error the state of the disk is unknown, so
 * the engine must not be used again.
 */
export class StorageEngine {
  readonly #disks: AnyDisks;
  readonly #environment: EngineEnvironment;
  readonly #log: TransactionLog;
  #hasWarnedOfRetention = false;

  constructor(disks: AnyDisks, lastZxid: Zxid, environment: EngineEnvironment) {
    const { settings, counters, nowMs, warn, checksum } = environment;
    this.#disks = disks;
    this.#environment = environment;
    const onSync = (durationMs: number): void => {
      if (durationMs <= settings.slowSyncMs) return;
      counters.slowSyncs++;
      warn(
        `syncing the log took ${Math.round(durationMs)} ms, and every write waits for it; is the disk busy or throttled?`,
      );
    };
    this.#log = new TransactionLog(disks.logs, lastZxid, { ...settings, onSync, nowMs, checksum }, counters);
  }

  get appendedBytes(): number {
    return this.#log.appendedBytes;
  }

  /** An append is durable after the next {@link commit}. Any other operation is durable at its end, together with all earlier ones. */
  execute(operation: EngineOperation): DiskWork {
    switch (operation.type) {
      case 'append':
        return this.#log.append(operation.entries);
      case 'acceptedEpoch':
      case 'currentEpoch':
        return this.#afterCommit(writeEpoch(this.#disks.snapshots, operation.type, operation.epoch));
      case 'roll':
        return this.#log.roll();
      case 'truncate':
        return this.#truncate(operation.zxid);
      case 'installSnapshot':
        return this.#afterCommit(this.#install(operation.source));
      default:
        return unreachable(operation, 'storage operation');
    }
  }

  commit(): DiskWork {
    return this.#log.commit();
  }

  /**
   * Gives a complete snapshot that was written as {@link savingName} its final name, and purges old files. Its entries must be durable.
   * Removing a large file can take seconds, so this may run beside any operation but `truncate` and `installSnapshot`.
   */
  *publishSnapshot(zxid: Zxid): DiskWork {
    const { snapshots } = this.#disks;
    yield snapshots.rename(savingName(zxid), snapshotName(zxid, this.#environment.settings.snapshotCompression));
    yield snapshots.syncDirectory();
    yield* this.#purge();
  }

  *#afterCommit(work: DiskWork): DiskWork {
    yield* this.#log.commit();
    yield* work;
  }

  /** @throws CodedError ZK_STORAGE_MISSING if the remaining snapshots and log do not contain `zxid`. Nothing is removed then. */
  *#truncate(zxid: Zxid): DiskWork {
    yield* this.#log.roll();
    if (zxid >= this.#log.lastZxid) return;
    const { snapshots, logs } = this.#disks;
    const all = snapshotFiles(yield* resultOf(snapshots.list()));
    const base = yield* this.#firstValid(all.filter((file) => file.zxid <= zxid));
    if (base === undefined || (base.zxid !== zxid && !(yield* logContains(logs, zxid)))) {
      throw truncateTargetMissingError(zxid);
    }
    for (const file of all) if (file.zxid > zxid) yield snapshots.remove(file.name);
    yield snapshots.syncDirectory();
    yield* dropEntriesBeyond(logs, zxid, 'throw');
    this.#log.continueAfter(zxid);
  }

  /** Compressed snapshots are not checked here: that would need `Gunzip`. */
  *#firstValid(files: readonly SnapshotFileName[]): DiskWork<SnapshotFileName | undefined> {
    for (const file of files) {
      if (file.compression !== 'plain' || (yield* isValidSnapshot(this.#disks.snapshots, file))) return file;
    }
    return undefined;
  }

  /** Writes a leader's snapshot, and replaces everything else by it. */
  *#install(source: SnapshotSource): DiskWork {
    const { zxid } = source;
    const name = installingName(zxid);
    yield* new SnapshotWriter(this.#disks.snapshots, name, source).writeAll();
    yield* this.#log.roll();
    yield* finishInstall(this.#disks, { name, zxid });
    this.#log.continueAfter(zxid);
    yield* this.#purge();
  }

  *#purge(): DiskWork {
    const warning = yield* applyRetention(this.#disks, this.#environment.settings);
    if (warning === undefined || this.#hasWarnedOfRetention) return;
    this.#hasWarnedOfRetention = true;
    this.#environment.warn(warning);
  }
}
