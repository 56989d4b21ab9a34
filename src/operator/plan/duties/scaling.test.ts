import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { MembershipStatus } from '../../../api/cluster-status.ts';
import type { PlannedEvent } from '../model/result.ts';
import { FakeCluster, readyCluster } from '../testing/fake-cluster.ts';

describe('scaling', () => {
  test('adds and removes one voter at a time by reconfiguration, and members return to their volumes', () => {
    const cluster = readyCluster({ replicas: 1 });
    for (const replicas of [3, 5, 3, 1, 5]) {
      cluster.edit({ replicas });
      const events = cluster.runUnderWrites();
      assert.deepEqual(cluster.voters, [1, 2, 3, 4, 5].slice(0, replicas));
      assert.equal(cluster.pods.size, replicas);
      const { phase, readiness, membership } = cluster.status;
      assert.deepEqual([phase, readiness], ['Ready', `${replicas}/${replicas}`]);
      assert.deepEqual(membership?.voters, cluster.voters);
      assert.ok(events.every(({ type }) => type === 'Normal'));
    }
    assert.deepEqual(cluster.restarted, []);
    assert.equal(cluster.claims.size, 5);
  });

  test('names the observers for which it waits', () => {
    const firstMessage = (replicas: number): string | undefined => {
      const cluster = readyCluster();
      cluster.edit({ observers: { replicas } });
      cluster.run(1);
      return cluster.status.message;
    };
    assert.equal(firstMessage(1), 'Adding test-observer-9: waiting until it has synchronized');
    assert.equal(firstMessage(2), 'Adding test-observer-9, test-observer-10: waiting until they have synchronized');
  });

  test('shows the phase Scaling, and records an Event for each new voter', () => {
    const cluster = readyCluster({ replicas: 1 });
    cluster.edit({ replicas: 3 });
    const phases = new Set<string | undefined>();
    const events: PlannedEvent[] = [];
    for (let second = 0; second < 30; second++) {
      events.push(...cluster.runUnderWrites(1));
      phases.add(cluster.status.phase);
    }
    assert.deepEqual([...phases], ['Scaling', 'Ready']);
    assert.deepEqual(
      events.filter(({ reason }) => reason === 'MemberJoining').map(({ message }) => message),
      [
        'test-1 has synchronized and becomes a voter. The ensemble has 2 voters',
        'test-2 has synchronized and becomes a voter. The ensemble has 3 voters',
      ],
    );
  });

  test('down keeps a voter that has the last write', () => {
    const cluster = readyCluster();
    assert.ok(cluster.write());
    cluster.edit({ replicas: 1 });
    for (let reconcile = 0; reconcile < 4; reconcile++) cluster.reconcile();
    assert.deepEqual(cluster.voters, [1]);
    cluster.runUnderWrites();
    assert.equal(cluster.status.phase, 'Ready');
  });

  test('changes its direction when the manifest does', () => {
    const cluster = readyCluster({ replicas: 3 });
    cluster.edit({ replicas: 5 });
    for (let second = 0; second < 20 && cluster.voters.length < 4; second++) cluster.runUnderWrites(1);
    cluster.runUnderWrites(1);
    assert.ok(cluster.pods.has('test-4'), 'the fifth member is joining');
    cluster.edit({ replicas: 3 });
    cluster.runUnderWrites();
    assert.deepEqual([cluster.voters, cluster.pods.size], [[1, 2, 3], 3]);
    cluster.edit({ replicas: 1 });
    cluster.runUnderWrites(2);
    cluster.edit({ replicas: 5 });
    cluster.runUnderWrites();
    assert.deepEqual([cluster.voters, cluster.pods.size], [[1, 2, 3, 4, 5], 5]);
  });

  test('repeats reconfigurations that did not reach the leader', () => {
    const cluster = readyCluster({ replicas: 3 });
    cluster.lostReconfigurations = 3;
    cluster.edit({ replicas: 5 });
    cluster.runUnderWrites();
    assert.deepEqual(cluster.voters, [1, 2, 3, 4, 5]);
  });

  test('can remove the leader', () => {
    const cluster = readyCluster({ replicas: 3 });
    cluster.tick();
    cluster.ensemble.leader = 3;
    cluster.tick();
    assert.equal(cluster.leader, 3);
    cluster.edit({ replicas: 1 });
    cluster.runUnderWrites();
    assert.deepEqual([cluster.voters, cluster.pods.size], [[1], 1]);
    assert.equal(cluster.status.phase, 'Ready');
  });

  test('with whenScaled: Delete deletes the volumes of former members before new ones of their names start', () => {
    const cluster = readyCluster({ replicas: 5, storage: { whenScaled: 'Delete' } });
    cluster.edit({ replicas: 1 });
    cluster.runUnderWrites();
    assert.deepEqual([...cluster.claims.keys()], ['data-test-0']);
    cluster.edit({ replicas: 3 });
    cluster.runUnderWrites();
    assert.deepEqual(cluster.voters, [1, 2, 3]);
    assert.equal(cluster.status.phase, 'Ready');
  });

  test('gives no vote to a member that does not synchronize, and removes it again when the manifest is reverted', () => {
    const cluster = readyCluster({ replicas: 3 });
    cluster.edit({ replicas: 5 });
    for (let second = 0; second < 20 && !cluster.pods.has('test-3'); second++) cluster.runUnderWrites(1);
    cluster.hang('test-3');
    cluster.runUnderWrites(90);
    assert.deepEqual(cluster.voters, [1, 2, 3]);
    assert.equal(cluster.condition('AtDesiredScale').reason, 'JoinBlocked');
    cluster.edit({ replicas: 3 });
    cluster.runUnderWrites();
    assert.equal(cluster.statefulSet?.spec.replicas, 3);
    assert.equal(cluster.status.phase, 'Ready');
  });

  test('begins after an update that was requested with it', () => {
    const cluster = readyCluster({ replicas: 3 });
    cluster.edit({ replicas: 5, image: 'good:2' });
    cluster.runUnderWrites(3);
    assert.equal(cluster.statefulSet?.spec.replicas, 3);
    cluster.runUnderWrites();
    assert.deepEqual([cluster.restarted.length, cluster.voters.length], [3, 5]);
    assert.equal(cluster.status.phase, 'Ready');
  });

  test('does not remove a voter whose pod an update is just replacing', () => {
    const cluster = readyCluster({ replicas: 3 });
    cluster.edit({ replicas: 1, image: 'good:2' });
    for (let second = 0; second < 20 && cluster.restarted.length === 0; second++) cluster.run(1);
    cluster.kubernetes.pods.delete('test-2');
    assert.ok(!cluster.plan().steps.some((step) => step.do === 'reconfigure'));
  });

  test('continues after a hibernation', () => {
    const cluster = readyCluster({ replicas: 1 });
    cluster.edit({ replicas: 3 });
    for (let second = 0; second < 20 && cluster.voters.length < 2; second++) cluster.run(1);
    cluster.edit({ hibernated: true });
    cluster.runUnderWrites();
    assert.equal(cluster.pods.size, 0);
    cluster.edit({ hibernated: false });
    cluster.runUnderWrites();
    assert.deepEqual(cluster.voters, [1, 2, 3]);
    assert.equal(cluster.status.phase, 'Ready');
  });

  test('removes the surplus members of an earlier, larger cluster whose volumes are there', () => {
    const cluster = readyCluster({ replicas: 5 });
    cluster.edit({ replicas: 3 });
    cluster.runUnderWrites();
    cluster.delete();
    cluster.reconcile();
    cluster.create({ replicas: 3 });
    cluster.runUnderWrites();
    assert.deepEqual([cluster.voters, cluster.pods.size], [[1, 2, 3], 3]);
    assert.equal(cluster.status.phase, 'Ready');
  });
});

