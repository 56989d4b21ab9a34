import { readFileSync } from 'node:fs';
import { Option, type Command } from 'commander';
import { CONFIG_PATH, type ZooKeeper } from '../../../client/zookeeper.ts';
import { invalidArgument, parseConfigVersion, parseServerId } from '../../command-line/arguments.ts';
import type { CommandContext } from './command-context.ts';
import { examples } from '../../command-line/help.ts';
import { outputOption, printWarning, type OutputArguments } from '../../command-line/output.ts';
import { jsonLine } from '../../command-line/znode-format.ts';
import { addStatOption, addWatchOption, statIfAsked, type ZkCliArguments } from './zkcli-options.ts';

interface ReconfigOptions extends ZkCliArguments, OutputArguments {
  readonly file?: string;
  readonly joining?: readonly string[];
  readonly leaving?: readonly string[];
  readonly members?: readonly string[];
  readonly version?: string;
}

const RECONFIG_NOTES = `
On Kubernetes, use kubectl scale cc/NAME instead: the operator changes the members.

A server is a line of the configuration, server.4=HOST:2888:3888:participant;2181,
or with :observer for a member without a vote. Start it before you add it.
--auth needs a user with write permission on /zookeeper/config.
`;

/** Adds the commands that read and change the members of the ensemble. */
export function addEnsembleCommands(program: Command, context: CommandContext): void {
  const metadata = async (zk: ZooKeeper, options: ZkCliArguments): Promise<string> => {
    if (options.stat !== true && options.watch !== true) return '';
    return statIfAsked(options, (await zk.get(CONFIG_PATH, options.watch === true ? context.watcher : undefined)).stat);
  };

  addWatchOption(addStatOption(program.command('config'), context), context)
    .summary('print the members of the ensemble')
    .description('Print a line for each member of the ensemble, and the version of this configuration.')
    .option('-c, --clients', 'print only the version and the connect string for clients')
    .addOption(outputOption())
    .action((options: ZkCliArguments & OutputArguments & { clients?: boolean }) =>
      context.run(async (zk) => {
        // The watch is set first, so that no change after the printed one is missed.
        const stat = await metadata(zk, options);
        const config = await zk.getConfig();
        if (options.output === 'json') return configJson(config);
        return `${options.clients === true ? clientConfig(config) : config}\n${stat}`;
      }),
    );

  addStatOption(program.command('reconfig'), context)
    .summary('add, change or remove members')
    .description('Add, change or remove members of the ensemble, and print the new configuration.')
    .option('-j, --joining <server...>', 'members to add, or to change if the id exists')
    .option('-l, --leaving <id...>', 'ids of members to remove')
    .option('-m, --members <server...>', 'the complete new list of members, instead of --joining and --leaving')
    .addOption(new Option('--file <file>', 'a file with the server lines for --members').conflicts('members'))
    .option(
      '-v, --version <version>',
      'fail if the configuration has another version, as printed by config after version=',
    )
    .addOption(outputOption())
    .addHelpText(
      'after',
      RECONFIG_NOTES +
        examples(
          "zabctl reconfig --joining 'server.4=zoo4:2888:3888:participant;2181'",
          'zabctl reconfig --leaving 4',
          'zabctl reconfig --leaving 4 --version 100000003',
        ),
    )
    .action((options: ReconfigOptions) =>
      context.run(async (zk) => {
        if ((options.joining ?? options.leaving ?? options.members ?? options.file) === undefined) {
          printWarning(
            'only the version changes; name a change with --joining, --leaving, --members or --file; config prints the members',
          );
        }
        const leaving = options.leaving?.map(parseServerId) ?? [];
        const version = options.version === undefined ? {} : { version: parseConfigVersion(options.version) };
        const members = options.file === undefined ? {} : { members: readServerLines(options.file) };
        if (leaving.length > 0) warnOfUnknownMembers(leaving, await zk.getConfig());
        const config = await zk.reconfig({ ...options, leaving, ...members, ...version });
        return options.output === 'json' ? configJson(config) : `${config}\n${await metadata(zk, options)}`;
      }),
    );
}

/** The servers ignore such an id, so that a removal can be repeated. */
function warnOfUnknownMembers(ids: readonly number[], config: string): void {
  const members = Array.from(config.matchAll(/^server\.(\d+)=/gm), ([, id]) => id);
  for (const id of ids.filter((each) => !members.includes(String(each)))) {
    printWarning(`${id} is not a member; the members are ${members.join(', ')}`);
  }
}

/** Programs read it: never rename or remove a field. */
function configJson(config: string): string {
  const servers = Array.from(config.matchAll(/^server\.(\d+)=(.*)$/gm), ([, id, address = '']) => ({
    id: Number(id),
    address,
    role: /:observer(;|$)/.test(address) ? 'observer' : 'participant',
  }));
  const [version, clients] = clientConfig(config).split(' ');
  return jsonLine({ version, servers, clients });
}

/** As zkCli prints it: `VERSION HOST:PORT,HOST:PORT`. A member that listens on all addresses is named by its host. */
export function clientConfig(config: string): string {
  const servers = config.matchAll(/^server\.\d+=(\[.*?\]|[^:]*)[^;\n]*;(?:([^;\n]*):)?(\d+)(?:;.*)?$/gm);
  const addresses = servers.map(([, host, own = '0.0.0.0', port]) => `${own === '0.0.0.0' ? host : own}:${port}`);
  return `${/^version=(.*)$/m.exec(config)?.[1] ?? ''} ${[...addresses].join(',')}`;
}

function readServerLines(file: string): string[] {
  let text;
  try {
    text = readFileSync(file, 'utf8');
  } catch (error) {
    throw invalidArgument(`cannot read ${file} (${String(error)}); correct --file`);
  }
  const lines = text.split('\n').map((line) => line.replaceAll(/\s/g, ''));
  const members = lines.filter((line) => /^(server|group|weight)\./.test(line));
  if (members.length > 0) return members;
  throw invalidArgument(`${file} has no line server.N=...; write one for each member`);
}
