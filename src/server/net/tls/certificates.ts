import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';
import type { CertificateInfo } from '../../../common/tls-status.ts';

// A stranger chooses the content of a rejected certificate, which ends up in the log and in `/status`.
const TEXT_LENGTH_MAX = 256;
const NAMES_MAX = 32;
const CHAIN_LENGTH_MAX = 10;

/** The DNS names and IP addresses among the subject alternative names. */
export function namesOf({ subjectAltName = '' }: X509Certificate): string[] {
  // Node escapes commas within a name (CVE-2021-44532), so a name cannot pose as two.
  return subjectAltName.split(', ').flatMap((entry) => /^(?:DNS|IP Address):([^"]+)$/.exec(entry)?.[1] ?? []);
}

/** Whether a certificate is valid for a host name or IP address, by the rules of RFC 6125. */
export function coversHost(certificate: X509Certificate, host: string): boolean {
  // OpenSSL throws for some characters, and takes a leading dot for "any subdomain".
  if (!/^[\w:][\w.:-]*$/.test(host)) return false;
  if (isIP(host) !== 0) return certificate.checkIP(host) !== undefined;
  return certificate.checkHost(host.replace(/\.$/, ''), { partialWildcards: false }) !== undefined;
}

/** Describes a certificate for `/status`. */
export function certificateInfo(certificate: X509Certificate): CertificateInfo {
  return {
    subject: oneLine(certificate.subject),
    issuer: oneLine(certificate.issuer),
    names: namesOf(certificate)
      .slice(0, NAMES_MAX)
      .map((name) => oneLine(name)),
    serialNumber: oneLine(certificate.serialNumber),
    fingerprint: certificate.fingerprint256,
    notBefore: certificate.validFromDate.toISOString(),
    notAfter: certificate.validToDate.toISOString(),
  };
}

/** Names a certificate in a message. */
export function certificateLabel(certificate: X509Certificate): string {
  const { subject, names, serialNumber } = certificateInfo(certificate);
  return `certificate '${subject === '' ? (names[0] ?? '') : subject}' (serial ${serialNumber})`;
}

/** Contrary to its types, Node returns undefined for an empty subject, which is what cert-manager issues by default. */
function oneLine(text = ''): string {
  return text.replaceAll('\n', ',').slice(0, TEXT_LENGTH_MAX);
}

/** The certificate of the remote end, followed by its alleged issuers. Empty if it has presented none. */
export function peerChain(socket: TLSSocket): X509Certificate[] {
  const chain: X509Certificate[] = [];
  let next: Partial<DetailedPeerCertificate> | undefined = socket.getPeerCertificate(true);
  while (next?.raw !== undefined && chain.length < CHAIN_LENGTH_MAX) {
    chain.push(new X509Certificate(next.raw));
    next = next.issuerCertificate === next ? undefined : next.issuerCertificate;
  }
  return chain;
}

/**
 * The certificates of a chain as far as their signatures lead to a trusted one, which is the last. It adds to OpenSSL's validation of the
 * path, and does not replace it. Empty if they lead to none.
 */
export function trustedPath(chain: readonly X509Certificate[], trusted: readonly X509Certificate[]): X509Certificate[] {
  const [first, ...issuers] = chain;
  if (first === undefined) return [];
  const hasSigned = (issuer: X509Certificate): boolean => first.checkIssued(issuer) && first.verify(issuer.publicKey);
  const anchor = trusted.find((ca) => ca.raw.equals(first.raw) || hasSigned(ca));
  if (anchor !== undefined) return anchor.raw.equals(first.raw) ? [anchor] : [first, anchor];
  const rest = issuers[0] !== undefined && hasSigned(issuers[0]) ? trustedPath(issuers, trusted) : [];
  return rest.length === 0 ? [] : [first, ...rest];
}
