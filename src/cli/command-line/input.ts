import { fstatSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { CodedError } from '../../common/errors.ts';
import { readOneLineSecret } from '../../common/one-line-secret.ts';
import { decodeTextFile } from '../../common/utf8.ts';
import { printWarning } from './output.ts';

/**
 * The bytes of an argument that can also come from stdin: if it is missing, or `-`.
 *
 * @throws CodedError ZK_CLI_ARGUMENTS if stdin cannot be read
 */
export async function readInput(argument: string | undefined): Promise<Uint8Array> {
  if (argument !== undefined && argument !== '-') return Buffer.from(argument);
  try {
    // Node's stream would be empty, and `set` would erase the data.
    if (fstatSync(0).isDirectory()) throw new Error('it is a directory');
    warnOfMissingInput();
    // A synchronous read fails with EAGAIN if a non-blocking pipe has no data yet.
    return await buffer(process.stdin);
  } catch (error) {
    const message = `cannot read from stdin: ${String(error)}; redirect a file to it`;
    throw new CodedError('ZK_CLI_ARGUMENTS', message, { cause: error });
  }
}

/** Without `-i`, a program in a container reads /dev/null. That is no error, because a script may empty a znode that way. */
export function warnOfMissingInput(): void {
  if (process.stdin.isTTY || !fstatSync(0).isCharacterDevice()) return;
  printWarning('stdin is not connected, so the input is empty; kubectl exec and docker exec pass it on only with -i');
}

/** @throws CodedError ZK_CLI_ARGUMENTS for several lines. The message does not repeat the secret. */
export function parseSecretLine(text: string): string {
  const secret = readOneLineSecret(text);
  if (!/[\r\n]/.test(secret)) return secret;
  throw new CodedError('ZK_CLI_ARGUMENTS', 'the credentials must be one line; remove the other lines');
}

/** {@link readInput} for {@link parseSecretLine}. */
export async function readSecretLine(argument: string | undefined): Promise<string> {
  return parseSecretLine(decodeTextFile(await readInput(argument)));
}
