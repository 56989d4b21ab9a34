import { Option, type Command } from 'commander';
import { isFailure } from '../../../client/errors.ts';
import { ZNODE_MODES, type ZnodeMode, type ZooKeeper } from '../../../client/zookeeper.ts';
import type { Acl } from '../../../protocol/records.ts';
import { ancestorsOf } from '../../../state/replay/tree.ts';
import { ABOUT_ACLS, parseAcl } from '../../command-line/acl-text.ts';
import {
  invalidArgument,
  parseCount,
  parseTtlMs,
  parseZnodeVersion,
  versionOption,
} from '../../command-line/arguments.ts';
import type { CommandContext } from './command-context.ts';
import { examples } from '../../command-line/help.ts';
import { outputOption, printLines, type OutputArguments } from '../../command-line/output.ts';
import { deleteSubtree, listDeletions } from './delete-subtree.ts';
import { addDuCommand } from './du-command.ts';
import { addReadCommands } from './read-commands.ts';
import { addSubtreeCommands } from './subtree-commands.ts';
import { watchSubtree, watchZnode } from './watch.ts';
import { shellLetterOption } from './zkcli-options.ts';
import { formatStat, jsonLine, statFields } from '../../command-line/znode-format.ts';

interface DeleteArguments extends OutputArguments {
  readonly dryRun?: boolean;
}

interface CreateArguments extends OutputArguments {
  readonly parents?: boolean;
  readonly mode: ZnodeMode;
  readonly sequential?: boolean;
  readonly ephemeral?: boolean;
  readonly container?: boolean;
  readonly ttl?: number;
  readonly acl?: string;
}

/** Adds the commands that read and change znodes. */
export function addZnodeCommands(program: Command, context: CommandContext): void {
  addReadCommands(program, context);
  addDuCommand(program, context);

  program
    .command('watch <path>')
    .summary('print the changes of a znode')
    .description(
      'Print the state of a znode, and then a line whenever its data or its list of children changes, until Ctrl-C. The znode need not exist. Changes in quick succession can appear as one.',
    )
    .option('-R, --recursive', 'print a line, without data, for each change of the znode or a descendant')
    .addOption(outputOption())
    .addHelpText('after', examples('zabctl watch /config', 'zabctl watch /brokers/ids', 'zabctl watch -R /app -o json'))
    .action((path: string, { recursive, output }: OutputArguments & { recursive?: boolean }) =>
      context.run((zk, signal) =>
        printLines((recursive === true ? watchSubtree : watchZnode)(zk, path, signal, output), signal),
      ),
    );

  program
    .command('create <path> [data] [acl]')
    .summary('create a znode')
    .description(
      'Create a znode and print its path. The parent must exist, unless --parents is set. With - as its data, the data is read from stdin.',
    )
    .addOption(
      new Option(
        '-m, --mode <mode>',
        'sequential: a number is appended to the path; ephemeral: deleted when zabctl ends; container: deleted after its last child; TTL: deleted after --ttl without children and changes',
      )
        .choices(ZNODE_MODES)
        .default('persistent'),
    )
    .addOption(shellLetterOption(context, '-s', '--sequential', 'in place of a sequential mode').conflicts('mode'))
    .addOption(new Option('-e, --ephemeral', 'in place of an ephemeral mode').conflicts(['mode', 'ttl']))
    .addOption(
      new Option('-c, --container', 'in place of that mode').conflicts(['mode', 'ttl', 'ephemeral', 'sequential']),
    )
    .addOption(
      shellLetterOption(
        context,
        '-t',
        '--ttl <milliseconds>',
        'a TTL; the servers need extendedTypesEnabled',
      ).argParser(parseTtlMs),
    )
    .option('--acl <acl>', 'the ACL, in place of the third argument (default: world:anyone:cdrwa)')
    .option('-p, --parents', 'first create the missing ancestors: persistent, without data, and with the same ACL')
    .addOption(outputOption())
    .addHelpText(
      'after',
      ABOUT_ACLS +
        examples(
          'zabctl create /config \'{"debug": false}\'',
          'zabctl create -p /apps/shop/config',
          'zabctl create /config - < app.json',
          'zabctl create /jobs/job- --mode persistentSequential   # creates /jobs/job-0000000000',
          'zabctl --auth digest:shop:secret create /shop --acl auth::cdrwa',
        ),
    )
    .action((path: string, data: string | undefined, acl: string | undefined, options: CreateArguments) =>
      context.run(async (zk) => {
        if (acl !== undefined && options.acl !== undefined) throw invalidArgument('there are two ACLs; remove one');
        const aclText = acl ?? options.acl;
        const settings = {
          mode: modeOf(options),
          ...(options.ttl !== undefined && { ttlMs: options.ttl }),
          ...(aclText !== undefined && { acl: parseAcl(aclText) }),
        };
        const bytes = data === undefined ? null : await context.readInput(data);
        const created = await zk.create(path, bytes, settings).catch(async (error: unknown) => {
          if (options.parents !== true || !isFailure(error, 'noNode')) throw error;
          await createAncestors(zk, path, settings.acl);
          return await zk.create(path, bytes, settings);
        });
        return options.output === 'json' ? jsonLine({ path: created.path }) : `${created.path}\n`;
      }),
    );

  program
    .command('set <path> [data]')
    .summary('replace the data of a znode')
    .description(
      'Replace the data of a znode and print its new metadata. Without data, or with -, the data is read from stdin.',
    )
    .addOption(versionOption())
    .option('-b, --base64', 'the data is in Base64')
    .addOption(outputOption())
    .addOption(shellLetterOption(context, '-s', '--stat', 'without effect; for scripts of zkCli').hideHelp())
    .addHelpText(
      'after',
      examples(
        'zabctl set /config \'{"debug": true}\'',
        'zabctl set /config < app.json',
        'zabctl set /config new --version 7     # fails if it has changed since version 7',
      ),
    )
    .action(
      (
        path: string,
        data: string | undefined,
        { version, base64, output }: OutputArguments & { version: string; base64?: boolean },
      ) =>
        context.run(async (zk) => {
          const input = await context.readInput(data);
          const stat = await zk.set(path, base64 === true ? decodeBase64(input) : input, parseZnodeVersion(version));
          return output === 'json' ? jsonLine({ path, ...statFields(stat) }) : formatStat(stat);
        }),
    );

  program
    .command('delete <path>')
    .summary('delete a znode')
    .description('Delete a znode that has no children, or with --recursive a subtree.')
    .addOption(versionOption())
    .addOption(new Option('-R, --recursive', 'also delete its descendants, as delete-all does').conflicts('version'))
    .addOption(dryRunOption())
    .addOption(outputOption())
    .addHelpText(
      'after',
      examples('zabctl delete /config', 'zabctl delete /config --version 7', 'zabctl delete -R /jobs --dry-run'),
    )
    .action(
      (
        path: string,
        { version, recursive, dryRun, output }: DeleteArguments & { version: string; recursive?: boolean },
      ) =>
        context.run(async (zk, signal) => {
          if (dryRun === true && recursive !== true)
            throw invalidArgument('--dry-run lists a subtree; add --recursive');
          if (dryRun === true) return await printLines(listDeletions(zk, path, output), signal);
          if (recursive === true) await deleteSubtree(zk, path, signal);
          else await zk.delete(path, parseZnodeVersion(version));
          return deleted(path, output);
        }),
    );

  program
    .command('delete-all <path>')
    .aliases(['deleteall', 'rmr'])
    .summary('delete a subtree')
    .description('Delete a znode and all its descendants, children first. A large subtree takes many transactions.')
    .option('-b, --batch-size <znodes>', 'the most deletions in one transaction (default: 1000)', parseBatchSize)
    .addOption(dryRunOption())
    .addOption(outputOption())
    .action((path: string, { batchSize, dryRun, output }: DeleteArguments & { batchSize?: number }) =>
      context.run(async (zk, signal) => {
        if (dryRun === true) return await printLines(listDeletions(zk, path, output), signal);
        await deleteSubtree(zk, path, signal, batchSize);
        return deleted(path, output);
      }),
    );

  program
    .command('count <path>')
    .alias('getAllChildrenNumber')
    .summary('print the number of descendants')
    .description('Print the number of all znodes below a znode.')
    .addOption(outputOption())
    .action((path: string, { output }: OutputArguments) =>
      context.run(async (zk) => {
        const descendants = await zk.descendantCount(path);
        return output === 'json' ? jsonLine({ path, descendants }) : `${descendants}\n`;
      }),
    );

  program
    .command('sync [path]')
    .summary('wait until the member has all committed writes')
    .description(
      'Wait until the connected member has all writes that were committed before, so that reads return them.',
    )
    .addOption(outputOption())
    .action((path: string | undefined, { output }: OutputArguments) =>
      context.run(async (zk) => {
        await zk.sync(path);
        return output === 'json' ? jsonLine({ path: path ?? '/', synced: true }) : '';
      }),
    );

  addSubtreeCommands(program, context);
}

