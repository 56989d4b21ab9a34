import type { Command } from 'commander';
import { printableLine } from '../../../common/text.ts';
import { aclBytes } from '../../../state/database/tree/size-estimate.ts';
import { znodeBytes } from '../../../state/replay/znode-size.ts';
import { parseCount } from '../../command-line/arguments.ts';
import { examples } from '../../command-line/help.ts';
import { printUnchanged, printWarning, type OutputArguments } from '../../command-line/output.ts';
import { formatCount, withProgress } from '../../command-line/progress.ts';
import { formatBytes, table } from '../../command-line/table.ts';
import { jsonLine } from '../../command-line/znode-format.ts';
import type { CommandContext, ZnodeReader } from './command-context.ts';
import { readCommand, runRead } from './read-commands.ts';
import { treeEntries } from './tree.ts';

/** How many children of a znode are shown. */
const PARTS_MAX = 10;
const DEPTH_MAX = 100;
/** Without `--depth`: below the first level, only subtrees with this share of the total are shown. */
const SHARE_MIN = 0.05;

/** The JSON of `zabctl du`: never rename or remove a field. */
interface Usage {
  readonly path: string;
  bytes: number;
  znodes: number;
  /** The largest first. */
  parts: Usage[];
}

export function addDuCommand(program: Command, context: CommandContext): void {
  readCommand(program, context, 'du [path]')
    .summary('print which subtrees take the memory')
    .description(
      `Print the memory that a subtree takes on each member, and its largest parts, up to ${PARTS_MAX} for each znode. The size counts the record, the path and the data of each znode. For /, the default, the total includes the ACLs and is the data size that status prints.`,
    )
    .option(
      '-d, --depth <levels>',
      `how many levels to print (default: one, and deeper subtrees with ${100 * SHARE_MIN}% of the total)`,
      (text) => parseCount('--depth', text),
    )
    .addHelpText(
      'after',
      examples('zabctl du', 'zabctl du /jobs --depth 2', 'zabctl du --from s3://backups/archive/ --at -1h'),
    )
    .action((path: string | undefined, { depth, output }: OutputArguments & { depth?: number }, command: Command) =>
      runRead(context, command, async (zk, signal) => {
        const { root, sharedBytes } = await measure(zk, path ?? '/', depth, signal);
        if (depth === undefined) for (const part of root.parts) dropSmall(part, SHARE_MIN * root.bytes);
        const totalBytes = root.bytes + sharedBytes;
        if (output === 'json') return jsonLine({ totalBytes, sharedBytes, ...root });
        const row = (bytes: number, znodes: string, name: string): string[] => [
          formatBytes(bytes),
          `${Math.round((100 * bytes) / totalBytes)}%`,
          znodes,
          printableLine(name),
        ];
        const rows = [...linesOf(root, '')].map(({ bytes, znodes, path }) => row(bytes, formatCount(znodes), path));
        if (sharedBytes > 0)
          rows.push(row(sharedBytes, '', '(ACLs, which znodes share)'), row(totalBytes, '', '(total)'));
        await printUnchanged(`${table(['MEMORY', 'SHARE', 'ZNODES', 'PATH'], rows)}\n`);
        return '';
      }),
    );
}

/** Keeps only the largest parts of each znode, so that its memory does not grow with the tree. */
async function measure(
  zk: ZnodeReader,
  start: string,
  depth: number | undefined,
  signal: AbortSignal,
): Promise<{ root: Usage; sharedBytes: number }> {
  const acls = new Map<string, number>();
  const isWholeTree = start === '/' && zk.chroot === '';
  // One request for a leaf gives both its size and its ACL.
  const children: ZnodeReader['children'] = async (path) => {
    const { acl, stat } = await zk.getAcl(path);
    if (isWholeTree) acls.set(JSON.stringify(acl), aclBytes(acl));
    return stat.numChildren === 0 ? { children: [], stat } : await zk.children(path);
  };
  const open: Usage[] = [];
  const closeDownTo = (level: number): void => {
    while (open.length > level) {
      const [part, parent] = [open.pop(), open.at(-1)];
      if (part === undefined || parent === undefined) return;
      parent.bytes += part.bytes;
      parent.znodes += part.znodes;
      if (depth === undefined) dropSmall(part, SHARE_MIN * part.bytes);
      if (open.length <= Math.min(depth ?? DEPTH_MAX, DEPTH_MAX))
        parent.parts = [...parent.parts, part].sort((a, b) => b.bytes - a.bytes).slice(0, PARTS_MAX);
    }
  };
  const hidden = { count: 0, example: '' };
  await withProgress(async (show) => {
    let count = 0;
    for await (const { path, stat, level } of treeEntries({ children }, start, Infinity)) {
      signal.throwIfAborted();
      show(`Read ${formatCount(++count)} znodes`);
      if (stat === 'deleted') continue;
      if (stat === 'no permission' && hidden.count++ === 0) hidden.example = path;
      closeDownTo(level);
      const fullPath = zk.chroot !== '' && path === '/' ? zk.chroot : zk.chroot + path;
      open.push({
        path,
        bytes: znodeBytes(fullPath, typeof stat === 'string' ? 0 : stat.dataLength),
        znodes: 1,
        parts: [],
      });
    }
  });
  closeDownTo(1);
  if (hidden.count > 0)
    printWarning(
      `the sizes lack the data and the descendants of znodes that this login may not read (${formatCount(hidden.count)}), such as ${hidden.example}`,
    );
  const [root = { path: start, bytes: 0, znodes: 0, parts: [] }] = open;
  // A member counts the root twice, as ZooKeeper does.
  return { root, sharedBytes: isWholeTree ? acls.values().reduce((sum, bytes) => sum + bytes, znodeBytes('', 0)) : 0 };
}

function dropSmall(usage: Usage, bytesMin: number): void {
  usage.parts = usage.parts.filter(({ bytes }) => bytes >= bytesMin);
  for (const part of usage.parts) dropSmall(part, bytesMin);
}

function* linesOf({ path, bytes, znodes, parts }: Usage, indent: string): Generator<Omit<Usage, 'parts'>> {
  yield { path: indent + path, bytes, znodes };
  for (const part of parts) yield* linesOf(part, `${indent}  `);
  const rest = parts.reduce((sum, part) => ({ bytes: sum.bytes - part.bytes, znodes: sum.znodes - part.znodes }), {
    bytes,
    znodes,
  });
  if (parts.length > 0 && rest.znodes > 1) yield { path: `${indent}  (the rest)`, ...rest };
}
