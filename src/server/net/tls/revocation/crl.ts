import { setImmediate } from 'node:timers/promises';
import {
  DistributionPointName,
  id_ce_deltaCRLIndicator,
  id_ce_issuingDistributionPoint,
  IssuingDistributionPoint,
  RevokedCertificate,
  TBSCertList,
  type Extension,
} from '@peculiar/asn1-x509';
import type { Answer } from './answer-cache.ts';
import { urlsOf, type CertificateFields } from './certificate-fields.ts';
import {
  decode,
  encodingOf,
  fieldsIn,
  leaveUndecoded,
  parse,
  parseElement,
  rejectCritical,
  throwMalformed,
  type Element,
} from './der.ts';
import { isSignedBy, requireCurrent, Signed } from './signed.ts';

const SEQUENCE_TAG = 0x30;

/** Decoding the entries takes longer than parsing the whole CRL, so the event loop serves requests in between. */
const ENTRIES_PER_TURN = 128;

class CrlContent extends (TBSCertList as new () => Omit<TBSCertList, 'issuer' | 'revokedCertificates'>) {
  declare issuer: Element;
  declare revokedCertificates?: Element[];
}
leaveUndecoded(CrlContent.prototype, 'issuer');
leaveUndecoded(CrlContent.prototype, 'revokedCertificates', { repeated: 'sequence', optional: true });

/** The library would drop a name that it cannot decode, and the CRL would then cover every distribution point. */
class ScopeExtension extends (IssuingDistributionPoint as new () => Omit<
  IssuingDistributionPoint,
  'distributionPoint'
>) {
  declare distributionPoint?: Element;
}
leaveUndecoded(ScopeExtension.prototype, 'distributionPoint', { context: 0, optional: true });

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
export async function readCrl(bytes: Buffer, issuer: CertificateFields): Promise<Crl> {
  const signed = parse(derOf(bytes), Signed);
  if (!issuer.maySignCrls) throw new Error('the key usage of the CA lacks cRLSign');
  if (!isSignedBy(signed, issuer.certificate.publicKey)) throw new Error('the CRL is not signed by the CA');
  const content = decode(signed.content, CrlContent);
  const { thisUpdate, nextUpdate, crlExtensions } = content;
  if (Object.values(content).filter((field) => field !== undefined).length < fieldsIn(signed.content).length)
    throwMalformed();
  if (nextUpdate === undefined) throw new Error('the CRL has no nextUpdate');
  const nextUpdateMs = Number(nextUpdate.getTime());
  requireCurrent(Number(thisUpdate.getTime()), nextUpdateMs);
  if (crlExtensions?.some(({ extnID }) => extnID === id_ce_deltaCRLIndicator)) {
    throw new Error('delta CRLs are not supported');
  }
  rejectCritical(crlExtensions, [id_ce_issuingDistributionPoint]);
  return {
    nextUpdateMs,
    issuerName: encodingOf(content.issuer),
    scope: scopeOf(crlExtensions?.find(({ extnID }) => extnID === id_ce_issuingDistributionPoint)),
    serialNumbers: await serialNumbersOf(content.revokedCertificates ?? []),
  };
}

async function serialNumbersOf(entries: readonly Element[]): Promise<Set<string>> {
  const serialNumbers = new Set<string>();
  for (const [index, entry] of entries.entries()) {
    if (index % ENTRIES_PER_TURN === 0) await setImmediate();
    const { userCertificate, crlEntryExtensions } = decode(entry, RevokedCertificate);
    rejectCritical(crlEntryExtensions);
    serialNumbers.add(Buffer.from(userCertificate).toString('hex'));
  }
  return serialNumbers;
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
  return serialNumbers.has(Buffer.from(subject.serialNumber).toString('hex'));
}

function derOf(bytes: Buffer): Buffer {
  if (bytes[0] === SEQUENCE_TAG) return bytes;
  const base64 = /-----BEGIN X509 CRL-----([^-]+)-----END/.exec(bytes.toString('latin1'))?.[1];
  if (base64 === undefined) throw new Error('the answer is not a CRL');
  return Buffer.from(base64, 'base64');
}

function scopeOf(extension: Extension | undefined): Scope {
  if (extension === undefined) return { urls: undefined, coversCas: true, coversEndEntities: true };
  const element = parseElement(extension.extnValue.buffer);
  const tags = fieldsIn(element).map(({ idBlock }) => idBlock.tagNumber);
  if (tags.some((tag, index) => tag <= (tags[index - 1] ?? -1))) throwMalformed();
  const point = decode(element, ScopeExtension);
  if (point.indirectCRL || point.onlySomeReasons !== undefined || point.onlyContainsAttributeCerts) {
    throw new Error('indirect CRLs, and CRLs for only some reasons, are not supported');
  }
  return {
    urls: point.distributionPoint && urlsOf(decode(point.distributionPoint, DistributionPointName).fullName),
    coversCas: !point.onlyContainsUserCerts,
    coversEndEntities: !point.onlyContainsCACerts,
  };
}
