import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createPrivateKey } from 'node:crypto';
import { test } from 'node:test';
import type { SourceStores } from '../../../api/take-over.ts';
import { probeServer } from '../../../client/probe.ts';
import { testKeytab } from '../../../security/kerberos/testing/keytabs.ts';
import { issue, StoreFiles, testCa } from '../../../security/testing/certificates.ts';
import { startEchoPort } from '../../../server/net/tls/testing.ts';
import { FakeCluster } from '../../plan/testing/fake-cluster.ts';
import { observeSourceSecrets, readSourceAccess } from './source-access.ts';

const ca = await testCa();
const own = await issue(ca, { names: ['zk-client'] });
const files = new StoreFiles(own, [ca]);
const FILES: Readonly<Record<string, string | Buffer>> = {
  'zk-0.p12': execFileSync('openssl', ['pkcs12', '-export', '-in', files.keyStore, '-passout', 'pass:secret']),
  'tls.crt': own.certificate,
  'encrypted.key': createPrivateKey(own.key).export({
    type: 'pkcs8',
    format: 'pem',
    cipher: 'aes-128-cbc',
    passphrase: 'secret',
  }),
  'other.key': ca.key,
  'ca.crt': ca.certificate,
  password: 'secret\n',
  keytab: testKeytab('zk/zk-0@A', 'zk/zk-1@A'),
  'kerberos.jaas': 'QuorumServer {\n  com.sun.security.auth.module.Krb5LoginModule required; };',
  'digest.jaas': 'Server { Krb5LoginModule required; };\nQuorumServer { DigestLoginModule required; };',
};
const data = Object.fromEntries(
  Object.entries(FILES).map(([key, value]) => [key, Buffer.from(value).toString('base64')]),
);
const client = { get: async () => ({ data }) } as unknown as Parameters<typeof readSourceAccess>[2];

function accessWith(stores: Partial<SourceStores>): ReturnType<typeof readSourceAccess> {
  const clientTls = {
    keyStore: 'tls/{pod}.p12',
    keyStorePassword: 'tls/password',
    trustStore: 'tls/ca.crt',
    ...stores,
  };
  const listeners = [{ name: 'client', port: 2181, tls: 'Required' }];
  const { resource } = new FakeCluster({ listeners, bootstrap: { takeOver: { statefulSet: 'zk', clientTls } } });
  return readSourceAccess(resource, 'zk-0', client, { podNames: new Map(), kdcViolation: () => undefined });
}

test('the operator decrypts the key of a source, in PKCS12 or PEM', async () => {
  for (const stores of [{}, { keyStore: 'tls/tls.crt', privateKey: 'tls/encrypted.key' }]) {
    const access = await accessWith(stores);
    assert.ok('pods' in access, JSON.stringify(access));
    assert.ok(createPrivateKey(access.pods.tls?.key ?? '').equals(createPrivateKey(own.key)));
  }
});

test('stores that cannot be used are a problem, and no reason to connect in plaintext', async () => {
  for (const [stores, expected] of [
    [{ keyStorePassword: 'tls/ca.crt' }, /\{pod\}\.p12: it cannot be decrypted/],
    [{ trustStore: 'tls/password' }, /tls\/password: it contains no certificate/],
    [{ trustStore: 'tls/missing' }, /tls\/missing: it does not exist/],
    [{ keyStore: 'tls/tls.crt', privateKey: 'tls/other.key' }, /mismatch/],
  ] as const) {
    const access = await accessWith(stores);
    assert.match('problem' in access ? access.problem : '', expected);
  }
});

test('a server with a certificate of another CA is not trusted, whatever its name', async (t) => {
  const access = await accessWith({});
  assert.ok('pods' in access);
  const { address } = await startEchoPort(t, new StoreFiles(await issue(await testCa('other')), [ca]).zooCfg('ssl'));
  const probe = await probeServer(`127.0.0.1:${address.port}`, { ...access.pods, timeoutMs: 5000 });
  assert.match(probe?.tlsError ?? '', /certificate/);
});

test('the operator sees the principals of a keytab, and Kerberos between the servers in a JAAS file', async () => {
  const observe = (credentials: object): ReturnType<typeof observeSourceSecrets> => {
    const { resource } = new FakeCluster({ bootstrap: { takeOver: { statefulSet: 'zk', ...credentials } } });
    return observeSourceSecrets(resource, client);
  };
  const quorumKerberos = { keytab: 'zk/keytab', realm: 'A', kdcs: ['kdc:88'], servicePrincipal: 'zk/_HOST' };
  assert.deepEqual((await observe({ quorumKerberos }))?.principals, ['zk/zk-0@A', 'zk/zk-1@A']);
  assert.equal((await observe({ quorumJaas: 'zk/kerberos.jaas' }))?.hasKerberosPeers, true);
  assert.equal((await observe({ quorumJaas: 'zk/digest.jaas' }))?.hasKerberosPeers, false);
});
