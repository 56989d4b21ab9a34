import type { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { CodedError } from '../../../common/errors.ts';
import type { TlsStoreName, TlsStoreStatus } from '../../../common/tls-status.ts';
import type { Logger } from '../../../common/types.ts';
import { withoutBlocking, type LegacyDecryption } from '../../../security/key-stores/legacy-pkcs12.ts';
import type { TlsConfig } from '../../config/tls-settings.ts';
import { descriptorBudget } from '../descriptor-budget.ts';
import { certificateInfo, peerChain, trustedPath } from './certificates.ts';
import type { Remote, TlsFailures } from './failures.ts';
import { problemOf, untrusted, validityProblem, type TlsProblem } from './problems.ts';
import type { RevocationChecker } from './revocation/checker.ts';
import { loadStores, loadTrustStores, storesVersion, type Stores } from './stores.ts';

/** An open connection whose certificate was verified. */
interface Authenticated {
  readonly remote: Remote;
  readonly certificate: X509Certificate;
  readonly anchor: X509Certificate;
}

/** The result of {@link TlsContext.admit}. */
type Admission =
  | { readonly problem: TlsProblem; readonly certificate?: undefined; readonly revocation?: undefined }
  | {
      readonly problem?: undefined;
      readonly certificate: X509Certificate | undefined;
      /** Present with `crl` or `ocsp`. The connection must not be used until this resolves without a problem. */
      readonly revocation?: Promise<TlsProblem | undefined> | undefined;
    };

/** A key store and a trust store that can be reloaded, and the connections that they have authenticated. */
export class TlsContext {
  readonly config: TlsConfig;
  readonly failures: TlsFailures;
  readonly #name: TlsStoreName;
  readonly #logger: Logger;
  readonly #authenticated = new Map<TLSSocket, Authenticated>();
  readonly #revocation: Promise<RevocationChecker> | undefined;
  #stores: Stores;
  #version: string | undefined;
  #reloadError: string | undefined;
  #isValid = true;

  /** @throws CodedError ZK_CONFIG_INVALID if the files cannot be used. An expired certificate is only logged. */
  constructor(name: TlsStoreName, config: TlsConfig, failures: TlsFailures, logger: Logger) {
    this.#name = name;
    this.config = config;
    this.failures = failures;
    this.#logger = logger;
    this.#stores = loadStores(config);
    this.#revocation = config.revocation === 'none' ? undefined : loadRevocationChecker(config);
    this.#logLoaded();
    this.#checkValidity();
  }

  /** For new connections. */
  get stores(): Stores {
    return this.#stores;
  }

  status(): TlsStoreStatus {
    return {
      certificate: certificateInfo(this.#stores.certificate),
      trusted: this.#stores.trusted.map(certificateInfo),
      ...(this.#reloadError === undefined ? {} : { reloadError: this.#reloadError }),
    };
  }

  /**
   * Checks the certificate of a connection after its handshake, except for its names. The caller closes the connection if there is a
   * problem. Otherwise it stays open until it violates TLS or its CA leaves the trust store.
   */
  admit(socket: TLSSocket, remote: Remote, needsCertificate: boolean): Admission {
    socket.disableRenegotiation();
    socket.on('error', (error: Error) => {
      const problem = problemOf(error);
      if (problem !== undefined) this.failures.add(remote, problem);
      // Node leaves the connection open after an error of TLS.
      socket.destroy();
    });
    try {
      return this.#verify(socket, remote, needsCertificate);
    } catch (error) {
      // Node parses parts of a certificate on first use. A stranger's malformed one must not end the process.
      const detail = `its certificate cannot be read (${String(error)}): replace it`;
      return { problem: { reason: 'certificateUntrusted', detail } };
    }
  }

  #verify(socket: TLSSocket, remote: Remote, needsCertificate: boolean): Admission {
    const chain = peerChain(socket);
    const [certificate] = chain;
    if (certificate === undefined) {
      const detail = 'it presented no certificate: give it one of a CA in the trust store';
      return needsCertificate ? { problem: { reason: 'certificateMissing', detail } } : { certificate };
    }
    if (!socket.authorized) {
      const outdated = chain.map(validityProblem).find((problem) => problem !== undefined);
      return { problem: outdated ?? untrusted(certificate, String(socket.authorizationError)) };
    }
    // OpenSSL used the trust store from the start of the handshake.
    const path = trustedPath(chain, this.#stores.trusted);
    const anchor = path.at(-1);
    if (anchor === undefined) return { problem: untrusted(certificate, 'its CA is not in the trust store') };
    this.#authenticated.set(socket, { remote, certificate, anchor });
    socket.once('close', () => this.#authenticated.delete(socket));
    return { certificate, revocation: this.#revocation?.then((checker) => checker.check(path)) };
  }

  /** Loads the files if they have changed. What cannot be used stays as it was, and the next call tries again. */
  async reload(): Promise<void> {
    const version = await storesVersion(this.config);
    if (version !== this.#version || this.#reloadError !== undefined) {
      this.#reloadError = await attempt((decrypt) => this.#useAll(loadStores(this.config, decrypt)));
      // An unusable key store must not keep a removed CA trusted.
      if (this.#reloadError !== undefined)
        await attempt((decrypt) => this.#useTrust(loadTrustStores(this.config, this.#stores, decrypt)));
      if (this.#reloadError !== undefined && version !== this.#version) {
        const fields = { store: this.#name, reason: this.#reloadError };
        this.#logger.error('cannot reload the TLS certificates, keeping the previous ones', fields);
      }
      this.#version = version;
    }
    this.#checkValidity();
  }

  /** Returns why the stores are not used. */
  #useAll(next: Stores): string | undefined {
    const problem = validityProblem(next.certificate);
    if (problem !== undefined && validityProblem(this.#stores.certificate) === undefined) return problem.detail;
    this.#use(next);
    return undefined;
  }

  #useTrust(next: Stores): undefined {
    // Members that list only each other's certificates may all have kept their previous ones.
    const { chain, trusted } = this.#stores;
    if (this.#name === 'quorum' && trustedPath(chain, trusted).length === 0) return;
    if (fingerprints(next) !== fingerprints(this.#stores)) this.#use(next);
  }

  #use(next: Stores): void {
    const previous = this.#stores;
    this.#stores = next;
    if (fingerprints(previous) === fingerprints(next)) return;
    this.#logLoaded();
    this.#closeUntrusted();
  }

  /** Removing a CA revokes a stolen key, so it must also end the connections of that key. */
  #closeUntrusted(): void {
    for (const [socket, { remote, certificate, anchor }] of this.#authenticated) {
      // A renewed CA has a new certificate for the same key.
      if (this.#stores.trusted.some(({ publicKey }) => publicKey.equals(anchor.publicKey))) continue;
      // No failure: this is the last step of every CA rotation, after which the remote end reconnects with its new certificate.
      const { subject, issuer } = certificateInfo(certificate);
      this.#logger.info('closing a connection whose CA is no longer trusted', { ...remote, subject, issuer });
      socket.destroy();
    }
  }

  #checkValidity(): void {
    const problem = validityProblem(this.#stores.certificate);
    if (problem !== undefined && this.#isValid) {
      const fields = { store: this.#name, reason: problem.reason, detail: problem.detail };
      this.#logger.error('the TLS certificate of this server is not valid, so new connections fail', fields);
    }
    this.#isValid = problem === undefined;
  }

  #logLoaded(): void {
    const { subject, serialNumber, notAfter } = certificateInfo(this.#stores.certificate);
    const trustedCas = this.#stores.trusted.length;
    this.#logger.info('loaded TLS certificates', { store: this.#name, subject, serialNumber, notAfter, trustedCas });
    for (const warning of this.#stores.warnings) this.#logger.warn(warning);
  }
}

/** Returns why the files are not loaded. */
async function attempt(load: (decrypt: LegacyDecryption) => string | undefined): Promise<string | undefined> {
  try {
    return await withoutBlocking(load);
  } catch (error) {
    if (error instanceof CodedError) return error.message;
    throw error;
  }
}

/** On demand, so that other servers do not spend memory on it. */
async function loadRevocationChecker({ revocation, handshakeTimeoutMs }: TlsConfig): Promise<RevocationChecker> {
  const { RevocationChecker } = await import('./revocation/checker.ts');
  return new RevocationChecker(revocation === 'ocsp', handshakeTimeoutMs, descriptorBudget().perRevocationChecker);
}

function fingerprints({ certificate, trusted }: Stores): string {
  return [certificate, ...trusted].map(({ fingerprint256 }) => fingerprint256).join();
}
