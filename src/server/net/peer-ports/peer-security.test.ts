import assert from 'node:assert/strict';
import { lookupService } from 'node:dns/promises';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { days, issue, issueWithOpenSsl, StoreFiles } from '../../../security/testing/certificates.ts';
import { freePorts } from '../../../common/testing/free-ports.ts';
import { followerInfo, handshake, isAnswered, send, vote } from './testing/attacker.ts';
import { CA, hostOf, localEnsemble, memberCredentials, withTls } from './testing/local-ensemble.ts';

const REVERSE_DNS = 'ssl.quorum.allowReverseDnsLookup=true';

const BAD_CERTIFICATES = [
  ['certificateExpired', await memberCredentials(2, days(-2, -1))],
  ['certificateNotYetValid', await memberCredentials(2, days(1, 2))],
  ['certificateUntrusted', await issue(undefined, { commonName: 'member-2', names: [hostOf(2)] })],
  ['wrongName', await issue(CA, { commonName: 'member-2', names: ['other.example.com'] })],
] as const;

for (const [reason, credentials] of BAD_CERTIFICATES) {
  test(`${reason}: a member is rejected in both directions, and /status names its certificate`, async (t) => {
    const { start, status, untilFailure } = await localEnsemble(t);
    await start(2, withTls(credentials));
    await start(1, withTls(await memberCredentials(1)));
    for (const direction of ['in', 'out'] as const) {
      assert.equal((await untilFailure(1, direction, reason)).certificate?.subject, 'CN=member-2');
    }
    assert.equal((await status(1)).state, 'looking');
  });
}

test('certificates may have an intermediate CA and no subject, like those of cert-manager', async (t) => {
  const { start, untilServing } = await localEnsemble(t);
  const root = issueWithOpenSsl(undefined, '/CN=root', 'basicConstraints=critical,CA:TRUE');
  const intermediate = issueWithOpenSsl(root, '/CN=intermediate', 'basicConstraints=critical,CA:TRUE');
  for (const id of [1, 2]) {
    const { certificate } = issueWithOpenSsl(intermediate, '/', `subjectAltName=critical,IP:${hostOf(id)}`);
    const files = new StoreFiles({ key: '', certificate: certificate + intermediate.certificate }, [root]);
    await start(id, `sslQuorum=true\n${files.zooCfg('ssl.quorum')}`);
  }
  await untilServing(1);
});

test('members trust each other with only their intermediate CA, or their own certificates, in the trust store', async (t) => {
  const root = issueWithOpenSsl(undefined, '/CN=root', 'basicConstraints=critical,CA:TRUE');
  const intermediate = issueWithOpenSsl(root, '/CN=intermediate', 'basicConstraints=critical,CA:TRUE');
  const members = [1, 2].map((id) => issueWithOpenSsl(intermediate, `/CN=${id}`, `subjectAltName=IP:${hostOf(id)}`));
  for (const trusted of [[intermediate], members]) {
    const { start, untilServing } = await localEnsemble(t);
    for (const [index, own] of members.entries()) {
      await start(index + 1, `sslQuorum=true\n${new StoreFiles(own, trusted).zooCfg('ssl.quorum')}`);
    }
    await untilServing(1);
  }
});

test('without hostnameVerification, any certificate of the CA is a member', async (t) => {
  const { start, untilServing } = await localEnsemble(t);
  const lines = withTls(await issue(CA, { names: ['other.example.com'] }));
  for (const id of [1, 2]) await start(id, `${lines}ssl.quorum.hostnameVerification=false`);
  await untilServing(1);
});

test('a certificate for the name of an address counts only with allowReverseDnsLookup', async (t) => {
  const { hostname } = await lookupService(hostOf(1), 0);
  const first = withTls(await issue(CA, { names: [hostname] }));
  const second = withTls(await memberCredentials(2));
  const strict = await localEnsemble(t);
  await strict.start(2, second);
  await strict.start(1, first);
  for (const direction of ['in', 'out'] as const) await strict.untilFailure(2, direction, 'wrongName');
  const lenient = await localEnsemble(t);
  await lenient.start(2, second + REVERSE_DNS);
  await lenient.start(1, first);
  await lenient.untilServing(1);
});