function dryRunOption(): Option {
  return new Option('--dry-run', 'only list the znodes of the subtree');
}

function deleted(path: string, output: OutputArguments['output']): string {
  return output === 'json' ? jsonLine({ path, deleted: true }) : '';
}

/** Only missing ones are created, because the login may lack the permission to create those that exist. */
async function createAncestors(zk: ZooKeeper, path: string, acl: readonly Acl[] | undefined): Promise<void> {
  const missing: string[] = [];
  for (const ancestor of [...ancestorsOf(path)].sort((a, b) => b.length - a.length)) {
    const stat = await zk.exists(ancestor).catch((error: unknown) => {
      if (!isFailure(error, 'noAuth')) throw error;
      return 'hidden';
    });
    if (stat !== undefined) break;
    missing.unshift(ancestor);
  }
  for (const ancestor of missing) {
    await zk.create(ancestor, null, acl && { acl }).catch((error: unknown) => {
      if (!isFailure(error, 'nodeExists')) throw error;
    });
  }
}

function modeOf({ mode, sequential, ephemeral, container, ttl }: CreateArguments): ZnodeMode {
  if (mode !== 'persistent') {
    if (mode.endsWith('Ttl') === (ttl !== undefined)) return mode;
    throw invalidArgument(
      '--ttl and a mode with a TTL need each other; write for example --mode persistentTtl --ttl 60000',
    );
  }
  if (container === true) return 'container';
  if (ephemeral === true) return sequential === true ? 'ephemeralSequential' : 'ephemeral';
  if (ttl !== undefined) return sequential === true ? 'persistentSequentialTtl' : 'persistentTtl';
  return sequential === true ? 'persistentSequential' : mode;
}

function decodeBase64(text: Uint8Array): Uint8Array {
  try {
    return Uint8Array.fromBase64(Buffer.from(text).toString());
  } catch {
    throw invalidArgument('the data is not Base64; correct it, or leave out --base64');
  }
}

function parseBatchSize(text: string): number {
  const size = parseCount('--batch-size', text);
  if (size > 0) return size;
  throw invalidArgument('--batch-size is 0; write for example --batch-size 100');
}
