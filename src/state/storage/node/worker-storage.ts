import { Worker } from 'node:worker_threads';
import { ERROR_CODES, type ErrorCode } from '../../../common/error-codes.ts';
import { CodedError, assert } from '../../../common/errors.ts';
import { COUNTERS_BYTES, StorageCounters, type StorageMetrics } from '../counters.ts';
import type { StorageSettings } from '../engine.ts';
import { InitialSnapshot } from '../initial-snapshot.ts';
import { recoverFromDisk } from '../recovery.ts';
import { snapshotAbortedMessage } from '../snapshot-files.ts';
import type { Recovery, RecoveryReceiver, SnapshotSource, Storage, StorageEvents, StorageOperation } from '../types.ts';
import { FrameSender } from './frame-sender.ts';
import { FrameType, frame, framesOf, type Frame } from './frames.ts';
import { gunzip } from './gunzip.ts';
import { NodeDisk } from './node-disk.ts';
import { RingWriter, createRing } from './ring-buffer.ts';
import { SnapshotSaver } from './snapshot-saver.ts';
import type { LogWorkerMessage, LogWorkerStart } from './worker-messages.ts';

/** Enough for a thousand writes of 1 KiB. If the ring is full, further requests wait in the main thread. */
const RING_BYTES = 1024 * 1024;

const RESOLVED = Promise.resolve();

/** Options of a {@link WorkerStorage}. */
export interface WorkerStorageOptions extends StorageEvents {
  readonly snapshotDirectory: string;
  readonly logDirectory: string;
  readonly settings: StorageSettings;
  readonly trustEmptySnapshot: boolean;
  readonly isStandalone: boolean;
}

/**
 * The storage of a real server. A worker thread writes the files, so that a sync never blocks the event loop. The recovery runs in the main
 * thread while the worker starts.
 */
export class WorkerStorage implements Storage {
  readonly #options: WorkerStorageOptions;
  readonly #initialSnapshot: InitialSnapshot;
  readonly #countersMemory = new SharedArrayBuffer(COUNTERS_BYTES);
  readonly #counters = new StorageCounters(new Float64Array(this.#countersMemory));
  readonly #ring: RingWriter;
  readonly #sender: FrameSender;
  readonly #worker: Worker;
  readonly #workerExited: Promise<void>;
  /** One callback for each request that the worker has not completed, oldest first. */
  readonly #callbacks: (() => void)[] = [];
  /** How many requests were completed, modulo 2^32. */
  #completed = 0;
  #state: 'open' | 'closing' | 'failed' = 'open';
  #snapshotSaver: SnapshotSaver | undefined;
  readonly #flush = (): void => this.#sender.flush();

