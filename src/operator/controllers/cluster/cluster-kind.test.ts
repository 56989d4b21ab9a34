import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import {
  COORDINATION_CLUSTER,
  coordinationClusterStatus,
  type CoordinationClusterStatus,
} from '../../../api/coordination-cluster.ts';
import type { KubeObject, ResourceType } from '../../../api/objects.ts';
import { ApiError } from '../../kube/client/errors.ts';
import type { DeletePreconditions, KubeClient } from '../../kube/client/kube-client.ts';
import { EventRecorder } from '../../kube/event-recorder.ts';
import { SILENT } from '../../../common/testing/silent-logger.ts';
import { conditionOf, FakeCluster, readyCluster } from '../../plan/testing/fake-cluster.ts';
import { fakePki } from '../../plan/testing/fake-pki.ts';
import { KINDS, type PersistentVolumeClaim, type Pod } from '../../resources/kubernetes.ts';
import { Controller } from '../loop/controller.ts';
import { clusterKind } from './cluster-kind.ts';
import type { CachedKind } from '../observe/observe.ts';
import { fakeCaches } from '../testing/fake-caches.ts';
import type { ClusterContext } from '../testing/fake-cluster-api.ts';
import { fakeKey } from '../testing/fake-key.ts';

/** A cluster whose next reconcile restarts a member, because its image was changed. */
function clusterBeforeRestart(): FakeCluster {
  const cluster = readyCluster();
  cluster.edit({ image: 'good:2' });
  cluster.run(1);
  return cluster;
}

interface FakeApiServer {
  /** The pods and claims that it lists; the caches show those of the cluster. */
  readonly listed?: readonly (Pod | PersistentVolumeClaim)[];
  /** Its answer to every server-side apply. */
  readonly applyError?: ApiError;
}

/** A controller with a fake API server that records all writes and changes nothing. */
function recordingController(cluster: FakeCluster, { listed = [], applyError }: FakeApiServer = {}) {
  const deleted: (DeletePreconditions & { readonly name: string })[] = [];
  const events: string[] = [];
  const statuses: CoordinationClusterStatus[] = [];
  const applied: KubeObject[] = [];
  const { statefulSet, superUser, existing, pods, claims, reports } = cluster.observe();
  const secret = existing.find(({ kind }) => kind === 'Secret');
  const cached = (kind: CachedKind): Map<string, KubeObject> => {
    const objects: KubeObject[] = [...existing, ...pods, ...claims]
      .filter((object) => object.kind === kind)
      .map((object) => Object.assign({}, object, { metadata: { ...object.metadata, namespace: 'default' } }));
    return new Map(objects.map((object) => [`default/${object.metadata.name}`, object]));
  };
  const client = {
    now: () => new Date(cluster.now),
    get: async ({ plural }: ResourceType, _: string, name: string) => {
      if (plural === COORDINATION_CLUSTER.plural) return cluster.resource;
      if (plural === KINDS.CoordinationBackup.plural) return { metadata: { name }, spec: 'of another schema' };
      if (plural === KINDS.Secret.plural) {
        if (name !== secret?.metadata.name) return cluster.objects.get(`Secret/${name}`);
        return {
          ...secret,
          data: { password: btoa(superUser?.password ?? ''), sessionSecret: btoa('of the sessions') },
        };
      }
      return plural === KINDS.StatefulSet.plural && name === 'test' ? statefulSet : undefined;
    },
    list: async () => ({ items: listed, resourceVersion: '1' }),
    apply: async (_: unknown, object: KubeObject) => {
      if (applyError !== undefined) throw applyError;
      applied.push(object);
      return object;
    },
    create: async ({ plural }: ResourceType, object: KubeObject & { readonly reason?: string }) => {
      if (plural === 'events') events.push(object.reason ?? '');
      return object;
    },
    mergePatch: async () => {
      throw new ApiError('patch', 403, { message: 'the StorageClass does not allow expansion' });
    },
    delete: async (_: unknown, __: string, name: string, preconditions: DeletePreconditions) =>
      void deleted.push({ name, ...preconditions }),
  } as unknown as KubeClient;
  const context: ClusterContext = {
    sources: { client, key: fakeKey, pki: fakePki, caches: fakeCaches(cached), readMembers: async () => reports },
    client,
    resource: {
      setStatus: async (_, status) => (statuses.push(status), '2'),
      setFinalizers: async () => '2',
      confirm: async () => '1',
    },
    events: new EventRecorder(client, 'operator', 'operator-0', SILENT),
    reconfigure: async () => ({ result: 'done' }),
    settings: { defaultImage: 'zabkeeper:test', operatorNamespace: 'zabkeeper-system' },
    logger: SILENT,
  };
  const controller = new Controller(clusterKind(context), context);
  const reconcile = async () => await controller.reconcile('default/test');
  return { reconcile, deleted, events, statuses, applied };
}

