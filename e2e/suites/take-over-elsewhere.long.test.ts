import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { createBackup, createBackupVolume, waitForBackup } from './support/backups.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import { installApacheEnsemble, SOURCE_PODS, sourceHosts } from './support/take-over/apache-ensemble.ts';
import { GOAL_TIMEOUT_MS, reachGoal, underWorkload } from './support/take-over/workload.ts';

// The steps of docs/guide/move-in.md for VMs. Pods of another namespace stand in for them: the operator only knows their addresses.

const SOURCE = 'e2e-elsewhere-source';
const cluster = new ClusterUnderTest('e2e-elsewhere');
const { namespace } = cluster;
const servers = sourceHosts(SOURCE).map((host) => `${host}:2181`);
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
  await Promise.all([namespace, SOURCE].map((name) => recreateNamespace(name)));
  [client] = await Promise.all([ClientPod.start(namespace), installApacheEnsemble(SOURCE)]);
});
after(() => kubectl(['delete', 'namespace', namespace, SOURCE, '--timeout=180s'], { timeoutMs: 190_000 }));

test('an attached observer takes backups of an ensemble that does not list it', async () => {
  await apply(
    cluster.manifest({ replicas: 1, serverIdOffset: 10, bootstrap: { takeOver: { servers, goal: 'Attach' } } }),
  );
  await cluster.waitUntilReady(GOAL_TIMEOUT_MS);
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
  await setPassword('correct');
  await apply(
    cluster.manifest({ serverIdOffset: 10, bootstrap: { takeOver: { servers, credentialsSecret: 'reconfig' } } }),
  );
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
  await underWorkload(client, cluster.address, async () => {
    await reachGoal(cluster, 'Complete', 'OldServersRunning');
    await kubectl(['-n', SOURCE, 'scale', 'statefulset/zookeeper', '--replicas=0']);
    await cluster.waitUntilReady(GOAL_TIMEOUT_MS);
  });
  assert.deepEqual((await cluster.status()).membership?.voters, [11, 12, 13]);
});
