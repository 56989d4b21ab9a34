import { Option, type Command } from 'commander';
import { ZNODE_MODES, type ZnodeMode } from '../../../client/zookeeper.ts';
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
import { printLines } from '../../command-line/output.ts';
import { deleteSubtree } from './delete-subtree.ts';
import { addReadCommands } from './read-commands.ts';
import { addSubtreeCommands } from './subtree-commands.ts';
import { watchZnode } from './watch.ts';
import { shellLetterOption } from './zkcli-options.ts';
import { formatStat } from '../../command-line/znode-format.ts';

interface CreateArguments {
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

  program
    .command('watch <path>')
    .summary('print the changes of a znode')
    .description(
      'Print the state of a znode, and then a line whenever its data or its list of children changes, until Ctrl-C. The znode need not exist. Changes in quick succession can appear as one.',
    )
    .addHelpText('after', examples('zabctl watch /config', 'zabctl watch /brokers/ids'))
    .action((path: string) => context.run((zk, signal) => printLines(watchZnode(zk, path, signal), signal)));

  program
    .command('create <path> [data] [acl]')
    .summary('create a znode')
    .description(
      'Create a znode and print its path. The parent must exist. With - as its data, the data is read from stdin.',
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
    .addHelpText(
      'after',
      ABOUT_ACLS +
        examples(
          'zabctl create /config \'{"debug": false}\'',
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
        return `${(await zk.create(path, bytes, settings)).path}\n`;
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
    .addOption(shellLetterOption(context, '-s', '--stat', 'without effect; for scripts of zkCli').hideHelp())
    .addHelpText(
      'after',
      examples(
        'zabctl set /config \'{"debug": true}\'',
        'zabctl set /config < app.json',
        'zabctl set /config new --version 7     # fails if it has changed since version 7',
      ),
    )
    .action((path: string, data: string | undefined, { version, base64 }: { version: string; base64?: boolean }) =>
      context.run(async (zk) => {
        const input = await context.readInput(data);
        return formatStat(
          await zk.set(path, base64 === true ? decodeBase64(input) : input, parseZnodeVersion(version)),
        );
      }),
    );

  program
    .command('delete <path>')
    .summary('delete a znode')
    .description('Delete a znode that has no children, or with --recursive a subtree.')
    .addOption(versionOption())
    .addOption(new Option('-R, --recursive', 'also delete its descendants, as delete-all does').conflicts('version'))
    .addHelpText('after', examples('zabctl delete /config', 'zabctl delete /config --version 7'))
    .action((path: string, { version, recursive }: { version: string; recursive?: boolean }) =>
      context.run(async (zk, signal) => {
        if (recursive === true) return await deleteSubtree(zk, path, signal);
        await zk.delete(path, parseZnodeVersion(version));
        return '';
      }),
    );

  program
    .command('delete-all <path>')
    .aliases(['deleteall', 'rmr'])
    .summary('delete a subtree')
    .description('Delete a znode and all its descendants, children first. A large subtree takes many transactions.')
    .option('-b, --batch-size <znodes>', 'the most deletions in one transaction (default: 1000)', parseBatchSize)
    .action((path: string, { batchSize }: { batchSize?: number }) =>
      context.run((zk, signal) => deleteSubtree(zk, path, signal, batchSize)),
    );

  program
    .command('count <path>')
    .alias('getAllChildrenNumber')
    .summary('print the number of descendants')
    .description('Print the number of all znodes below a znode.')
    .action((path: string) => context.run(async (zk) => `${await zk.descendantCount(path)}\n`));

  program
    .command('sync [path]')
    .summary('wait until the member has all committed writes')
    .description(
      'Wait until the connected member has all writes that were committed before, so that reads return them.',
    )
    .action((path: string | undefined) => context.run((zk) => zk.sync(path).then(() => '')));

  addSubtreeCommands(program, context);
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
