import { Fifo } from '../../../common/fifo.ts';
import type { Zxid } from '../../../common/zxid.ts';
import type { Database } from '../../../state/database/types.ts';

/** The limit for the size of all data. */
export interface DataSizeSettings {
  /** For {@link Database.sizeBytes}. */
  readonly bytesMax: number;
  /** Called for each write that is rejected. */
  readonly onExceeded: (path: string) => void;
}

/**
 * Keeps the data small enough for the memory of the members. An ensemble that has outgrown it cannot even start to
 * delete znodes. Only the leader checks the limit, so members with different limits still have the same data.
 *
 * What a proposal adds counts at once, and what it frees only when it is applied.
 */
export class DataSizeLimit {
  readonly #database: Database;
  readonly #settings: DataSizeSettings | undefined;
  readonly #reservations = new Fifo<{ readonly zxid: Zxid; readonly bytes: number }>();
  #reservedBytes = 0;

  /** @param settings Undefined for no limit. */
  constructor(database: Database, settings: DataSizeSettings | undefined) {
    this.#database = database;
    this.#settings = settings;
  }

  /** Reserves room for what the proposal `zxid` adds at a path. Returns false if there is none. */
  reserve(path: string, bytes: number, zxid: Zxid): boolean {
    if (bytes <= 0 || this.#settings === undefined) return true;
    const { lastZxid, sizeBytes } = this.#database;
    while ((this.#reservations.peek()?.zxid ?? Infinity) <= lastZxid) {
      this.#reservedBytes -= this.#reservations.shift()?.bytes ?? 0;
    }
    if (sizeBytes + this.#reservedBytes + bytes > this.#settings.bytesMax) {
      this.#settings.onExceeded(path);
      return false;
    }
    this.#reservations.push({ zxid, bytes });
    this.#reservedBytes += bytes;
    return true;
  }
}
