import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { listen, portOf } from '../../tcp/listen.ts';
import { issueWithOpenSsl, StoreFiles, type Credentials } from '../../../../security/testing/certificates.ts';

// The answers come from OpenSSL, so that the tests share no mistake with the code that reads them.

/** What a CA knows about a certificate. */
export type Status = 'good' | 'revoked' | 'unknown';

/** Issues a certificate with one extension, in the syntax of OpenSSL. */
export function issueWith(ca: Credentials, extension: string, name = 'peer'): Credentials {
  const { certificate } = issueWithOpenSsl(ca, `/CN=${name}`, extension);
  return { certificate, key: certificate };
}

/**
 * A CRL in PEM that is valid for an hour.
 * @param extensions Lines in the syntax of OpenSSL.
 * @param more Further entries without a certificate, and further options of `openssl ca`.
 */
export function crlOf(
  ca: Credentials,
  revoked: readonly Credentials[],
  extensions = '',
  { entries = 0, options = [] }: { entries?: number; options?: readonly string[] } = {},
): Buffer {
  const { directory, keyStore } = new StoreFiles(ca, []);
  const others = Array.from({ length: entries }, (_, index) => String(100_000 + index));
  const lines = [...others, ...revoked.map(serialNumberOf)].map((each) => indexLine(each, 'revoked'));
  writeFileSync(join(directory, 'index'), lines.join(''));
  writeFileSync(join(directory, 'config'), `[ca]\ndatabase=index\ndefault_md=sha256\n[crl]\n${extensions}\n`);
  const command = 'ca -gencrl -config config -name ca -crlexts crl -crlhours 1'.split(' ');
  return execFileSync('openssl', [...command, ...options, '-cert', keyStore, '-keyfile', keyStore], {
    cwd: directory,
    stdio: 'pipe',
  });
}

/** Answers an OCSP request. Without `minutes`, the response has no nextUpdate. */
export function ocspResponseOf(
  request: Buffer,
  answer: { ca: Credentials; subject: Credentials; status: Status; signer?: Credentials; minutes?: number },
): Buffer {
  const { ca, subject, status, signer = ca, minutes } = answer;
  const { directory, keyStore, trustStore } = new StoreFiles(signer, [ca]);
  writeFileSync(join(directory, 'index'), status === 'unknown' ? '' : indexLine(serialNumberOf(subject), status));
  writeFileSync(join(directory, 'request'), request);
  const command = 'ocsp -index index -reqin request -respout response'.split(' ');
  const validity = minutes === undefined ? [] : ['-nmin', String(minutes)];
  execFileSync('openssl', [...command, '-CA', trustStore, '-rsigner', keyStore, ...validity], {
    cwd: directory,
    stdio: 'pipe',
  });
  return readFileSync(join(directory, 'response'));
}

function serialNumberOf({ certificate }: Credentials): string {
  return new X509Certificate(certificate).serialNumber;
}

function indexLine(serialNumber: string, status: Status): string {
  const [flag, revokedAt] = status === 'revoked' ? ['R', '200101000000Z,keyCompromise'] : ['V', ''];
  return `${flag}\t491231000000Z\t${revokedAt}\t${serialNumber}\tunknown\t/CN=${serialNumber}\n`;
}

/** Starts an HTTP server. Its `answer` returns a body, an HTTP status, or undefined for no answer at all. */
export async function startSource(t: TestContext) {
  const source = { url: '', requests: 0, answer: (_body: Buffer): Buffer | number | undefined => 404 };
  const server = createServer((request, response) => {
    source.requests++;
    void buffer(request).then((body) => {
      const answer = source.answer(body);
      if (typeof answer === 'number') return response.writeHead(answer, { location: source.url }).end();
      return answer && response.end(answer);
    });
  });
  await listen(server, { host: '127.0.0.1', port: 0 }, 'tests', 16);
  t.after(() => server.close().closeAllConnections());
  source.url = `http://127.0.0.1:${portOf(server)}/`;
  return source;
}
