import type { Answer } from './answer-cache.ts';
import { distributionPointUrls, type CertificateFields } from './certificate-fields.ts';
import {
  childrenOf,
  childrenOrNone,
  contentOf,
  encodingOf,
  extensionsOf,
  extensionValue,
  isTime,
  parse,
  rejectCritical,
  TAG,
  taggedExtensions,
  tagOf,
  timeOf,
  withTag,
  type Element,
} from './der.ts';
import { isSignedBy, requireCurrent } from './signed.ts';

const ISSUING_DISTRIBUTION_POINT = '2.5.29.28';
const DELTA_INDICATOR = '2.5.29.27';
const ONLY_END_ENTITIES_TAG = 0x81;
const ONLY_CAS_TAG = 0x82;

/** The certificates that a CRL covers (RFC 5280, section 5.2.5). */
interface Scope {
  /** Undefined if it covers those of every distribution point. */
  readonly urls: readonly string[] | undefined;
  readonly coversCas: boolean;
  readonly coversEndEntities: boolean;
}

/** A verified certificate revocation list. */
export interface Crl extends Answer {
  readonly issuerName: Buffer;
  readonly scope: Scope;
  /** In hexadecimal. */
  readonly serialNumbers: ReadonlySet<string>;
}

/**
 * Reads and verifies a CRL in DER or PEM (RFC 5280, section 5.1).
 * @throws Error with the cause
 */
export function readCrl(bytes: Buffer, issuer: CertificateFields): Crl {
  const signed = parse(derOf(bytes));
  if (!issuer.maySignCrls) throw new Error('the key usage of the CA lacks cRLSign');
  if (!isSignedBy(signed, issuer.certificate.publicKey)) throw new Error('the CRL is not signed by the CA');
  const fields = childrenOf(childrenOf(signed)[0]).filter((field) => tagOf(field) !== TAG.integer);
  const [, issuerName, thisUpdate, nextUpdate, ...optional] = fields;
  if (!isTime(nextUpdate)) throw new Error('the CRL has no nextUpdate');
  requireCurrent(timeOf(thisUpdate), timeOf(nextUpdate));
  const extensions = taggedExtensions(optional, TAG.field0);
  if (extensions.some(({ oid }) => oid === DELTA_INDICATOR)) throw new Error('delta CRLs are not supported');
  rejectCritical(extensions, [ISSUING_DISTRIBUTION_POINT]);
  const serialNumbers = childrenOrNone(withTag(optional, TAG.sequence)).map((entry) => {
    const [serialNumber, , ofEntry] = childrenOf(entry);
    rejectCritical(extensionsOf(ofEntry));
    return contentOf(serialNumber).toString('hex');
  });
  return {
    nextUpdateMs: timeOf(nextUpdate),
    issuerName: encodingOf(issuerName),
    scope: scopeOf(extensionValue(extensions, ISSUING_DISTRIBUTION_POINT)),
    serialNumbers: new Set(serialNumbers),
  };
}

/**
 * Whether a CRL revokes a certificate.
 * @throws Error if it is a list for other certificates, in which the absence of this one proves nothing
 */
export function isListed({ issuerName, scope, serialNumbers }: Crl, subject: CertificateFields): boolean {
  if (!issuerName.equals(subject.issuerName)) throw new Error('the CRL names another issuer');
  const coversKind = subject.certificate.ca ? scope.coversCas : scope.coversEndEntities;
  const coversPoint = scope.urls?.some((url) => subject.crlUrls.includes(url)) ?? true;
  if (!coversKind || !coversPoint) throw new Error('the CRL covers other certificates');
  return serialNumbers.has(subject.serialNumber.toString('hex'));
}

function derOf(bytes: Buffer): Buffer {
  if (bytes[0] === TAG.sequence) return bytes;
  const base64 = /-----BEGIN X509 CRL-----([^-]+)-----END/.exec(bytes.toString('latin1'))?.[1];
  if (base64 === undefined) throw new Error('the answer is not a CRL');
  return Buffer.from(base64, 'base64');
}

function scopeOf(extension: Element): Scope {
  const fields = childrenOrNone(extension);
  const [point, onlyEndEntities, onlyCas] = [TAG.field0, ONLY_END_ENTITIES_TAG, ONLY_CAS_TAG].map((tag) =>
    withTag(fields, tag),
  );
  if (fields.some((field) => ![point, onlyEndEntities, onlyCas].includes(field))) {
    throw new Error('indirect CRLs, and CRLs for only some reasons, are not supported');
  }
  return {
    urls: point && distributionPointUrls(point),
    coversCas: onlyEndEntities === undefined,
    coversEndEntities: onlyCas === undefined,
  };
}
