import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readyCluster } from '../../plan/testing/fake-cluster.ts';
import { FakeClusterApi } from '../testing/fake-cluster-api.ts';

/** A member is about to be restarted. But a new operator first applies all objects, and each apply takes 10 s. */
async function afterSlowApplies() {
  const cluster = readyCluster();
  cluster.edit({ image: 'good:2' });
  cluster.run(1);
  const api = new FakeClusterApi(cluster, { writeMs: 10_000 });
  assert.deepEqual(await api.reconcileOrThrow(), { requeue: true });
  return { cluster, api };
}

test('no member is restarted if another one has failed during slow writes', async () => {
  const { cluster, api } = await afterSlowApplies();
  cluster.disconnectNode(1);
  await api.reconcileOrThrow();
  assert.deepEqual(cluster.restarted, []);
});

test('an update is completed although writes are slow', async () => {
  const { cluster, api } = await afterSlowApplies();
  for (let second = 0; second < 60; second++) {
    await api.reconcileOrThrow();
    cluster.tick();
    api.updateCaches();
  }
  assert.deepEqual([cluster.status.phase, cluster.restarted.toSorted()], ['Ready', ['test-0', 'test-1', 'test-2']]);
});
