import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { OutsideNetwork } from './support/alone/outside-network.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { startCurator, tlsProperties } from './support/curator.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import { connectionDetails, selfSignedAuthority } from './support/network.ts';

// The sample config/gateway/tls-route.yaml behind Traefik, and a listener behind MetalLB.

const cluster = new ClusterUnderTest('e2e-load-balancers', 'example');
const { namespace } = cluster;
const network = new OutsideNetwork();
const directory = await mkdtemp(join(tmpdir(), 'load-balancers-'));
const identity = selfSignedAuthority();

async function update(spec: object): Promise<void> {
  await kubectl(['-n', namespace, 'patch', 'cc', cluster.name, '--type=merge', '-p', JSON.stringify({ spec })]);
  await cluster.waitUntilReady(400_000);
}

async function canConnect(address: string): Promise<boolean> {
  const [host = '', port] = address.split(':');
  const socket = connect({ host, port: Number(port), signal: AbortSignal.timeout(3_000) });
  const [{ status }] = await Promise.allSettled([once(socket, 'connect')]);
  socket.destroy();
  return status === 'fulfilled';
}

before(async () => {
  await recreateNamespace(namespace);
  await network.start();
  await network.publishServices('load-balancers', 'gateway');
  const metadata = { name: 'example-client-ca', namespace };
  await apply({ apiVersion: 'v1', kind: 'Secret', metadata, stringData: { 'ca.crt': identity.certfile } });
  await kubectl(['-n', namespace, 'apply', '-f', join(import.meta.dirname, '../../config/gateway/tls-route.yaml')]);
  await cluster.waitUntilReady();
});
after(async () => {
  await rm(directory, { recursive: true });
  await cluster.remove();
  await network.stop();
});

test('Curator keeps its address and its session behind the gateway, through a rolling update', async (t) => {
  const { 'ca.crt': ca = '', 'gateway.external-connect': addresses = '' } = await connectionDetails(cluster);
  assert.equal(addresses, 'zk.example.com:443');
  await writeFile(join(directory, 'ca.pem'), ca);
  await writeFile(join(directory, 'client.pem'), identity.keyfile + identity.certfile);
  const write = startCurator(t, addresses, {
    ...tlsProperties(join(directory, 'ca.pem')),
    'zookeeper.ssl.keyStore.location': join(directory, 'client.pem'),
    'jdk.net.hosts.file': network.hostsFile,
  });
  const { session } = await write('/before');
  await update({ podLabels: { updated: 'yes' } });
  assert.deepEqual(await write('/after'), { session, addresses });
});

test('the gateway passes the certificate of kazoo to the members', async () => {
  const { 'ca.crt': ca, 'gateway.external-connect': hosts } = await connectionDetails(cluster);
  const attempts = { anonymous: { hosts, ca }, certificate: { hosts, ca, ...identity } };
  const client = await ClientPod.start(namespace);
  assert.deepEqual(JSON.parse(await client.run('log_in', JSON.stringify(attempts))), ['certificate']);
});

test('a load balancer serves at its published address, and only to its source ranges', async (t) => {
  const listener = { name: 'client', port: 2181, type: 'LoadBalancer', loadBalancerSourceRanges: network.ranges };
  await update({ listeners: [listener] });
  const { 'client.external-connect': addresses = '' } = await connectionDetails(cluster);
  const write = startCurator(t, addresses, {});
  const { session } = await write('/balanced');
  await update({ replicas: 1 });
  assert.deepEqual(await write('/scaled'), { session, addresses });
  assert.ok(await canConnect(addresses));
  await update({ listeners: [{ ...listener, loadBalancerSourceRanges: ['198.51.100.0/24'] }] });
  await waitFor('this machine is locked out', async () => !(await canConnect(addresses)), {
    timeoutMs: 60_000,
    intervalMs: 500,
  });
});
