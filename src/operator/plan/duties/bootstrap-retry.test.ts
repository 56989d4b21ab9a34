import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { ConfigMap } from '../../resources/kubernetes.ts';
import { selectorLabels } from '../../resources/names.ts';
import type { Observed } from '../model/observed.ts';
import { REQUEUE } from '../model/result.ts';
import { conditionOf, FakeCluster, readyCluster } from '../testing/fake-cluster.ts';

const storage = { size: '1Gi', whenDeleted: 'Retain', whenScaled: 'Retain' } as const;
const missingClass = { ...storage, storageClassName: 'missing' };

/** Two of three members run and form a quorum; the third one has no node. */
function formingCluster(): FakeCluster {
  const cluster = new FakeCluster();
  cluster.stopNode(2);
  cluster.run(5);
  assert.equal(cluster.status.bootstrap?.phase, 'Started');
  assert.equal(cluster.serving.length, 2);
  return cluster;
}

function claimUids(cluster: FakeCluster): (string | undefined)[] {
  return [...cluster.claims.values()].map(({ metadata }) => metadata.uid);
}

function deletions(cluster: FakeCluster, observed?: Observed): number {
  return cluster.plan(observed).steps.filter((step) => step.do === 'delete').length;
}

describe('a bootstrap that is stuck', () => {
  test('because of a missing StorageClass is retried once the manifest names another one', () => {
    const cluster = new FakeCluster({ storage: missingClass });
    cluster.run(70);
    assert.equal(cluster.condition('Progressing').reason, 'Unschedulable');
    assert.match(cluster.condition('Ready').message, /^test-0 cannot join .*unbound.*spec\.storage\.storageClassName$/);
    assert.equal(
      cluster.plan().requeueAfterMs,
      REQUEUE.waitingMs,
      'the operator does not poll while a person must act',
    );
    const uid = cluster.statefulSet?.metadata.uid;

    cluster.editStorage({ storageClassName: 'fast' });
    cluster.run(12);
    assert.equal(cluster.status.phase, 'Ready');
    assert.notEqual(cluster.statefulSet?.metadata.uid, uid);
    assert.equal(cluster.statefulSet?.spec.volumeClaimTemplates[0]?.spec.storageClassName, 'fast');
    assert.deepEqual(
      [...cluster.claims.values()].map(({ spec }) => spec.storageClassName),
      ['fast', 'fast', 'fast'],
    );
  });

  test('because its volumes are too large is retried with smaller ones', () => {
    const cluster = new FakeCluster({ storage: { ...missingClass, size: '100Ti' } });
    cluster.run(5);
    assert.equal(cluster.status.volumeSize, undefined);
    cluster.edit({ storage });
    cluster.run(12);
    assert.deepEqual([cluster.status.phase, cluster.status.volumeSize], ['Ready', '1Gi']);
  });

  test('because of a wrong clusterDomain continues with new pods once that is corrected', () => {
    const cluster = new FakeCluster({ clusterDomain: 'wrong.example' });
    for (const node of [1, 2]) cluster.stopNode(node);
    cluster.run(5);
    const before = cluster.pods.get('test-0')?.metadata.uid;
    cluster.edit({ clusterDomain: 'right.example' });
    cluster.run(5);
    const [pod] = cluster.pods.values();
    assert.notEqual(pod?.metadata.uid, before);
    const name = pod?.spec?.volumes?.[0]?.configMap?.name ?? '';
    const { data } = cluster.objects.get(`ConfigMap/${name}`) as ConfigMap;
    assert.match(data['zoo.cfg'] ?? '', /server\.1=test-0\.test-peers\.default\.svc\.right\.example:/);
    for (const node of [1, 2]) cluster.startNode(node);
    cluster.run(12);
    assert.equal(cluster.status.phase, 'Ready');
    assert.equal(cluster.pods.get('test-0')?.metadata.uid, pod?.metadata.uid, 'it is replaced only once');
  });

  test('with five members is retried with the number that the manifest is corrected to', () => {
    const cluster = new FakeCluster({ replicas: 5, storage: missingClass });
    cluster.run(5);
    assert.equal(cluster.status.bootstrap?.replicas, 5);
    cluster.edit({ replicas: 1, storage: { ...storage, storageClassName: 'fast' } });
    const events = cluster.run(12);
    assert.deepEqual([cluster.status.phase, cluster.status.bootstrap?.replicas], ['Ready', 1]);
    assert.deepEqual([...cluster.claims.keys()], ['data-test-0']);
    assert.deepEqual(
      events.map(({ reason }) => reason).filter((reason) => reason.startsWith('Bootstrap')),
      ['BootstrapRetried', 'BootstrapStarted'],
    );
  });

  test('because a member hangs is retried without that member if the manifest asks for fewer', () => {
    const cluster = new FakeCluster({ replicas: 5 });
    cluster.run(2);
    cluster.hang('test-4');
    cluster.run(5);
    cluster.edit({ replicas: 3 });
    cluster.run(5);
    assert.equal(cluster.status.bootstrap?.replicas, 5, 'the member may just need time');
    const { reason, message } = cluster.condition('AtDesiredScale');
    assert.equal(reason, 'WaitingForBootstrap');
    assert.match(message, /formed with 5 voters.* retried with 3 voters$/);
    cluster.run(80);
    assert.equal(cluster.status.phase, 'Ready');
    assert.deepEqual([...cluster.claims.keys()], ['data-test-0', 'data-test-1', 'data-test-2']);
  });
});

