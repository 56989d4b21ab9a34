import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { mayBootstrap } from '../../resources/backup/restore.ts';
import { FakeCluster, readyCluster } from '../testing/fake-cluster.ts';
import type { FakePod } from '../testing/fake-pod.ts';

function claimUid(cluster: FakeCluster, ordinal: number): string | undefined {
  return cluster.claims.get(`data-test-${ordinal}`)?.metadata.uid;
}

const losses: Readonly<Record<string, (cluster: FakeCluster, ordinal: number) => void>> = {
  'whose volume is lost': (cluster, ordinal) => cluster.losePersistentVolume(`data-test-${ordinal}`),
  'whose data are damaged': (cluster, ordinal) => cluster.corruptData(`test-${ordinal}`),
};

for (const [what, lose] of Object.entries(losses)) {
  describe(`a member ${what}`, () => {
    test('is rebuilt from the others on a new volume', () => {
      const cluster = readyCluster({ replicas: 3 });
      const before = claimUid(cluster, 1);
      lose(cluster, 1);
      const events = cluster.runUnderWrites();
      assert.notEqual(claimUid(cluster, 1), before);
      assert.equal(cluster.status.phase, 'Ready');
      assert.equal(events.filter(({ reason }) => reason === 'RebuildingMember').length, 1);
    });

    test('is rebuilt wherever the operator crashes', () => {
      for (let writes = 1; writes < 15; writes++) {
        const cluster = readyCluster({ replicas: 3 });
        lose(cluster, 1);
        // Kubernetes creates another pod first.
        cluster.tick();
        cluster.reconcile(writes);
        cluster.runUnderWrites();
        assert.equal(cluster.status.phase, 'Ready', `after ${writes} writes`);
      }
    });

    test('is rebuilt only while a quorum of others is in sync, so that no acknowledged write is lost', () => {
      const cluster = readyCluster({ replicas: 5 });
      for (const name of ['test-0', 'test-2']) cluster.hang(name);
      lose(cluster, 1);
      cluster.runUnderWrites();
      assert.equal(cluster.serving.length, 0);
      assert.equal(cluster.status.phase, 'Unavailable');
      const { reason, message } = cluster.condition('MembersHealthy');
      assert.equal(reason, 'RebuildBlocked');
      assert.match(
        message,
        /^test-1 cannot be rebuilt \(.*\): no leader has a quorum\. Bring another member back\. If that is impossible, run kubectl zab recover/,
      );
      cluster.killPod('test-0');
      cluster.runUnderWrites();
      assert.ok(cluster.serving.includes('test-1'), 'three others are a quorum of five');
    });

    test('is not rebuilt if it is the only voter: its volume may be recovered', () => {
      const cluster = readyCluster({ replicas: 1 });
      lose(cluster, 0);
      cluster.runUnderWrites();
      const { reason, message } = cluster.condition('MembersHealthy');
      assert.equal(reason, 'RebuildBlocked');
      assert.match(
        message,
        /the member is the only voter\. Restore its volume, or restore a backup or the archive with kubectl zab restore$/,
      );
      assert.equal(cluster.claims.size, 1);
    });
  });
}

test('a member with damaged data is rebuilt although a sidecar in its pod ended before and runs again', () => {
  const cluster = readyCluster({ replicas: 3 });
  const sidecar = { name: 'proxy', state: { running: {} }, lastState: { terminated: { exitCode: 137 } } };
  cluster.overrideObserved((observed) => ({
    ...observed,
    pods: observed.pods.map((pod) => ({
      ...pod,
      spec: { ...pod.spec, initContainers: [{ name: 'proxy', restartPolicy: 'Always' }] },
      status: { ...pod.status, initContainerStatuses: [sidecar] },
    })),
  }));
  cluster.corruptData('test-1');
  cluster.runUnderWrites();
  assert.equal(cluster.status.phase, 'Ready', cluster.status.message ?? '');
});

test('two of five members that have lost their data are rebuilt one after the other', () => {
  const cluster = readyCluster({ replicas: 5 });
  cluster.corruptData('test-1');
  cluster.losePersistentVolume('data-test-3');
  let emptyDisksMax = 0;
  for (let second = 0; second < 40; second++) {
    cluster.runUnderWrites(1);
    emptyDisksMax = Math.max(emptyDisksMax, cluster.lastWrites.filter((write) => write === undefined).length);
  }
  assert.equal(emptyDisksMax, 1);
  assert.equal(cluster.status.phase, 'Ready');
});

test('no member is rebuilt while Kubernetes would start it with permission to form a new ensemble', () => {
  const cluster = new FakeCluster();
  // The operator crashes right after it recorded the end of the bootstrap.
  while (cluster.resource.status?.bootstrap?.phase !== 'Completed') cluster.run(1);
  assert.ok(cluster.statefulSet !== undefined && mayBootstrap(cluster.statefulSet.spec.template));
  cluster.corruptData('test-1');
  assert.ok(!cluster.plan().steps.some((step) => step.do === 'delete'));
  cluster.reconcile();
  const { reason, message } = cluster.condition('MembersHealthy');
  assert.equal(reason, 'WaitingToRebuild');
  assert.match(message, /Waiting for Kubernetes to observe the new pod template$/);
  cluster.runUnderWrites();
  assert.equal(cluster.status.phase, 'Ready');
});

