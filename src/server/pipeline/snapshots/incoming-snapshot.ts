import { CodedError } from '../../../common/errors.ts';
import type { Zxid } from '../../../common/zxid.ts';
import type { Database, SnapshotLoader } from '../../../state/database/types.ts';

/**
 * Result of receiving a part of a snapshot: more parts follow, the snapshot is complete and loaded, no snapshot was
 * expected, or (the error) the snapshot is corrupt.
 */
export type SnapshotProgress = 'partial' | 'complete' | 'unexpected' | CodedError;

/** Receives the snapshot that the leader sends after a SNAP packet. The database is empty meanwhile: two trees may not fit into the memory. */
export class IncomingSnapshot {
  readonly #database: Database;
  #current: { readonly loader: SnapshotLoader; readonly zxid: Zxid } | undefined;

  constructor(database: Database) {
    this.#database = database;
  }

  begin(zxid: Zxid): void {
    this.#database.clear();
    this.#current = { loader: this.#database.loader(), zxid };
  }

  /** Discards the snapshot because the connection to the leader has ended. */
  abort(): void {
    this.#current = undefined;
  }

  receive(bytes: Uint8Array, end: boolean): SnapshotProgress {
    const current = this.#current;
    // This part was still in transit when the connection to the leader was closed.
    if (current === undefined) return 'unexpected';
    try {
      current.loader.push(bytes);
      if (!end) return 'partial';
      this.#current = undefined;
      current.loader.finish(current.zxid, undefined);
      return 'complete';
    } catch (error) {
      if (!(error instanceof CodedError) || error.code !== 'ZK_SNAPSHOT_CORRUPT') throw error;
      this.#current = undefined;
      return error;
    }
  }
}
