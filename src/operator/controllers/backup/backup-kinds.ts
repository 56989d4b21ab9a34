import type { PlanSettings } from '../../plan/model/observed.ts';
import { Cron } from 'croner';
import { z } from 'zod';
import {
  COORDINATION_BACKUP,
  parseCoordinationBackup,
  type CoordinationBackup,
  type CoordinationBackupStatus,
} from '../../../api/coordination-backup.ts';
import {
  COORDINATION_BACKUP_SCHEDULE,
  parseCoordinationBackupSchedule,
  type CoordinationBackupSchedule,
  type CoordinationBackupScheduleStatus,
} from '../../../api/coordination-backup-schedule.ts';
import {
  COORDINATION_CLUSTER,
  parseCoordinationCluster,
  type CoordinationCluster,
} from '../../../api/coordination-cluster.ts';
import type { KubeObject } from '../../../api/objects.ts';
import { isForbidden } from '../../kube/client/errors.ts';
import type { KubeClient } from '../../kube/client/kube-client.ts';
import type { ObservedBackup } from '../../plan/backup/model.ts';
import { planBackup } from '../../plan/backup/plan-backup.ts';
import { planSchedule, type ObservedSchedule, type ScheduleTimes } from '../../plan/backup/plan-schedule.ts';
import { selectExpired } from '../../plan/backup/retention.ts';
import { jobProgress, podsOf } from '../../plan/shared/job-progress.ts';
import { isTerminating } from '../../plan/shared/objects.ts';
import { backupJobName, backupLabels, removalJobName } from '../../resources/backup/backup-jobs.ts';
import { KINDS, type Job, type Pod } from '../../resources/kubernetes.ts';
import { labelSelector, scheduleLabels } from '../../resources/names.ts';
import { hasAssignedIds } from '../observe/assigned-ids.ts';
import { parseResource } from '../loop/parse-resource.ts';
import { jobPodCreationError } from '../observe/pod-creation-errors.ts';
import type { ControlledKind } from '../loop/controlled-kind.ts';
import { executablePlan } from './executable-plan.ts';

/** The time is the API server's: with a clock that is ahead, retention would delete too much. */
type Reader = Pick<KubeClient, 'get' | 'list' | 'now'>;

/** The only namespaces that the operator watches; undefined for all. Clusters in them may restore a backup. */
type WatchedNamespaces = readonly string[] | undefined;

/** How CoordinationBackups are reconciled. Everything comes from the API server: few of them are active at a time. */
export function backupKind(
  client: Reader,
  settings: PlanSettings,
  watchedNamespaces: WatchedNamespaces,
): ControlledKind<CoordinationBackup, CoordinationBackupStatus> {
  return {
    type: COORDINATION_BACKUP,
    parse: parseCoordinationBackup,
    plan: async (backup) => {
      const observed = await observeBackup(backup, client, watchedNamespaces);
      return executablePlan(backup, planBackup(backup, observed, settings));
    },
  };
}

/** How CoordinationBackupSchedules are reconciled. */
export function scheduleKind(
  client: Reader,
  settings: PlanSettings,
  watchedNamespaces: WatchedNamespaces,
): ControlledKind<CoordinationBackupSchedule, CoordinationBackupScheduleStatus> {
  return {
    type: COORDINATION_BACKUP_SCHEDULE,
    parse: parseCoordinationBackupSchedule,
    plan: async (schedule) => {
      const observed = await observeSchedule(schedule, client, watchedNamespaces);
      return executablePlan(schedule, planSchedule(schedule, observed, settings));
    },
  };
}

async function observeBackup(
  backup: CoordinationBackup,
  client: Reader,
  watchedNamespaces: WatchedNamespaces,
): Promise<ObservedBackup> {
  const { namespace = 'default' } = backup.metadata;
  const [cluster, job, removalJob, { items: pods }] = await Promise.all([
    client.get<KubeObject>(COORDINATION_CLUSTER, namespace, backup.spec.clusterRef.name),
    client.get<Job>(KINDS.Job, namespace, backupJobName(backup)),
    client.get<Job>(KINDS.Job, namespace, removalJobName(backup)),
    client.list<Pod>(KINDS.Pod, { namespace, labelSelector: labelSelector(backupLabels(backup)) }),
  ]);
  const current = removalJob ?? job;
  const lacksPod =
    current !== undefined && jobProgress(current, pods) === 'running' && podsOf(current, pods).length === 0;
  // Listing all clusters is expensive for the API server, so only if the stored snapshot is removed next.
  const isRemovalNext =
    isTerminating(backup) && backup.spec.deletionPolicy === 'Delete' && job === undefined && removalJob === undefined;
  return {
    now: toWholeSeconds(client.now()),
    ...parseCluster(cluster),
    hasAssignedIds: await hasAssignedIds(namespace, client),
    job,
    removalJob,
    pods,
    podCreationError: lacksPod ? await jobPodCreationError(current, client) : undefined,
    restoringClusters: isRemovalNext ? await listRestoringClusters(client, watchedNamespaces) : [],
  };
}

