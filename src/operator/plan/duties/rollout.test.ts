import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { RESTART_ANNOTATION } from '../../resources/names.ts';
import type { PlannedEvent } from '../model/result.ts';
import { readyCluster, type FakeCluster } from '../testing/fake-cluster.ts';

function messagesOf(events: readonly PlannedEvent[], reason: PlannedEvent['reason']): string[] {
  return events.filter((event) => event.reason === reason).map(({ message }) => message);
}

const triggers: Readonly<Record<string, (cluster: FakeCluster) => void>> = {
  'another image': (cluster) => cluster.edit({ image: 'good:2' }),
  'a setting of zoo.cfg': (cluster) => cluster.edit({ config: { snapCount: 1000 } }),
  'other resource requests': (cluster) =>
    cluster.edit({ resources: { requests: { cpu: '1' }, limits: { memory: '1Gi' } } }),
  'a pod label': (cluster) => cluster.edit({ podLabels: { team: 'books' } }),
  'kubectl rollout restart': (cluster) => cluster.rolloutRestart(),
  'the restart annotation of the cluster': (cluster) => cluster.annotate(RESTART_ANNOTATION, '2026-01-01'),
};

describe('an update', () => {
  for (const [what, trigger] of Object.entries(triggers)) {
    test(`because of ${what} restarts every member once, the leader last`, () => {
      const cluster = readyCluster();
      assert.equal(cluster.leader, 1);
      trigger(cluster);
      const events = cluster.run();
      assert.deepEqual(cluster.restarted, ['test-2', 'test-1', 'test-0']);
      assert.deepEqual(cluster.outdated, []);
      assert.deepEqual([cluster.status.phase, cluster.status.updatedReplicas], ['Ready', 3]);
      assert.deepEqual(messagesOf(events, 'MemberRestarting'), [
        'Restarting test-2 (follower). 0 of 3 members are updated',
        'Restarting test-1 (follower). 1 of 3 members are updated',
        'Restarting test-0 (leader). 2 of 3 members are updated',
      ]);
      assert.equal(messagesOf(events, 'Updating').length, 1);
      assert.equal(messagesOf(events, 'UpToDate').length, 1);
      assert.ok(events.every(({ type }) => type === 'Normal'));
    });
  }

  test('shows its progress, and the ensemble stays available', () => {
    const cluster = readyCluster();
    cluster.edit({ image: 'good:2' });
    const progress = new Set<string>();
    while (cluster.restarted.length < 3) {
      cluster.run(1);
      progress.add(`${cluster.status.phase} ${cluster.status.updatedReplicas}`);
      assert.equal(cluster.condition('Available').status, 'True');
      assert.equal(cluster.condition('MembersHealthy').status, 'True');
    }
    assert.deepEqual([...progress], ['Updating 0', 'Updating 1', 'Updating 2']);
  });

  test('raises no warning for the election after the restart of the leader, unless it lasts', () => {
    const cluster = readyCluster();
    cluster.edit({ image: 'good:2' });
    while (cluster.restarted.length < 3) cluster.run(1);
    cluster.overrideObserved((observed) => {
      const reports = new Map(observed.reports);
      for (const [name, report] of reports) reports.set(name, { ...report, state: 'looking', serving: false });
      return { ...observed, reports };
    });
    assert.deepEqual(
      cluster.run(5).filter(({ type }) => type === 'Warning'),
      [],
    );
    assert.deepEqual([cluster.status.phase, cluster.condition('Available').reason], ['Updating', 'ElectingLeader']);
    assert.equal(messagesOf(cluster.run(20), 'NoQuorum').length, 1);
    assert.equal(cluster.status.phase, 'Unavailable');
  });

  test('that turns TLS on counts its passes', () => {
    const cluster = readyCluster({ tls: { enabled: false } });
    cluster.edit({ tls: { ...cluster.resource.spec.tls, enabled: true } });
    const passes = Array.from({ length: 60 }).flatMap(() => {
      cluster.run(1);
      return /pass (\d) of 3 to turn TLS on/.exec(cluster.status.message ?? '')?.[1] ?? [];
    });
    assert.deepEqual([...new Set(passes)], ['1', '2', '3']);
  });

  test('is not repeated when the restart annotation is removed', () => {
    const cluster = readyCluster();
    cluster.annotate(RESTART_ANNOTATION, '2026-01-01');
    cluster.run();
    const { metadata } = cluster.resource;
    cluster.resource = { ...cluster.resource, metadata: { ...metadata, annotations: {} } };
    cluster.run();
    assert.equal(cluster.restarted.length, 3);
  });

  test('of zoo.cfg keeps the old ConfigMap until every member uses the new one', () => {
    const cluster = readyCluster();
    const configMaps = (): number =>
      [...cluster.objects.keys()].filter((name) => name.startsWith('ConfigMap/test-config-')).length;
    cluster.edit({ config: { snapCount: 1000 } });
    cluster.run(1);
    assert.equal(configMaps(), 2);
    cluster.run();
    assert.equal(configMaps(), 1);
  });

  test('continues with the newest manifest when it is edited again', () => {
    const cluster = readyCluster();
    cluster.edit({ image: 'good:2' });
    while (cluster.restarted.length < 2) cluster.run(1);
    cluster.edit({ image: 'good:3' });
    cluster.run();
    assert.deepEqual(cluster.outdated, []);
    assert.equal(cluster.status.phase, 'Ready');
  });
});

