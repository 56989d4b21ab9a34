import type { Secret } from '../resources/kubernetes.ts';
import { USAGES } from '../resources/tls/identities.ts';
import { CA_FILE, type CertificateOrder, type Credentials } from '../resources/tls/secrets.ts';
import { readCredentials } from './read-credentials.ts';

/** The cryptography of the operator. */
export interface Pki {
  read(secret: Secret): Credentials;
  /** Returns the files of Secret NAME-ca. */
  issue(order: CertificateOrder): Promise<Record<string, string>>;
}

/** A Secret that was not read for this long, at most twice as long, is dropped. Every cluster is reconciled more often. */
const KEPT_MS = 15 * 60_000;

interface Parsed {
  readonly resourceVersion: string;
  readonly credentials: Credentials;
}

/** A {@link Pki} with real certificates. It parses each version of a Secret once, since that costs more than the rest of a reconcile. */
export class X509Pki implements Pki {
  /** By UID: the Secrets that were read in this period, and those of the one before. */
  #current = new Map<string, Parsed>();
  #previous = new Map<string, Parsed>();
  #periodEndMs = 0;

  read({ metadata: { uid = '', resourceVersion = '' }, data = {} }: Secret): Credentials {
    if (performance.now() > this.#periodEndMs) {
      this.#periodEndMs = performance.now() + KEPT_MS;
      this.#previous = this.#current;
      this.#current = new Map();
    }
    const cached = this.#current.get(uid) ?? this.#previous.get(uid);
    const credentials =
      cached?.resourceVersion === resourceVersion ? cached.credentials : readCredentials(decode(data));
    this.#current.set(uid, { resourceVersion, credentials });
    return credentials;
  }

  async issue({ authority, identities, notBeforeMs, lifetimeMs }: CertificateOrder): Promise<Record<string, string>> {
    // The library is slow to load, and needed only every few weeks.
    const { createAuthority, issueCertificate } = await import('../../security/certificates/issue.ts');
    const validFor = (ms: number) => ({ notBefore: new Date(notBeforeMs), notAfter: new Date(notBeforeMs + ms) });
    const ca =
      'key' in authority
        ? { certificate: authority.pem, key: authority.key }
        : await createAuthority({ commonName: authority.commonName, ...validFor(authority.lifetimeMs) });
    const files = { [`${CA_FILE}.crt`]: ca.certificate, [`${CA_FILE}.key`]: ca.key };
    for (const { file, commonName, names, purpose } of identities) {
      const request = { commonName, names, usages: USAGES[purpose], ...validFor(lifetimeMs) };
      const { certificate, key } = await issueCertificate(request, ca);
      Object.assign(files, { [`${file}.crt`]: certificate, [`${file}.key`]: key });
    }
    return files;
  }
}

function decode(data: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(data).map(([name, value]) => [name, atob(value)]));
}
