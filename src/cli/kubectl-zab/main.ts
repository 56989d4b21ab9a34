import { constants } from 'node:os';
import { COMPLETE_COMMAND } from '../command-line/completion.ts';
import { formatError } from '../command-line/format-error.ts';
import { print } from '../command-line/output.ts';
import { completeForKubectl } from './completion.ts';
import { exitOnSignals } from './interruption.ts';
import { Kubectl } from './kubectl.ts';
import { createPlugin } from './program.ts';

// Entry point of `kubectl zab`: the result goes to stdout, progress and errors go to stderr.

exitOnSignals();
// A reader such as `head` has all that it needs.
process.stdout.on('error', ({ code }: NodeJS.ErrnoException) => {
  if (code === 'EPIPE') process.exit(128 + constants.signals.SIGPIPE);
});

const plugin = createPlugin();
try {
  if (process.argv[2] === COMPLETE_COMMAND) await print(await completeForKubectl(plugin, process.argv.slice(3)));
  else await plugin.parseAsync();
} catch (error) {
  process.stderr.write(`${new Kubectl(plugin.opts()).withOptions(formatError(error))}\n`, () => process.exit(1));
}
