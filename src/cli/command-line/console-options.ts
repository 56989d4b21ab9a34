import type { Command } from 'commander';
import { parsePort } from './arguments.ts';

/** What `zabctl console` and `kubectl zab console` have in common. */
export function consoleCommand(program: Command, usage: string): Command {
  return program
    .command(usage)
    .summary('show the ensemble in a browser')
    .description(
      'Serve a read-only page on this machine, and open it in the browser: members, znodes, locks, elections, sessions and history.',
    )
    .option('--port <number>', 'the port on 127.0.0.1 (default: a free one)', (text) => parsePort('--port', text))
    .option('--no-open', 'only print the address');
}
