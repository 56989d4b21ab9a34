import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, test, type TestContext } from 'node:test';
import { connect } from 'node:tls';
import { CertificateAuthority, type CertificateWithKey } from '../support/certificates.ts';
import { Ensemble } from '../support/ensemble.ts';
import { freePorts } from '../../src/common/testing/free-ports.ts';
import type { Member } from '../support/member.ts';

// Key stores and trust stores as keytool and OpenSSL write them.

const directory = mkdtempSync(join(tmpdir(), 'zabkeeper-key-stores-'));
after(() => rmSync(directory, { recursive: true }));
const PASSWORD = 'changeit';
const ca = new CertificateAuthority('CA');
const own = ca.serverCertificate('127.0.0.1');
const stranger = new CertificateAuthority('other CA').serverCertificate('127.0.0.1');
writeFileSync(join(directory, 'ca.pem'), ca.certificate);
writeFileSync(join(directory, 'own.pem'), own.key + own.certificate + ca.certificate);

function run(command: string): void {
  const [program = '', ...args] = command.split(' ');
  execFileSync(program, args, { cwd: directory, stdio: 'pipe' });
}

const openssl = (options: string): void => run(`openssl pkcs12 -export -passout pass:${PASSWORD} ${options}`);
const keytool = (options: string): void =>
  run(`keytool -J-XX:TieredStopAtLevel=1 -noprompt -storepass ${PASSWORD} ${options}`);
const importKey = `-importkeystore -srckeystore openssl.key -srcstorepass ${PASSWORD} -destkeystore`;

openssl('-in own.pem -out openssl.key');
openssl('-in ca.pem -nokeys -out openssl.trust');
openssl('-in ca.pem -nokeys -nomac -certpbe NONE -out open.trust');
// RC2 and 3DES, as in cert-manager's default profile.
openssl('-legacy -in own.pem -out legacy.key');
run(
  `openssl pkcs8 -topk8 -v1 PBE-MD5-DES -provider legacy -provider default -in own.pem -passout pass:${PASSWORD} -out des.pem`,
);
appendFileSync(join(directory, 'des.pem'), own.certificate);
openssl('-legacy -in ca.pem -nokeys -out legacy.trust');
for (const type of ['JKS', 'PKCS12', 'JCEKS']) {
  keytool(`${importKey} ${type}.key.jks -deststoretype ${type}`);
  keytool(`-importcert -file ca.pem -keystore ${type}.trust.jks -storetype ${type}`);
}
writeFileSync(join(directory, 'half.jks'), readFileSync(join(directory, 'JKS.key.jks')).subarray(0, 300));

async function start(
  t: TestContext,
  keyStore: string,
  trustStore: string,
  password = PASSWORD,
): Promise<{ member: Member; port: number }> {
  const [port = 0] = await freePorts(1);
  const settings = {
    secureClientPort: port,
    secureClientPortAddress: '127.0.0.1',
    'ssl.keyStore.location': join(directory, keyStore),
    'ssl.keyStore.password': password,
    'ssl.trustStore.location': join(directory, trustStore),
    'ssl.trustStore.password': PASSWORD,
  };
  const ensemble = await Ensemble.prepare({ kind: 'zabkeeper', size: 1, settings });
  t.after(() => ensemble.stop());
  await ensemble.member(1).start();
  return { member: ensemble.member(1), port };
}

async function answers(port: number, { certificate, key }: CertificateWithKey): Promise<boolean> {
  const socket = connect({ host: '127.0.0.1', port, ca: ca.certificate, cert: certificate, key });
  await once(socket, 'secureConnect');
  socket.write('ruok');
  return (await text(socket).catch(() => '')) === 'imok';
}

for (const [keyStore, trustStore] of [
  ['openssl.key', 'openssl.trust'],
  ['own.pem', 'open.trust'],
  ['legacy.key', 'legacy.trust'],
  ['JKS.key.jks', 'JKS.trust.jks'],
  ['PKCS12.key.jks', 'PKCS12.trust.jks'],
] as const) {
  test(`${keyStore} and ${trustStore} admit the clients of the CA, and no others`, async (t) => {
    const { member, port } = await start(t, keyStore, trustStore);
    await member.untilServing();
    assert.ok(await answers(port, ca.serverCertificate('client')));
    assert.ok(!(await answers(port, stranger)));
  });
}

for (const [keyStore, password, message] of [
  ['JKS.key.jks', 'wrong', /JKS\.key\.jks.*the password is wrong/],
  ['legacy.key', 'wrong', /legacy\.key.*keyStore\.password/],
  ['des.pem', PASSWORD, /des\.pem.*encrypted with DES.*openssl pkcs8/],
  ['half.jks', PASSWORD, /half\.jks.*incomplete/],
  ['JKS.trust.jks', PASSWORD, /no certificate with a private key/],
  ['PKCS12.trust.jks', PASSWORD, /no private key/],
  ['JCEKS.key.jks', PASSWORD, /JCEKS.*keytool -importkeystore/],
] as const) {
  test(`the key store ${keyStore} with the password '${password}' stops the start`, async (t) => {
    const { member } = await start(t, keyStore, 'ca.pem', password);
    assert.equal((await member.untilExit())?.code, 2);
    assert.match(await member.logTail(), message);
  });
}
