import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { test } from 'node:test';
import tls from 'node:tls';
import { days, issue, issueWithOpenSsl, StoreFiles, testCa } from '../../../security/testing/certificates.ts';
import { until } from '../../../common/testing/until.ts';
import { echoes, startEchoPort } from './testing.ts';

const ca = await testCa();
const alice = await issue(ca, { commonName: 'alice' });
const zooCfg = new StoreFiles(await issue(ca), [ca]).zooCfg('ssl');

/** The start of a handshake record of 16 KiB. */
const UNFINISHED_HELLO = Uint8Array.of(0x16, 3, 1, 0x40, 0, 1);

for (const version of ['TLSv1.2', 'TLSv1.3'] as const) {
  test(`${version}: the port gets the certificate, and a session is never resumed`, async (t) => {
    const port = await startEchoPort(t, zooCfg);
    const first = port.connect(alice, { maxVersion: version });
    assert.ok(await echoes(first));
    assert.equal(first.getProtocol(), version);
    assert.ok(!(await echoes(port.connect(undefined, { maxVersion: version, session: first.getSession() }))));
    await port.failure('certificateMissing');
    assert.deepEqual(port.subjects, ['CN=alice']);
  });
}

test('without the private link to its TCP socket, a connection still leaves the limits for handshakes', async (t) => {
  const { createServer } = tls;
  t.mock.method(tls, 'createServer', (options: tls.TlsOptions) =>
    createServer(options).on('secureConnection', (socket) => Reflect.set(socket, '_parent', null)),
  );
  const port = await startEchoPort(t, zooCfg, { pendingMax: 2 });
  const unfinished = connect(port.address);
  t.after(() => unfinished.destroy());
  await once(unfinished, 'connect');
  const sockets = [];
  for (let count = 0; count < 3; count++) {
    const socket = port.connect(alice);
    sockets.push(socket);
    assert.ok(await echoes(socket));
  }
  for (const socket of sockets) assert.ok(await echoes(socket));
  assert.deepEqual(port.lines, []);
  unfinished.write('plaintext');
  await port.failure('plaintext');
});

const BAD_CERTIFICATES = [
  ['has expired', await issue(ca, days(-2, -1)), 'certificateExpired'],
  ['is not valid yet', await issue(ca, days(1, 2)), 'certificateNotYetValid'],
  ['is self-signed', await issue(undefined), 'certificateUntrusted'],
  ['is of another CA with the same name', await issue(await testCa()), 'certificateUntrusted'],
  ['is only for servers', await issue(ca, { usages: ['serverAuth'] }), 'certificateUntrusted'],
] as const;

for (const [what, credentials, reason] of BAD_CERTIFICATES) {
  test(`a certificate that ${what} is rejected, named, counted and logged once`, async (t) => {
    for (const clientAuth of ['need', 'want'] as const) {
      const port = await startEchoPort(t, zooCfg, { clientAuth });
      assert.ok(!(await echoes(port.connect(credentials))));
      assert.ok(!(await echoes(port.connect(credentials))));
      assert.equal((await port.failure(reason)).certificate?.subject, 'CN=test');
      assert.equal(port.context.failures.counts.get(reason), 2);
      assert.equal(port.lines.length, 1);
      assert.match(port.lines.join(), /127\.0\.0\.1.*certificate 'CN=test'/);
      assert.deepEqual(port.subjects, []);
      assert.ok(await echoes(port.connect(alice)));
    }
  });
}

test('an entry of the trust store admits itself and what it has issued, but nothing else of its CA; also after a reload', async (t) => {
  const asCa = 'basicConstraints=critical,CA:TRUE';
  const asLeaf = 'basicConstraints=critical,CA:FALSE';
  const root = issueWithOpenSsl(undefined, '/CN=root', asCa);
  const intermediate = issueWithOpenSsl(root, '/CN=intermediate', asCa);
  const pinned = issueWithOpenSsl(intermediate, '/CN=pinned', asLeaf);
  const clients = [
    pinned,
    issueWithOpenSsl(intermediate, '/CN=sibling', asLeaf),
    issueWithOpenSsl(root, '/CN=of the root', asLeaf),
    issueWithOpenSsl(pinned, '/CN=of the pinned one', asLeaf),
  ];
  const files = new StoreFiles(await issue(ca), [intermediate]);
  const port = await startEchoPort(t, files.zooCfg('ssl'));
  const admitted = (): Promise<boolean[]> =>
    Promise.all(clients.map(({ certificate }) => echoes(port.connect({ certificate, key: certificate }))));
  assert.deepEqual(await admitted(), [true, true, false, false]);
  files.trust([pinned]);
  await port.context.reload();
  assert.deepEqual(await admitted(), [true, false, false, false]);
});

test('no damaged byte in a certificate or its chain ends the process', async (t) => {
  const port = await startEchoPort(t, zooCfg);
  const otherCa = await testCa('other CA');
  const { key, certificate } = await issue(otherCa);
  const chains = [
    ...damaged(certificate),
    ...damaged(otherCa.certificate).map((issuer) => `${certificate}\n${issuer}`),
  ];
  for (const chain of chains) {
    // The client's OpenSSL cannot load some of them.
    const socket = await Promise.try(() =>
      port.connect({ key, certificate: chain }, { ciphers: 'DEFAULT:@SECLEVEL=0' }),
    ).catch(() => undefined);
    assert.ok(socket === undefined || !(await echoes(socket)));
  }
  assert.ok((await port.failure('certificateUntrusted')).count > 100);
  assert.ok(await echoes(port.connect(alice)));
});

