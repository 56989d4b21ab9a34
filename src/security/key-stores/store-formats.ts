import { createPrivateKey, parsePKCS12, type KeyObject, type X509Certificate } from 'node:crypto';
import { isJks, parseJks } from './jks.ts';
import { decryptNow, type LegacyDecryption } from './legacy-pkcs12.ts';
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
export function parseStore(
  bytes: Buffer,
  password: string,
  use: 'keyStore' | 'trustStore',
  decrypt: LegacyDecryption = decryptNow,
): StoreContent {
  switch (formatOf(bytes)) {
    case 'PEM':
      return { key: undefined, certificates: parseCertificates(String(bytes)) };
    case 'JKS':
      return parseJks(bytes, password, use);
    case 'PKCS12':
      return parsePkcs12(bytes, password, decrypt);
    case 'JCEKS':
      throw new Error('it has the format JCEKS; keytool -importkeystore -deststoretype PKCS12 converts it');
  }
}

function parsePkcs12(bytes: Buffer, passphrase: string, decrypt: LegacyDecryption): StoreContent {
  try {
    const { privateKey, certificate, additionalCertificates } = parsePKCS12(bytes, { passphrase });
    return { key: privateKey ?? undefined, certificates: [certificate ?? [], additionalCertificates].flat() };
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : undefined;
    if (code === 'ERR_CRYPTO_UNSUPPORTED_OPERATION') return parseLegacyPkcs12(bytes, passphrase, decrypt);
    throw error;
  }
}

function parseLegacyPkcs12(bytes: Buffer, passphrase: string, decrypt: LegacyDecryption): StoreContent {
  const pem = decrypt(JSON.stringify({ store: bytes.toString('base64'), passphrase }));
  if (pem === undefined) throw new Error('it is encrypted with a cipher that OpenSSL does not have');
  const key = pem.includes('PRIVATE KEY') ? createPrivateKey(pem) : undefined;
  return { key, certificates: parseCertificates(pem) };
}
