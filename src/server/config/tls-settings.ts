import { throwInvalidConfig } from './invalid-config.ts';
import type { Settings } from './settings.ts';

/** Whether the connecting side must (`need`) or may (`want`) present a certificate. */
export type ClientAuth = 'none' | 'want' | 'need';

const VERSIONS = ['TLSv1.2', 'TLSv1.3'] as const;

type Prefix = 'ssl' | 'ssl.quorum';

/** A key store or a trust store. Its content tells its format. */
export interface StoreConfig {
  readonly location: string;
  readonly password: string | undefined;
  readonly passwordPath: string | undefined;
}

/** The keys `ssl.*` or `ssl.quorum.*`. Locations may contain `{hostname}`. */
export interface TlsConfig {
  readonly keyStore: StoreConfig & { readonly keyLocation: string | undefined };
  /** Without it no certificate is trusted: the CAs of the system never are. */
  readonly trustStore: StoreConfig | undefined;
  /** A PEM file with more CAs, which need not exist. */
  readonly extraTrustLocation: string | undefined;
  readonly clientAuth: ClientAuth;
  /** Whether the name of an IP address in DNS counts where a certificate must be valid for that address. */
  readonly allowsReverseLookup: boolean;
  /** How certificates are checked for revocation. `ocsp` falls back to CRLs. */
  readonly revocation: 'none' | 'crl' | 'ocsp';
  /** In ascending order, and not empty. */
  readonly versions: readonly (typeof VERSIONS)[number][];
  /** By OpenSSL's names. */
  readonly ciphers: readonly string[];
  readonly handshakeTimeoutMs: number;
}

/** Those with forward secrecy and authenticated encryption (RFC 9325, section 4.2). */
const DEFAULT_CIPHERS = [
  'TLS_AES_128_GCM_SHA256',
  'TLS_AES_256_GCM_SHA384',
  'TLS_CHACHA20_POLY1305_SHA256',
  'ECDHE+AESGCM',
  'ECDHE+CHACHA20',
];

/**
 * Reads the settings of a port that uses TLS.
 * @param neededBy Where the key is that switches TLS on, for error messages.
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function readTls(settings: Settings, prefix: Prefix, neededBy: string): TlsConfig {
  const keyStore =
    readStore(settings, `${prefix}.keyStore`) ??
    throwInvalidConfig(neededBy, `needs a TLS certificate: write ${prefix}.keyStore.location=FILE`);
  // Java lists a signal among its suites (RFC 5746, section 3.3), which would pass for a suite of TLS 1.3.
  const suites = settings.list(`${prefix}.ciphersuites`)?.filter((name) => !name.endsWith('_SCSV'));
  const ciphers = suites?.map(openSslName) ?? DEFAULT_CIPHERS;
  return {
    keyStore: { ...keyStore, keyLocation: settings.text(`${prefix}.keyStore.keyLocation`) },
    trustStore: readStore(settings, `${prefix}.trustStore`),
    extraTrustLocation: settings.text(`${prefix}.trustStore.extraLocation`),
    clientAuth: parseClientAuth(settings.text(`${prefix}.clientAuth`), settings.where(`${prefix}.clientAuth`)),
    allowsReverseLookup: settings.boolean(`${prefix}.allowReverseDnsLookup`),
    revocation: readRevocation(settings, prefix),
    versions: usableVersions(settings, prefix, ciphers),
    ciphers,
    handshakeTimeoutMs: settings.integer(`${prefix}.handshakeDetectionTimeoutMillis`),
  };
}

/** @throws CodedError ZK_CONFIG_INVALID */
export function parseClientAuth(text: string, where: string): ClientAuth {
  const value = text.toLowerCase();
  if (value === 'none' || value === 'want' || value === 'need') return value;
  return throwInvalidConfig(where, `is '${text}': write need, want or none`);
}

/** As in ZooKeeper 3.9, `ocsp` implies `crl`. */
function readRevocation(settings: Settings, prefix: Prefix): TlsConfig['revocation'] {
  const usesCrls = settings.boolean(`${prefix}.crl`);
  if (settings.boolean(`${prefix}.ocsp`)) return 'ocsp';
  return usesCrls ? 'crl' : 'none';
}

function readStore(settings: Settings, store: `${Prefix}.${'keyStore' | 'trustStore'}`): StoreConfig | undefined {
  const location = settings.text(`${store}.location`);
  if (location === undefined) return undefined;
  const type = settings.text(`${store}.type`) ?? (/\.bcfks$/i.test(location) ? 'BCFKS' : undefined);
  if (type !== undefined && !/^(JKS|PKCS12|PEM)$/i.test(type)) {
    throwInvalidConfig(
      settings.where(`${store}.location`),
      `has the type ${type}, which this server cannot read: convert it with keytool -importkeystore -deststoretype PKCS12`,
    );
  }
  return {
    location,
    password: settings.text(`${store}.password`),
    passwordPath: settings.text(`${store}.passwordPath`),
  };
}

/** Without this, OpenSSL would use its default suites for TLS 1.3 if the list has none of that version. */
function usableVersions(settings: Settings, prefix: Prefix, ciphers: readonly string[]): TlsConfig['versions'] {
  const enabled = enabledVersions(settings, prefix);
  const usable = enabled.filter((version) =>
    ciphers.some((name) => name.startsWith('TLS_') === (version === 'TLSv1.3')),
  );
  if (usable.length === 0) {
    throwInvalidConfig(settings.where(`${prefix}.ciphersuites`), `has no suite of ${enabled.join(',')}: add one`);
  }
  return usable;
}

function versionsUpTo(settings: Settings, key: `${Prefix}.protocol`): TlsConfig['versions'] {
  const newest = settings.text(key);
  if (/^(SSLv3|TLSv1|TLSv1\.1)$/i.test(newest)) {
    throwInvalidConfig(settings.where(key), `is '${newest}', which is not supported: write ${VERSIONS.join(' or ')}`);
  }
  return newest === 'TLSv1.2' ? ['TLSv1.2'] : VERSIONS;
}

function enabledVersions(settings: Settings, prefix: Prefix): TlsConfig['versions'] {
  const key = `${prefix}.enabledProtocols` as const;
  const wanted = settings.list(key);
  if (wanted === undefined) return versionsUpTo(settings, `${prefix}.protocol`);
  const enabled = VERSIONS.filter((version) => wanted.includes(version));
  if (enabled.length === 0)
    throwInvalidConfig(settings.where(key), `has no supported version: write ${VERSIONS.join(',')}`);
  if (enabled.length < wanted.length) {
    settings.warnings.push(`${settings.where(key)} has unsupported versions: using ${enabled.join(',')}`);
  }
  return enabled;
}

/** OpenSSL has its own names for the suites of TLS 1.2, such as ECDHE-RSA-AES128-GCM-SHA256. */
function openSslName(ianaName: string): string {
  if (!ianaName.includes('_WITH_')) return ianaName;
  return ianaName
    .replace(/^TLS_(RSA_)?|WITH_|CBC_|(?<=POLY1305)_SHA256/g, '')
    .replace('AES_', 'AES')
    .replaceAll('_', '-');
}
