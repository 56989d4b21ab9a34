import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { withFullNode } from './support/alone/nodes.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { get, kubectl } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import { installApacheEnsemble, SOURCE_PODS } from './support/take-over/apache-ensemble.ts';
import { followGuide } from './support/take-over/guide.ts';
import { GOAL_TIMEOUT_MS } from './support/take-over/workload.ts';

// A kubelet rejects the pods of an old server during a take-over.

const cluster = new ClusterUnderTest('e2e-take-over-full-node');
const { namespace } = cluster;

before(async () => {
  await recreateNamespace(namespace);
  await installApacheEnsemble(namespace);
  // A full node admits a pod that requests no memory.
  await kubectl(['-n', namespace, 'set', 'resources', 'statefulset/zookeeper', '--requests=memory=256Mi']);
  await kubectl(['-n', namespace, 'rollout', 'status', 'statefulset/zookeeper'], { timeoutMs: 300_000 });
  await followGuide(namespace, 'Trial');
  await cluster.waitForCondition('Ready', { reason: 'OnTrial' }, GOAL_TIMEOUT_MS);
});
after(() => kubectl(['delete', 'namespace', namespace, '--wait=false']));

test('the status keeps naming the rejection, until the node has room again', async () => {
  const leader = await cluster.leader();
  const pod = SOURCE_PODS.find((name) => name !== leader) ?? '';
  const { nodeName = '' } = (await cluster.pod(pod)).spec;
  await withFullNode(nodeName, 200 * 2 ** 20, async () => {
    await cluster.waitForCondition('Ready', { reason: 'TakeOverStalled', message: /OutOfmemory/ }, 120_000);
    const podUids = new Set<string | undefined>();
    const observations = new Set<string | undefined>();
    await waitFor(
      'the StatefulSet has created 30 pods',
      async () => {
        const { phase, sourcePodRejections = {} } = await cluster.status();
        observations.add(`${phase} ${Object.keys(sourcePodRejections).join()}`);
        return podUids.add((await get(namespace, 'pod', pod))?.metadata.uid).size > 30;
      },
      { timeoutMs: 180_000, explain: () => cluster.describe() },
    );
    assert.deepEqual([...observations], [`Blocked ${pod}`]);
  });
  await cluster.waitForCondition('Ready', { reason: 'OnTrial' }, GOAL_TIMEOUT_MS);
  assert.equal((await cluster.status()).sourcePodRejections, undefined);
});
