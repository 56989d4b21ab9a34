import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { parseCoordinationCluster } from '../../src/api/coordination-cluster.ts';
import { probeServer } from '../../src/client/probe.ts';
import { ZooKeeper } from '../../src/client/zookeeper.ts';
import { readSourceAccess, type SourceAccess } from '../../src/operator/controllers/observe/source-access.ts';
import { whyNotServing, type ServerProbe } from '../../src/client/take-over/source-ensemble.ts';
import { Ensemble } from '../support/ensemble.ts';
import { Kdc } from '../support/kdc.ts';
import { testJvmFlags } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';

// The logins of the operator at a source that admits only clients with Kerberos, and at the members that replace its servers.

const IDS = [1, 2, 3];
const [kdc, otherKdc] = await Promise.all([Kdc.start('EXAMPLE.TEST'), Kdc.start('EXAMPLE.TEST')]);
after(() => Promise.all([kdc.stop(), otherKdc.stop()]));
const principalOf = (id: number): string => `zookeeper/zk-${id}.zk.default.svc`;
const [keytab = ''] = IDS.map((id) => kdc.newKey(principalOf(id), 'servers.keytab'));
const krb5Conf = readFileSync(kdc.krb5Conf, 'utf8');

const cluster = parseCoordinationCluster({
  apiVersion: 'zabkeeper.dev/v1alpha1',
  kind: 'CoordinationCluster',
  metadata: { name: 'zoo', namespace: 'default', uid: '1' },
  spec: {
    listeners: [{ name: 'client', port: 2181, authentication: ['sasl'] }],
    clientAuthentication: { kerberos: { secret: { name: 'kerberos' } } },
  },
});

/** All servers have the same address here. @param pod Whose address that is; undefined for a server elsewhere. */
function read(pod: string | undefined, keytabFile = keytab, conf = krb5Conf): ReturnType<typeof readSourceAccess> {
  const data = { keytab: readFileSync(keytabFile, 'base64'), 'krb5.conf': btoa(conf) };
  const secrets = { get: async () => ({ data }) } as unknown as Parameters<typeof readSourceAccess>[2];
  const podNames = new Map(pod === undefined ? [] : [['127.0.0.1', pod]]);
  return readSourceAccess(cluster, 'zk-1', secrets, { podNames, kdcViolation: () => undefined });
}

async function open(...args: Parameters<typeof read>): Promise<SourceAccess> {
  const access = await read(...args);
  assert.ok('pods' in access, JSON.stringify(access));
  return access;
}

async function problemOf(...args: Parameters<typeof read>): Promise<string> {
  const access = await read(...args);
  if ('problem' in access) return access.problem;
  access.release?.();
  return 'none';
}

describe('an ensemble of Apache ZooKeeper that requires Kerberos of its clients', { timeout: 180_000 }, () => {
  let ensemble: Ensemble;
  const addressOf = (id: number): string => `127.0.0.1:${ensemble.member(id).clientPort}`;
  const probe = (id: number, { pods, release }: SourceAccess): Promise<ServerProbe | undefined> =>
    probeServer(addressOf(id), { ...pods, timeoutMs: 5000 }).finally(release);

  async function assertOnlyKerberos(id: number): Promise<void> {
    assert.equal((await probe(id, await open(`zk-${id}`)))?.configuration?.servers.length, IDS.length);
    const anonymous = await probe(id, { pods: {}, servers: {} });
    assert.ok(anonymous?.mode);
    assert.equal(anonymous.configuration, undefined);
  }

  before(async () => {
    const settings = {
      'authProvider.1': 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
      sessionRequireClientSASLAuth: true,
    };
    ensemble = await Ensemble.prepare({ kind: 'apache', settings });
    for (const id of IDS) {
      const jaas = join(kdc.directory, `${id}.jaas`);
      const options = `useKeyTab=true keyTab="${keytab}" storeKey=true principal="${principalOf(id)}@EXAMPLE.TEST"`;
      writeFileSync(jaas, `Server { com.sun.security.auth.module.Krb5LoginModule required ${options}; };`);
      const flags = [`-Djava.security.auth.login.config=${jaas}`, `-Djava.security.krb5.conf=${kdc.krb5Conf}`];
      ensemble.redefine(id, { jvm: [...testJvmFlags, ...flags] });
    }
    await ensemble.startAll();
  });
  after(() => ensemble.stop());

  it('is probed with the principal of each pod', async () => {
    for (const id of IDS) await assertOnlyKerberos(id);
  });

  it('is probed elsewhere with the first principal, if the KDC has none for the host', async () => {
    assert.ok((await probe(1, await open(undefined)))?.configuration);
  });

  it('is probed again after the release, as for a reconfiguration', async () => {
    const access = await open('zk-2');
    access.release?.();
    assert.ok((await probe(2, access))?.configuration);
  });

  it('does not get the tickets of another cluster with the same principals', async () => {
    const other = [otherKdc.newKey(principalOf(1), 'keytab'), readFileSync(otherKdc.krb5Conf, 'utf8')] as const;
    const accesses = await Promise.all([open('zk-1'), open('zk-1', ...other)]);
    const [own, foreign] = await Promise.all(accesses.map((access) => probe(1, access)));
    assert.ok(own?.configuration);
    assert.match(whyNotServing('zk-1', foreign), /does not accept the SASL login.*principal of the server/);
  });

  it('is probed although krb5.conf includes files and modules', async () => {
    const conf = `module ${kdc.directory}/missing.so:x\ninclude ${kdc.directory}/missing\n${krb5Conf}`;
    assert.ok((await probe(1, await open('zk-1', keytab, conf)))?.configuration);
  });

  it('is replaced, and keeps a session and its writes', async (t) => {
    const access = await open('zk-3');
    const client = new ZooKeeper(addressOf(3), { ...access.pods, sessionTimeoutMs: 40_000 });
    t.after(() => client.close().finally(access.release));
    await client.create('/session', null, { mode: 'ephemeral' });
    for (const [writes, id] of IDS.entries()) {
      const settings = {
        'kerberos.keytab': keytab,
        'kerberos.libdefaultsFile': kdc.krb5Conf,
        'listener.client.port': ensemble.member(id).clientPort,
        'listener.client.requireAuth': 'sasl',
      };
      await ensemble.member(id).stop();
      await ensemble.redefine(id, { kind: 'zabkeeper', settings }).start();
      await ensemble.untilServing();
      await waitFor('the client has reconnected', () => client.sync().then(() => true));
      await client.set('/session', null, writes);
      await assertOnlyKerberos(id);
    }
  });
});

it('an outdated key and an unknown principal are reported with the remedy', async () => {
  const outdated = kdc.newKey('zookeeper/outdated', 'outdated.keytab');
  kdc.newKey('zookeeper/outdated', 'current.keytab');
  for (const file of [outdated, otherKdc.newKey('zookeeper/unknown', 'unknown.keytab')]) {
    const problem = await problemOf(undefined, file);
    assert.match(problem, /Secret kerberos: .*needs the current key of zookeeper\/\w+@EXAMPLE.TEST/);
  }
});

it('a KDC that is down is reported with its address', async () => {
  const stopped = await Kdc.start('EXAMPLE.TEST');
  const conf = readFileSync(stopped.krb5Conf, 'utf8');
  await stopped.stop();
  assert.match(await problemOf(undefined, keytab, conf), /check the KDC.*must reach 127\.0\.0\.1:\d+/);
});
