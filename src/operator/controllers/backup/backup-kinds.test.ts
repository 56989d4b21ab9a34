import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { parseCoordinationBackup, type CoordinationBackupStatus } from '../../../api/coordination-backup.ts';
import { parseCoordinationBackupSchedule } from '../../../api/coordination-backup-schedule.ts';
import type { KubeObject, ResourceType } from '../../../api/objects.ts';
import { ApiError, type ApiStatus } from '../../kube/client/errors.ts';
import type { KubeClient } from '../../kube/client/kube-client.ts';
import { EventRecorder } from '../../kube/event-recorder.ts';
import { SILENT } from '../../../common/testing/silent-logger.ts';
import { backupLocation } from '../../resources/backup/backup-jobs.ts';
import { BACKUP_FINALIZER } from '../../resources/names.ts';
import { backupKind, scheduleKind, scheduleTimes } from './backup-kinds.ts';
import { Controller } from '../loop/controller.ts';

const apiVersion = 'zabkeeper.dev/v1alpha1';
const spec = { clusterRef: { name: 'zoo' }, destination: { s3: { bucket: 'backups' } }, deletionPolicy: 'Delete' };
const startedAt = '2026-01-01T00:00:00Z';

describe('the times of a schedule', () => {
  function timesAt(schedule: string, timeZone: string, now: string) {
    const object = {
      apiVersion,
      kind: 'CoordinationBackupSchedule',
      metadata: { name: 'nightly' },
      spec: { schedule, timeZone, backupTemplate: spec },
    };
    return scheduleTimes(parseCoordinationBackupSchedule(object), new Date(now));
  }

  function validTimesAt(schedule: string, timeZone: string, now: string): { due: string; next: string } {
    const times = timesAt(schedule, timeZone, now);
    assert.ok(!('error' in times) && times.due !== undefined);
    return { due: times.due, next: times.next };
  }

  /** The next times after a moment, each computed at the one before. */
  function nextTimes(schedule: string, timeZone: string, after: string, count: number): string[] {
    const times: string[] = [];
    for (let now = after; times.length < count; now = times.at(-1) ?? '') {
      times.push(validTimesAt(schedule, timeZone, now).next);
    }
    return times;
  }

  test('follow the time zone in summer and in winter', () => {
    assert.deepEqual(timesAt('30 2 * * *', 'Europe/Berlin', '2026-01-10T12:00:00Z'), {
      due: '2026-01-10T01:30:00Z',
      next: '2026-01-11T01:30:00Z',
    });
    assert.deepEqual(timesAt('30 2 * * *', 'Europe/Berlin', '2026-07-10T12:00:00Z'), {
      due: '2026-07-10T00:30:00Z',
      next: '2026-07-11T00:30:00Z',
    });
  });

  test('are due from their first millisecond', () => {
    const expected = { due: '2026-07-10T12:05:00Z', next: '2026-07-10T12:10:00Z' };
    assert.deepEqual(timesAt('*/5 * * * *', 'Etc/UTC', '2026-07-10T12:05:00.000Z'), expected);
    assert.deepEqual(timesAt('*/5 * * * *', 'Etc/UTC', '2026-07-10T12:09:59.999Z'), expected);
  });

  test('within the hour that is skipped in spring come once, right after it', () => {
    // At 2:00 (1:00 UTC) clocks were set to 3:00.
    assert.deepEqual(nextTimes('30 2 * * *', 'Europe/Berlin', '2026-03-28T00:00:00Z', 3), [
      '2026-03-28T01:30:00Z',
      '2026-03-29T01:00:00Z',
      '2026-03-30T00:30:00Z',
    ]);
    assert.deepEqual(nextTimes('*/30 * * * *', 'Europe/Berlin', '2026-03-29T00:29:00Z', 4), [
      '2026-03-29T00:30:00Z',
      '2026-03-29T01:00:00Z',
      '2026-03-29T01:30:00Z',
      '2026-03-29T02:00:00Z',
    ]);
  });

  test('within the hour that is repeated in autumn come once, unless the schedule is for every hour', () => {
    // At 3:00 (1:00 UTC) clocks were set to 2:00.
    assert.deepEqual(nextTimes('30 2 * * *', 'Europe/Berlin', '2026-10-24T00:00:00Z', 3), [
      '2026-10-24T00:30:00Z',
      '2026-10-25T00:30:00Z',
      '2026-10-26T01:30:00Z',
    ]);
    assert.deepEqual(nextTimes('30 * * * *', 'Europe/Berlin', '2026-10-24T23:00:00Z', 4), [
      '2026-10-24T23:30:00Z',
      '2026-10-25T00:30:00Z',
      '2026-10-25T01:30:00Z',
      '2026-10-25T02:30:00Z',
    ]);
  });

  test('are neither skipped nor repeated, whenever they are computed around a clock change', () => {
    const clockChanges = [
      ['2026-03-29T01:00:00Z', 'Europe/Berlin'],
      ['2026-10-25T01:00:00Z', 'Europe/Berlin'],
      ['2026-03-08T07:00:00Z', 'America/New_York'],
      ['2026-11-01T06:00:00Z', 'America/New_York'],
      ['2026-04-04T15:00:00Z', 'Australia/Lord_Howe'],
      ['2026-10-03T15:30:00Z', 'Australia/Lord_Howe'],
    ] as const;
    for (const [change, timeZone] of clockChanges) {
      for (const schedule of ['30 2 * * *', '*/20 * * * *', '15 1,2,3 * * *']) {
        let expected: string | undefined;
        for (let minute = -150; minute <= 150; minute += 7) {
          const now = new Date(Date.parse(change) + minute * 60_000).toISOString().replace('.000Z', 'Z');
          const { due, next } = validTimesAt(schedule, timeZone, now);
          assert.ok(due <= now && now < next, `${schedule} in ${timeZone} at ${now}`);
          // None of these schedules has two times within seven minutes.
          if (expected !== undefined) assert.ok([due, next].includes(expected), `${schedule} in ${timeZone} at ${now}`);
          expected = next;
        }
      }
    }
  });

  const invalid: Readonly<Record<string, readonly [schedule: string, timeZone: string, error: RegExp]>> = {
    'a day that never occurs': ['0 0 30 2 *', 'Etc/UTC', /never occurs\. Correct its day or month$/],
    'an hour that does not exist': ['0 25 * * *', 'Etc/UTC', /is not valid \(.*\)\. Write the five fields of cron/],
    'an unknown time zone': ['0 2 * * *', 'Mars/Olympus', /Mars\/Olympus is not valid \(.*\)\. Write/],
  };
  for (const [what, [schedule, timeZone, expected]] of Object.entries(invalid)) {
    test(`are an error that says what to correct for ${what}`, () => {
      const times = timesAt(schedule, timeZone, '2026-07-10T12:05:00Z');
      assert.ok('error' in times);
      assert.match(times.error, expected);
    });
  }
});

