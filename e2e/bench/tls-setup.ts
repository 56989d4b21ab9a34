import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CertificateAuthority } from '../support/certificates.ts';
import type { Settings } from '../support/member.ts';
import type { LoadSpec } from './load.ts';

/** Mutual TLS for the members and for the load generator. */
export interface TlsSetup {
  readonly settings: Settings;
  readonly client: LoadSpec['tls'];
}

/** Issues certificates into a directory. Both servers get the same protocol version and cipher. */
export function prepareTls(directory: string): TlsSetup {
  const authority = new CertificateAuthority('benchmark');
  const { certificate, key } = authority.serverCertificate('localhost', '127.0.0.1');
  const [keyStore, trustStore] = [join(directory, 'key-store.pem'), join(directory, 'trust-store.pem')];
  writeFileSync(keyStore, key + certificate);
  writeFileSync(trustStore, authority.certificate);
  const stores = (prefix: string): Settings => ({
    [`${prefix}.keyStore.location`]: keyStore,
    [`${prefix}.trustStore.location`]: trustStore,
    [`${prefix}.enabledProtocols`]: 'TLSv1.3',
    [`${prefix}.ciphersuites`]: 'TLS_AES_128_GCM_SHA256',
  });
  return {
    client: { ca: authority.certificate, cert: certificate, key },
    settings: {
      ...stores('ssl'),
      ...stores('ssl.quorum'),
      sslQuorum: true,
      // The connections that prepare a workload are plaintext.
      'client.portUnification': true,
      serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
      'authProvider.x509': 'org.apache.zookeeper.server.auth.X509AuthenticationProvider',
    },
  };
}
