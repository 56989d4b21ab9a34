import type { Command } from 'commander';
import { ZooKeeperError } from '../../client/errors.ts';
import { digestMd5Login, kerberosLogin, type SaslLogin } from '../../client/sasl.ts';
import type { Watcher } from '../../client/watches.ts';
import { ZooKeeper } from '../../client/zookeeper.ts';
import type { TreeView } from '../../history/tree.ts';
import { parseDigestCredentials, parseIdentity } from '../command-line/arguments.ts';
import type { GlobalOptions } from '../command-line/global-options.ts';
import { readInput } from '../command-line/input.ts';
import { print, printWarning } from '../command-line/output.ts';
import { CLIENT_PORT_VARIABLE } from '../../common/environment-variables.ts';

export const LOCAL_SERVER = `127.0.0.1:${process.env[CLIENT_PORT_VARIABLE] ?? 2181}`;

/** Works on the ensemble and returns what to print. If it can take long, it returns early when `signal` is aborted. */
export type Operation<Client = ZooKeeper> = (zk: Client, signal: AbortSignal) => Promise<string | Uint8Array>;

/** What the running ensemble and its past can both answer. */
export type ZnodeReader = Pick<ZooKeeper, 'get' | 'exists' | 'children' | 'getAcl'>;

/** Lets a command read the past in place of the running ensemble. */
export interface PastReader {
  addOptions(command: Command): Command;
  /** Undefined if the options of the command do not ask for the past. */
  open(command: Command): Promise<(TreeView & Pick<ZooKeeper, 'chroot'>) | undefined>;
}

/** What differs for a command between the command line and the interactive shell. */
export interface CommandContext {
  /** Runs an operation and prints its result. */
  run(operation: Operation): Promise<void>;
  /** See {@link readInput}. */
  readInput(argument: string | undefined): Promise<Uint8Array>;
  /** A prompt or another result follows the output, which must therefore end with a line break. */
  readonly endsLines: boolean;
  /** Not in the shell, which is also a part of `kubectl zab`. */
  readonly past?: PastReader;
  /** Only in the shell: prints the events of watches. */
  readonly watcher?: Watcher;
}

/** A session with the ensemble. */
export interface Client {
  readonly zk: ZooKeeper;
  /** Aborted when the session expires. */
  readonly expired: AbortSignal;
}

/** Connects in the background and logs in. */
export function openClient(
  { server = LOCAL_SERVER, auth, timeoutMs, tls, readOnly }: GlobalOptions,
  socketPath?: string,
): Client {
  const identity = auth === undefined ? undefined : parseIdentity(auth);
  const expiry = new AbortController();
  const sasl = identity && saslLogin(identity);
  const zk: ZooKeeper = new ZooKeeper(server, {
    requestTimeoutMs: timeoutMs,
    tls,
    socketPath,
    sasl,
    acceptsReadOnly: readOnly,
    onState: (state) => {
      if (state === 'expired') expiry.abort(new ZooKeeperError('sessionExpired', ''));
      if (state === 'connected' && zk.isReadOnly) printWarning('the member has no quorum; its data may be old');
    },
  });
  if (identity !== undefined && sasl === undefined) zk.addAuth(identity.scheme, identity.credentials);
  return { zk, expired: expiry.signal };
}

/** Undefined for the schemes of auth packets. */
export function saslLogin({ scheme, credentials }: ReturnType<typeof parseIdentity>): SaslLogin | undefined {
  if (scheme === 'kerberos') return kerberosLogin(credentials === '' ? 'zookeeper' : credentials);
  if (scheme !== 'sasl') return undefined;
  const { scheme: user, credentials: password } = parseIdentity(parseDigestCredentials(credentials));
  return digestMd5Login(user, password);
}

/** Runs an operation until it ends, is interrupted or loses its session, and prints its result. */
export async function runOperation(
  { zk, expired }: Client,
  operation: Operation,
  ...interrupts: readonly AbortSignal[]
): Promise<void> {
  const result = await operation(zk, AbortSignal.any([expired, ...interrupts]));
  expired.throwIfAborted();
  await print(result);
}

/** The context of a command on the command line, which has a session of its own. */
export function singleCommandContext(readOptions: () => GlobalOptions): CommandContext {
  return {
    readInput,
    endsLines: process.stdout.isTTY,
    async run(operation) {
      const client = openClient(readOptions());
      try {
        await runOperation(client, operation);
      } finally {
        await client.zk.close();
      }
    },
  };
}
