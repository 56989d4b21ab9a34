import { constants } from 'node:os';
import { CodedError } from '../../../common/errors.ts';

const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

/**
 * Runs an operation that can be interrupted. The first SIGINT or SIGTERM aborts it, so that it can remove incomplete files; the second one
 * ends the process at once. The exit status is 128 + the number of the signal, as in a shell.
 *
 * @throws CodedError ZK_INTERRUPTED
 */
export async function abortOnSignal<T>(run: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  const onSignal = (name: NodeJS.Signals): void => {
    process.exitCode = 128 + constants.signals[name];
    // Without handlers, the next signal has its default effect.
    for (const each of SIGNALS) process.off(each, onSignal);
    controller.abort(
      new CodedError('ZK_INTERRUPTED', `stopped by ${name}, and incomplete files were removed; run the command again`),
    );
  };
  for (const each of SIGNALS) process.on(each, onSignal);
  try {
    return await run(controller.signal);
  } finally {
    for (const each of SIGNALS) process.off(each, onSignal);
  }
}
