import { RecordPool } from '../memory/record-pool.ts';

/** The fields of a record. Those from this number on are in its extension. */
const RECORD_LENGTH = 16;

/** The fields of a znode that hold 64-bit floats: zxids and times. Each takes two places. */
export const DoubleField = { czxid: 0, ctimeMs: 2, mzxid: 16, pzxid: 18, mtimeMs: 20 } as const;
export type DoubleField = (typeof DoubleField)[keyof typeof DoubleField];

/** The fields of a znode that hold 32-bit integers. */
export const IntField = {
  /** The hash of the znode's path, and the link between overflow records of the `HashTable`. */
  hash: 4,
  hashNext: 5,
  /** In place of `hashNext` in a record that is not in the table: the complement (`~`) of the last version that has the znode, or of 0. */
  goneVersion: 5,
  parent: 6,
  nameLength: 7,
  /** References into the `BlockStore`. */
  nameBlock: 8,
  /** -1 for null data. */
  dataLength: 9,
  dataBlock: 10,
  /** An index into the `AclTable`. */
  acl: 11,
  previousSibling: 12,
  nextSibling: 13,
  /** The version of the tree in which the record got its current content, see `TreeVersions`. */
  sinceVersion: 14,

  version: 22,
  /** As stored by ZooKeeper: the number of children ever created. Clients see another number, see `wireCversion`. */
  cversion: 23,
  aversion: 24,
  /** The two halves of the stored `ephemeralOwner`, see `ephemeral-owner.ts`. */
  ownerHigh: 25,
  ownerLow: 26,
  childCount: 27,
  firstChild: 28,
  lastChild: 29,
  /** A copy of the record with its content before `sinceVersion`, or 0. */
  olderRecord: 30,
} as const;
export type IntField = (typeof IntField)[keyof typeof IntField];

/** The field of a record with the number of its extension, or 0. */
const EXTENSION = 15;

/**
 * The records of znodes. Names and data are in a `BlockStore`.
 *
 * A record has 64 bytes, the size of a cache line, with all that a lookup reads. Most znodes of a large tree are
 * persistent leaves that were never changed, and need no more: their other integers are 0, their mzxid and pzxid equal
 * the czxid, and their mtime equals the ctime. A znode gets an extension of another 64 bytes when one of these fields
 * first gets another value. So set czxid and ctime before the other fields.
 */
