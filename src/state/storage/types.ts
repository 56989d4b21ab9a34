import type { CodedError } from '../../common/errors.ts';
import type { Zxid } from '../../common/zxid.ts';
import type { LogEntries } from '../../protocol/quorum/proposal-batch.ts';
import type { LogEntry } from '../../protocol/transactions.ts';
import type { StorageMetrics } from './counters.ts';
import type { Eventually } from './disk-work.ts';

/**
 * A directory of files. `NodeDisk` is a real directory, and `FaultDisk` simulates one that tears writes and loses data without a sync. All
 * methods block, so a serving member uses `PoolDisk` instead; see {@link AnyDisk}.
 *
 * Every method throws CodedError ZK_STORAGE_FAILED if the operation fails. The storage must then stop, because the contents of the disk
 * are unknown after a failed fsync.
 */
export interface Disk {
  /** The names of all files, in any order. */
  list(): readonly string[];
  exists(name: string): boolean;
  /** Reads at most `length` bytes from `offset` into a new array. */
  read(name: string, offset: number, length: number): Uint8Array;
  size(name: string): number;
  /** Less than the size for a sparse file, such as a log of Apache ZooKeeper. 0 if another process has removed it. */
  allocatedBytes?(name: string): number;
  /** Opens a file for writing. Creates it if it does not exist. */
  open(name: string): DiskFile;
  /** Renames a file atomically, and replaces `to`. Durable after {@link syncDirectory}. */
  rename(from: string, to: string): void;
  remove(name: string): void;
  /** Makes created, renamed and removed files durable. */
  syncDirectory(): void;
}

/** What reading the files of a {@link Disk} needs. */
export type ReadableDisk = Pick<Disk, 'list' | 'read' | 'size'>;

/**
 * The two directories of a server: `version-2` in dataDir, with snapshots and epochs, and `version-2` in dataLogDir, with the log. The same
 * object if both are the same directory.
 */
export interface StorageDisks {
  readonly snapshots: Disk;
  readonly logs: Disk;
}

/** A file that is open for writing. */
export interface DiskFile {
  /** Writes the parts next to each other, starting at `offset`. */
  write(offset: number, parts: readonly Uint8Array[]): void;
  /** Makes the written data and the size durable. */
  sync(): void;
  truncate(size: number): void;
  close(): void;
}

type MaybeAsync<Methods> = {
  [Name in keyof Methods]: NonNullable<Methods[Name]> extends (...args: infer Args) => infer Result
    ? (...args: Args) => Eventually<Result>
    : never;
};

/** A {@link Disk}, or one that returns promises. Use it in `DiskWork`. */
export interface AnyDisk extends MaybeAsync<Omit<Disk, 'open'>> {
  open(name: string): Eventually<AnyFile>;
}

export interface AnyFile extends MaybeAsync<DiskFile> {
  /** Has the effect of `write` and then `sync`, but is faster. */
  writeAndSync?(offset: number, parts: readonly Uint8Array[]): Promise<void>;
}

export type AnyReadableDisk = MaybeAsync<ReadableDisk>;
export type AnyDisks = Readonly<Record<keyof StorageDisks, AnyDisk>>;

/** Produces the body of a consistent snapshot in chunks. */
export interface SnapshotSource {
  /** The last transaction that the snapshot contains. */
  readonly zxid: Zxid;
  /** Returns the next chunk of the body, about `maxBytes` long, or undefined at the end. It may use the memory of `buffer`. */
  next(maxBytes: number, buffer?: Uint8Array): Uint8Array | undefined;
  /** The digest of the tree (ZooKeeper's digest version 2), if the server computes it. Call it after the last chunk. */
  digest(): bigint | undefined;
}

/** An operation to make durable. The operations of the ZAB core are the same, except that they have no snapshot source. */
export type StorageOperation =
  | { readonly type: 'append'; readonly entries: LogEntries }
  | { readonly type: 'acceptedEpoch'; readonly epoch: number }
  | { readonly type: 'currentEpoch'; readonly epoch: number }
  | { readonly type: 'installSnapshot'; readonly source: SnapshotSource }
  /** Removes the log entries after `zxid`, and the snapshots that contain one. */
  | { readonly type: 'truncate'; readonly zxid: Zxid };

/** The result of {@link Storage.recover}. */
export interface Recovery {
  readonly acceptedEpoch: number;
  readonly currentEpoch: number;
  /** True if there is neither a snapshot nor a log entry. */
  readonly isEmpty: boolean;
  /** The zxid of the last entry of snapshot and log; 0 if there is none. */
  readonly lastZxid: Zxid;
  /** The zxid of the snapshot that was loaded. */
  readonly snapshotZxid: Zxid | undefined;
  /** Messages about repairs, for example of a torn log or a corrupt snapshot. */
  readonly warnings: readonly string[];
}

/** Receives the state during {@link Storage.recover}: first the newest valid snapshot, if there is one, and then every entry after it. */
export interface RecoveryReceiver {
  /** Resets the state. Called first, and again after a corrupt snapshot. */
  begin(): void;
  /** Takes the next bytes of the snapshot body. Throws if they are invalid; the recovery then tries the previous snapshot. */
  snapshotChunk(bytes: Uint8Array): void;
  snapshotEnd(zxid: Zxid, digest: bigint | undefined): void;
  entry(entry: LogEntry): void;
}

/**
 * The durable state of one server. Operations complete in the order of their calls. After an error no operation completes, and the process
 * must stop; see {@link StorageEvents.onFailure}.
 */
export interface Storage {
  /**
   * Loads the state from the disk. It blocks until it is done. Call it before any other method, and again after a `truncate` is done, while
   * no operation is queued.
   * @throws CodedError ZK_LOG_CORRUPT, ZK_SNAPSHOT_CORRUPT, ZK_STORAGE_MISSING or ZK_EPOCH_CORRUPT if the server could lose acknowledged
   *   writes by starting.
   */
  recover(receiver: RecoveryReceiver): Recovery;
  /**
   * Queues operations. `done` is called when they and all earlier ones are durable. Operations that are queued during a sync share the next
   * one. Entries must follow each other without a gap, and the first entry of an epoch has counter 1.
   */
  persist(operations: readonly StorageOperation[], done: () => void): void;
  /**
   * Writes a snapshot and then purges old files, while appends go on. Only one snapshot at a time is allowed.
   * @param done Called with false if the snapshot was cancelled, also by a truncation or a leader's snapshot, or if the disk
   *   was full. No data is lost then, because the log contains everything.
   */
  saveSnapshot(source: SnapshotSource, done: (saved: boolean) => void): void;
  /** Aborts a snapshot that is being written. */
  cancelSnapshot(): void;
  /** Lets a snapshot fail whose latest chunk has taken a second. If it returns true, the caller may close the source at once. */
  abandonStalledSnapshot(): boolean;
  metrics(): StorageMetrics;
  /** Resolves when all queued operations are durable and the files are closed. */
  close(): Promise<void>;
}

/** Callbacks of a storage. */
export interface StorageEvents {
  /**
   * Returns a snapshot of an empty database, with zxid 0. The storage writes it before the first log entry of an empty disk. A log without
   * any snapshot would mean that the snapshots were lost, to Apache ZooKeeper as well (ZOOKEEPER-2325).
   */
  readonly initialState: () => SnapshotSource;
  /** Called once, when an operation failed. The process must stop without sending anything, because no write is durable from here on. */
  readonly onFailure: (error: CodedError) => void;
  /** Receives a warning for the server's log, for example about a slow sync or an aborted snapshot. */
  readonly onWarning: (message: string) => void;
}
