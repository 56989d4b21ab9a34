import { hash, X509Certificate } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import {
  CertID,
  id_pkix_ocsp_basic,
  OCSPRequest,
  OCSPResponse,
  OCSPResponseStatus,
  Request,
  ResponseData,
  TBSRequest,
} from '@peculiar/asn1-ocsp';
import { sha1 } from '@peculiar/asn1-rsa';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import { id_kp_OCSPSigning } from '@peculiar/asn1-x509';
import { validityProblem } from '../problems.ts';
import type { Answer } from './answer-cache.ts';
import type { CertificateFields } from './certificate-fields.ts';
import { decode, encodingOf, parse, rejectCritical } from './der.ts';
import { isSignedBy, requireCurrent, Signed } from './signed.ts';

/** A verified OCSP response for one certificate. */
export interface OcspAnswer extends Answer {
  readonly isRevoked: boolean;
}

/** The request for the status of a certificate (RFC 6960, section 4.1.1). Like that of Java, it has no nonce. */
export function ocspRequest(subject: CertificateFields, issuer: CertificateFields): Buffer {
  const requestList = [new Request({ reqCert: idOf(subject, issuer) })];
  return Buffer.from(AsnConvert.serialize(new OCSPRequest({ tbsRequest: new TBSRequest({ requestList }) })));
}

/**
 * Reads and verifies a response (RFC 6960, sections 3.2 and 4.2.1).
 * @throws Error with the cause, also for the status `unknown`
 */
export function readOcspResponse(bytes: Buffer, subject: CertificateFields, issuer: CertificateFields): OcspAnswer {
  const signed = basicResponseOf(bytes);
  if (!signersOf(signed, issuer.certificate).some(({ publicKey }) => isSignedBy(signed, publicKey))) {
    throw new Error('the response is signed neither by the CA nor by a responder that it has authorized');
  }
  const { responses, responseExtensions } = decode(signed.content, ResponseData);
  rejectCritical(responseExtensions);
  const expected = idOf(subject, issuer);
  const response = responses.find(({ certID }) => isSameId(certID, expected));
  if (response === undefined) throw new Error('the response is about another certificate');
  const { certStatus, thisUpdate, nextUpdate, singleExtensions } = response;
  rejectCritical(singleExtensions);
  requireCurrent(thisUpdate.getTime(), (nextUpdate ?? thisUpdate).getTime());
  const isRevoked = certStatus.revoked !== undefined;
  if (!isRevoked && certStatus.good === undefined) throw new Error('the responder does not know the certificate');
  // Without nextUpdate, newer information is available at any time (section 4.2.2.1).
  return { isRevoked, nextUpdateMs: nextUpdate?.getTime() ?? 0 };
}

function basicResponseOf(bytes: Buffer): Signed {
  const { responseStatus, responseBytes } = parse(bytes, OCSPResponse);
  if (responseStatus !== OCSPResponseStatus.successful) {
    throw new Error(`the responder reports the OCSP error ${responseStatus}`);
  }
  if (responseBytes?.responseType !== id_pkix_ocsp_basic) throw new Error('the response has an unsupported type');
  return parse(responseBytes.response.buffer, Signed);
}

/** The CA, and the responders in a response to which it has delegated (section 4.2.2.2). */
function signersOf({ certificates = [] }: Signed, ca: X509Certificate): X509Certificate[] {
  const delegates = certificates
    .map((element) => new X509Certificate(encodingOf(element)))
    // Node's `keyUsage` is the extended key usage, and undefined without that extension.
    .filter(({ keyUsage }) => Array.isArray(keyUsage) && keyUsage.includes(id_kp_OCSPSigning))
    .filter((each) => each.checkIssued(ca) && each.verify(ca.publicKey) && validityProblem(each) === undefined);
  return [ca, ...delegates];
}

/** With the hash that every responder supports (RFC 5019, section 2.1.1). */
function idOf({ issuerName, serialNumber }: CertificateFields, issuer: CertificateFields): CertID {
  return new CertID({
    hashAlgorithm: sha1,
    issuerNameHash: new OctetString(hash('sha1', issuerName, 'buffer')),
    issuerKeyHash: new OctetString(hash('sha1', issuer.keyBits, 'buffer')),
    serialNumber,
  });
}

/** A responder may write the parameters of the hash as NULL, or omit them. */
function isSameId(one: CertID, other: CertID): boolean {
  const partsOf = (id: CertID): unknown[] => [
    id.hashAlgorithm.algorithm,
    id.issuerNameHash.buffer,
    id.issuerKeyHash.buffer,
    id.serialNumber,
  ];
  return isDeepStrictEqual(partsOf(one), partsOf(other));
}
