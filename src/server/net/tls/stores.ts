import { createPrivateKey, type X509Certificate, constants } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { hostname } from 'node:os';
import type { SecureContext, SecureContextOptions } from 'node:tls';
import { readingsOfSecret } from '../../../common/one-line-secret.ts';
import { throwInvalidConfig } from '../../config/invalid-config.ts';
import type { StoreConfig, TlsConfig } from '../../config/tls-settings.ts';
import { createLane } from '../../runtime/thread-pool.ts';
import { certificateLabel, trustedPath } from './certificates.ts';
import { nodeTls } from './node-tls.ts';
import { decryptNow, type LegacyDecryption } from '../../../security/key-stores/legacy-pkcs12.ts';
import { normalizePem } from '../../../security/key-stores/pem.ts';
import { formatOf, parseStore, type StoreContent } from '../../../security/key-stores/store-formats.ts';

const inLane = createLane();

/** The content of a key store and its trust store. */
export interface Stores {
  readonly certificate: X509Certificate;
  /** The certificate, followed by the issuers that the server presents. */
  readonly chain: readonly X509Certificate[];
  readonly trusted: readonly X509Certificate[];
  readonly options: SecureContextOptions;
  readonly secureContext: SecureContext;
  /** Where Java may read the same files differently. */
  readonly warnings: readonly string[];
}

/**
 * Reads and checks the files.
 * @throws CodedError ZK_CONFIG_INVALID that names the file.
 */
export function loadStores(config: TlsConfig, decrypt: LegacyDecryption = decryptNow): Stores {
  const warnings: string[] = [];
  const trusted = readTrusted(config, warnings, decrypt);
  const { certificate, chain, key } = withPassword(config.keyStore, (store) => readKeyStore(store, warnings, decrypt));
  const options: SecureContextOptions = {
    cert: chain.join(''),
    key,
    ca: trusted.map(String),
    // As in Java, every entry is an anchor: also an intermediate CA, and a single certificate of a peer.
    allowPartialTrustChain: true,
    minVersion: config.versions[0],
    maxVersion: config.versions.at(-1),
    ciphers: config.ciphers.join(':'),
    // A resumed session would skip the check of a certificate that has expired since.
    secureOptions: constants.SSL_OP_NO_TICKET,
  };
  const secureContext = explained(config.keyStore.location, 'check the size of its key, and the cipher suites', () =>
    nodeTls().createSecureContext(options),
  );
  return { certificate, chain, trusted, options, secureContext, warnings };
}

/**
 * The key and the certificate of `previous`, with the CAs that the files have now. The CA of that certificate stays: the same mistake is
 * often on all members, which would then reject each other.
 * @throws CodedError ZK_CONFIG_INVALID that names the file.
 */
export function loadTrustStores(config: TlsConfig, previous: Stores, decrypt: LegacyDecryption): Stores {
  const warnings: string[] = [];
  const trusted = readTrusted(config, warnings, decrypt);
  if (trustedPath(previous.chain, trusted).length === 0)
    trusted.push(...trustedPath(previous.chain, previous.trusted).slice(-1));
  const options = { ...previous.options, ca: trusted.map(String) };
  return { ...previous, trusted, options, secureContext: nodeTls().createSecureContext(options), warnings };
}

/** A value that changes with any of the files. It follows symbolic links, which the kubelet swaps to update a Secret. */
export async function storesVersion({ keyStore, trustStore, extraTrustLocation }: TlsConfig): Promise<string> {
  const locations = [keyStore, trustStore].flatMap((store) => [store?.location, store?.passwordPath]);
  const versions = [...locations, keyStore.keyLocation, extraTrustLocation]
    .filter((location) => location !== undefined)
    .map((location) =>
      inLane(() => stat(pathOf(location))).then(
        ({ ino, size, ctimeMs }) => `${ino} ${size} ${ctimeMs}`,
        () => 'missing',
      ),
    );
  return (await Promise.all(versions)).join();
}

/** OpenSSL 3 has no single DES, RC2 or RC4, and reports that as it does a wrong password. */
const ENCRYPTED_KEY_REMEDY =
  'check the password, and that the key belongs to the certificate. A key that is encrypted with DES, RC2 or RC4 cannot be read: convert it with openssl pkcs8 -topk8 -v2 aes256 -provider legacy -provider default';

const EXTRA_TRUST_REMEDY = 'trustStore.extraLocation has no password, so store its certificates as PEM';