  constructor(options: WorkerStorageOptions) {
    this.#options = options;
    this.#initialSnapshot = new InitialSnapshot(options.initialState);
    const ring = createRing(RING_BYTES);
    this.#ring = new RingWriter(ring);
    this.#sender = new FrameSender(this.#ring);
    const { snapshotDirectory, logDirectory, settings } = options;
    this.#worker = startWorker('log-worker', {
      snapshotDirectory,
      logDirectory,
      ring,
      counters: this.#countersMemory,
      settings,
    });
    this.#worker.on('message', (message: LogWorkerMessage) => this.#onMessage(message));
    this.#worker.on('error', (error) => this.#fail('ZK_STORAGE_FAILED', `the log worker failed: ${String(error)}`));
    this.#workerExited = new Promise((resolve) => {
      this.#worker.once('exit', () => {
        if (this.#state === 'open') this.#fail('ZK_STORAGE_FAILED', 'the log worker exited unexpectedly');
        resolve();
      });
    });
    this.#ring.onSignal(() => this.#onSignal());
  }

  recover(receiver: RecoveryReceiver): Recovery {
    assert(this.#callbacks.length === 0, 'recovery while operations are queued');
    const { snapshotDirectory, logDirectory } = this.#options;
    try {
      const snapshots = NodeDisk.create(snapshotDirectory);
      const logs = logDirectory === snapshotDirectory ? snapshots : NodeDisk.create(logDirectory);
      const recovery = recoverFromDisk({ snapshots, logs }, receiver, { ...this.#options, gunzip });
      this.#initialSnapshot.onRecovery(recovery.snapshotZxid, recovery.isEmpty);
      this.#send([frame(FrameType.open, recovery.lastZxid)]);
      return recovery;
    } catch (error) {
      // A running worker would keep the process alive.
      this.#state = 'failed';
      void this.#worker.terminate();
      throw error;
    }
  }

  persist(operations: readonly StorageOperation[], done: () => void): void {
    if (operations.some(({ type }) => type === 'truncate' || type === 'installSnapshot')) this.#snapshotSaver?.cancel();
    this.#request(framesOf(this.#initialSnapshot.prependTo(operations)), done);
  }

  saveSnapshot(source: SnapshotSource, done: (saved: boolean) => void): void {
    assert(this.#snapshotSaver === undefined, 'one snapshot at a time');
    const startMs = performance.now();
    const finish = (saved: boolean): void => {
      this.#snapshotSaver = undefined;
      if (saved) this.#counters.recordDuration('snapshot', performance.now() - startMs);
      else this.#counters.add('snapshotsAborted', 1);
      done(saved);
    };
    this.#send([frame(FrameType.roll)]);
    const { snapshotDirectory, settings } = this.#options;
    this.#snapshotSaver = new SnapshotSaver(snapshotDirectory, settings.snapshotCompression, source, {
      onWritten: (bytes) => {
        this.#counters.set('snapshotLastBytes', bytes);
        this.#request([frame(FrameType.publish, source.zxid), frame(FrameType.end)], () => finish(true));
      },
      onAborted: (reason) => {
        this.#options.onWarning(snapshotAbortedMessage(source.zxid, reason));
        finish(false);
      },
    });
  }

  metrics(): StorageMetrics {
    return this.#counters.read();
  }

  async close(): Promise<void> {
    if (this.#state === 'open') {
      this.#snapshotSaver?.cancel();
      this.#send([frame(FrameType.close)]);
      this.#state = 'closing';
    }
    await this.#workerExited;
    this.#onSignal();
    this.#ring.wake();
  }

  /** Sends frames that end with an `end` frame. `done` is called when the worker has completed them. */
  #request(frames: Iterable<Frame>, done: () => void): void {
    this.#callbacks.push(done);
    this.#send(frames);
  }

  #send(frames: Iterable<Frame>): void {
    if (this.#state !== 'open') return;
    this.#sender.add(frames);
    // After the caller's turn has sent its packets. The worker often wakes on the same core, and would delay them.
    void RESOLVED.then(this.#flush);
  }

  /** Handles a signal of the worker: it has completed requests or freed space. Returns false if no other signal matters. */
  #onSignal(): boolean {
    const completed = this.#ring.completed();
    while (this.#completed !== completed) {
      this.#completed = (this.#completed + 1) >>> 0;
      this.#callbacks.shift()?.();
    }
    if (this.#state === 'failed') return false;
    this.#sender.flush();
    return this.#state === 'open' || this.#callbacks.length > 0;
  }

  #onMessage(message: LogWorkerMessage): void {
    if (message.type === 'warning') this.#options.onWarning(message.message);
    else this.#fail(isErrorCode(message.code) ? message.code : 'ZK_STORAGE_FAILED', message.message);
  }

  #fail(code: ErrorCode, message: string): void {
    if (this.#state === 'failed') return;
    this.#state = 'failed';
    this.#options.onFailure(new CodedError(code, message));
  }
}

function isErrorCode(code: string): code is ErrorCode {
  return Object.hasOwn(ERROR_CODES, code);
}

function startWorker(name: 'log-worker', start: LogWorkerStart): Worker {
  // During development, this file and the worker are TypeScript. The build puts both bundles into one folder.
  const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'mjs';
  return new Worker(new URL(`./${name}.${extension}`, import.meta.url), { workerData: start, name });
}
