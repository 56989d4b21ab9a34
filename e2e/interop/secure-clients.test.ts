import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it, type TestContext } from 'node:test';
import { digestIdentity } from '../../src/common/digest-hashes.ts';
import { subjectOf } from '../../src/server/net/auth/subject.ts';
import { issue, StoreFiles, testCa } from '../../src/security/testing/certificates.ts';
import { CertificateAuthority } from '../support/certificates.ts';
import { Ensemble } from '../support/ensemble.ts';
import { freePorts } from '../../src/common/testing/free-ports.ts';
import { runProgram } from '../support/run-program.ts';
import { javaCommand } from '../support/server-programs.ts';
import { zabctl, zabctlJson } from '../support/zabctl.ts';
import { createProtectedZnodes, LIBRARIES, throughTunnel, type Read } from './support/secure-clients.ts';

const ca = await testCa();
const serverStores = new StoreFiles(await issue(ca), [ca]);
const clientStores = new StoreFiles(await issue(ca, { commonName: 'shop' }), [ca]);
const tls = { TLS_CA: clientStores.trustStore, TLS_KEY_STORE: clientStores.keyStore };
const [securePort = 0, loginPort = 0] = await freePorts(2);

/** The znode `/SCHEME` can only be read by this identity of the scheme. */
const READERS = { x509: 'CN=shop', ip: '127.0.0.1', digest: digestIdentity('shop:secret', 'SHA-1'), sasl: 'shop' };

function saslLogin(password: string): Partial<Read> {
  const file = join(clientStores.directory, password);
  writeFileSync(file, password);
  return { SASL_USER: 'shop', SASL_PASSWORD_FILE: file };
}

describe('client libraries with TLS and each authentication scheme', () => {
  let ensemble: Ensemble;
  before(async () => {
    const users = join(serverStores.directory, 'users');
    mkdirSync(users);
    writeFileSync(join(users, 'shop'), 'secret');
    const settings = {
      ...serverStores.settings('ssl'),
      ...serverStores.settings('ssl.quorum'),
      secureClientPort: securePort,
      'listener.login.port': loginPort,
      'listener.login.tls': 'optional',
      'listener.login.requireAuth': 'sasl,digest',
      'sasl.usersDirectory': users,
      'admin.forceHttps': true,
      'admin.needClientAuth': true,
      'DigestAuthenticationProvider.superDigest': digestIdentity('super:secret', 'SHA-1'),
    };
    ensemble = await Ensemble.start({ kind: 'zabkeeper', size: 1, settings });
    await createProtectedZnodes(ensemble.member(1).clientPort, READERS);
  });
  after(() => ensemble.stop());

  for (const [name, { hasSasl, hasTls, program }] of Object.entries(LIBRARIES)) {
    const read = async (t: TestContext, port: number, scheme: string, options: Partial<Read>): Promise<string> => {
      const direct = { SERVER: `127.0.0.1:${port}`, ZNODE: `/${scheme}`, ...options };
      const needsTunnel = direct.TLS_CA !== undefined && !hasTls(direct);
      return (await runProgram(program(needsTunnel ? await throughTunnel(t, direct) : direct))).output;
    };

    it(`${name}: x509, ip and digest with TLS`, async (t) => {
      assert.match(await read(t, securePort, 'x509', tls), /only for x509/);
      assert.match(await read(t, securePort, 'ip', tls), /only for ip/);
      assert.match(await read(t, loginPort, 'digest', { ...tls, DIGEST: 'shop:secret' }), /only for digest/);
      assert.match(await read(t, securePort, 'sasl', tls), /no_?auth|not authenticated|insufficient permission/i);
    });

    if (!hasSasl) continue;
    it(`${name}: SASL with and without TLS`, async (t) => {
      assert.match(await read(t, loginPort, 'sasl', saslLogin('secret')), /only for sasl/);
      assert.match(await read(t, loginPort, 'sasl', { ...tls, ...saslLogin('secret') }), /only for sasl/);
      assert.doesNotMatch(await read(t, loginPort, 'ip', saslLogin('guess')), /only for/);
    });
  }

  it('zabctl takes a backup with mutual TLS', async () => {
    const server = `127.0.0.1:${ensemble.member(1).spec.ports.admin}`;
    const backup = ['backup', join(ensemble.directory, 'backup'), '--server', server, '--auth', 'digest:super:secret'];
    assert.match((await zabctl(...backup)).output, /requires TLS/);
    assert.match((await zabctl(...backup, '--tls')).output, /certificate.*check the --tls options/);
    assert.match((await zabctl(...backup, '--tls-cert', tls.TLS_CA)).output, /contains no private key/);
    await zabctlJson(...backup, '--tls-ca', tls.TLS_CA, '--tls-cert', tls.TLS_KEY_STORE);
  });
});

it('a certificate has the same identity as in Java', async () => {
  const certificates = [
    'plain',
    'all/C=DE/ST=Bayern/L=München/street=Weg 1/O=Example, Inc./OU=a/OU=b/DC=example/UID=7',
    'encoded/emailAddress=shop@example.com/serialNumber=12/title=Dr',
    'several+OU=values+O=in one part',
    String.raw`  #a,O=b\+c;"d"<e>\\ 密  `,
  ].map((name) => new CertificateAuthority(name).certificate);
  const { output } = await runProgram({ ...javaCommand('Subjects', []), input: certificates.join('') });
  assert.equal(certificates.map((pem) => `${subjectOf(new X509Certificate(pem))}\n`).join(''), output);
});
