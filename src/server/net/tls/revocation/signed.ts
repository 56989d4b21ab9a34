import { constants, verify, type KeyObject } from 'node:crypto';
import { id_RSASSA_PSS, RsaSaPssParams } from '@peculiar/asn1-rsa';
import { AsnProp, AsnPropTypes } from '@peculiar/asn1-schema';
import { AlgorithmIdentifier } from '@peculiar/asn1-x509';
import { encodingOf, leaveUndecoded, parse, throwMalformed, type Element } from './der.ts';

/** Java tolerates the same difference between clocks, for CRLs and for OCSP. */
const CLOCK_SKEW_MS = 15 * 60_000;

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
  '1.3.14.3.2.26': 'sha1',
  '2.16.840.1.101.3.4.2.1': 'sha256',
  '2.16.840.1.101.3.4.2.2': 'sha384',
  '2.16.840.1.101.3.4.2.3': 'sha512',
};

/**
 * What certificates, CRLs and OCSP responses have in common. The library's classes for them decode the whole content, which is slow. With
 * this one, a forged answer is rejected before that.
 */
export class Signed {
  declare content: Element;
  declare algorithm: AlgorithmIdentifier;
  declare signature: ArrayBuffer;
  /** Only in an OCSP response. */
  declare certificates?: Element[];
}
leaveUndecoded(Signed.prototype, 'content');
AsnProp({ type: AlgorithmIdentifier })(Signed.prototype, 'algorithm');
AsnProp({ type: AsnPropTypes.BitString })(Signed.prototype, 'signature');
leaveUndecoded(Signed.prototype, 'certificates', { context: 0, repeated: 'sequence', optional: true });

/** @throws Error for an unsupported algorithm */
export function isSignedBy(
  { content, algorithm: { algorithm, parameters }, signature }: Signed,
  key: KeyObject,
): boolean {
  const isPss = algorithm === id_RSASSA_PSS;
  const oid = isPss ? parse(parameters ?? throwMalformed(), RsaSaPssParams).hashAlgorithm.algorithm : algorithm;
  const hash = HASHES[oid];
  if (hash === undefined) throw new Error(`the answer is signed with the unsupported algorithm ${oid}`);
  const options = { key, ...(isPss && { padding: constants.RSA_PKCS1_PSS_PADDING }) };
  try {
    return verify(hash, encodingOf(content), options, Buffer.from(signature));
  } catch {
    // The algorithm is not one for this type of key.
    return false;
  }
}

/** @throws Error if an answer is not valid now, so that an old one cannot be replayed */
export function requireCurrent(thisUpdateMs: number, nextUpdateMs: number): void {
  if (Number.isNaN(thisUpdateMs + nextUpdateMs)) throwMalformed();
  if (Date.now() + CLOCK_SKEW_MS < thisUpdateMs) {
    throw new Error(`the answer is not valid before ${new Date(thisUpdateMs).toISOString()}`);
  }
  if (Date.now() - CLOCK_SKEW_MS > nextUpdateMs) {
    throw new Error(`the answer expired at ${new Date(nextUpdateMs).toISOString()}`);
  }
}
