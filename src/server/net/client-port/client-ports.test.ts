import assert from 'node:assert/strict';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { connect as connectTcp } from 'node:net';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { connect as connectTls } from 'node:tls';
import type { ClientTls } from '../../../client/tls.ts';
import { writeConnectRequest } from '../../../protocol/client/connect.ts';
import { writeRequestHeader } from '../../../protocol/client/headers.ts';
import { JuteWriter } from '../../../protocol/jute-writer.ts';
import { OpCode, Perm, SpecialXid } from '../../../protocol/opcodes.ts';
import { days, issue, StoreFiles, testCa, type Credentials } from '../../../security/testing/certificates.ts';
import { freePorts } from '../../../common/testing/free-ports.ts';
import { handshake } from '../testing/handshake.ts';
import { directoryWith, startSecuredServer, SUPER_USER } from '../testing/secured-server.ts';
import { until } from '../../../common/testing/until.ts';

const ca = await testCa();
const stores = new StoreFiles(await issue(ca), [ca]).zooCfg('ssl');
const [port = 0, otherPort = 0] = await freePorts(2);
const ANONYMOUS: ClientTls = { ca: ca.certificate };
const LOGIN_REQUIRED = { failure: 'sessionClosedRequireSaslAuth' };

const presenting = ({ certificate, key }: Credentials): ClientTls => ({ ...ANONYMOUS, cert: certificate, key });
const as = async (commonName: string) => ({ tls: presenting(await issue(ca, { commonName })) });
const succeeds = (promise: Promise<unknown>): Promise<boolean> =>
  promise.then(
    () => true,
    () => false,
  );

test('the subject of a certificate is an identity, and can be the super user', async (t) => {
  const { connect } = await startSecuredServer(
    t,
    stores,
    `secureClientPort=${port}`,
    'X509AuthenticationProvider.superUser=CN=root',
  );
  const alice = connect(port, await as('alice'));
  await alice.create('/own', null, { acl: [{ perms: Perm.all, scheme: 'auth', id: '' }] });
  assert.deepEqual((await alice.getAcl('/own')).acl, [{ perms: Perm.all, scheme: 'x509', id: 'CN=alice' }]);
  await assert.rejects(connect(port, await as('bob')).get('/own'), { failure: 'noAuth' });
  await assert.rejects(connect().get('/own'), { failure: 'noAuth' });
  await connect(port, await as('root')).get('/own');
});

test('a server with only secureClientPort answers with TLS 1.2 and 1.3', async (t) => {
  await startSecuredServer(t, stores, 'clientPort=', `secureClientPort=${port}`, 'ssl.clientAuth=none');
  await handshake(port, {}, ANONYMOUS);
  for (const version of ['TLSv1.2', 'TLSv1.3'] as const) {
    const socket = connectTls({ ...ANONYMOUS, port, minVersion: version, maxVersion: version });
    assert.match(await text(socket.end('srvr')), /Mode: standalone/);
  }
  await assert.rejects(handshake(port));
});

test('replies that are sent together have a TLS record each', async (t) => {
  await startSecuredServer(t, stores, `secureClientPort=${port}`, 'ssl.clientAuth=none');
  const [pings, replyBytes] = [50, 20];
  const writer = new JuteWriter();
  const session = { protocolVersion: 0, lastZxidSeen: 0, timeoutMs: 60_000, sessionId: 0n, readOnly: false };
  for (let frame = 0; frame <= pings; frame++) {
    const mark = writer.beginLength();
    if (frame === 0) writeConnectRequest(writer, { ...session, password: new Uint8Array(16) });
    else writeRequestHeader(writer, SpecialXid.ping, OpCode.ping);
    writer.endLength(mark);
  }
  // Node emits each record by itself.
  const lengths: number[] = [];
  connectTls({ ...ANONYMOUS, port })
    .on('data', ({ length }: Buffer) => lengths.push(length))
    .write(writer.copy());
  await until('a record for each reply', () => lengths.length > pings);
  assert.deepEqual(new Set(lengths.slice(1)), new Set([replyBytes]));
});

