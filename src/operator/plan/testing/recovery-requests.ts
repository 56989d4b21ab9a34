import assert from 'node:assert/strict';
import { readyCluster, type FakeCluster } from './fake-cluster.ts';
import { BACKUP_CLAIM } from './fake-snapshot-checks.ts';

export const BUCKET = { s3: { bucket: 'backups', key: 'zoo.gz' } };
export const VOLUME = { volume: { claimName: 'disk', file: 'zoo.gz' } };
/** Sessions of 4 s keep the runs short. */
const SPEC = { config: { maxSessionTimeout: 4000 } };

export function clusterWithWrites(spec: object = {}): FakeCluster {
  const cluster = readyCluster({ ...SPEC, ...spec });
  cluster.snapshotChecks.outcome = { sha256: 'ab'.repeat(32), nextEpoch: 1001, timeline: 'first' };
  cluster.restoreClaim = BACKUP_CLAIM;
  for (let write = 0; write < 20; write++) cluster.write();
  cluster.run(2);
  return cluster;
}

export function withLostQuorum(spec: object = {}): FakeCluster {
  const cluster = clusterWithWrites(spec);
  cluster.losePersistentVolume('data-test-0');
  cluster.wipeDisk('test-2');
  cluster.run(3);
  return cluster;
}

export const token = (cluster: FakeCluster): string => cluster.status.confirmationToken ?? '';
export const restore = (cluster: FakeCluster, source: object = BUCKET): void =>
  cluster.edit({ restore: { ...source, confirm: token(cluster) } });
export const recover = (cluster: FakeCluster, change: object = {}): void =>
  cluster.edit({ recover: { survivor: 'test-1', zxid: '0x14', confirm: token(cluster), ...change } });
export const initArgs = (cluster: FakeCluster): string =>
  cluster.statefulSet?.spec.template.spec.initContainers?.[0]?.args.join(' ') ?? '';

export function runUntil(cluster: FakeCluster, phase: string): void {
  for (let second = 0; cluster.status.recovery?.phase !== phase; second++) {
    assert.ok(second < 60, `no phase ${phase}: ${cluster.status.message}`);
    cluster.run(1);
  }
}

export function assertReady(cluster: FakeCluster, lastWrites: readonly number[]): void {
  cluster.run(30);
  assert.equal(cluster.status.phase, 'Ready', cluster.status.message ?? '');
  assert.deepEqual(cluster.lastWrites, lastWrites);
  assert.equal(cluster.endpoints.length, lastWrites.length);
}
