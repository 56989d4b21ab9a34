import { posix } from 'node:path';
import { isFailure } from '../../../client/errors.ts';
import type { Stat } from '../../../client/zookeeper.ts';
import { childPath } from '../../../state/replay/tree.ts';
import type { OutputArguments } from '../../command-line/output.ts';
import type { ZnodeReader } from './command-context.ts';
import { statFields } from '../../command-line/znode-format.ts';
import type { JsonLines } from '../../command-line/znode-json.ts';

/** How many siblings are read at once: a round trip for each znode would be slow, and all at once would burden the member. */
const BATCH_SIZE = 100;

type Lister = Pick<ZnodeReader, 'children'>;

interface Znode {
  readonly path: string;
  readonly children: readonly string[];
  /** Or why it could not be read. */
  readonly stat: Stat | 'no permission' | 'deleted';
}

/** A znode, and its place in a walk. */
export interface TreeEntry extends Znode {
  /** 0 for the root of the walk. */
  readonly level: number;
  readonly isLastSibling: boolean;
}

/** A znode and `depth` levels of its descendants, parents first. It is not a snapshot: the tree can change while it is read. */
export async function* treeEntries(zk: Lister, path: string, depth: number): AsyncGenerator<TreeEntry> {
  const root = { path, ...(await zk.children(path)), level: 0, isLastSibling: true };
  yield root;
  // No recursion: a chain of znodes can be deeper than the call stack.
  const levels = depth === 0 ? [] : [childrenOf(zk, root)];
  for (let siblings = levels.at(-1); siblings !== undefined; siblings = levels.at(-1)) {
    const next = await siblings.next();
    if (next.done === true) {
      levels.pop();
      continue;
    }
    yield next.value;
    if (levels.length < depth) levels.push(childrenOf(zk, next.value));
  }
}

/** Draws {@link treeEntries}. */
export async function* treeLines(
  zk: Lister,
  root: string,
  depth: number,
  format: OutputArguments['output'] = 'text',
): AsyncGenerator<string> {
  const indents = [''];
  for await (const entry of treeEntries(zk, root, depth)) {
    const { path, stat, level } = entry;
    if (format === 'json') {
      const line: JsonLines['tree'] = typeof stat === 'string' ? { path, error: stat } : { path, ...statFields(stat) };
      yield JSON.stringify(line);
    } else if (level === 0) yield label(path, entry, depth);
    else {
      const [branch, trunk] = entry.isLastSibling ? ['└── ', '    '] : ['├── ', '│   '];
      const indent = indents[level - 1] ?? '';
      indents[level] = indent + trunk;
      yield indent + branch + label(posix.basename(path), entry, depth);
    }
  }
}

async function* childrenOf(zk: Lister, parent: TreeEntry): AsyncGenerator<TreeEntry> {
  const names = parent.children.toSorted();
  for (let start = 0; start < names.length; start += BATCH_SIZE) {
    const paths = names.slice(start, start + BATCH_SIZE).map((name) => childPath(parent.path, name));
    const batch = await Promise.all(paths.map((path) => readZnode(zk, path)));
    for (const [index, znode] of batch.entries()) {
      yield { ...znode, level: parent.level + 1, isLastSibling: start + index === names.length - 1 };
    }
  }
}

async function readZnode(zk: Lister, path: string): Promise<Znode> {
  try {
    return { path, ...(await zk.children(path)) };
  } catch (error) {
    if (isFailure(error, 'noAuth')) return { path, children: [], stat: 'no permission' };
    if (isFailure(error, 'noNode')) return { path, children: [], stat: 'deleted' };
    throw error;
  }
}

function notesOf({ dataLength, ephemeralOwner }: Stat): string[] {
  return [...(dataLength === 0 ? [] : [`${dataLength} B`]), ...(ephemeralOwner === 0n ? [] : ['ephemeral'])];
}

function label(name: string, { children, stat, level }: TreeEntry, depth: number): string {
  const notes = typeof stat === 'string' ? [stat] : notesOf(stat);
  const all = level === depth && children.length > 0 ? [...notes, `children: ${children.length}`] : notes;
  return all.length === 0 ? name : `${name} (${all.join(', ')})`;
}
