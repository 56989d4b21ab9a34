import assert from 'node:assert/strict';
import { test } from 'node:test';
import { markedEpochs } from '../../../resources/backup/recovery.ts';
import { mountsRestoreSource } from '../../../resources/backup/restore.ts';
import type { Pod } from '../../../resources/kubernetes.ts';
import { SNAPSHOT_WRITE } from '../../testing/fake-containers.ts';
import { MAY_ONLY_VOTE } from '../../testing/fake-ensemble.ts';
import {
  assertReady,
  BUCKET,
  clusterWithWrites,
  initArgs,
  restore,
  runUntil,
  token,
  VOLUME,
} from '../../testing/recovery-requests.ts';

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

test('the data of a member of another timeline can be given up while a majority serves', () => {
  const cluster = clusterWithWrites();
  cluster.reportChanges.set('test-1', { timeline: { id: 'new' }, serving: false, state: 'looking' });
  cluster.run(1);
  assert.match(
    cluster.status.message ?? '',
    /give up the other data with kubectl delete pvc\/data-test-1 pod\/test-1\./,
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

test('minEpoch raises the first epoch, and never lowers it', () => {
  const cluster = clusterWithWrites();
  const epochs = [1, 2].map(() => {
    restore(cluster, { ...BUCKET, minEpoch: 5000 });
    runUntil(cluster, 'Starting');
    cluster.run(1);
    const [, epoch] = /--epoch (\d+)/.exec(initArgs(cluster)) ?? [];
    assertReady(cluster, [5, 5, 5]);
    return epoch;
  });
  assert.deepEqual(epochs, ['5000', '6001']);
});

test('the epoch of a request is not used again after the status is lost, even if no member has reported it', () => {
  for (const isCancelled of [false, true]) {
    const cluster = clusterWithWrites();
    restore(cluster);
    runUntil(cluster, 'Stopping');
    cluster.run(1);
    cluster.edit({ restore: undefined });
    if (isCancelled) runUntil(cluster, 'Cancelled');
    cluster.resource = { ...cluster.resource, status: {} };
    assertReady(cluster, [20, 20, 20]);
    restore(cluster);
    runUntil(cluster, 'Stopping');
    assert.equal(cluster.status.recovery?.epoch, 2001);
  }
});

for (const isBlocked of [false, true])
  test(`the used epochs outlast a deleted cluster${isBlocked ? ', and are no conflict for one that lacks volumes' : ''}`, () => {
    const cluster = clusterWithWrites();
    const { spec } = cluster.resource;
    restore(cluster, { ...BUCKET, minEpoch: 5000 });
    runUntil(cluster, 'Completed');
    cluster.deleteInForeground();
    cluster.run(10);
    if (isBlocked) for (const name of ['data-test-0', 'data-test-1']) cluster.claims.delete(name);
    cluster.create(spec);
    cluster.run(30);
    if (isBlocked) assert.match(cluster.status.message ?? '', /^The volumes data-test-2 of an earlier cluster/);
    else assert.equal(cluster.status.phase, 'Ready');
    assert.deepEqual(markedEpochs(cluster.resource, [...cluster.objects.values()]), [5000]);
  });

test('a new cluster does not use the epoch that the emptied volumes of an earlier one wait for', () => {
  const cluster = clusterWithWrites();
  const { spec } = cluster.resource;
  restore(cluster, { ...VOLUME, minEpoch: 5000 });
  runUntil(cluster, 'Completed');
  cluster.delete();
  cluster.run(10);
  // Earlier versions of the operator leave no such mark.
  cluster.objects.delete('ConfigMap/test-recovered');
  // As if the member that read the source had lost its disk before the others synchronized.
  cluster.disks.set('data-test-0', { lastWrite: undefined, configuration: undefined, isCorrupt: false });
  for (const disk of cluster.disks.values()) disk.lastWrite &&= MAY_ONLY_VOTE;
  cluster.create(spec);
  cluster.run(30);
  restore(cluster, VOLUME);
  runUntil(cluster, 'Completed');
  assert.equal(cluster.status.recovery?.epoch, 6000);
  assertReady(cluster, [5, 5, 5]);
});

test('a restore is not done while the leader has a later timeline, and works when it is repeated', () => {
  const cluster = clusterWithWrites();
  restore(cluster, VOLUME);
  runUntil(cluster, 'Starting');
  cluster.reportChanges.set('test-0', { timelineEpoch: 5000 });
  cluster.run(30);
  assert.equal(cluster.leader, 1);
  assert.match(cluster.status.message ?? '', /^test-0 has kept the data of another restore/);
  assert.deepEqual(cluster.endpoints, []);
  cluster.reportChanges.clear();
  cluster.edit({ restore: undefined });
  runUntil(cluster, 'Cancelled');
  assertReady(cluster, [20, 20, 20]);
  restore(cluster, VOLUME);
  assertReady(cluster, [5, 5, 5]);
});

test('no member stops for a restore whose epoch the members would reject', () => {
  const cluster = clusterWithWrites();
  const restoreAbove = (nextEpoch: number): void => {
    cluster.snapshotChecks.outcome = { sha256: 'ab'.repeat(32), nextEpoch };
    cluster.snapshotChecks.deleteFinishedJobs();
    restore(cluster);
    cluster.run(10);
  };
  restoreAbove(1_000_100);
  assert.match(cluster.status.message ?? '', /earlier restores have used up the epochs.* Delete the mark/);
  assert.equal(cluster.serving.length, 3);

  restoreAbove(1_000_000);
  assertReady(cluster, [5, 5, 5]);
  restoreAbove(1100);
  assert.match(cluster.status.message ?? '', /rejected: the ensemble has used up the epochs.* into a new cluster/);
  assert.equal(cluster.serving.length, 3);
});

test('only members that read the source themselves begin above the usual highest epoch', () => {
  const phases = [BUCKET, VOLUME].map((source) => {
    const cluster = clusterWithWrites();
    const zxid = `0x${(999_500 * 2 ** 32).toString(16)}`;
    cluster.snapshotChecks.outcome = { sha256: 'ab'.repeat(32), zxid, nextEpoch: 1_000_500 };
    restore(cluster, source);
    cluster.run(4);
    return cluster.status.recovery?.phase;
  });
  assert.deepEqual(phases, ['Stopping', 'Rejected']);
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
