import type { SessionId } from '../common/types.ts';
import type { Database } from '../server/database/types.ts';
import type { Acl, Stat } from '../server/protocol/records.ts';

/** The state of an ensemble at one zxid, for reading. */
export type Tree = Pick<Database, 'lastZxid' | 'sessions' | 'znode' | 'descendantCount' | 'ephemerals' | 'snapshot'>;

/** What comparisons need of a znode. A znode of a {@link Tree} has it, and so has a {@link copyZnode}. */
export interface ZnodeView {
  readonly data: Uint8Array | null;
  readonly acl: readonly Acl[];
  readonly stat: Stat;
  /** The sequence number of the next child. */
  readonly storedCversion: number;
  /** The session of an ephemeral znode, or the mark of a container or TTL znode; see `server/database/tree/ephemeral-owner.ts`. */
  readonly storedEphemeralOwner: SessionId;
  /** Their names. */
  readonly children: Iterable<string>;
}

/** Znodes by path: a {@link Tree}, a {@link copySubtree}, or what a client has read from a running ensemble. */
export interface TreeView {
  znode(path: string): ZnodeView | undefined;
}

export function childPath(parent: string, name: string): string {
  return parent === '/' ? `/${name}` : `${parent}/${name}`;
}

/** The znode at `root` and all below it, depth first: parents before children, and siblings sorted by name. */
export function* walkTree(tree: TreeView, root: string): Generator<readonly [path: string, znode: ZnodeView]> {
  // No recursion: a path can be deeper than the stack.
  const pending = [root];
  for (let path = pending.pop(); path !== undefined; path = pending.pop()) {
    const znode = tree.znode(path);
    if (znode === undefined) continue;
    pushChildren(pending, path, znode.children);
    yield [path, znode];
  }
}

/** Adds the paths of children to a stack, from which they are then taken in the order of their names. */
export function pushChildren(stack: string[], parent: string, names: Iterable<string>): void {
  for (const name of [...names].sort().reverse()) stack.push(childPath(parent, name));
}

/** A copy that stays valid when further transactions are applied. */
export function copyZnode(znode: ZnodeView): ZnodeView {
  const { data, acl, stat, storedCversion, storedEphemeralOwner, children } = znode;
  return {
    data: data && Uint8Array.from(data),
    acl,
    stat,
    storedCversion,
    storedEphemeralOwner,
    children: [...children],
  };
}

/** A copy of the znodes at and below `root`, to compare with a later state of the same replay. */
export function copySubtree(tree: TreeView, root: string): TreeView {
  const znodes = new Map<string, ZnodeView>();
  for (const [path, znode] of walkTree(tree, root)) znodes.set(path, copyZnode(znode));
  return { znode: (path) => znodes.get(path) };
}
