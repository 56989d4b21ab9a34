import { ReplyCode } from '../../../protocol/opcodes.ts';
import type { Acl } from '../../../protocol/records.ts';
import { BlockStore } from '../memory/block-store.ts';
import { Compaction } from '../memory/compaction.ts';
import { type AclIndex, AclTable, OPEN_ACL_INDEX } from './acl-table.ts';
import { ChildLists } from './child-lists.ts';
import { DoubleField, IntField, NO_NODE, type NodeId, NodeRecords, ROOT } from './node-records.ts';
import { OwnerIndex } from './owner-index.ts';
import { PathIndex } from './path-index.ts';
import type { PathKey } from './path-key.ts';
import { TreeDigest } from './tree-digest.ts';
import { TreeVersions } from './tree-versions.ts';

/** The name of `/zookeeper`. The digest omits what is below it, because servers maintain parts of that on their own. */
const SYSTEM_NAME = 'zookeeper';

/** Freeing a retired record takes about as long as moving this many bytes. */
const RETIRED_BYTES = 256;

/** Options of a {@link DataTree}. */
export interface TreeOptions {
  /** See `DatabaseOptions`. */
  readonly keepDigest: boolean;
  /** See {@link PathKey}. */
  readonly hashSeed: number;
}

/** The properties of a znode to create. */
export interface NewNode {
  readonly data: Uint8Array | null;
  readonly acl: readonly Acl[];
  /** The two halves of the stored `ephemeralOwner`, see `ephemeral-owner.ts`. */
  readonly ownerHigh: number;
  readonly ownerLow: number;
  /** The parent's stored cversion after the creation; -1 to increment it. */
  readonly parentCversion: number;
}

/**
 * The znodes (ZooKeeper's DataTree). All of them live in a few typed arrays, which the garbage collector does not have
 * to trace: fixed-size records with links to parent, children and siblings, and blocks of bytes for names and data.
 *
 * This class keeps the tree, its indexes, its digest and its counters consistent. What a transaction means is defined
 * in `transaction-applier.ts`.
 */
