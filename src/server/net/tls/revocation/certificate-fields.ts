import type { X509Certificate } from 'node:crypto';
import {
  bitsOf,
  childrenOf,
  childrenOrNone,
  contentOf,
  encodingOf,
  extensionValue,
  oidOf,
  parse,
  TAG,
  taggedExtensions,
  tagOf,
  withTag,
  type Element,
} from './der.ts';

const KEY_USAGE = '2.5.29.15';
const CRL_SIGN_BIT = 0x02;
const DISTRIBUTION_POINTS = '2.5.29.31';
const AUTHORITY_INFO_ACCESS = '1.3.6.1.5.5.7.1.1';
const OCSP_ACCESS = '1.3.6.1.5.5.7.48.1';
const URI_TAG = 0x86;

/** A certificate, with what Node does not expose of it (RFC 5280, section 4.1). */
export interface CertificateFields {
  readonly certificate: X509Certificate;
  /** The content of the INTEGER. */
  readonly serialNumber: Buffer;
  /** The encoded name. */
  readonly issuerName: Buffer;
  /** Without its algorithm. */
  readonly keyBits: Buffer;
  readonly maySignCrls: boolean;
  readonly crlUrls: readonly string[];
  readonly ocspUrls: readonly string[];
}

/** @throws Error if the certificate is malformed */
export function fieldsOf(certificate: X509Certificate): CertificateFields {
  const fields = childrenOf(childrenOf(parse(certificate.raw))[0]).filter((field) => tagOf(field) !== TAG.field0);
  const [serialNumber, , issuer, , , keyInfo] = fields;
  const extensions = taggedExtensions(fields, TAG.field3);
  const keyUsage = extensionValue(extensions, KEY_USAGE);
  return {
    certificate,
    serialNumber: contentOf(serialNumber),
    issuerName: encodingOf(issuer),
    keyBits: bitsOf(childrenOf(keyInfo)[1]),
    maySignCrls: keyUsage === undefined || ((bitsOf(keyUsage)[0] ?? 0) & CRL_SIGN_BIT) !== 0,
    crlUrls: childrenOrNone(extensionValue(extensions, DISTRIBUTION_POINTS))
      .map(childrenOf)
      // A point with further fields covers only some reasons, or has another issuer.
      .filter((point) => point.length === 1)
      .flatMap((point) => distributionPointUrls(withTag(point, TAG.field0))),
    ocspUrls: childrenOrNone(extensionValue(extensions, AUTHORITY_INFO_ACCESS))
      .map(childrenOf)
      .flatMap(([method, location]) => (oidOf(method) === OCSP_ACCESS ? urlsOf([location]) : [])),
  };
}

/** The URLs in the field `distributionPoint` of a certificate or a CRL. */
export function distributionPointUrls(field: Element): string[] {
  return urlsOf(childrenOrNone(withTag(childrenOrNone(field), TAG.field0)));
}

function urlsOf(names: readonly Element[]): string[] {
  return names.filter((name) => tagOf(name) === URI_TAG).map((name) => contentOf(name).toString('latin1'));
}
