import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { test } from 'node:test';
import { testKeytab } from '../../../security/kerberos/testing/keytabs.ts';
import { kdcViolation } from '../../plan/restrictions/violations.ts';
import { FakeCluster } from '../../plan/testing/fake-cluster.ts';
import { openKerberos, serverPrincipals, type KerberosSecret } from './source-kerberos.ts';

const confWith = (kdc: string): string => `[libdefaults]\nudp_preference_limit = 1\n[realms]\nR = {\nkdc = ${kdc}\n}`;

async function problemOf(files: Partial<KerberosSecret>, endpoints = ['*']): Promise<string> {
  const secret = { name: 'krb', service: 'zookeeper', keytab: testKeytab('zookeeper/a@R'), krb5Conf: '', ...files };
  const settings = { defaultImage: '', operatorNamespace: '', restrictions: { endpoints } };
  const { resource } = new FakeCluster({});
  const access = await openKerberos(
    secret,
    { podNames: new Map(), kdcViolation: (kdcs) => kdcViolation(resource, kdcs, settings) },
    2000,
  );
  assert.ok('problem' in access);
  return access.problem;
}

test('a Secret without a key of the service or without a KDC is a problem', async () => {
  assert.match(await problemOf({ keytab: testKeytab('alice@R') }), /Secret krb: .*no key for zookeeper\/HOST/);
  assert.match(await problemOf({}), /Secret krb: .*no KDC for R\. Add the line kdc = HOST/);
});

test('a KDC that the restrictions forbid is not contacted, and a silent one is given up', async (t) => {
  const sockets: Socket[] = [];
  const silent = createServer((socket) => sockets.push(socket.resume())).listen(0, '127.0.0.1');
  t.after(() => silent.close());
  await once(silent, 'listening');
  const krb5Conf = confWith(`127.0.0.1:${(silent.address() as AddressInfo).port}`);

  assert.match(await problemOf({ krb5Conf }, []), /krb5.conf .* names 127.0.0.1:\d+, but .*restrictions.endpoints/);
  assert.equal(sockets.length, 0);

  assert.match(await problemOf({ krb5Conf }), /check the KDC.*must reach 127.0.0.1:\d+/);
  // The process has ended.
  await Promise.all(sockets.filter(({ closed }) => !closed).map((socket) => once(socket, 'close')));
});

test('a server is asked for its own principal before those that it may share', () => {
  const [shared, ten, one] = ['zk/all@R', 'zk/zk-10.zk@R', 'zk/zk-1.zk@R'];
  assert.deepEqual(serverPrincipals([shared, ten, one], '10.0.0.1', 'zk-1'), [one, shared, ten]);
  assert.deepEqual(serverPrincipals([shared, one], '10.0.0.1', 'zoo-10'), [shared, one]);
  assert.deepEqual(serverPrincipals([shared], 'ZK1.example', undefined), ['zk/zk1.example@R', shared]);
});
