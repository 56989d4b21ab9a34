import type { Command } from 'commander';
import { ZooKeeperError } from '../../client/errors.ts';
import type { TreeView, ZnodeView } from '../../history/tree.ts';
import { parseCount, parsePath } from '../command-line/arguments.ts';
import { examples } from '../command-line/help.ts';
import { depthOption } from '../command-line/look-back-options.ts';
import { asLines, outputOption, print, printLines, type OutputArguments } from '../command-line/output.ts';
import type { CommandContext, Operation, ZnodeReader } from './command-context.ts';
import { treeLines } from './tree.ts';
import { dataFields, formatStat, jsonLine, statFields } from './znode-format.ts';

const NEWLINE = 0x0a;

/** Adds the commands that read znodes, of the running ensemble or of its past. */
export function addReadCommands(program: Command, context: CommandContext): void {
  const readCommand = (usage: string): Command => {
    const command = program.command(usage).addOption(outputOption());
    return context.past?.addOptions(command) ?? command;
  };
  const read = async (command: Command, operation: Operation<ZnodeReader>): Promise<void> => {
    const tree = await context.past?.open(command);
    if (tree === undefined) await context.run(operation);
    else await print(await operation(readerOf(tree), new AbortController().signal));
  };

  readCommand('ls <path>')
    .summary('list the children of a znode')
    .description('List the names of the children of a znode, one on each line.')
    .addHelpText('after', examples('zabctl ls /', 'zabctl --server zoo1:2181,zoo2:2181 ls /brokers/ids'))
    .action((path: string, { output }: OutputArguments, command: Command) =>
      read(command, async (zk) => {
        const children = (await zk.children(path)).children.toSorted();
        return output === 'json' ? jsonLine({ path, children }) : asLines(children);
      }),
    );

  readCommand('get <path>')
    .summary('print the data of a znode')
    .description(
      'Print the data of a znode, unchanged. Only on a terminal and in the shell, a missing line break is added at the end. On a terminal, control characters are printed as escapes.',
    )
    .addHelpText(
      'after',
      examples(
        'zabctl get /config/app',
        'zabctl get /config/app > app.json',
        'zabctl get /config/app --from s3://backups/archive/ --at 2026-03-01T14:02:00Z',
      ),
    )
    .action((path: string, { output }: OutputArguments, command: Command) =>
      read(command, async (zk) => {
        const { data, stat } = await zk.get(path);
        if (output === 'json') return jsonLine({ path, ...dataFields(data), stat: statFields(stat) });
        const end = context.endsLines && data?.at(-1) !== NEWLINE ? [NEWLINE] : [];
        const bytes = Buffer.concat([data ?? new Uint8Array(), Uint8Array.from(end)]);
        return process.stdout.isTTY ? bytes.toString() : bytes;
      }),
    );

  readCommand('tree [path]')
    .summary('print a znode and its descendants')
    .description(
      'Print a znode and its descendants as a tree, with the size of their data. The default path is /. JSON has one line for each znode.',
    )
    .addOption(depthOption().argParser((text) => parseCount('--depth', text)))
    .addHelpText('after', examples('zabctl tree', 'zabctl tree /brokers --depth 2'))
    .action((path: string | undefined, options: OutputArguments & { depth?: number }, command: Command) =>
      read(command, (zk, signal) => {
        const { depth = Infinity, output } = options;
        return printLines(treeLines(zk, path ?? '/', depth, output), signal);
      }),
    );

  readCommand('stat <path>')
    .summary('print the metadata of a znode')
    .description('Print the metadata of a znode: its zxids, times, versions, owner, size and number of children.')
    .action((path: string, { output }: OutputArguments, command: Command) =>
      read(command, async (zk) => {
        const { stat } = await zk.get(path);
        return output === 'json' ? jsonLine({ path, ...statFields(stat) }) : formatStat(stat);
      }),
    );
}

/** Answers as a server would, but no ACL applies. */
function readerOf(tree: TreeView): ZnodeReader {
  const find = (path: string): ZnodeView => {
    const znode = tree.znode(parsePath(path));
    if (znode === undefined) throw new ZooKeeperError('noNode', path, 'at this point');
    return znode;
  };
  return {
    get: async (path) => find(path),
    getAcl: async (path) => find(path),
    async children(path) {
      const { children, stat } = find(path);
      return { children: [...children], stat };
    },
  };
}