describe('an update of an ensemble with one voter', () => {
  test('interrupts the service, and an Event warns of it', () => {
    const cluster = readyCluster({ replicas: 1 });
    cluster.edit({ image: 'good:2' });
    const events = cluster.run();
    assert.equal(cluster.status.phase, 'Ready');
    const [warning, ...others] = events.filter(({ type }) => type === 'Warning');
    assert.equal(warning?.reason, 'MemberRestarting');
    assert.match(warning.message, /no quorum without this member, so clients wait until the member is back$/);
    assert.deepEqual(others, [], 'the expected interruption is no outage');
  });

  test('shows no outage wherever the operator crashes', () => {
    const cluster = readyCluster({ replicas: 1 });
    cluster.rolloutRestart();
    const phases = new Set<string | undefined>();
    for (let attempt = 0; attempt < 40; attempt++) {
      cluster.reconcile(attempt % 11);
      cluster.tick();
      phases.add(cluster.status.phase);
    }
    assert.deepEqual(cluster.restarted, ['test-0']);
    assert.deepEqual([...phases], ['Ready', 'Updating']);
  });
});

describe('an update waits', () => {
  test('for a member that is down', () => {
    const cluster = readyCluster();
    cluster.stopNode(1);
    cluster.edit({ image: 'good:2' });
    cluster.run();
    assert.deepEqual(cluster.restarted, []);
    assert.equal(cluster.condition('Updated').message, '0 of 3 members are updated. Waiting for test-1 (no pod yet)');
    cluster.startNode(1);
    cluster.run();
    assert.equal(cluster.status.phase, 'Ready');
  });

  test('for a member that is far behind the leader', () => {
    const cluster = readyCluster();
    cluster.edit({ image: 'good:2' });
    cluster.run(1);
    cluster.overrideObserved((observed) => {
      const reports = [...observed.reports].map(([name, report]) => {
        const learners = report.learners?.map(({ id }) => ({ id, lag: id === 2 ? 50_000 : 0 }));
        return [name, { ...report, learners }] as const;
      });
      return { ...observed, reports: new Map(reports) };
    });
    cluster.run(5);
    assert.deepEqual(cluster.restarted, []);
    assert.match(cluster.condition('Updated').message, /Waiting for test-1 \(serving, but behind the leader\)$/);
  });

  test('until the leader is known', () => {
    const cluster = readyCluster();
    cluster.edit({ image: 'good:2' });
    cluster.run(1);
    cluster.overrideObserved((observed) => ({ ...observed, reports: new Map() }));
    cluster.run(5);
    assert.deepEqual(cluster.restarted, []);
  });

  test('until Kubernetes has observed the new pod template', () => {
    const cluster = readyCluster();
    cluster.edit({ image: 'good:2' });
    cluster.reconcile();
    cluster.reconcile();
    assert.deepEqual(cluster.restarted, []);
    cluster.tick();
    cluster.reconcile();
    assert.deepEqual(cluster.restarted, ['test-2']);
  });
});

