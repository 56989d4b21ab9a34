import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { Option, type Command } from 'commander';
import { describeSocketError, type ClientTls } from '../../client/tls.ts';
import { invalidArgument } from './arguments.ts';

interface TlsArguments {
  readonly tls?: boolean;
  readonly tlsCa?: string;
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly tlsServerName?: string;
}

/** Adds the options for TLS, which apply to the client port and to the admin port. */
export function addTlsOptions(program: Command): void {
  program
    .option('--tls', 'connect with TLS; each other --tls option implies it')
    .addOption(new Option('--tls-ca <file>', 'certificate authorities to trust, in PEM').env('ZABCTL_TLS_CA'))
    .addOption(new Option('--tls-cert <file>', 'the certificate of this client, in PEM').env('ZABCTL_TLS_CERT'))
    .addOption(
      new Option('--tls-key <file>', 'the key of that certificate, unless the file of --tls-cert contains the key').env(
        'ZABCTL_TLS_KEY',
      ),
    )
    .addOption(
      new Option(
        '--tls-server-name <name>',
        "the name in the members' certificates, if it differs from the hosts of --server",
      ).env('ZABCTL_TLS_SERVER_NAME'),
    );
}

/**
 * Reads the files that the options name. Returns undefined for plaintext.
 *
 * @throws CodedError ZK_CLI_ARGUMENTS
 */
export function readTlsOptions(program: Command): ClientTls | undefined {
  const { tls, tlsCa, tlsCert, tlsKey, tlsServerName } = program.opts<TlsArguments>();
  if ((tls ?? tlsCa ?? tlsCert ?? tlsKey ?? tlsServerName) === undefined) return undefined;
  if (tlsKey !== undefined && tlsCert === undefined) {
    throw invalidArgument('--tls-key has no certificate; add --tls-cert');
  }
  if (isIP(tlsServerName ?? '') !== 0) {
    throw invalidArgument("--tls-server-name is an IP address; use a DNS name from the members' certificates");
  }
  const stores = {
    ca: readPem('--tls-ca', tlsCa, 'CERTIFICATE'),
    cert: readPem('--tls-cert', tlsCert, 'CERTIFICATE'),
    key: readPem('--tls-key', tlsKey ?? tlsCert, 'PRIVATE KEY'),
  };
  try {
    process.getBuiltinModule('node:tls').createSecureContext(stores);
  } catch (error) {
    throw invalidArgument(
      `cannot use --tls-cert and --tls-key (${describeSocketError(error as Error)}); name a certificate and its unencrypted key`,
    );
  }
  return { ...stores, servername: tlsServerName };
}

function readPem(option: string, file: string | undefined, label: string): string | undefined {
  if (file === undefined) return undefined;
  let text;
  try {
    text = readFileSync(file, 'utf8');
  } catch (error) {
    throw invalidArgument(`cannot read ${file} (${String(error)}); correct ${option}`);
  }
  if (text.includes(`${label}-----`)) return text;
  throw invalidArgument(`${file} contains no ${label.toLowerCase()} in PEM; correct ${option}`);
}
