import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  assertReady,
  clusterWithWrites,
  recover,
  restore,
  runUntil,
  withLostQuorum,
} from '../../testing/recovery-requests.ts';

test('no request stops members that could not start again without a Secret', () => {
  for (const [cluster, request] of [
    [clusterWithWrites(), restore],
    [withLostQuorum(), recover],
  ] as const) {
    const pods = () => [...cluster.pods.values()].map(({ metadata }) => metadata.uid);
    const before = pods();
    cluster.edit({ clientAuthentication: { usersSecret: { name: 'users' } } });
    request(cluster);
    cluster.run(20);
    assert.deepEqual([cluster.status.recovery?.phase, pods()], ['Rejected', before]);
    assert.match(cluster.status.recovery?.message ?? '', /^no member could start again\. Secret users /);
  }
});

test('a lost quorum is never recovered by itself, and continues from the survivor once confirmed', () => {
  const cluster = withLostQuorum();
  cluster.run(120);
  assert.match(cluster.status.message ?? '', /only test-1 may still have the data.*kubectl zab recover/);
  assert.equal(cluster.leader, undefined);
  recover(cluster);
  assertReady(cluster, [20, 20, 20]);
  assert.equal(cluster.disks.get('data-test-1')?.setAside?.lastWrite, 20);
});

test('no member stops for a recovery whose epoch the members without data would reject', () => {
  const cluster = withLostQuorum();
  const lastZxid = `0x${(999_500 * 2 ** 32 + 20).toString(16)}`;
  cluster.reportChanges.set('test-1', { lastZxid });
  recover(cluster, { zxid: lastZxid });
  cluster.run(3);
  assert.equal(cluster.status.recovery?.phase, 'Rejected');
  assert.match(cluster.status.recovery.message ?? '', /used up the epochs up to 1000000\./);
});

for (const [what, change, message] of [
  [
    'another zxid',
    { zxid: '0x13' },
    /test-1 is at zxid 0x14, but the request names 0x13\. The newest data is on test-1, at zxid 0x14/,
  ],
  ['an empty member', { survivor: 'test-2', zxid: '0x0' }, /test-2 does not have the newest data\. .* on test-1/],
  ['a member that is down', { survivor: 'test-0' }, /test-0 does not answer/],
  ['no member', { survivor: 'other-1' }, /other-1 is not a voter of this cluster/],
  ['a stale token', { confirm: 't0' }, /confirm differs from status\.confirmationToken/],
] as const) {
  test(`a confirmation that names ${what} is rejected`, () => {
    const cluster = withLostQuorum();
    const pods = [...cluster.pods.values()].map(({ metadata }) => metadata.uid);
    recover(cluster, change);
    cluster.run(20);
    assert.match(cluster.status.message ?? '', message);
    assert.deepEqual(
      [...cluster.pods.values()].map(({ metadata }) => metadata.uid),
      pods,
    );
    recover(cluster);
    assertReady(cluster, [20, 20, 20]);
  });
}

test('the survivor is the voter with the highest epoch, even if another one has logged more in an earlier epoch', () => {
  const cluster = withLostQuorum();
  cluster.overrideObserved((observed) => {
    const data = (name: string) => (name === 'test-1' ? { currentEpoch: 4 } : { currentEpoch: 5, lastZxid: '0x13' });
    return {
      ...observed,
      reports: new Map([...observed.reports].map(([name, one]) => [name, { ...one, ...data(name) }])),
    };
  });
  recover(cluster);
  cluster.run(1);
  assert.match(
    cluster.status.message ?? '',
    /test-1 does not have the newest data\. The newest data is on test-2, at zxid 0x13/,
  );
});

test('a request that met a quorum is not carried out when the quorum is lost later', () => {
  const cluster = clusterWithWrites();
  recover(cluster);
  cluster.run(3);
  assert.match(cluster.status.message ?? '', /has a quorum/);
  cluster.wipeDisk('test-0');
  cluster.wipeDisk('test-2');
  cluster.run(60);
  assert.equal(cluster.status.recovery?.phase, 'Rejected');
  assert.equal(cluster.leader, undefined);
});

