import { STAT_PERSISTED_BYTES } from '../../../protocol/record-codecs.ts';
import { CRC_START, crcUpdate, crcValue } from '../memory/crc32.ts';
import { PagedInts } from '../memory/paged-ints.ts';
import { setLong } from '../memory/set-long.ts';
import { DigestSum } from './digest-sum.ts';
import type { NodeRecords } from './node-records.ts';
import type { PathKey } from './path-key.ts';

/**
 * Keeps the digest of the whole tree up to date while znodes change. It equals version 2 of ZooKeeper's digest
 * (DigestCalculator): the sum of every znode's CRC-32 over path, data and stat.
 */
export class TreeDigest {
  readonly #records: NodeRecords;
  readonly #sum = new DigestSum();
  /** Two states of the CRC-32 for each znode, at twice its id: after path and data, and after the stat. */
  readonly #crcs = new PagedInts();
  /** The stat of one znode, encoded as the digest requires. */
  readonly #stat = new Uint8Array(STAT_PERSISTED_BYTES);
  readonly #statView = new DataView(this.#stat.buffer);

  constructor(records: NodeRecords) {
    this.#records = records;
  }

  /** Signed 64 bits. */
  get value(): bigint {
    return this.#sum.value;
  }

  /** Adds a znode that is new, or whose data changed. `memory[start, end)` is its data. */
  addContent(id: number, key: PathKey, memory: Uint8Array, start: number, end: number): void {
    const path = crcUpdate(CRC_START, key.bytes, 0, key.length);
    this.#crcs.grow(2 * id + 2);
    this.#crcs.set(2 * id, crcUpdate(path, memory, start, end));
    this.add(id);
  }

  /** Adds a znode of which only the stat changed. Its path and data are not read again. */
  add(id: number): void {
    this.#encodeStat(id);
    const digest = crcUpdate(this.#crcs.get(2 * id), this.#stat, 0, STAT_PERSISTED_BYTES);
    this.#crcs.set(2 * id + 1, digest);
    this.#sum.add(crcValue(digest));
  }

  /** Removes a znode. Must be called before a znode is changed or deleted. */
  remove(id: number): void {
    this.#sum.subtract(crcValue(this.#crcs.get(2 * id + 1)));
  }

  #encodeStat(id: number): void {
    const stat = this.#records.stat(id);
    const view = this.#statView;
    setLong(view, 0, stat.czxid);
    setLong(view, 8, stat.mzxid);
    setLong(view, 16, stat.pzxid);
    setLong(view, 24, stat.ctimeMs);
    setLong(view, 32, stat.mtimeMs);
    view.setInt32(40, stat.version);
    view.setInt32(44, stat.cversion);
    view.setInt32(48, stat.aversion);
    view.setInt32(52, stat.ownerHigh);
    view.setInt32(56, stat.ownerLow);
  }
}
