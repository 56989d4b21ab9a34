import assert from 'node:assert/strict';
import { test } from 'node:test';
import { REQUEUE, type StepFailure } from './model/result.ts';
import { conditionOf, FakeCluster, readyCluster } from './testing/fake-cluster.ts';

const rejection: StepFailure = {
  reason: 'StepRejected',
  message: 'The API server rejected applying Service test-peers: exceeded quota',
  stopsPlan: true,
};

test('a rejected step is the first thing that the status reports', () => {
  const cluster = readyCluster();
  cluster.edit({ image: 'good:2' });
  const { status, events } = cluster.plan().afterFailures([rejection]);
  assert.equal(status?.phase, 'Blocked');
  assert.ok(status.message?.startsWith(rejection.message));
  assert.equal(conditionOf(status, 'Accepted').reason, 'StepRejected');
  assert.ok(events.some(({ type, reason }) => type === 'Warning' && reason === 'StepRejected'));
});

test('the end of the bootstrap is not recorded if a step before it was rejected', () => {
  const cluster = new FakeCluster();
  while (cluster.plan().status?.bootstrap?.phase !== 'Completed') cluster.run(1);
  const { afterFailures } = cluster.plan();
  assert.equal(afterFailures([rejection]).status?.bootstrap?.phase, 'Started');
  const expansion = { ...rejection, reason: 'VolumeExpansionRejected', stopsPlan: false } as const;
  assert.equal(afterFailures([expansion]).status?.bootstrap?.phase, 'Completed');
});

test('a deleted cluster says why it stays if its last steps are rejected', () => {
  const cluster = readyCluster();
  cluster.delete();
  const { status, afterFailures } = cluster.plan();
  assert.deepEqual([status, afterFailures([{ ...rejection, stopsPlan: false }]).status], [undefined, undefined]);
  assert.ok(afterFailures([rejection]).status?.message?.startsWith(rejection.message));
});

test('the next reconcile comes soon while members start, and late while nothing happens', () => {
  const cluster = readyCluster();
  assert.equal(cluster.plan().requeueAfterMs, REQUEUE.idleMs);
  cluster.edit({ image: 'good:2' });
  assert.equal(cluster.plan().requeueAfterMs, REQUEUE.workingMs);
  cluster.edit({ image: 'missing:1' });
  cluster.run(20);
  assert.equal(cluster.plan().requeueAfterMs, REQUEUE.waitingMs, 'a person must correct the image');
});
