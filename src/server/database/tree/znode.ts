import type { SessionId } from '../../../common/types.ts';
import type { Zxid } from '../../../common/zxid.ts';
import type { JuteWriter } from '../../protocol/jute-writer.ts';
import type { Acl, Stat } from '../../protocol/records.ts';
import type { Znode, ZnodeChildren } from '../types.ts';
import type { DataTree } from './data-tree.ts';
import { ownerFromHalves, ownerKind } from './ephemeral-owner.ts';
import { DoubleField, IntField, NO_NODE, type NodeId } from './node-records.ts';

/** Reads one znode of a tree directly from its record, without copying it. */
export class TreeZnode implements Znode, ZnodeChildren {
  readonly #tree: DataTree;
  readonly #id: NodeId;

  constructor(tree: DataTree, id: NodeId) {
    this.#tree = tree;
    this.#id = id;
  }

  get path(): string {
    return this.#tree.paths.pathOf(this.#id);
  }

  get data(): Uint8Array | null {
    return this.#tree.dataOf(this.#id);
  }

  get dataLength(): number {
    return Math.max(0, this.#int(IntField.dataLength));
  }

  get acl(): readonly Acl[] {
    return this.#tree.aclOf(this.#id);
  }

  get stat(): Stat {
    return statOf(this.#tree, this.#id);
  }

  get mzxid(): Zxid {
    return this.#tree.records.double(this.#id, DoubleField.mzxid);
  }

  get pzxid(): Zxid {
    return this.#tree.records.double(this.#id, DoubleField.pzxid);
  }

  get mtimeMs(): number {
    return this.#tree.records.double(this.#id, DoubleField.mtimeMs);
  }

  get version(): number {
    return this.#int(IntField.version);
  }

  get aversion(): number {
    return this.#int(IntField.aversion);
  }

  get storedCversion(): number {
    return this.#int(IntField.cversion);
  }

  get storedEphemeralOwner(): SessionId {
    return ownerFromHalves(this.#int(IntField.ownerHigh), this.#int(IntField.ownerLow));
  }

  get children(): ZnodeChildren {
    return this;
  }

  get size(): number {
    return this.#int(IntField.childCount);
  }

  has(name: string): boolean {
    return this.#child(name) !== NO_NODE;
  }

  after(name: string): Generator<string> {
    const child = this.#child(name);
    return this.#namesFrom(child === NO_NODE ? NO_NODE : this.#tree.records.int(child, IntField.nextSibling));
  }

  ofKind(kind: 'persistent' | 'ephemeral'): string[] {
    const { records, paths } = this.#tree;
    const names: string[] = [];
    for (let id = this.#int(IntField.firstChild); id !== NO_NODE; id = records.int(id, IntField.nextSibling)) {
      const owner = ownerKind(records.int(id, IntField.ownerHigh), records.int(id, IntField.ownerLow));
      if ((owner === 'session') === (kind === 'ephemeral')) names.push(paths.nameOf(id));
    }
    return names;
  }

  [Symbol.iterator](): Generator<string> {
    return this.#namesFrom(this.#int(IntField.firstChild));
  }

  writeData(writer: JuteWriter): void {
    writer.writeBuffer(this.data);
  }

  writeStat(writer: JuteWriter): void {
    const { records } = this.#tree;
    const id = this.#id;
    const high = records.int(id, IntField.ownerHigh);
    const low = records.int(id, IntField.ownerLow);
    const isSession = ownerKind(high, low) === 'session';
    writer.writeExactLong(records.double(id, DoubleField.czxid));
    writer.writeExactLong(records.double(id, DoubleField.mzxid));
    writer.writeExactLong(records.double(id, DoubleField.ctimeMs));
    writer.writeExactLong(records.double(id, DoubleField.mtimeMs));
    writer.writeInt(records.int(id, IntField.version));
    writer.writeInt(wireCversion(this.#tree, id));
    writer.writeInt(records.int(id, IntField.aversion));
    writer.writeInt(isSession ? high : 0);
    writer.writeInt(isSession ? low : 0);
    writer.writeInt(this.dataLength);
    writer.writeInt(this.size);
    writer.writeExactLong(records.double(id, DoubleField.pzxid));
  }

  writeChildNames(writer: JuteWriter): void {
    const { records, blocks } = this.#tree;
    writer.writeInt(this.size);
    for (let id = this.#int(IntField.firstChild); id !== NO_NODE; id = records.int(id, IntField.nextSibling)) {
      const block = records.int(id, IntField.nameBlock);
      const start = blocks.offset(block);
      writer.writeBuffer(blocks.memory(block).subarray(start, start + records.int(id, IntField.nameLength)));
    }
  }

  #child(name: string): NodeId {
    if (name === '' || name.includes('/')) return NO_NODE;
    const { path } = this;
    const key = this.#tree.paths.newKey();
    key.set(path === '/' ? `/${name}` : `${path}/${name}`);
    return this.#tree.paths.find(key);
  }

  *#namesFrom(first: NodeId): Generator<string> {
    const { records, paths } = this.#tree;
    for (let id = first; id !== NO_NODE; id = records.int(id, IntField.nextSibling)) yield paths.nameOf(id);
  }

  #int(field: IntField): number {
    return this.#tree.records.int(this.#id, field);
  }
}

/** The Stat in the form that clients get. */
export function statOf(tree: DataTree, id: NodeId): Stat {
  const { records } = tree;
  const high = records.int(id, IntField.ownerHigh);
  const low = records.int(id, IntField.ownerLow);
  return {
    czxid: records.double(id, DoubleField.czxid),
    mzxid: records.double(id, DoubleField.mzxid),
    ctimeMs: records.double(id, DoubleField.ctimeMs),
    mtimeMs: records.double(id, DoubleField.mtimeMs),
    version: records.int(id, IntField.version),
    cversion: wireCversion(tree, id),
    aversion: records.int(id, IntField.aversion),
    ephemeralOwner: ownerKind(high, low) === 'session' ? ownerFromHalves(high, low) : 0n,
    dataLength: Math.max(0, records.int(id, IntField.dataLength)),
    numChildren: records.int(id, IntField.childCount),
    pzxid: records.double(id, DoubleField.pzxid),
  };
}

/**
 * The cversion that clients get counts created and deleted children. The stored one counts only created children, and
 * of these, all except the current children were deleted.
 */
function wireCversion(tree: DataTree, id: NodeId): number {
  return (tree.records.int(id, IntField.cversion) * 2 - tree.records.int(id, IntField.childCount)) | 0;
}
