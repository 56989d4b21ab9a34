import type { X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { isIP } from 'node:net';
import { Option, type Command } from 'commander';
import { describeSocketError, type ClientStores, type ClientTls } from '../../client/tls.ts';
import { invalidArgument } from './arguments.ts';
import { printWarning } from './output.ts';

/** A new connection reads the files again if they were last read this long ago. */
const RELOAD_AFTER_MS = 1000;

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
 * Reads the files that the options name, and reads them again for later connections. Returns undefined for plaintext.
 *
 * @throws CodedError ZK_CLI_ARGUMENTS
 */
export function readTlsOptions(program: Command): ClientTls | undefined {
  const files = program.opts<TlsArguments>();
  const { tls, tlsCa, tlsCert, tlsKey, tlsServerName } = files;
  if ((tls ?? tlsCa ?? tlsCert ?? tlsKey ?? tlsServerName) === undefined) return undefined;
  if (tlsKey !== undefined && tlsCert === undefined) {
    throw invalidArgument('--tls-key has no certificate; add --tls-cert');
  }
  if (isIP(tlsServerName ?? '') !== 0) {
    throw invalidArgument("--tls-server-name is an IP address; use a DNS name from the members' certificates");
  }
  const stores = readStores(files);
  return { ...stores, servername: tlsServerName, currentStores: followFiles(files, stores) };
}

/** Returns a function for the last usable content of the files. A renewal writes several files, and not all at once. */
function followFiles(files: TlsArguments, first: ClientStores): () => ClientStores {
  let stores = first;
  let readAtMs = performance.now();
  let isFailing = false;
  return () => {
    if (performance.now() - readAtMs < RELOAD_AFTER_MS) return stores;
    readAtMs = performance.now();
    try {
      const next = readStores(files, stores);
      if (next.ca !== stores.ca) parseCertificates('--tls-ca', next.ca);
      if (next.cert !== stores.cert) checkValidity(parseCertificates('--tls-cert', next.cert)[0]);
      stores = next;
      isFailing = false;
    } catch (error) {
      if (!isFailing) printWarning(`the previous TLS certificates stay in use: ${(error as Error).message}`);
      isFailing = true;
    }
    return stores;
  };
}

function readStores({ tlsCa, tlsCert, tlsKey }: TlsArguments, previous: ClientStores = {}): ClientStores {
  const stores = {
    ca: readPem('--tls-ca', tlsCa, 'CERTIFICATE', previous.ca),
    cert: readPem('--tls-cert', tlsCert, 'CERTIFICATE', previous.cert),
    key: readPem('--tls-key', tlsKey ?? tlsCert, 'PRIVATE KEY', previous.key),
  };
  try {
    process.getBuiltinModule('node:tls').createSecureContext(stores);
  } catch (error) {
    throw invalidArgument(
      `cannot use --tls-cert and --tls-key (${describeSocketError(error as Error)}); name a certificate and its unencrypted key`,
    );
  }
  return stores;
}

function readPem(
  option: string,
  file: string | undefined,
  label: string,
  previous: string | undefined,
): string | undefined {
  if (file === undefined) return undefined;
  let text;
  try {
    // A pipe has its content only once, and a second read can block.
    text = previous === undefined || statSync(file).isFile() ? readFileSync(file, 'utf8') : previous;
  } catch (error) {
    throw invalidArgument(`cannot read ${file} (${String(error)}); correct ${option}`);
  }
  if (text.includes(`${label}-----`)) return text;
  throw invalidArgument(`${file} contains no ${label.toLowerCase()} in PEM; correct ${option}`);
}

/** Node skips a damaged CA without an error. */
function parseCertificates(option: string, pem = ''): X509Certificate[] {
  const crypto = process.getBuiltinModule('node:crypto');
  try {
    return [...pem.matchAll(/-----BEGIN [\w ]*CERTIFICATE-----/g)].map(
      ({ index }) => new crypto.X509Certificate(pem.slice(index)),
    );
  } catch {
    throw invalidArgument(`the file of ${option} has a damaged certificate; replace the file`);
  }
}

function checkValidity(certificate: X509Certificate | undefined): void {
  if (certificate === undefined) return;
  const { validFromDate: from, validToDate: to } = certificate;
  if (from.getTime() <= Date.now() && Date.now() <= to.getTime()) return;
  throw invalidArgument(
    `the certificate of --tls-cert is valid only from ${from.toISOString()} to ${to.toISOString()}; check the clock, or renew it`,
  );
}