interface RejectedJob {
  readonly metadata?: object;
  readonly status?: object;
  readonly clusterSpec?: unknown;
  /** The answer of the API server to the creation of the Job. */
  readonly answer: ApiStatus;
}

/** Reconciles a backup once, while the API server rejects its Job. Returns the writes to the backup. */
async function reconcileWithRejectedJob({ metadata, status, clusterSpec = {}, answer }: RejectedJob) {
  const finalizers = [BACKUP_FINALIZER, 'example.com/other'];
  const backup = {
    apiVersion,
    kind: 'CoordinationBackup',
    metadata: { name: 'monday', namespace: 'default', uid: 'uid-b', finalizers, ...metadata },
    spec,
    ...(status === undefined ? {} : { status }),
  };
  const available = { type: 'Available', status: 'True', reason: 'QuorumServes', message: 'A majority serves' };
  const cluster = {
    apiVersion,
    kind: 'CoordinationCluster',
    metadata: { name: 'zoo', namespace: 'default', uid: 'uid-c' },
    spec: clusterSpec,
    status: { conditions: [{ ...available, lastTransitionTime: startedAt }] },
  };
  const client = {
    now: () => new Date(),
    get: async ({ plural }: ResourceType) =>
      plural === 'coordinationbackups' ? backup : plural === 'coordinationclusters' ? cluster : undefined,
    list: async () => ({ items: [], resourceVersion: '1' }),
    create: async ({ plural }: ResourceType, object: KubeObject) => {
      if (plural !== 'jobs') return object;
      throw new ApiError('POST jobs', 403, answer);
    },
  } as unknown as KubeClient;
  const finalizersSet: string[][] = [];
  const statuses: CoordinationBackupStatus[] = [];
  const controller = new Controller(
    backupKind(client, { defaultImage: 'zabkeeper:test', operatorNamespace: 'zabkeeper-system' }, undefined),
    {
      client,
      resource: {
        setStatus: async (_, next) => (statuses.push(next), '2'),
        confirm: async () => '1',
        setFinalizers: async (_, next) => (finalizersSet.push([...next]), '2'),
      },
      events: new EventRecorder(client, 'operator', 'operator-0', SILENT),
      logger: SILENT,
    },
  );
  await controller.reconcile('default/monday');
  return { finalizersSet, statuses };
}

