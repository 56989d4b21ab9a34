import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mountsRestoreSource } from '../../../resources/backup/restore.ts';
import type { Pod } from '../../../resources/kubernetes.ts';
import { BACKUP_CLAIM } from '../../testing/fake-snapshot-checks.ts';
import { SNAPSHOT_WRITE } from '../../testing/fake-containers.ts';
import { readyCluster, type FakeCluster } from '../../testing/fake-cluster.ts';

const BUCKET = { s3: { bucket: 'backups', key: 'zoo.gz' } };
const VOLUME = { volume: { claimName: 'disk', file: 'zoo.gz' } };
/** Sessions of 4 s keep the runs short. */
const SPEC = { config: { maxSessionTimeout: 4000 } };

function clusterWithWrites(spec: object = {}): FakeCluster {
  const cluster = readyCluster({ ...SPEC, ...spec });
  cluster.snapshotChecks.outcome = { sha256: 'ab'.repeat(32), nextEpoch: 1001, timeline: 'first' };
  cluster.restoreClaim = BACKUP_CLAIM;
  for (let write = 0; write < 20; write++) cluster.write();
  cluster.run(2);
  return cluster;
}

function withLostQuorum(spec: object = {}): FakeCluster {
  const cluster = clusterWithWrites(spec);
  cluster.losePersistentVolume('data-test-0');
  cluster.wipeDisk('test-2');
  cluster.run(3);
  return cluster;
}

const token = (cluster: FakeCluster): string => cluster.status.confirmationToken ?? '';
const restore = (cluster: FakeCluster, source: object = BUCKET) =>
  cluster.edit({ restore: { ...source, confirm: token(cluster) } });
const recover = (cluster: FakeCluster, change: object = {}) =>
  cluster.edit({ recover: { survivor: 'test-1', zxid: '0x14', confirm: token(cluster), ...change } });
const initArgs = (cluster: FakeCluster): string =>
  cluster.statefulSet?.spec.template.spec.initContainers?.[0]?.args.join(' ') ?? '';

function runUntil(cluster: FakeCluster, phase: string): void {
  for (let second = 0; cluster.status.recovery?.phase !== phase; second++) {
    assert.ok(second < 60, `no phase ${phase}: ${cluster.status.message}`);
    cluster.run(1);
  }
}

function assertReady(cluster: FakeCluster, lastWrites: readonly number[]): void {
  cluster.run(30);
  assert.equal(cluster.status.phase, 'Ready', cluster.status.message ?? '');
  assert.deepEqual(cluster.lastWrites, lastWrites);
  assert.equal(cluster.endpoints.length, lastWrites.length);
}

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

test('a restore that hibernation interrupts says so, also when it is cancelled, and then goes on', () => {
  for (const isCancelled of [false, true]) {
    const cluster = clusterWithWrites();
    restore(cluster);
    runUntil(cluster, 'Stopping');
    cluster.edit({ hibernated: true });
    runUntil(cluster, 'Starting');
    if (isCancelled) cluster.edit({ restore: undefined });
    cluster.run(20);
    assert.match(cluster.status.message ?? '', /Set spec.hibernated to false$/);
    cluster.edit({ hibernated: false });
    runUntil(cluster, isCancelled ? 'Cancelled' : 'Completed');
    assertReady(cluster, Array(3).fill(isCancelled ? 20 : SNAPSHOT_WRITE));
  }
});

test('a restore in place keeps objects and volumes, restarts each member once, and happens once', () => {
  const cluster = clusterWithWrites({ observers: { replicas: 1 } });
  cluster.run(10);
  const identities = () =>
    [...cluster.objects.values(), ...cluster.claims.values()]
      .filter(({ kind }) => ['Service', 'Secret', 'PersistentVolumeClaim'].includes(kind))
      .map(({ metadata }) => metadata.uid);
  const before = identities();
  restore(cluster);
  runUntil(cluster, 'Completed');
  assertReady(cluster, [SNAPSHOT_WRITE, SNAPSHOT_WRITE, SNAPSHOT_WRITE, SNAPSHOT_WRITE]);
  assert.deepEqual(identities(), before);
  assert.deepEqual(cluster.restarted, []);
  assert.deepEqual(
    [...cluster.disks.values()].map(({ setAside }) => setAside?.lastWrite),
    [20, 20, 20, 20],
  );

  cluster.write();
  cluster.wipeDisk('test-0');
  assert.equal(cluster.disks.get('data-test-0')?.lastWrite, undefined, 'its pod does not restore a second time');
  assertReady(cluster, [6, 6, 6, 6]);
});

