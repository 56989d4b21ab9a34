import type { BlockRef, BlockStore } from '../memory/block-store.ts';
import { IntField, NO_NODE, type NodeRecords, ROOT } from './node-records.ts';
import { RETIRED_ITEM_BYTES } from './size-estimate.ts';

/** Memory that an open version may still read. It is freed once all versions up to `lastNeededBy` are closed. */
interface Retired {
  readonly lastNeededBy: number;
  /** 0 for none. */
  readonly record: number;
  readonly block: BlockRef;
}

/**
 * A snapshot that was open for minutes can leave millions of retired records. Freeing all of them at once would block
 * the server, so closing a version frees some, every later change a few more, and the compaction the rest.
 */
const FREED_ON_CLOSE_MAX = 10_000;
const FREED_PER_CHANGE_MAX = 8;

/**
 * Copy on write: lets snapshots read the tree as it was while transactions change it.
 *
 * Opening a version only increments a number. The first change of a record after that copies the record. A record's
 * `sinceVersion` is the version in which it got its current content, and its `olderRecord` is the copy of the content
 * before that.
 *
 * Memory that an open version may still read is retired instead of freed. Znodes that are created and deleted while a
 * version is open are freed at once, so a slow reader costs only the memory of what it reads.
 */
export class TreeVersions {
  readonly #records: NodeRecords;
  readonly #blocks: BlockStore;
  /** The open versions, ascending. */
  readonly #open: number[] = [];
  #current = 0;
  /** In the order of `lastNeededBy`. Those before `#firstRetired` have been freed. */
  #retired: Retired[] = [];
  #firstRetired = 0;
  #retiredBytes = 0;

  constructor(records: NodeRecords, blocks: BlockStore) {
    this.#records = records;
    this.#blocks = blocks;
  }

  /** The `sinceVersion` of new records. */
  get current(): number {
    return this.#current;
  }

  get hasOpen(): boolean {
    return this.#open.length > 0;
  }

  /** An estimate of all memory that was ever retired. What is added while a version is open stays until it is closed. */
  get retiredBytes(): number {
    return this.#retiredBytes;
  }

  /** True if retired memory waits for {@link TreeVersions.freeRetired}. */
  get canFreeRetired(): boolean {
    return (
      this.#retired.length > 0 &&
      (this.#retired[this.#firstRetired] as Retired).lastNeededBy < (this.#open[0] ?? Infinity)
    );
  }

  /** Keeps the current state readable until {@link TreeVersions.close}. @returns the number of this version. */
  open(): number {
    this.#current++;
    this.#open.push(this.#current);
    return this.#current;
  }

  close(version: number): void {
    const at = this.#open.indexOf(version);
    if (at === -1) return;
    this.#open.splice(at, 1);
    this.freeRetired(FREED_ON_CLOSE_MAX);
  }

  /** Must be called before a record is changed. Copies the record if an open version reads its current content. */
  copyOnWrite(id: number): void {
    if (this.#retired.length > 0) this.freeRetired(FREED_PER_CHANGE_MAX);
    if (!this.#isVisible(id)) return;
    const records = this.#records;
    const copy = records.duplicate(id);
    records.setInt(copy, IntField.goneVersion, ~0);
    records.setInt(id, IntField.olderRecord, copy);
    records.setInt(id, IntField.sinceVersion, this.#current);
    this.#retire(copy, 0);
  }

  /** The record with the content that `id` had in an open version: `id` itself or one of its copies. */
  recordAt(version: number, id: number): number {
    let record = id;
    while (this.#records.int(record, IntField.sinceVersion) >= version)
      record = this.#records.int(record, IntField.olderRecord);
    return record;
  }

  /** {@link TreeVersions.recordAt} for any number of a record. 0 if that was no znode in this version, but free, deleted or a copy. */
  znodeAt(version: number, id: number): number {
    const { pool } = this.#records;
    if (!pool.isReadable(id)) return 0;
    const gone = pool.int(id, IntField.goneVersion);
    if (gone < 0 && ~gone < version) return 0;
    return id === ROOT || pool.int(id, IntField.parent) !== NO_NODE ? this.recordAt(version, id) : 0;
  }

  /** Frees the record of a deleted znode, with its name and data, or retires what an open version may read. */
  discard(id: number): void {
    const name = this.#records.int(id, IntField.nameBlock);
    this.freeData(id);
    const isRead = this.isRead(id);
    this.#records.setInt(id, IntField.goneVersion, ~(isRead ? this.#current : 0));
    if (isRead) {
      this.#retire(id, name);
      return;
    }
    this.#blocks.free(name);
    this.#records.free(id);
  }

  /**
   * Frees or retires the data of a record that is about to get new data. Call {@link TreeVersions.copyOnWrite} first.
   */
  freeData(id: number): void {
    const block = this.#records.int(id, IntField.dataBlock);
    if (block === 0) return;
    if (this.isDataRead(id)) this.#retire(0, block);
    else this.#blocks.free(block);
  }

  /** Whether an open version reads a record and its name. It reaches older content through the record, even if it does not read the current one. */
  isRead(id: number): boolean {
    return this.#isVisible(id) || (this.hasOpen && this.#records.int(id, IntField.olderRecord) !== 0);
  }

  /** Whether an open version reads the current data of a record. */
  isDataRead(id: number): boolean {
    return this.#isVisible(id) || this.#sharesData(id, this.#records.int(id, IntField.dataBlock));
  }

  /** Whether the copy that an open version reads has this data. Only for a record that is not visible: other copies may be freed. */
  #sharesData(id: number, block: BlockRef): boolean {
    if (!this.hasOpen) return false;
    const older = this.#records.int(id, IntField.olderRecord);
    return older !== 0 && this.#records.int(older, IntField.dataBlock) === block;
  }

  /** Whether an open version reads the current content of a record. */
  #isVisible(id: number): boolean {
    // Versions ascend: content that is too new for the newest one is too new for all.
    const open = this.#open;
    return open.length > 0 && this.#records.int(id, IntField.sinceVersion) < (open[open.length - 1] as number);
  }

  #retire(record: number, block: BlockRef): void {
    this.#retired.push({ lastNeededBy: this.#current, record, block });
    this.#retiredBytes += RETIRED_ITEM_BYTES + this.#blocks.sizeOf(block);
  }

  /** Frees retired memory that no open version needs, at most `count` items. */
  freeRetired(count: number): void {
    const retired = this.#retired;
    const oldestOpen = this.#open[0] ?? Infinity;
    const end = Math.min(retired.length, this.#firstRetired + count);
    let at = this.#firstRetired;
    for (; at < end; at++) {
      const { lastNeededBy, record, block } = retired[at] as Retired;
      if (lastNeededBy >= oldestOpen) break;
      if (record !== 0) this.#records.free(record);
      this.#blocks.free(block);
    }
    this.#firstRetired = at;
    if (at > 0 && at * 2 >= retired.length) {
      this.#retired = retired.slice(at);
      this.#firstRetired = 0;
    }
  }
}
