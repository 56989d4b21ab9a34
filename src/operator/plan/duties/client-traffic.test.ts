import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Service } from '../../resources/kubernetes.ts';
import { CLIENT_TRAFFIC_LABEL, fenceAnnotation } from '../../resources/names.ts';
import { readyCluster, type FakeCluster } from '../testing/fake-cluster.ts';

describe('a member on a frozen node, whose pod Kubernetes still counts as ready,', () => {
  for (const [role, ordinal] of [
    ['leader', 0],
    ['follower', 2],
  ] as const) {
    test(`leaves the client Service while the others serve, and returns by itself (${role})`, () => {
      const cluster = readyCluster();
      assert.deepEqual([cluster.leader, cluster.endpoints.length], [1, 3]);
      cluster.freezeNode(ordinal);
      const { requeueAfterMs = Infinity } = cluster.plan();
      assert.ok(requeueAfterMs <= 2_000, 'no watch reports when another leader serves');
      const events = [...cluster.run(2)];
      const others = ['test-0', 'test-1', 'test-2'].filter((name) => name !== `test-${ordinal}`);
      assert.deepEqual(cluster.endpoints, others);
      cluster.unfreezeNode(ordinal);
      events.push(...cluster.run(2));
      assert.equal(cluster.endpoints.length, 3);
      assert.deepEqual(
        events
          .filter(({ reason }) => reason === 'ClientsRedirected')
          .map(({ type, message }) => [type, message.split(/[,:]/)[0]]),
        [
          ['Warning', `test-${ordinal} does not answer`],
          ['Normal', `test-${ordinal} answers again`],
        ],
      );
      assert.deepEqual(cluster.restarted, []);
    });
  }

  test('stays in the Service where no quorum is left: the members that remain cannot serve either', () => {
    const cluster = readyCluster();
    cluster.freezeNode(0);
    cluster.freezeNode(1);
    cluster.run(5);
    assert.deepEqual(cluster.endpoints, ['test-0', 'test-1']);
  });

  test('stays out after a restart of the operator, until it answers', () => {
    const cluster = readyCluster();
    cluster.freezeNode(0);
    cluster.run(2);
    cluster.unfreezeNode(0);
    for (let second = 0; second < 10; second++) cluster.tick();
    assert.ok(!cluster.endpoints.includes('test-0'), 'without an operator nothing changes');
    cluster.reconcile();
    assert.equal(cluster.endpoints.length, 3);
  });
});

test('a member that only the operator cannot reach stays in the client Service: the leader is in contact with it', () => {
  const cluster = readyCluster();
  cluster.unreachable.add('test-2');
  cluster.run(5);
  assert.equal(cluster.endpoints.length, 3);
});

/** The cluster as an operator left it that knew no label for client traffic. */
function withoutLabels(cluster: FakeCluster): void {
  const without = (labels: Readonly<Record<string, string>> = {}) =>
    Object.fromEntries(Object.entries(labels).filter(([key]) => key !== CLIENT_TRAFFIC_LABEL));
  for (const [name, pod] of cluster.pods) {
    cluster.pods.set(name, { ...pod, metadata: { ...pod.metadata, labels: without(pod.metadata.labels) } });
  }
  const service = cluster.objects.get('Service/test-client') as Service;
  const spec = { ...service.spec, selector: without(service.spec.selector) };
  cluster.objects.set('Service/test-client', Object.assign({}, service, { spec }));
}

test('after an upgrade, pods get the label before the Service selects by it, and none is restarted', () => {
  const cluster = readyCluster();
  withoutLabels(cluster);
  const selector = () => (cluster.objects.get('Service/test-client') as Service).spec.selector;
  const events = [...cluster.reconcile()];
  assert.ok([...cluster.pods.values()].every(({ metadata }) => metadata.labels?.[CLIENT_TRAFFIC_LABEL] === 'true'));
  assert.ok(!(CLIENT_TRAFFIC_LABEL in selector()), 'the endpoints may be derived from the pods as they were');
  events.push(...cluster.run(5));
  assert.equal(selector()[CLIENT_TRAFFIC_LABEL], 'true');
  assert.deepEqual([cluster.endpoints.length, cluster.restarted, events], [3, [], []]);
});

describe('a fenced member', () => {
  function withFences(...names: readonly string[]): FakeCluster {
    const cluster = readyCluster();
    for (const name of names) cluster.annotate(fenceAnnotation(name), 'true');
    return cluster;
  }

  test('leaves the client Service, keeps voting, and returns when the fence is removed', () => {
    const cluster = withFences('test-1');
    assert.deepEqual(
      cluster.run(3).map(({ reason }) => reason),
      ['MemberFenced'],
    );
    assert.deepEqual(cluster.endpoints, ['test-0', 'test-2']);
    assert.deepEqual([cluster.serving.length, cluster.voters, cluster.status.phase], [3, [1, 2, 3], 'Ready']);
    cluster.annotate(fenceAnnotation('test-1'), 'false');
    cluster.run(1);
    assert.deepEqual([cluster.endpoints.length, cluster.restarted], [3, []]);
  });

  test('stays fenced in a new pod', () => {
    const cluster = withFences('test-1');
    cluster.rolloutRestart();
    cluster.run(40);
    assert.equal(cluster.restarted.length, 3);
    assert.deepEqual(cluster.endpoints.toSorted(), ['test-0', 'test-2']);
  });

  test('receives clients while no other member can', () => {
    const cluster = withFences('test-0', 'test-1');
    cluster.run(2);
    assert.deepEqual(cluster.endpoints, ['test-2']);
    cluster.freezeNode(2);
    assert.ok(cluster.run(2).some(({ type, reason }) => type === 'Warning' && reason === 'MemberFenced'));
    assert.deepEqual(cluster.endpoints, ['test-0', 'test-1']);
    cluster.unfreezeNode(2);
    cluster.run(4);
    assert.deepEqual(cluster.endpoints, ['test-2']);
  });

  test('receives clients if all members are fenced', () => {
    const cluster = withFences('test-0', 'test-1', 'test-2');
    cluster.run(3);
    assert.equal(cluster.endpoints.length, 3);
  });
});

test('a frozen member that is next in an update leaves the Service first, and is deleted in a later reconcile', () => {
  const cluster = readyCluster();
  cluster.edit({ image: 'good:1' });
  cluster.loseVolume('data-test-1');
  cluster.run(1);
  cluster.tick();
  cluster.freezeNode(0);
  const reasons = () => cluster.run(1).map(({ reason }) => reason);
  assert.ok(reasons().includes('ClientsRedirected'));
  assert.ok(reasons().includes('MemberRestarting'));
});
