import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { KerberosInitiator } from '../../src/server/net/peer-ports/peer-kerberos.ts';
import { SILENT } from '../../src/common/testing/silent-logger.ts';
import { Ensemble } from '../support/ensemble.ts';
import { serverMode } from '../support/four-letter.ts';
import { Kdc, shiftedClock } from '../support/kdc.ts';
import type { Member } from '../support/member.ts';
import { testJvmFlags, type ServerKind } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';
import { RoamingSession } from './support/roaming-session.ts';

const kdc = await Kdc.start('EXAMPLE.TEST');
after(() => kdc.stop());
const keytab = kdc.newKey('zk/localhost', 'members.keytab');
for (const principal of ['learner/localhost', 'learner/elsewhere', 'alice']) kdc.newKey(principal, 'members.keytab');

/** Gives a stopped member a JAAS file with this principal for its logins. */
function logInAs(ensemble: Ensemble, id: number, learner: string): Member {
  const jaas = join(ensemble.directory, `${id}.jaas`);
  const section = (name: string, principal: string): string =>
    `${name} { com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true keyTab="${keytab}" storeKey=true principal="${principal}@EXAMPLE.TEST"; };\n`;
  writeFileSync(jaas, section('QuorumServer', 'zk/localhost') + section('QuorumLearner', learner));
  const files = { 'java.security.auth.login.config': jaas, 'java.security.krb5.conf': kdc.krb5Conf };
  return ensemble.redefine(id, {
    serverLines: ensemble.member(id).spec.serverLines.map((line) => line.replace('127.0.0.1', 'localhost')),
    jvm: [...testJvmFlags, ...Object.entries(files).map(([key, file]) => `-D${key}=${file}`)],
    settings: {
      ...files,
      'quorum.auth.enableSasl': true,
      'quorum.auth.learnerRequireSasl': true,
      'quorum.auth.serverRequireSasl': true,
      'quorum.auth.kerberos.servicePrincipal': 'zk/_HOST',
    },
  });
}

async function prepare(t: TestContext, kind: ServerKind | readonly ServerKind[]): Promise<Ensemble> {
  const ensemble = await Ensemble.prepare({ kind, size: 2 });
  t.after(() => ensemble.stop());
  for (const id of [1, 2]) logInAs(ensemble, id, 'learner/localhost');
  return ensemble;
}

for (const kind of [
  ['apache', 'zabkeeper'],
  ['zabkeeper', 'apache'],
] as const) {
  test(`members log in to each other with Kerberos, while ${kind[1]} leads`, { timeout: 120_000 }, async (t) => {
    // Each write needs both members, and the higher id wins the election.
    const ensemble = await prepare(t, kind);
    await ensemble.startAll();
    assert.equal((await ensemble.leader()).spec.kind, kind[1]);
    const session = await RoamingSession.open(ensemble.member(1).clientPort);
    await session.moveTo(ensemble.member(2).clientPort);
    await session.close();
  });
}

for (const principal of ['learner/elsewhere', 'alice']) {
  test(`${principal} has a valid ticket, but cannot join`, { timeout: 120_000 }, async (t) => {
    const ensemble = await prepare(t, 'zabkeeper');
    const member = ensemble.member(1);
    await Promise.all([member.start(), logInAs(ensemble, 2, principal).start()]);
    const explain = (): Promise<string> => member.logTail();
    const line = `${principal}@EXAMPLE.TEST does not have the host of a member`;
    await waitFor('the log has the principal', async () => (await explain()).includes(line), {
      timeoutMs: 40_000,
      explain,
    });
    assert.equal(await serverMode(member.clientPort), undefined);
  });
}

test('members without a JAAS file admit the principal of an extra host', { timeout: 120_000 }, async (t) => {
  const ensemble = await Ensemble.prepare({ kind: 'zabkeeper', size: 2 });
  t.after(() => ensemble.stop());
  const keys = {
    enableSasl: true,
    learnerRequireSasl: true,
    serverRequireSasl: true,
    'kerberos.servicePrincipal': 'zk/localhost',
    'kerberos.keytab': keytab,
    'kerberos.learnerPrincipal': 'learner/elsewhere@EXAMPLE.TEST',
    'kerberos.kdcs': kdc.address,
    'kerberos.extraHosts': 'elsewhere',
  };
  const settings = Object.fromEntries(Object.entries(keys).map(([key, value]) => [`quorum.auth.${key}`, value]));
  for (const id of [1, 2]) ensemble.redefine(id, { settings });
  await ensemble.startAll();
  assert.equal(await serverMode((await ensemble.leader()).clientPort), 'leader');
});

test('a member reuses and replaces its tickets, and logs a KDC that does not answer', async (t) => {
  const krb5Conf = join(kdc.directory, 'changing.conf');
  const working = readFileSync(kdc.krb5Conf, 'utf8').replace('[libdefaults]', '$&\nticket_lifetime = 8m');
  const useKdcAt = (port: number): void => writeFileSync(krb5Conf, working.replace(/^(kdc = .*:)\d+/m, `$1${port}`));
  process.env['KRB5_CONFIG'] = krb5Conf;
  t.after(() => delete process.env['KRB5_CONFIG']);
  const silentKdc = createServer((socket) => socket.on('error', () => undefined).resume()).listen(0, '127.0.0.1');
  await once(silentKdc, 'listening');
  t.after(() => silentKdc.close());
  const { port } = silentKdc.address() as AddressInfo;
  t.mock.timers.enable({ apis: ['setInterval'] });
  const warnings: unknown[] = [];
  const dataDir = mkdtempSync(join(kdc.directory, 'data-'));
  const initiator = new KerberosInitiator(
    { principal: 'learner/localhost@EXAMPLE.TEST', keytab },
    {
      kerberos: { krb5Conf, libdefaultsFile: undefined },
      dataDir,
      servicePrincipal: 'zk/_HOST',
      logger: { ...SILENT, warn: (_, fields) => warnings.push(fields?.['reason']) },
      memberHosts: () => ['localhost'],
    },
    5000,
  );
  t.after(() => initiator.stop());
  const logIn = async (host: string): Promise<void> => (await initiator.begin(host)).release?.();
  const tickets = (): Buffer => readFileSync(join(dataDir, 'kerberos.tickets', 'zk%2Flocalhost%40EXAMPLE.TEST'));

  writeFileSync(krb5Conf, working);
  await logIn('localhost');
  const first = tickets();
  useKdcAt(port);
  await logIn('localhost');
  await assert.rejects(logIn('uncached'), /the KDC did not answer within 5000 ms/);
  silentKdc.close();
  await assert.rejects(logIn('uncached'), /Cannot contact any KDC.*check the KDC/);
  assert.deepEqual(warnings, ['kerberosKdcUnreachable']);
  assert.deepEqual(tickets(), first);

  writeFileSync(krb5Conf, working);
  // For the child process, half of the lifetime is over.
  const later = shiftedClock('+270s');
  Object.assign(process.env, later);
  t.after(() => Object.keys(later).forEach((name) => delete process.env[name]));
  t.mock.timers.tick(600_000);
  await waitFor('the tickets are new', async () => !tickets().includes(first.subarray(-100)));
});
