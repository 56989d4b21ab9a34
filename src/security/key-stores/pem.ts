import { X509Certificate } from 'node:crypto';

/** A block without headers, whatever its line ends. */
const BLOCK = /-{1,5}BEGIN ([A-Z\d ]+)-{1,5}([A-Za-z\d+/=\r\n]+)-{1,5}END \1-{1,5}/g;

/** `openssl x509 -trustout` and Red Hat's CA bundle write the first label, old programs the second. */
const CERTIFICATE_PREFIX = /^(TRUSTED|X509) (?=CERTIFICATE$)/;

/**
 * Rewrites the blocks of a PEM file in the form that OpenSSL reads. Apache ZooKeeper also reads blocks with empty lines, other line ends
 * and other labels (RFC 7468, sections 2 and 5.1).
 */
export function normalizePem(text: string): string {
  return text.replaceAll(BLOCK, (_block, written: string, base64: string) => {
    const label = written.replace(CERTIFICATE_PREFIX, '');
    const lines = base64.replaceAll(/\s/g, '').match(/.{1,64}/g) ?? [];
    return ['', `-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----`, ''].join('\n');
  });
}

/** All certificates of a PEM file. Other blocks, and text between blocks, are skipped. */
export function parseCertificates(pem: string): X509Certificate[] {
  return normalizePem(pem)
    .split(/(?=-----BEGIN )/)
    .filter((block) => /^-----BEGIN (TRUSTED |X509 )?CERTIFICATE/.test(block))
    .map((block) => new X509Certificate(block));
}
