import { OpCode } from '../../protocol/opcodes.ts';
import type { Acl } from '../../protocol/records.ts';
import type { DecodedEntry } from '../../protocol/transaction-codec.ts';
import type { Txn, TxnHeader } from '../../protocol/transactions.ts';
import { isAtOrBelow, type Tree } from '../../state/replay/tree.ts';

/** Data and ACL of a znode. */
export interface ZnodeValue {
  readonly data: Uint8Array | null;
  readonly acl: readonly Acl[];
}

/** What a transaction did to one znode. */
export interface PathChange {
  readonly header: TxnHeader;
  readonly path: string;
  readonly type: 'create' | 'delete' | 'setData' | 'setAcl';
  /** For a deletion that no client requested: its session ended, or it was an empty container or had an expired TTL. */
  readonly cause?: 'sessionEnded' | 'expired' | undefined;
  readonly before: ZnodeValue | undefined;
  readonly after: ZnodeValue | undefined;
}

/** The changes that a transaction is about to make to a znode, or with `isRecursive` to its subtree. `tree` is the state before it. */
export function changesOf({ header, txn }: DecodedEntry, tree: Tree, root: string, isRecursive: boolean): PathChange[] {
  const changes: PathChange[] = [];
  // A multi can change a znode several times.
  let values: Map<string, ZnodeValue | undefined> | undefined;
  for (const part of partsOf(txn, () => tree.ephemerals(header.sessionId))) {
    if (!('path' in part) || part.type === OpCode.check) continue;
    const { path } = part;
    if (isRecursive ? !isAtOrBelow(path, root) : path !== root) continue;
    values ??= new Map();
    const before = values.has(path) ? values.get(path) : valueIn(tree, path);
    const change = { header, path, before, ...effectOf(part, before) };
    values.set(path, change.after);
    changes.push(txn.type === OpCode.closeSession ? { ...change, cause: 'sessionEnded' } : change);
  }
  return changes;
}

function partsOf(txn: Txn, ephemerals: () => Iterable<string>): readonly Txn[] {
  if (txn.type === OpCode.closeSession) return [...ephemerals()].sort().map((path) => ({ type: OpCode.delete, path }));
  if (txn.type !== OpCode.multi) return [txn];
  return txn.parts.some(({ type }) => type === OpCode.error) ? [] : txn.parts;
}

function effectOf(
  part: Exclude<Extract<Txn, { path: string }>, { type: typeof OpCode.check }>,
  before: ZnodeValue | undefined,
): Pick<PathChange, 'type' | 'after' | 'cause'> {
  switch (part.type) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL:
      return { type: 'create', after: copyOf(part) };
    case OpCode.delete:
      return { type: 'delete', after: undefined };
    case OpCode.deleteContainer:
      return { type: 'delete', after: undefined, cause: 'expired' };
    case OpCode.setData:
    case OpCode.reconfig:
      return { type: 'setData', after: copyOf({ data: part.data, acl: before?.acl ?? [] }) };
    case OpCode.setACL:
      return { type: 'setAcl', after: { data: before?.data ?? null, acl: part.acl } };
  }
}

function valueIn(tree: Tree, path: string): ZnodeValue | undefined {
  const znode = tree.znode(path);
  return znode && copyOf(znode);
}

function copyOf({ data, acl }: ZnodeValue): ZnodeValue {
  return { data: data && Uint8Array.from(data), acl };
}
