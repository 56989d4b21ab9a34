import { constants } from 'node:os';
import { COMPLETE_COMMAND } from '../command-line/completion.ts';
import { formatError } from '../command-line/format-error.ts';
import { print } from '../command-line/output.ts';
import { completeForKubectl } from './completion.ts';
import { createPlugin } from './program.ts';

// Entry point of `kubectl zab`: the result goes to stdout, progress and errors go to stderr.

// The default effect of a signal skips the 'exit' event, and would leave port-forwards running.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.on(signal, () => process.exit(128 + constants.signals[signal]));
}
// A reader such as `head` has all that it needs.
process.stdout.on('error', ({ code }: NodeJS.ErrnoException) => {
  if (code === 'EPIPE') process.exit(128 + constants.signals.SIGPIPE);
});

try {
  if (process.argv[2] === COMPLETE_COMMAND)
    await print(await completeForKubectl(createPlugin(), process.argv.slice(3)));
  else await createPlugin().parseAsync();
} catch (error) {
  process.stderr.write(`${formatError(error)}\n`, () => process.exit(1));
}
