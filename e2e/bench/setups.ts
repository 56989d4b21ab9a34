import { hash, randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CertificateAuthority } from '../support/certificates.ts';
import type { Settings } from '../support/member.ts';
import type { LoadTarget } from './load.ts';
import type { ScenarioOptions } from './scenario.ts';

/** How the servers are configured beyond their defaults, and how the load reaches them. */
export interface Setup {
  readonly settings?: Settings;
  readonly etcdFlags?: readonly string[];
  readonly access?: Pick<LoadTarget, 'tls' | 'home'>;
}

type Place = Pick<ScenarioOptions, 'kind' | 'directory'>;

/** What the operator writes by default and what matters for speed, above all mutual TLS between the members. Clients use plaintext. */
export function operatorSetup(place: Place, addresses: readonly string[] = []): Setup {
  return operatorSetupWith(place, issueCertificates(place.directory, addresses));
}

function operatorSetupWith({ kind, directory }: Place, { keyStore, trustStore, stores }: Certificates): Setup {
  const secretFile = join(directory, 'session-secret');
  writeFileSync(secretFile, randomBytes(32).toString('base64'));
  return {
    settings: {
      ...stores('ssl.quorum'),
      sslQuorum: true,
      standaloneEnabled: false,
      reconfigEnabled: true,
      'autopurge.purgeInterval': 1,
      'autopurge.snapRetainCount': 3,
      'DigestAuthenticationProvider.superDigest': `super:${hash('sha1', randomBytes(32), 'base64')}`,
      ...(kind === 'zabkeeper' && { 'sessionPassword.secretFile': secretFile, 'admin.forceHttps': true }),
    },
    etcdFlags: [
      '--peer-client-cert-auth',
      `--peer-cert-file=${keyStore}`,
      `--peer-key-file=${keyStore}`,
      `--peer-trusted-ca-file=${trustStore}`,
    ],
  };
}

/** The operator's settings, and mutual TLS for the load generator. Both servers get the same protocol version and cipher. */
export function clientTlsSetup(place: Place): Setup {
  const certificates = issueCertificates(place.directory);
  return {
    access: { tls: certificates.tls },
    settings: {
      ...operatorSetupWith(place, certificates).settings,
      ...certificates.stores('ssl'),
      'ssl.enabledProtocols': 'TLSv1.3',
      'ssl.ciphersuites': 'TLS_AES_128_GCM_SHA256',
      // The connections that prepare a workload are plaintext.
      'client.portUnification': true,
      serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
      'authProvider.x509': 'org.apache.zookeeper.server.auth.X509AuthenticationProvider',
    },
  };
}

/** The same, and each session logs in with a password. */
export function loginSetup(place: Place): Setup {
  const setup = clientTlsSetup(place);
  return { ...setup, access: { ...setup.access, home: { path: '', login: 'application:password' } } };
}

interface Certificates {
  /** The paths of the PEM files. */
  readonly keyStore: string;
  readonly trustStore: string;
  /** The keys of zoo.cfg that name them. */
  readonly stores: (prefix: string) => Settings;
  readonly tls: LoadTarget['tls'];
}

function issueCertificates(directory: string, addresses: readonly string[] = []): Certificates {
  const authority = new CertificateAuthority('benchmark');
  const { certificate, key } = authority.serverCertificate('localhost', '127.0.0.1', ...addresses);
  const [keyStore, trustStore] = [join(directory, 'key-store.pem'), join(directory, 'trust-store.pem')];
  writeFileSync(keyStore, key + certificate);
  writeFileSync(trustStore, authority.certificate);
  return {
    keyStore,
    trustStore,
    stores: (prefix) => ({ [`${prefix}.keyStore.location`]: keyStore, [`${prefix}.trustStore.location`]: trustStore }),
    tls: { ca: authority.certificate, cert: certificate, key },
  };
}