test('a serving ensemble is not recovered while the cache lacks the pods of its followers', () => {
  const cluster = clusterWithWrites();
  const survivor = cluster.status.leader;
  cluster.overrideObserved((observed) => ({
    ...observed,
    pods: observed.pods.filter(({ metadata }) => metadata.name === survivor),
  }));
  recover(cluster, { survivor });
  cluster.run(3);
  assert.equal(cluster.status.recovery?.phase, 'Rejected');
  assert.match(cluster.status.recovery.message ?? '', /still has a leader/);
  assert.equal(cluster.serving.length, 3);
});

test('a survivor whose volume would end with its pod is not stopped', () => {
  const cluster = withLostQuorum();
  cluster.deleteClaim('data-test-1');
  recover(cluster);
  cluster.run(20);
  assert.match(cluster.status.message ?? '', /marked for deletion.*--from-dir/);
  assert.equal(cluster.disks.get('data-test-1')?.lastWrite, 20);
});

test('a survivor whose volume is lost during the recovery is named, and no empty ensemble is formed', () => {
  const cluster = withLostQuorum();
  recover(cluster);
  runUntil(cluster, 'Starting');
  cluster.losePersistentVolume('data-test-1');
  cluster.run(30);
  assert.match(
    cluster.status.message ?? '',
    /^test-1 cannot start: the PersistentVolume .* is gone\. Remove spec\.recover/,
  );
  assert.equal(cluster.leader, undefined);
});

const GIVE_UP = /no node can use the volumes of test-0, test-2.*kubectl delete pvc data-test-0 data-test-2/;

test('a request is rejected at once while no node can use the volumes of a majority, and works once they are given up', () => {
  const cluster = clusterWithWrites();
  for (const name of ['test-0', 'test-2']) cluster.setVolumeReachable(name, false);
  cluster.run(2);
  for (const request of [restore, recover]) {
    cluster.edit({ restore: undefined });
    request(cluster);
    cluster.run(2);
    assert.equal(cluster.status.recovery?.phase, 'Rejected');
    assert.match(cluster.status.message ?? '', GIVE_UP);
  }
  for (const name of ['data-test-0', 'data-test-2']) cluster.deleteClaim(name);
  recover(cluster);
  assertReady(cluster, [20, 20, 20]);
});

test('a recovery names the volumes that have become unreachable, and continues once they are given up', () => {
  const cluster = withLostQuorum();
  recover(cluster);
  runUntil(cluster, 'Starting');
  cluster.loseVolume('data-test-0');
  cluster.run(1);
  for (const name of ['test-0', 'test-2']) cluster.setVolumeReachable(name, false);
  cluster.run(5);
  assert.equal(cluster.condition('Progressing').reason, 'RecoveryBlocked');
  assert.match(cluster.status.message ?? '', GIVE_UP);
  for (const name of ['data-test-0', 'data-test-2']) cluster.deleteClaim(name);
  assertReady(cluster, [20, 20, 20]);
});

test('a member on a lost node holds the recovery until it is confirmed to be off', () => {
  const cluster = clusterWithWrites();
  cluster.loseNode(0);
  cluster.wipeDisk('test-2');
  cluster.run(2);
  recover(cluster);
  cluster.run(90);
  assert.equal(cluster.status.recovery?.phase, 'Stopping');
  assert.match(cluster.status.message ?? '', /test-0 does not terminate.*kubectl delete node node-0$/);
  cluster.killPod('test-0');
  assertReady(cluster, [20, 20, 20]);
});

test('the operator may crash after any write of any reconcile', () => {
  for (let reconcile = 0; reconcile < 14; reconcile++) {
    for (let writes = 0; writes < 14; writes += 1 + (reconcile % 2)) {
      const cluster = withLostQuorum();
      recover(cluster);
      cluster.run(reconcile);
      cluster.reconcile(writes);
      // The next operator takes a while to get the lease.
      for (let second = 0; second < 3; second++) cluster.tick();
      cluster.run(16);
      assert.deepEqual([cluster.status.phase, ...cluster.lastWrites], ['Ready', 20, 20, 20], `${reconcile}, ${writes}`);
    }
  }
});
