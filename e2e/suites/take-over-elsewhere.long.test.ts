import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { zabctl } from '../support/zabctl.ts';
import { createBackup, createBackupVolume, waitForBackup } from './support/backups.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import { connectionDetails, enforceNetworkPolicies, nodeAddress } from './support/network.ts';
import { installApacheEnsemble, SOURCE_PODS, sourceHosts } from './support/take-over/apache-ensemble.ts';
import { followGuide } from './support/take-over/guide.ts';
import { GOAL_TIMEOUT_MS, reachGoal, underWorkload } from './support/take-over/workload.ts';

// The commands of docs/guide/move-in.md for VMs. Pods of another namespace stand in for them: the operator only knows their addresses.
// kind has no load balancers, so the advertised names lead to the cluster addresses of those Services.

const SOURCE = 'e2e-elsewhere-source';
const cluster = new ClusterUnderTest('e2e-elsewhere');
const { namespace } = cluster;
const servers = sourceHosts(SOURCE).map((host) => `${host}:2181`);
const DOMAIN = `${namespace}.svc.cluster.local`;
const PLACEHOLDERS = {
  'zk1.example.com:2181, zk2.example.com:2181, zk3.example.com:2181': servers.join(', '),
  'zoo.example.com': DOMAIN,
  '$(openssl rand -hex 24)': 'correct',
};
let client: ClientPod;

async function setPassword(password: string): Promise<void> {
  const metadata = { name: 'reconfig', namespace, annotations: { 'zabkeeper.dev/take-over-by': cluster.name } };
  await apply({ apiVersion: 'v1', kind: 'Secret', metadata, stringData: { username: 'super', password } });
}

/** The ids in the configuration of the source. */
async function listedIds(): Promise<number[]> {
  return (await client.run('list_servers', servers.join())).trim().split(' ').map(Number);
}

before(async () => {
  await enforceNetworkPolicies('on');
  await Promise.all([namespace, SOURCE].map((name) => recreateNamespace(name)));
  [client] = await Promise.all([ClientPod.start(namespace), installApacheEnsemble(SOURCE)]);
});
after(async () => {
  await kubectl(['delete', 'namespace', namespace, SOURCE, '--timeout=180s'], { timeoutMs: 190_000 });
  await enforceNetworkPolicies('off');
});

test('an attached observer takes backups of an ensemble that does not list it, and admits no stranger', async () => {
  await followGuide(namespace, 'Attach only', PLACEHOLDERS);
  assert.equal((await client.run('open_ports', 'zoo-10.zoo-peers', '2181', '3888', '8080')).trim(), '');
  await createBackupVolume(namespace, 'backups', '64Mi');
  await createBackup(namespace, 'attached', {
    clusterRef: { name: cluster.name },
    destination: { volume: { claimName: 'backups' } },
  });
  await waitForBackup(namespace, 'attached');
  assert.deepEqual(await listedIds(), [4, 5, 6]);
  await kubectl(['-n', namespace, 'delete', 'cc', cluster.name], { timeoutMs: 180_000 });
});

test('the status leads through enabling reconfiguration, one server at a time', async () => {
  await followGuide(namespace, 'An ensemble elsewhere', PLACEHOLDERS);
  for (let left = SOURCE_PODS.length; left > 0; left--) {
    const expected = { reason: 'SourceNeedsConfiguration', message: new RegExp(`${left} of 3 left`) };
    const message = await cluster.waitForCondition('Ready', expected, GOAL_TIMEOUT_MS);
    const lines = [...message.matchAll(/"(.+?)"/g)].map(([, line]) => `${line}\n`).join('');
    const pod = SOURCE_PODS.find((name) => message.includes(name)) ?? '';
    await kubectl(['-n', SOURCE, 'exec', '-i', pod, '--', 'sh', '-c', 'cat >/bitnami/zookeeper/extra.cfg; kill 1'], {
      input: lines,
    });
  }
  await cluster.waitForCondition('Ready', { reason: 'OnTrial' }, GOAL_TIMEOUT_MS);
  assert.deepEqual(await listedIds(), [4, 5, 6, 11, 12, 13]);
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
  await setPassword('wrong');
  await cluster.waitForCondition('Ready', { reason: 'CredentialsRejected' });
  await setPassword('correct');
});

test('the observers leave and join again', async () => {
  await underWorkload(client, servers.join(), async () => {
    await reachGoal(cluster, 'Revert', 'TakeOverReverted');
    assert.deepEqual(await listedIds(), [4, 5, 6]);
    await reachGoal(cluster, 'Trial', 'OnTrial');
  });
});

test('the new members get the votes, and the old servers leave', async () => {
  // The addresses that Curator finds in /zookeeper/config.
  const advertised = [10, 11, 12].map((ordinal) => `zoo-${ordinal}.${DOMAIN}:2181`);
  await underWorkload(client, advertised.join(), async () => {
    await reachGoal(cluster, 'Complete', 'OldServersRunning');
    await kubectl(['-n', SOURCE, 'scale', 'statefulset/zookeeper', '--replicas=0']);
    await cluster.waitUntilReady(GOAL_TIMEOUT_MS);
  });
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

test('a copy of the stopped source has the writes that are only in its log', async () => {
  await followGuide(SOURCE, 'Move a copy');
  const copy = new ClusterUnderTest(SOURCE);
  await copy.waitUntilReady();
  const children = await client.run('list_children', copy.address, '/');
  assert.match(children, /workload/);
  assert.equal(children, await client.run('list_children', cluster.address, '/'));
});
