import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { sign, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { BitString, Sequence } from 'asn1js';
import { test, type TestContext } from 'node:test';
import { freePorts } from '../../../../common/testing/free-ports.ts';
import {
  issue,
  issueWithOpenSsl,
  StoreFiles,
  testCa,
  type Credentials,
} from '../../../../security/testing/certificates.ts';
import { startTls } from '../connector.ts';
import { echoes, startEchoPort } from '../testing.ts';
import { fieldsIn, parseElement } from './der.ts';
import { fieldsOf } from './certificate-fields.ts';
import { RevocationChecker } from './checker.ts';
import { isListed, readCrl } from './crl.ts';
import { crlOf, issueWith, ocspResponseOf, startSource } from './testing.ts';

const ca = await testCa();
/** It has the same name. */
const forger = await testCa();
const own = await issue(ca);
const HOUR_MS = 3_600_000;
const TIMEOUT_MS = 60_000;
const DOWNLOADS_MAX = 2;

const withCrl = (url: string, issuer = ca): Credentials => issueWith(issuer, `crlDistributionPoints=URI:${url}`);
const withOcsp = (url: string): Credentials => issueWith(ca, `authorityInfoAccess=OCSP;URI:${url}`);

/** Returns `good`, or the reason and the text of the problem. */
async function check(
  path: readonly Credentials[],
  checker = new RevocationChecker(true, TIMEOUT_MS, DOWNLOADS_MAX),
): Promise<string> {
  const problem = await checker.check(path.map(({ certificate }) => new X509Certificate(certificate)));
  return problem === undefined ? 'good' : `${problem.reason}: ${problem.detail}`;
}

function startPort(t: TestContext, zooCfg: string, certificate = own) {
  const stores = new StoreFiles(certificate, [ca]).zooCfg('ssl');
  return startEchoPort(t, `${stores}ssl.handshakeDetectionTimeoutMillis=${TIMEOUT_MS}\n${zooCfg}`);
}

test('a CRL counts only if it is authentic, complete and current', async (t) => {
  const source = await startSource(t);
  const subject = withCrl(source.url);
  const scoped = (fields: string): Buffer =>
    crlOf(ca, [], `issuingDistributionPoint=critical,@scope\n[scope]\n${fields}`);
  const empty = crlOf(ca, []);
  for (const [answer, expected] of [
    [crlOf(ca, [own]), /^good/],
    [Buffer.from(String(empty).replaceAll(/-----.*-----/g, ''), 'base64'), /^good/],
    [scoped(`fullname=URI:${source.url}\nonlyuser=TRUE`), /^good/],
    [crlOf(ca, [own, subject]), /^certificateRevoked/],
    [crlOf(forger, []), /^revocationUnknown.*not signed by the CA/],
    [scoped(`fullname=URI:${source.url}other`), /covers other certificates/],
    [scoped('onlyCA=TRUE'), /covers other certificates/],
    [scoped('onlysomereasons=keyCompromise'), /only some reasons/],
    [scoped('indirectCRL=TRUE'), /indirect CRLs/],
    [scoped('onlyAA=TRUE'), /not supported/],
    // The name of the distribution point is of no known kind.
    [crlOf(ca, [], '2.5.29.28=critical,DER:3004a002a200'), /malformed/],
    // onlyContainsUserCerts comes first, and would hide the name of another distribution point.
    [crlOf(ca, [], '2.5.29.28=critical,DER:300a8101ffa005a003860178'), /malformed/],
    [crlOf(ca, [], '2.5.29.27=DER:020101'), /delta CRLs/],
    [crlOf(ca, [], '1.2.3.4=critical,ASN1:NULL'), /critical extension 1\.2\.3\.4/],
    [Buffer.from('<html>'), /not a CRL/],
    [Buffer.from('3005', 'hex'), /malformed/],
    [Buffer.alloc(256 * 1024 + 1), /larger than/],
    [302, /HTTP status 302/],
  ] as const) {
    source.answer = () => answer;
    assert.match(await check([subject, ca]), expected);
  }
  source.answer = () => empty;
  const now = Date.now();
  t.mock.timers.enable({ apis: ['Date'], now: now + 2 * HOUR_MS });
  assert.match(await check([subject, ca]), /^revocationUnknown.*expired at/);
  t.mock.timers.setTime(now - HOUR_MS);
  assert.match(await check([subject, ca]), /^revocationUnknown.*not valid before/);
});

test('a CRL with thousands of entries is read to its end, while the event loop turns', async (t) => {
  const subject = withCrl('http://127.0.0.1/');
  const crl = crlOf(ca, [subject], '', { entries: 5000 });
  const fields = ({ certificate }: Credentials) => fieldsOf(new X509Certificate(certificate));
  let turns = 0;
  let next = setImmediate(function count() {
    turns++;
    next = setImmediate(count);
  });
  t.after(() => clearImmediate(next));
  const list = await readCrl(crl, fields(ca));
  assert.deepEqual([list.serialNumbers.size, isListed(list, fields(subject))], [5001, true]);
  assert.ok(turns > 10, `${turns} turns`);
});

test('a CRL whose entries follow its extensions is malformed, and not empty', async () => {
  const pem = crlOf(ca, [withCrl('http://127.0.0.1/')], '1.2.3.4=ASN1:NULL');
  const [content, algorithm] = fieldsIn(parseElement(Buffer.from(String(pem).replaceAll(/-.*-/g, ''), 'base64')));
  assert.ok(content && algorithm);
  const read = (value: ReturnType<typeof fieldsIn>) => {
    const signed = new Sequence({ value: [...value] });
    const signature = new BitString({ valueHex: sign('sha256', Buffer.from(signed.toBER()), ca.key) });
    const bytes = Buffer.from(new Sequence({ value: [signed, algorithm, signature] }).toBER());
    return readCrl(bytes, fieldsOf(new X509Certificate(ca.certificate)));
  };
  const fields = fieldsIn(content);
  assert.equal((await read(fields)).serialNumbers.size, 1);
  await assert.rejects(read([...fields.slice(0, -2), ...fields.slice(-2).toReversed()]), /malformed/);
});

test('a CA may sign with RSA-PSS, and name a directory beside the URL of its CRL', async (t) => {
  const source = await startSource(t);
  const request = 'req -x509 -newkey rsa:2048 -nodes -keyout - -subj /CN=rsa'.split(' ');
  const pem = String(execFileSync('openssl', request, { stdio: 'pipe' }));
  const rsa = { certificate: pem, key: pem };
  const directoryName = 'a40e300c310a300806035504030c0161';
  const url = Buffer.from(source.url);
  const tagged = (tag: string, hex: string): string => tag + Buffer.of(hex.length / 2).toString('hex') + hex;
  const names = directoryName + tagged('86', url.toString('hex'));
  const subject = issueWith(
    rsa,
    `2.5.29.31=DER:${['a0', 'a0', '30', '30'].reduce((hex, tag) => tagged(tag, hex), names)}`,
  );
  for (const hash of ['sha1', 'sha384']) {
    source.answer = () => crlOf(rsa, [subject], '', { options: ['-md', hash, '-sigopt', 'rsa_padding_mode:pss'] });
    assert.match(await check([subject, rsa]), /^certificateRevoked/);
  }
});

test('an OCSP response counts only from the CA or its responder, for this certificate, and while it is current', async (t) => {
  const source = await startSource(t);
  const subject = withOcsp(source.url);
  const signing = 'extendedKeyUsage=OCSPSigning';
  let last: Buffer | undefined;
  for (const [status, signer, expected] of [
    ['revoked', ca, /^certificateRevoked/],
    ['unknown', ca, /^revocationUnknown.*does not know/],
    ['good', forger, /^revocationUnknown.*signed neither/],
    ['good', own, /signed neither/],
    ['good', subject, /signed neither/],
    ['good', issueWith(forger, signing), /signed neither/],
    ['good', issueWith(ca, signing), /^good/],
    ['good', ca, /^good/],
  ] as const) {
    source.answer = (request) => (last = ocspResponseOf(request, { ca, subject, status, signer }));
    assert.match(await check([subject, ca]), expected);
  }
  source.answer = () => last;
  assert.match(await check([withOcsp(source.url), ca]), /about another certificate/);
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() + HOUR_MS });
  assert.match(await check([subject, ca]), /^revocationUnknown.*expired at/);
  source.answer = () => Buffer.from('30030a0103', 'hex');
  assert.match(await check([subject, ca]), /OCSP error 3/);
});

