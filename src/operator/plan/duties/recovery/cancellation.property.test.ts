import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { readyCluster, type FakeCluster } from '../../testing/fake-cluster.ts';
import { SNAPSHOT_WRITE } from '../../testing/fake-containers.ts';
import { BACKUP_CLAIM } from '../../testing/fake-snapshot-checks.ts';

const SOURCES = {
  bucket: { s3: { bucket: 'backups', key: 'zoo.gz' } },
  volume: { volume: { claimName: 'disk', file: 'zoo.gz' } },
} as const;
const OLD_WRITE = 20;

function startRestore(source: keyof typeof SOURCES, replicas: number): FakeCluster {
  const cluster = readyCluster({ replicas, config: { maxSessionTimeout: 4000 } });
  cluster.snapshotChecks.outcome = { sha256: 'ab'.repeat(32), nextEpoch: 1001 };
  cluster.restoreClaim = BACKUP_CLAIM;
  for (let write = 0; write < OLD_WRITE; write++) cluster.write();
  cluster.run(1);
  request(cluster, source);
  return cluster;
}

function request(cluster: FakeCluster, source: keyof typeof SOURCES): void {
  cluster.edit({ restore: { ...SOURCES[source], confirm: cluster.status.confirmationToken ?? '' } });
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
      const cluster = startRestore(source, 3);
      cluster.run(seconds);
      if (cluster.status.recovery?.phase === 'Completed') return;
      assert.ok(seconds < 30, cluster.status.message ?? '');
      cluster.edit({ restore: undefined });
      runToEnd(cluster, new StatusOracle());
      assert.deepEqual(cluster.lastWrites, [OLD_WRITE, OLD_WRITE, OLD_WRITE], `removed after ${seconds} s`);
    }
  });
}

const member = fc.nat({ max: 2 });
const fault = fc.oneof(
  fc.record({ crashAfterWrites: fc.nat({ max: 10 }) }),
  fc.record({ killed: member }),
  fc.record({ volume: member, isReachable: fc.boolean() }),
  fc.constantFrom('the operator is away' as const, 'a second passes' as const),
);

type Fault = typeof fault extends fc.Arbitrary<infer Value> ? Value : never;

/** A request runs until it reaches a phase. It is removed after some faults, and more faults follow. */
const attempt = fc.record({
  source: fc.constantFrom(...(Object.keys(SOURCES) as (keyof typeof SOURCES)[])),
  phase: fc.constantFrom('Stopping', 'Starting', 'Starting', 'Starting'),
  secondsBefore: fc.nat({ max: 3 }),
  before: fc.array(fault, { maxLength: 3 }),
  after: fc.array(fault, { maxLength: 6 }),
  secondsAfter: fc.nat({ max: 8 }),
});

function inject(cluster: FakeCluster, one: Fault): void {
  if (one === 'the operator is away') cluster.tick();
  else if (one === 'a second passes') cluster.run(1);
  else if ('crashAfterWrites' in one) cluster.reconcile(one.crashAfterWrites);
  else if ('killed' in one) cluster.killPod(`test-${one.killed}`);
  else cluster.setVolumeReachable(`test-${one.volume}`, one.isReachable);
}

test('under faults, and with requests that are removed at any step, the members serve the data that the status names', () => {
  fc.assert(
    fc.property(fc.array(attempt, { minLength: 1, maxLength: 3 }), fc.constantFrom(1, 3, 5), (attempts, replicas) => {
      const cluster = startRestore('bucket', replicas);
      const oracle = new StatusOracle();
      const suffer = (faults: readonly Fault[]): void => {
        for (const one of faults) {
          inject(cluster, one);
          oracle.check(cluster);
        }
      };
      const pass = (seconds: number): void => suffer(Array.from({ length: seconds }, () => 'a second passes'));
      for (const { source, phase, secondsBefore, before, after, secondsAfter } of attempts) {
        request(cluster, source);
        for (let second = 0; second < 20 && cluster.status.recovery?.phase !== phase; second++) pass(1);
        pass(secondsBefore);
        suffer(before);
        cluster.edit({ restore: undefined });
        suffer(after);
        pass(secondsAfter);
      }
      for (const n of [0, 1, 2]) cluster.setVolumeReachable(`test-${n}`, true);
      runToEnd(cluster, oracle);
      assert.equal(cluster.status.recovery?.toReinstate, undefined);
    }),
    { numRuns: 40 },
  );
});
