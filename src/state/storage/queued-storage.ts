import { CodedError, assert } from '../../common/errors.ts';
import { formatZxid } from '../../common/zxid.ts';
import { StorageCounters, type StorageMetrics } from './counters.ts';
import { resultOf, startWork, type DiskWork } from './disk-work.ts';
import { StorageEngine, type EngineOperation, type StorageSettings } from './engine.ts';
import type { Checksum } from './formats/adler32.ts';
import { savingName } from './formats/file-names.ts';
import { InitialSnapshot } from './initial-snapshot.ts';
import { recoverFromDisk, type RecoveryOptions } from './recovery.ts';
import { SnapshotWriter, type Compressor } from './snapshot-files.ts';
import type {
  AnyDisks,
  Recovery,
  RecoveryReceiver,
  SnapshotSource,
  Storage,
  StorageDisks,
  StorageEvents,
  StorageOperation,
} from './types.ts';

/** Requests share a sync until they reach this size. A disk that works off a backlog must show progress, or it counts as sick. */
const GROUP_BYTES = 1024 * 1024;

const SNAPSHOT_OBSOLETE = 'meanwhile the log was truncated, or a leader sent a snapshot';

/** With faster chunks, a snapshot is never given up: under a lasting load none would complete, and the log would fill the volume. */
const STALLED_MS = 1000;

const SNAPSHOT_STALLED = `it has not advanced for ${STALLED_MS} ms, and the server lacks the memory to keep it open; check the volume of dataDir`;

/** Options of a {@link QueuedStorage}. */
export interface QueuedStorageOptions extends StorageEvents, RecoveryOptions {
  readonly disks: StorageDisks;
  /** The same directories, for all work but the recovery. */
  readonly nonBlockingDisks?: AnyDisks;
  readonly settings: StorageSettings;
  readonly nowMs: () => number;
  /** Runs a task later. Requests that arrive meanwhile share a sync. */
  readonly schedule: (task: () => void) => void;
  /** A faster one than the default, which is pure JavaScript. */
  readonly checksum?: Checksum;
  /** For the `snapshotCompression` of the settings. */
  readonly createCompressor?: () => Compressor | undefined;
}

interface Request {
  readonly operations: readonly EngineOperation[];
  /** It cancels a snapshot that is being written, and waits for one that is being published. */
  readonly isExclusive?: boolean;
  readonly done?: () => void;
}

/** A snapshot that is being saved. */
interface Saving {
  readonly writer: SnapshotWriter;
  readonly startMs: number;
  readonly done: (saved: boolean) => void;
  /** When its latest chunk began. */
  chunkMs: number;
  /** Its transactions are being truncated or replaced, or its source is closed. So its file must never get its final name. */
  cancelReason: string | undefined;
}

/** The storage of real and simulated servers. It passes requests to the engine in groups, and saves snapshots beside them. */
export class QueuedStorage implements Storage {
  readonly #options: QueuedStorageOptions;
  readonly #disks: AnyDisks;
  readonly #counters = new StorageCounters();
  readonly #initialSnapshot: InitialSnapshot;
  readonly #ended = Promise.withResolvers<void>();
  #engine: StorageEngine | undefined;
  /** The requests that are not durable yet, oldest first. A group is scheduled or running while there are any. */
  readonly #queue: Request[] = [];
  #state: 'open' | 'closing' | 'failed' = 'open';
  #saving: Saving | undefined;
  /** Set while a snapshot is being published. It never resolves if that fails. */
  #published: Promise<void> | undefined;

  constructor(options: QueuedStorageOptions) {
    this.#options = options;
    this.#disks = options.nonBlockingDisks ?? options.disks;
    this.#initialSnapshot = new InitialSnapshot(options.initialState);
  }

