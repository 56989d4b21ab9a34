import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { INITIALIZE_FLAG } from '../../resources/pod-template.ts';
import { FakeCluster, readyCluster } from '../testing/fake-cluster.ts';

function mayInitialize(cluster: FakeCluster): boolean {
  return cluster.statefulSet?.spec.template.spec.containers[0]?.args.includes(INITIALIZE_FLAG) ?? false;
}

describe('the bootstrap of a new ensemble', () => {
  test('records its start before it creates anything but the CA, and its end before it admits clients', () => {
    const cluster = new FakeCluster();
    cluster.reconcile();
    assert.deepEqual([cluster.status.bootstrap?.phase, cluster.status.phase], ['Started', 'Bootstrapping']);
    assert.deepEqual([...cluster.objects.keys()], ['Secret/test-ca']);

    cluster.run(2);
    assert.ok(mayInitialize(cluster));
    cluster.reconcile();
    assert.equal(cluster.status.bootstrap?.phase, 'Completed');
    assert.equal(cluster.condition('Bootstrapped').reason, 'AdmittingClients');
    assert.equal(cluster.condition('Ready').status, 'False');
    assert.equal(cluster.clientsMayConnect, false);

    // The first one adopts the CA.
    cluster.reconcile();
    cluster.reconcile();
    assert.ok(cluster.statefulSet);
    assert.equal(mayInitialize(cluster), false);
    assert.ok(cluster.clientsMayConnect);
    assert.equal(cluster.condition('Bootstrapped').reason, 'EnsembleFormed');
    assert.deepEqual([cluster.status.phase, cluster.status.readiness], ['Ready', '3/3']);
  });

  test('records an Event for each stage', () => {
    const events = new FakeCluster().run(12);
    assert.deepEqual(
      events.map(({ type, reason }) => `${type} ${reason}`),
      [
        'Normal BootstrapStarted',
        'Normal WaitingForMembers',
        'Normal AdmittingClients',
        'Normal LeaderChanged',
        'Normal AllMembersServe',
        'Normal QuorumServes',
        'Normal EnsembleFormed',
      ],
    );
  });

  test('is safe when the operator crashes at its end: a member with a wiped disk does not begin with an empty tree', () => {
    for (let writes = 0; writes < 8; writes++) {
      const cluster = new FakeCluster();
      while (cluster.resource.status?.bootstrap?.phase !== 'Completed') cluster.run(1);
      cluster.reconcile(writes);
      const isMarked = cluster.objects.has('ConfigMap/test-bootstrapped');
      const isStillForming = !cluster.clientsMayConnect && mayInitialize(cluster);
      assert.ok(isMarked || isStillForming, `the operator crashes after ${writes} writes`);
      cluster.wipeDisk('test-0');
      assert.equal(cluster.disks.get('data-test-0')?.lastWrite, isMarked ? undefined : 0);
      cluster.run(5);
      assert.equal(cluster.status.phase, 'Ready');
    }
  });

  test('waits for every member, and names the missing ones', () => {
    const cluster = new FakeCluster();
    cluster.stopNode(2);
    cluster.run(5);
    assert.equal(cluster.status.bootstrap?.phase, 'Started');
    assert.equal(cluster.condition('Bootstrapped').message, 'Waiting for test-2 (no pod yet)');
  });

  test('does not make pods outdated by its end', () => {
    const cluster = readyCluster();
    assert.deepEqual(cluster.outdated, []);
    assert.equal(cluster.condition('Progressing').reason, 'Idle');
  });

  test('replaces pods that never ran when the image is corrected', () => {
    const cluster = new FakeCluster({ image: 'missing:1' });
    cluster.run(4);
    assert.deepEqual([cluster.status.phase, cluster.condition('Ready').reason], ['Bootstrapping', 'ImageUnavailable']);
    cluster.edit({ image: 'good:1' });
    cluster.run(6);
    assert.equal(cluster.status.phase, 'Ready');
  });

  test('reports why Kubernetes does not create a pod', () => {
    const cluster = new FakeCluster();
    cluster.reconcile();
    cluster.stopNode(1);
    cluster.run(3);
    const podCreationErrors = new Map([['test-1', 'pods "test-1" is forbidden: exceeded quota']]);
    cluster.overrideObserved((observed) => ({ ...observed, podCreationErrors }));
    const events = cluster.reconcile();
    const { reason, message } = cluster.condition('Bootstrapped');
    assert.equal(reason, 'PodRejected');
    assert.match(message, /^test-1 cannot join the new ensemble: .*exceeded quota.* ResourceQuota/);
    assert.deepEqual(
      events.filter(({ type }) => type === 'Warning').map((event) => event.reason),
      ['PodRejected'],
    );
  });
});

