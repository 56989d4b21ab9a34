import assert from 'node:assert/strict';
import { afterEach, beforeEach, mock, test } from 'node:test';
import * as fc from 'fast-check';
import { FakeCluster } from '../../plan/testing/fake-cluster.ts';
import { FakeClusterApi, type WriteOutcome } from '../testing/fake-cluster-api.ts';

// FakeCluster checks at each write that no acknowledged write of a client is lost and no member is restarted at the wrong time.

beforeEach(() => mock.timers.enable({ apis: ['Date'] }));
afterEach(() => mock.timers.reset());

const outcome: fc.Arbitrary<WriteOutcome> = fc.oneof(
  { weight: 6, arbitrary: fc.constant<WriteOutcome>('done') },
  {
    weight: 6,
    arbitrary: fc.constantFrom<WriteOutcome>(
      'conflict',
      'tooManyRequests',
      'serverError',
      'answerLost',
      'crashBefore',
      'crashAfter',
    ),
  },
);

/** One reconcile, with the outcomes of its writes and possibly stale caches. */
interface Reconcile {
  readonly outcomes: readonly WriteOutcome[];
  readonly areCachesUpToDate: boolean;
}

const reconcile: fc.Arbitrary<Reconcile> = fc.record({
  outcomes: fc.array(outcome, { maxLength: 8 }),
  areCachesUpToDate: fc.boolean(),
});

async function play(cluster: FakeCluster, api: FakeClusterApi, scenario: readonly Reconcile[]): Promise<void> {
  for (const step of scenario) {
    mock.timers.setTime(cluster.kubernetes.nowMs);
    if (step.areCachesUpToDate) api.updateCaches();
    await api.reconcile(step.outcomes);
    cluster.tick();
  }
}

/** Reconciles repeatedly while the API server works and the caches are up to date. */
async function recover(cluster: FakeCluster, api: FakeClusterApi, reconciles: number): Promise<void> {
  for (let count = 0; count < reconciles; count++) {
    await play(cluster, api, [{ outcomes: [], areCachesUpToDate: true }]);
  }
}

/** The operator crashes after this many successful writes. */
function crashAfter(writes: number): Reconcile {
  const outcomes = [...Array<WriteOutcome>(writes).fill('done'), 'crashAfter' as const];
  return { outcomes, areCachesUpToDate: true };
}

test('however an update was disturbed, it restarts every member once', async () => {
  await fc.assert(
    fc.property(fc.array(reconcile, { maxLength: 40 }), async (scenario) => {
      const cluster = new FakeCluster();
      const api = new FakeClusterApi(cluster);
      await recover(cluster, api, 12);
      cluster.edit({ image: 'good:2' });
      await play(cluster, api, scenario);
      await recover(cluster, api, 40);
      assert.deepEqual(cluster.outdated, []);
      assert.deepEqual(cluster.restarted.toSorted(), ['test-0', 'test-1', 'test-2']);
    }),
    { numRuns: 40 },
  );
});

test('an Event is recorded once, although adding the finalizer changes the version of the resource', async () => {
  const cluster = new FakeCluster();
  const api = new FakeClusterApi(cluster);
  await play(cluster, api, [crashAfter(1)]);
  assert.equal(cluster.resource.status, undefined);
  await recover(cluster, api, 3);
  assert.equal(api.eventLog.filter((event) => event.startsWith('BootstrapStarted')).length, 1);
});

const deletionEvents = {
  Retain: [
    'VolumesRetained: Retained data-test-0, data-test-1, data-test-2. A new cluster of the same name and size continues with these volumes',
  ],
  Delete: [0, 1, 2].map((n) => `VolumeDeleted: Deleting volume data-test-${n}: spec.storage.whenDeleted is Delete`),
};

for (const [whenDeleted, expected] of Object.entries(deletionEvents)) {
  test(`a deletion with whenDeleted: ${whenDeleted} records the Events of each volume once, wherever the operator crashes`, async () => {
    const cluster = new FakeCluster({ storage: { whenDeleted } });
    const api = new FakeClusterApi(cluster);
    await recover(cluster, api, 12);
    cluster.delete();
    for (let attempt = 0; attempt < 60 && !cluster.isGone; attempt++)
      await play(cluster, api, [crashAfter(attempt % 6)]);
    assert.ok(cluster.isGone);
    assert.deepEqual(api.eventLog.filter((event) => event.startsWith('Volume')).toSorted(), expected);
  });
}

test('an operator that crashes in every reconcile completes all changes, and records each restart once', async () => {
  const cluster = new FakeCluster();
  const api = new FakeClusterApi(cluster);
  const edits = [
    {},
    { image: 'good:2' },
    { replicas: 5 },
    { hibernated: true },
    { hibernated: false, replicas: 3 },
  ] as const;
  for (const edit of edits) {
    cluster.edit(edit);
    for (let attempt = 0; attempt < 150; attempt++) await play(cluster, api, [crashAfter(attempt % 12)]);
    await recover(cluster, api, 2);
    assert.equal(cluster.status.phase, 'hibernated' in edit && edit.hibernated ? 'Hibernated' : 'Ready');
  }
  assert.deepEqual(cluster.restarted.toSorted(), ['test-0', 'test-1', 'test-2']);
  const restarts = api.eventLog.filter((event) => event.startsWith('MemberRestarting'));
  assert.equal(restarts.length, 3, restarts.join('\n'));
});
