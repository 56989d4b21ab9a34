import { Option, type Command } from 'commander';
import type { Stat } from '../../../client/zookeeper.ts';
import type { CommandContext } from './command-context.ts';
import { formatStat } from '../../command-line/znode-format.ts';

/** The values of {@link addStatOption} and {@link addWatchOption}. */
export interface ZkCliArguments {
  readonly stat?: boolean;
  readonly watch?: boolean;
}

/** An option that has zkCli's letter only in the shell. On the command line, it is a global option; see `resolveZkCliLetters`. */
export function shellLetterOption(
  { watcher }: CommandContext,
  letter: '-s' | '-t',
  flags: string,
  help: string,
): Option {
  return new Option(watcher === undefined ? flags : `${letter}, ${flags}`, help);
}

export function addStatOption(command: Command, context: CommandContext): Command {
  return command.addOption(shellLetterOption(context, '-s', '--stat', 'also print the metadata'));
}

/** Only in the shell, whose session outlasts the command. */
export function addWatchOption(command: Command, { watcher }: CommandContext): Command {
  return watcher === undefined ? command : command.option('-w, --watch', 'print a line at the next change');
}

/** What {@link addStatOption} adds to a result. */
export function statIfAsked({ stat: isAsked }: ZkCliArguments, stat: Stat): string {
  return isAsked === true ? formatStat(stat) : '';
}
