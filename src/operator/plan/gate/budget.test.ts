import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isPodReady } from '../../resources/kubernetes.ts';
import { DisruptionController } from '../../testing/world/budget.ts';
import { readyCluster, type FakeCluster } from '../testing/fake-cluster.ts';

/** The deletions and the message of the plan that restarts the first member, if the budget has had this status for so long. */
function firstRestart(disruptionsAllowed: number, budgetAgeMs: number, prepare?: (cluster: FakeCluster) => void) {
  const cluster = readyCluster();
  const { kubernetes } = cluster;
  prepare?.(cluster);
  cluster.edit({ image: 'good:2' });
  while (cluster.status.operation !== 'Update') cluster.run(1);
  const conditions = [{ lastTransitionTime: new Date(kubernetes.nowMs - budgetAgeMs).toISOString() }];
  const key = 'PodDisruptionBudget/test';
  const budget = { ...(kubernetes.objects.get(key) ?? assert.fail(key)), status: { disruptionsAllowed, conditions } };
  kubernetes.objects.set(key, budget);
  const { steps, status } = cluster.plan();
  const deletions = steps.flatMap((step) =>
    step.do === 'delete' ? `${step.isEviction === true ? 'evict' : 'delete'} ${step.name}` : [],
  );
  return [deletions, status?.message ?? ''] as const;
}

test('a ready voter restarts through its budget', () => {
  assert.deepEqual(firstRestart(1, 0)[0], ['evict test-2']);
});

test('a voter stays while the budget may just have granted an eviction', () => {
  const [deletions, message] = firstRestart(0, 1_000);
  assert.deepEqual(deletions, []);
  assert.match(message, /Restarting test-2\. Waiting for PodDisruptionBudget test to allow that/);
});

test('a voter stays while the budget may not have seen that a member is ready', () => {
  const [deletions, message] = firstRestart(0, 60_000, (cluster) => {
    cluster.killPod('test-1');
    cluster.run(4);
  });
  assert.deepEqual(deletions, []);
  assert.match(message, /Waiting for PodDisruptionBudget/);
});

test('a budget that allows nothing for another reason does not stop an update, nor does a wrong clock', () => {
  for (const ageMs of [10_000, -3_600_000]) assert.deepEqual(firstRestart(0, ageMs)[0], ['delete test-2']);
});

/** The most voters that are down if a drain takes what the budget grants, before Kubernetes has reacted to a reconcile. */
function downMax(cluster: FakeCluster): number {
  const budget = new DisruptionController(cluster.kubernetes);
  const counts = Array.from({ length: 60 }, () => {
    cluster.tick();
    cluster.reconcile();
    const healthy = new Set(budget.healthyPods.map(({ metadata }) => metadata.name));
    const down = cluster.voters.filter((id) => !healthy.has(`test-${id - 1}`));
    return down.length + budget.disruptionsAllowed;
  });
  assert.equal(cluster.status.phase, 'Ready');
  assert.equal(counts.at(-1), 1);
  return Math.max(...counts);
}

test('a ready stand-in that the StatefulSet no longer counts does not widen the budget', () => {
  const cluster = readyCluster({ replacement: { afterSeconds: 10 } });
  cluster.disconnectNode(1);
  while (cluster.status.replacements === undefined) cluster.run(1);
  cluster.edit({ image: 'good:2' });
  while (!cluster.pods.has('test-3')) cluster.run(1);
  cluster.unfreezeNode(1);
  assert.equal(downMax(cluster), 1);
});

test('nor does a voter that is scaled away', () => {
  const cluster = readyCluster({ replicas: 5 });
  cluster.edit({ replicas: 3 });
  assert.equal(downMax(cluster), 1);
});

test('the budget allows for a member that is set aside only once the StatefulSet has grown to count it', () => {
  const cluster = readyCluster({ replicas: 5, replacement: { afterSeconds: 10 } });
  const budget = new DisruptionController(cluster.kubernetes);
  cluster.loseNode(3);
  cluster.run(30);
  cluster.edit({ replicas: 3 });
  cluster.run(20);
  assert.deepEqual([cluster.voters, cluster.statefulSet?.spec.replicas], [[1, 2, 3], 3]);
  cluster.disconnectNode(2);
  const perform = cluster.perform.bind(cluster);
  cluster.perform = (step) => {
    perform(step);
    if (!cluster.pods.has('test-4')) assert.equal(budget.disruptionsAllowed, 0, 'a drain takes the quorum');
  };
  cluster.run(40);
  assert.deepEqual([cluster.voters, budget.disruptionsAllowed], [[1, 2, 5], 1]);
});

