import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { createBackupVolume } from './support/backups.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { runCommands } from './support/guide.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import { enforceNetworkPolicies } from './support/network.ts';
import { installApacheEnsemble, SOURCE_PODS, sourceHosts } from './support/take-over/apache-ensemble.ts';
import { enableReconfiguration, setSourcePassword } from './support/take-over/elsewhere.ts';
import { followGuide } from './support/take-over/guide.ts';
import { GOAL_TIMEOUT_MS, reachGoal, underWorkload } from './support/take-over/workload.ts';

// A source in another namespace, which reaches the members by their names inside the cluster.

const SOURCE = 'e2e-other-namespace';
const cluster = new ClusterUnderTest('e2e-take-over-namespace');
const { namespace } = cluster;
let client: ClientPod;

before(async () => {
  await enforceNetworkPolicies('on');
  await Promise.all([namespace, SOURCE].map((name) => recreateNamespace(name)));
  [client] = await Promise.all([ClientPod.start(namespace), installApacheEnsemble(SOURCE)]);
});
after(async () => {
  await kubectl(['delete', 'namespace', namespace, SOURCE, '--timeout=180s'], { timeoutMs: 190_000 });
  await enforceNetworkPolicies('off');
});

test('an attached observer archives the source to a volume', async () => {
  const attached = new ClusterUnderTest(namespace, 'attached');
  const servers = sourceHosts(SOURCE).map((host) => `${host}:2181`);
  await createBackupVolume(namespace, 'archive', '64Mi');
  await apply(
    attached.manifest({
      replicas: 1,
      serverIdOffset: 40,
      bootstrap: { takeOver: { servers, goal: 'Attach' } },
      archive: { destination: { volume: { claimName: 'archive' } } },
    }),
  );
  await attached.waitUntilReady(GOAL_TIMEOUT_MS);
  assert.equal((await attached.condition('ArchiveHealthy'))?.reason, 'ArchiveCurrent');
  await client.run('populate', servers.join(), '/archived', '2', '10');
  const isArchived = async (): Promise<boolean> =>
    /0000\s+0001/.test(await runCommands(namespace, 'kubectl zab ls /archived --at latest'));
  await waitFor('the archive has the writes to the source', isArchived, { timeoutMs: 60_000, intervalMs: 1000 });
  await kubectl(['-n', namespace, 'delete', 'cc', attached.name], { timeoutMs: 180_000 });
});

test('the ensemble moves to this namespace', async () => {
  await setSourcePassword(cluster, 'correct');
  const servers = sourceHosts(SOURCE).map((host) => `${host}:2181`);
  await apply(
    cluster.manifest({
      serverIdOffset: 10,
      bootstrap: { takeOver: { servers, credentialsSecret: 'reconfig' } },
      networkPolicy: { members: [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': SOURCE } } }] },
    }),
  );
  await enableReconfiguration(cluster, SOURCE_PODS, (pod, input) =>
    kubectl(['-n', SOURCE, 'exec', '-i', pod, '--', 'sh', '-c', 'cat >/bitnami/zookeeper/extra.cfg; kill 1'], {
      input,
    }),
  );
  await cluster.waitForCondition('Ready', { reason: 'OnTrial' }, GOAL_TIMEOUT_MS);
  await underWorkload(client, cluster.address, async () => {
    await reachGoal(cluster, 'Complete', 'OldServersRunning');
    await kubectl(['-n', SOURCE, 'scale', 'statefulset/zookeeper', '--replicas=0']);
    await cluster.waitUntilReady(GOAL_TIMEOUT_MS);
  });
});

test('a copy of the stopped source has the writes that are only in its log', async () => {
  await followGuide(SOURCE, 'Move a copy');
  const copy = new ClusterUnderTest(SOURCE);
  await copy.waitUntilReady();
  const children = await client.run('list_children', copy.address, '/');
  assert.match(children, /workload/);
  assert.equal(children, await client.run('list_children', cluster.address, '/'));
});
