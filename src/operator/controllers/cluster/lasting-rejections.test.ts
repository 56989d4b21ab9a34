import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { listeners } from '../../../api/listeners.ts';
import { ApiError } from '../../kube/client/errors.ts';
import { readyCluster, type FakeCluster } from '../../plan/testing/fake-cluster.ts';
import { FakeClusterApi } from '../testing/fake-cluster-api.ts';

const destination = { s3: { bucket: 'backups', credentialsSecretRef: { name: 'keys' } } };
const archive = { destination, retention: '7d', baseInterval: '24h' };
const exposed = listeners.parse([{ name: 'client', port: 2181, type: 'LoadBalancer' }]);
const ARCHIVER = 'Deployment/test-archiver';

async function run(cluster: FakeCluster, forbidden: RegExp | undefined, seconds = 60) {
  const api = new FakeClusterApi(cluster, { forbidden });
  for (let second = 0; second < seconds; second++) {
    await api.reconcileOrThrow();
    cluster.tick();
    api.updateCaches();
  }
  return api;
}

function requestRecovery(cluster: FakeCluster) {
  const zxid = `0x${(cluster.lastWrites[1] ?? 0).toString(16)}`;
  cluster.edit({ recover: { survivor: 'test-1', zxid, confirm: cluster.status.confirmationToken ?? '' } });
}

function loseQuorum(cluster: FakeCluster) {
  cluster.write();
  cluster.wipeDisk('test-0');
  cluster.wipeDisk('test-2');
}

const REJECTIONS: readonly { forbidden: RegExp; change: Parameters<FakeCluster['edit']>[0]; spec?: object }[] = [
  { forbidden: /apply Service test-(?!peers$|client$)/, change: { listeners: exposed } },
  { forbidden: /apply Service/, change: {} },
  { forbidden: /apply NetworkPolicy/, change: {} },
  { forbidden: /apply ServiceAccount/, change: {}, spec: { serviceAccount: {} } },
  { forbidden: /apply Deployment/, change: { archive } },
  { forbidden: /delete ConfigMap/, change: { config: { snapCount: 5000 } } },
  {
    forbidden: /delete PersistentVolumeClaim data-test-4/,
    change: { replicas: 3 },
    spec: { replicas: 5, storage: { whenScaled: 'Delete' } },
  },
];

for (const { forbidden, change, spec } of REJECTIONS) {
  describe(`while the API server forbids ${forbidden.source}`, () => {
    async function blockedCluster() {
      const cluster = readyCluster({ replacement: { afterSeconds: 10 }, ...spec });
      cluster.edit(change);
      await run(cluster, forbidden);
      assert.equal(cluster.condition('Accepted').reason, 'StepRejected');
      return cluster;
    }

    test('the member of a lost node is replaced, and the rejection is reported until it ends', async () => {
      const cluster = await blockedCluster();
      cluster.disconnectNode(1);
      await run(cluster, forbidden);
      assert.deepEqual([cluster.voters, cluster.condition('Accepted').reason], [[1, 3, 4], 'StepRejected']);
      await run(cluster, undefined, 2);
      assert.equal(cluster.condition('Accepted').status, 'True');
    });

    test('a lost quorum is recovered', async () => {
      const cluster = await blockedCluster();
      loseQuorum(cluster);
      await run(cluster, forbidden, 3);
      requestRecovery(cluster);
      await run(cluster, forbidden, 90);
      assert.deepEqual([cluster.status.recovery?.phase, cluster.lastWrites.slice(0, 3)], ['Completed', [1, 1, 1]]);
    });
  });
}

test('an update goes on while the volume of a stand-in cannot be deleted', async () => {
  const cluster = readyCluster({ replacement: { afterSeconds: 10 } });
  cluster.disconnectNode(1);
  cluster.run(30);
  cluster.unfreezeNode(1);
  await run(cluster, /delete PersistentVolumeClaim/);
  assert.match(cluster.condition('Accepted').message, /data-test-3/);
  const { length } = cluster.restarted;
  cluster.edit({ image: 'good:2' });
  await run(cluster, /delete PersistentVolumeClaim/);
  assert.deepEqual(cluster.restarted.slice(length).toSorted(), ['test-0', 'test-1', 'test-2']);
});

