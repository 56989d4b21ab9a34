import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import type { CoordinationBackup } from '../../../api/coordination-backup.ts';
import {
  parseCoordinationBackupSchedule,
  type CoordinationBackupSchedule,
  type CoordinationBackupScheduleStatus,
} from '../../../api/coordination-backup-schedule.ts';
import { finishedBackup, minutes } from '../testing/scheduled-backups.ts';
import type { ResourcePlan } from './model.ts';
import { planSchedule, scheduledName, type ObservedSchedule, type ScheduleTimes } from './plan-schedule.ts';

type SchedulePlan = ResourcePlan<CoordinationBackupScheduleStatus>;

const CLUSTER = {
  apiVersion: 'zabkeeper.dev/v1alpha1',
  kind: 'CoordinationCluster',
  metadata: { name: 'zoo', uid: 'uid-c', creationTimestamp: minutes(-100_000) },
};

/** A schedule for every ten minutes. */
function schedule(spec: object = {}): CoordinationBackupSchedule {
  return parseCoordinationBackupSchedule({
    apiVersion: 'zabkeeper.dev/v1alpha1',
    kind: 'CoordinationBackupSchedule',
    metadata: { name: 'nightly', namespace: 'default', uid: 'uid-s', creationTimestamp: minutes(0), generation: 1 },
    spec: {
      schedule: '*/10 * * * *',
      backupTemplate: { clusterRef: { name: 'zoo' }, destination: { s3: { bucket: 'backups' } } },
      ...spec,
    },
  } as Parameters<typeof parseCoordinationBackupSchedule>[0]);
}

function everyTenMinutes(now: string): ScheduleTimes {
  const intervalMs = 600_000;
  const due = Math.floor(Date.parse(now) / intervalMs) * intervalMs;
  return { due: new Date(due).toISOString(), next: new Date(due + intervalMs).toISOString() };
}

function plan(
  resource: CoordinationBackupSchedule,
  now: string,
  observed: Partial<ObservedSchedule> = {},
): SchedulePlan {
  const nothing = { cluster: CLUSTER, backups: [], unsupportedBackups: [], restoringClusters: [] };
  return planSchedule(
    resource,
    { now, times: everyTenMinutes(now), ...nothing, ...observed },
    { defaultImage: 'zabkeeper:test', operatorNamespace: 'zabkeeper-system' },
  );
}

/** The schedule with the status that a plan recorded. */
function after(resource: CoordinationBackupSchedule, { status }: SchedulePlan): CoordinationBackupSchedule {
  assert.ok(status);
  return { ...resource, status };
}

function created({ steps }: SchedulePlan): string[] {
  return steps.flatMap((step) => (step.do === 'create' ? [step.object.metadata.name] : []));
}

function deleted({ steps }: SchedulePlan): string[] {
  return steps.flatMap((step) => (step.do === 'delete' ? [step.name] : []));
}