describe('without an answer from any member, the operator', () => {
  test('removes no pod', () => {
    const cluster = readyCluster({ replicas: 5 });
    cluster.edit({ replicas: 3 });
    cluster.overrideObserved((observed) => ({ ...observed, reports: new Map() }));
    cluster.runUnderWrites();
    assert.equal(cluster.statefulSet?.spec.replicas, 5);
    assert.match(cluster.condition('AtDesiredScale').message, /^Waiting for a leader with a quorum/);
  });

  test('keeps the pod of a member that joined right before the operator crashed', () => {
    const cluster = readyCluster({ replicas: 3 });
    cluster.edit({ replicas: 5 });
    for (let second = 0; second < 20 && cluster.voters.length < 4; second++) {
      cluster.tick();
      const { steps } = cluster.plan();
      const joining = steps.findIndex((step) => step.do === 'reconfigure' && step.joining?.includes('server.4='));
      cluster.reconcile(joining === -1 ? Infinity : joining + 1);
    }
    assert.equal(cluster.voters.length, 4);
    assert.equal(cluster.status.membership?.voters.length, 3, 'the status does not list the new member yet');
    cluster.overrideObserved((observed) => ({ ...observed, reports: new Map() }));
    cluster.runUnderWrites();
    assert.equal(cluster.statefulSet?.spec.replicas, 4);
    cluster.overrideObserved();
    cluster.runUnderWrites();
    assert.equal(cluster.voters.length, 5);
  });
});