test('bad certificates, the wrong protocol and 1,000 half-open handshakes do not affect other clients', async (t) => {
  const server = await startSecuredServer(t, stores, `secureClientPort=${port}`);
  const states: string[] = [];
  const client = server.connect(port, { ...(await as('alice')), onState: (state) => states.push(state) });
  await client.get('/');
  const invalid = await Promise.all([issue(ca, days(-3, -2)), issue(ca, days(2, 3)), issue(undefined)]);
  for (const tls of [...invalid.map(presenting), ANONYMOUS, undefined]) await assert.rejects(handshake(port, {}, tls));
  const status = await (await fetch(`http://${server.admin}/status`)).text();
  for (const reason of ['Expired', 'NotYetValid', 'Untrusted', 'Missing'])
    assert.ok(status.includes(`"certificate${reason}"`), reason);
  assert.match(status, /"plaintext"/);
  await assert.rejects(handshake(server.port, {}, ANONYMOUS));
  await assert.rejects(handshake(port, {}, { ...(await as('bob')).tls, servername: 'other' }), /does not match/);

  for (let count = 0; count < 1000; count++) {
    const socket = connectTcp(port, '127.0.0.1').on('error', () => undefined);
    socket.resume().write(Uint8Array.of(0x16, 3, 1, 2, 0));
    await once(socket, 'connect');
  }
  await handshake(port, {}, (await as('bob')).tls);
  await client.get('/');
  assert.deepEqual(states, ['connected']);
});

test('a session moves to TLS at a unified port, and a new certificate drops no connection', async (t) => {
  const files = new StoreFiles(await issue(ca), [ca]);
  const server = await startSecuredServer(t, files.zooCfg('ssl'), 'client.portUnification=true');
  const { tls } = await as('alice');
  const session = await handshake(server.port);
  assert.equal((await handshake(server.port, session, tls)).sessionId, session.sessionId);

  const states: string[] = [];
  const client = server.connect(server.port, { tls, onState: (state) => states.push(state) });
  await client.get('/');
  files.present(await issue(ca, { names: ['renewed'] }));
  await until('the new certificate', () => succeeds(handshake(server.port, {}, { ...tls, servername: 'renewed' })));
  await client.get('/');
  assert.deepEqual(states, ['connected']);
});

test('each listener requires its own logins, and accepts the super user', async (t) => {
  const users = directoryWith(t, { alice: 'secret\n', empty: '', '.hidden': 'secret' });
  const { connect } = await startSecuredServer(
    t,
    stores,
    `sasl.usersDirectory=${users}`,
    '4lw.commands.whitelist=*',
    ...[`port=${port}`, 'tls=optional', 'clientAuth=want', 'requireAuth=x509, digest'].map(
      (line) => `listener.apps.${line}`,
    ),
    `listener.operator.port=${otherPort}`,
    'listener.operator.requireAuth=super',
  );
  const login = async (to: number, credentials: string): Promise<unknown> => {
    const client = connect(to);
    client.addAuth('digest', credentials);
    try {
      return await client.get('/');
    } finally {
      await client.close();
    }
  };
  await connect().get('/');
  await connect(port, await as('bob')).get('/');
  await assert.rejects(connect(port, { tls: ANONYMOUS }).get('/'), LOGIN_REQUIRED);
  await login(port, 'alice:secret');
  for (const wrong of ['alice:guess', 'alice', 'bob:secret', 'empty:', '.hidden:secret']) {
    await assert.rejects(login(port, wrong), LOGIN_REQUIRED);
  }
  await assert.rejects(login(otherPort, 'alice:secret'), LOGIN_REQUIRED);
  for (const to of [port, otherPort]) await login(to, SUPER_USER.credentials);
  assert.match(await text(connectTcp(port).end('cons')), /requires a login/);

  rmSync(`${users}/alice`);
  writeFileSync(`${users}/bob`, 'secret');
  await until('the new user can log in', () => succeeds(login(port, 'bob:secret')));
  await assert.rejects(login(port, 'alice:secret'), LOGIN_REQUIRED);
});
