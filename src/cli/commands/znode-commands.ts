import { Option, type Command } from 'commander';
import { ZNODE_MODES, type ZnodeMode } from '../../client/zookeeper.ts';
import { invalidArgument, parseTtlMs, parseZnodeVersion } from '../command-line/arguments.ts';
import type { CommandContext } from './command-context.ts';
import { examples } from '../command-line/help.ts';
import { printLines } from '../command-line/output.ts';
import { addReadCommands } from './read-commands.ts';
import { watchZnode } from './watch.ts';
import { formatStat } from './znode-format.ts';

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
    .command('create <path> [data]')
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
    .option('--ttl <milliseconds>', 'for the modes with a TTL; the servers need extendedTypesEnabled', parseTtlMs)
    .addHelpText(
      'after',
      examples(
        'zabctl create /config \'{"debug": false}\'',
        'zabctl create /config - < app.json',
        'zabctl create /jobs/job- --mode persistentSequential   # creates /jobs/job-0000000000',
      ),
    )
    .action((path: string, data: string | undefined, { mode, ttl }: { mode: ZnodeMode; ttl?: number }) =>
      context.run(async (zk) => {
        if (mode.endsWith('Ttl') !== (ttl !== undefined)) {
          throw invalidArgument(
            '--ttl and a mode with a TTL need each other; write for example --mode persistentTtl --ttl 60000',
          );
        }
        const bytes = data === undefined ? null : await context.readInput(data);
        return `${(await zk.create(path, bytes, { mode, ...(ttl !== undefined && { ttlMs: ttl }) })).path}\n`;
      }),
    );

  program
    .command('set <path> [data]')
    .summary('replace the data of a znode')
    .description(
      'Replace the data of a znode and print its new metadata. Without data, or with -, the data is read from stdin.',
    )
    .addOption(versionOption())
    .addHelpText(
      'after',
      examples(
        'zabctl set /config \'{"debug": true}\'',
        'zabctl set /config < app.json',
        'zabctl set /config new --version 7     # fails if it has changed since version 7',
      ),
    )
    .action((path: string, data: string | undefined, { version }: { version: string }) =>
      context.run(async (zk) =>
        formatStat(await zk.set(path, await context.readInput(data), parseZnodeVersion(version))),
      ),
    );

  program
    .command('delete <path>')
    .summary('delete a znode')
    .description('Delete a znode that has no children.')
    .addOption(versionOption())
    .addHelpText('after', examples('zabctl delete /config', 'zabctl delete /config --version 7'))
    .action((path: string, { version }: { version: string }) =>
      context.run(async (zk) => {
        await zk.delete(path, parseZnodeVersion(version));
        return '';
      }),
    );
}

function versionOption(): Option {
  return new Option(
    '-v, --version <number>',
    'fail if the znode has another version, as printed by stat; -1 accepts every version',
  ).default('-1');
}