describe('a schedule', () => {
  test('creates the backup that is due, named by its time, and reconciles again at the next time', () => {
    const due = plan(schedule(), minutes(10, 3));
    assert.deepEqual(created(due), ['nightly-202603010010']);
    assert.equal(due.status?.lastScheduleTime, minutes(10));
    assert.equal(due.status.nextScheduleTime, minutes(20));
    assert.ok(due.requeueAfterMs !== undefined && due.requeueAfterMs > 590_000 && due.requeueAfterMs < 600_000);
  });

  test('creates no backup for a time before its own creation, and none twice', () => {
    assert.deepEqual(created(plan(schedule(), minutes(5))), []);
    const later = after(schedule(), plan(schedule(), minutes(10, 1)));
    assert.deepEqual(created(plan(later, minutes(10, 2))), []);
  });

  test('creates a rejected backup later', () => {
    const status = plan(schedule(), minutes(10, 3)).statusIfRejected?.('The API server rejected it: exceeded quota');
    const active = status?.conditions?.find(({ type }) => type === 'Active');
    assert.equal(active?.reason, 'StepRejected');
    assert.match(active.message, /exceeded quota\. The schedule continues by itself once this is corrected$/);
    assert.deepEqual(created(plan({ ...schedule(), status: status ?? {} }, minutes(10, 20))), ['nightly-202603010010']);
  });

  test('makes up for the last missed time only, and not after startingDeadlineSeconds', () => {
    assert.deepEqual(created(plan(schedule(), minutes(95))), ['nightly-202603010130']);
    const strict = schedule({ startingDeadlineSeconds: 60 });
    const late = plan(strict, minutes(95));
    assert.deepEqual(created(late), []);
    assert.equal(late.events[0]?.reason, 'BackupSkipped');
    assert.match(late.events[0].message, /late by more than spec\.startingDeadlineSeconds \(60 s\)$/);
    assert.equal(late.status?.lastScheduleTime, minutes(90));
    assert.deepEqual(plan(strict, minutes(96)).events, late.events, 'repeated after a crash, it is the same Event');
  });

  test('does not make up for times at which it was suspended', () => {
    const suspended = plan(schedule({ suspend: true }), minutes(10, 1));
    assert.deepEqual(created(suspended), []);
    const resumed = after(schedule(), suspended);
    assert.deepEqual(created(plan(resumed, minutes(11))), []);
    assert.deepEqual(created(plan(resumed, minutes(20))), ['nightly-202603010020']);
  });

  test('does not make up for times that an edit of schedule or time zone adds in the past', () => {
    const before = after(schedule(), plan(schedule(), minutes(10, 1)));
    const effectiveSchedule = { schedule: '*/10 * * * *', timeZone: 'Etc/UTC', since: minutes(0) };
    assert.deepEqual(before.status?.effectiveSchedule, effectiveSchedule);
    for (const edit of [{ schedule: '*/5 * * * *' }, { timeZone: 'Asia/Kathmandu' }]) {
      const edited = { ...before, spec: { ...before.spec, ...edit } };
      // By the edited schedule, there was a time between the last backup and the edit.
      const next = plan(edited, minutes(17), { times: { due: minutes(15), next: minutes(20) } });
      assert.deepEqual([next.steps, next.events], [[], []]);
      assert.deepEqual(next.status?.effectiveSchedule, { ...effectiveSchedule, ...edit, since: minutes(17) });
      assert.deepEqual(created(plan(after(edited, next), minutes(21))), ['nightly-202603010020']);
    }
    const otherEdit = { ...before, spec: { ...before.spec, startingDeadlineSeconds: 60 } };
    assert.deepEqual(created(plan(otherEdit, minutes(20))), ['nightly-202603010020']);
  });

  test('skips a backup while another one of the same cluster is running, unless concurrencyPolicy allows it', () => {
    const running = [finishedBackup('nightly-202603010000', 1, 'Running')];
    const skipped = plan(schedule(), minutes(10), { backups: running });
    assert.deepEqual(created(skipped), []);
    assert.match(skipped.events[0]?.message ?? '', /skipped: nightly-202603010000 is still running$/);
    const concurrent = schedule({ concurrencyPolicy: 'Allow' });
    assert.deepEqual(created(plan(concurrent, minutes(10), { backups: running })), ['nightly-202603010010']);
    const ofOtherCluster = [finishedBackup('nightly-202603010000', 1, 'Pending', 'former')];
    assert.deepEqual(created(plan(schedule(), minutes(10), { backups: ofOtherCluster })), ['nightly-202603010010']);
  });

  test('lets no backups pile up while the cluster cannot serve one, whatever concurrencyPolicy says', () => {
    const concurrent = schedule({ concurrencyPolicy: 'Allow' });
    const waiting = { ...finishedBackup('nightly-202603010000', 1, 'Pending'), spec: concurrent.spec.backupTemplate };
    const skipped = plan(concurrent, minutes(10), { backups: [waiting] });
    assert.deepEqual(created(skipped), []);
    assert.match(skipped.events[0]?.message ?? '', /skipped: nightly-202603010000 has not started yet/);
    const beforeEdit = { ...waiting, spec: { ...waiting.spec, destination: { volume: { claimName: 'typo' } } } };
    assert.deepEqual(created(plan(concurrent, minutes(10), { backups: [beforeEdit] })), ['nightly-202603010010']);
  });

  test('continues after an edit of the template, although a backup from before it can never start', () => {
    const rejected = finishedBackup('nightly-202603010000', 1, 'Pending');
    const backups = [{ ...rejected, spec: { ...rejected.spec, destination: { volume: { claimName: 'forbidden' } } } }];
    const next = plan(schedule({ concurrencyPolicy: 'Forbid' }), minutes(10), { backups });
    assert.deepEqual(created(next), ['nightly-202603010010']);
  });

  test('records a backup that it created before a crash, whatever has become of it', () => {
    for (const phase of ['Running', 'Complete', 'Failed'] as const) {
      for (const concurrencyPolicy of ['Forbid', 'Allow']) {
        const backups = [finishedBackup('nightly-202603010010', 10, phase)];
        const { steps, events, status } = plan(schedule({ concurrencyPolicy }), minutes(10, 5), { backups });
        assert.deepEqual(steps, []);
        assert.deepEqual(
          events.map(({ reason }) => reason),
          ['BackupScheduled', ...(phase === 'Failed' ? ['LastBackupFailed'] : [])],
        );
        assert.equal(status?.lastScheduleTime, minutes(10));
      }
    }
  });

  test('applies the retention while it is suspended, and names the newest backup', () => {
    const backups = [
      finishedBackup('a', 1),
      finishedBackup('b', 3),
      finishedBackup('c', 2),
      finishedBackup('d', 4, 'Failed'),
    ];
    const suspended = plan(schedule({ suspend: true, retention: { maxCount: 1 } }), minutes(15), { backups });
    assert.deepEqual(deleted(suspended), ['c', 'a']);
    const { lastBackup, lastSuccessfulTime, backups: count, nextScheduleTime } = suspended.status ?? {};
    assert.deepEqual([lastBackup, lastSuccessfulTime, count, nextScheduleTime], ['b', minutes(3), 4, undefined]);
  });

  test('leaves backups alone that do not match the schema of the operator, and says so', () => {
    const backups = [finishedBackup('b0', 0), finishedBackup('b1', 1)];
    const limited = schedule({ retention: { maxCount: 1 } });
    const next = plan(limited, minutes(10, 3), { backups, unsupportedBackups: ['newer'] });
    assert.deepEqual([created(next), deleted(next), next.status?.backups], [['nightly-202603010010'], ['b0'], 3]);
    assert.match(
      next.status?.conditions?.[0]?.message ?? '',
      /newer does not match the schema .* Install the same version of the operator and its CRDs/,
    );
    const itself = { backups, unsupportedBackups: ['nightly-202603010010'] };
    assert.deepEqual(created(plan(limited, minutes(10, 3), itself)), [], 'it exists already');
  });

  test('that is invalid says what to correct, and keeps what it has recorded', () => {
    const before = after(schedule(), plan(schedule(), minutes(10)));
    const { steps, status } = plan(before, minutes(11), { times: { error: 'no such time zone' } });
    assert.deepEqual(steps, []);
    assert.deepEqual(
      status?.conditions?.map(({ reason, message }) => [reason, message]),
      [['ScheduleInvalid', 'no such time zone']],
    );
    assert.deepEqual([before.status?.message, status.message], [undefined, 'no such time zone']);
    assert.equal(plan(after(before, { steps: [], events: [], status }), minutes(12)).status?.message, undefined);
    const { lastScheduleTime, effectiveSchedule } = before.status ?? {};
    assert.deepEqual([status.lastScheduleTime, status.effectiveSchedule], [lastScheduleTime, effectiveSchedule]);
    assert.equal(status.nextScheduleTime, undefined);
  });

  test('that is terminating creates and deletes nothing', () => {
    const { metadata, ...rest } = schedule({ retention: { maxCount: 1 } });
    const terminating = { ...rest, metadata: { ...metadata, deletionTimestamp: minutes(9) } };
    const backups = [finishedBackup('a', 1), finishedBackup('b', 2)];
    assert.deepEqual(plan(terminating, minutes(10), { backups }), { steps: [], events: [] });
  });
});