test('with allowReverseDnsLookup, the name of an address does not prove the id of a member at another one', async (t) => {
  const { start, untilFailure } = await localEnsemble(t);
  const { hostname } = await lookupService(hostOf(1), 0);
  await start(2, withTls(await memberCredentials(2)) + REVERSE_DNS);
  await start(3, withTls(await issue(CA, { names: [hostname] })));
  await untilFailure(2, 'in', 'wrongName');
});

test('a member with TLS and one without both log what is wrong', async (t) => {
  const { start, untilLogged } = await localEnsemble(t);
  await start(1);
  await start(2, withTls(await memberCredentials(2)));
  await untilLogged('it sent plaintext to a TLS port');
  await untilLogged('it sent TLS to a plaintext port');
  await untilLogged('it closed the connection during the TLS handshake');
});

test('a server outside the configuration synchronizes only if its host may join', async (t) => {
  const { start, serverLine, untilServing, untilLogged } = await localEnsemble(t);
  for (const id of [1, 2])
    await start(id, `${withTls(await memberCredentials(id))}ssl.quorum.joiningHosts=${hostOf(4)}`);
  for (const id of [4, 5]) await start(id, withTls(await memberCredentials(id)) + serverLine(id));
  await untilServing(4);
  await untilLogged('not valid for server 5, which is not in the configuration');
});

test('the observer master port uses TLS', async (t) => {
  const { start, serverLine, untilServing, untilFailure } = await localEnsemble(t);
  const [port = 0] = await freePorts(1);
  const lines = `${serverLine(4, 'observer')}observerMasterPort=${port}`;
  for (const id of [1, 2, 4]) await start(id, withTls(await memberCredentials(id)) + lines);
  await untilServing(4);
  send(1, port, 'plaintext', followerInfo(4));
  await untilFailure(1, 'in', 'plaintext');
});

/** @param switches How many of the three switches are on. */
function withSasl(directory: string, switches: number, password = 'right'): string {
  const file = join(directory, `${password}.jaas`);
  const learner = `QuorumLearner { Digest required username="zk" password="${password}"; };`;
  writeFileSync(file, `QuorumServer { Digest required user_zk="${password}"; };\n${learner}`);
  const keys = ['enableSasl', 'learnerRequireSasl', 'serverRequireSasl'].slice(0, switches);
  return `java.security.auth.login.config=${file}\n${keys.map((key) => `quorum.auth.${key}=true\n`).join('')}`;
}

for (const switches of [
  [0, 1],
  [1, 0],
  [1, 2],
  [2, 1],
  [2, 3],
  [3, 2],
] as const) {
  test(`SASL can be turned on member by member: steps ${switches.join(' and ')} form a quorum`, async (t) => {
    const { start, directory, untilServing } = await localEnsemble(t);
    await start(2, withSasl(directory, switches[1]));
    await start(1, withSasl(directory, switches[0]));
    await untilServing(1);
  });
}

test('required SASL rejects a missing login and a wrong password, also with a valid certificate', async (t) => {
  const { start, directory, ports, status, untilServing, untilLogged } = await localEnsemble(t);
  for (const id of [1, 2]) await start(id, withSasl(directory, 3) + withTls(await memberCredentials(id)));
  await untilServing(2);
  const third = await memberCredentials(3);
  await start(3, withSasl(directory, 3, 'wrong') + withTls(third));
  await untilLogged("the password of user 'zk' is wrong");
  assert.ok(!(await isAnswered(send(2, ports.quorum, third, followerInfo(3)))));
  assert.ok(!(await isAnswered(send(2, ports.election, third, handshake(3), vote()))));
  assert.equal((await status(3)).state, 'looking');
});
