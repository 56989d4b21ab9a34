import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { startCurator, tlsProperties } from './support/curator.ts';
import { apply, get, kubectl, kubectlCommand, list } from './support/kubectl.ts';
import { connectionDetails, nodeAddress } from './support/network.ts';
import { Writer } from './support/writer.ts';

// The listeners of a running ensemble change. This machine is the client outside: it reaches nodes, but neither pods nor their names.

const cluster = new ClusterUnderTest('e2e-external-access');
const { namespace } = cluster;
const directory = await mkdtemp(join(tmpdir(), 'zabkeeper-external-'));
const inside = { name: 'client', port: 2181 };
const outside = {
  name: 'outside',
  port: 2281,
  tls: 'Required',
  type: 'NodePort',
  perMember: true,
  advertisedHost: await nodeAddress(),
};
let client: ClientPod;

async function update(spec: object): Promise<void> {
  await apply(cluster.manifest(spec));
  await cluster.waitUntilReady(400_000);
}

/** The ways in which kazoo can connect to port 2181. */
async function admitted(): Promise<unknown> {
  const { 'ca.crt': ca, 'client.connect': hosts } = await connectionDetails(cluster);
  return JSON.parse(await client.run('log_in', JSON.stringify({ plaintext: { hosts }, tls: { hosts, ca } })));
}

before(async () => {
  await cluster.createReady();
  client = await ClientPod.start(namespace);
});
after(async () => {
  await rm(directory, { recursive: true });
  await cluster.remove();
});

test('TLS and a second listener are added while a plaintext client keeps its session', async () => {
  const writer = await Writer.start(client, cluster.address, '/writes');
  await update({ listeners: [{ ...inside, tls: 'Optional' }, outside] });
  await writer.stopAndVerify();
  assert.deepEqual(await admitted(), ['plaintext', 'tls']);
});

test('Curator outside keeps its addresses and its session through restarts and reconfigurations', async (t) => {
  const { 'ca.crt': ca = '', 'outside.external-connect': addresses = '' } = await connectionDetails(cluster);
  assert.equal(addresses.split(',').length, 3);
  await writeFile(join(directory, 'ca.pem'), ca);
  const write = startCurator(t, addresses, tlsProperties(join(directory, 'ca.pem')));
  const { session } = await write('/before');
  await update({ replicas: 1, listeners: [{ ...inside, tls: 'Required' }, outside] });
  assert.deepEqual(await write('/after'), { session, addresses });
  assert.equal((await connectionDetails(cluster))['outside.external-connect'], addresses.split(',')[0]);
});

test('plaintext is rejected now, and kubectl zab connect still works', async () => {
  assert.deepEqual(await admitted(), ['tls']);
  const plugin = [
    join(import.meta.dirname, '../../src/cli/kubectl-zab/main.ts'),
    ...kubectlCommand(['-n', namespace]).args,
  ];
  assert.match(execFileSync(process.execPath, [...plugin, 'connect'], { input: 'ls /\n', encoding: 'utf8' }), /after/);
});

test('a load balancer gets its settings, and its address is published once it has one', async () => {
  const settings = {
    type: 'LoadBalancer',
    loadBalancerClass: 'example.com/test',
    loadBalancerSourceRanges: ['10.0.0.0/8'],
  };
  const listeners = [{ ...inside, ...settings, annotations: { internal: 'true' } }];
  await apply(cluster.manifest({ replicas: 1, listeners, serviceLabels: { team: 'shop' } }));
  await cluster.waitForCondition('Ready', { reason: 'WaitingForAddress' });
  const name = 'zoo-external-client';
  assert.partialDeepStrictEqual(await get(namespace, 'service', name), {
    metadata: { annotations: { internal: 'true' } },
    spec: settings,
  });
  // As on AWS, this load balancer has a name instead of an IP address.
  const status = { loadBalancer: { ingress: [{ hostname: 'lb.example.com' }] } };
  await kubectl(['-n', namespace, 'patch', 'service', name, '--subresource=status', '-p', JSON.stringify({ status })]);
  await cluster.waitUntilReady();
  assert.equal((await connectionDetails(cluster))['client.external-connect'], 'lb.example.com:2181');
  const services = await list(namespace, 'services', 'team=shop');
  assert.deepEqual(
    services.map(({ metadata }) => metadata.name),
    ['zoo-client', name, 'zoo-peers'],
  );
});