function parseCluster(object: KubeObject | undefined): Pick<ObservedBackup, 'cluster' | 'clusterSchemaErrors'> {
  if (object === undefined) return {};
  const result = parseResource(object, parseCoordinationCluster);
  return 'resource' in result ? { cluster: result.resource } : { clusterSchemaErrors: result.schemaErrors };
}

async function observeSchedule(
  schedule: CoordinationBackupSchedule,
  client: Reader,
  watchedNamespaces: WatchedNamespaces,
): Promise<ObservedSchedule> {
  const { namespace = 'default' } = schedule.metadata;
  const scope = { namespace, labelSelector: labelSelector(scheduleLabels(schedule)) };
  const { items } = await client.list<KubeObject>(COORDINATION_BACKUP, scope);
  const cluster = await client.get<KubeObject>(
    COORDINATION_CLUSTER,
    namespace,
    schedule.spec.backupTemplate.clusterRef.name,
  );
  const now = client.now();
  const results = items.map((object) => ({ object, parsed: parseResource(object, parseCoordinationBackup) }));
  const backups = results.flatMap(({ parsed }) => ('resource' in parsed ? [parsed.resource] : []));
  // A schedule is reconciled at each step of each backup, and listing all clusters is expensive for the API server.
  const hasExpired = selectExpired(schedule.spec.retention, backups, toWholeSeconds(now), cluster).length > 0;
  return {
    now: toWholeSeconds(now),
    times: scheduleTimes(schedule, now),
    cluster,
    backups,
    unsupportedBackups: results.flatMap(({ parsed, object }) =>
      'schemaErrors' in parsed ? [object.metadata.name] : [],
    ),
    restoringClusters: hasExpired ? await listRestoringClusters(client, watchedNamespaces) : [],
  };
}

/** The part of a cluster that tells whether it restores a snapshot, even if the rest does not match the schema. */
interface PossiblyRestoring extends KubeObject {
  readonly spec?: { readonly bootstrap?: unknown; readonly restore?: unknown };
  readonly status?: { readonly bootstrap?: { readonly phase?: unknown; readonly restoreFrom?: unknown } };
}

/** The clusters that restore a snapshot; undefined if one of them does not match the schema, so that it is unknown what it needs. */
async function listRestoringClusters(
  client: Reader,
  watchedNamespaces: WatchedNamespaces,
): Promise<readonly CoordinationCluster[] | undefined> {
  const lists = await Promise.all(
    (watchedNamespaces ?? [undefined]).map((namespace) => listClusters(client, namespace)),
  );
  const restoring = lists.flat().filter(({ spec, status }) => {
    const { phase, restoreFrom } = status?.bootstrap ?? {};
    return (spec?.bootstrap ?? spec?.restore) !== undefined || (restoreFrom !== undefined && phase !== 'Completed');
  });
  try {
    return restoring.map(parseCoordinationCluster);
  } catch (error) {
    if (!(error instanceof z.ZodError)) throw error;
    return undefined;
  }
}

async function listClusters(client: Reader, namespace: string | undefined): Promise<readonly PossiblyRestoring[]> {
  try {
    return (await client.list<PossiblyRestoring>(COORDINATION_CLUSTER, { namespace })).items;
  } catch (error) {
    // A watched namespace was deleted, and the operator's RoleBinding with it.
    if (namespace !== undefined && isForbidden(error)) return [];
    throw error;
  }
}

/** The times of a schedule around now, in its time zone and with daylight saving time. */
export function scheduleTimes({ spec }: CoordinationBackupSchedule, now: Date): ObservedSchedule['times'] {
  try {
    const cron = new Cron(spec.schedule, { timezone: spec.timeZone, paused: true, mode: '5-part' });
    // A time within the current second is due.
    const second = Math.floor(now.getTime() / 1000) * 1000;
    const next = cron.nextRun(new Date(second));
    const [due] = cron.previousRuns(1, new Date(second + 1000));
    if (next === null) return { error: `spec.schedule '${spec.schedule}' never occurs. Correct its day or month` };
    const times: ScheduleTimes = {
      due: due === undefined ? undefined : toWholeSeconds(due),
      next: toWholeSeconds(next),
    };
    return times;
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    return {
      error:
        `spec.schedule '${spec.schedule}' in time zone ${spec.timeZone} is not valid (${why}). Write the five fields of cron, such as ` +
        "'30 2 * * *', and a time zone such as Europe/Berlin",
    };
  }
}

function toWholeSeconds(date: Date): string {
  return `${date.toISOString().slice(0, 19)}Z`;
}
