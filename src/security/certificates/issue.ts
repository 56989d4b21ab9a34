// @peculiar/x509 needs this polyfill before it is loaded.
// oxlint-disable-next-line import/no-unassigned-import
import 'reflect-metadata';
import { createPrivateKey, KeyObject, type webcrypto } from 'node:crypto';
import { isIP } from 'node:net';
import * as x509 from '@peculiar/x509';

/** A certificate and its private key (PKCS #8), in PEM. */
export interface CertificateWithKey {
  readonly certificate: string;
  readonly key: string;
}

/** Subject and validity of a new certificate. */
export interface CertificateSubject {
  readonly commonName: string;
  readonly notBefore: Date;
  readonly notAfter: Date;
}

/** A certificate for a server, a client, or both. */
export interface CertificateRequest extends CertificateSubject {
  /** The subject alternative names: DNS names and IP addresses. */
  readonly names: readonly string[];
  readonly usages: readonly ('serverAuth' | 'clientAuth')[];
}

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;

/** Creates a self-signed certificate authority that cannot have intermediate ones. */
export async function createAuthority(subject: CertificateSubject): Promise<CertificateWithKey> {
  return await create(subject, undefined, [
    new x509.BasicConstraintsExtension(true, 0, true),
    new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
  ]);
}

/** Creates a key and a certificate for it. Without an authority, the certificate is self-signed. */
export async function issueCertificate(
  request: CertificateRequest,
  authority?: CertificateWithKey,
): Promise<CertificateWithKey> {
  const names = request.names.map((value) => ({ type: isIP(value) === 0 ? 'dns' : 'ip', value }) as const);
  return await create(request, authority, [
    new x509.BasicConstraintsExtension(false, undefined, true),
    new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
    new x509.ExtendedKeyUsageExtension(request.usages.map((usage) => x509.ExtendedKeyUsage[usage])),
    ...(names.length === 0 ? [] : [new x509.SubjectAlternativeNameExtension(names)]),
  ]);
}

interface Issuer {
  readonly name: x509.Name;
  readonly key: webcrypto.CryptoKey;
  readonly keyIdentifier: x509.Extension;
}

/** Parsing an authority is slow, and one ensemble gets dozens of them. */
const ISSUERS = new WeakMap<CertificateWithKey, Issuer>();

async function issuerOf(authority: CertificateWithKey): Promise<Issuer> {
  const known = ISSUERS.get(authority);
  if (known !== undefined) return known;
  const { subjectName: name, publicKey } = new x509.X509Certificate(authority.certificate);
  const key = createPrivateKey(authority.key).toCryptoKey(ALGORITHM, false, ['sign']);
  const issuer = { name, key, keyIdentifier: await x509.AuthorityKeyIdentifierExtension.create(publicKey) };
  ISSUERS.set(authority, issuer);
  return issuer;
}

async function create(
  { commonName, notBefore, notAfter }: CertificateSubject,
  authority: CertificateWithKey | undefined,
  extensions: readonly x509.Extension[],
): Promise<CertificateWithKey> {
  const { publicKey, privateKey } = await crypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
  const subject = new x509.Name([{ CN: [{ utf8String: commonName }] }]);
  const issuer = authority && (await issuerOf(authority));
  const certificate = await x509.X509CertificateGenerator.create({
    subject,
    issuer: issuer?.name ?? subject,
    notBefore,
    notAfter,
    publicKey,
    signingKey: issuer?.key ?? privateKey,
    signingAlgorithm: ALGORITHM,
    extensions: [
      ...extensions,
      // Trusted authorities may have the same name. These identifiers select the right one.
      await x509.SubjectKeyIdentifierExtension.create(publicKey),
      issuer?.keyIdentifier ?? (await x509.AuthorityKeyIdentifierExtension.create(publicKey)),
    ],
  });
  return {
    certificate: `${certificate.toString('pem')}\n`,
    key: KeyObject.from(privateKey).export({ type: 'pkcs8', format: 'pem' }),
  };
}
