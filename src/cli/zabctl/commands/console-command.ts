import type { Command } from 'commander';
import { consoleCommand } from '../../command-line/console-options.ts';
import { examples } from '../../command-line/help.ts';
import type { ConsoleArguments } from './console-deployment.ts';
import { addSourceOptions } from './past.ts';

/** Adds `console`. Its code is loaded only when it runs. */
export function addConsoleCommand(program: Command): void {
  const command = consoleCommand(program, 'console').option(
    '--admin <addresses>',
    'the admin port of all members, or one port or host:port for each of --server (default: what each client port names)',
  );
  addSourceOptions(command)
    .addHelpText(
      'after',
      examples(
        'zabctl --server zoo1:2181,zoo2:2181,zoo3:2181 console',
        'zabctl --server zoo1,zoo2,zoo3 console --from s3://backups/archive/',
      ),
    )
    .action(async (options: ConsoleArguments) => {
      const { runConsole } = await import('./console-deployment.ts');
      await runConsole(program, options);
    });
}
