import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { coordinationClusterStatus } from '../../../api/cluster-status.ts';
import { ApiError } from '../../kube/client/errors.ts';
import { conditionOf, FakeCluster, readyCluster } from '../../plan/testing/fake-cluster.ts';
import { FakeClusterApi, type ApiFaults } from '../testing/fake-cluster-api.ts';

/** A cluster whose next reconcile restarts a member, because its image was changed. */
function clusterBeforeRestart(): FakeCluster {
  const cluster = readyCluster();
  cluster.edit({ image: 'good:2' });
  cluster.run(1);
  return cluster;
}

/** What a controller that has just started does in its first reconcile. */
async function reconciled(cluster: FakeCluster, faults?: ApiFaults) {
  const api = new FakeClusterApi(cluster, faults);
  const { requeueAfterMs } = await api.reconcileOrThrow();
  const { applied, deleted, statuses, eventReasons: events } = api;
  return { requeueAfterMs, applied, deleted, statuses, events };
}

describe('with stale caches, the controller', () => {
  test('deletes a pod only as the API server has it', async () => {
    const cluster = clusterBeforeRestart();
    const { uid, resourceVersion } = cluster.pods.get('test-2')?.metadata ?? {};
    const { deleted } = await reconciled(cluster);
    assert.deepEqual(deleted, [{ name: 'test-2', uid, resourceVersion }]);
  });

  test('evicts a voter if the budget in the API server allows a drain', async () => {
    const cluster = clusterBeforeRestart();
    const key = 'PodDisruptionBudget/test';
    const allow = (disruptionsAllowed: number): void => {
      const budget = { ...(cluster.objects.get(key) ?? assert.fail(key)), status: { disruptionsAllowed } };
      cluster.kubernetes.objects.set(key, budget);
    };
    allow(0);
    const api = new FakeClusterApi(cluster);
    allow(1);
    await api.reconcileOrThrow();
    assert.deepEqual([api.deleted, cluster.restarted], [[], ['test-2']]);
  });

  test('restarts no member while another one is missing in the API server', async () => {
    const cluster = clusterBeforeRestart();
    const listed = [...cluster.pods.values(), ...cluster.claims.values()].filter(
      ({ metadata }) => metadata.name !== 'test-1',
    );
    const { deleted } = await reconciled(cluster, { listed });
    assert.deepEqual(deleted, []);
  });

  test('does not hibernate an ensemble whose volume claims were deleted a moment ago', async () => {
    const cluster = readyCluster();
    cluster.edit({ hibernated: true });
    const terminating = [...cluster.claims.values()].map((claim) =>
      Object.assign({}, claim, { metadata: { ...claim.metadata, deletionTimestamp: cluster.now } }),
    );
    const listed = [...cluster.pods.values(), ...terminating];
    const { applied, statuses } = await reconciled(cluster, { listed });
    assert.deepEqual(applied, []);
    assert.equal(conditionOf(statuses[0], 'Ready').reason, 'HibernationBlocked');
  });
});

