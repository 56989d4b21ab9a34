import type { SessionId } from '../../../common/types.ts';
import type { Zxid } from '../../../common/zxid.ts';
import type { ChildFilter } from '../../../protocol/client/keeper.ts';
import { setExactLong, type JuteWriter } from '../../../protocol/jute-writer.ts';
import { STAT_BYTES } from '../../../protocol/record-codecs.ts';
import type { Acl, Stat } from '../../../protocol/records.ts';
import type { Znode, ZnodeChildren } from '../types.ts';
import type { DataTree } from './data-tree.ts';
import { ownerFromHalves, ownerKind } from './ephemeral-owner.ts';
import { DoubleField, IntField, NO_NODE, type NodeId, type StoredStat } from './node-records.ts';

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

  [Symbol.iterator](): Generator<string> {
    return this.#namesFrom(this.#int(IntField.firstChild));
  }

  writeData(writer: JuteWriter): void {
    writer.writeBuffer(this.data);
  }

  writeStat(writer: JuteWriter): void {
    const stat = this.#tree.records.stat(this.#id);
    const isSession = ownerKind(stat.ownerHigh, stat.ownerLow) === 'session';
    const at = writer.length;
    const view = writer.append(STAT_BYTES);
    setExactLong(view, at, stat.czxid);
    setExactLong(view, at + 8, stat.mzxid);
    setExactLong(view, at + 16, stat.ctimeMs);
    setExactLong(view, at + 24, stat.mtimeMs);
    view.setInt32(at + 32, stat.version);
    view.setInt32(at + 36, wireCversion(stat));
    view.setInt32(at + 40, stat.aversion);
    view.setInt32(at + 44, isSession ? stat.ownerHigh : 0);
    view.setInt32(at + 48, isSession ? stat.ownerLow : 0);
    view.setInt32(at + 52, this.dataLength);
    view.setInt32(at + 56, stat.childCount);
    setExactLong(view, at + 60, stat.pzxid);
  }

  writeChildNames(writer: JuteWriter, filter: ChildFilter = 'all'): void {
    this.#tree.childLists.write(this.#id, writer, filter);
  }

  childNamesBytes(bytesMax: number, filter: ChildFilter = 'all'): number {
    return this.#tree.childLists.namesBytes(this.#id, bytesMax, filter);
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
  const stat = tree.records.stat(id);
  const { ownerHigh, ownerLow } = stat;
  return {
    czxid: stat.czxid,
    mzxid: stat.mzxid,
    ctimeMs: stat.ctimeMs,
    mtimeMs: stat.mtimeMs,
    version: stat.version,
    cversion: wireCversion(stat),
    aversion: stat.aversion,
    ephemeralOwner: ownerKind(ownerHigh, ownerLow) === 'session' ? ownerFromHalves(ownerHigh, ownerLow) : 0n,
    dataLength: Math.max(0, tree.records.int(id, IntField.dataLength)),
    numChildren: stat.childCount,
    pzxid: stat.pzxid,
  };
}

/**
 * The cversion that clients get counts created and deleted children. The stored one counts only created children, and
 * of these, all except the current children were deleted.
 */
function wireCversion({ cversion, childCount }: Readonly<StoredStat>): number {
  return (cversion * 2 - childCount) | 0;
}
