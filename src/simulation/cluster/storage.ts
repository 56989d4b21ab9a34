import { CodedError } from '../../common/errors.ts';
import type { SeededRandom } from '../../common/testing/seeded-random.ts';
import type { StateSnapshot } from '../../server/pipeline/types.ts';
import { createDatabase } from '../../state/database/database.ts';
import { runBlocking } from '../../state/storage/disk-work.ts';
import { DEFAULT_SETTINGS } from '../../state/storage/engine.ts';
import { snapshotName } from '../../state/storage/formats/file-names.ts';
import { NO_GUNZIP, SnapshotWriter } from '../../state/storage/snapshot-files.ts';
import { FaultDisk, SimulatedCrash } from '../../state/storage/testing/fault-disk.ts';
import { QueuedStorage } from '../../state/storage/queued-storage.ts';
import type { Recovery, RecoveryReceiver, SnapshotSource, StorageOperation } from '../../state/storage/types.ts';
import type { Scheduler } from './scheduler.ts';

/** The disk of a machine. It keeps its files when the server process ends. */
export class SimulatedDisk {
  readonly files = new FaultDisk();
  private readonly random: SeededRandom;

  constructor(random: SeededRandom) {
    this.random = random;
  }

  /** Writes a snapshot file, as restoring a backup does before the first start of a server. */
  restore(state: SnapshotSource): void {
    runBlocking(new SnapshotWriter(this.files, snapshotName(state.zxid), state).writeAll());
    this.files.syncDirectory();
  }

  /** Any part of the writes since the last sync may be lost. */
  losePower(): void {
    this.files.crash(this.random);
  }

  /** The machine loses power at the nth disk operation from now. */
  crashAfter(operations: number): void {
    const failing = this.files.operations + operations;
    this.files.plan = (number) => (number >= failing ? 'crash' : 'go');
  }

  /** Every write fails from now on: the disk is broken. */
  failAll(): void {
    this.files.plan = () => 'fail';
  }

  /** Only the nth write from now fails: a transient I/O error. */
  failOnce(operations: number): void {
    const failing = this.files.operations + operations;
    this.files.plan = (number) => (number === failing ? 'fail' : 'go');
  }

  /** No file can be created: the disk is full. A failed snapshot is not fatal to the server, a failed log file is. */
  failCreates(): void {
    this.files.plan = (_number, what) => (what.startsWith('create ') ? 'fail' : 'go');
  }

  repair(): void {
    this.files.plan = () => 'go';
  }
}

/** The real storage engine on a simulated disk, for one server process. */
export class SimulatedStorage {
  /** The longest time that a batch of queued operations takes. */
  latencyMs: number;
  /** Calls of {@link persist} that are not reported as durable yet. */
  pendingWrites = 0;
  /** Called with a CodedError when the disk fails, and with a SimulatedCrash when the machine loses power. */
  onFailure: (reason: unknown) => void = () => {};
  private readonly disk: SimulatedDisk;
  private readonly scheduler: Scheduler;
  private readonly random: SeededRandom;
  private readonly storage: QueuedStorage;
  /** The callbacks of durable operations, in order. */
  private readonly unreported: (() => void)[] = [];
  private isAbandoned = false;
  private savedSource: StateSnapshot | undefined;
  /** The operations that wait while the disk is stalled; undefined while it is not. */
  private stalledTasks: (() => void)[] | undefined;

  constructor(disk: SimulatedDisk, scheduler: Scheduler, random: SeededRandom, latencyMs: number) {
    this.disk = disk;
    this.scheduler = scheduler;
    this.random = random;
    this.latencyMs = latencyMs;
    this.storage = new QueuedStorage({
      disks: { snapshots: disk.files, logs: disk.files },
      settings: { ...DEFAULT_SETTINGS, preallocateBytes: 2_048, snapshotsRetained: 2 },
      nowMs: () => scheduler.nowMs,
      schedule: (task) => this.schedule(task),
      initialState: () => createDatabase({ watchSink: () => {} }).snapshot(),
      onFailure: (error) => this.fail(error),
      onWarning: () => {},
      trustEmptySnapshot: false,
      isStandalone: false,
      gunzip: NO_GUNZIP,
    });
  }

  get files(): FaultDisk {
    return this.disk.files;
  }

  recover(receiver: RecoveryReceiver): Recovery {
    return this.storage.recover(receiver);
  }

  persist(operations: readonly StorageOperation[], done: () => void): void {
    this.pendingWrites++;
    this.storage.persist(operations, () => {
      this.unreported.push(() => {
        this.pendingWrites--;
        done();
      });
      // Entries that arrive meanwhile are not durable at the report, like those that arrive during a real sync.
      this.schedule(() => this.unreported.shift()?.());
    });
  }

  saveSnapshot(source: StateSnapshot, done: () => void): void {
    this.savedSource = source;
    this.storage.saveSnapshot(source, done);
  }

  cancelSnapshot(): void {
    this.storage.cancelSnapshot();
  }

  /** Drops all queued operations: the server process has ended. */
  abandon(): void {
    this.isAbandoned = true;
  }

  /** Operations wait without an error until {@link resume}. */
  stall(): void {
    this.stalledTasks ??= [];
  }

  /** Half of the stalls have left the server short of memory. */
  resume(): void {
    if (this.random.next() < 0.5 && this.storage.abandonStalledSnapshot()) this.savedSource?.close();
    const tasks = this.stalledTasks ?? [];
    this.stalledTasks = undefined;
    for (const task of tasks) this.runTask(task);
  }

  private schedule(task: () => void): void {
    this.scheduler.after(this.random.next() * this.latencyMs, () => this.runTask(task));
  }

  private runTask(task: () => void): void {
    if (this.isAbandoned) return;
    if (this.stalledTasks !== undefined) {
      this.stalledTasks.push(task);
      return;
    }
    try {
      task();
    } catch (error) {
      this.fail(error);
    }
  }

  private fail(reason: unknown): void {
    if (this.isAbandoned) return;
    this.isAbandoned = true;
    if (reason instanceof SimulatedCrash) this.disk.losePower();
    this.onFailure(reason);
  }
}

/** Whether a server ended because of an injected disk failure or power loss. Any other reason is a bug of the code under test. */
export function isInjectedFault(reason: unknown): boolean {
  return reason instanceof SimulatedCrash || (reason instanceof CodedError && reason.code === 'ZK_STORAGE_FAILED');
}
