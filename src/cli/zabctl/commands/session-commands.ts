import { Argument, Option, type Command } from 'commander';
import { ZooKeeperError } from '../../../client/errors.ts';
import type { WatchKind, Watcher } from '../../../client/watches.ts';
import { VERSION } from '../../../common/version.ts';
import { invalidArgument, parseCount } from '../../command-line/arguments.ts';
import { asLines, print } from '../../command-line/output.ts';
import type { CommandContext } from './command-context.ts';

/** What these commands change in a shell. */
export interface ShellSession extends CommandContext {
  readonly watcher: Watcher;
  /** The earlier lines, without those that have a password. */
  readonly history: readonly string[];
  printsWatches: boolean;
  /** Ends the session. The next command begins a new one, at `server` if that is given. */
  reconnect(server?: string): Promise<void>;
  /** @throws Error if the line fails. */
  runLine(line: string): Promise<void>;
}

const WATCH_MODES = { PERSISTENT: 'persistent', PERSISTENT_RECURSIVE: 'recursive' } as const;

/** The options of zkCli's `removewatches`. */
const REMOVED_KINDS: readonly (readonly [flag: string, kind: Exclude<WatchKind, 'exists'>])[] = [
  ['-c', 'children'],
  ['-d', 'data'],
  ['-p', 'persistent'],
  ['-r', 'recursive'],
];

/** Adds the commands of zkCli that only make sense while a session lasts, under its names. */
export function addSessionCommands(program: Command, shell: ShellSession): void {
  program
    .command('addauth <scheme> <credentials>')
    .summary('log in, for example with digest user:password')
    .action((scheme: string, credentials: string) =>
      shell.run(async (zk) => {
        zk.addAuth(scheme, credentials);
        // The client does not wait for the answer to a login, which precedes that of this request.
        await zk.exists('/').catch(() => undefined);
        if (zk.state === 'authFailed') throw new ZooKeeperError('authFailed', '', 'the session has ended');
        return '';
      }),
    );

  program
    .command('getEphemerals [prefix]')
    .summary('list the ephemeral znodes of this session')
    .action((prefix: string | undefined) => shell.run(async (zk) => asLines((await zk.ephemerals(prefix)).toSorted())));

  program
    .command('addWatch <path>')
    .summary('print a line at every change of a znode or subtree')
    .addOption(new Option('-m, --mode <mode>').choices(Object.keys(WATCH_MODES)).default('PERSISTENT_RECURSIVE'))
    .action((path: string, { mode }: { mode: keyof typeof WATCH_MODES }) =>
      shell.run((zk) => zk.addWatch(path, WATCH_MODES[mode], shell.watcher).then(() => '')),
    );

  const remove = program
    .command('removewatches <path>')
    .summary('remove the watches of a znode')
    .option('-a, --any', 'watches of all kinds, which is the default')
    .option('-l, --local', 'without effect; the command waits for a connection')
    .action((path: string, options: Readonly<Record<string, boolean>>) =>
      shell.run(async (zk) => {
        const kinds = REMOVED_KINDS.map(([, kind]) => kind).filter((kind) => options[kind] === true);
        for (const kind of kinds.length === 0 ? (['any'] as const) : kinds) await zk.removeWatches(path, kind);
        return '';
      }),
    );
  for (const [flag, kind] of REMOVED_KINDS) remove.option(`${flag}, --${kind}`, 'only watches of this kind');

  program
    .command('printwatches')
    .summary('turn the lines of watches on or off')
    .addArgument(new Argument('[state]').choices(['on', 'off']))
    .action(async (state: string | undefined) => {
      if (state === undefined) await print(`printwatches is ${shell.printsWatches ? 'on' : 'off'}\n`);
      else shell.printsWatches = state === 'on';
    });

  program
    .command('connect [addresses]')
    .summary('begin a new session, with the same options, also at other servers')
    .action((addresses: string | undefined) => shell.reconnect(addresses));

  program
    .command('close')
    .summary('end the session; the next command begins a new one')
    .action(() => shell.reconnect());

  program
    .command('history')
    .summary('print the earlier lines')
    .action(() => print(asLines(shell.history.map((line, number) => `${number} - ${line}`))));

  program
    .command('redo <number>')
    .summary('run an earlier line again')
    .action(async (number: string) => {
      const line = shell.history[parseCount('redo', number)];
      if (line === undefined) throw invalidArgument(`there is no line ${number}; history prints their numbers`);
      await shell.runLine(line);
    });

  program
    .command('version')
    .summary('print the version of this program')
    .action(() => print(`${VERSION}\n`));
}
