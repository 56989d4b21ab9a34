import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFormerCondition } from '../../../api/former-names.ts';
import { readyCluster, type FakeCluster } from '../testing/fake-cluster.ts';

function formerOf({ status: { conditions = [] } }: FakeCluster): Record<string, string> {
  const former = conditions.filter(isFormerCondition);
  return Object.fromEntries(former.map(({ type, status, reason }) => [type, `${status} ${reason}`]));
}

/** The values that a former condition has within the next seconds, in their order. */
function history(cluster: FakeCluster, type: string, seconds = 30): (string | undefined)[] {
  const values = Array.from({ length: seconds }, () => {
    cluster.run(1);
    return formerOf(cluster)[type];
  });
  return values.filter((value, index) => index === 0 || value !== values[index - 1]);
}

test('a ready cluster has the conditions of version 0.1, with their reasons', () => {
  assert.deepEqual(formerOf(readyCluster()), {
    Scaling: 'False AsDeclared',
    Degraded: 'False AllMembersServe',
    DiskSpaceLow: 'False EnoughSpace',
    Hibernated: 'False NotSet',
    Paused: 'False NotSet',
  });
});

test('Scaling is True while members join', () => {
  const cluster = readyCluster();
  cluster.edit({ replicas: 5 });
  assert.deepEqual(history(cluster, 'Scaling'), ['True MembersChange', 'False AsDeclared']);
});

test('Degraded is True while a member is absent, but not in an update', () => {
  const cluster = readyCluster();
  cluster.edit({ image: 'good:2' });
  assert.deepEqual(history(cluster, 'Degraded'), ['False AllMembersServe']);
  cluster.stopNode(1);
  assert.deepEqual(history(cluster, 'Degraded', 5), ['True MembersNotReady']);
});

test('DiskSpaceLow is True for a volume that is nearly full, and not for other problems of the storage', () => {
  for (const [change, expected] of [
    [{ volume: { bytes: 100, freeBytes: 1 } }, 'True VolumesNearlyFull'],
    [{ dataSize: { bytes: 99, bytesMax: 100 } }, 'False EnoughSpace'],
  ] as const) {
    const cluster = readyCluster();
    cluster.overrideObserved((observed) => ({
      ...observed,
      reports: new Map([...observed.reports].map(([name, report]) => [name, { ...report, ...change }])),
    }));
    assert.deepEqual(history(cluster, 'DiskSpaceLow', 2), [expected]);
    assert.equal(cluster.condition('StorageHealthy').status, 'False');
  }
});

test('Hibernated is True only once the members have ended, which a pause prevents', () => {
  const cluster = readyCluster();
  cluster.edit({ hibernated: true, paused: true });
  assert.deepEqual(history(cluster, 'Hibernated', 3), ['False Paused']);
  assert.equal(formerOf(cluster)['Paused'], 'True SetInManifest');
  cluster.edit({ paused: false });
  assert.deepEqual(history(cluster, 'Hibernated', 5), ['False MembersEnding', 'True AllMembersEnded']);
});
