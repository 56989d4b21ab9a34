import type { StorageSettings } from '../engine.ts';

// The messages between the main thread and the log worker, except for the requests; see frames.ts.

/** The `workerData` of the log worker. */
export interface LogWorkerStart {
  readonly snapshotDirectory: string;
  readonly logDirectory: string;
  /** Memory of the ring buffer. */
  readonly ring: SharedArrayBuffer;
  /** Memory of the counters. */
  readonly counters: SharedArrayBuffer;
  readonly settings: StorageSettings;
}

/** A message from the log worker. After `failed`, the worker exits. */
export type LogWorkerMessage =
  | { readonly type: 'warning'; readonly message: string }
  | { readonly type: 'failed'; readonly code: string; readonly message: string };
