import {
  BACKUP_EVENT_REASONS,
  BACKUP_REASONS,
  RESOURCE_EVENT_REASONS,
  SCHEDULE_REASONS,
} from '../../api/backup-reasons.ts';
import { CLUSTER_REASONS, HEALTHY_REASONS, type ReasonInfo } from '../../api/cluster-reasons.ts';
import { EVENT_REASONS } from '../../api/event-reasons.ts';
import { CLUSTER_CONDITIONS } from '../../api/conditions.ts';
import type { ClusterPhase } from '../../api/cluster-status.ts';
import { FORMER_CONDITIONS } from '../../api/former-names.ts';
import { TENANT_CONDITIONS, TENANT_REASONS } from '../../api/tenant-reasons.ts';
import { code, codeBlock, page, prose, table, type Blocks } from './markdown.ts';

const PHASES: Readonly<Record<ClusterPhase, string>> = {
  TakingOver: 'A running ensemble is being taken over. `status.takeOver.stage` says how far that is.',
  Attached: 'The members only observe another ensemble.',
  Bootstrapping: 'The ensemble is being formed for the first time. Clients are admitted at the end.',
  Ready: 'Every member serves and matches the manifest.',
  Updating: 'Members are restarted one at a time, or volumes are growing. Clients are served.',
  Scaling: 'Members are joining or leaving, one at a time. Clients are served.',
  Degraded: 'Clients are served, and a member or volume needs attention.',
  Blocked: 'The operator cannot continue until a person changes something.',
  Unavailable: 'Clients are not served: the ensemble has no quorum.',
  Recovering: 'The members are stopped and started for `spec.restore` or `spec.recover`. Clients are not served.',
  Hibernated: 'No member runs, because `spec.hibernated` is true. All data is kept.',
  WakingUp: 'The members are starting after a hibernation.',
  Paused: 'The operator changes nothing, because `spec.paused` is true.',
  Deleting: 'The cluster was deleted, and its members are terminating.',
  Unknown: 'The operator cannot reach the members, and clients may be served.',
};

/** The groups of reasons, by what has to happen next. */
const PROGRESS: Readonly<Record<ReasonInfo['progress'], readonly [title: string, introduction: string]>> = {
  blocked: [
    'Reasons: action needed',
    'A person has to resolve these. The operator continues as soon as the cause is gone.',
  ],
  waiting: ['Reasons: waiting', 'The operator waits for Kubernetes, a backup or a member, and continues by itself.'],
  working: ['Reasons: working', 'The operator is changing the ensemble. There is nothing to do.'],
  suspended: ['Reasons: as requested', 'Nothing happens until the manifest changes.'],
};

/** `docs/reference/conditions.md`: the conditions of each kind, with their reasons and those of Events. */
export function conditionsPage(): string {
  return page(
    'Conditions and Events',
    'src/api',
    'Each resource reports its state in `status.conditions`, and records an Event when a condition changes. Look up the `reason` of either here. The message beside it names the object and what to do.',
    codeBlock(
      'sh',
      `kubectl get cc                  # the phase, and one sentence if something is wrong
kubectl describe cc example     # all conditions and the latest Events`,
    ),
    '## CoordinationCluster',
    '### Phases',
    '`status.phase` summarizes the conditions in one word.',
    table(
      ['Phase', 'Meaning'],
      Object.entries(PHASES).map(([phase, meaning]) => [code(phase), meaning]),
    ),
    '### Conditions',
    'For each condition, `True` is the normal state.',
    conditionTable(CLUSTER_CONDITIONS),
    'These repeat some of them under [former names](../guide/former-names.md). For each, `False` is the normal state.',
    conditionTable(FORMER_CONDITIONS),
    (Object.keys(PROGRESS) as ReasonInfo['progress'][]).map(clusterReasons),
    '### Reasons: healthy',
    reasonTable(HEALTHY_REASONS),
    '### Other Events',
    'These Events report single actions of the operator. They belong to no condition.',
    reasonTable(EVENT_REASONS),
    '## CoordinationBackup',
    'The condition `Complete` is `True` once the stored snapshot is verified. Its reasons:',
    reasonTable(BACKUP_REASONS),
    '## CoordinationBackupSchedule',
    'The condition `Active` is `True` while backups are created as the schedule says. Its reasons:',
    reasonTable(SCHEDULE_REASONS),
    '## Events of backups and schedules',
    reasonTable(BACKUP_EVENT_REASONS),
    '## CoordinationTenant',
    conditionTable(TENANT_CONDITIONS),
    'The reasons of these conditions, and of Events:',
    reasonTable(TENANT_REASONS),
    '## Events of all kinds',
    reasonTable(RESOURCE_EVENT_REASONS),
  );
}

/** Reasons that need a person have a heading each, so that other pages can link to them. */
function clusterReasons(progress: ReasonInfo['progress']): Blocks {
  const [title, introduction] = PROGRESS[progress];
  const reasons = Object.entries<ReasonInfo>(CLUSTER_REASONS).filter(([, info]) => info.progress === progress);
  return [
    `### ${title}`,
    introduction,
    progress === 'blocked'
      ? reasons.map(([reason, { phase, help }]) => [`#### ${reason}`, `${prose(help)} Phase: ${code(phase)}.`])
      : table(
          ['Reason', 'Phase', 'Meaning'],
          reasons.map(([reason, { phase, help }]) => [code(reason), code(phase), prose(help)]),
        ),
  ];
}

function conditionTable(conditions: Readonly<Record<string, string>>): string {
  return table(
    ['Condition', 'True means'],
    Object.entries(conditions).map(([type, meaning]) => [code(type), prose(meaning)]),
  );
}

function reasonTable(reasons: Readonly<Record<string, string>>): string {
  return table(
    ['Reason', 'Meaning'],
    Object.entries(reasons).map(([reason, meaning]) => [code(reason), prose(meaning)]),
  );
}
