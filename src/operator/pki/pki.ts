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

/** Enough for several hundred clusters, in about 20 MB. */
const CACHED_SECRETS_MAX = 1_000;

/** A {@link Pki} with real certificates. It parses each version of a Secret once, since that costs more than the rest of a reconcile. */
export class X509Pki implements Pki {
  readonly #cache = new Map<string, { readonly resourceVersion: string; readonly credentials: Credentials }>();

  read({ metadata: { uid = '', resourceVersion = '' }, data = {} }: Secret): Credentials {
    const cached = this.#cache.get(uid);
    if (cached?.resourceVersion === resourceVersion) return cached.credentials;
    const files = Object.entries(data).map(([name, value]) => [name, atob(value)] as const);
    const credentials = readCredentials(Object.fromEntries(files));
    if (this.#cache.size >= CACHED_SECRETS_MAX) this.#cache.clear();
    this.#cache.set(uid, { resourceVersion, credentials });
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
