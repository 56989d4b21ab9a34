// The field `tls` of a member's `/status`.

/** Why a TLS connection failed. The reasons about certificates refer to that of the remote end. */
export const TLS_FAILURE_REASONS = [
  'certificateExpired',
  'certificateNotYetValid',
  'certificateUntrusted',
  'certificateMissing',
  'certificateRevoked',
  'revocationUnknown',
  'wrongName',
  'rejectedByPeer',
  'plaintext',
  'handshakeTimeout',
  'tooManyHandshakes',
  'renegotiation',
  'handshakeFailed',
] as const;

/** One of {@link TLS_FAILURE_REASONS}. */
export type TlsFailureReason = (typeof TLS_FAILURE_REASONS)[number];

/** What identifies a certificate. Times are in ISO 8601. */
export interface CertificateInfo {
  readonly subject: string;
  readonly issuer: string;
  /** The DNS names and IP addresses among its subject alternative names. */
  readonly names: readonly string[];
  readonly serialNumber: string;
  /** SHA-256, as `AA:BB:...`. */
  readonly fingerprint: string;
  readonly notBefore: string;
  readonly notAfter: string;
}

/** `quorum` for `ssl.quorum.*`, `client` for `ssl.*`. */
export type TlsStoreName = 'quorum' | 'client';

/** What a member has loaded from a key store and its trust store. */
export interface TlsStoreStatus {
  readonly certificate: CertificateInfo;
  readonly trusted: readonly CertificateInfo[];
  /** Why the present files are not loaded. The member keeps using the previous ones. */
  readonly reloadError?: string;
}

/** Recent failures with the same port, direction, address and reason. */
export interface TlsFailureStatus {
  /** `quorum`, `election`, `admin`, or the name of a client port. */
  readonly port: string;
  /** `out` if this member opened the connection. */
  readonly direction: 'in' | 'out';
  readonly address: string;
  readonly reason: TlsFailureReason;
  readonly detail: string;
  /** As the remote end presented it. A rejected certificate can claim anything. */
  readonly certificate?: CertificateInfo;
  readonly count: number;
  readonly lastAt: string;
}

/** The certificates of a member, and its recent TLS failures. */
export interface TlsStatus {
  readonly stores: Readonly<Partial<Record<TlsStoreName, TlsStoreStatus>>>;
  readonly failures: readonly TlsFailureStatus[];
}
