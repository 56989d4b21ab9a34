import { Option } from 'commander';
import { CodedError } from '../../common/errors.ts';
import { printable } from '../../common/text.ts';

export interface OutputArguments {
  readonly output: 'text' | 'json';
}

export function outputOption(): Option {
  return new Option('-o, --output <format>', 'format of the result').choices(['text', 'json']).default('text');
}

/** For a command that always prints JSON, so that a script can pass `-o json` to every command. */
export function jsonOnlyOption(): Option {
  return new Option('-o, --output <format>', 'format of the result').choices(['json']).default('json');
}

/** Like {@link printUnchanged}, but text has escapes in place of control characters: it can come from any client or server. */
export function print(result: string | Uint8Array, consequence?: string): Promise<void> {
  return printUnchanged(typeof result === 'string' ? printable(result) : result, consequence);
}

/** Writes a line about the progress to stderr. */
export function printProgress(line: string): void {
  process.stderr.write(`${printable(line)}\n`);
}

/** The console tells warnings from other lines on the stderr of zabctl by this. */
export const WARNING_PREFIX = 'warning: ';

export function printWarning(message: string): void {
  printProgress(WARNING_PREFIX + message);
}

/**
 * Writes the result of a command to stdout and waits until it is written. A script that redirects stdout to a file on a full disk gets an
 * error instead of an incomplete file.
 *
 * @param consequence What a failure means for the command, which ends with it.
 * @throws CodedError ZK_OUTPUT_FAILED
 */
export async function printUnchanged(
  result: string | Uint8Array,
  consequence = 'the output is incomplete, and what the command has changed stays',
): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<undefined>();
  const fail = (error: Error): void =>
    reject(
      new CodedError('ZK_OUTPUT_FAILED', `cannot write the result to stdout: ${error.message}; ${consequence}`, {
        cause: error,
      }),
    );
  // An 'error' event without a listener would end the process without a code.
  process.stdout.once('error', fail);
  process.stdout.write(result, (error) => {
    if (error === null || error === undefined) resolve(undefined);
    else fail(error);
  });
  await promise;
  process.stdout.off('error', fail);
}

/** Ends each text with a line break. */
export function asLines(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join('');
}

/** Prints each line as soon as it is known, which leaves nothing to print at the end. */
export async function printLines(lines: AsyncIterable<string> | Iterable<string>, signal?: AbortSignal): Promise<''> {
  for await (const line of lines) {
    await print(`${line}\n`);
    if (signal?.aborted === true) break;
  }
  return '';
}