describe('a change that would endanger the quorum', () => {
  for (const replicas of [1, 5]) {
    test(`from 3 to ${replicas} replicas waits while a remaining member is absent`, () => {
      const cluster = readyCluster({ replicas: 3 });
      cluster.hang('test-0');
      cluster.runUnderWrites(15);
      cluster.edit({ replicas });
      const events = cluster.runUnderWrites(15);
      assert.deepEqual(cluster.voters, [1, 2, 3]);
      const { reason, message } = cluster.condition('AtDesiredScale');
      assert.equal(reason, 'QuorumEndangered');
      assert.match(
        message,
        /while other members are not in sync: test-0 \(.*\)\. Bring these members back, or set spec\.replicas back to 3$/,
      );
      assert.equal(events.filter((event) => event.reason === 'QuorumEndangered').length, 1);
      cluster.killPod('test-0');
      cluster.runUnderWrites();
      assert.equal(cluster.voters.length, replicas);
      assert.equal(cluster.status.phase, 'Ready');
    });
  }

  test('waits also where the remaining members would be a quorum with none to spare', () => {
    const cluster = readyCluster({ replicas: 5 });
    cluster.hang('test-0');
    cluster.runUnderWrites(15);
    cluster.edit({ replicas: 3 });
    cluster.runUnderWrites(15);
    assert.equal(cluster.voters.length, 5);
    assert.equal(cluster.condition('AtDesiredScale').reason, 'QuorumEndangered');
  });

  test('is none where the absent member is one that leaves: it leaves first', () => {
    const cluster = readyCluster({ replicas: 5 });
    cluster.stopNode(3);
    cluster.runUnderWrites(15);
    cluster.edit({ replicas: 3 });
    const events = cluster.runUnderWrites();
    assert.deepEqual([cluster.voters, cluster.pods.size], [[1, 2, 3], 3]);
    assert.equal(
      events.find(({ reason }) => reason === 'MemberLeaving')?.message,
      'Removing test-3 from the ensemble, which is absent (no pod yet). 4 voters remain',
    );
  });
});

describe('observers', () => {
  test('are scaled independently of the voters', () => {
    const cluster = readyCluster({ replicas: 3 });
    cluster.edit({ observers: { replicas: 2 } });
    cluster.runUnderWrites();
    assert.deepEqual(cluster.ensemble.committed?.observers, [10, 11]);
    assert.equal(cluster.status.observerReadiness, '2/2');
    assert.deepEqual(
      cluster.status.members?.map(({ name, id, voting, ready }) => ({ name, id, voting, ready })),
      [
        { name: 'test-0', id: 1, voting: true, ready: true },
        { name: 'test-1', id: 2, voting: true, ready: true },
        { name: 'test-2', id: 3, voting: true, ready: true },
        { name: 'test-observer-9', id: 10, voting: false, ready: true },
        { name: 'test-observer-10', id: 11, voting: false, ready: true },
      ],
    );
    cluster.edit({ replicas: 5, observers: { replicas: 1 } });
    cluster.runUnderWrites();
    assert.deepEqual([cluster.voters.length, cluster.ensemble.committed?.observers], [5, [10]]);
    cluster.edit({ observers: { replicas: 0 } });
    cluster.runUnderWrites();
    assert.equal(cluster.pods.size, 5);
    assert.equal(cluster.objects.has('StatefulSet/test-observer'), false);
    assert.equal(cluster.status.phase, 'Ready');
  });

  test('leave after an update, since members with an old super user password would reject the reconfiguration', () => {
    const cluster = readyCluster({ replicas: 3, observers: { replicas: 1 } });
    cluster.deleteSecret();
    cluster.operatorKey = 'another key';
    cluster.edit({ observers: { replicas: 0 } });
    for (let second = 0; second < 60; second++) {
      const isReconfigured = cluster.plan().steps.some((step) => step.do === 'reconfigure');
      if (isReconfigured) assert.equal(cluster.restarted.length, 4);
      cluster.runUnderWrites(1);
    }
    assert.equal(cluster.pods.size, 3);
    assert.equal(cluster.status.phase, 'Ready');
  });

  test('leave during an update that is blocked', () => {
    const cluster = readyCluster({ replicas: 3, observers: { replicas: 1 } });
    cluster.edit({ image: 'crashing:1', observers: { replicas: 0 } });
    cluster.runUnderWrites(60);
    assert.equal(cluster.objects.has('StatefulSet/test-observer'), false);
    assert.equal(cluster.status.phase, 'Degraded');
  });

  test('are updated before the voters', () => {
    const cluster = readyCluster({ replicas: 3, observers: { replicas: 1 } });
    cluster.edit({ image: 'good:2' });
    cluster.runUnderWrites();
    assert.deepEqual(cluster.restarted, ['test-observer-9', 'test-2', 'test-1', 'test-0']);
  });

  test('that are absent do not keep voters from joining', () => {
    const cluster = readyCluster({ replicas: 3, observers: { replicas: 1 } });
    cluster.stopNode(9);
    cluster.edit({ replicas: 5 });
    cluster.runUnderWrites();
    assert.equal(cluster.voters.length, 5);
    assert.equal(cluster.condition('MembersHealthy').reason, 'MembersNotReady');
    cluster.edit({ observers: { replicas: 0 } });
    cluster.runUnderWrites();
    assert.equal(cluster.status.phase, 'Ready');
  });
});

