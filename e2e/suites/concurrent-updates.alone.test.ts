import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { changeOperator, deployOperator, PREVIOUS_IMAGE } from './support/alone/deployed-operator.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply } from './support/kubectl.ts';

const first = new ClusterUnderTest('e2e-concurrent-updates', 'first');
const clusters = [first, new ClusterUnderTest(first.namespace, 'second')] as const;

after(async () => {
  await first.remove();
  await changeOperator('set', 'env', 'CONCURRENT_UPDATES-');
  await deployOperator();
});

test('with one update at a time, a new operator restarts the members of one ensemble before those of the other', async () => {
  await first.create();
  await apply(clusters[1].manifest());
  await Promise.all(clusters.map((cluster) => cluster.waitUntilReady()));
  const oldPods = await Promise.all(clusters.map((cluster) => cluster.pods()));
  const before = new Set(oldPods.flat().map(({ metadata }) => metadata.uid));

  await changeOperator('set', 'env', `SERVER_IMAGE=${PREVIOUS_IMAGE}`, 'CONCURRENT_UPDATES=1');
  const queued = await waitFor(
    'one ensemble waits for its turn',
    async () => {
      const conditions = await Promise.all(clusters.map((cluster) => cluster.condition('Updated')));
      return clusters.find((_, index) => conditions[index]?.reason === 'UpdateQueued');
    },
    { timeoutMs: 90_000, intervalMs: 300 },
  );
  assert.equal((await queued.condition('Available'))?.status, 'True');
  await queued.waitForCondition('Updated', { reason: 'UpToDate' }, 300_000);

  const createdAt = async (cluster: ClusterUnderTest): Promise<string[]> => {
    const pods = (await cluster.pods()).filter(({ metadata }) => !before.has(metadata.uid));
    return pods.map(({ metadata }) => metadata.creationTimestamp).toSorted();
  };
  const earlier = await createdAt(clusters.find((cluster) => cluster !== queued) ?? first);
  const later = await createdAt(queued);
  assert.deepEqual([earlier.length, later.length], [3, 3]);
  assert.deepEqual([...earlier, ...later].toSorted(), [...earlier, ...later]);
});
