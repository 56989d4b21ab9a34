import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { CoordinationClusterSpec } from '../../api/coordination-cluster.ts';
import { FakeCluster, readyCluster } from './testing/fake-cluster.ts';

// FakeCluster checks at each write of the operator that no acknowledged write is lost, that the operator restarts one member at a time,
// and that the ensemble is bootstrapped once; see testing/safety-rules.ts.

/** Volumes are deleted under their pods, the manifest is edited, and the operator crashes while it cannot reach one member. */
const editWithDeletedVolumes = fc.record({
  change: fc.constantFrom<Partial<CoordinationClusterSpec>>(
    {},
    { image: 'good:2' },
    { image: 'good:3' },
    { image: 'crashing:1' },
    { replicas: 1 },
    { replicas: 3 },
    { replicas: 5 },
    { observers: { replicas: 1 } },
    { hibernated: true },
    { hibernated: false },
    { paused: true },
    { paused: false },
  ),
  deletedVolumes: fc.array(fc.nat({ max: 4 }), { maxLength: 2 }),
  unreachable: fc.option(fc.nat({ max: 4 })),
  writesMax: fc.nat({ max: 14 }),
  seconds: fc.nat({ max: 8 }),
});

test('no edit makes the operator end a pod whose deleted volume has the only copy of a write', async () => {
  await fc.assert(
    fc.property(
      fc.array(editWithDeletedVolumes, { minLength: 2, maxLength: 12 }),
      fc.constantFrom(1, 3, 5),
      (edits, replicas) => {
        const cluster = readyCluster({ replicas });
        for (const { change, deletedVolumes, unreachable, writesMax, seconds } of edits) {
          cluster.write();
          // Without a pod, Kubernetes deletes a volume at once, and the operator cannot prevent it.
          const isRunning = !cluster.resource.spec.hibernated && cluster.statefulSet?.spec.replicas !== 0;
          for (const n of isRunning ? deletedVolumes : []) {
            if (cluster.pods.has(`test-${n}`)) cluster.deleteClaim(`data-test-${n}`);
          }
          cluster.unreachable.clear();
          if (unreachable !== null) cluster.unreachable.add(`test-${unreachable}`);
          cluster.edit(change);
          cluster.reconcile(writesMax);
          cluster.run(seconds);
          const { acknowledged } = cluster.ensemble;
          const lastWrite = Math.max(...cluster.lastWrites.map((write = -1) => write));
          assert.ok(lastWrite >= acknowledged, `the last write on any disk is ${lastWrite} of ${acknowledged}`);
        }
      },
    ),
    { numRuns: 40 },
  );
});

test('a cluster becomes ready although the operator never completes a reconcile of more than 10 writes', () => {
  const cluster = new FakeCluster();
  for (let attempt = 0; attempt < 200 && cluster.resource.status?.phase !== 'Ready'; attempt++) {
    // Applying an unchanged object is no write for the API server, so each attempt gets further than the one before.
    cluster.reconcile(attempt % 11);
    cluster.tick();
  }
  assert.equal(cluster.status.phase, 'Ready');
});

test('a cluster that is created again continues with its volumes, or starts empty if they were deleted', async () => {
  await fc.assert(
    fc.property(fc.constantFrom('Retain', 'Delete'), fc.nat({ max: 5 }), (whenDeleted, writes) => {
      const cluster = new FakeCluster({ storage: { whenDeleted } });
      cluster.run(20);
      for (let write = 0; write < writes; write++) assert.ok(cluster.write());
      cluster.delete();
      cluster.run(20);
      assert.ok(cluster.isGone);
      assert.equal(cluster.claims.size, whenDeleted === 'Retain' ? 3 : 0);
      cluster.create({});
      cluster.run(20);
      assert.equal(cluster.status.phase, 'Ready');
      assert.equal(cluster.status.bootstrap?.origin, whenDeleted === 'Retain' ? 'ExistingVolumes' : 'Fresh');
    }),
    { numRuns: 20 },
  );
});