describe('a cluster test-observer, whose StatefulSet has the name that the observers of this cluster need', () => {
  test('prevents only the observers: voters are updated and scaled', () => {
    const cluster = readyCluster();
    cluster.createNamesake();
    cluster.edit({ image: 'good:2' });
    cluster.run(40);
    assert.deepEqual([cluster.status.phase, cluster.outdated], ['Ready', []]);
    cluster.edit({ replicas: 5, observers: { replicas: 1 } });
    cluster.runUnderWrites();
    assert.deepEqual(cluster.voters, [1, 2, 3, 4, 5]);
    const { reason, message } = cluster.condition('AtDesiredScale');
    assert.equal(reason, 'NameConflict');
    assert.match(
      message,
      /^No observer can run: StatefulSet test-observer \(of CoordinationCluster test-observer\) already exists/,
    );
    assert.doesNotMatch(message, /delete/i);
    cluster.deleteNamesake();
    cluster.runUnderWrites();
    assert.equal(cluster.status.phase, 'Ready');
    assert.equal(cluster.status.observerReadiness, '1/1');
  });

  test('may have left a volume that an observer would use: its data belong to another ensemble', () => {
    const cluster = readyCluster();
    cluster.overrideObserved((observed) => ({ ...observed, foreignClaims: new Set(['data-test-observer-9']) }));
    cluster.edit({ observers: { replicas: 1 } });
    cluster.run(10);
    assert.ok(!cluster.pods.has('test-observer-9'));
    assert.match(
      cluster.status.message ?? '',
      /^test-observer-9 cannot be added: its volume would be data-test-observer-9/,
    );
    cluster.overrideObserved();
    cluster.run();
    assert.equal(cluster.status.phase, 'Ready');
  });
});

describe('a configuration in the status that is newer than the one that the leader reports', () => {
  function record(cluster: FakeCluster, membership: MembershipStatus): void {
    cluster.resource = { ...cluster.resource, status: { ...cluster.status, membership } };
  }

  test('is ignored once a majority of its voters serves with an older one: the volumes were restored', () => {
    const cluster = readyCluster();
    record(cluster, { version: 'ffff', voters: [1, 2, 3, 4, 5], observers: [] });
    cluster.edit({ replicas: 5 });
    cluster.runUnderWrites(60);
    assert.deepEqual(cluster.voters, [1, 2, 3, 4, 5]);
    assert.equal(cluster.status.phase, 'Ready');
  });

  test('is respected while too few of its voters serve: the others may have it', () => {
    const cluster = readyCluster();
    record(cluster, { version: 'ffff', voters: [1, 4, 5], observers: [] });
    for (const node of [3, 4]) cluster.stopNode(node);
    cluster.edit({ replicas: 5 });
    cluster.runUnderWrites(20);
    assert.deepEqual(cluster.voters, [1, 2, 3]);
    assert.match(cluster.condition('AtDesiredScale').message, /^Waiting for a leader/);
    for (const node of [3, 4]) cluster.startNode(node);
    cluster.runUnderWrites(60);
    assert.equal(cluster.status.phase, 'Ready');
  });

  test('is ignored where the status was copied from another cluster', () => {
    const original = readyCluster();
    record(original, { version: 'ffff', voters: [1, 2, 3], observers: [] });
    const { bootstrap, ...status } = original.status;
    assert.ok(bootstrap);
    const cluster = new FakeCluster({ replicas: 1 });
    cluster.resource = { ...cluster.resource, status: { ...status, bootstrap: { ...bootstrap, id: 'another' } } };
    cluster.runUnderWrites();
    assert.equal(cluster.status.phase, 'Ready');
    assert.deepEqual(cluster.status.membership?.voters, [1]);
  });

  test('is ignored where its version is not a hexadecimal number', () => {
    const cluster = readyCluster();
    record(cluster, { version: 'unknown', voters: [1], observers: [] });
    cluster.edit({ replicas: 5 });
    cluster.runUnderWrites(60);
    assert.deepEqual(cluster.voters, [1, 2, 3, 4, 5]);
  });
});
