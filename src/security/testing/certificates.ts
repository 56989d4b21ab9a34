import { execFileSync } from 'node:child_process';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createAuthority, issueCertificate } from '../certificates/issue.ts';

const DAY_MS = 86_400_000;

/** A certificate and its key, as PEM. */
export interface Credentials {
  readonly certificate: string;
  readonly key: string;
}

type Request = Partial<Parameters<typeof issueCertificate>[0]>;

/** A period of validity, in days from now. */
export function days(from: number, to: number): { notBefore: Date; notAfter: Date } {
  return { notBefore: new Date(Date.now() + from * DAY_MS), notAfter: new Date(Date.now() + to * DAY_MS) };
}

/** Creates a CA. */
export function testCa(commonName = 'test CA'): Promise<Credentials> {
  return createAuthority({ commonName, ...days(-10, 10) });
}

/** Issues a certificate, by default for a server and client on this machine. It is self-signed without a CA. */
export function issue(ca: Credentials | undefined, request: Request = {}): Promise<Credentials> {
  const names = ['localhost', '127.0.0.1'];
  return issueCertificate(
    { commonName: 'test', names, usages: ['serverAuth', 'clientAuth'], ...days(-1, 1), ...request },
    ca,
  );
}

/** Issues what {@link issue} cannot, such as an intermediate CA. The key and the certificate are in the same text. */
export function issueWithOpenSsl(issuer: Credentials | undefined, subject: string, extension: string): Credentials {
  const signer = issuer === undefined ? [] : ['-CA', new StoreFiles(issuer, []).keyStore];
  const request = 'req -x509 -config /dev/null -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout -'.split(' ');
  const pem = execFileSync('openssl', [...request, ...signer, '-subj', subject, '-addext', extension], {
    stdio: 'pipe',
  });
  return { key: '', certificate: String(pem) };
}

let root: string | undefined;

function temporaryDirectory(): string {
  if (root === undefined) {
    const created = mkdtempSync(join(tmpdir(), 'zabkeeper-tls-'));
    process.once('exit', () => rmSync(created, { recursive: true }));
    root = created;
  }
  return mkdtempSync(join(root, 'stores-'));
}

/** A key store and a trust store that Apache ZooKeeper can read too. They are deleted when the process exits. */
export class StoreFiles {
  readonly directory = temporaryDirectory();
  readonly keyStore = join(this.directory, 'key-store.pem');
  readonly trustStore = join(this.directory, 'trust-store.pem');

  constructor(own: Credentials, trusted: readonly Credentials[]) {
    this.present(own);
    this.trust(trusted);
  }

  present({ key, certificate }: Credentials): void {
    replace(this.keyStore, `${key}\n${certificate}\n`);
  }

  trust(cas: readonly Credentials[]): void {
    replace(this.trustStore, cas.map(({ certificate }) => `${certificate}\n`).join(''));
  }

  /** The keys of zoo.cfg that name the files. */
  settings(prefix: 'ssl' | 'ssl.quorum'): Record<string, string> {
    return { [`${prefix}.keyStore.location`]: this.keyStore, [`${prefix}.trustStore.location`]: this.trustStore };
  }

  /** The same as lines. */
  zooCfg(prefix: 'ssl' | 'ssl.quorum'): string {
    return Object.entries(this.settings(prefix))
      .map(([key, value]) => `${key}=${value}\n`)
      .join('');
  }
}

function replace(file: string, content: string): void {
  writeFileSync(`${file}.new`, content);
  renameSync(`${file}.new`, file);
}