for (const replicas of [1, 3, 5]) {
  test(`${replicas} voters are restored from a volume that only one node can mount, which is free again at the end`, () => {
    const cluster = clusterWithWrites({ replicas, observers: { replicas: 1 } });
    cluster.run(10);
    restore(cluster, VOLUME);
    runUntil(cluster, 'Completed');
    assert.deepEqual([...cluster.pods.values()].filter(mountsRestoreSource), []);
    assertReady(cluster, Array<number>(replicas + 1).fill(SNAPSHOT_WRITE));
    assert.deepEqual(cluster.restarted, []);
  });
}

test('the next voter reads the volume if no node can run the first', () => {
  const cluster = clusterWithWrites();
  cluster.setVolumeReachable('test-0', false);
  restore(cluster, VOLUME);
  runUntil(cluster, 'Completed');
  assert.equal(cluster.status.recovery?.survivor?.name, 'test-1');
  assert.deepEqual(cluster.lastWrites, [20, SNAPSHOT_WRITE, SNAPSHOT_WRITE]);
});

test('the member that has read the volume is named if it loses the data before the others have it', () => {
  const cluster = clusterWithWrites();
  restore(cluster, VOLUME);
  runUntil(cluster, 'Starting');
  cluster.run(3);
  cluster.wipeDisk('test-0');
  cluster.run(5);
  assert.match(
    cluster.status.message ?? '',
    /^test-0 cannot start: its volume data-test-0 is empty\. Remove spec\.recover/,
  );
});

