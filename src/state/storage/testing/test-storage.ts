import type { Zxid } from '../../../common/zxid.ts';
import type { LogEntry } from '../../../protocol/transactions.ts';
import { CodedError } from '../../../common/errors.ts';
import { DEFAULT_SETTINGS, type StorageSettings } from '../engine.ts';
import { NO_GUNZIP } from '../snapshot-files.ts';
import { QueuedStorage, type QueuedStorageOptions } from '../queued-storage.ts';
import type { Recovery, RecoveryReceiver, SnapshotSource, StorageDisks } from '../types.ts';

// The state of the server in these tests is its history: the list of the zxids that were applied.

/** A log entry: a TxnHeader with this zxid, and `size` bytes that depend on the zxid. */
export function entry(zxid: Zxid, size = 20): LogEntry {
  const bytes = new Uint8Array(32 + size).fill((zxid % 251) + 1);
  const view = new DataView(bytes.buffer);
  view.setUint32(12, Math.floor(zxid / 2 ** 32));
  view.setUint32(16, zxid % 2 ** 32);
  return { zxid, bytes };
}

/** A snapshot of a history. Its body is a JSON array, in chunks of 40 bytes. */
export function snapshotOf(history: readonly Zxid[], zxid: Zxid = history.at(-1) ?? 0): SnapshotSource {
  const body = new TextEncoder().encode(JSON.stringify(history));
  let at = 0;
  return {
    zxid,
    next: (maxBytes) => {
      if (at >= body.length) return undefined;
      const chunk = body.subarray(at, at + Math.min(maxBytes, 40));
      at += chunk.length;
      return chunk;
    },
    digest: () => BigInt(history.length),
  };
}

/** Collects the state that a recovery loads. */
export class HistoryReceiver implements RecoveryReceiver {
  history: Zxid[] = [];
  snapshotZxid: Zxid | undefined;
  digest: bigint | undefined;
  entries: LogEntry[] = [];
  #body = '';

  begin(): void {
    this.history = [];
    this.entries = [];
    this.snapshotZxid = undefined;
    this.#body = '';
  }

  snapshotChunk(bytes: Uint8Array): void {
    this.#body += new TextDecoder().decode(bytes);
  }

  snapshotEnd(zxid: Zxid, digest: bigint | undefined): void {
    this.history = parseHistory(this.#body);
    this.snapshotZxid = zxid;
    this.digest = digest;
  }

  entry(found: LogEntry): void {
    this.history.push(found.zxid);
    this.entries.push(found);
  }
}

export const TEST_SETTINGS: StorageSettings = { ...DEFAULT_SETTINGS, preallocateBytes: 2048 };

/** A storage that runs its tasks when the test calls {@link step} or {@link settle}. */
export class TestStorage {
  readonly storage: QueuedStorage;
  readonly warnings: string[] = [];
  failure: Error | undefined;
  readonly #tasks: (() => void)[] = [];

  constructor(
    disks: StorageDisks,
    settings: Partial<StorageSettings> = {},
    options: Partial<
      Pick<QueuedStorageOptions, 'trustEmptySnapshot' | 'isStandalone' | 'initialState' | 'nonBlockingDisks' | 'nowMs'>
    > = {},
  ) {
    this.storage = new QueuedStorage({
      disks,
      settings: { ...TEST_SETTINGS, ...settings },
      nowMs: () => 0,
      schedule: (task) => this.#tasks.push(task),
      gunzip: NO_GUNZIP,
      trustEmptySnapshot: false,
      isStandalone: false,
      initialState: () => snapshotOf([]),
      ...options,
      onFailure: (error) => (this.failure = error),
      onWarning: (message) => this.warnings.push(message),
    });
  }

  /** Runs the next task. Returns false if there is none. */
  step(): boolean {
    const task = this.#tasks.shift();
    task?.();
    return task !== undefined;
  }

  /** Runs all tasks, and those that they schedule. */
  settle(): void {
    while (this.step());
  }

  /** Recovers, and returns the result together with the loaded state. */
  recover(): Recovery & { readonly receiver: HistoryReceiver } {
    const receiver = new HistoryReceiver();
    return { ...this.storage.recover(receiver), receiver };
  }
}

function parseHistory(body: string): Zxid[] {
  try {
    return JSON.parse(body) as Zxid[];
  } catch (cause) {
    throw new CodedError('ZK_SNAPSHOT_CORRUPT', `the body is not a history: ${body}`, { cause });
  }
}
