import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { mayBootstrap } from '../resources/backup/restore.ts';
import type { ClaimTemplate, Pod, StatefulSet } from '../resources/kubernetes.ts';
import { FakeCluster, readyCluster } from './testing/fake-cluster.ts';
import { FakeKubernetes } from './testing/fake-kubernetes.ts';
import { assertReady, clusterWithWrites, restore, runUntil } from './testing/recovery-requests.ts';

// What policy engines, autoscalers and kubectl do to the StatefulSet of an ensemble, and to its pods and volumes.

const podUids = (cluster: FakeCluster) => [...cluster.pods.values()].map(({ metadata }) => metadata.uid);

function withPodSpec(set: StatefulSet, change: object): StatefulSet {
  const { template } = set.spec;
  return { ...set, spec: { ...set.spec, template: { ...template, spec: { ...template.spec, ...change } } } };
}

describe('a container that a policy has put before the server', () => {
  const injected = (set: StatefulSet) =>
    withPodSpec(set, { containers: [{ name: 'shipper' }, ...set.spec.template.spec.containers] });

  test('does not hide the permission to bootstrap', () => {
    const cluster = new FakeCluster();
    cluster.run(2);
    assert.ok(mayBootstrap(injected(cluster.statefulSet ?? assert.fail()).spec.template));
  });

  test('does not prevent a rebuild', () => {
    const cluster = clusterWithWrites();
    cluster.overrideObserved((seen) => ({ ...seen, statefulSet: seen.statefulSet && injected(seen.statefulSet) }));
    cluster.corruptData('test-1');
    cluster.run(60);
    assertReady(cluster, [20, 20, 20]);
  });
});

describe('the ensemble forms at the first attempt if a policy changes', () => {
  const changes: Record<string, (claim: ClaimTemplate) => ClaimTemplate> = {
    'the class of its volumes': (claim) => ({ ...claim, spec: { ...claim.spec, storageClassName: 'gp3' } }),
    'their size': (claim) => ({ ...claim, spec: { ...claim.spec, resources: { requests: { storage: '20Gi' } } } }),
    'their labels': ({ metadata, spec }) => ({
      metadata: { ...metadata, labels: { ...metadata.labels, team: 'a' } },
      spec,
    }),
  };
  for (const [what, change] of Object.entries(changes)) {
    test(what, () => {
      class WithPolicy extends FakeKubernetes {
        override applyStatefulSet(set: StatefulSet): void {
          const isNew = this.statefulSet(set.metadata.name) === undefined;
          const volumeClaimTemplates = set.spec.volumeClaimTemplates.map((claim) => (isNew ? change(claim) : claim));
          super.applyStatefulSet({ ...set, spec: { ...set.spec, volumeClaimTemplates } });
        }
      }
      const cluster = new FakeCluster({}, new WithPolicy());
      cluster.overrideObserved((seen) => {
        const isBound = (createdAt = '') => Date.parse(seen.now) - Date.parse(createdAt) >= 3000;
        const claims = seen.claims.map((claim) =>
          isBound(claim.metadata.creationTimestamp)
            ? claim
            : Object.assign({}, claim, { status: { phase: 'Pending' } }),
        );
        return { ...seen, claims };
      });
      const warnings = cluster.run(30).filter(({ type }) => type === 'Warning');
      assert.deepEqual([cluster.status.phase, warnings], ['Ready', []]);
    });
  }
});

test('after kubectl rollout undo to the template of a restore, the pods keep running and members are rebuilt', () => {
  const cluster = clusterWithWrites();
  restore(cluster);
  runUntil(cluster, 'Starting');
  cluster.run(1);
  const { initContainers } = cluster.statefulSet?.spec.template.spec ?? assert.fail();
  runUntil(cluster, 'Completed');
  cluster.run(30);
  const { kubernetes, statefulSet: undone = assert.fail() } = cluster;
  const apply = kubernetes.applyStatefulSet.bind(kubernetes);
  // The container belongs to kubectl, so it survives each apply to this StatefulSet.
  kubernetes.applyStatefulSet = (set) =>
    apply(cluster.statefulSet?.metadata.uid === undone.metadata.uid ? withPodSpec(set, { initContainers }) : set);
  kubernetes.applyStatefulSet(undone);
  const running = podUids(cluster);
  cluster.run(10);
  assert.deepEqual([podUids(cluster), cluster.statefulSet?.spec.template.spec.initContainers], [running, undefined]);
  const lastWrites = cluster.lastWrites.map((write) => write ?? assert.fail());
  cluster.corruptData('test-1');
  cluster.run(60);
  assertReady(cluster, lastWrites);
});