export class NodeRecords {
  /** The records without their extensions. */
  readonly pool = new RecordPool(RECORD_LENGTH);
  readonly #extensions = new RecordPool(RECORD_LENGTH);
  readonly #stat: StoredStat = {
    czxid: 0,
    mzxid: 0,
    pzxid: 0,
    ctimeMs: 0,
    mtimeMs: 0,
    version: 0,
    cversion: 0,
    aversion: 0,
    ownerHigh: 0,
    ownerLow: 0,
    childCount: 0,
  };

  /** How many records and extensions are allocated. */
  get size(): number {
    return this.pool.size + this.#extensions.size;
  }

  int(id: NodeId, field: IntField): number {
    if (field < RECORD_LENGTH) return this.pool.int(id, field);
    return this.#extensions.int(this.pool.int(id, EXTENSION), field - RECORD_LENGTH);
  }

  setInt(id: NodeId, field: IntField, value: number): void {
    if (field < RECORD_LENGTH) {
      this.pool.setInt(id, field, value);
      return;
    }
    const extension = this.pool.int(id, EXTENSION);
    if (extension === 0 && value === 0) return;
    this.#extensions.setInt(extension === 0 ? this.#extend(id) : extension, field - RECORD_LENGTH, value);
  }

  double(id: NodeId, field: DoubleField): number {
    if (field < RECORD_LENGTH) return this.pool.double(id, field);
    const extension = this.pool.int(id, EXTENSION);
    if (extension !== 0) return this.#extensions.double(extension, field - RECORD_LENGTH);
    return this.pool.double(id, field === DoubleField.mtimeMs ? DoubleField.ctimeMs : DoubleField.czxid);
  }

  setDouble(id: NodeId, field: DoubleField, value: number): void {
    if (field < RECORD_LENGTH) {
      this.pool.setDouble(id, field, value);
      return;
    }
    const extension = this.pool.int(id, EXTENSION);
    if (extension === 0 && value === this.double(id, field)) return;
    this.#extensions.setDouble(extension === 0 ? this.#extend(id) : extension, field - RECORD_LENGTH, value);
  }

  /** Sets the fields of the stat that change with the data. */
  setModified(id: NodeId, version: number, mzxid: number, mtimeMs: number): void {
    const extension = this.pool.int(id, EXTENSION) || this.#extend(id);
    this.#extensions.setInt(extension, IntField.version - RECORD_LENGTH, version);
    this.#extensions.setDouble(extension, DoubleField.mzxid - RECORD_LENGTH, mzxid);
    this.#extensions.setDouble(extension, DoubleField.mtimeMs - RECORD_LENGTH, mtimeMs);
  }

  /** The whole stat, faster than field by field. The next call overwrites the result. */
  stat(id: NodeId): Readonly<StoredStat> {
    const stat = this.#stat;
    const extension = this.pool.int(id, EXTENSION);
    const czxid = this.pool.double(id, DoubleField.czxid);
    const ctimeMs = this.pool.double(id, DoubleField.ctimeMs);
    const ints = this.#extensions.ints(extension);
    const doubles = this.#extensions.doubles(extension);
    const at = this.#extensions.offset(extension) - RECORD_LENGTH;
    stat.czxid = czxid;
    stat.ctimeMs = ctimeMs;
    stat.mzxid = extension === 0 ? czxid : (doubles[(at + DoubleField.mzxid) >>> 1] as number);
    stat.pzxid = extension === 0 ? czxid : (doubles[(at + DoubleField.pzxid) >>> 1] as number);
    stat.mtimeMs = extension === 0 ? ctimeMs : (doubles[(at + DoubleField.mtimeMs) >>> 1] as number);
    stat.version = ints[at + IntField.version] as number;
    stat.cversion = ints[at + IntField.cversion] as number;
    stat.aversion = ints[at + IntField.aversion] as number;
    stat.ownerHigh = ints[at + IntField.ownerHigh] as number;
    stat.ownerLow = ints[at + IntField.ownerLow] as number;
    stat.childCount = ints[at + IntField.childCount] as number;
    return stat;
  }

  /** Allocates a record with every field 0. */
  allocate(): NodeId {
    return this.pool.allocate();
  }

  /** Allocates a copy of a record. */
  duplicate(id: NodeId): NodeId {
    const copy = this.pool.duplicate(id);
    const extension = this.pool.int(id, EXTENSION);
    if (extension !== 0) this.pool.setInt(copy, EXTENSION, this.#extensions.duplicate(extension));
    return copy;
  }

  free(id: NodeId): void {
    const extension = this.pool.int(id, EXTENSION);
    if (extension !== 0) this.#extensions.free(extension);
    this.pool.free(id);
  }

  #extend(id: NodeId): number {
    const extensions = this.#extensions;
    const extension = extensions.allocate();
    const czxid = this.pool.double(id, DoubleField.czxid);
    extensions.setDouble(extension, DoubleField.mzxid - RECORD_LENGTH, czxid);
    extensions.setDouble(extension, DoubleField.pzxid - RECORD_LENGTH, czxid);
    extensions.setDouble(extension, DoubleField.mtimeMs - RECORD_LENGTH, this.pool.double(id, DoubleField.ctimeMs));
    this.pool.setInt(id, EXTENSION, extension);
    return extension;
  }
}

/** The stat of a znode as it is stored. */
export interface StoredStat {
  czxid: number;
  mzxid: number;
  pzxid: number;
  ctimeMs: number;
  mtimeMs: number;
  version: number;
  cversion: number;
  aversion: number;
  ownerHigh: number;
  ownerLow: number;
  childCount: number;
}

/** The number of a znode's record, which identifies it within its tree. */
export type NodeId = number;

/** "No znode", as a link or the result of a search. */
export const NO_NODE: NodeId = 0;

/** The root is the first record that a tree allocates. */
export const ROOT: NodeId = 1;

/** Visits a znode and everything below it, parents before their children. */
export function walkSubtree(records: NodeRecords, top: NodeId, visit: (id: NodeId) => void): void {
  for (let id = top; ;) {
    visit(id);
    let next = records.int(id, IntField.firstChild);
    while (next === NO_NODE) {
      if (id === top) return;
      next = records.int(id, IntField.nextSibling);
      if (next === NO_NODE) id = records.int(id, IntField.parent);
    }
    id = next;
  }
}
