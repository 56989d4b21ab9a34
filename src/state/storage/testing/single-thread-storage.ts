import { CodedError, assert, unreachable } from '../../../common/errors.ts';
import type { Zxid } from '../../../common/zxid.ts';
import { StorageCounters, type StorageMetrics } from '../counters.ts';
import { StorageEngine, type StorageSettings } from '../engine.ts';
import { savingName } from '../formats/file-names.ts';
import { InitialSnapshot } from '../initial-snapshot.ts';
import { recoverFromDisk, type RecoveryOptions } from '../recovery.ts';
import { SNAPSHOT_OBSOLETE, SnapshotWriter, snapshotAbortedMessage } from '../snapshot-files.ts';
import type {
  Recovery,
  RecoveryReceiver,
  SnapshotSource,
  Storage,
  StorageDisks,
  StorageEvents,
  StorageOperation,
} from '../types.ts';

const CHUNK_BYTES = 64 * 1024;

/** Options of a {@link SingleThreadStorage}. */
export interface SingleThreadStorageOptions extends StorageEvents, RecoveryOptions {
  readonly disks: StorageDisks;
  readonly settings: StorageSettings;
  readonly nowMs: () => number;
  /** Runs a task later. The delay stands for the duration of a sync: requests that arrive meanwhile share the task. */
  readonly schedule: (task: () => void) => void;
}

type Request =
  | { readonly type: 'persist'; readonly operations: readonly StorageOperation[]; readonly done: () => void }
  | { readonly type: 'roll' }
  | { readonly type: 'publish'; readonly zxid: Zxid; readonly done: (saved: boolean) => void };

/**
 * A storage without a worker thread, on any {@link Disk}, for tests and the simulator. It uses the same engine as the log worker of a real
 * server, and executes operations in the same order.
 */
export class SingleThreadStorage implements Storage {
  readonly #options: SingleThreadStorageOptions;
  readonly #counters = new StorageCounters();
  readonly #initialSnapshot: InitialSnapshot;
  #engine: StorageEngine | undefined;
  #queue: Request[] = [];
  #scheduled = false;
  #failed = false;
  #saving: { cancelled: boolean } | undefined;
  #onIdle: (() => void) | undefined;

  constructor(options: SingleThreadStorageOptions) {
    this.#options = options;
    this.#initialSnapshot = new InitialSnapshot(options.initialState);
  }

  recover(receiver: RecoveryReceiver): Recovery {
    assert(this.#queue.length === 0, 'recovery while operations are queued');
    const { disks, settings, nowMs, onWarning } = this.#options;
    const recovery = recoverFromDisk(disks, receiver, this.#options);
    this.#initialSnapshot.onRecovery(recovery.snapshotZxid, recovery.isEmpty);
    const environment = { settings, counters: this.#counters, nowMs, warn: onWarning };
    this.#engine = new StorageEngine(disks, recovery.lastZxid, environment);
    return recovery;
  }

  persist(operations: readonly StorageOperation[], done: () => void): void {
    if (operations.some(({ type }) => type === 'truncate' || type === 'installSnapshot')) this.#cancelSaving();
    this.#enqueue({ type: 'persist', operations: this.#initialSnapshot.prependTo(operations), done });
  }

  saveSnapshot(source: SnapshotSource, done: (saved: boolean) => void): void {
    assert(this.#saving === undefined, 'one snapshot at a time');
    const saving = { cancelled: false };
    this.#saving = saving;
    const startMs = this.#options.nowMs();
    const finish = (saved: boolean): void => {
      this.#saving = undefined;
      if (saved) this.#counters.recordDuration('snapshot', this.#options.nowMs() - startMs);
      else this.#counters.add('snapshotsAborted', 1);
      done(saved);
    };
    this.#enqueue({ type: 'roll' });
    let writer: SnapshotWriter | undefined;
    const abort = (reason: string): void => {
      this.#options.onWarning(snapshotAbortedMessage(source.zxid, reason));
      finish(false);
    };
    const writeNextChunk = (): void => {
      if (this.#failed) return;
      try {
        writer ??= new SnapshotWriter(this.#options.disks.snapshots, savingName(source.zxid), source.zxid);
        const chunk = saving.cancelled ? undefined : source.next(CHUNK_BYTES);
        if (chunk !== undefined) {
          writer.push(chunk);
          this.#options.schedule(writeNextChunk);
        } else if (saving.cancelled) {
          writer.abort();
          abort(SNAPSHOT_OBSOLETE);
        } else {
          this.#counters.set('snapshotLastBytes', writer.finish(source.digest()));
          this.#enqueue({ type: 'publish', zxid: source.zxid, done: finish });
        }
      } catch (error) {
        if (!(error instanceof CodedError) || error.code !== 'ZK_STORAGE_FAILED') throw error;
        abort(error.message);
      }
    };
    this.#options.schedule(writeNextChunk);
  }

  metrics(): StorageMetrics {
    return this.#counters.read();
  }

  close(): Promise<void> {
    this.#cancelSaving();
    return new Promise((resolve) => {
      const end = (): void => {
        this.#engine?.close();
        resolve();
      };
      if (this.#queue.length === 0 || this.#failed) end();
      else this.#onIdle = end;
    });
  }

  #cancelSaving(): void {
    if (this.#saving !== undefined) this.#saving.cancelled = true;
  }

  #enqueue(request: Request): void {
    this.#queue.push(request);
    if (this.#scheduled) return;
    this.#scheduled = true;
    this.#options.schedule(() => this.#runQueue());
  }

  #runQueue(): void {
    this.#scheduled = false;
    const engine = this.#engine;
    if (this.#failed) return;
    assert(engine !== undefined, 'the storage was not recovered');
    const requests = this.#queue;
    this.#queue = [];
    try {
      for (const request of requests) execute(engine, request);
      engine.commit();
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      this.#failed = true;
      this.#options.onFailure(error);
      return;
    }
    for (const request of requests) if (request.type !== 'roll') request.done(true);
    if (this.#queue.length === 0) this.#onIdle?.();
  }
}

function execute(engine: StorageEngine, request: Request): void {
  if (request.type === 'roll') engine.roll();
  else if (request.type === 'publish') engine.publishSnapshot(request.zxid);
  else for (const operation of request.operations) executeOperation(engine, operation);
}

function executeOperation(engine: StorageEngine, operation: StorageOperation): void {
  switch (operation.type) {
    case 'append':
      for (const entry of operation.entries) engine.append(entry);
      break;
    case 'acceptedEpoch':
    case 'currentEpoch':
      engine.writeEpoch(operation.type, operation.epoch);
      break;
    case 'truncate':
      engine.truncate(operation.zxid);
      break;
    case 'installSnapshot': {
      const { source } = operation;
      engine.beginInstall(source.zxid);
      for (let chunk = source.next(CHUNK_BYTES); chunk !== undefined; chunk = source.next(CHUNK_BYTES)) {
        engine.installChunk(chunk);
      }
      engine.endInstall(source.digest());
      break;
    }
    default:
      unreachable(operation, 'storage operation');
  }
}
