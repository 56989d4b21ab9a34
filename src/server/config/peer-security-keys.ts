import { boolean, text } from './key-info.ts';

/** The keys that say how members authenticate each other. */
export const PEER_SECURITY_KEYS = {
  sslQuorum: boolean(false, 'Connect to other members with TLS, and accept only TLS unless `portUnification` is set.'),
  portUnification: boolean(
    false,
    'Accept both TLS and plaintext from other members, while an ensemble moves to TLS or back. Plaintext is not authenticated.',
  ),
  'ssl.quorum.hostnameVerification': boolean(
    true,
    'The certificate of a member must be valid for the host in its `server.N` line.',
  ),
  'ssl.quorum.clientHostnameVerification': boolean(true, 'With `false`, only the connecting member verifies names.'),
  'ssl.quorum.joiningHosts': text(
    undefined,
    'The hosts that may connect before they are in the configuration, with commas; `*.DOMAIN` for all hosts of a domain. Only in zabkeeper.',
    { defaultText: 'the hosts of members, with any number at the end of the first label' },
  ),
  'quorum.auth.enableSasl': boolean(false, 'Accept logins of other members with SASL: DIGEST-MD5 or Kerberos.'),
  'quorum.auth.learnerRequireSasl': boolean(false, 'Log in to other members with SASL.'),
  'quorum.auth.serverRequireSasl': boolean(false, 'Reject members that do not log in with SASL.'),
  'quorum.auth.learner.saslLoginContext': text(
    'QuorumLearner',
    'The section of the JAAS file with the `username` and `password` of this member, or the `principal` and `keyTab` with which it logs in.',
  ),
  'quorum.auth.server.saslLoginContext': text(
    'QuorumServer',
    'The section of the JAAS file with the passwords of the other members, as `user_NAME`, or the `principal` and `keyTab` to which they log in.',
  ),
  'quorum.auth.kerberos.servicePrincipal': text(
    'zkquorum/localhost',
    'The Kerberos principal of the other members. `_HOST` after the slash stands for the host in their `server.N` lines.',
  ),
  'quorum.auth.kerberos.keytab': text(
    undefined,
    'The keytab for logins between members, instead of a JAAS file. It needs the next two keys. Only in zabkeeper.',
  ),
  'quorum.auth.kerberos.learnerPrincipal': text(
    undefined,
    'With that keytab: the principal `NAME/HOST@REALM` as which this member logs in. `{hostname}` stands for the short host name. Only in zabkeeper.',
  ),
  'quorum.auth.kerberos.kdcs': text(
    undefined,
    'With that keytab: the KDCs of this realm as `HOST:PORT`, with commas, instead of a krb5.conf. Only in zabkeeper.',
  ),
  'quorum.auth.kerberos.extraHosts': text(
    undefined,
    'The hosts whose principals may act as members although no `server.N` line has them, with commas. Only in zabkeeper.',
  ),
};