describe('a backup whose Job the API server rejects', () => {
  const terminating = { metadata: { deletionTimestamp: startedAt }, status: { phase: 'Complete', startedAt } };

  test('releases its namespace if that is being deleted: no Job can remove the stored snapshot any more', async () => {
    const answer = { details: { causes: [{ reason: 'NamespaceTerminating' }] } };
    const { finalizersSet, statuses } = await reconcileWithRejectedJob({ ...terminating, answer });
    assert.deepEqual(finalizersSet, [['example.com/other']]);
    assert.deepEqual(statuses, []);
  });

  const cases = {
    'to take it': [{}, 'Pending', /rejected creating Job backup-uid-b: exceeded quota\. The backup starts by itself/],
    'to remove its snapshot': [
      terminating,
      'Deleting',
      /rejected creating Job remove-uid-b: exceeded quota\. Correct this, or set spec\.deletionPolicy to Retain/,
    ],
  } as const;
  for (const [purpose, [backup, phase, message]] of Object.entries(cases)) {
    test(`${purpose} says so in its status`, async () => {
      const { finalizersSet, statuses } = await reconcileWithRejectedJob({
        ...backup,
        answer: { message: 'exceeded quota' },
      });
      assert.deepEqual(finalizersSet, []);
      const [status, ...others] = statuses;
      assert.deepEqual([status?.phase, others], [phase, []]);
      assert.match(status?.conditions?.find(({ type }) => type === 'Complete')?.message ?? '', message);
    });
  }
});

test('a backup of a cluster that does not match the schema of the operator is pending', async () => {
  const { statuses } = await reconcileWithRejectedJob({ clusterSpec: { replicas: 'many' }, answer: {} });
  assert.deepEqual(
    statuses.map(({ phase, conditions }) => [phase, conditions?.[0]?.reason]),
    [['Pending', 'ClusterUnsupported']],
  );
});

test('a terminating backup lists the clusters only right before its snapshot is removed', async () => {
  const countLists = async (deletionPolicy: string, existingJob?: string): Promise<number> => {
    let count = 0;
    const backup = parseCoordinationBackup({
      apiVersion,
      kind: 'CoordinationBackup',
      metadata: { name: 'monday', namespace: 'default', uid: 'uid-b', deletionTimestamp: startedAt },
      spec: { ...spec, deletionPolicy },
    } as KubeObject);
    const client = {
      now: () => new Date(),
      get: async (_: ResourceType, __: string, name: string) =>
        name === existingJob ? { metadata: { name, uid: 'uid-j' }, status: { succeeded: 1 } } : undefined,
      list: async ({ plural }: ResourceType) => {
        if (plural === 'coordinationclusters') count += 1;
        return { items: [] };
      },
    } as unknown as KubeClient;
    await backupKind(client, { defaultImage: 'zabkeeper:test', operatorNamespace: 'zabkeeper-system' }, undefined).plan(
      backup,
    );
    return count;
  };
  assert.equal(await countLists('Delete'), 1);
  assert.equal(await countLists('Retain'), 0);
  assert.equal(await countLists('Delete', 'remove-uid-b'), 0);
  assert.equal(await countLists('Delete', 'backup-uid-b'), 0);
});