test('a backup to restore that does not match the schema of the operator is reported', async () => {
  const cluster = new FakeCluster({ bootstrap: { restore: { backup: { name: 'monday' } } } });
  const backup = {
    apiVersion: 'zabkeeper.dev/v1alpha1',
    kind: 'CoordinationBackup',
    metadata: { name: 'monday' },
    spec: 'of another schema',
  };
  cluster.objects.set('CoordinationBackup/monday', backup);
  const { events, statuses } = await reconciled(cluster);
  assert.deepEqual(events, ['RestoreSourceUnavailable']);
  assert.match(conditionOf(statuses[0], 'Accepted').message, /does not match the schema of this operator \(.*spec: /);
});

describe('a step that the API server rejects for good', () => {
  test('is reported once, and no condition says that the operator makes progress', async () => {
    const cluster = new FakeCluster();
    cluster.run(2);
    const applyError = new ApiError('apply', 422, { message: 'StatefulSet "test" is invalid: affinity' });
    const first = await reconciled(cluster, { applyError });
    assert.equal(first.requeueAfterMs, 15_000);
    assert.deepEqual(first.events, ['StepRejected']);
    const [status] = first.statuses;
    assert.ok(status);
    assert.equal(status.phase, 'Blocked');
    for (const type of ['Ready', 'Accepted', 'Progressing'] as const) {
      const condition = conditionOf(status, type);
      assert.deepEqual([condition.status, condition.reason], ['False', 'StepRejected'], type);
      assert.match(
        condition.message,
        /rejected applying ConfigMap test-config-\w+: StatefulSet "test" is invalid: affinity\. /,
      );
    }
    const second = await reconciled(cluster, { applyError });
    assert.deepEqual([second.events, second.statuses], [[], []]);
  });

  test('leads to a valid status, however long the answer is', async () => {
    const cluster = new FakeCluster();
    cluster.run(2);
    const message = 'spec.template.spec.affinity: Invalid value '.repeat(200);
    const { statuses } = await reconciled(cluster, {
      applyError: new ApiError('apply', 422, { message }),
    });
    coordinationClusterStatus.parse(statuses[0]);
  });
});

test('the status is valid even if each of 25 members has a long message', () => {
  const cluster = new FakeCluster({ replicas: 9, observers: { replicas: 16 } });
  cluster.run(60);
  const message = 'node(s) had untolerated taint. '.repeat(200);
  const condition = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message };
  for (const [name, pod] of cluster.pods) {
    cluster.pods.set(name, { ...pod, process: 'hung', status: { phase: 'Pending', conditions: [condition] } });
  }
  coordinationClusterStatus.parse(cluster.plan().status);
});

describe('a volume that cannot be expanded', () => {
  const expansionError = new ApiError('patch', 403, { message: 'the StorageClass does not allow expansion' });

  test('is reported once, and the cluster is not ready', async () => {
    const cluster = readyCluster({ storage: { size: '1Gi' } });
    cluster.editStorage({ size: '2Gi' });
    const first = await reconciled(cluster, { expansionError });
    const [status] = first.statuses;
    assert.ok(status);
    assert.equal(status.phase, 'Blocked');
    assert.deepEqual(first.events, ['VolumeExpansionRejected']);
    for (const type of ['Ready', 'Accepted', 'StorageHealthy'] as const) {
      assert.equal(conditionOf(status, type).reason, 'VolumeExpansionRejected', type);
    }
    assert.match(
      status.message ?? '',
      /volume data-test-0 to 2Gi: .* Set the size in spec\.storage to its former value, or allow expansion/,
    );
    const second = await reconciled(cluster, { expansionError });
    assert.deepEqual([second.events, second.statuses], [[], []]);
  });

  test('does not keep the bootstrap from being completed', async () => {
    const cluster = new FakeCluster({ storage: { size: '1Gi' } });
    while (cluster.serving.length < 3) cluster.run(1);
    assert.equal(cluster.status.bootstrap?.phase, 'Started');
    cluster.editStorage({ size: '2Gi' });
    const { requeueAfterMs, statuses } = await reconciled(cluster, { expansionError });
    assert.equal(statuses[0]?.bootstrap?.phase, 'Completed');
    assert.equal(requeueAfterMs, 0);
  });
});

describe('a status that another version of the operator has written', () => {
  function clusterWithStatus(change: object): FakeCluster {
    const cluster = clusterBeforeRestart();
    cluster.resource = { ...cluster.resource, status: { ...cluster.status, ...change } };
    return cluster;
  }

  test('is replaced if its values are unknown', async () => {
    const members = [{ name: 'test-0', id: 1, role: 'witness', ready: true }];
    const cluster = clusterWithStatus({ phase: 'Unknown', members });
    const { statuses } = await reconciled(cluster);
    assert.equal(statuses[0]?.phase, 'Updating');
  });

  test('stops the operator if the state of the bootstrap is unknown', async () => {
    const { bootstrap } = clusterBeforeRestart().status;
    const cluster = clusterWithStatus({ bootstrap: { ...bootstrap, phase: 'Halfway' } });
    const { requeueAfterMs, events, statuses, deleted } = await reconciled(cluster);
    assert.deepEqual([events, statuses, deleted], [['UnsupportedSchema'], [], []]);
    assert.equal(requeueAfterMs, 15_000);
  });
});