describe('with stale caches, the controller', () => {
  test('deletes a pod only as the API server has it', async () => {
    const cluster = clusterBeforeRestart();
    const { reconcile, deleted } = recordingController(cluster, { listed: [...cluster.pods.values()] });
    await reconcile();
    const { uid, resourceVersion } = cluster.pods.get('test-2')?.metadata ?? {};
    assert.deepEqual(deleted, [{ name: 'test-2', uid, resourceVersion }]);
  });

  test('restarts no member while another one is missing in the API server', async () => {
    const cluster = clusterBeforeRestart();
    const listed = [...cluster.pods.values()].filter(({ metadata }) => metadata.name !== 'test-1');
    const { reconcile, deleted } = recordingController(cluster, { listed });
    await reconcile();
    assert.deepEqual(deleted, []);
  });

  test('does not hibernate an ensemble whose volume claims were deleted a moment ago', async () => {
    const cluster = readyCluster();
    cluster.edit({ hibernated: true });
    const terminating = [...cluster.claims.values()].map((claim) =>
      Object.assign({}, claim, { metadata: { ...claim.metadata, deletionTimestamp: cluster.now } }),
    );
    const listed = [...cluster.pods.values(), ...terminating];
    const { reconcile, applied, statuses } = recordingController(cluster, { listed });
    await reconcile();
    assert.deepEqual(applied, []);
    assert.equal(conditionOf(statuses[0], 'Ready').reason, 'HibernationBlocked');
  });
});

test('a backup to restore that does not match the schema of the operator is reported', async () => {
  const cluster = new FakeCluster({ bootstrap: { restore: { backup: { name: 'monday' } } } });
  const { reconcile, events, statuses } = recordingController(cluster);
  await reconcile();
  assert.deepEqual(events, ['RestoreSourceUnavailable']);
  assert.match(conditionOf(statuses[0], 'Accepted').message, /does not match the schema of this operator \(.*spec: /);
});

describe('a step that the API server rejects for good', () => {
  test('is reported once, and no condition says that the operator makes progress', async () => {
    const cluster = new FakeCluster();
    cluster.run(2);
    const applyError = new ApiError('apply', 422, { message: 'StatefulSet "test" is invalid: affinity' });
    const first = recordingController(cluster, { applyError });
    const { requeueAfterMs } = await first.reconcile();
    assert.equal(requeueAfterMs, 15_000);
    assert.deepEqual(first.events, ['StepRejected']);
    const [status] = first.statuses;
    assert.ok(status);
    assert.equal(status.phase, 'Blocked');
    for (const type of ['Ready', 'Accepted', 'Progressing'] as const) {
      const condition = conditionOf(status, type);
      assert.deepEqual([condition.status, condition.reason], ['False', 'StepRejected'], type);
      assert.match(
        condition.message,
        /rejected applying Service test-peers: StatefulSet "test" is invalid: affinity\. /,
      );
    }
    cluster.resource = { ...cluster.resource, status };
    const second = recordingController(cluster, { applyError });
    await second.reconcile();
    assert.deepEqual([second.events, second.statuses], [[], []]);
  });

  test('leads to a valid status, however long the answer is', async () => {
    const cluster = new FakeCluster();
    cluster.run(2);
    const message = 'spec.template.spec.affinity: Invalid value '.repeat(200);
    const { reconcile, statuses } = recordingController(cluster, {
      applyError: new ApiError('apply', 422, { message }),
    });
    await reconcile();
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
  test('is reported once, and the cluster is not ready', async () => {
    const cluster = readyCluster({ storage: { size: '1Gi' } });
    cluster.editStorage({ size: '2Gi' });
    const first = recordingController(cluster);
    await first.reconcile();
    const [status] = first.statuses;
    assert.ok(status);
    assert.equal(status.phase, 'Blocked');
    assert.deepEqual(first.events, ['VolumeExpansionRejected']);
    for (const type of ['Ready', 'Accepted', 'StorageHealthy'] as const) {
      assert.equal(conditionOf(status, type).reason, 'VolumeExpansionRejected', type);
    }
    assert.match(
      status.message ?? '',
      /volume data-test-0 to 2Gi: .* Set spec\.storage\.size back, or allow expansion/,
    );
    cluster.resource = { ...cluster.resource, status };
    const second = recordingController(cluster);
    await second.reconcile();
    assert.deepEqual([second.events, second.statuses], [[], []]);
  });

  test('does not keep the bootstrap from being completed', async () => {
    const cluster = new FakeCluster({ storage: { size: '1Gi' } });
    while (cluster.serving.length < 3) cluster.run(1);
    assert.equal(cluster.status.bootstrap?.phase, 'Started');
    cluster.editStorage({ size: '2Gi' });
    const { reconcile, statuses } = recordingController(cluster, { listed: [...cluster.claims.values()] });
    const { requeueAfterMs } = await reconcile();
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
    const { reconcile, statuses } = recordingController(cluster, { listed: [...cluster.pods.values()] });
    await reconcile();
    assert.equal(statuses[0]?.phase, 'Updating');
  });

  test('stops the operator if the state of the bootstrap is unknown', async () => {
    const { bootstrap } = clusterBeforeRestart().status;
    const cluster = clusterWithStatus({ bootstrap: { ...bootstrap, phase: 'Halfway' } });
    const { reconcile, events, statuses, deleted } = recordingController(cluster, {
      listed: [...cluster.pods.values()],
    });
    const { requeueAfterMs } = await reconcile();
    assert.deepEqual([events, statuses, deleted], [['UnsupportedSchema'], [], []]);
    assert.equal(requeueAfterMs, 15_000);
  });
});
