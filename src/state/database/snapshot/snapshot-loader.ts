import type { SessionId } from '../../../common/types.ts';
import type { Zxid } from '../../../common/zxid.ts';
import { JuteReader } from '../../../protocol/jute-reader.ts';
import { readAcl } from '../../../protocol/record-codecs.ts';
import { emptyState, type State } from '../state.ts';
import type { AclIndex } from '../tree/acl-table.ts';
import type { TreeOptions } from '../tree/data-tree.ts';
import { DoubleField, IntField, NO_NODE, type NodeId } from '../tree/node-records.ts';
import type { PathKey } from '../tree/path-key.ts';
import type { SnapshotLoader } from '../types.ts';
import {
  ACL_ID_BYTES,
  longAt,
  pathIn,
  SnapshotParser,
  type SnapshotVisitor,
  StatOffset,
  throwCorrupt,
  type ZnodeRecord,
} from './snapshot-parser.ts';

/** Builds a new state from a snapshot. The current state is not touched until `finish`. */
export class SnapshotBodyLoader implements SnapshotLoader {
  readonly #builder: StateBuilder;
  readonly #parser: SnapshotParser;
  readonly #replaceState: (state: State) => void;

  constructor(options: TreeOptions, replaceState: (state: State) => void) {
    this.#builder = new StateBuilder(options);
    this.#parser = new SnapshotParser([this.#builder]);
    this.#replaceState = replaceState;
  }

  push(bytes: Uint8Array): void {
    this.#parser.push(bytes);
  }

  finish(zxid: Zxid, digest: bigint | undefined): void {
    this.#parser.end();
    const state = this.#builder.finish();
    const actual = state.tree.digest?.value;
    if (digest !== undefined && actual !== undefined && actual !== digest) {
      throwCorrupt(`its digest is ${actual} instead of ${digest}`);
    }
    state.lastZxid = zxid;
    this.#replaceState(state);
  }
}

class StateBuilder implements SnapshotVisitor {
  readonly #state: State;
  readonly #key: PathKey;
  /** The id of an ACL in the snapshot -> its index in the tree. */
  readonly #aclIndexes = new Map<number, AclIndex>();
  #hasRoot = false;

  constructor(options: TreeOptions) {
    this.#state = emptyState(options);
    this.#key = this.#state.tree.paths.newKey();
  }

  finish(): State {
    if (!this.#hasRoot) throwCorrupt('it has no root');
    this.#state.tree.acls.purgeUnused();
    this.#state.quotas.rebuild();
    this.#state.tenants.rebuild();
    return this.#state;
  }

  session(id: SessionId, timeoutMs: number): void {
    this.#state.sessions.set(id, timeoutMs);
  }

  aclEntry(id: number, bytes: Uint8Array): void {
    const reader = new JuteReader(bytes, ACL_ID_BYTES);
    this.#aclIndexes.set(id, this.#state.tree.acls.load(id, readAcl(reader)));
  }

  znode(znode: ZnodeRecord): void {
    const { tree } = this.#state;
    const key = this.#key;
    key.setBytes(znode.memory, znode.pathStart, znode.pathEnd);
    const data = znode.isDataNull ? null : znode.memory.subarray(znode.dataStart, znode.dataEnd);
    const acl = this.#aclIndexOf(znode.aclId);
    tree.acls.retain(acl);
    if (key.length === 0) {
      if (this.#hasRoot) throwCorrupt('it has two roots');
      this.#hasRoot = true;
      tree.loadRoot(key, data, acl, (root) => this.#setStat(root, znode));
      return;
    }
    const parent = tree.paths.findParent(key);
    if (!this.#hasRoot || parent === NO_NODE) throwCorrupt(`${pathIn(znode)} comes before its parent`);
    if (tree.paths.findChild(parent, key) !== NO_NODE) throwCorrupt(`it contains ${pathIn(znode)} twice`);
    const id = tree.newNode(key, data, acl);
    this.#setStat(id, znode);
    tree.attach(id, parent, key);
  }

  #setStat(id: NodeId, { view, statStart }: ZnodeRecord): void {
    const { records } = this.#state.tree;
    records.setDouble(id, DoubleField.czxid, longAt(view, statStart + StatOffset.czxid));
    records.setDouble(id, DoubleField.ctimeMs, longAt(view, statStart + StatOffset.ctimeMs));
    records.setDouble(id, DoubleField.mzxid, longAt(view, statStart + StatOffset.mzxid));
    records.setDouble(id, DoubleField.mtimeMs, longAt(view, statStart + StatOffset.mtimeMs));
    records.setInt(id, IntField.version, view.getInt32(statStart + StatOffset.version));
    records.setInt(id, IntField.cversion, view.getInt32(statStart + StatOffset.cversion));
    records.setInt(id, IntField.aversion, view.getInt32(statStart + StatOffset.aversion));
    records.setInt(id, IntField.ownerHigh, view.getInt32(statStart + StatOffset.ephemeralOwner));
    records.setInt(id, IntField.ownerLow, view.getInt32(statStart + StatOffset.ephemeralOwner + 4));
    records.setDouble(id, DoubleField.pzxid, longAt(view, statStart + StatOffset.pzxid));
  }

  #aclIndexOf(id: number): AclIndex {
    const known = this.#aclIndexes.get(id);
    if (known !== undefined) return known;
    const index = this.#state.tree.acls.addPlaceholder(id);
    this.#aclIndexes.set(id, index);
    return index;
  }
}
