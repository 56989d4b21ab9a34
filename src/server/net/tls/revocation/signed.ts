import { constants, verify, type KeyObject } from 'node:crypto';
import { bitsOf, childrenOf, childrenOrNone, encodingOf, oidOf, TAG, withTag, type Element } from './der.ts';

/** Java tolerates the same difference between clocks, for CRLs and for OCSP. */
const CLOCK_SKEW_MS = 15 * 60_000;

const RSA_PSS = '1.2.840.113549.1.1.10';
const SHA1 = '1.3.14.3.2.26';

/** By the OID of a signature algorithm, or of the hash of RSA-PSS. EdDSA has no separate hash. */
const HASHES: Readonly<Record<string, string | null>> = {
  '1.2.840.113549.1.1.5': 'sha1',
  '1.2.840.113549.1.1.11': 'sha256',
  '1.2.840.113549.1.1.12': 'sha384',
  '1.2.840.113549.1.1.13': 'sha512',
  '1.2.840.10045.4.1': 'sha1',
  '1.2.840.10045.4.3.2': 'sha256',
  '1.2.840.10045.4.3.3': 'sha384',
  '1.2.840.10045.4.3.4': 'sha512',
  '1.3.101.112': null,
  '1.3.101.113': null,
  [SHA1]: 'sha1',
  '2.16.840.1.101.3.4.2.1': 'sha256',
  '2.16.840.1.101.3.4.2.2': 'sha384',
  '2.16.840.1.101.3.4.2.3': 'sha512',
};

/**
 * Whether a key has signed a CRL or an OCSP response. Both start with content, algorithm and signature.
 * @throws Error for an unsupported algorithm
 */
export function isSignedBy(signed: Element, key: KeyObject): boolean {
  const [content, algorithm, signature] = childrenOf(signed);
  const [id, parameters] = childrenOf(algorithm);
  const isPss = oidOf(id) === RSA_PSS;
  const oid = isPss ? hashOfPss(parameters) : oidOf(id);
  const hash = HASHES[oid];
  if (hash === undefined) throw new Error(`the answer is signed with the unsupported algorithm ${oid}`);
  const options = { key, ...(isPss && { padding: constants.RSA_PKCS1_PSS_PADDING }) };
  try {
    return verify(hash, encodingOf(content), options, bitsOf(signature));
  } catch {
    // The algorithm is not one for this type of key.
    return false;
  }
}

/** RFC 4055, section 3.1. */
function hashOfPss(parameters: Element): string {
  const [hash] = childrenOrNone(withTag(childrenOf(parameters), TAG.field0));
  return hash === undefined ? SHA1 : oidOf(childrenOf(hash)[0]);
}

/** @throws Error if an answer is not valid now, so that an old one cannot be replayed */
export function requireCurrent(thisUpdateMs: number, nextUpdateMs: number): void {
  if (Date.now() + CLOCK_SKEW_MS < thisUpdateMs) {
    throw new Error(`the answer is not valid before ${new Date(thisUpdateMs).toISOString()}`);
  }
  if (Date.now() - CLOCK_SKEW_MS > nextUpdateMs) {
    throw new Error(`the answer expired at ${new Date(nextUpdateMs).toISOString()}`);
  }
}