describe('a cluster that finds volumes of an earlier cluster of its name', () => {
  /** The volumes of a deleted cluster with three members are there. */
  function clusterWithEarlierVolumes(spec: object): FakeCluster {
    const cluster = readyCluster();
    cluster.delete();
    cluster.reconcile();
    cluster.create(spec);
    return cluster;
  }

  test('continues with them without a bootstrap', () => {
    const cluster = clusterWithEarlierVolumes({});
    cluster.reconcile();
    assert.equal(cluster.status.bootstrap?.phase, 'Completed');
    assert.equal(cluster.status.bootstrap.origin, 'ExistingVolumes');
    cluster.reconcile();
    assert.equal(mayInitialize(cluster), false);
  });

  const unusable: Readonly<Record<string, readonly [spec: object, remedy: RegExp]>> = {
    'fewer than a majority of its members': [
      { replicas: 9 },
      /set spec\.replicas to 5 if the earlier cluster had fewer voters/,
    ],
    'of members with other server ids': [{ serverIdOffset: 10 }, /create it with the former serverIdOffset/],
  };
  for (const [what, [spec, remedy]] of Object.entries(unusable)) {
    test(`is blocked if they are ${what}`, () => {
      const cluster = clusterWithEarlierVolumes(spec);
      const plan = cluster.plan();
      assert.deepEqual(plan.steps, []);
      const events = cluster.reconcile();
      assert.equal(cluster.status.phase, 'Blocked');
      assert.equal(cluster.condition('Accepted').reason, 'ExistingVolumesUnusable');
      assert.match(cluster.condition('Accepted').message, remedy);
      assert.doesNotMatch(cluster.condition('Accepted').message, /delete (these|the volumes)/i);
      assert.deepEqual(
        events.map(({ type, reason }) => `${type} ${reason}`),
        ['Warning ExistingVolumesUnusable'],
      );
    });
  }

  test('does not serve from a minority of its own volumes after it has lost its status', () => {
    const cluster = readyCluster();
    cluster.edit({ hibernated: true });
    cluster.run();
    for (const name of ['data-test-1', 'data-test-2']) cluster.loseVolume(name);
    cluster.resource = { ...cluster.resource, status: {} };
    cluster.edit({ hibernated: false });
    cluster.run();
    assert.equal(cluster.status.bootstrap?.replicas, 1);
    assert.deepEqual([cluster.leader, cluster.condition('Available').status], [undefined, 'False']);
  });

  test('waits while they are terminating', () => {
    const cluster = clusterWithEarlierVolumes({});
    cluster.deleteClaim('data-test-1');
    cluster.reconcile();
    assert.deepEqual([cluster.status.phase, cluster.condition('Accepted').status], ['Bootstrapping', 'True']);
    assert.equal(cluster.condition('Ready').reason, 'WaitingForVolumeDeletion');
  });
});

test('volumes that have the names of the members but not their labels are neither used nor replaced', () => {
  const cluster = new FakeCluster();
  cluster.overrideObserved((observed) => ({ ...observed, foreignClaims: new Set(['data-test-0']) }));
  cluster.run(5);
  assert.equal(cluster.statefulSet, undefined);
  const { reason, message } = cluster.condition('Accepted');
  assert.equal(reason, 'ExistingVolumesUnusable');
  assert.match(
    message,
    /^The volumes data-test-0 .*kubectl label pvc data-test-0 app\.kubernetes\.io\/name=zabkeeper /,
  );
  cluster.overrideObserved();
  cluster.run(12);
  assert.equal(cluster.status.phase, 'Ready');
});
