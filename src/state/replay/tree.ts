import type { SessionId } from '../../common/types.ts';
import {
  CONTAINER_OWNER,
  ownerHigh,
  ownerKind,
  ownerLow,
  ttlMsOf,
  ttlOwner,
} from '../database/tree/ephemeral-owner.ts';
import type { Database } from '../database/types.ts';
import type { Acl, Stat } from '../../protocol/records.ts';

/** The state of an ensemble at one zxid, for reading. */
export type Tree = Pick<Database, 'lastZxid' | 'sessions' | 'znode' | 'descendantCount' | 'ephemerals' | 'snapshot'>;

/** What it takes to create a znode again. */
export interface ZnodeContent {
  readonly data: Uint8Array | null;
  readonly acl: readonly Acl[];
  /** The sequence number of the next child. */
  readonly storedCversion: number;
  /** The session of an ephemeral znode, or the mark of a container or TTL znode; see `../database/tree/ephemeral-owner.ts`. */
  readonly storedEphemeralOwner: SessionId;
  /** Their names. */
  readonly children: Iterable<string>;
}

/** What comparisons need of a znode. A znode of a {@link Tree} has it. */
export interface ZnodeView extends ZnodeContent {
  readonly stat: Stat;
}

/** Znodes by path: a {@link Tree}, or what a client has read from a running ensemble or a file. */
export interface TreeView<Znode = ZnodeView> {
  znode(path: string): Znode | undefined;
}

/** When a znode is deleted without a request. */
export type Lifetime =
  | { readonly mode: 'persistent' | 'ephemeral' | 'container' }
  | { readonly mode: 'persistentTtl'; readonly ttlMs: number };

export function lifetimeOf({ storedEphemeralOwner: owner }: ZnodeContent): Lifetime {
  const kind = ownerKind(ownerHigh(owner), ownerLow(owner));
  if (kind === 'ttl') return { mode: 'persistentTtl', ttlMs: ttlMsOf(owner) };
  return { mode: ({ none: 'persistent', session: 'ephemeral', container: 'container' } as const)[kind] };
}

/** The counterpart of {@link lifetimeOf}, for a znode without a session. */
export function ownerOf(lifetime: Lifetime): SessionId {
  if (lifetime.mode === 'persistentTtl') return ttlOwner(lifetime.ttlMs);
  return lifetime.mode === 'container' ? CONTAINER_OWNER : 0n;
}

/** The parent of `/` is `/`. */
export function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || '/';
}

/** The nearest comes first, and `/` last. */
export function* ancestorsOf(path: string): Generator<string> {
  for (let at = path; at !== '/';) yield (at = parentOf(at));
}

export function isAtOrBelow(path: string, root: string): boolean {
  return root === '/' || (path.startsWith(root) && (path.length === root.length || path[root.length] === '/'));
}

/** The path that a znode at or below `from` has when that subtree is at `to`. */
export function rebasePath(path: string, from: string, to: string): string {
  return path === from ? to : childPath(to, path.slice(childPath(from, '').length));
}

/** The subtree at `from`, as if it were at `to`. It has nothing else. */
export function rebase<Znode>(tree: TreeView<Znode>, from: string, to: string): TreeView<Znode> {
  return { znode: (path) => (isAtOrBelow(path, to) ? tree.znode(rebasePath(path, to, from)) : undefined) };
}

export function childPath(parent: string, name: string): string {
  return parent === '/' ? `/${name}` : `${parent}/${name}`;
}

/** The znode at `root` and all below it, depth first: parents before children, and siblings sorted by name. */
export function* walkTree<Znode extends ZnodeContent>(
  tree: TreeView<Znode>,
  root: string,
): Generator<readonly [path: string, znode: Znode]> {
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
