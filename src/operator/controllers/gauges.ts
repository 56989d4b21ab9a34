import type { CoordinationBackupSchedule } from '../../api/coordination-backup-schedule.ts';
import type { CoordinationCluster } from '../../api/coordination-cluster.ts';
import type { KubeObject } from '../../api/objects.ts';
import type { Metrics } from '../kube/metrics.ts';

/** What the gauges read when the metrics are scraped. */
export interface GaugeSources {
  readonly leads: () => boolean;
  /** How many resources of each kind wait for a reconcile. */
  readonly queueDepths: () => Readonly<Record<string, number>>;
  /** From the cache. */
  readonly clusters: () => Iterable<CoordinationCluster>;
  readonly schedules: () => Iterable<CoordinationBackupSchedule>;
}

/** Adds the operator's gauges. Every replica exports those of the clusters, whether it leads or not. */
export function addGauges(metrics: Metrics, { leads, queueDepths, clusters, schedules }: GaugeSources): void {
  metrics.addGauge({
    name: 'leading',
    help: '1 if this replica holds the lease, 0 if it is a standby.',
    labelNames: [],
    observe: () => [{ labels: {}, value: Number(leads()) }],
  });
  metrics.addGauge({
    name: 'queue_depth',
    help: 'Resources that wait for a reconcile.',
    labelNames: ['kind'],
    observe: () => Object.entries(queueDepths()).map(([kind, value]) => ({ labels: { kind }, value })),
  });
  metrics.addGauge({
    name: 'cluster_members',
    help: 'Members of each CoordinationCluster, by state (desired, ready).',
    labelNames: ['namespace', 'name', 'state'],
    observe: () => [...clusters()].flatMap(memberCounts),
  });
  metrics.addGauge({
    name: 'cluster_phase',
    help: 'The phase of each CoordinationCluster: always 1, the phase is in the label.',
    labelNames: ['namespace', 'name', 'phase'],
    observe: () =>
      [...clusters()].map((cluster) => ({
        labels: { ...labelsOf(cluster), phase: cluster.status?.phase ?? 'Bootstrapping' },
        value: 1,
      })),
  });
  metrics.addGauge({
    name: 'cluster_condition',
    help: 'The conditions of each CoordinationCluster: 1 True, 0 False, -1 Unknown. True is the normal state, except for Scaling, Degraded, DiskSpaceLow, Hibernated and Paused.',
    labelNames: ['namespace', 'name', 'type'],
    observe: () =>
      [...clusters()].flatMap((cluster) =>
        (cluster.status?.conditions ?? []).map(({ type, status }) => ({
          labels: { ...labelsOf(cluster), type },
          value: CONDITION_VALUES[status],
        })),
      ),
  });
  metrics.addGauge({
    name: 'cluster_certificate_renewal_deadline_timestamp_seconds',
    help: 'From when on the renewal of the certificates of each CoordinationCluster is overdue.',
    labelNames: ['namespace', 'name'],
    observe: () =>
      [...clusters()].flatMap((cluster) => {
        const time = cluster.status?.tls?.renewalDeadline;
        return time === undefined ? [] : [{ labels: labelsOf(cluster), value: Date.parse(time) / 1000 }];
      }),
  });
  metrics.addGauge({
    name: 'cluster_replacements',
    help: 'Replacements of members of each CoordinationCluster, by phase (Replacing, SetAside, Returning, and Completed for those that started in the last 24 hours).',
    labelNames: ['namespace', 'name', 'phase'],
    observe: () => [...clusters()].flatMap(replacementCounts),
  });
  addScheduleGauges(metrics, schedules);
}

/** Times of the status of schedules, as gauges in seconds since 1970; no value if the time is not known. */
const SCHEDULE_TIMES = {
  backup_schedule_last_success_timestamp_seconds: [
    'lastSuccessfulTime',
    'When the newest complete backup of each CoordinationBackupSchedule started.',
  ],
  backup_schedule_last_timestamp_seconds: [
    'lastScheduleTime',
    'The last time for which each CoordinationBackupSchedule created or skipped a backup.',
  ],
  backup_schedule_next_timestamp_seconds: [
    'nextScheduleTime',
    'The time of the next backup of each CoordinationBackupSchedule.',
  ],
} as const;

function addScheduleGauges(metrics: Metrics, schedules: GaugeSources['schedules']): void {
  for (const [name, [field, help]] of Object.entries(SCHEDULE_TIMES)) {
    metrics.addGauge({
      name,
      help,
      labelNames: ['namespace', 'name'],
      observe: () =>
        [...schedules()].flatMap((schedule) => {
          const time = schedule.status?.[field];
          return time === undefined ? [] : [{ labels: labelsOf(schedule), value: Date.parse(time) / 1000 }];
        }),
    });
  }
  metrics.addGauge({
    name: 'backup_schedule_suspended',
    help: '1 if spec.suspend of the CoordinationBackupSchedule is true, else 0.',
    labelNames: ['namespace', 'name'],
    observe: () =>
      [...schedules()].map((schedule) => ({
        labels: labelsOf(schedule),
        value: Number(schedule.spec.suspend ?? false),
      })),
  });
}

const CONDITION_VALUES = { True: 1, False: 0, Unknown: -1 } as const;

function labelsOf({ metadata: { name, namespace = '' } }: KubeObject): { namespace: string; name: string } {
  return { namespace, name };
}

function replacementCounts(cluster: CoordinationCluster) {
  const byPhase = Map.groupBy(cluster.status?.replacements ?? [], ({ phase }) => phase);
  return [...byPhase].map(([phase, { length }]) => ({ labels: { ...labelsOf(cluster), phase }, value: length }));
}

function memberCounts(cluster: CoordinationCluster) {
  const { spec, status } = cluster;
  return [
    { labels: { ...labelsOf(cluster), state: 'desired' }, value: spec.hibernated ? 0 : spec.replicas },
    { labels: { ...labelsOf(cluster), state: 'ready' }, value: status?.readyReplicas ?? 0 },
  ];
}
