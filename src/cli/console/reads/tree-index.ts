import type { SubtreeEntry } from '../../../common/admin-api.ts';
import { ancestorsOf, parentOf } from '../../../state/replay/tree.ts';
import { znodeBytes } from '../../../state/replay/znode-size.ts';
import type { SubtreeSize } from '../api.ts';

/** How many children of a znode the picture of sizes has. */
const PARTS_MAX = 40;
/** No path contains it. */
const SEPARATOR = '\0';

interface Subtree {
  readonly path: string;
  bytes: number;
  znodes: number;
}

interface Parent extends Subtree {
  /** Its children that have children. */
  readonly parents: Parent[];
  /** The largest of the others. */
  leaves: Subtree[];
}

/** The paths and sizes of a tree, without an object for each leaf. */
export class TreeIndex {
  /** The ephemeral znodes of each session. */
  readonly ephemerals = new Map<string, string[]>();
  readonly #root: Parent = { path: '/', bytes: znodeBytes('/', 0), znodes: 1, parents: [], leaves: [] };
  readonly #parents = new Map<string, Parent>([['/', this.#root]]);
  /** The paths of each page as one string, which is a fifth of the memory and quick to search. */
  readonly #pages: string[] = [];

  get znodes(): number {
    return this.#root.znodes;
  }

  /** Parents must come before their children. */
  add(entries: readonly SubtreeEntry[]): void {
    this.#pages.push(entries.map(([path]) => SEPARATOR + path).join('') + SEPARATOR);
    for (const [parentPath, children] of Map.groupBy(entries, ([path]) => parentOf(path))) {
      const parent = this.#parentAt(parentPath);
      let total = 0;
      for (const [path, dataLength, numChildren, owner] of children) {
        const size = { path, bytes: znodeBytes(path, dataLength), znodes: 1 };
        total += size.bytes;
        if (numChildren > 0) Object.assign(this.#parentAt(path), size);
        else parent.leaves.push(size);
        if (owner !== undefined) this.ephemerals.getOrInsertComputed(owner, () => []).push(path);
      }
      if (parent.leaves.length > PARTS_MAX) parent.leaves = largest(parent.leaves, 'bytes');
      for (const path of [parentPath, ...ancestorsOf(parentPath)]) {
        const subtree = this.#parentAt(path);
        subtree.bytes += total;
        subtree.znodes += children.length;
      }
    }
  }

  /** The paths that were added last, the newest first. The oldest of all is `/`. */
  *newestPaths(): Generator<string> {
    for (const page of this.#pages.toReversed()) yield* page.split(SEPARATOR).slice(1, -1).reverse();
    yield '/';
  }

  /** The paths that contain a text, in any case. */
  *search(text: string): Generator<string> {
    const pattern = new RegExp(RegExp.escape(text), 'i');
    for (const page of this.#pages) {
      if (pattern.test(page)) yield* page.split(SEPARATOR).filter((path) => pattern.test(path));
    }
  }

  sizes(path: string, by: 'bytes' | 'znodes'): { total: SubtreeSize | undefined; parts: SubtreeSize[] } {
    const parent = this.#parents.get(path);
    const sizeOf = ({ path, bytes, znodes }: Subtree): SubtreeSize => ({ path, bytes, znodes });
    const parts = parent === undefined ? [] : largest([...parent.parents, ...parent.leaves], by);
    return { total: parent && sizeOf(parent), parts: parts.map(sizeOf) };
  }

  #parentAt(path: string): Parent {
    return this.#parents.getOrInsertComputed(path, () => {
      const parent = { path, bytes: 0, znodes: 0, parents: [], leaves: [] };
      this.#parentAt(parentOf(path)).parents.push(parent);
      return parent;
    });
  }
}

function largest(subtrees: Subtree[], by: 'bytes' | 'znodes'): Subtree[] {
  return subtrees.sort((a, b) => b[by] - a[by]).slice(0, PARTS_MAX);
}
