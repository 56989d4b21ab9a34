import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import {
  APACHE_IMAGE,
  installApacheEnsemble,
  SOURCE_PODS,
  sourceStatefulSet,
} from './support/take-over/apache-ensemble.ts';
import { startKafka, verifyKafka } from './support/take-over/kafka.ts';
import { reachGoal, underWorkload } from './support/take-over/workload.ts';
import { recordTiming } from './support/timings.ts';

// The steps of docs/guide/move-in.md for Bitnami's chart.

const cluster = new ClusterUnderTest('e2e-take-over');
const { namespace } = cluster;
const SERVICE = 'zookeeper:2181';
const run = (...args: string[]): Promise<string> => kubectl(['-n', namespace, ...args]);
const sourceSpec = (): Promise<string> => run('get', 'statefulset', 'zookeeper', '-o', 'jsonpath={.spec}');
let client: ClientPod;
let originalSpec: string;

async function countApacheServers(): Promise<number> {
  const images = await run(
    'get',
    'pods',
    ...SOURCE_PODS,
    '--ignore-not-found',
    '-o',
    'jsonpath={..containers[0].image}',
  );
  return images.split(' ').filter((image) => image === APACHE_IMAGE).length;
}

before(async () => {
  await recreateNamespace(namespace);
  await installApacheEnsemble(namespace);
  [client, originalSpec] = await Promise.all([
    ClientPod.start(namespace),
    sourceSpec(),
    startKafka(namespace, SERVICE),
  ]);
});
after(() => kubectl(['delete', 'namespace', namespace, '--timeout=180s'], { timeoutMs: 190_000 }));

test('nothing changes without the consent of the source', async () => {
  await apply(cluster.manifest({ serverIdOffset: 10, bootstrap: { takeOver: { statefulSet: 'zookeeper' } } }));
  await cluster.waitForCondition('Ready', { reason: 'ConsentMissing' });
  assert.equal(await sourceSpec(), originalSpec);
});

test('the trial replaces all servers on their volumes', async () => {
  const { durationMs, pauseMs } = await underWorkload(client, SERVICE, async () => {
    await run('label', 'namespace', namespace, 'zabkeeper.dev/take-over=zookeeper');
    await run('annotate', 'statefulset', 'zookeeper', 'zabkeeper.dev/take-over-by=zoo');
    await reachGoal(cluster, 'Trial', 'OnTrial');
  });
  await recordTiming('take-over of three Apache servers in place', durationMs);
  await recordTiming('pause of writes: take-over', pauseMs);
  assert.equal(await countApacheServers(), 0);
  await verifyKafka(namespace, 'on-trial');
});

test('neither the old manifest nor another source can be applied meanwhile', async () => {
  await assert.rejects(apply(sourceStatefulSet(namespace)), /is invalid/);
  await assert.rejects(apply(cluster.manifest({ serverIdOffset: 10 })), /cannot be changed during a take-over/);
});

test('the way back restores the servers and their StatefulSet', async () => {
  const { durationMs, pauseMs } = await underWorkload(client, SERVICE, () =>
    reachGoal(cluster, 'Revert', 'TakeOverReverted'),
  );
  await recordTiming('way back to Apache ZooKeeper', durationMs);
  await recordTiming('pause of writes: way back', pauseMs);
  assert.equal(await countApacheServers(), 3);
  assert.equal(await sourceSpec(), originalSpec);
  await verifyKafka(namespace, 'reverted');
});

test('a complete take-over ends as an ordinary cluster, and clients keep their address', async () => {
  const { durationMs, pauseMs } = await underWorkload(client, SERVICE, () =>
    reachGoal(cluster, 'Complete', 'AllMembersServe'),
  );
  await recordTiming('complete take-over, with new names and TLS', durationMs);
  await recordTiming('pause of writes: complete take-over', pauseMs);
  assert.deepEqual((await cluster.status()).membership?.voters, [11, 12, 13]);
  assert.equal(await run('get', 'pods', ...SOURCE_PODS, '--ignore-not-found'), '');
  await run('get', 'pvc', ...SOURCE_PODS.map((pod) => `data-${pod}`));
  await verifyKafka(namespace, 'completed');
  await assert.rejects(reachGoal(cluster, 'Revert', 'TakeOverReverted'), /goal must stay Complete/);
});
