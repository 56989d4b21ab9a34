import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { changeOperator, deployOperator, PREVIOUS_IMAGE } from './support/alone/deployed-operator.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { countEvents } from './support/events.ts';
import { apply, kubectl, list, type KubernetesObject } from './support/kubectl.ts';
import { Writer } from './support/writer.ts';

// Gives each worker a zone. Then it moves the leader and the clients, and gives the operator another default image outside a maintenance window.

const ZONE = 'topology.kubernetes.io/zone';
const WORKERS = '!node-role.kubernetes.io/control-plane';
const SESSIONS = 60;

const cluster = new ClusterUnderTest('e2e-placement');
const { namespace } = cluster;
let client: ClientPod;
let writer: Writer;

const windowIn = (hours: number) => ({ start: new Date(Date.now() + hours * 3_600_000).toISOString().slice(11, 16) });
const edit = (spec: object) =>
  kubectl(['-n', namespace, 'patch', 'cc', cluster.name, '--type=merge', '-p', JSON.stringify({ spec })]);
const podUids = async () => (await cluster.pods()).map(({ metadata }) => metadata.uid);

before(async () => {
  const workers = await kubectl(['get', 'nodes', '-l', WORKERS, '-o', 'jsonpath={.items[*].metadata.name}']);
  for (const name of workers.trim().split(' '))
    await kubectl(['label', 'node', name, `${ZONE}=zone-of-${name}`, '--overwrite']);
  // A new process has not read the nodes before they had zones.
  await changeOperator('rollout', 'restart');
  await cluster.create({ maintenanceWindow: windowIn(12) });
  [client] = await Promise.all([ClientPod.start(namespace), cluster.waitUntilReady()]);
  writer = await Writer.start(client, cluster.address, '/writes');
});

after(async () => {
  await kubectl(['label', 'nodes', '-l', WORKERS, `${ZONE}-`]);
  await deployOperator();
  await cluster.remove();
});

test('the leadership moves into the preferred zone', async () => {
  const leader = await cluster.leader();
  const { metadata, spec } = (await cluster.pods()).find((pod) => pod.metadata.name !== leader) ?? assert.fail();
  await edit({ placement: { leaderZones: ['no-such-zone', `zone-of-${spec.nodeName}`] } });
  await waitFor(`${metadata.name} leads`, async () => (await cluster.status()).leader === metadata.name, {
    timeoutMs: 60_000,
    explain: () => cluster.describe(),
  });
  assert.deepEqual(await countEvents(namespace, 'MovingLeader'), { MovingLeader: 1 });
});

test('after two observers are added, no member has more than 1.3 times the mean of the sessions', async () => {
  const sessions = await client.background('hold_sessions', cluster.address, String(SESSIONS));
  await sessions.waitForLines('the sessions are open', (lines) => lines.includes('open'));
  await edit({ observers: { replicas: 2 } });
  await cluster.waitUntilReady();
  const hosts = (await cluster.pods()).map(({ metadata }) => `${metadata.name}.${cluster.name}-peers`);
  let counts: number[] = [];
  const isEven = async () => {
    counts = (await client.run('count_clients', ...hosts)).trim().split('\n').map(Number);
    const total = counts.reduce((sum, count) => sum + count);
    return counts.length === 5 && total >= SESSIONS && Math.max(...counts) <= (1.3 * total) / counts.length;
  };
  await waitFor('the sessions are spread', isEven, {
    timeoutMs: 300_000,
    intervalMs: 3000,
    explain: () => counts.join(),
  });
  await sessions.finish();
  await edit({ observers: { replicas: 0 } });
  await cluster.waitUntilReady();
});

interface EndpointSlice extends KubernetesObject {
  readonly endpoints?: readonly { readonly hints?: { readonly forZones?: readonly object[] } }[];
}

test('Kubernetes gets the hints that keep clients in their zone', async () => {
  await edit({ placement: { keepClientsInZone: true } });
  await waitFor('each endpoint is meant for a zone', async () => {
    const slices = await list<EndpointSlice>(namespace, 'endpointslices', 'kubernetes.io/service-name=zoo-client');
    return (
      slices.flatMap(({ endpoints }) => endpoints?.flatMap(({ hints }) => hints?.forZones ?? []) ?? []).length === 3
    );
  });
});

test('a new operator restarts no member until the maintenance window opens', async () => {
  const uids = await podUids();
  await changeOperator('set', 'env', `SERVER_IMAGE=${PREVIOUS_IMAGE}`);
  await cluster.waitForCondition('Updated', { reason: 'UpdateScheduled', message: /The window opens at 2\d{3}-/ });
  await edit({ maintenanceWindow: windowIn(11) });
  await cluster.waitForCondition('Updated', { reason: 'UpdateScheduled' });
  await cluster.waitUntilReady();
  assert.deepEqual(await podUids(), uids);
  await edit({ maintenanceWindow: windowIn(-0.1) });
  await cluster.waitForCondition('Updated', { reason: 'UpToDate' }, 300_000);
  assert.deepEqual(
    (await podUids()).filter((uid) => uids.includes(uid)),
    [],
  );
  await writer.stopAndVerify();
});

test('the status warns of voters on one node, although there are others', async () => {
  const crowded = new ClusterUnderTest(namespace, 'crowded');
  const together = {
    topologyKey: 'kubernetes.io/hostname',
    labelSelector: { matchLabels: { 'app.kubernetes.io/instance': crowded.name } },
  };
  const affinity = { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [together] } };
  await apply(crowded.manifest({ scheduling: { affinity } }));
  await crowded.waitForCondition('MembersHealthy', {
    status: 'True',
    message: /The node \S+ has a majority of the voters/,
  });
  assert.doesNotMatch((await cluster.condition('MembersHealthy'))?.message ?? '', /majority/);
});
