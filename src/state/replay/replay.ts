import type { Zxid } from '../../common/zxid.ts';
import { createDatabase } from '../database/database.ts';
import type { Database, SnapshotLoader } from '../database/types.ts';
import { decodeLogEntry, type DecodedEntry } from '../../protocol/transaction-codec.ts';
import type { LogEntry } from '../../protocol/transactions.ts';
import type { Tree } from './tree.ts';

/**
 * Called for each transaction. The tree and the znodes in it are valid only during the call. A `multi` is one
 * transaction, and so is a failed request, which changes nothing.
 */
export interface ReplayObserver {
  before?(transaction: DecodedEntry, tree: Tree): void;
  after?(transaction: DecodedEntry, tree: Tree): void;
}

/**
 * Builds a tree from a snapshot and the transactions after it. A server starts this way, and every look at the past does the same. It
 * keeps no transaction, so its memory depends on the tree only.
 */
export class Replay {
  readonly #database: Database;
  #loader: SnapshotLoader | undefined;

  /** @param database Default: a new one. */
  constructor(database: Database = createDatabase({ watchSink: () => undefined })) {
    this.#database = database;
  }

  /** The state after the last transaction so far. */
  get tree(): Tree {
    return this.#database;
  }

  /** Discards everything, for example after a corrupt snapshot. */
  begin(): void {
    this.#database.clear();
    this.#loader = undefined;
  }

  /**
   * Takes the next bytes of the snapshot, without the header and trailer of its file.
   * @throws CodedError ZK_SNAPSHOT_CORRUPT
   */
  snapshotChunk(bytes: Uint8Array): void {
    this.#loader ??= this.#database.loader();
    this.#loader.push(bytes);
  }

  /** @throws CodedError ZK_SNAPSHOT_CORRUPT */
  snapshotEnd(zxid: Zxid, digest: bigint | undefined): void {
    this.#loader ??= this.#database.loader();
    this.#loader.finish(zxid, digest);
    this.#loader = undefined;
  }

  /**
   * Applies the next transaction. A fuzzy snapshot may already contain its effect.
   * @throws CodedError ZK_FRAME_MALFORMED
   */
  entry({ bytes }: LogEntry, observer?: ReplayObserver): void {
    const transaction = decodeLogEntry(bytes);
    observer?.before?.(transaction, this.#database);
    this.#database.apply(transaction.header, transaction.txn);
    observer?.after?.(transaction, this.#database);
  }
}