test('a certificate without a source that answers is rejected', async (t) => {
  const source = await startSource(t);
  source.answer = () => undefined;
  const [closed] = await freePorts(1);
  assert.match(
    await check([withOcsp(source.url), ca], new RevocationChecker(true, 100, DOWNLOADS_MAX)),
    /no answer within 40 ms/,
  );
  assert.match(await check([withOcsp(`http://127.0.0.1:${closed}`), ca]), /^revocationUnknown.*ECONNREFUSED/);
  assert.match(await check([withCrl(`ldap://127.0.0.1:${closed}`), ca]), /ldap: URLs are not supported/);
  assert.match(await check([withCrl(`file://${new StoreFiles(own, []).directory}`), ca]), /not a regular file/);
  assert.match(await check([own, ca]), /^revocationUnknown.*names no usable/);
  assert.match(
    await check([withOcsp(source.url), ca], new RevocationChecker(false, 100, DOWNLOADS_MAX)),
    /names no usable CRL/,
  );
  assert.equal(await check([own]), 'good');
});

test('concurrent checks share an answer, which is kept for 30 seconds', async (t) => {
  const source = await startSource(t);
  const subject = withOcsp(source.url);
  const checker = new RevocationChecker(true, TIMEOUT_MS, DOWNLOADS_MAX);
  source.answer = (request) => ocspResponseOf(request, { ca, subject, status: 'good', minutes: 60 });
  await Promise.all([check([subject, ca], checker), check([subject, ca], checker)]);
  source.answer = (request) => ocspResponseOf(request, { ca, subject, status: 'revoked' });
  assert.equal(await check([subject, ca], checker), 'good');
  assert.equal(source.requests, 1);
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() + 30_000 });
  assert.match(await check([subject, ca], checker), /^certificateRevoked/);
});