describe('the retention of a schedule', () => {
  const threeDaysMs = 3 * 86_400_000;
  const now = new Date();
  const backups = ['a', 'b'].map((name) => ({
    apiVersion,
    kind: 'CoordinationBackup',
    metadata: { name, namespace: 'default', uid: `uid-${name}`, resourceVersion: '1' },
    spec,
    status: { phase: 'Complete', startedAt: now.toISOString() },
  }));
  const schedule = parseCoordinationBackupSchedule({
    apiVersion,
    kind: 'CoordinationBackupSchedule',
    metadata: { name: 'nightly', namespace: 'default', uid: 'uid-s' },
    spec: { schedule: '@daily', suspend: true, backupTemplate: spec, retention: { maxAge: '36h' } },
  } as KubeObject);

  interface ApiServer {
    readonly clockOffsetMs: number;
    readonly clusters?: readonly object[];
    readonly items?: readonly object[];
    readonly watchedNamespace?: string;
  }

  /** Plans the schedule once. */
  async function plan({ clockOffsetMs, clusters = [], items = backups, watchedNamespace }: ApiServer) {
    let clusterLists = 0;
    const client = {
      now: () => new Date(now.getTime() + clockOffsetMs),
      get: async () => undefined,
      list: async ({ plural }: ResourceType, { namespace }: { namespace?: string }) => {
        if (plural !== 'coordinationclusters') return { items };
        assert.equal(namespace, watchedNamespace);
        clusterLists += 1;
        return { items: clusters };
      },
    } as unknown as KubeClient;
    const kind = scheduleKind(
      client,
      { defaultImage: 'zabkeeper:test', operatorNamespace: 'zabkeeper-system' },
      watchedNamespace === undefined ? undefined : [watchedNamespace],
    );
    const { steps, conclude } = await kind.plan(schedule);
    const { status } = conclude([]);
    return { deleted: steps.flatMap((step) => (step.do === 'delete' ? [step.name] : [])), status, clusterLists };
  }

  test('uses the clock of the API server', async () => {
    assert.deepEqual((await plan({ clockOffsetMs: 0 })).deleted, []);
    assert.deepEqual((await plan({ clockOffsetMs: threeDaysMs })).deleted, ['a']);
  });

  test('lists the clusters only if a backup has expired, since hundreds of schedules may reconcile together', async () => {
    assert.equal((await plan({ clockOffsetMs: 0 })).clusterLists, 0);
    assert.equal((await plan({ clockOffsetMs: threeDaysMs })).clusterLists, 1);
  });

  test('leaves backups alone that do not match the schema of the operator', async () => {
    const newer = { metadata: { ...backups[0]?.metadata, name: 'newer' }, spec: 'of another schema' };
    const { deleted, status } = await plan({ clockOffsetMs: threeDaysMs, items: [newer, ...backups] });
    assert.deepEqual(deleted, ['a']);
    assert.match(status?.conditions?.[0]?.message ?? '', /newer does not match the schema/);
  });

  test('keeps backups that a cluster restores', async () => {
    const cluster = (restore: unknown, more: object = {}) => ({
      apiVersion,
      kind: 'CoordinationCluster',
      metadata: { name: 'copy', namespace: 'default', uid: 'uid-c' },
      spec: restore === undefined ? {} : { bootstrap: { restore } },
      ...more,
    });
    const deletedBeside = async (one: object, watchedNamespace?: string): Promise<string[]> =>
      (
        await plan({
          clockOffsetMs: threeDaysMs,
          clusters: [one],
          ...(watchedNamespace === undefined ? {} : { watchedNamespace }),
        })
      ).deleted;
    assert.deepEqual(await deletedBeside(cluster({ backup: { name: 'a' } }), 'default'), []);
    assert.deepEqual(await deletedBeside(cluster({ backup: { name: 'b' } })), ['a']);
    assert.deepEqual(await deletedBeside(cluster('of another schema')), []);

    const [backup] = backups;
    assert.ok(backup);
    const restoreFrom = backupLocation(parseCoordinationBackup(backup));
    const bootstrap = { phase: 'Started', id: 'uid-c', origin: 'Restored', replicas: 3, startedAt, restoreFrom };
    const isBootstrapping = cluster(undefined, { status: { bootstrap } });
    assert.deepEqual(await deletedBeside(isBootstrapping), [], 'although its manifest does not name it any more');
  });
});
