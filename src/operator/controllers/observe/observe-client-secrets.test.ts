import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testKeytab } from '../../../security/kerberos/testing/keytabs.ts';
import type { KubeClient } from '../../kube/client/kube-client.ts';
import { FakeCluster } from '../../plan/testing/fake-cluster.ts';
import { observeClientSecrets } from './observe-client-secrets.ts';

/** Bootstraps a cluster with this krb5.conf and keytab, and returns its warnings. */
async function bootstrap(
  krb5Conf: string,
  keytab = testKeytab('zookeeper/a@R'),
): Promise<{ cluster: FakeCluster; warnings: string[] }> {
  const cluster = new FakeCluster({ clientAuthentication: { kerberos: { secret: { name: 'keys' } } } });
  const data = { keytab: keytab.toString('base64'), 'krb5.conf': Buffer.from(krb5Conf).toString('base64') };
  const client = { get: async () => ({ data }) } as unknown as KubeClient;
  const clientSecrets = await observeClientSecrets(cluster.resource, client);
  cluster.overrideObserved((observed) => ({ ...observed, clientSecrets }));
  return { cluster, warnings: cluster.run().flatMap(({ type, reason }) => (type === 'Warning' ? [reason] : [])) };
}

test('a line of krb5.conf with more than 1,000 bytes gets a warning with its number, and blocks nothing', async () => {
  const { cluster, warnings } = await bootstrap(`[libdefaults]\n${'default_realm = '.padEnd(400, '€')}\n`);
  assert.deepEqual([cluster.status.phase, warnings], ['Ready', ['Krb5ConfLineTooLong']]);
  const { status, message } = cluster.condition('Accepted');
  assert.equal(status, 'True');
  assert.match(message, /In krb5\.conf of Secret keys, line 2 has more than 1000 bytes and is ignored\. Shorten/);
  assert.doesNotMatch(message, /€/);
});

test('a line of 1,000 bytes and a longer comment get no warning', async () => {
  const lines = ['[libdefaults]', 'default_realm = '.padEnd(1000, 'A'), ' # '.padEnd(3000, 'a')];
  assert.deepEqual((await bootstrap(lines.join('\n'))).warnings, []);
});

test('a keytab with keys of other services only is named before a member starts with it', async () => {
  const { cluster } = await bootstrap('', testKeytab('Zookeeper/a@R', 'hbase/zookeeper@R'));
  const { reason, message } = cluster.condition('Accepted');
  assert.equal(reason, 'ClientSecretUnusable');
  assert.match(message, /The keytab in Secret keys has no key for zookeeper\/HOST/);
});

test('a key for an unusual host, or a keytab of the first version, blocks nothing', async () => {
  for (const keytab of [testKeytab('hbase/a@R', 'zookeeper/fd00::1@R'), Buffer.of(5, 1, 0)])
    assert.equal((await bootstrap('', keytab)).cluster.status.phase, 'Ready');
});

test('a shared session secret that the server would reject is named, and an update restarts no member', async () => {
  const long = 's'.repeat(16);
  for (const [text, isUsable] of [
    [undefined, false],
    ['s'.repeat(15), false],
    [`${long}\nold`, false],
    [`${long}\n${long}\n`, true],
  ] as const) {
    const cluster = new FakeCluster({ multiCluster: { domain: 'east.test', sessionSecret: { name: 'sessions' } } });
    cluster.run();
    const uids = (): unknown[] => [...cluster.pods.values()].map(({ metadata }) => metadata.uid);
    const before = uids();
    const client = { get: async () => text && { data: { sessionSecret: btoa(text) } } } as unknown as KubeClient;
    const clientSecrets = await observeClientSecrets(cluster.resource, client);
    cluster.overrideObserved((observed) => ({ ...observed, clientSecrets }));
    cluster.edit({ config: { maxClientCnxns: '7' } });
    cluster.run();
    assert.equal(uids().filter((uid) => before.includes(uid)).length, isUsable ? 0 : 3);
    assert.equal(/Secret sessions of spec\.multiCluster/.test(cluster.condition('Accepted').message), !isUsable);
  }
});