describe('an operator whose clock was wrong', () => {
  test('continues at once when its clock is correct again', () => {
    const ahead = plan(schedule(), minutes(100_000));
    assert.equal(created(ahead).length, 1);
    const corrected = plan(after(schedule(), ahead), minutes(12));
    assert.deepEqual(corrected.steps, []);
    const { lastScheduleTime, nextScheduleTime } = corrected.status ?? {};
    assert.deepEqual([lastScheduleTime, nextScheduleTime], [minutes(10), minutes(20)]);
    assert.deepEqual(created(plan(after(schedule(), corrected), minutes(20))), ['nightly-202603010020']);
  });

  test('creates no backup twice where the clocks of two operators differ by seconds', () => {
    const early = after(schedule(), plan(schedule(), minutes(20)));
    assert.deepEqual(created(plan(early, minutes(19, 58))), []);
    assert.deepEqual(created(plan(early, minutes(20))), []);
  });

  test('corrects a recorded edit that lies in the future', () => {
    const effectiveSchedule = { schedule: '*/10 * * * *', timeZone: 'Etc/UTC', since: minutes(100_000) };
    const { status } = plan({ ...schedule(), status: { effectiveSchedule } }, minutes(12));
    assert.equal(status?.effectiveSchedule?.since, minutes(12));
  });
});