/** One copy of a certificate for each of its bytes, with that byte changed. */
function damaged(pem: string): string[] {
  const { raw } = new X509Certificate(pem);
  return [...raw].map(
    (byte, at) => `-----BEGIN CERTIFICATE-----\n${raw.with(at, byte ^ 0x41).toBase64()}\n-----END CERTIFICATE-----\n`,
  );
}

test('a client needs no certificate with clientAuth want or none', async (t) => {
  for (const clientAuth of ['want', 'none']) {
    const port = await startEchoPort(t, `${zooCfg}ssl.clientAuth=${clientAuth}`);
    assert.ok(await echoes(port.connect()));
    assert.deepEqual(port.subjects, [undefined]);
  }
});

test('only a unified port accepts plaintext', async (t) => {
  const unified = await startEchoPort(t, zooCfg, { allowsPlaintext: true });
  assert.ok(await echoes(connect(unified.address)));
  assert.ok(await echoes(unified.connect(alice)));
  const secure = await startEchoPort(t, zooCfg);
  assert.ok(!(await echoes(connect(secure.address))));
  await secure.failure('plaintext');
});

test('versions and cipher suites are configured by their names in Java', async (t) => {
  const suites = ['TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384', 'TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256'];
  for (const suite of suites) {
    const port = await startEchoPort(t, `${zooCfg}ssl.enabledProtocols=TLSv1.2\nssl.ciphersuites=${suite}`);
    const socket = port.connect(alice);
    assert.ok(await echoes(socket));
    assert.equal(socket.getCipher().standardName, suite);
    assert.ok(!(await echoes(port.connect(alice, { minVersion: 'TLSv1.3' }))));
    assert.equal((await port.failure('handshakeFailed')).address, '127.0.0.1');
  }
});

test('a version without a configured cipher suite is disabled', async (t) => {
  for (const [suite, otherVersion] of [
    ['TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384', { minVersion: 'TLSv1.3' }],
    ['TLS_AES_128_GCM_SHA256', { maxVersion: 'TLSv1.2' }],
  ] as const) {
    const port = await startEchoPort(t, `${zooCfg}ssl.ciphersuites=${suite},TLS_EMPTY_RENEGOTIATION_INFO_SCSV`);
    const socket = port.connect(alice);
    assert.ok(await echoes(socket));
    assert.equal(socket.getCipher().standardName, suite);
    assert.ok(!(await echoes(port.connect(alice, otherVersion))));
  }
});

test('settings that leave no supported version are invalid', async (t) => {
  await assert.rejects(startEchoPort(t, `${zooCfg}ssl.protocol=TLSv1.1`), /ssl\.protocol is 'TLSv1\.1'/);
  await assert.rejects(
    startEchoPort(t, `${zooCfg}ssl.protocol=TLSv1.2\nssl.ciphersuites=TLS_AES_128_GCM_SHA256`),
    /has no suite of TLSv1\.2/,
  );
});

test('a port that verifies addresses admits only certificates for the address of the connection', async (t) => {
  for (const looksUpName of [false, true]) {
    const port = await startEchoPort(t, zooCfg, { verifiesAddress: true, looksUpName });
    const admits = async (name: string): Promise<boolean> => echoes(port.connect(await issue(ca, { names: [name] })));
    assert.ok(await admits('127.0.0.1'));
    assert.ok(await admits('localhost'));
    assert.ok(!(await admits('127.0.0.2')));
    assert.ok(!(await admits('other.example.com')));
    assert.equal((await port.failure('wrongName')).count, 2);
  }
});

test('a port with a lockout rejects a certificate with the right name, and says why', async (t) => {
  const port = await startEchoPort(t, zooCfg, { verifiesAddress: true, lockout: 'remove a key' });
  assert.ok(!(await echoes(port.connect(await issue(ca, { names: ['127.0.0.1'] })))));
  assert.match(JSON.stringify(await port.failure('wrongName')), /remove a key/);
});

test('a handshake that keeps sending single bytes times out, and established connections do not', async (t) => {
  const port = await startEchoPort(t, `${zooCfg}ssl.handshakeDetectionTimeoutMillis=2000`);
  const established = port.connect(alice);
  assert.ok(await echoes(established));
  const slow = connect(port.address).on('error', () => undefined);
  slow.resume().write(UNFINISHED_HELLO);
  const drip = setInterval(() => slow.write('x'), 20);
  t.after(() => clearInterval(drip));
  await port.failure('handshakeTimeout');
  await until('the connection is closed', () => slow.destroyed);
  assert.ok(await echoes(established));
});

test('a renegotiation closes the connection', async (t) => {
  const port = await startEchoPort(t, zooCfg);
  const socket = port.connect(alice, { maxVersion: 'TLSv1.2' });
  assert.ok(await echoes(socket));
  socket.renegotiate({}, () => undefined);
  await port.failure('renegotiation');
  await until('the connection is closed', () => socket.destroyed);
});

test('1,000 half-open handshakes displace each other, and no other client', async (t) => {
  const port = await startEchoPort(t, `${zooCfg}ssl.handshakeDetectionTimeoutMillis=60000`, { pendingMax: 64 });
  const early = connect({ ...port.address, localAddress: '127.0.0.2' });
  await once(early, 'connect');
  const flood = Array.from({ length: 1000 }, () => connect(port.address).on('error', () => undefined));
  for (const socket of flood) socket.resume().write(UNFINISHED_HELLO);
  await until('the limit holds', () => flood.filter((socket) => !socket.destroyed).length === 63);
  assert.ok(await echoes(port.connect(alice)), 'a client with the address of the attacker');
  assert.ok(await echoes(port.connect(alice, { socket: early })), 'a slow client with another address');
  await port.failure('tooManyHandshakes');
  assert.equal(port.lines.length, 1);
});