export class DataTree {
  readonly records = new NodeRecords();
  readonly blocks = new BlockStore();
  readonly paths: PathIndex;
  readonly acls = new AclTable();
  readonly versions = new TreeVersions(this.records, this.blocks);
  readonly owners = new OwnerIndex();
  readonly childLists = new ChildLists(this.records, this.blocks);
  /** Undefined if no digest is kept. */
  readonly digest: TreeDigest | undefined;
  readonly #compaction = new Compaction(this.blocks, {
    end: () => this.records.pool.end,
    moveBlocks: (id) => this.#moveBlocks(id),
    hasPinnedBlocks: () => this.versions.hasOpen,
  });
  #systemRoot: NodeId = NO_NODE;
  #pathAndDataBytes = 0;

  /** Creates a tree with only the root, whose stat is all zeros. */
  constructor({ keepDigest, hashSeed }: TreeOptions) {
    this.paths = new PathIndex(this.records.pool, this.blocks, hashSeed);
    this.digest = keepDigest ? new TreeDigest(this.records) : undefined;
    const key = this.paths.newKey();
    key.set('/');
    const root = this.records.allocate();
    this.records.setInt(root, IntField.acl, OPEN_ACL_INDEX);
    this.acls.retain(OPEN_ACL_INDEX);
    this.paths.add(root, key.hash);
    this.digest?.addContent(root, key, key.bytes, 0, 0);
  }

  /** The length of all paths and all data in bytes. The root's path counts as `/`. */
  get pathAndDataBytes(): number {
    return this.#pathAndDataBytes + 1;
  }

  /** The znode `/zookeeper`. */
  get systemRoot(): NodeId {
    return this.#systemRoot;
  }

  get needsCompaction(): boolean {
    return this.versions.canFreeRetired || this.#compaction.hasWork;
  }

  /** Frees what closed snapshots have left, and then closes gaps. Does about as much work as moving this many bytes. */
  compact(bytesMax: number): void {
    if (this.versions.canFreeRetired) this.versions.freeRetired(Math.ceil(bytesMax / RETIRED_BYTES));
    else this.#compaction.step(bytesMax);
  }

  /** A view of the znode's data in the tree's memory, valid until the next change; null for null. */
  dataOf(id: NodeId): Uint8Array | null {
    const length = this.records.int(id, IntField.dataLength);
    if (length === -1) return null;
    const block = this.records.int(id, IntField.dataBlock);
    const start = this.blocks.offset(block);
    return this.blocks.memory(block).subarray(start, start + length);
  }

  aclOf(id: NodeId): readonly Acl[] {
    return this.acls.get(this.records.int(id, IntField.acl));
  }

  /**
   * Creates a znode (DataTree.createNode). If it exists, it still gets the ACL, as in ZooKeeper: the ACL of a znode can
   * be missing in a fuzzy snapshot, and replaying the transactions then restores it.
   *
   * @returns the new znode, or a `ReplyCode`, which is negative.
   */
  create(key: PathKey, node: NewNode, zxid: number, timeMs: number): NodeId {
    const parent = this.paths.findParent(key);
    if (parent === NO_NODE) return key.length === 0 ? ReplyCode.nodeExists : ReplyCode.noNode;
    const existing = this.paths.findChild(parent, key);
    if (existing !== NO_NODE) {
      this.#replaceAcl(existing, node.acl);
      return ReplyCode.nodeExists;
    }
    const { records } = this;
    const id = this.newNode(key, node.data, this.acls.acquire(node.acl));
    records.setDouble(id, DoubleField.czxid, zxid);
    records.setDouble(id, DoubleField.ctimeMs, timeMs);
    records.setInt(id, IntField.ownerHigh, node.ownerHigh);
    records.setInt(id, IntField.ownerLow, node.ownerLow);
    this.#beginChange(parent);
    this.#raiseCversion(parent, node.parentCversion, zxid);
    this.attach(id, parent, key);
    this.#endChange(parent);
    return id;
  }

  /**
   * Deletes a znode (DataTree.deleteNode). The parent's pzxid is raised even if the znode does not exist: a fuzzy
   * snapshot may have been written after the deletion that is now replayed.
   *
   * Descendants are deleted too. Only a replay over a fuzzy snapshot deletes a znode with children. These come from
   * later transactions, whose replay creates them again. (ZooKeeper leaves them in its hash table, without a parent.)
   *
   * @param id The result of `paths.find(key)`.
   * @returns 0 or a `ReplyCode`.
   */
  delete(id: NodeId, key: PathKey, zxid: number): number {
    const { records } = this;
    if (id === ROOT) return ReplyCode.badArguments;
    const parent = id === NO_NODE ? this.paths.findParent(key) : records.int(id, IntField.parent);
    if (parent === NO_NODE) return ReplyCode.noNode;
    this.#beginChange(parent);
    if (id !== NO_NODE) this.#unlink(id, parent);
    if (zxid > records.double(parent, DoubleField.pzxid)) records.setDouble(parent, DoubleField.pzxid, zxid);
    this.#endChange(parent);
    if (id === NO_NODE) return ReplyCode.noNode;
    this.#discardDescendants(id, key.length);
    this.#discard(id, key.length);
    return ReplyCode.ok;
  }

  /** Sets data, version, mzxid and mtime (DataTree.setData). */
  setData(id: NodeId, key: PathKey, data: Uint8Array | null, version: number, zxid: number, timeMs: number): void {
    this.#beginChange(id);
    this.records.setModified(id, version, zxid, timeMs);
    this.#replaceData(id, data);
    if (this.digest !== undefined && this.#isDigested(id)) this.#digestContent(id, key);
  }

  /** Sets the data and leaves the stat as it is. */
  setDataOnly(id: NodeId, key: PathKey, data: Uint8Array | null): void {
    this.#beginChange(id);
    this.#replaceData(id, data);
    if (this.digest !== undefined && this.#isDigested(id)) this.#digestContent(id, key);
  }

  /** Sets ACL and aversion (DataTree.setACL). */
  setAcl(id: NodeId, acl: readonly Acl[], version: number): void {
    this.#beginChange(id);
    this.records.setInt(id, IntField.aversion, version);
    this.#replaceAcl(id, acl);
    this.#endChange(id);
  }

  /**
   * Sets cversion and pzxid if the cversion is higher than the current one (DataTree.setCversionPzxid).
   *
   * @param cversion -1 to increment the current one.
   */
  raiseCversion(id: NodeId, cversion: number, zxid: number): void {
    this.#beginChange(id);
    this.#raiseCversion(id, cversion, zxid);
    this.#endChange(id);
  }

  /**
   * Allocates a znode with name, data and ACL, and a stat that is all zeros. The caller fills in the stat and then
   * calls {@link DataTree.attach}.
   */
  newNode(key: PathKey, data: Uint8Array | null, acl: AclIndex): NodeId {
    const id = this.records.allocate();
    const nameStart = key.parentLength + 1;
    this.records.setInt(id, IntField.nameLength, key.length - nameStart);
    this.records.setInt(id, IntField.nameBlock, this.blocks.storeRange(key.bytes, nameStart, key.length));
    this.records.setInt(id, IntField.acl, acl);
    this.records.setInt(id, IntField.sinceVersion, this.versions.current);
    this.#storeData(id, data);
    return id;
  }

  /** Makes a znode from {@link DataTree.newNode} the last child of another. The parent's stat does not change. */
  attach(id: NodeId, parent: NodeId, key: PathKey): void {
    const { records } = this;
    const last = records.int(parent, IntField.lastChild);
    records.setInt(id, IntField.parent, parent);
    records.setInt(id, IntField.previousSibling, last);
    this.versions.copyOnWrite(parent);
    if (last === NO_NODE) {
      records.setInt(parent, IntField.firstChild, id);
    } else {
      this.versions.copyOnWrite(last);
      records.setInt(last, IntField.nextSibling, id);
    }
    records.setInt(parent, IntField.lastChild, id);
    records.setInt(parent, IntField.childCount, records.int(parent, IntField.childCount) + 1);
    this.childLists.changed(parent, id, 1);
    this.paths.add(id, key.hash);
    this.#pathAndDataBytes += key.length;
    this.owners.add(id, records.int(id, IntField.ownerHigh), records.int(id, IntField.ownerLow));
    if (parent === ROOT && this.paths.nameOf(id) === SYSTEM_NAME) this.#systemRoot = id;
    if (this.digest !== undefined && this.#isDigested(id)) this.#digestContent(id, key);
  }

  /** Sets everything of the root, from a snapshot. @param fillStat Writes the stat into the root's record. */
  loadRoot(key: PathKey, data: Uint8Array | null, acl: AclIndex, fillStat: (root: NodeId) => void): void {
    this.acls.release(this.records.int(ROOT, IntField.acl));
    this.records.setInt(ROOT, IntField.acl, acl);
    this.digest?.remove(ROOT);
    fillStat(ROOT);
    this.#replaceData(ROOT, data);
    if (this.digest !== undefined) this.#digestContent(ROOT, key);
  }

  /** What an open snapshot reads stays in its place, because the copies of records refer to it too. */
  #moveBlocks(id: NodeId): number {
    const { records, blocks, versions } = this;
    if (!records.pool.isReadable(id)) return 0;
    const movesName = blocks.mustMove(records.int(id, IntField.nameBlock));
    const movesData = blocks.mustMove(records.int(id, IntField.dataBlock));
    if (!(movesName || movesData) || !this.paths.has(id)) return 0;
    let bytes = 0;
    if (movesName && !versions.isRead(id)) bytes += this.#move(id, IntField.nameBlock, IntField.nameLength);
    if (movesData && !versions.isDataRead(id)) bytes += this.#move(id, IntField.dataBlock, IntField.dataLength);
    return bytes;
  }

  #move(id: NodeId, blockField: IntField, lengthField: IntField): number {
    const length = this.records.int(id, lengthField);
    this.records.setInt(id, blockField, this.blocks.move(this.records.int(id, blockField), length));
    return length;
  }

  /** Releases everything of a znode that has been unlinked from its parent. */
  #discard(id: NodeId, pathLength: number): void {
    const { records, versions } = this;
    this.#pathAndDataBytes -= pathLength + Math.max(0, records.int(id, IntField.dataLength));
    if (this.digest !== undefined && this.#isDigested(id)) this.digest.remove(id);
    this.owners.remove(id, records.int(id, IntField.ownerHigh), records.int(id, IntField.ownerLow));
    this.acls.release(records.int(id, IntField.acl));
    this.paths.remove(id);
    versions.discard(id);
  }

  /** Discards everything below a znode, deepest first, without recursion. @param topLength The length of its path. */
  #discardDescendants(top: NodeId, topLength: number): void {
    const { records } = this;
    let pathLength = topLength;
    for (let at = top; ;) {
      const child = records.int(at, IntField.firstChild);
      if (child !== NO_NODE) {
        at = child;
        pathLength += 1 + records.int(at, IntField.nameLength);
      } else if (at === top) {
        return;
      } else {
        const parent = records.int(at, IntField.parent);
        const parentLength = pathLength - 1 - records.int(at, IntField.nameLength);
        this.versions.copyOnWrite(parent);
        this.#unlink(at, parent);
        this.#discard(at, pathLength);
        pathLength = parentLength;
        at = parent;
      }
    }
  }

  /** Removes a znode from the children of its parent. */
  #unlink(id: NodeId, parent: NodeId): void {
    const { records } = this;
    const previous = records.int(id, IntField.previousSibling);
    const next = records.int(id, IntField.nextSibling);
    if (previous === NO_NODE) {
      records.setInt(parent, IntField.firstChild, next);
    } else {
      this.versions.copyOnWrite(previous);
      records.setInt(previous, IntField.nextSibling, next);
    }
    // Without copy on write, because snapshots follow only the links to first children and next siblings.
    if (next === NO_NODE) records.setInt(parent, IntField.lastChild, previous);
    else records.setInt(next, IntField.previousSibling, previous);
    records.setInt(parent, IntField.childCount, records.int(parent, IntField.childCount) - 1);
    this.childLists.changed(parent, id, -1);
  }

  #replaceData(id: NodeId, data: Uint8Array | null): void {
    const block = this.records.int(id, IntField.dataBlock);
    const length = this.records.int(id, IntField.dataLength);
    this.#pathAndDataBytes -= Math.max(0, length);
    if (data !== null && !this.versions.hasOpen && this.blocks.overwrite(block, length, data)) {
      this.records.setInt(id, IntField.dataLength, data.length);
      this.#pathAndDataBytes += data.length;
      return;
    }
    this.versions.freeData(id);
    this.#storeData(id, data);
  }

  #storeData(id: NodeId, data: Uint8Array | null): void {
    const length = data === null ? -1 : data.length;
    this.records.setInt(id, IntField.dataLength, length);
    this.records.setInt(id, IntField.dataBlock, data === null ? 0 : this.blocks.store(data));
    this.#pathAndDataBytes += Math.max(0, length);
  }

  #replaceAcl(id: NodeId, acl: readonly Acl[]): void {
    const previous = this.records.int(id, IntField.acl);
    const next = this.acls.acquire(acl);
    this.versions.copyOnWrite(id);
    this.records.setInt(id, IntField.acl, next);
    this.acls.release(previous);
  }

  /** Never lowers the cversion: when transactions are replayed over a fuzzy snapshot, it may contain a later one. */
  #raiseCversion(id: NodeId, cversion: number, zxid: number): void {
    const { records } = this;
    const current = records.int(id, IntField.cversion);
    const next = cversion === -1 ? (current + 1) | 0 : cversion;
    if (next <= current) return;
    records.setInt(id, IntField.cversion, next);
    records.setDouble(id, DoubleField.pzxid, zxid);
  }

  /** Must be called before a change of a znode's record. Call `#endChange` or `#digestContent` after the change. */
  #beginChange(id: NodeId): void {
    this.versions.copyOnWrite(id);
    if (this.digest !== undefined && this.#isDigested(id)) this.digest.remove(id);
  }

  /** Must be called after a change of the stat. After a change of the data, call `#digestContent` instead. */
  #endChange(id: NodeId): void {
    if (this.digest !== undefined && this.#isDigested(id)) this.digest.add(id);
  }

  #digestContent(id: NodeId, key: PathKey): void {
    const block = this.records.int(id, IntField.dataBlock);
    const start = this.blocks.offset(block);
    const end = start + Math.max(0, this.records.int(id, IntField.dataLength));
    this.digest?.addContent(id, key, this.blocks.memory(block), start, end);
  }

  /** ZooKeeper's digest omits the znodes below `/zookeeper`, but includes `/zookeeper` itself. */
  #isDigested(id: NodeId): boolean {
    if (id === ROOT || id === this.#systemRoot) return true;
    let top = id;
    for (let at = id; at !== ROOT; at = this.records.int(at, IntField.parent)) top = at;
    return top !== this.#systemRoot;
  }
}
