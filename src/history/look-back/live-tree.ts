import { isFailure } from '../../client/errors.ts';
import type { Stat, ZooKeeper } from '../../client/zookeeper.ts';
import { isSameAcl } from '../changes/tree-diff.ts';
import { ancestorsOf, childPath, type TreeView, type ZnodeContent } from '../../state/replay/tree.ts';
import type { LiveZnode } from '../changes/write-plan.ts';
import { lifetimeMarker } from '../../protocol/lifetime-marker.ts';
import { EMPTY_STAT, type Acl } from '../../protocol/records.ts';

export interface LiveTreeOptions {
  /** What the subtree is compared with. It supplies what ACLs hide: the names of children to ask for, and the hashes of digests. */
  readonly expected?: TreeView<ZnodeContent> | undefined;
  readonly signal: AbortSignal;
  readonly onProgress: (znodes: number) => void;
}

/** Znodes that are read at once. Their requests stay below the default of `globalOutstandingLimit`. */
const BATCH_SIZE = 300;
const READ_ATTEMPTS = 5;

/** What ZooKeeper returns in place of a digest's hash to a client without the admin permission. */
const MASKED_HASH = ':x';

/**
 * Reads a subtree of a running ensemble, and its ancestors without their other children. It is not a snapshot: the tree can change while
 * it is read. Container and TTL znodes count as persistent, unless they are expected and the server knows {@link lifetimeMarker}.
 */
export async function readLiveTree(
  zk: ZooKeeper,
  root: string,
  { expected, signal, onProgress }: LiveTreeOptions,
): Promise<TreeView<LiveZnode>> {
  await repeatRead(() => zk.sync()).catch((error: unknown) => {
    if (!isFailure(error, 'notReadOnly')) throw error;
  });
  const znodes = new Map<string, LiveZnode>();
  const pending = [...ancestorsOf(root), root];
  while (pending.length > 0) {
    signal.throwIfAborted();
    const reads = pending.splice(-BATCH_SIZE).map(async (path) => {
      const znode = await readLiveZnode(zk, path, path.length >= root.length, expected?.znode(path));
      if (znode === undefined) return;
      znodes.set(path, znode);
      for (const name of znode.children) pending.push(childPath(path, name));
    });
    await Promise.all(reads);
    onProgress(znodes.size);
  }
  return { znode: (path) => znodes.get(path) };
}

/** Undefined if it does not exist. */
export async function readLiveZnode(
  zk: ZooKeeper,
  path: string,
  withChildren: boolean,
  expected?: Pick<ZnodeContent, 'acl' | 'children'>,
): Promise<LiveZnode | undefined> {
  try {
    return await repeatRead(async () => {
      // The ACL is read last. A version from the first reply then never vouches for a newer state than the one that was seen.
      const [{ data, stat }, { acl }, marked] = await Promise.all([
        zk.get(path),
        zk.getAcl(path),
        expected && zk.exists(lifetimeMarker(path)),
      ]);
      return {
        // A copy, because a reply is a view of a larger buffer.
        data: data && Uint8Array.from(data),
        acl: expected !== undefined && isSameAcl(expected.acl.map(masked), acl) ? expected.acl : acl,
        stat,
        storedCversion: counterOf(stat),
        storedEphemeralOwner: (marked?.czxid === stat.czxid ? marked : stat).ephemeralOwner,
        children: withChildren && stat.numChildren > 0 ? (await zk.children(path)).children : [],
      };
    });
  } catch (error) {
    if (isFailure(error, 'noNode')) return undefined;
    if (!isFailure(error, 'noAuth')) throw error;
    const children = withChildren ? [...(expected?.children ?? [])] : [];
    const unknown = { data: null, acl: [], stat: EMPTY_STAT, storedCversion: 0, storedEphemeralOwner: 0n };
    return { ...unknown, children, isHidden: true };
  }
}

/** The number of the next sequential child. `cversion` counts creations and deletions of children. */
export function counterOf({ cversion, numChildren }: Stat): number {
  return (cversion + numChildren) >>> 1;
}

/** Whether the server has withheld the hash of a digest. */
export function isMasked({ scheme, id }: Acl): boolean {
  return scheme === 'digest' && id.endsWith(MASKED_HASH);
}

/** Repeats a request without effect after a lost connection, as in an election. */
export async function repeatRead<T>(read: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await read();
    } catch (error) {
      if (!isFailure(error, 'connectionLoss') || attempt === READ_ATTEMPTS) throw error;
    }
  }
}

function masked(entry: Acl): Acl {
  return entry.scheme === 'digest' ? { ...entry, id: entry.id.replace(/:.*/s, MASKED_HASH) } : entry;
}