describe('a bootstrap that makes progress', () => {
  test('keeps its volumes when the manifest asks for another StorageClass', () => {
    const cluster = new FakeCluster({ storage });
    cluster.stopNode(2);
    cluster.run(5);
    assert.equal(cluster.status.bootstrap?.phase, 'Started');
    const before = claimUids(cluster);
    assert.equal(before.length, 2);
    cluster.editStorage({ storageClassName: 'fast' });
    cluster.run(5);
    assert.deepEqual(claimUids(cluster), before);
    assert.equal(deletions(cluster), 0);
  });

  test('completes before the ensemble is scaled to another number of members', () => {
    const cluster = new FakeCluster({ replicas: 3 });
    cluster.run(2);
    const before = claimUids(cluster);
    cluster.edit({ replicas: 5 });
    cluster.run(20);
    assert.equal(cluster.status.bootstrap?.replicas, 3);
    assert.deepEqual(claimUids(cluster).slice(0, 3), before);
    assert.equal(cluster.voters.length, 5);
  });
});

describe('a bootstrap that loses a volume', () => {
  const losses: Readonly<Record<string, (cluster: FakeCluster) => void>> = {
    'is damaged': (cluster) => cluster.corruptData('test-1'),
    'is lost': (cluster) => cluster.losePersistentVolume('data-test-1'),
    'a person deletes': (cluster) => cluster.deleteClaim('data-test-1'),
  };
  for (const [what, lose] of Object.entries(losses)) {
    test(`that ${what} is retried on new volumes only, wherever the operator crashes`, () => {
      for (let writes = 0; writes < 8; writes++) {
        const cluster = formingCluster();
        const before = new Set(claimUids(cluster));
        lose(cluster);
        cluster.startNode(2);
        cluster.reconcile(writes);
        cluster.tick();
        cluster.run(20);
        assert.equal(cluster.status.phase, 'Ready', `after ${writes} writes`);
        assert.ok(
          claimUids(cluster).every((uid) => !before.has(uid)),
          'no member keeps the data of the first attempt beside an empty one',
        );
      }
    });
  }

  test('is retried on new volumes only, even if the cluster is hibernated in between', () => {
    for (let writes = 1; writes < 4; writes++) {
      const cluster = formingCluster();
      const before = new Set(claimUids(cluster));
      cluster.corruptData('test-0');
      cluster.reconcile(writes);
      cluster.edit({ hibernated: true });
      cluster.run(5);
      assert.equal(cluster.status.phase, 'Hibernated', `after ${writes} writes`);
      cluster.startNode(2);
      cluster.edit({ hibernated: false });
      cluster.run(20);
      assert.equal(cluster.status.phase, 'Ready', `after ${writes} writes`);
      assert.ok(claimUids(cluster).every((uid) => !before.has(uid)));
    }
  });

  test('says why it is retried, and what it waits for', () => {
    const cluster = formingCluster();
    cluster.corruptData('test-1');
    const events = cluster.run(1);
    assert.match(
      events.find(({ reason }) => reason === 'BootstrapRetried')?.message ?? '',
      /^The ensemble could not be formed \(test-1: the data on its volume are damaged: ZK_LOG_CORRUPT/,
    );
    const { reason, message } = cluster.condition('Ready');
    assert.equal(reason, 'RetryingBootstrap');
    assert.match(message, /Waiting until the objects of the first attempt are deleted: .*data-test-1/);
  });
});

describe('a person must decide about a bootstrap that cannot succeed', () => {
  function blockedMessage(cluster: FakeCluster, observed: Observed): string {
    assert.equal(deletions(cluster, observed), 0);
    const { status } = cluster.plan(observed);
    assert.equal(status?.phase, 'Blocked');
    const { reason, message } = conditionOf(status, 'Ready');
    assert.equal(reason, 'BootstrapBlocked');
    return message;
  }

  test('if a client has written directly to a pod', () => {
    const cluster = formingCluster();
    cluster.corruptData('test-1');
    const observed = cluster.observe();
    assert.notEqual(deletions(cluster, observed), 0);
    const [[name, report] = []] = [...observed.reports];
    assert.ok(name !== undefined && report !== undefined);
    const written = { ...observed, reports: new Map([[name, { ...report, lastZxid: '0x100000001' }]]) };
    assert.match(blockedMessage(cluster, written), /test-0 has transaction 0x100000001.* delete this cluster/);
    cluster.edit({ replicas: 1 });
    assert.equal(conditionOf(cluster.plan(written).status, 'AtDesiredScale').reason, 'BootstrapBlocked');
  });

  test('if one of the volumes was not created for this cluster', () => {
    const cluster = formingCluster();
    cluster.corruptData('test-1');
    const observed = cluster.observe();
    const [claim, ...others] = observed.claims;
    assert.ok(claim);
    const foreign = { ...claim, metadata: { ...claim.metadata, labels: selectorLabels(cluster.resource) } };
    const message = blockedMessage(cluster, { ...observed, claims: [foreign, ...others] });
    assert.match(
      message,
      /the volumes data-test-0 were not created for this cluster and may hold the only copy of their data\. Create this cluster under another name/,
    );
    const terminating = { ...foreign, metadata: { ...foreign.metadata, deletionTimestamp: cluster.now } };
    assert.notEqual(deletions(cluster, { ...observed, claims: [terminating, ...others] }), 0);
  });

  test('if a member serves that the operator cannot reach', () => {
    const cluster = formingCluster();
    cluster.startNode(2);
    cluster.run(1);
    cluster.corruptData('test-2');
    const observed = cluster.observe();
    assert.notEqual(deletions(cluster, observed), 0);
    const unreachable = { ...observed, reports: new Map() };
    assert.match(
      blockedMessage(cluster, unreachable),
      /test-0 serves, .*Allow the operator to connect to port 8080 of the pod$/,
    );

    // While the StatefulSet is deleted already, nothing new is created beside the data of that member.
    const [first, ...others] = observed.claims;
    assert.ok(first);
    const claims = [{ ...first, metadata: { ...first.metadata, deletionTimestamp: cluster.now } }, ...others];
    assert.deepEqual(cluster.plan({ ...unreachable, statefulSet: undefined, claims }).steps, []);
  });
});

test('after the bootstrap a missing StorageClass deletes nothing', () => {
  const cluster = readyCluster({ storage });
  cluster.loseVolume('data-test-2');
  cluster.edit({ storage: missingClass });
  assert.ok(!cluster.plan().steps.some((step) => step.do === 'delete' && step.kind !== 'ConfigMap'));
});

test('a size that Kubernetes writes in another unit is no reason for a retry', () => {
  const cluster = new FakeCluster({ storage: { ...missingClass, size: '2.3Gi' } });
  cluster.run(3);
  const set = cluster.statefulSet;
  const template = set?.spec.volumeClaimTemplates[0];
  assert.ok(set !== undefined && template !== undefined);
  const spec = { ...template.spec, resources: { requests: { storage: '2469606195200m' } } };
  const volumeClaimTemplates = [{ ...template, spec }];
  cluster.objects.set('StatefulSet/test', { ...set, spec: { ...set.spec, volumeClaimTemplates } } as typeof set);
  const before = claimUids(cluster);
  cluster.run(5);
  assert.deepEqual(claimUids(cluster), before);
});