test('a member whose volume claim was deleted is rebuilt only once it does not serve any more', () => {
  const cluster = readyCluster({ replicas: 3 });
  const before = claimUid(cluster, 1);
  cluster.deleteClaim('data-test-1');
  cluster.runUnderWrites();
  assert.equal(claimUid(cluster, 1), before);
  cluster.hang('test-1');
  cluster.runUnderWrites(30);
  assert.notEqual(claimUid(cluster, 1), before);
  assert.equal(cluster.status.phase, 'Ready');
});

for (const [phase, deleted] of [
  ['Pending', ['Pod']],
  ['Bound', []],
] as const)
  test(`a pod that cannot mount a claim is scheduled again only if the claim has no volume: ${phase}`, () => {
    const cluster = readyCluster({ replicas: 3, storage: { transactionLog: { size: '1Gi' } } });
    cluster.hang('test-1');
    cluster.overrideObserved((observed) => ({
      ...observed,
      mountErrors: new Map([['test-1', 'FailedMount: Unable to attach or mount volumes']]),
      pods: observed.pods.map((pod) =>
        pod.metadata.name === 'test-1' ? { ...pod, status: { phase: 'Pending' } } : pod,
      ),
      claims: observed.claims.map((one) =>
        one.metadata.name === 'txnlog-test-1' ? { ...one, status: { phase } } : one,
      ),
    }));
    assert.deepEqual(
      cluster.plan().steps.flatMap((step) => (step.do === 'delete' ? step.kind : [])),
      deleted,
    );
  });

test('a volume that no present node can use is kept until a person deletes its claim', () => {
  const cluster = readyCluster({ replicas: 3 });
  const before = claimUid(cluster, 1);
  cluster.overrideObserved((observed) => ({ ...observed, unreachableClaims: new Set(['data-test-1']) }));
  cluster.hang('test-1');
  cluster.runUnderWrites(30);
  assert.equal(claimUid(cluster, 1), before);
  const { reason, message } = cluster.condition('MembersHealthy');
  assert.equal(reason, 'VolumeUnreachable');
  assert.match(message, /^No node can use the volume data-test-1 of test-1\. Add .* kubectl delete pvc data-test-1\. /);
  cluster.deleteClaim('data-test-1');
  cluster.overrideObserved();
  cluster.runUnderWrites(30);
  assert.notEqual(claimUid(cluster, 1), before);
  assert.equal(cluster.status.phase, 'Ready');
});

test('a pending pod whose claim has lost its labels is not deleted: the volume is not lost', () => {
  const cluster = readyCluster({ replicas: 3 });
  const podOf = (name: string): FakePod => {
    const pod = cluster.pods.get(name);
    assert.ok(pod, `${name} exists`);
    return pod;
  };
  cluster.pods.set('test-1', { ...podOf('test-1'), status: { phase: 'Pending' }, process: 'pending' });
  const { uid } = podOf('test-1').metadata;
  cluster.overrideObserved((observed) => ({
    ...observed,
    claims: observed.claims.filter(({ metadata }) => metadata.name !== 'data-test-1'),
    foreignClaims: new Set(['data-test-1']),
  }));
  cluster.runUnderWrites(10);
  assert.equal(podOf('test-1').metadata.uid, uid);
});

describe('a former member that returns with its retained volume', () => {
  function returning() {
    const cluster = readyCluster({ replicas: 3 });
    const disk = cluster.kubernetes.disk('data-test-1');
    const stored = disk.configuration;
    assert.ok(stored);
    cluster.edit({ replicas: 1 });
    cluster.runUnderWrites();
    disk.configuration = { ...stored, voters: [2, 3, 4] };
    cluster.edit({ replicas: 3 });
    return { cluster, before: [claimUid(cluster, 1), claimUid(cluster, 2)] };
  }

  function runForMinutes(cluster: FakeCluster) {
    for (let minute = 0; minute < 3; minute++) {
      cluster.runUnderWrites();
      cluster.kubernetes.nowMs += 60_000;
    }
  }

  test('gets a new volume if all voters that it knows have left', () => {
    const { cluster, before } = returning();
    runForMinutes(cluster);
    assert.equal(cluster.status.phase, 'Ready');
    assert.notEqual(claimUid(cluster, 1), before[0]);
    assert.equal(claimUid(cluster, 2), before[1]);
  });

  const knowing = (id: number, version: string) => ({
    configuration: { version, servers: [{ id, role: 'participant' as const, address: '' }] },
  });
  for (const [when, changes] of Object.entries({
    'it knows a voter, and fails for another reason': knowing(1, '1'),
    'it has only the list of its zoo.cfg': knowing(4, '0'),
    'its configuration is newer than that of the leader': knowing(4, 'ff'),
    'its data is of another timeline': { timeline: { id: 'other' } },
  })) {
    test(`keeps the volume if ${when}`, () => {
      const { cluster, before } = returning();
      cluster.reportChanges.set('test-1', changes);
      runForMinutes(cluster);
      assert.notEqual(cluster.status.phase, 'Ready');
      assert.equal(claimUid(cluster, 1), before[0]);
    });
  }
});
