import type { X509Certificate } from 'node:crypto';
import {
  AuthorityInfoAccessSyntax,
  CRLDistributionPoints,
  id_ad_ocsp,
  id_ce_cRLDistributionPoints,
  id_ce_keyUsage,
  id_pe_authorityInfoAccess,
  KeyUsage,
  KeyUsageFlags,
  TBSCertificate,
  type GeneralName,
} from '@peculiar/asn1-x509';
import { decode, encodingOf, extensionValue, leaveUndecoded, parse, type Element } from './der.ts';
import { Signed } from './signed.ts';

/** A certificate, with what Node does not expose of it (RFC 5280, section 4.1). */
export interface CertificateFields {
  readonly certificate: X509Certificate;
  /** The content of the INTEGER. */
  readonly serialNumber: ArrayBuffer;
  /** The encoded name. */
  readonly issuerName: Buffer;
  /** Without its algorithm. */
  readonly keyBits: Buffer;
  readonly maySignCrls: boolean;
  readonly crlUrls: readonly string[];
  readonly ocspUrls: readonly string[];
}

/** OCSP hashes the name of the issuer as the certificate encodes it. */
class CertificateContent extends (TBSCertificate as new () => Omit<TBSCertificate, 'issuer'>) {
  declare issuer: Element;
}
leaveUndecoded(CertificateContent.prototype, 'issuer');

/** @throws Error if the certificate is malformed */
export function fieldsOf(certificate: X509Certificate): CertificateFields {
  const { content } = parse(certificate.raw, Signed);
  const { serialNumber, issuer, subjectPublicKeyInfo, extensions } = decode(content, CertificateContent);
  const keyUsage = extensionValue(extensions, id_ce_keyUsage, KeyUsage);
  const points = [...(extensionValue(extensions, id_ce_cRLDistributionPoints, CRLDistributionPoints) ?? [])];
  const accesses = [...(extensionValue(extensions, id_pe_authorityInfoAccess, AuthorityInfoAccessSyntax) ?? [])];
  return {
    certificate,
    serialNumber,
    issuerName: encodingOf(issuer),
    keyBits: Buffer.from(subjectPublicKeyInfo.subjectPublicKey),
    maySignCrls: keyUsage === undefined || (keyUsage.toNumber() & KeyUsageFlags.cRLSign) !== 0,
    crlUrls: points
      .filter(({ reasons, cRLIssuer }) => reasons === undefined && cRLIssuer === undefined)
      .flatMap(({ distributionPoint }) => urlsOf(distributionPoint?.fullName)),
    ocspUrls: urlsOf(accesses.filter((each) => each.accessMethod === id_ad_ocsp).map((each) => each.accessLocation)),
  };
}

/** Other kinds of names are left out. */
export function urlsOf(names: readonly GeneralName[] = []): string[] {
  return names.flatMap(({ uniformResourceIdentifier }) => uniformResourceIdentifier ?? []);
}