test('a responder that does not answer delays no CRL', async (t) => {
  const [responder, source] = [await startSource(t), await startSource(t)];
  const checker = new RevocationChecker(true, TIMEOUT_MS, DOWNLOADS_MAX);
  responder.answer = () => undefined;
  source.answer = () => crlOf(ca, []);
  const waiting = Array.from({ length: DOWNLOADS_MAX + 1 }, () => check([withOcsp(responder.url), ca], checker));
  assert.equal(await Promise.race([check([withCrl(source.url), ca], checker), ...waiting]), 'good');
  assert.ok(responder.requests <= 1);
});

test('the issuers are checked first, and must be CAs', async (t) => {
  const source = await startSource(t);
  const root = issueWithOpenSsl(undefined, '/CN=root', 'basicConstraints=CA:TRUE');
  const intermediate = issueWith(root, 'basicConstraints=CA:TRUE', 'intermediate');
  assert.match(await check([withCrl(source.url, intermediate), intermediate, root]), /'CN=intermediate'.*names no/);
  const notCa = issueWith(root, `crlDistributionPoints=URI:${source.url}`, 'not a CA');
  assert.match(await check([withCrl(source.url, notCa), notCa, root]), /^certificateUntrusted/);
  assert.equal(source.requests, 0);
});

test('a port rejects a revoked client that offers its TLS session, and fetches nothing for an untrusted one', async (t) => {
  const source = await startSource(t);
  const subject = withOcsp(source.url);
  const port = await startPort(t, 'ssl.ocsp=true');
  assert.ok(!(await echoes(port.connect(withCrl(source.url, forger)))));
  assert.ok(await echoes((await startPort(t, '')).connect(subject)));
  assert.equal(source.requests, 0);
  for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) {
    source.answer = (request) => ocspResponseOf(request, { ca, subject, status: 'good' });
    const first = port.connect(subject, { maxVersion });
    assert.ok(await echoes(first));
    source.answer = (request) => ocspResponseOf(request, { ca, subject, status: 'revoked' });
    assert.ok(!(await echoes(port.connect(subject, { maxVersion, session: first.getSession() }))));
  }
  assert.equal((await port.failure('certificateRevoked')).count, 2);
});

test('a member does not connect to one that a CRL in a file revokes', async (t) => {
  const file = join(new StoreFiles(own, []).directory, 'crl.pem');
  const [good, revoked] = [withCrl(`file://${file}`), withCrl(`file://${file}`)];
  writeFileSync(file, crlOf(ca, [revoked]));
  const { context } = await startPort(t, 'ssl.crl=true');
  const connectTo = async (certificate: Credentials) => {
    const tcp = connect((await startPort(t, '', certificate)).address);
    t.after(() => tcp.destroy());
    await once(tcp, 'connect');
    return await startTls(context, tcp, { port: 'quorum', host: '127.0.0.1', verifiesName: false });
  };
  assert.ok(await echoes(await connectTo(good)));
  await assert.rejects(connectTo(revoked), { code: 'ZK_PEER_NOT_AUTHENTICATED', message: /is revoked/ });
});
