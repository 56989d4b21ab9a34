import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import { enforceNetworkPolicies } from './support/network.ts';
import { applySample } from './support/samples.ts';
import {
  countApacheServers,
  installApacheEnsemble,
  SOURCE_PODS,
  sourceNetworkPolicy,
  sourceStatefulSet,
} from './support/take-over/apache-ensemble.ts';
import { followGuide } from './support/take-over/guide.ts';
import { KAFKA_LOGIN, startKafka, verifyKafka } from './support/take-over/kafka.ts';
import { GOAL_TIMEOUT_MS, reachGoal, underWorkload, withConnectTimeout } from './support/take-over/workload.ts';
import { recordTiming } from './support/timings.ts';

// The commands of docs/guide/migrate/statefulset.md for Bitnami's chart.

const cluster = new ClusterUnderTest('e2e-take-over');
const { namespace } = cluster;
const SERVICE = 'zookeeper:2181';
const run = (...args: string[]): Promise<string> => kubectl(['-n', namespace, ...args]);
const sourceSpec = (): Promise<string> => run('get', 'statefulset', 'zookeeper', '-o', 'jsonpath={.spec}');
let client: ClientPod;
let originalSpec: string;

before(async () => {
  await recreateNamespace(namespace);
  await enforceNetworkPolicies('on');
  await apply(sourceNetworkPolicy(namespace));
  await installApacheEnsemble(namespace, KAFKA_LOGIN);
  [client, originalSpec] = await Promise.all([
    ClientPod.start(namespace),
    sourceSpec(),
    startKafka(namespace, SERVICE),
  ]);
});
after(async () => {
  await kubectl(['delete', 'namespace', namespace, '--timeout=180s'], { timeoutMs: 190_000 });
  await enforceNetworkPolicies('off');
});

test('zabctl assess finds no obstacle, and asks for the logins', async () => {
  // The servers look each other up before their names exist, and each CoreDNS remembers that answer for 30 s.
  const report = await waitFor(
    'all three servers serve under their names',
    async () => {
      const output = await followGuide(namespace, 'Assess');
      return output.match(/ {2}(leader|follower), /g)?.length === SOURCE_PODS.length ? output : undefined;
    },
    { timeoutMs: 90_000 },
  );
  assert.match(report, /No obstacle[^]*serverIdOffset: 10[^]*usersSecret: /);
});

test('nothing changes without the consent of the source, or without its logins', async () => {
  await applySample('coordinationcluster-take-over.yaml', namespace);
  await cluster.waitForCondition('Ready', { reason: 'ConsentMissing' });
  await run('delete', 'cc', cluster.name);
  await followGuide(namespace, 'Trial');
  await cluster.waitForCondition('Ready', { reason: 'ManifestUnlikeSource', message: /usersSecret/ });
  assert.equal(await sourceSpec(), originalSpec);
});

test('the trial replaces all servers on their volumes', async () => {
  const { durationMs, pauseMs } = await underWorkload(withConnectTimeout(client), SERVICE, async () => {
    await followGuide(namespace, 'Logins');
    await cluster.waitForCondition('Ready', { reason: 'OnTrial' }, GOAL_TIMEOUT_MS);
  });
  await recordTiming('take-over of three Apache servers in place', durationMs);
  await recordTiming('pause of writes: take-over', pauseMs);
  assert.equal(await countApacheServers(namespace), 0);
  await verifyKafka(namespace, 'on-trial');
});

test('neither the old manifest nor another source can be applied meanwhile', async () => {
  await assert.rejects(apply(sourceStatefulSet(namespace)), /is invalid/);
  await assert.rejects(apply(cluster.manifest()), /cannot be changed during a take-over/);
});

test('the way back restores the servers and their StatefulSet', async () => {
  const { durationMs, pauseMs } = await underWorkload(client, SERVICE, () =>
    followGuide(namespace, 'Pause or go back'),
  );
  await recordTiming('way back to Apache ZooKeeper', durationMs);
  await recordTiming('pause of writes: way back', pauseMs);
  assert.equal(await countApacheServers(namespace), 3);
  assert.equal(await sourceSpec(), originalSpec);
  await verifyKafka(namespace, 'reverted');
});

test('a complete take-over ends as an ordinary cluster, and clients keep their address', async () => {
  const { durationMs, pauseMs } = await underWorkload(withConnectTimeout(client), SERVICE, () =>
    followGuide(namespace, 'Complete'),
  );
  await recordTiming('complete take-over, with new names and TLS', durationMs);
  await recordTiming('pause of writes: complete take-over', pauseMs);
  assert.deepEqual((await cluster.status()).membership?.voters, [11, 12, 13]);
  assert.equal(await run('get', 'pods', ...SOURCE_PODS, '--ignore-not-found'), '');
  await run('get', 'pvc', ...SOURCE_PODS.map((pod) => `data-${pod}`));
  await followGuide(namespace, 'Clean up');
  await verifyKafka(namespace, 'completed');
  await assert.rejects(reachGoal(cluster, 'Revert', 'TakeOverReverted'), /goal must stay Complete/);
});
