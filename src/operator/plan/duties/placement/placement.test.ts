import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { fenceAnnotation } from '../../../resources/names.ts';
import type { Service } from '../../../resources/kubernetes.ts';
import type { Level } from '../../model/observed.ts';
import { readyCluster, type FakeCluster } from '../../testing/fake-cluster.ts';

/** @param places `zone/node` of each pod, in the order of the pods. */
function place(cluster: FakeCluster, places: readonly string[], vacant: readonly Level[] = []): FakeCluster {
  cluster.overrideObserved((observed) => {
    const names = observed.pods.map(({ metadata }) => metadata.name).sort();
    const entries = names.map((name, index) => {
      const [zone, node = name] = places[index]?.split('/') ?? [];
      return [name, { zone, node }] as const;
    });
    return { ...observed, topology: { places: new Map(entries), vacant: new Set(vacant) } };
  });
  return cluster;
}

describe('the leadership', () => {
  const preferring = (...leaderZones: string[]) => place(readyCluster({ placement: { leaderZones } }), ['a', 'b', 'c']);

  test('moves once, to the best zone that has a voter', () => {
    const cluster = preferring('z', 'c', 'b');
    cluster.run(5);
    cluster.kubernetes.nowMs += 3_600_000;
    cluster.run(5);
    assert.deepEqual([cluster.status.leader, cluster.requests.length], ['test-2', 1]);
  });

  test('that keeps returning is moved only every five minutes', () => {
    const cluster = preferring('c');
    for (let minute = 0; minute < 9; minute++) {
      cluster.ensemble.leader = 1;
      cluster.run(2);
      cluster.kubernetes.nowMs += 58_000;
    }
    assert.equal(cluster.requests.length, 2);
  });

  test('is not given to a fenced member, nor moved while a member is sick', () => {
    const [fenced, sick] = [preferring('c'), preferring('c')];
    fenced.annotate(fenceAnnotation('test-2'), 'true');
    sick.reportChanges.set('test-1', { sickness: { cause: 'slowDisk' } });
    for (const cluster of [fenced, sick]) cluster.run(5);
    assert.deepEqual([...fenced.requests, ...sick.requests], []);
  });
});

describe('the status', () => {
  const warning = (places: string[], vacant: Level[] = []) => {
    const cluster = place(readyCluster({ replicas: places.length }), places, vacant);
    const events = cluster.run(3).filter(({ reason }) => reason === 'VotersConcentrated');
    const found = /The (\w+ \w+) has a majority/.exec(cluster.condition('MembersHealthy').message)?.[1];
    assert.deepEqual([cluster.status.phase, events.length], ['Ready', found === undefined ? 0 : 1]);
    return found;
  };

  test('warns of a majority in one place, if that can be avoided', () => {
    assert.equal(warning(['a/n', 'a/n', 'b/m'], ['node']), 'node n');
    assert.equal(warning(['a', 'a', 'b'], ['zone']), 'zone a');
    assert.equal(warning(['a', 'a', 'a', 'b', 'c']), 'zone a');
    assert.equal(warning(['a', 'a', 'b']), undefined);
    assert.equal(warning(['a', 'a', 'b', 'b', 'c'], ['zone']), undefined);
    assert.equal(warning(['a'], ['zone', 'node']), undefined);
  });

  test('warns of leader zones without a voter', () => {
    const cluster = place(readyCluster({ placement: { leaderZones: ['z'] } }), ['a', 'b', 'c']);
    cluster.run(1);
    assert.match(cluster.condition('MembersHealthy').message, /leaderZones\. The voters run in a, b, c/);
  });
});

test('the client Service keeps clients in their zone only on request', () => {
  const distribution = (spec: object) =>
    (readyCluster(spec).objects.get('Service/test-client') as Service).spec.trafficDistribution;
  assert.deepEqual(
    [distribution({}), distribution({ placement: { keepClientsInZone: true } })],
    [undefined, 'PreferClose'],
  );
});

describe('clients', () => {
  /**
   * Adds two observers, and lets five minutes pass.
   * @param known How many of the members the clients know. They choose among them in turn.
   */
  function addObservers(clientsPerVoter: number, known: number, placement: object = {}) {
    const cluster = readyCluster({ placement });
    cluster.edit({ observers: { replicas: 2 } });
    cluster.run(20);
    const names = [...cluster.pods.keys()];
    const counts = new Map(names.map((name, index) => [name, index < 3 ? clientsPerVoter : 0]));
    const add = (name = '', count: number) => counts.set(name, (counts.get(name) ?? 0) + count);
    let [moved, roundMax] = [0, 0];
    for (let step = 0; step < 60; step++) {
      for (const [name, clients] of counts) cluster.reportChanges.set(name, { clients });
      cluster.kubernetes.nowMs += 4000;
      cluster.run(1);
      const movedBefore = moved;
      for (const { podName, request } of cluster.requests.splice(0)) {
        const count = 'moveClients' in request ? request.moveClients : assert.fail();
        add(podName, -count);
        for (const end = moved + count; moved < end; moved++) add(names[moved % known], 1);
      }
      roundMax = Math.max(roundMax, moved - movedBefore);
    }
    return { cluster, counts: [...counts.values()], moved, roundMax };
  }

  test('spread over new members, a tenth at a time', () => {
    for (const clientsPerVoter of [10, 1000]) {
      const { counts, roundMax } = addObservers(clientsPerVoter, 5);
      assert.ok(Math.max(...counts) <= (1.3 * 3 * clientsPerVoter) / 5, counts.join());
      assert.ok(roundMax <= 0.3 * clientsPerVoter, `${roundMax} in one round`);
    }
  });

  test('that do not know the new members are soon left alone', () => {
    assert.equal(addObservers(1000, 3).moved, 300);
  });

  test('stay if they are few, or if the manifest says so', () => {
    assert.deepEqual([addObservers(7, 5).moved, addObservers(100, 5, { balanceSessions: false }).moved], [0, 0]);
  });

  test('stay if no member has started recently, or if they are kept in a zone with one member', () => {
    const [calm, zonal] = [readyCluster(), readyCluster({ placement: { keepClientsInZone: true } })];
    calm.kubernetes.nowMs += 600_000;
    for (const cluster of [calm, zonal]) {
      place(cluster, ['a', 'b', 'c']).reportChanges.set('test-0', { clients: 100 });
      cluster.run(20);
      assert.deepEqual(cluster.requests, []);
    }
  });
});