test('a restore that ends replaces no StatefulSet', () => {
  const cluster = clusterWithWrites();
  const uid = cluster.statefulSet?.metadata.uid;
  restore(cluster);
  runUntil(cluster, 'Completed');
  cluster.run(30);
  assert.equal(cluster.statefulSet?.metadata.uid, uid);
});

for (const replicas of [0, 1]) {
  test(`a StatefulSet that another tool scales to ${replicas} is an outage with a warning, and is scaled back`, () => {
    const cluster = readyCluster();
    const { statefulSet: set = assert.fail() } = cluster;
    cluster.kubernetes.applyStatefulSet({ ...set, spec: { ...set.spec, replicas } });
    cluster.kubernetes.runControllers(() => undefined);
    cluster.elect();
    const reasons = cluster.run(1).map(({ type, reason }) => `${type} ${reason}`);
    assert.equal(cluster.condition('Available').reason, 'NoQuorum');
    assert.ok(reasons.includes('Warning StatefulSetScaled'), reasons.join());
    cluster.run(30);
    assert.equal(cluster.status.phase, 'Ready');
  });
}

test('a wake-up after a blocked hibernation is not blamed on another tool', () => {
  const cluster = readyCluster();
  cluster.edit({ hibernated: true });
  cluster.run(10);
  cluster.restrictions = { images: ['other.example/*'] };
  cluster.edit({ image: 'good:2' });
  cluster.run(3);
  assert.equal(cluster.status.phase, 'Blocked');
  cluster.edit({ hibernated: false, image: undefined });
  const warnings = cluster.run(2).filter(({ type }) => type === 'Warning');
  assert.deepEqual([cluster.status.phase, warnings], ['WakingUp', []]);
});

describe('a member that does not fit on the node of its volume', () => {
  const resources = { requests: { cpu: '3' } };

  /** @returns the members that are replaced a while after the pod of test-1 has ended. */
  function replacedAfterEviction(cluster: FakeCluster, admit = (pod: Pod) => pod): string[] {
    cluster.overrideObserved((seen) => ({
      ...seen,
      pods: seen.pods.map((pod) => (pod.metadata.name === 'test-1' ? admit(pod) : pod)),
      unreachableClaims: new Set(),
      nodesOfVolumes: new Map([['test-1', [{ name: 'node-1', holdsVolume: true }]]]),
    }));
    cluster.setVolumeReachable('test-1', false);
    cluster.run(90);
    return (cluster.status.replacements ?? []).map(({ member }) => member);
  }

  test('is replaced if a VerticalPodAutoscaler has given its pod other requests than the other pods', () => {
    const cluster = readyCluster({ replacement: { afterSeconds: 15 } });
    const resized = (pod: Pod): Pod => {
      const containers = (pod.spec?.containers ?? []).map((one) => Object.assign({}, one, { resources }));
      return { ...pod, spec: { ...pod.spec, containers } };
    };
    assert.deepEqual(replacedAfterEviction(cluster, resized), ['test-1']);
    assert.deepEqual([cluster.status.phase, cluster.voters], ['Ready', [1, 3, 4]]);
  });

  test('is not replaced if no member serves with the requests of the manifest', () => {
    const cluster = readyCluster({ replacement: { afterSeconds: 15 } });
    const { spec } = cluster.resource;
    cluster.edit({ resources });
    assert.deepEqual(replacedAfterEviction(cluster), []);
    cluster.edit({ resources: spec.resources });
    assert.equal(cluster.plan().status?.replacements, undefined, 'nor once the manifest is corrected');
  });
});

test('a member whose StorageClass was deleted gets no advice that the API server would reject', () => {
  const cluster = readyCluster({ storage: { storageClassName: 'fast' } });
  cluster.loseVolume('data-test-1');
  cluster.tick();
  const claim = cluster.claims.get('data-test-1') ?? assert.fail();
  cluster.claims.set('data-test-1', { ...claim, status: { phase: 'Pending' } });
  cluster.killPod('test-1');
  cluster.run(5);
  const { reason, message } = cluster.condition('MembersHealthy');
  assert.equal(reason, 'Unschedulable');
  assert.doesNotMatch(message, /storageClassName/);
  assert.match(message, /create the StorageClass/);
});
