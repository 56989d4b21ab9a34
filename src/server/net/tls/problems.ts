import type { X509Certificate } from 'node:crypto';
import type { TlsFailureReason } from '../../../common/tls-status.ts';
import { certificateInfo, certificateLabel } from './certificates.ts';

/** Why a TLS connection is closed. */
export interface TlsProblem {
  readonly reason: TlsFailureReason;
  /** What is wrong, and what to do. */
  readonly detail: string;
  /** That of the remote end. */
  readonly certificate?: X509Certificate;
}

/** Undefined while the certificate is within its period of validity. */
export function validityProblem(certificate: X509Certificate): TlsProblem | undefined {
  if (Date.now() > certificate.validToDate.getTime()) {
    const detail = `${certificateLabel(certificate)} expired at ${certificateInfo(certificate).notAfter}: renew it`;
    return { reason: 'certificateExpired', detail, certificate };
  }
  if (Date.now() < certificate.validFromDate.getTime()) {
    const detail = `${certificateLabel(certificate)} is not valid before ${certificateInfo(certificate).notBefore}: check the clocks`;
    return { reason: 'certificateNotYetValid', detail, certificate };
  }
  return undefined;
}

/** @param cause OpenSSL's code, or a few words. */
export function untrusted(certificate: X509Certificate, cause: string): TlsProblem {
  const remedy =
    cause === 'INVALID_PURPOSE'
      ? 'correct its extended key usage'
      : 'replace it, or add its root CA to the trust store';
  const detail = `${certificateLabel(certificate)} of issuer '${certificateInfo(certificate).issuer}' is not trusted (${cause}): ${remedy}`;
  return { reason: 'certificateUntrusted', detail, certificate };
}

/** @param expected What the certificate should be valid for, and after a colon what to do. */
export function wrongName(certificate: X509Certificate, expected: string): TlsProblem {
  const names = certificateInfo(certificate).names.join(', ');
  const detail = `${certificateLabel(certificate)} with the names [${names}] is not valid for ${expected}`;
  return { reason: 'wrongName', detail, certificate };
}

/** Explains an error of a TLS socket. Undefined for errors of the network, such as a reset connection. */
export function problemOf(error: unknown): TlsProblem | undefined {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  if (code === 'ERR_TLS_RENEGOTIATION_DISABLED') {
    return { reason: 'renegotiation', detail: 'it started a TLS renegotiation: disable renegotiation there' };
  }
  if (!/^ERR_(O?SSL|TLS)_/.test(code)) return undefined;
  if (/ALERT_.*(CERTIFICATE|UNKNOWN_CA)/.test(code)) {
    const detail = `it rejected the certificate of this server (${code}): check its trust store, and the names and dates of the certificate`;
    return { reason: 'rejectedByPeer', detail };
  }
  const detail = `TLS failed (${code}): check that both ends use TLS, with a common version and cipher suite`;
  return { reason: 'handshakeFailed', detail };
}
