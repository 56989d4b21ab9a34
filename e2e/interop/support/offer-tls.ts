import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CertificateAuthority } from '../../support/certificates.ts';
import type { Settings } from '../../support/member.ts';

/** The settings with which the client port accepts TLS beside plaintext, and the CA for its clients. */
export function offerTls(directory: string): { ca: string; settings: Settings } {
  const authority = new CertificateAuthority('clients');
  const { certificate, key } = authority.serverCertificate('localhost', '127.0.0.1');
  const keyStore = join(directory, 'key-store.pem');
  writeFileSync(keyStore, key + certificate);
  return {
    ca: authority.certificate,
    settings: { 'client.portUnification': true, 'ssl.keyStore.location': keyStore, 'ssl.clientAuth': 'none' },
  };
}
