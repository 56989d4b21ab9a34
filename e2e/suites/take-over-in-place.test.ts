import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { onVolume } from './support/faults.ts';
import { kubectl } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import {
  countApacheServers,
  installApacheEnsemble,
  MIN_SERVER_ID,
  SOURCE_PODS,
} from './support/take-over/apache-ensemble.ts';
import { followGuide } from './support/take-over/guide.ts';
import { GOAL_TIMEOUT_MS, withConnectTimeout, withoutLoss } from './support/take-over/workload.ts';

// The shortest way through a take-over. take-over.long.test.ts adds Kafka, NetworkPolicies, the way back, and limits for pauses.

const cluster = new ClusterUnderTest('e2e-take-over-in-place');
const { namespace } = cluster;
let client: ClientPod;

before(async () => {
  await recreateNamespace(namespace);
  [client] = await Promise.all([ClientPod.start(namespace), installApacheEnsemble(namespace)]);
});
after(() => kubectl(['delete', 'namespace', namespace, '--wait=false']));

test('three servers of Apache ZooKeeper are replaced on their volumes, without losing a write or a session', async () => {
  await withoutLoss(withConnectTimeout(client), 'zookeeper:2181', async () => {
    await followGuide(namespace, 'Trial');
    await cluster.waitForCondition('Ready', { reason: 'OnTrial' }, GOAL_TIMEOUT_MS);
  });
  assert.equal(await countApacheServers(namespace), 0);
});

test('a pod that loses its volume in the trial gets its id and its data again', async () => {
  const leader = await cluster.leader();
  const pod = SOURCE_PODS.find((name) => name !== leader) ?? '';
  await onVolume(namespace, pod, 'touch of-the-first-volume');
  await withoutLoss(client, 'zookeeper:2181', async () => {
    await followGuide(namespace, 'If a pod loses its volume', { 'zookeeper-1': pod });
    const hasSynchronized = () =>
      onVolume(namespace, pod, 'test ! -e of-the-first-volume; test -f data/version-2/currentEpoch').then(
        () => true,
        () => false,
      );
    await waitFor(`${pod} has data on a new volume`, hasSynchronized, { timeoutMs: 180_000, intervalMs: 500 });
    await cluster.waitForCondition('Ready', { reason: 'OnTrial' }, GOAL_TIMEOUT_MS);
  });
  const id = MIN_SERVER_ID + SOURCE_PODS.indexOf(pod);
  await onVolume(namespace, pod, `test "$(cat data/myid)" = ${id}`);
});
