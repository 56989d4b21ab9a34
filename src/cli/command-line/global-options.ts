import { Option, type Command } from 'commander';
import type { ClientTls } from '../../client/tls.ts';
import { parseIdentity, parseTimeoutMs } from './arguments.ts';
import { addTlsOptions, readTlsOptions } from './tls-options.ts';

/** The options that every command accepts. */
export interface GlobalOptions {
  /** Undefined if it is not given. The default port depends on the command. */
  readonly server: string | undefined;
  /** `scheme:credentials` */
  readonly auth: string | undefined;
  readonly timeoutMs: number;
  readonly readOnly?: boolean | undefined;
  /** Undefined for plaintext. */
  readonly tls?: ClientTls | undefined;
}

export function addGlobalOptions(program: Command): void {
  program
    .addOption(
      new Option(
        '-s, --server <addresses>',
        'members to connect to, as host:port,host:port/chroot (default: this host)',
      ).env('ZABCTL_SERVER'),
    )
    .option('-t, --timeout <seconds>', 'how long to wait for an answer of a member', '10')
    .addOption(authOption())
    .option('--read-only', 'also read from a member without a quorum, if it has readonlymode.enabled');
  addTlsOptions(program);
}

/** The option `--auth`. */
export function authOption(): Option {
  return new Option(
    '-a, --auth <scheme:credentials>',
    'log in, for example as digest:user:password, sasl:user:password, or kerberos:zookeeper after kinit; use the environment variable to hide the password from other users',
  ).env('ZABCTL_AUTH');
}

/** @throws CodedError ZK_CLI_ARGUMENTS */
export function readGlobalOptions(program: Command): GlobalOptions {
  const { server, auth, timeout, readOnly } = program.opts<{
    readOnly?: boolean;
    server?: string;
    auth?: string;
    timeout: string;
  }>();
  if (auth !== undefined) parseIdentity(auth);
  // An empty variable counts as not set. An empty option stays an error: it can come from a script's unset variable.
  const isUnset = server === '' && program.getOptionValueSource('server') === 'env';
  return {
    server: isUnset ? undefined : server,
    auth,
    readOnly,
    timeoutMs: parseTimeoutMs(timeout),
    tls: readTlsOptions(program),
  };
}
