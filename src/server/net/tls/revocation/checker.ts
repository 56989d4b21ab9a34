import type { X509Certificate } from 'node:crypto';
import { certificateLabel } from '../certificates.ts';
import { untrusted, validityProblem, type TlsProblem } from '../problems.ts';
import { AnswerCache } from './answer-cache.ts';
import { fieldsOf, type CertificateFields } from './certificate-fields.ts';
import { isListed, readCrl, type Crl } from './crl.ts';
import { DownloadQueue } from './download-queue.ts';
import { download } from './download.ts';
import { ocspRequest, readOcspResponse, type OcspAnswer } from './ocsp.ts';

/** About 7,000 entries. A CRL is parsed on the event loop, which serves no request meanwhile. */
const CRL_BYTES_MAX = 256 * 1024;
const OCSP_BYTES_MAX = 64 * 1024;
const CACHED_CRLS_MAX = 32;
const CACHED_RESPONSES_MAX = 4096;
/** For each certificate and method. */
const URLS_MAX = 4;
/** Leaves time for a CRL after a responder that does not answer. */
const SHARE_OF_HANDSHAKE = 0.4;

/** Where the status of a certificate is published. */
interface Source {
  readonly name: string;
  /** @throws Error if the source does not prove a status */
  isRevoked(): Promise<boolean>;
}

/** Checks certificates as Java's PKIXRevocationChecker does: OCSP first if it is enabled, then CRLs, and no status is a failure. */
export class RevocationChecker {
  readonly #usesOcsp: boolean;
  readonly #crls = new AnswerCache<Crl>(CACHED_CRLS_MAX);
  readonly #responses = new AnswerCache<OcspAnswer>(CACHED_RESPONSES_MAX);
  /** Separate, so that a responder that does not answer cannot delay the CRLs that replace it. */
  readonly #crlQueue: DownloadQueue;
  readonly #ocspQueue: DownloadQueue;

  /** @param downloadsMax How many file descriptors the checks may take. At least 2. */
  constructor(usesOcsp: boolean, handshakeTimeoutMs: number, downloadsMax: number) {
    this.#usesOcsp = usesOcsp;
    const timeoutMs = Math.ceil(handshakeTimeoutMs * SHARE_OF_HANDSHAKE);
    const ocspMax = usesOcsp ? Math.ceil(downloadsMax / 2) : 0;
    this.#ocspQueue = new DownloadQueue(ocspMax, timeoutMs);
    this.#crlQueue = new DownloadQueue(downloadsMax - ocspMax, timeoutMs);
  }

  /**
   * Never rejects.
   * @param path A verified certificate and its issuers. The last one is in the trust store, and is not checked.
   */
  async check(path: readonly X509Certificate[]): Promise<TlsProblem | undefined> {
    const [certificate, ...issuers] = path;
    if (certificate === undefined) return undefined;
    try {
      // The remote end may have sent other issuers than those that OpenSSL used. One that is no CA could name any URL.
      if (issuers.slice(0, -1).some((each) => !each.ca || validityProblem(each) !== undefined)) {
        return untrusted(certificate, 'its chain has an issuer that is not a valid CA');
      }
      // From the top, so that no URL is fetched that a revoked CA has chosen.
      let issuer: CertificateFields | undefined;
      for (const subject of path.map(fieldsOf).toReversed()) {
        const problem = issuer && (await this.#checkOne(subject, issuer));
        if (problem !== undefined) return { ...problem, certificate };
        issuer = subject;
      }
      return undefined;
    } catch (error) {
      const detail = `the chain of its certificate cannot be read (${messageOf(error)}): replace it`;
      return { reason: 'revocationUnknown', detail, certificate };
    }
  }

  async #checkOne(subject: CertificateFields, issuer: CertificateFields): Promise<TlsProblem | undefined> {
    const label = certificateLabel(subject.certificate);
    const sources = [
      ...subject.ocspUrls.slice(0, this.#usesOcsp ? URLS_MAX : 0).map((url) => this.#responder(url, subject, issuer)),
      ...subject.crlUrls.slice(0, URLS_MAX).map((url) => this.#list(url, subject, issuer)),
    ];
    if (sources.length === 0) {
      const missing = `CRL distribution point${this.#usesOcsp ? ' or OCSP responder' : ''}`;
      return { reason: 'revocationUnknown', detail: `${label} names no usable ${missing}: issue it with one` };
    }
    const causes: string[] = [];
    for (const source of sources) {
      try {
        if (!(await source.isRevoked())) return undefined;
        return { reason: 'certificateRevoked', detail: `${label} is revoked according to ${source.name}: replace it` };
      } catch (error) {
        causes.push(`${source.name}: ${messageOf(error)}`);
      }
    }
    const detail = `cannot check whether ${label} is revoked (${causes.join('; ')}): check that source, the network and the clocks`;
    return { reason: 'revocationUnknown', detail };
  }

  #responder(url: string, subject: CertificateFields, issuer: CertificateFields): Source {
    const key = `${issuer.certificate.fingerprint256} ${subject.certificate.fingerprint256} ${url}`;
    const load = async (): Promise<OcspAnswer> => {
      const bytes = await this.#ocspQueue.run((timeoutMs) =>
        download({ url, bytesMax: OCSP_BYTES_MAX, timeoutMs, ocspRequest: ocspRequest(subject, issuer) }),
      );
      return readOcspResponse(bytes, subject, issuer);
    };
    return { name: `OCSP responder ${url}`, isRevoked: async () => (await this.#responses.get(key, load)).isRevoked };
  }

  #list(url: string, subject: CertificateFields, issuer: CertificateFields): Source {
    const key = `${issuer.certificate.fingerprint256} ${url}`;
    const load = async (): Promise<Crl> => {
      const bytes = await this.#crlQueue.run((timeoutMs) => download({ url, bytesMax: CRL_BYTES_MAX, timeoutMs }));
      return await readCrl(bytes, issuer);
    };
    return { name: `CRL ${url}`, isRevoked: async () => isListed(await this.#crls.get(key, load), subject) };
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