function readKeyStore(
  store: TlsConfig['keyStore'],
  warnings: string[],
  decrypt: LegacyDecryption,
): Pick<Stores, 'certificate' | 'chain'> & { readonly key: string } {
  const { location, keyLocation = location } = store;
  const { key: stored, certificates, isPem, passphrase } = readStore(store, 'keyStore', decrypt);
  const pem =
    stored === undefined && (isPem || keyLocation !== location) ? normalizePem(String(read(keyLocation))) : undefined;
  const remedy =
    pem?.includes('ENCRYPTED') === true
      ? ENCRYPTED_KEY_REMEDY
      : `store the private key of ${pathOf(location)} in it, and check the password`;
  return explained(keyLocation, remedy, () => {
    const key = pem === undefined ? stored : createPrivateKey({ key: pem, passphrase });
    if (key === undefined) throw new Error('it contains no private key');
    // OpenSSL only notices this by itself if both keys have the same algorithm.
    const [certificate] = certificates;
    if (certificate?.checkPrivateKey(key) !== true) throw new Error('the key does not belong to the certificate');
    const chain = isPem ? certificates : chainOf(certificate, certificates);
    if (certificates.some((other) => !other.ca && !chain.some(({ raw }) => raw.equals(other.raw)))) {
      warnings.push(
        `${pathOf(location)} may have several keys: using the first, with ${certificateLabel(certificate)}. Java may choose another one: remove the others with keytool -delete`,
      );
    }
    return { certificate, chain, key: key.export({ type: 'pkcs8', format: 'pem' }) };
  });
}

/** A certificate and its issuers. A binary store has them in any order, and among others. */
function chainOf(certificate: X509Certificate, all: readonly X509Certificate[]): X509Certificate[] {
  const others = all.filter(({ raw }) => !raw.equals(certificate.raw));
  const issuer = others.find((other) => certificate.checkIssued(other));
  return [certificate, ...(issuer === undefined ? [] : chainOf(issuer, others))];
}

function readTrusted(config: TlsConfig, warnings: string[], decrypt: LegacyDecryption): X509Certificate[] {
  const { trustStore, extraTrustLocation: location } = config;
  const trusted = trustStore ? [...withPassword(trustStore, (store) => readTrustStore(store, warnings, decrypt))] : [];
  if (location === undefined) return trusted;
  if (!existsSync(pathOf(location))) {
    warnings.push(`${pathOf(location)} of trustStore.extraLocation does not exist: its CAs are trusted once it does`);
    return trusted;
  }
  const extra = { location, password: undefined, passwordPath: undefined };
  return [...trusted, ...readTrustStore(extra, warnings, decrypt, EXTRA_TRUST_REMEDY)];
}

function readTrustStore(
  store: StoreConfig,
  warnings: string[],
  decrypt: LegacyDecryption,
  remedy?: string,
): readonly X509Certificate[] {
  const { key, certificates } = readStore(store, 'trustStore', decrypt, remedy);
  if (key !== undefined && certificates.length > 1) {
    warnings.push(
      `the trust store ${pathOf(store.location)} has a private key: unlike Java, this server also trusts the CAs in its chain`,
    );
  }
  return certificates;
}

/** Opens a store with each reading of its password file, if it has one. */
function withPassword<Store extends StoreConfig, Result>(store: Store, open: (store: Store) => Result): Result {
  if (store.passwordPath === undefined) return open(store);
  const [usual, literal] = readingsOfSecret(read(store.passwordPath));
  try {
    return open({ ...store, password: usual });
  } catch (error) {
    if (literal === undefined) throw error;
    return open({ ...store, password: literal });
  }
}

function readStore(
  { location, password: passphrase = '', passwordPath }: StoreConfig,
  use: 'keyStore' | 'trustStore',
  decrypt: LegacyDecryption,
  remedy?: string,
): StoreContent & { readonly isPem: boolean; readonly passphrase: string } {
  const bytes = read(location);
  const source =
    passwordPath === undefined
      ? `${use}.password`
      : `the password in ${pathOf(passwordPath)} (spaces and further lines are part of it)`;
  return explained(location, remedy ?? `check ${source}, and that the file is JKS, PKCS12 or PEM`, () => {
    const content = parseStore(bytes, passphrase, use, decrypt);
    if (content.certificates.length === 0) {
      throw new Error(`it contains no certificate${use === 'keyStore' ? ' with a private key' : ''}`);
    }
    return { ...content, isPem: formatOf(bytes) === 'PEM', passphrase };
  });
}

function read(location: string): Buffer {
  return explained(location, 'provide the file, or correct its path in zoo.cfg', () => readFileSync(pathOf(location)));
}

function pathOf(location: string): string {
  return location.replaceAll('{hostname}', hostname().replace(/\..*/, ''));
}

function explained<Result>(location: string, remedy: string, action: () => Result): Result {
  try {
    return action();
  } catch (error) {
    const cause = error instanceof Error ? error.message : String(error);
    return throwInvalidConfig(pathOf(location), `cannot be used for TLS (${cause}): ${remedy}`);
  }
}