  recover(receiver: RecoveryReceiver): Recovery {
    assert(this.#queue.length === 0, 'recovery while operations are queued');
    const { disks, settings, nowMs, onWarning, checksum } = this.#options;
    const recovery = recoverFromDisk(disks, receiver, this.#options);
    this.#initialSnapshot.onRecovery(recovery.snapshotZxid, recovery.isEmpty);
    const environment = { settings, counters: this.#counters, nowMs, warn: onWarning, checksum };
    this.#engine = new StorageEngine(this.#disks, recovery.lastZxid, environment);
    return recovery;
  }

  persist(operations: readonly StorageOperation[], done: () => void): void {
    const isExclusive = operations.some(({ type }) => type === 'truncate' || type === 'installSnapshot');
    this.#enqueue({ operations: this.#initialSnapshot.prependTo(operations), isExclusive, done });
  }

  saveSnapshot(source: SnapshotSource, done: (saved: boolean) => void): void {
    assert(this.#saving === undefined, 'one snapshot at a time');
    const { nowMs, createCompressor } = this.#options;
    const writer = new SnapshotWriter(this.#disks.snapshots, savingName(source.zxid), source, createCompressor?.());
    this.#saving = { writer, startMs: nowMs(), done, chunkMs: nowMs(), cancelReason: undefined };
    this.#enqueue({ operations: [{ type: 'roll' }] });
    this.#schedule(this.#saveChunk(this.#saving));
  }

  cancelSnapshot(): void {
    if (this.#saving !== undefined) this.#saving.cancelReason ??= SNAPSHOT_OBSOLETE;
  }

  abandonStalledSnapshot(): boolean {
    const saving = this.#saving;
    if (saving === undefined || this.#options.nowMs() - saving.chunkMs < STALLED_MS) return false;
    saving.cancelReason ??= SNAPSHOT_STALLED;
    return true;
  }

  metrics(): StorageMetrics {
    return this.#counters;
  }

  close(): Promise<void> {
    if (this.#engine === undefined) return Promise.resolve();
    this.#enqueue({ operations: [{ type: 'roll' }], isExclusive: true, done: this.#ended.resolve });
    if (this.#state === 'open') this.#state = 'closing';
    return this.#ended.promise;
  }

  #schedule(work: DiskWork): void {
    this.#options.schedule(() => {
      if (this.#state !== 'failed') startWork(work);
    });
  }

  #enqueue(request: Request): void {
    if (request.isExclusive === true) this.cancelSnapshot();
    if (this.#state === 'open' && this.#queue.push(request) === 1) this.#schedule(this.#runGroup());
  }

  *#runGroup(): DiskWork {
    const engine = this.#engine;
    assert(engine !== undefined, 'the storage was not recovered');
    const endBytes = engine.appendedBytes + GROUP_BYTES;
    const countMax = this.#queue.length;
    let count = 0;
    try {
      for (const { operations, isExclusive } of this.#queue) {
        if (isExclusive === true) yield* resultOf(this.#published);
        for (const operation of operations) yield* engine.execute(operation);
        if (++count === countMax || engine.appendedBytes >= endBytes) break;
      }
      yield* engine.commit();
    } catch (error) {
      return this.#fail(error);
    }
    if (this.#state === 'failed') return;
    const group = this.#queue.splice(0, count);
    if (this.#queue.length > 0) this.#schedule(this.#runGroup());
    for (const { done } of group) done?.();
  }

  #fail(error: unknown): void {
    const isFirst = this.#state !== 'failed';
    this.#state = 'failed';
    this.#ended.resolve();
    if (!(error instanceof CodedError)) throw error;
    if (isFirst) this.#options.onFailure(error);
  }

  *#saveChunk(saving: Saving): DiskWork {
    const { writer } = saving;
    saving.chunkMs = this.#options.nowMs();
    try {
      if (saving.cancelReason === undefined && (yield* writer.writeChunk()))
        return this.#schedule(this.#saveChunk(saving));
    } catch (error) {
      if (!isDiskError(error)) throw error;
      return yield* this.#abortSaving(saving, error.message);
    }
    if (saving.cancelReason !== undefined) return yield* this.#abortSaving(saving, saving.cancelReason);
    // A member can apply an entry before its own log has it, so the snapshot waits for the queue.
    this.#enqueue({ operations: [], done: () => this.#schedule(this.#publish(saving)) });
  }

  *#publish(saving: Saving): DiskWork {
    if (saving.cancelReason !== undefined) return yield* this.#abortSaving(saving, saving.cancelReason);
    assert(this.#engine !== undefined, 'the storage was not recovered');
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#published = promise;
    try {
      yield* this.#engine.publishSnapshot(saving.writer.zxid);
    } catch (error) {
      return this.#fail(error);
    }
    this.#counters.snapshotLastBytes = saving.writer.writtenBytes;
    this.#counters.snapshotMs.record(this.#options.nowMs() - saving.startMs);
    this.#published = this.#saving = undefined;
    resolve();
    saving.done(true);
  }

  *#abortSaving({ writer, done }: Saving, reason: string): DiskWork {
    if (reason !== SNAPSHOT_OBSOLETE) this.#counters.snapshotsFailed++;
    try {
      yield* writer.abort();
    } catch (error) {
      // The next start removes the file.
      if (!isDiskError(error)) throw error;
    }
    this.#options.onWarning(
      `snapshot ${formatZxid(writer.zxid)} was aborted: ${reason}; no data is lost, because the log contains everything`,
    );
    this.#saving = undefined;
    done(false);
  }
}

function isDiskError(error: unknown): error is CodedError {
  return error instanceof CodedError && (error.code === 'ZK_STORAGE_FAILED' || error.code === 'ZK_DISK_FULL');
}