test('the check of a volume runs on the node of the archiver that has it mounted', () => {
  const cluster = clusterWithWrites();
  cluster.edit({ archive: { destination: { volume: { claimName: 'disk' } }, retention: '7d', baseInterval: '24h' } });
  restore(cluster, { archive: {} });
  const checkWith = (spec: Pod['spec'] & object): string => {
    const pods = [{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'test-archiver-a' }, spec }];
    const { steps } = cluster.plan({ ...cluster.observe(), archiver: { pods } });
    return JSON.stringify(steps.find((step) => step.do === 'create' && step.kind === 'Job'));
  };
  assert.match(checkWith({ nodeName: 'node-1' }), /"podAffinity":\{"required[^\]]*"test"[^\]]*"archiver"/);
  assert.match(checkWith({}), /"podAffinity":\{"preferred[^\]]*"archiver"/);
});

test('a manifest with a request does nothing to a new cluster on the same volumes', () => {
  const cluster = clusterWithWrites();
  restore(cluster);
  const { spec } = cluster.resource;
  cluster.delete();
  cluster.run(5);
  cluster.create(spec);
  cluster.run(30);
  assert.deepEqual(cluster.lastWrites, [20, 20, 20]);
  assert.equal(cluster.condition('Accepted').reason, 'RecoveryRejected');
  assert.match(
    cluster.status.message ?? '',
    new RegExp(`the request is ignored.*set spec.restore.confirm to ${token(cluster)}`),
  );
});

test('volumes of different timelines, as a cluster that is deleted during a restore leaves them, are named', () => {
  const cluster = clusterWithWrites();
  const restored = { timeline: { id: 'new' }, serving: false, state: 'looking' } as const;
  cluster.overrideObserved((observed) => ({
    ...observed,
    reports: new Map(
      [...observed.reports].map(([name, one]) => [name, name === 'test-1' ? { ...one, ...restored } : one]),
    ),
  }));
  cluster.run(1);
  assert.match(
    cluster.status.message ?? '',
    /different timelines.*: test-0 \(never restored\), test-1 \(timeline new\), test-2 \(never restored\)/,
  );
});

test('the ensemble serves on while the source is unusable, or the image too old', () => {
  const cluster = clusterWithWrites();
  cluster.snapshotChecks.outcome = { error: 'ZK_NO_SUCH_POINT: the archive begins at 14:00' };
  restore(cluster);
  cluster.run(10);
  assert.match(cluster.status.message ?? '', /begins at 14:00\. Correct spec\.restore/);
  assert.equal(cluster.serving.length, 3);
  cluster.snapshotChecks.outcome = { sha256: 'ab'.repeat(32) };
  cluster.snapshotChecks.deleteFinishedJobs();
  cluster.run(10);
  assert.match(cluster.status.message ?? '', /image cannot restore in place/);
  assert.deepEqual(cluster.lastWrites, [20, 20, 20]);
});

test('every member restores the point that the check resolved, and each request has a higher epoch', () => {
  const cluster = clusterWithWrites();
  const archive = { destination: { s3: { bucket: 'backups' } }, to: '2026-01-01T00:00:00Z' };
  const epochs = [1, 2].map(() => {
    restore(cluster, { archive });
    runUntil(cluster, 'Starting');
    cluster.run(1);
    assert.match(
      initArgs(cluster),
      /^restore s3:..backups.default.test.archive. .data --replace --to 0x5 --timeline first --epoch/,
    );
    assertReady(cluster, [5, 5, 5]);
    return cluster.status.recovery?.epoch;
  });
  assert.deepEqual(epochs, [1001, 2002]);
});

test('no member starts before the longest session has timed out, and no client is admitted before the end', () => {
  const cluster = clusterWithWrites({ config: { maxSessionTimeout: 25_000 } });
  restore(cluster);
  runUntil(cluster, 'Stopping');
  let secondsWithoutPods = 0;
  while (cluster.status.recovery?.phase !== 'Completed') {
    cluster.run(1);
    if (cluster.pods.size === 0) secondsWithoutPods++;
    if (secondsWithoutPods > 0) assert.deepEqual(cluster.endpoints, []);
    assert.equal(cluster.status.phase, 'Recovering');
  }
  assert.ok(secondsWithoutPods >= 25, `${secondsWithoutPods} s`);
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

test('a volume of the old timeline that returns later is rebuilt', () => {
  const cluster = clusterWithWrites();
  cluster.stopNode(2);
  restore(cluster);
  runUntil(cluster, 'Completed');
  cluster.run(5);
  cluster.startNode(2);
  assertReady(cluster, [5, 5, 5]);
});

test('after the loss of all volumes the status advises a restore, which works', () => {
  const cluster = clusterWithWrites();
  for (const index of [0, 1, 2]) cluster.losePersistentVolume(`data-test-${index}`);
  cluster.run(3);
  assert.match(cluster.status.message ?? '', /data of all voters are lost.*kubectl zab restore/);
  restore(cluster);
  assertReady(cluster, [5, 5, 5]);
});

for (const phase of ['Stopping', 'Starting']) {
  for (const seconds of [0, 1, 2]) {
    test(`a request that is removed ${seconds} s into ${phase} leaves the old data`, () => {
      const cluster = clusterWithWrites();
      restore(cluster);
      runUntil(cluster, phase);
      cluster.run(seconds);
      cluster.edit({ restore: undefined });
      assertReady(cluster, [20, 20, 20]);
      assert.equal(cluster.status.recovery?.phase, 'Cancelled');
    });
  }
}

for (const [what, lastZxid, hours] of [
  ['a client has used the restored data', '0x3ea00000001', 0],
  ['the members may have purged the old data', '0x3ea00000000', 24],
] as const) {
  test(`a request that is removed after ${what} is completed, and says so`, () => {
    const cluster = clusterWithWrites();
    restore(cluster);
    runUntil(cluster, 'Starting');
    cluster.run(2);
    cluster.kubernetes.nowMs += hours * 3_600_000;
    cluster.overrideObserved((observed) => ({
      ...observed,
      reports: new Map([...observed.reports].map(([name, report]) => [name, { ...report, lastZxid }])),
    }));
    cluster.edit({ restore: undefined });
    assert.ok(cluster.run(1).some(({ message }) => message.includes('removed or changed too late')));
    assert.equal(cluster.status.recovery?.phase, 'Completed');
    cluster.overrideObserved();
    assertReady(cluster, [5, 5, 5]);
  });
}

test('a cancellation ends without volumes that no node can use, and these return to the old data later', () => {
  const cluster = clusterWithWrites();
  restore(cluster);
  runUntil(cluster, 'Starting');
  cluster.run(2);
  for (const name of ['test-0', 'test-2']) cluster.setVolumeReachable(name, false);
  cluster.edit({ restore: undefined });
  runUntil(cluster, 'Cancelled');
  assert.match(cluster.status.message ?? '', /test-0, test-2 cannot start now/);
  assert.deepEqual(cluster.lastWrites, [SNAPSHOT_WRITE, 20, SNAPSHOT_WRITE]);
  recover(cluster, { zxid: '0x1' });
  runUntil(cluster, 'Rejected');
  cluster.edit({ recover: undefined });

  cluster.setVolumeReachable('test-0', true);
  cluster.run(5);
  assert.deepEqual(cluster.status.recovery?.toReinstate?.members, ['test-2']);
  assert.equal(cluster.condition('Available').status, 'True');
  cluster.setVolumeReachable('test-2', true);
  assertReady(cluster, [20, 20, 20]);
  assert.equal(initArgs(cluster), '');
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
