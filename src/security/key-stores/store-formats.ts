import { createPrivateKey, parsePKCS12, type KeyObject, type X509Certificate } from 'node:crypto';
import { isJks, parseJks } from './jks.ts';
import { parseCertificates } from './pem.ts';

declare module 'node:crypto' {
  /** Missing in @types/node. */
  function parsePKCS12(
    bundle: Uint8Array,
    options: { passphrase: string },
  ): { privateKey: KeyObject | null; certificate: X509Certificate | null; additionalCertificates: X509Certificate[] };
}

/** What a key store or a trust store contains. */
export interface StoreContent {
  /** The first one. Only the binary formats tell which certificate belongs to it. */
  readonly key: KeyObject | undefined;
  readonly certificates: readonly X509Certificate[];
}

const DER_SEQUENCE = 0x30;
const JCEKS_MAGIC = 'cececece';

/** The format by the content: the `.jks` files of keytool have been PKCS12 since Java 9. */
export function formatOf(bytes: Buffer): 'JKS' | 'JCEKS' | 'PKCS12' | 'PEM' {
  if (isJks(bytes)) return 'JKS';
  if (bytes.toString('hex', 0, 4) === JCEKS_MAGIC) return 'JCEKS';
  // The first byte is also the digit 0, but the length that follows is not text.
  return bytes[0] === DER_SEQUENCE && (bytes[1] ?? 0) >= 0x80 ? 'PKCS12' : 'PEM';
}

/**
 * Reads a store of any format. Of PEM, it reads only the certificates.
 * @throws Error with the cause
 */
export function parseStore(bytes: Buffer, password: string, use: 'keyStore' | 'trustStore'): StoreContent {
  switch (formatOf(bytes)) {
    case 'PEM':
      return { key: undefined, certificates: parseCertificates(String(bytes)) };
    case 'JKS':
      return parseJks(bytes, password, use);
    case 'PKCS12':
      return parsePkcs12(bytes, password);
    case 'JCEKS':
      throw new Error('it has the format JCEKS; keytool -importkeystore -deststoretype PKCS12 converts it');
  }
}

function parsePkcs12(bytes: Buffer, passphrase: string): StoreContent {
  try {
    const { privateKey, certificate, additionalCertificates } = parsePKCS12(bytes, { passphrase });
    return { key: privateKey ?? undefined, certificates: [certificate ?? [], additionalCertificates].flat() };
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : undefined;
    if (code === 'ERR_CRYPTO_UNSUPPORTED_OPERATION') return parseLegacyPkcs12(bytes, passphrase);
    throw error;
  }
}

const LEGACY_TIMEOUT_MS = 10_000;

/** A script that reads `{ store, passphrase }` with a PKCS12 store in base64, and prints its key and certificates. */
export const PRINT_AS_PEM = `
  const { store, passphrase } = JSON.parse(fs.readFileSync(0, 'utf8'));
  const parsed = require('node:crypto').parsePKCS12(Buffer.from(store, 'base64'), { passphrase });
  const key = parsed.privateKey?.export({ type: 'pkcs8', format: 'pem' });
  process.stdout.write([key, parsed.certificate, ...parsed.additionalCertificates].join(''));`;

/**
 * cert-manager by default, OpenSSL 1 and the keytool of Java 8 encrypt certificates with RC2. Node has that cipher only with a flag
 * for the whole process, so a short-lived process reads such a store.
 */
function parseLegacyPkcs12(bytes: Buffer, passphrase: string): StoreContent {
  const { status, stdout } = process
    .getBuiltinModule('node:child_process')
    .spawnSync(process.execPath, ['--openssl-legacy-provider', '--eval', PRINT_AS_PEM], {
      input: JSON.stringify({ store: bytes.toString('base64'), passphrase }),
      encoding: 'utf8',
      timeout: LEGACY_TIMEOUT_MS,
    });
  if (status !== 0) throw new Error('it is encrypted with a cipher that OpenSSL does not have');
  const key = stdout.includes('PRIVATE KEY') ? createPrivateKey(stdout) : undefined;
  return { key, certificates: parseCertificates(stdout) };
}
