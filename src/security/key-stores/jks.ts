import { createPrivateKey, hash, X509Certificate, type KeyObject } from 'node:crypto';
import { isMalformed, JuteReader } from '../../protocol/jute-reader.ts';

// Java's own format for stores, as sun.security.provider.JavaKeyStore and KeyProtector define it.

const MAGIC = 'feedfeed';
const VERSION = 2;
const KEY_ENTRY = 1;
const SHA1_BYTES = 20;
/** A constant in the checksum of the file. */
const CHECKSUM_SALT = Buffer.from('Mighty Aphrodite');

interface Entry {
  /** Undefined for a trusted certificate. */
  readonly protectedKey: Buffer | undefined;
  readonly chain: readonly X509Certificate[];
}

export function isJks(bytes: Buffer): boolean {
  return bytes.toString('hex', 0, 4) === MAGIC;
}

/**
 * Of a key store, returns the first key and the chains of all keys. Of a trust store, returns what Apache ZooKeeper trusts: the
 * entries without a key. Certificates are not encrypted, so a trust store needs no password.
 * @throws Error with the cause
 */
export function parseJks(
  bytes: Buffer,
  password: string,
  use: 'keyStore' | 'trustStore',
): { readonly key: KeyObject | undefined; readonly certificates: X509Certificate[] } {
  const secret = Buffer.from(password, 'utf16le').swap16();
  const content = bytes.subarray(0, -SHA1_BYTES);
  const entries = readEntries(content);
  if (password !== '' && !sha1(secret, CHECKSUM_SALT, content).equals(bytes.subarray(-SHA1_BYTES))) {
    throw new Error('the password is wrong, or the file is damaged');
  }
  const keys = entries.filter(({ protectedKey }) => protectedKey !== undefined);
  if (use === 'trustStore') {
    // With only keys, Apache ZooKeeper fails. Such a store can only mean their own certificates.
    const trusted = keys.length === entries.length ? keys : entries.filter((entry) => !keys.includes(entry));
    return { key: undefined, certificates: trusted.flatMap(({ chain }) => chain.slice(0, 1)) };
  }
  const first = keys[0]?.protectedKey;
  return { key: first && decryptKey(first, secret), certificates: keys.flatMap(({ chain }) => chain) };
}

function readEntries(content: Buffer): Entry[] {
  // Like Jute, Java's streams write big-endian numbers, and the length before the bytes.
  const reader = new JuteReader(content, MAGIC.length / 2);
  const skipText = (): unknown => reader.readRaw(Buffer.from(reader.readRaw(2)).readUInt16BE());
  const readBytes = (): Buffer => Buffer.from(reader.readBuffer() ?? []);
  const readList = <Item>(read: () => Item): Item[] => Array.from({ length: reader.readVectorLength(4) }, read);
  const readCertificate = (): X509Certificate => {
    skipText();
    return new X509Certificate(readBytes());
  };
  try {
    if (reader.readInt() !== VERSION) throw new Error('it has an unknown version of the format JKS');
    return readList(() => {
      const isKey = reader.readInt() === KEY_ENTRY;
      // The alias, and the time of creation.
      skipText();
      reader.readLong();
      return isKey
        ? { protectedKey: readBytes(), chain: readList(readCertificate) }
        : { protectedKey: undefined, chain: [readCertificate()] };
    });
  } catch (error) {
    throw isMalformed(error) ? new Error('the file is incomplete', { cause: error }) : error;
  }
}

/** @param info An EncryptedPrivateKeyInfo (RFC 5208). Its data are a salt, the key XOR a chain of hashes, and a checksum. */
function decryptKey(info: Buffer, secret: Buffer): KeyObject {
  const [, afterAlgorithm] = splitDer(splitDer(info)[0]);
  const [data] = splitDer(afterAlgorithm);
  const key = Buffer.from(data.subarray(SHA1_BYTES, -SHA1_BYTES));
  let pad = data.subarray(0, SHA1_BYTES);
  for (const [index, byte] of key.entries()) {
    if (index % SHA1_BYTES === 0) pad = sha1(secret, pad);
    key[index] = byte ^ pad.readUInt8(index % SHA1_BYTES);
  }
  if (!sha1(secret, key).equals(data.subarray(-SHA1_BYTES))) {
    throw new Error('its key has another password; keytool -keypasswd changes it');
  }
  return createPrivateKey({ key, format: 'der', type: 'pkcs8' });
}

/** The content of the first element, and the bytes after it. */
function splitDer(bytes: Buffer): readonly [content: Buffer, rest: Buffer] {
  const first = bytes.readUInt8(1);
  const lengthBytes = first < 0x80 ? 0 : first - 0x80;
  const start = 2 + lengthBytes;
  const end = start + (lengthBytes === 0 ? first : bytes.readUIntBE(2, lengthBytes));
  return [bytes.subarray(start, end), bytes.subarray(end)];
}

function sha1(...parts: readonly Buffer[]): Buffer {
  return hash('sha1', Buffer.concat(parts), 'buffer');
}