test('a surplus pod that is wanted again counts only once the StatefulSet has grown', () => {
  const cluster = readyCluster({ replicas: 5 });
  const budget = new DisruptionController(cluster.kubernetes);
  cluster.edit({ replicas: 3 });
  while (cluster.statefulSet?.spec.replicas !== 3) {
    cluster.tick();
    cluster.reconcile();
  }
  cluster.edit({ replicas: 5 });
  const perform = cluster.perform.bind(cluster);
  cluster.perform = (step) => {
    perform(step);
    assert.ok(budget.disruptionsAllowed <= 1, 'a drain takes two voters');
  };
  for (let count = 0; count < 3; count++) cluster.reconcile();
  cluster.run(30);
  assert.deepEqual([cluster.voters, budget.disruptionsAllowed], [[1, 2, 3, 4, 5], 1]);
});

test('a voter stays while a ready stand-in that the StatefulSet no longer counts widens the budget', () => {
  const cluster = readyCluster({ replacement: { afterSeconds: 10 } });
  const { kubernetes } = cluster;
  cluster.disconnectNode(1);
  while (cluster.status.replacements === undefined) cluster.run(1);
  cluster.edit({ image: 'good:2' });
  while (!cluster.pods.has('test-3')) cluster.run(1);
  cluster.unfreezeNode(1);
  const messages = Array.from({ length: 40 }, () => {
    cluster.tick();
    const key = 'PodDisruptionBudget/test';
    const budget = { ...(kubernetes.objects.get(key) ?? assert.fail(key)), status: { disruptionsAllowed: 1 } };
    kubernetes.objects.set(key, budget);
    const ready = [...cluster.pods.values()].filter(isPodReady).length;
    const evicts = cluster.plan().steps.some((step) => step.do === 'delete' && step.isEviction === true);
    cluster.reconcile();
    assert.ok(!evicts || ready === cluster.statefulSet?.spec.replicas, `an eviction beside ${ready} ready pods`);
    return cluster.status.message;
  });
  assert.match(messages.join('\n'), /Restarting test-\d\. Waiting for test-3 to end/);
  assert.equal(cluster.status.phase, 'Ready');
});

test('no voter is deleted past a closed budget that the same plan opens by shrinking the StatefulSet', () => {
  const cluster = readyCluster({ replicas: 5 });
  const budget = new DisruptionController(cluster.kubernetes);
  for (const ordinal of [3, 4]) cluster.loseNode(ordinal);
  cluster.edit({ image: 'good:2' });
  budget.run();
  cluster.run(120);
  cluster.edit({ replicas: 3 });
  const perform = cluster.perform.bind(cluster);
  cluster.perform = (step) => {
    const isPlain = step.do === 'delete' && step.kind === 'Pod' && step.isEviction !== true;
    assert.ok(!isPlain || budget.disruptionsAllowed === 0, 'a drain can take a second voter');
    perform(step);
  };
  for (let second = 0; second < 60 && cluster.restarted.length === 0; second++) {
    cluster.run(1);
    budget.run();
  }
  assert.deepEqual(cluster.restarted, ['test-2']);
});

test('a scale-down goes on while a webhook rejects every change of the budget', () => {
  const cluster = readyCluster({ replicas: 5 });
  const key = 'PodDisruptionBudget/test';
  const budget = cluster.kubernetes.objects.get(key) ?? assert.fail(key);
  cluster.edit({ replicas: 3 });
  const branches = Array.from({ length: 40 }, () => {
    const step = cluster.plan().steps.find((one) => one.do === 'apply' && one.kind === 'PodDisruptionBudget');
    cluster.run(1);
    cluster.kubernetes.objects.set(key, budget);
    return step?.branch;
  });
  assert.deepEqual(new Set(branches), new Set(['repeatedApplies', 'surplusPods']));
  assert.deepEqual(cluster.voters, [1, 2, 3]);
});