test('an update goes on while the unchanged disruption budget is rejected', async () => {
  const cluster = readyCluster();
  cluster.edit({ image: 'good:2' });
  await run(cluster, /apply PodDisruptionBudget/);
  assert.deepEqual([cluster.restarted.length, cluster.condition('Accepted').reason], [3, 'StepRejected']);
});

for (const forbidden of [
  /apply StatefulSet test$/,
  /apply StatefulSet test-observer/,
  /delete StatefulSet test-observer/,
  /apply ConfigMap/,
]) {
  test(`no pod is left without a StatefulSet while ${forbidden.source} prevents log volumes`, async () => {
    const cluster = readyCluster({ observers: { replicas: 1 } });
    cluster.editStorage({ transactionLog: { size: '1Gi' } });
    await run(cluster, forbidden, 10);
    assert.deepEqual(
      [cluster.kubernetes.statefulSets.length, cluster.condition('Accepted').reason],
      [2, 'StepRejected'],
    );
    cluster.killPod('test-0');
    await run(cluster, forbidden, 10);
    assert.equal(cluster.serving.length, 4);

    await run(cluster, undefined);
    assert.deepEqual([cluster.status.phase, cluster.claims.size], ['Ready', 8]);
  });
}

const client = { name: 'client', port: 2181 };
for (const [forbidden, before, after] of [
  [/apply Service/, [client], [{ ...client, port: 2182 }]],
  [/apply Service/, [client, { name: 'other', port: 2182 }], [client]],
  [/apply NetworkPolicy/, [{ ...client, allowFrom: [{ podSelector: {} }] }], [client]],
] as const) {
  test(`no member restarts while ${forbidden.source} cannot change the listeners ${JSON.stringify(before)}`, async () => {
    const cluster = readyCluster({ listeners: listeners.parse(before) });
    cluster.edit({ image: 'good:2', listeners: listeners.parse(after) });
    await run(cluster, forbidden, 20);
    assert.deepEqual([cluster.restarted, cluster.condition('Accepted').reason], [[], 'StepRejected']);
  });
}

test('the status names a webhook that is down, but no other internal error', async () => {
  const cluster = readyCluster();
  const reconcileWith = (message: string) =>
    new FakeClusterApi(cluster, { applyError: new ApiError('apply', 500, { message }) }).reconcileOrThrow();
  await assert.rejects(reconcileWith('etcdserver: leader changed'), /leader changed/);
  assert.equal(cluster.status.phase, 'Ready');
  for (const cause of ['failed calling webhook "policy.example.com"', 'failed to allocate a nodePort: range is full']) {
    await reconcileWith(`Internal error occurred: ${cause}`);
    assert.ok(cluster.condition('Accepted').message.includes(cause));
  }
});

test('work after the steps, such as granting restored logins, waits only for a rejection that stops the plan', async () => {
  const cluster = readyCluster();
  cluster.edit({ archive });
  assert.equal((await run(cluster, /apply StatefulSet/, 1)).afterStepsRuns, 0);
  assert.equal((await run(cluster, /apply Deployment/, 1)).afterStepsRuns, 1);
});

test('the archiver starts beside a rejected Service, but not without its NetworkPolicy', async () => {
  const cluster = readyCluster();
  cluster.edit({ archive, listeners: exposed });
  await run(cluster, /apply (Service test-(?!peers$|client$)|NetworkPolicy test-archiver)/);
  assert.equal(cluster.objects.has(ARCHIVER), false);
  await run(cluster, /apply Service test-(?!peers$|client$)/, 2);
  assert.equal(cluster.objects.has(ARCHIVER), true);
});

test('a recovery does not begin while the archiver cannot be stopped', async () => {
  const cluster = readyCluster();
  cluster.edit({ archive });
  loseQuorum(cluster);
  await run(cluster, undefined, 3);
  requestRecovery(cluster);
  await run(cluster, /apply Deployment/, 5);
  assert.deepEqual([cluster.status.recovery, cluster.condition('Accepted').reason], [undefined, 'StepRejected']);
  await run(cluster, undefined, 90);
  assert.equal(cluster.status.recovery?.phase, 'Completed');
});
