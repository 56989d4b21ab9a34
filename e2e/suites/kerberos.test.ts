import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { after, before, test, type TestContext } from 'node:test';
import { kerberosUser } from '../interop/support/kerberos-clients.ts';
import { freePorts } from '../../src/common/testing/free-ports.ts';
import { Kdc } from '../support/kdc.ts';
import { killOnExit } from '../support/kill-on-exit.ts';
import { waitFor } from '../support/wait-for.ts';
import { zabctl } from '../support/zabctl.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply, kubectl, kubectlCommand } from './support/kubectl.ts';

// A member never contacts the KDC. So the KDC and the clients run on this machine, and reach the listener through kubectl.

execFileSync(resolve(import.meta.dirname, '../interop/install.sh'));
const cluster = new ClusterUnderTest('e2e-kerberos');
const { namespace } = cluster;
const kdc = await Kdc.start('EXAMPLE.TEST');
const clientKeytab = kdc.newKey('hbase/node1', 'client.keytab');
const newTicket = (): Readonly<Record<string, string>> => kdc.logIn('hbase/node1', clientKeytab);

/** Gives the server a new key, and puts only that into the Secret. */
async function replaceSecret(keytabName: string): Promise<void> {
  const data = {
    keytab: readFileSync(kdc.newKey('zookeeper/localhost', keytabName), 'base64'),
    'krb5.conf': btoa(`includedir /etc/krb5.conf.d/\n${readFileSync(kdc.krb5Conf, 'utf8')}`),
  };
  await apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'kerberos', namespace }, data });
}

/** Runs a client through a tunnel of its own: kubectl can exit when the server closes a connection. */
async function throughTunnel<Result>(t: TestContext, client: (port: number) => Promise<Result>): Promise<Result> {
  const [port = 0] = await freePorts(1);
  const { program, args } = kubectlCommand(['-n', namespace, 'port-forward', 'zoo-0', `${port}:2181`]);
  const tunnel = spawn(program, args, { stdio: ['ignore', 'pipe', 'ignore'] });
  killOnExit(tunnel);
  try {
    await once(tunnel.stdout, 'data', { signal: t.signal });
    return await client(port);
  } finally {
    tunnel.kill();
  }
}

before(() =>
  cluster.create({
    replicas: 1,
    clientAuthentication: {
      kerberos: {
        secret: { name: 'kerberos' },
        removeHost: true,
        authToLocal: [String.raw`RULE:[2:$1](\w+)s/$/-svc/`],
      },
    },
    listeners: [{ name: 'client', port: 2181, authentication: ['sasl'] }],
  }),
);
after(() => Promise.all([cluster.remove(), kdc.stop()]));

test('a missing Secret is a condition, and the ensemble is formed once it exists', async () => {
  await cluster.waitForCondition('Accepted', { reason: 'ClientSecretUnusable', message: /Secret kerberos .* missing/ });
  await replaceSecret('first.keytab');
  await cluster.waitUntilReady();
});

test('the listener admits Java and kazoo with a ticket, and no client without one', async (t) => {
  for (const client of ['Java', 'kazoo'] as const) {
    assert.equal(await throughTunnel(t, (port) => kerberosUser(client, port, newTicket())), 'hbase-svc@EXAMPLE.TEST');
  }
  assert.notEqual((await throughTunnel(t, (port) => zabctl('ls', '/', '--server', `127.0.0.1:${port}`))).exitCode, 0);
  assert.match(await kubectl(['-n', namespace, 'logs', 'zoo-0']), /authenticationRequired/);
});

test('a service for which the keytab has no key restarts no member', async () => {
  const { metadata } = await cluster.pod('zoo-0');
  const setService = (service: string): Promise<string> => {
    const patch = JSON.stringify({ spec: { clientAuthentication: { kerberos: { service } } } });
    return kubectl(['-n', namespace, 'patch', 'cc', cluster.name, '--type=merge', '-p', patch]);
  };
  await setService('other');
  await cluster.waitForCondition('Accepted', { reason: 'ClientSecretUnusable', message: /no key for other\/HOST/ });
  await setService('zookeeper');
  await cluster.waitForCondition('Accepted', { status: 'True' });
  await cluster.waitUntilReady();
  assert.equal((await cluster.pod('zoo-0')).metadata.uid, metadata.uid);
});

test('a new keytab applies without a restart', async (t) => {
  const incarnation = async (): Promise<unknown> => {
    const { metadata, status } = await cluster.pod('zoo-0');
    return [metadata.uid, status.containerStatuses?.[0]?.containerID];
  };
  const original = await incarnation();
  await replaceSecret('second.keytab');
  const ticket = newTicket();
  await waitFor(
    'a ticket for the new key is accepted',
    async () => (await throughTunnel(t, (port) => kerberosUser('kazoo', port, ticket))) === 'hbase-svc@EXAMPLE.TEST',
    { timeoutMs: 180_000, intervalMs: 3000 },
  );
  assert.deepEqual(await incarnation(), original);
});
