import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** A certificate and its private key, in PEM. */
export interface CertificateWithKey {
  readonly certificate: string;
  readonly key: string;
}

/** A private certificate authority. Needs OpenSSL 3. */
export class CertificateAuthority {
  readonly #own: CertificateWithKey;

  constructor(name: string) {
    this.#own = issue(name, 'basicConstraints=critical,CA:TRUE');
  }

  /** The authority's own certificate, in PEM. */
  get certificate(): string {
    return this.#own.certificate;
  }

  /** Issues a certificate for a server with these host names or IP addresses. */
  serverCertificate(...hosts: readonly [string, ...string[]]): CertificateWithKey {
    return issue(
      hosts[0],
      `subjectAltName=${hosts.map((host) => `${isIP(host) === 0 ? 'DNS' : 'IP'}:${host}`).join(',')}`,
      this.#own,
    );
  }
}

function issue(commonName: string, extension: string, issuer?: CertificateWithKey): CertificateWithKey {
  const directory = mkdtempSync(join(tmpdir(), 'zabkeeper-certificates-'));
  const file = (name: string): string => join(directory, name);
  try {
    // A minimal configuration, because that of the machine may add extensions.
    writeFileSync(file('openssl.cnf'), '[req]\ndistinguished_name = name\n[name]\n');
    const issuerArgs = issuer === undefined ? [] : ['-CA', file('issuer.pem'), '-CAkey', file('issuer.key')];
    writeFileSync(file('issuer.pem'), issuer?.certificate ?? '');
    writeFileSync(file('issuer.key'), issuer?.key ?? '');
    const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-noenc', '-keyout', file('own.key')];
    const subject = ['-utf8', '-subj', `/CN=${commonName}`, '-addext', extension, '-days', '2'];
    const args = ['req', '-x509', '-config', file('openssl.cnf'), ...key, ...subject, ...issuerArgs];
    execFileSync('openssl', [...args, '-out', file('own.pem')], { stdio: 'pipe' });
    return { certificate: readFileSync(file('own.pem'), 'utf8'), key: readFileSync(file('own.key'), 'utf8') };
  } finally {
    rmSync(directory, { recursive: true });
  }
}