describe('an update that does not work', () => {
  const images = { 'missing:1': 'ImageUnavailable', 'crashing:1': 'ContainerFailed' } as const;
  for (const [image, problem] of Object.entries(images)) {
    test(`because of the image ${image} stops at the first member, and continues with a corrected manifest`, () => {
      const cluster = readyCluster();
      cluster.edit({ image });
      const events = cluster.run(90);
      assert.deepEqual(cluster.restarted, ['test-2']);
      assert.equal(cluster.status.phase, 'Degraded');
      assert.equal(cluster.condition('Available').status, 'True');
      assert.equal(cluster.condition('Ready').reason, problem);
      assert.equal(cluster.condition('Progressing').status, 'False');
      assert.equal(cluster.condition('Updated').reason, 'UpdateBlocked');
      assert.match(cluster.condition('Updated').message, /^1 of 3 members are updated\. Waiting for test-2 \(the /);
      assert.equal(messagesOf(events, 'UpdateBlocked').length, 1);

      cluster.edit({ image: 'good:2' });
      const later = cluster.run();
      assert.equal(messagesOf(later, 'MemberReplaced').length, 1);
      assert.deepEqual(cluster.restarted, ['test-2', 'test-1', 'test-0']);
      assert.equal(cluster.status.phase, 'Ready');
    });
  }

  test('does not spread to a member whose process has only just failed', () => {
    const cluster = readyCluster();
    cluster.edit({ image: 'crashing:1' });
    cluster.run(10);
    cluster.hang('test-1');
    cluster.run(20);
    assert.deepEqual(cluster.restarted, ['test-2']);
    assert.equal(cluster.outdated.length, 2);
  });

  test('is repaired by a corrected manifest even where no member serves any more', () => {
    const cluster = readyCluster();
    cluster.edit({ image: 'crashing:1' });
    cluster.run(4);
    for (const name of ['test-0', 'test-1']) cluster.killPod(name);
    cluster.run();
    assert.equal(cluster.status.phase, 'Unavailable');
    cluster.edit({ image: 'good:2' });
    cluster.run();
    assert.equal(cluster.status.phase, 'Ready');
  });
});

test('an update does not hide that the quorum is lost', () => {
  const cluster = readyCluster();
  cluster.edit({ image: 'good:2' });
  cluster.run(2);
  for (const node of [0, 1]) cluster.stopNode(node);
  cluster.run(5);
  assert.equal(cluster.status.phase, 'Unavailable');
  assert.equal(cluster.condition('Ready').reason, 'MembersNotReady');
  assert.match(cluster.condition('Ready').message, /^The ensemble has no quorum: clients are not served\. /);
});

describe('a member that hangs when an update begins', () => {
  test('is replaced before the others are restarted', () => {
    const cluster = readyCluster();
    cluster.hang('test-0');
    cluster.edit({ image: 'good:2' });
    const events = cluster.run();
    assert.equal(cluster.status.phase, 'Ready');
    assert.match(messagesOf(events, 'MemberRestarting')[0] ?? '', /^Restarting test-0/);
    assert.deepEqual(cluster.restarted, ['test-2', 'test-1']);
  });

  test('gets some time to recover by itself where there is no quorum', () => {
    const cluster = readyCluster();
    for (const name of ['test-0', 'test-1']) cluster.hang(name);
    cluster.edit({ image: 'good:2' });
    cluster.run(5);
    assert.equal(cluster.outdated.length, 3);
    cluster.run();
    assert.equal(cluster.status.phase, 'Ready');
  });
});

test('a pod that does not terminate, as on a lost node, blocks an update, and is reported with a remedy', () => {
  const cluster = readyCluster();
  cluster.loseNode(1);
  cluster.edit({ image: 'good:2' });
  cluster.run(50);
  assert.equal(cluster.condition('Updated').reason, 'Updating');
  cluster.run(30);
  assert.deepEqual(cluster.restarted, []);
  assert.equal(cluster.status.phase, 'Degraded');
  assert.equal(cluster.condition('Updated').reason, 'UpdateBlocked');
  assert.equal(cluster.condition('Ready').reason, 'PodStuckTerminating');
  assert.match(cluster.condition('Ready').message, /its node is lost \(node-1\)\. .*kubectl delete node/);
  // Kubernetes removes the pod when its node object is deleted.
  cluster.killPod('test-1');
  cluster.run(60);
  assert.equal(cluster.status.phase, 'Ready');
});

test('a member that only lacks a quorum is not restarted into an image that crashes', () => {
  const cluster = readyCluster();
  cluster.edit({ image: 'crashing:1' });
  cluster.run();
  cluster.loseNode(1);
  cluster.run(120);
  assert.equal(cluster.leader, undefined);
  assert.equal(cluster.pods.get('test-0')?.process, 'running');
});
