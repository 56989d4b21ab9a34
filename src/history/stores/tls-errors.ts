/** Explanations of failed TLS connections, by the `code` of the error that Node throws. */
const EXPLANATIONS: readonly (readonly [codes: RegExp, explanation: string])[] = [
  [
    /^(UNABLE_TO_VERIFY_LEAF_SIGNATURE|UNABLE_TO_GET_ISSUER_CERT(_LOCALLY)?|(DEPTH_ZERO_)?SELF_SIGNED_CERT(_IN_CHAIN)?|CERT_SIGNATURE_FAILURE)$/,
    'an unknown authority signed the certificate of the S3 server; set the certificate of that authority as caBundle (ZABCTL_S3_CA_BUNDLE)',
  ],
  [
    /^ERR_TLS_CERT_ALTNAME_INVALID$/,
    'the certificate of the S3 server is not valid for this host name; use a name from the certificate in the endpoint, or issue a certificate for this name',
  ],
  [/^CERT_HAS_EXPIRED$/, 'the certificate of the S3 server has expired; renew it'],
  [
    /^CERT_NOT_YET_VALID$/,
    'the certificate of the S3 server is not valid yet; compare the clocks of the S3 server and of this machine',
  ],
  [
    /^(EPROTO|ERR_SSL_WRONG_VERSION_NUMBER)$/,
    'the TLS handshake failed; if the S3 server does not use TLS, write http:// in the endpoint',
  ],
];

/** What is wrong with a TLS connection, and the remedy, in one line. Undefined for errors that are not about TLS. */
export function explainTlsError(error: unknown): string | undefined {
  if (!(error instanceof Error) || !('code' in error)) return undefined;
  const code = String(error.code);
  const explanation = EXPLANATIONS.find(([codes]) => codes.test(code))?.[1];
  return explanation === undefined ? undefined : `${code}: ${explanation}`;
}
