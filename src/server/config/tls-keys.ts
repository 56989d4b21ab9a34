import { boolean, integer, text } from './key-info.ts';

/** The keys that exist once for clients and once for members, without their prefix. */
function storeKeys(remote: string) {
  const type = text(undefined, '`JKS`, `PKCS12` or `PEM`. The content of the file decides, whatever this key says.');
  return {
    'keyStore.location': text(
      undefined,
      `The file with the certificate chain for ${remote}, and its private key. \`{hostname}\` stands for the short host name. Stores are reloaded when they change.`,
    ),
    'keyStore.keyLocation': text(
      undefined,
      'The PEM file with the private key, if it is separate, as in a Secret of type `kubernetes.io/tls`. Only in zabkeeper.',
    ),
    'keyStore.type': type,
    'keyStore.password': text(undefined, 'The password of the key store or of its private key.'),
    'keyStore.passwordPath': text(undefined, 'A file with this password. It takes precedence.'),
    'trustStore.location': text(
      undefined,
      `The file with the root CAs of the certificates of ${remote}. Removing a CA closes the connections that it authenticated.`,
    ),
    'trustStore.type': type,
    'trustStore.password': text(undefined, 'The password of the trust store.'),
    'trustStore.passwordPath': text(undefined, 'A file with this password. It takes precedence.'),
    'trustStore.extraLocation': text(
      undefined,
      'A PEM file with more CAs to trust, while moving from one CA to another. It may be missing. Only in zabkeeper.',
    ),
    clientAuth: text('need', `Whether ${remote} that connect present a certificate: \`need\`, \`want\` or \`none\`.`),
    allowReverseDnsLookup: boolean(
      false,
      `Where the certificate of one of the ${remote} must be valid for an IP address, also accept one for the name of that address in DNS.`,
    ),
    crl: boolean(
      false,
      `Reject ${remote} whose certificate is revoked according to the CRL that it names, or whose status is unknown.`,
    ),
    ocsp: boolean(false, 'Like `crl`, which it implies, but first ask the OCSP responder that the certificate names.'),
    protocol: text('TLSv1.3', 'The newest version of TLS, unless `enabledProtocols` is set.'),
    enabledProtocols: text(undefined, '`TLSv1.2`, `TLSv1.3`, or both with a comma.', { defaultText: 'both' }),
    ciphersuites: text(
      undefined,
      'The cipher suites by their IANA names, with commas. A version of TLS without any of them is disabled.',
      {
        defaultText: 'ECDHE with AES-GCM or ChaCha20',
      },
    ),
    handshakeDetectionTimeoutMillis: integer(5000, 'The time limit for an incoming TLS handshake, in milliseconds.', {
      min: 1,
    }),
  };
}

type Prefixed<Prefix extends string, Keys> = { [Key in keyof Keys & string as `${Prefix}.${Key}`]: Keys[Key] };

function withPrefix<Prefix extends string, Keys extends object>(prefix: Prefix, keys: Keys): Prefixed<Prefix, Keys> {
  const entries = Object.entries(keys).map(([key, info]) => [`${prefix}.${key}`, info]);
  return Object.fromEntries(entries) as Prefixed<Prefix, Keys>;
}

/** The keys for certificates and for the parameters of TLS. */
export const TLS_KEYS = {
  ...withPrefix('ssl', storeKeys('clients')),
  'ssl.clientHostnameVerification': boolean(
    false,
    'The certificate of a client must be valid for the IP address from which it connects. `localhost` counts for a loopback address.',
  ),
  'ssl.hostnameVerification': boolean(true, 'With `false`, `ssl.clientHostnameVerification` has no effect.'),
  'fips-mode': boolean(
    false,
    'As in Apache ZooKeeper, `true` together with `ssl.clientHostnameVerification` rejects every client certificate. It has no other effect: this server has no FIPS mode.',
  ),
  ...withPrefix('ssl.quorum', storeKeys('members')),
};
