import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FakeCluster } from '../../testing/fake-cluster.ts';
import { SNAPSHOT_WRITE } from '../../testing/fake-containers.ts';
import {
  assertReady,
  BUCKET,
  clusterWithWrites,
  initArgs,
  recover,
  restore,
  runUntil,
  VOLUME,
} from '../../testing/recovery-requests.ts';

const SOURCES = { bucket: BUCKET, volume: VOLUME } as const;
const OLD_WRITE = 20;

function startRestore(source: keyof typeof SOURCES): FakeCluster {
  const cluster = clusterWithWrites();
  restore(cluster, SOURCES[source]);
  return cluster;
}

/** Whatever a client can read is what the status says: the snapshot once a restore is Completed, and otherwise the old data. */
class StatusOracle {
  #lastWrite = OLD_WRITE;

  check({ status, endpoints, serving, disks }: FakeCluster): void {
    const phase = status.recovery?.phase;
    if (phase === 'Completed') this.#lastWrite = SNAPSHOT_WRITE;
    const isUnderWay = phase === 'Starting' || phase === 'Cancelling' || phase === 'Reinstating';
    for (const name of isUnderWay ? endpoints : serving) {
      assert.equal(disks.get(`data-${name}`)?.lastWrite, this.#lastWrite, `the data of ${name} in the phase ${phase}`);
    }
  }
}

function runToEnd(cluster: FakeCluster, oracle: StatusOracle): void {
  for (let second = 0; second === 0 || cluster.status.phase !== 'Ready'; second++) {
    assert.ok(second < 90, `the cluster is not ready: ${cluster.status.message}`);
    cluster.run(1);
    oracle.check(cluster);
  }
}

for (const source of Object.keys(SOURCES) as (keyof typeof SOURCES)[]) {
  test(`a restore from a ${source} that is removed after any reconcile before its end leaves the old data`, () => {
    for (let seconds = 0; ; seconds++) {
      const cluster = startRestore(source);
      cluster.run(seconds);
      if (cluster.status.recovery?.phase === 'Completed') return;
      assert.ok(seconds < 30, cluster.status.message ?? '');
      cluster.edit({ restore: undefined });
      runToEnd(cluster, new StatusOracle());
      assert.deepEqual(cluster.lastWrites, [OLD_WRITE, OLD_WRITE, OLD_WRITE], `removed after ${seconds} s`);
    }
  });
}

test('a request that has stayed in the manifest is not carried out again after the status is lost', () => {
  const cluster = startRestore('bucket');
  cluster.run(40);
  assert.equal(cluster.status.recovery?.phase, 'Completed');
  assert.ok(cluster.write());
  cluster.resource = { ...cluster.resource, status: {} };
  cluster.run(40);
  assert.equal(cluster.status.recovery, undefined);
  assert.deepEqual(cluster.lastWrites, Array(3).fill(SNAPSHOT_WRITE + 1));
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
