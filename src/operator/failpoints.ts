import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { CodedError } from '../common/errors.ts';
import type { ConfirmedWrite } from './kube/client/kube-client.ts';

/** The environment variable that turns failpoints on. For tests only. */
export const FAILPOINTS_VARIABLE = 'ZABKEEPER_FAILPOINTS';

const HELP =
  `set ${FAILPOINTS_VARIABLE} to \`crash-after-every-write=FILE\`, to crash once after each write that changes something ` +
  '(FILE remembers them across restarts), or to `crash-after-write=N`, to crash after the Nth write';

/** Ends the process without any cleanup, as a crash does. */
export function crash(): never {
  process.kill(process.pid, 'SIGKILL');
  // Linux ignores the signal if this is process 1 of its container.
  process.exit(137);
}

/**
 * Parses the setting of {@link FAILPOINTS_VARIABLE} and returns the function that must run after each write. A write is
 * a request that changes something in Kubernetes, except for the Lease, or a reconfiguration of an ensemble.
 *
 * @param onCrash ends the process; a test may throw instead
 * @returns undefined if the setting is empty
 * @throws CodedError ZK_OPERATOR_ARGUMENTS if the setting is invalid
 */
export function failpoints(
  setting: string | undefined,
  onCrash: () => void,
): ((write: ConfirmedWrite) => void) | undefined {
  if (setting === undefined || setting === '') return undefined;
  const [name, argument = ''] = setting.split('=', 2);
  if (name === 'crash-after-every-write' && argument !== '') return crashAfterEveryWrite(argument, onCrash);
  if (name === 'crash-after-write' && /^[1-9]\d*$/.test(argument)) return crashAfterWrite(Number(argument), onCrash);
  throw new CodedError('ZK_OPERATOR_ARGUMENTS', `the failpoint ${setting} does not exist: ${HELP}`);
}

/**
 * Crashes once after each write, counted over all restarts. After a restart the operator repeats the last write, which
 * changes nothing. It must not crash again then, or it would never make progress; therefore the file has the writes and
 * their results.
 */
function crashAfterEveryWrite(file: string, onCrash: () => void): (write: ConfirmedWrite) => void {
  const crashedAfter = new Set(existsSync(file) ? readFileSync(file, 'utf8').split('\n') : []);
  return (write) => {
    if (isVersionCheck(write)) return;
    const change = describeChange(write);
    if (crashedAfter.has(change)) return;
    crashedAfter.add(change);
    appendFileSync(file, `${change}\n`);
    onCrash();
  };
}

function crashAfterWrite(last: number, onCrash: () => void): () => void {
  let count = 0;
  return () => {
    count += 1;
    if (count === last) onCrash();
  };
}

/**
 * The write and the state of the object after it, without what Kubernetes changes by itself, such as the status of a
 * StatefulSet.
 */
function describeChange({ request: { method, path, body }, response }: ConfirmedWrite): string {
  const { metadata = {} } = response as { readonly metadata?: { generation?: number; resourceVersion?: string } };
  const { deleteOptions = body ?? {} } = (body ?? {}) as { readonly deleteOptions?: object };
  const { preconditions } = deleteOptions as { readonly preconditions?: { readonly uid?: string } };
  const isSpec = method === 'PATCH' && !path.endsWith('/status') && isApplied(body);
  const { generation, resourceVersion } = metadata;
  const state =
    preconditions?.uid ?? (isSpec && generation !== undefined ? `generation ${generation}` : resourceVersion);
  return `${method} ${path} ${state}`;
}

/**
 * Whether a write is a patch without changes, which only asserts the resource version. A crash after it is the same as
 * one before it.
 */
function isVersionCheck({ request: { method, body } }: ConfirmedWrite): boolean {
  const { metadata, ...others } = (body ?? {}) as { readonly metadata?: object };
  return method === 'PATCH' && [...Object.keys(others), ...Object.keys(metadata ?? {})].join() === 'resourceVersion';
}

/** Whether the body is a complete object for server-side apply, not a merge patch. */
function isApplied(body: unknown): boolean {
  return typeof body === 'object' && body !== null && 'kind' in body;
}
