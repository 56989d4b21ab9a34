import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RESTART_ANNOTATION } from '../../resources/names.ts';
import { readyCluster, type FakeCluster } from '../testing/fake-cluster.ts';

const HOUR_MS = 3_600_000;

/** A cluster whose window opens in two hours, and whose operator has just been upgraded. */
function upgraded(): FakeCluster {
  const cluster = readyCluster();
  const start = new Date(cluster.kubernetes.nowMs + 2 * HOUR_MS).toISOString().slice(11, 16);
  cluster.edit({ maintenanceWindow: { start, durationMinutes: 15, timeZone: 'Etc/UTC' } });
  cluster.run(1);
  cluster.operatorImage = 'zabkeeper:new';
  return cluster;
}

test('the update of a new operator waits for the window, and is finished after the window has closed', () => {
  const cluster = upgraded();
  cluster.run(5);
  const notBefore = cluster.status.pendingUpdate?.notBefore ?? assert.fail();
  assert.deepEqual([cluster.restarted, cluster.status.phase, cluster.status.updatedReplicas], [[], 'Ready', 0]);
  assert.equal(cluster.condition('Updated').reason, 'UpdateScheduled');
  assert.ok(cluster.condition('Updated').message.includes(notBefore));
  cluster.kubernetes.nowMs = Date.parse(notBefore) + 15 * 60_000 - 1000;
  cluster.run(30);
  assert.equal(cluster.restarted.length, 3);
  assert.deepEqual([cluster.status.pendingUpdate, cluster.condition('Updated').reason], [undefined, 'UpToDate']);
});

test('it still waits after a crash at any write, and after a second upgrade', () => {
  for (let writes = 0; writes < 12; writes++) {
    const cluster = upgraded();
    cluster.reconcile(writes);
    cluster.run(3);
    cluster.operatorImage = 'zabkeeper:newer';
    cluster.run(5);
    assert.deepEqual(cluster.restarted, []);
  }
});

test('scaling and repairs do not wait, and do not begin the update', () => {
  const cluster = upgraded();
  cluster.run(2);
  cluster.edit({ replicas: 5 });
  cluster.run(30);
  cluster.wipeDisk('test-1');
  cluster.killPod('test-1');
  cluster.run(30);
  assert.deepEqual([cluster.restarted, cluster.status.readiness, cluster.status.phase], [[], '5/5', 'Ready']);
  assert.equal(cluster.condition('Updated').reason, 'UpdateScheduled');
});

const REQUESTS: Record<string, (cluster: FakeCluster) => void> = {
  'a change of the pods': (cluster) => cluster.edit({ tickTimeMs: 1000 }),
  'the annotation': (cluster) => cluster.annotate(RESTART_ANNOTATION, '1'),
  'kubectl rollout restart': (cluster) => cluster.rolloutRestart(),
  'the removal of the window': (cluster) => cluster.edit({ maintenanceWindow: undefined }),
};

for (const [name, request] of Object.entries(REQUESTS)) {
  test(`${name} begins the update at once`, () => {
    for (const secondsBefore of [0, 2]) {
      const cluster = upgraded();
      cluster.run(secondsBefore);
      request(cluster);
      cluster.run(30);
      assert.equal(cluster.restarted.length, 3);
    }
  });
}

test('the update waits while others have all turns, but one that the manifest asks for does not', () => {
  const cluster = readyCluster();
  cluster.overrideObserved((observed) => ({ ...observed, areOthersUpdating: true }));
  cluster.edit({ tickTimeMs: 1000 });
  cluster.run(30);
  assert.equal(cluster.restarted.length, 3);
  cluster.operatorImage = 'zabkeeper:new';
  cluster.run(10);
  assert.deepEqual([cluster.restarted.length, cluster.condition('Updated').reason], [3, 'UpdateQueued']);
  cluster.overrideObserved();
  cluster.run(30);
  assert.deepEqual([cluster.restarted.length, cluster.status.phase], [6, 'Ready']);
});
