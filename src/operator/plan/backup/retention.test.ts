import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import type { CoordinationBackup } from '../../../api/coordination-backup.ts';
import { parseCoordinationCluster, type CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { backupLocation } from '../../resources/backup/backup-jobs.ts';
import { RESTORABLE_IN_ANNOTATION } from '../../resources/names.ts';
import { finishedBackup, minutes } from '../testing/scheduled-backups.ts';
import { applyRetention, selectExpired } from './retention.ts';

const names = (backups: readonly CoordinationBackup[]): string[] => backups.map(({ metadata }) => metadata.name);
const fiveBackups = [0, 1, 2, 3, 4].map((minute) => finishedBackup(`b${minute}`, minute));

describe('retention expires', () => {
  test('nothing if it is not set', () => {
    assert.deepEqual(selectExpired(undefined, fiveBackups, minutes(9)), []);
  });

  test('all but the newest maxCount backups', () => {
    assert.deepEqual(names(selectExpired({ maxCount: 2 }, fiveBackups, minutes(9))), ['b2', 'b1', 'b0']);
  });

  test('backups that are older than maxAge, except for the newest complete one', () => {
    assert.deepEqual(names(selectExpired({ maxAge: '1h' }, fiveBackups, minutes(62))), ['b1', 'b0']);
    assert.deepEqual(names(selectExpired({ maxAge: '1h' }, fiveBackups, minutes(10_000))), ['b3', 'b2', 'b1', 'b0']);
  });

  test('what either limit excludes', () => {
    const limits = (maxCount: number) => ({ maxCount, maxAge: '1h' });
    assert.deepEqual(names(selectExpired(limits(3), fiveBackups, minutes(62))), ['b1', 'b0']);
    assert.deepEqual(names(selectExpired(limits(1), fiveBackups, minutes(62))), ['b3', 'b2', 'b1', 'b0']);
  });

  test('no running backup, and all but three failed ones', () => {
    const failed = [5, 6, 7, 8, 9].map((minute) => finishedBackup(`f${minute}`, minute, 'Failed'));
    const backups = [...fiveBackups, ...failed, finishedBackup('r', 0, 'Running')];
    const expired = selectExpired({ maxCount: 1 }, backups, minutes(10));
    assert.deepEqual(names(expired), ['b3', 'b2', 'b1', 'b0', 'f6', 'f5']);
  });

  test('by the start of a backup, not by its end, which an operator with a wrong clock may have recorded', () => {
    const [b0, b1] = [finishedBackup('b0', 0), finishedBackup('b1', 1)];
    const wrong = { ...b0, status: { ...b0.status, completedAt: minutes(10_000_000) } };
    assert.deepEqual(names(selectExpired({ maxCount: 1 }, [wrong, b1], minutes(9))), ['b0']);
  });

  test('never the newest complete backup of a cluster', async () => {
    const clusters = ['zoo', 'another'];
    const phase = fc.constantFrom('Complete' as const, 'Failed' as const, 'Running' as const);
    const backups = fc
      .array(fc.tuple(fc.nat({ max: 100_000 }), phase, fc.constantFrom(...clusters)), { maxLength: 20 })
      .map((list) => list.map(([minute, one, cluster], index) => finishedBackup(`b${index}`, minute, one, cluster)));
    const retention = fc.record({
      maxCount: fc.option(fc.integer({ min: 1, max: 5 }), { nil: undefined }),
      maxAge: fc.option(fc.constantFrom('1h', '3d', '2w'), { nil: undefined }),
    });
    await fc.assert(
      fc.property(backups, retention, (list, limits) => {
        const expired = new Set(selectExpired(limits, list, minutes(100_000)));
        for (const cluster of clusters) {
          const complete = list.filter(
            ({ status, spec }) => status?.phase === 'Complete' && spec.clusterRef.name === cluster,
          );
          const startedMs = ({ status }: CoordinationBackup): number => Date.parse(status?.startedAt ?? '');
          const newestMs = Math.max(...complete.map(startedMs));
          const kept = complete.filter((backup) => !expired.has(backup));
          if (complete.length > 0) assert.ok(kept.some((backup) => startedMs(backup) === newestMs));
          assert.ok(kept.length <= (limits.maxCount ?? Infinity));
        }
        assert.ok([...expired].every(({ status }) => status?.phase !== 'Running'));
      }),
    );
  });
});

describe('an expired backup is kept while a cluster', () => {
  const [old, newest] = [finishedBackup('b0', 0), finishedBackup('b1', 1)];
  const location = backupLocation(old);
  const byName = { backup: { name: 'b0', namespace: 'default' } };
  const latch = { phase: 'Started', id: 'uid-c', origin: 'Restored', replicas: 3, startedAt: minutes(1) };

  function restoringCluster(namespace: string, restore: object, bootstrap?: object): CoordinationCluster {
    return parseCoordinationCluster({
      apiVersion: 'zabkeeper.dev/v1alpha1',
      kind: 'CoordinationCluster',
      metadata: { name: 'copy', namespace, uid: 'uid-c' },
      spec: { bootstrap: { restore } },
      status: bootstrap === undefined ? {} : { bootstrap },
    });
  }

  function isKept(backup: CoordinationBackup, cluster: CoordinationCluster): boolean {
    const { expired, kept } = applyRetention({ maxCount: 1 }, [backup, newest], [cluster], minutes(5));
    assert.equal(expired.length + kept.length, 1);
    return kept.length === 1;
  }

  test('names it, or its location, in spec.bootstrap.restore', () => {
    assert.ok(isKept(old, restoringCluster('default', { backup: { name: 'b0' } })));
    assert.ok(isKept(old, restoringCluster('default', location)));
    assert.ok(isKept(old, restoringCluster('other', location)));
    assert.ok(!isKept(old, restoringCluster('default', { backup: { name: 'b1' } })));
    assert.ok(!isKept(old, restoringCluster('other', { backup: { name: 'b0' } })), 'another one of the same name');
  });

  test('of another namespace may restore it', () => {
    assert.ok(!isKept(old, restoringCluster('other', byName)));
    const annotations = { [RESTORABLE_IN_ANNOTATION]: 'other' };
    assert.ok(isKept({ ...old, metadata: { ...old.metadata, annotations } }, restoringCluster('other', byName)));
  });

  test('is being bootstrapped from it, whatever its manifest says now', () => {
    const started = { ...latch, restoreFrom: location };
    assert.ok(isKept(old, restoringCluster('other', byName, started)));
    assert.ok(isKept(old, restoringCluster('other', { backup: { name: 'b1' } }, started)));
  });

  test('is being bootstrapped from something else and may be retried with it', () => {
    assert.ok(isKept(old, restoringCluster('default', byName, latch)));
  });

  test('is not bootstrapped yet', () => {
    for (const bootstrap of [latch, { ...latch, restoreFrom: location }]) {
      assert.ok(!isKept(old, restoringCluster('default', byName, { ...bootstrap, phase: 'Completed' })));
    }
    const cluster = restoringCluster('default', byName);
    const metadata = { ...cluster.metadata, deletionTimestamp: minutes(2) };
    assert.ok(!isKept(old, { ...cluster, metadata }), 'a terminating cluster restores nothing');
  });

  test('of the same namespace restores it from a volume: claims of other namespaces are others', () => {
    const onVolume = { ...old, spec: { ...old.spec, destination: { volume: { claimName: 'backups' } } } };
    assert.ok(isKept(onVolume, restoringCluster('default', backupLocation(onVolume))));
    assert.ok(!isKept(onVolume, restoringCluster('other', backupLocation(onVolume))));
  });
});

test('no backup is deleted while a restoring cluster does not match the schema of the operator', () => {
  const { expired, kept } = applyRetention({ maxCount: 1 }, fiveBackups, undefined, minutes(5));
  assert.deepEqual(expired, []);
  assert.match(kept.join(), /^No backup is deleted: .* Install the same version of the operator and its CRDs$/);
});