/** A schedule with the backups that operators create for it; each of them may crash, or have a wrong clock. */
class FakeSchedule {
  readonly backups = new Map<string, CoordinationBackup>();
  minute = 0;
  #resource = schedule();

  reconcile(writesMax = Infinity, clockErrorMinutes = 0): void {
    const { steps, status } = plan(this.#resource, minutes(this.minute + clockErrorMinutes), {
      backups: [...this.backups.values()],
    });
    let writes = 0;
    for (const step of steps) {
      if (writes++ >= writesMax) return;
      if (step.do !== 'create') continue;
      const { name } = step.object.metadata;
      assert.ok(!this.backups.has(name), `${name} is created once`);
      this.backups.set(name, finishedBackup(name, this.minute));
    }
    if (writes < writesMax && status !== undefined) this.#resource = { ...this.#resource, status };
  }

  hasBackupOf(minute: number): boolean {
    return this.backups.has(scheduledName(this.#resource, minutes(minute)));
  }
}

test('wherever operators crash, each time has one backup at most, and the last time has one', async () => {
  const period = fc.record({ minutes: fc.integer({ min: 0, max: 25 }), writesMax: fc.nat({ max: 2 }) });
  await fc.assert(
    fc.property(fc.array(period, { maxLength: 30 }), (periods) => {
      const fake = new FakeSchedule();
      for (const { minutes: passed, writesMax } of periods) {
        fake.minute += passed;
        fake.reconcile(writesMax);
      }
      fake.reconcile();
      const due = Math.floor(fake.minute / 10) * 10;
      if (due > 0) assert.ok(fake.hasBackupOf(due));
      fake.reconcile();
      assert.ok(fake.backups.size <= Math.floor(fake.minute / 10));
    }),
  );
});

test('whatever clocks operators had, each time has one backup at most, and with a correct clock the next time has one', async () => {
  const period = fc.record({
    minutes: fc.integer({ min: 0, max: 25 }),
    writesMax: fc.nat({ max: 2 }),
    clockErrorMinutes: fc.oneof(
      fc.constant(0),
      fc.integer({ min: -30, max: 30 }),
      fc.integer({ min: -100_000, max: 100_000 }),
    ),
  });
  await fc.assert(
    fc.property(fc.array(period, { maxLength: 30 }), (periods) => {
      const fake = new FakeSchedule();
      for (const { minutes: passed, writesMax, clockErrorMinutes } of periods) {
        fake.minute += passed;
        fake.reconcile(writesMax, clockErrorMinutes);
      }
      fake.reconcile();
      fake.minute = (Math.floor(fake.minute / 10) + 1) * 10;
      fake.reconcile();
      assert.ok(fake.hasBackupOf(fake.minute));
    }),
  );
});

describe('a schedule whose cluster was deleted and created again', () => {
  const keepingOne = schedule({ retention: { maxCount: 1 } });
  const cluster = { ...CLUSTER, metadata: { name: 'zoo', uid: 'uid-new', creationTimestamp: minutes(3) } };
  const backupOf = (clusterUid: string | undefined, minute: number): CoordinationBackup => {
    const backup = finishedBackup(`b${minute}`, minute);
    return { ...backup, status: { ...backup.status, clusterUid } };
  };

  test('keeps the newest backup of each of them, and warns', () => {
    const backups = ['uid-1', 'uid-1', 'uid-2', 'uid-new', 'uid-new'].map(backupOf);
    const result = plan(keepingOne, minutes(5), { cluster, backups });
    assert.deepEqual(deleted(result).toSorted(), ['b0', 'b3']);
    assert.deepEqual(
      result.events.map(({ type, reason }) => [type, reason]),
      [['Warning', 'EarlierBackupsKept']],
    );
    assert.match(result.status?.message ?? '', /created again after the backup b2, which may have the only copy/);
  });

  test('assigns backups without the UID of a cluster by their time', () => {
    const backups = [undefined, undefined, undefined, undefined, 'uid-new'].map(backupOf);
    assert.deepEqual(deleted(plan(keepingOne, minutes(5), { cluster, backups })).toSorted(), ['b0', 'b1', 'b3']);
  });
});

describe('a schedule is not Active', () => {
  const active = ({ status }: SchedulePlan) =>
    status?.conditions?.map(({ status: value, reason }) => `${value} ${reason}`);

  test('while its cluster does not exist', () => {
    const result = plan(schedule(), minutes(5), { cluster: undefined });
    assert.deepEqual(active(result), ['False ClusterNotFound']);
    assert.match(result.status?.message ?? '', /^CoordinationCluster zoo does not exist/);
  });

  test('from the first backup that it skips for one that has not started', () => {
    const pending = finishedBackup('nightly-202603010010', 10, 'Pending');
    const waitingFor = (reason: string) => {
      const condition = { type: 'Complete', status: 'False' as const, reason, message: '', lastTransitionTime: '' };
      const status = { ...pending.status, message: 'why', conditions: [condition] };
      return { backups: [{ ...pending, spec: schedule().spec.backupTemplate, status }] };
    };
    const first = after(schedule(), plan(schedule(), minutes(10)));
    assert.deepEqual(active(plan(first, minutes(15), waitingFor('ClusterNotAvailable'))), ['True Scheduled']);
    const skipped = plan(first, minutes(20), waitingFor('ClusterNotAvailable'));
    assert.equal(skipped.status?.message, 'Backups are skipped until nightly-202603010010 has started. why');
    const later = after(first, skipped);
    assert.deepEqual(active(plan(later, minutes(25), waitingFor('ClusterNotAvailable'))), ['False BackupNotStarted']);
    assert.deepEqual(active(plan(later, minutes(25), waitingFor('ClusterHibernated'))), ['False Suspended']);
    const backups = [finishedBackup(pending.metadata.name, 24, 'Running')];
    assert.deepEqual(active(plan(later, minutes(25), { backups })), ['True Scheduled']);
  });

  test('from a failed backup until the next complete one, and continues meanwhile', () => {
    const backups = [finishedBackup('b0', 0), finishedBackup('b1', 1, 'Failed')];
    const result = plan(schedule(), minutes(10), { backups });
    assert.deepEqual([active(result), result.status?.message], [['False LastBackupFailed'], 'b1 has failed']);
    assert.equal(created(result).length, 1);
    assert.deepEqual(active(plan(schedule(), minutes(5), { backups: [...backups, finishedBackup('b2', 2)] })), [
      'True Scheduled',
    ]);
  });
});

test('status.inForce of version 0.1 is read, and written beside effectiveSchedule', () => {
  const inForce = { schedule: '*/10 * * * *', timeZone: schedule().spec.timeZone, since: minutes(15) };
  const { steps, status } = plan({ ...schedule(), status: { inForce } }, minutes(16));
  assert.deepEqual([steps, status?.inForce, status?.effectiveSchedule], [[], inForce, inForce]);
});

describe('each removal needs a pod, so retention', () => {
  const limited = schedule({ retention: { maxCount: 1 } });
  const terminating = (backup: CoordinationBackup): CoordinationBackup => ({
    ...backup,
    metadata: { ...backup.metadata, deletionTimestamp: minutes(9) },
  });

  test('deletes many expired backups a few at a time, the oldest first', () => {
    let backups = Array.from({ length: 9 }, (_, minute) => finishedBackup(`b${minute}`, minute));
    const rounds = Array.from({ length: 3 }, () => {
      const names = deleted(plan(limited, minutes(9), { backups }));
      backups = backups.filter(({ metadata }) => !names.includes(metadata.name));
      return names.toSorted().join(' ');
    });
    assert.deepEqual(rounds, ['b0 b1 b2 b3 b4', 'b5 b6 b7', '']);
  });

  test('lets no removals pile up while their Secret is missing, and says so', () => {
    let backups: CoordinationBackup[] = [];
    for (let count = 0; count < 50; count++) {
      backups.push(finishedBackup(`b${count}`, count, 'Failed'));
      const names = deleted(plan(limited, minutes(count), { backups }));
      backups = backups.map((backup) => (names.includes(backup.metadata.name) ? terminating(backup) : backup));
    }
    assert.equal(backups.filter(({ metadata }) => metadata.deletionTimestamp !== undefined).length, 5);
    assert.match(
      plan(limited, minutes(50), { backups }).status?.message ?? '',
      /Retention waits for the removal of b0, b1, b2, b3, b4\. If that takes long, their status says why/,
    );
  });

  test('continues in one destination while the removals in another one are stuck', () => {
    const stuck = Array.from({ length: 5 }, (_, minute) => {
      const backup = finishedBackup(`old${minute}`, minute);
      return terminating({ ...backup, spec: { ...backup.spec, destination: { volume: { claimName: 'gone' } } } });
    });
    const backups = [...stuck, finishedBackup('a', 6), finishedBackup('b', 7)];
    assert.deepEqual(deleted(plan(limited, minutes(9), { backups })), ['a']);
  });
});
