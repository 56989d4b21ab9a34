import { hash, X509Certificate } from 'node:crypto';
import { Integer, Null, ObjectIdentifier, OctetString, Sequence, type BaseBlock } from 'asn1js';
import { validityProblem } from '../problems.ts';
import type { Answer } from './answer-cache.ts';
import type { CertificateFields } from './certificate-fields.ts';
import {
  childrenOf,
  childrenOrNone,
  contentOf,
  encodingOf,
  oidOf,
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

/** The hash that every responder supports for the id of a certificate (RFC 5019, section 2.1.1). */
const SHA1 = '1.3.14.3.2.26';
const BASIC_RESPONSE = '1.3.6.1.5.5.7.48.1.1';
const OCSP_SIGNING = '1.3.6.1.5.5.7.3.9';
const GOOD_TAG = 0x80;
const REVOKED_TAG = 0xa1;

/** A verified OCSP response for one certificate. */
export interface OcspAnswer extends Answer {
  readonly isRevoked: boolean;
}

/** The request for the status of a certificate (RFC 6960, section 4.1.1). Like that of Java, it has no nonce. */
export function ocspRequest(subject: CertificateFields, issuer: CertificateFields): Buffer {
  const [nameHash, keyHash, serialNumber] = idOf(subject, issuer);
  const id = sequence(
    sequence(new ObjectIdentifier({ value: SHA1 }), new Null()),
    new OctetString({ valueHex: nameHash }),
    new OctetString({ valueHex: keyHash }),
    new Integer({ valueHex: serialNumber }),
  );
  const requestList = sequence(sequence(id));
  return Buffer.from(sequence(sequence(requestList)).toBER());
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
  const data = childrenOf(childrenOf(signed)[0]).filter((field) => tagOf(field) !== TAG.field0);
  const [, , responses, ...optional] = data;
  rejectCritical(taggedExtensions(optional, TAG.field1));
  const expected = idOf(subject, issuer);
  const response = childrenOf(responses).find((each) => isId(childrenOf(each)[0], expected));
  if (response === undefined) throw new Error('the response is about another certificate');
  const [, status, thisUpdate, ...more] = childrenOf(response);
  rejectCritical(taggedExtensions(more, TAG.field1));
  const [nextUpdate] = childrenOrNone(withTag(more, TAG.field0));
  requireCurrent(timeOf(thisUpdate), timeOf(nextUpdate ?? thisUpdate));
  const isRevoked = tagOf(status) === REVOKED_TAG;
  if (!isRevoked && tagOf(status) !== GOOD_TAG) throw new Error('the responder does not know the certificate');
  // Without nextUpdate, newer information is available at any time (section 4.2.2.1).
  return { isRevoked, nextUpdateMs: nextUpdate === undefined ? 0 : timeOf(nextUpdate) };
}

function basicResponseOf(bytes: Buffer): BaseBlock {
  const [status, body] = childrenOf(parse(bytes));
  const [code] = contentOf(status);
  if (code !== 0) throw new Error(`the responder reports the OCSP error ${code}`);
  const [type, response] = childrenOf(childrenOf(body)[0]);
  if (oidOf(type) !== BASIC_RESPONSE) throw new Error('the response has an unsupported type');
  return parse(contentOf(response));
}

/** The CA, and the responders in a response to which it has delegated (section 4.2.2.2). */
function signersOf(signed: BaseBlock, ca: X509Certificate): X509Certificate[] {
  const [included] = childrenOrNone(childrenOf(signed)[3]);
  const delegates = childrenOrNone(included)
    .map((element) => new X509Certificate(encodingOf(element)))
    // Node's `keyUsage` is the extended key usage, and undefined without that extension.
    .filter(({ keyUsage }) => Array.isArray(keyUsage) && keyUsage.includes(OCSP_SIGNING))
    .filter((each) => each.checkIssued(ca) && each.verify(ca.publicKey) && validityProblem(each) === undefined);
  return [ca, ...delegates];
}

function idOf(subject: CertificateFields, issuer: CertificateFields): readonly [Buffer, Buffer, Buffer] {
  return [hash('sha1', subject.issuerName, 'buffer'), hash('sha1', issuer.keyBits, 'buffer'), subject.serialNumber];
}

function isId(id: Element, expected: readonly Buffer[]): boolean {
  const [algorithm, ...parts] = childrenOf(id);
  return oidOf(childrenOf(algorithm)[0]) === SHA1 && expected.every((part, i) => part.equals(contentOf(parts[i])));
}

function sequence(...value: BaseBlock[]): Sequence {
  return new Sequence({ value });
}
