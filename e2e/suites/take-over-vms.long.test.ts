import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { zabctl } from '../support/zabctl.ts';
import { OutsideNetwork } from './support/alone/outside-network.ts';
import { createBackup, createBackupVolume, waitForBackup } from './support/backups.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { startCurator } from './support/curator.ts';
import { kubectl } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import { connectionDetails, enforceNetworkPolicies, nodeAddress } from './support/network.ts';
import { enableReconfiguration, setSourcePassword } from './support/take-over/elsewhere.ts';
import { followGuide } from './support/take-over/guide.ts';
import { configureMachine, MACHINES, startMachines, stopMachines } from './support/take-over/machines.ts';
import { GOAL_TIMEOUT_MS, reachGoal, underWorkload } from './support/take-over/workload.ts';
import { recordTiming } from './support/timings.ts';

// The commands of docs/guide/move-in.md for servers outside Kubernetes, which reach the members only through load balancers.

const cluster = new ClusterUnderTest('e2e-take-over-vms');
const { namespace } = cluster;
const network = new OutsideNetwork();
const servers = MACHINES.map((host) => `${host}:2181`);
const MEMBERS = ['zoo-10', 'zoo-11', 'zoo-12'];
const DOMAIN = 'zoo.example.com';
const PLACEHOLDERS = {
  '[10.0.0.0/8]': `[${network.ranges.join(', ')}]`,
  'cidr: 10.0.0.0/8': `cidr: ${network.ranges[1]}`,
  '$(openssl rand -hex 24)': 'correct',
};
let client: ClientPod;

/** The ids in the configuration of the source. */
async function listedIds(): Promise<number[]> {
  return (await client.run('list_servers', servers.join())).trim().split(' ').map(Number);
}

before(async () => {
  await enforceNetworkPolicies('on');
  await network.start();
  await network.publish(await startMachines(network.hostsFile));
  await recreateNamespace(namespace);
  client = await ClientPod.start(namespace);
});
after(async () => {
  await stopMachines();
  await kubectl(['delete', 'namespace', namespace, '--timeout=180s'], { timeoutMs: 190_000 });
  await network.stop();
  await enforceNetworkPolicies('off');
});

test('an attached observer gives metrics and backups to an ensemble that does not list it, and admits no stranger', async () => {
  await followGuide(namespace, 'Attach only', PLACEHOLDERS);
  assert.equal((await client.run('open_ports', 'zoo-10.zoo-peers', '2181', '3888', '8080')).trim(), '');
  const scrape = "fetch('http://localhost:7000/metrics').then((response) => response.text()).then(console.log)";
  const metrics = await kubectl(['-n', namespace, 'exec', 'zoo-10', '--', 'node', '-e', scrape]);
  // The alerts for a missing leader and for elections are based on the first two.
  for (const sample of [/^zabkeeper_serving 1/m, /^looking_count \d/m, /^znode_count [1-9]/m])
    assert.match(metrics, sample);
  await createBackupVolume(namespace, 'backups', '64Mi');
  await createBackup(namespace, 'attached', {
    clusterRef: { name: cluster.name },
    destination: { volume: { claimName: 'backups' } },
  });
  await waitForBackup(namespace, 'attached');
  assert.deepEqual(await listedIds(), [1, 2, 3]);
  await followGuide(namespace, 'Detach');
  const claim = ['-n', namespace, 'get', 'pvc', 'data-zoo-10', '--ignore-not-found'];
  await waitFor('the volume is deleted', async () => (await kubectl(claim)) === '', { intervalMs: 500 });
});

test('the status leads through enabling reconfiguration, one server at a time', async () => {
  await followGuide(namespace, 'An ensemble elsewhere', PLACEHOLDERS);
  await enableReconfiguration(cluster, MACHINES, configureMachine);
});

test('the members join as observers once they have their DNS names', async () => {
  const stalled = { reason: 'TakeOverStalled', message: /Check these DNS names/ };
  await cluster.waitForCondition('Ready', stalled, GOAL_TIMEOUT_MS);
  assert.deepEqual(await listedIds(), [1, 2, 3]);
  await network.publishServices(namespace, ...MEMBERS);
  await cluster.waitForCondition('Ready', { reason: 'OnTrial' }, GOAL_TIMEOUT_MS);
  assert.deepEqual(await listedIds(), [1, 2, 3, 11, 12, 13]);
});

test('clients outside reach the observers during the trial', async () => {
  const listeners = [{ name: 'client', port: 2181, type: 'NodePort', advertisedHost: await nodeAddress() }];
  await kubectl([
    '-n',
    namespace,
    'patch',
    'cc',
    cluster.name,
    '--type=merge',
    '-p',
    JSON.stringify({ spec: { listeners } }),
  ]);
  const published = async () => (await connectionDetails(cluster))['client.external-connect'];
  const address = await waitFor('the address is published', published, { timeoutMs: 120_000, intervalMs: 500 });
  const { output } = await zabctl('--server', address, 'get', '/zookeeper/config');
  assert.ok(output.includes(`server.11=zoo-10.${DOMAIN}:2888:3888:observer;0.0.0.0:2181`), output);
});

test('wrong credentials are reported', async () => {
  await setSourcePassword(cluster, 'wrong');
  await cluster.waitForCondition('Ready', { reason: 'CredentialsRejected' });
  await setSourcePassword(cluster, 'correct');
});

test('a deletion that would end the members before they have left is rejected', async () => {
  const deletion = ['-n', namespace, 'delete', 'cc', cluster.name, '--dry-run=server'];
  await assert.rejects(kubectl([...deletion, '--cascade=foreground']), /--cascade=background/);
  await kubectl(deletion);
});

test('the observers leave and join again', async () => {
  await underWorkload(client, servers.join(), async () => {
    await reachGoal(cluster, 'Revert', 'TakeOverReverted');
    assert.deepEqual(await listedIds(), [1, 2, 3]);
    await reachGoal(cluster, 'Trial', 'OnTrial');
  });
});

test('the old servers leave, and Curator follows to the new members with its session', async (t) => {
  const advertised = MEMBERS.map((pod) => `${pod}.${DOMAIN}:2181`);
  const write = startCurator(t, servers.join(), { 'jdk.net.hosts.file': network.hostsFile });
  const { session } = await write('/before');
  const { durationMs, pauseMs } = await underWorkload(client, advertised.join(), async () => {
    await reachGoal(cluster, 'Complete', 'OldServersRunning');
    await stopMachines();
    await cluster.waitUntilReady(GOAL_TIMEOUT_MS);
  });
  await recordTiming('take-over of three VMs, from the trial to TLS', durationMs);
  await recordTiming('pause of writes: take-over of VMs', pauseMs);
  assert.equal((await write('/after')).session, session);
  assert.deepEqual((await cluster.status()).membership?.voters, [11, 12, 13]);
});

test('without bootstrap.takeOver, the load balancers of the members lose the client port', async () => {
  await kubectl(['-n', namespace, 'patch', 'cc', cluster.name, '--type=merge', '-p', '{"spec":{"bootstrap":null}}']);
  await cluster.waitUntilReady();
  assert.equal(
    await kubectl(['-n', namespace, 'get', 'service', 'zoo-10', '-o', 'jsonpath={..port}']),
    '2888 3888 8080',
  );
});
