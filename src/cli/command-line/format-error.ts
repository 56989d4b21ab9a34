import { ZooKeeperError } from '../../client/errors.ts';
import { CONFIG_PATH } from '../../client/zookeeper.ts';
import { CodedError } from '../../common/errors.ts';
import { printableLine } from '../../common/text.ts';
import { CLIENT_ERRORS } from './client-errors.ts';

const BAD_CONFIGURATION =
  'The server rejected the new configuration. Change it with zabctl reconfig, write each member as ' +
  'server.4=HOST:2888:3888:participant;2181 with ports of its own, keep enough voters, and do not combine --members with other changes.';

const SLASH_AT_END =
  'A path must not end with a slash; remove it. Only the prefix of a new sequential znode may, if its parent exists.';

/** An error as one line that begins with its stable code and ends with the remedy. */
export function formatError(error: unknown): string {
  return printableLine(describeError(error));
}

function describeError(error: unknown): string {
  if (error instanceof CodedError) return String(error);
  if (error instanceof ZooKeeperError) {
    if (error.failure === 'badArguments' && error.path === CONFIG_PATH) return `${error.message}. ${BAD_CONFIGURATION}`;
    const isAboutPath = error.failure === 'noNode' || error.failure === 'badArguments';
    if (isAboutPath && /.\/$/.test(error.path)) return `${error.message}. ${SLASH_AT_END}`;
    const { meaning = 'The operation failed.', remedy = 'Read the log of the member.' } =
      CLIENT_ERRORS[error.failure] ?? {};
    return `${error.message}. ${meaning} ${remedy}`;
  }
  return `ZK_ASSERTION: unexpected ${String(error)}; report this as a defect of zabkeeper`;
}

/** Gives errors of the argument parser the form of all others: one line with a code. */
export function formatUsageError(message: string): string {
  const reason = message
    .replace(/^error: /, '')
    // Both could repeat a password, as in --auht=digest:user:password.
    .replace(/^(unknown option '[^=]*)=.*'/s, "$1'")
    .replace(/^(too many arguments.*? but got \d+):.*/s, '$1')
    .trim()
    .replaceAll(/\s+/g, ' ');
  return `ZK_CLI_ARGUMENTS: ${printableLine(reason)}; run the command with --help for examples\n`;
}
