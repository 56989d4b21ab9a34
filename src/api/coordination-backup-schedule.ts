import { z } from 'zod';
import { rule, validated } from './cel.ts';
import { conditionList, timestamp } from './common-schemas.ts';
import { backupTarget, deletionPolicy, templateDeadline } from './coordination-backup.ts';
import { cronRules, timeZoneRules } from './cron.ts';
import type { KubeObject, ResourceType } from './objects.ts';

/** How the API server names the kind. */
export const COORDINATION_BACKUP_SCHEDULE = {
  group: 'zabkeeper.dev',
  version: 'v1alpha1',
  plural: 'coordinationbackupschedules',
  kind: 'CoordinationBackupSchedule',
} as const satisfies ResourceType;

/** The names of its backups consist of this name and a time, and must fit into a label. */
export const SCHEDULE_NAME_LENGTH_MAX = 48;

const retention = z
  .object({
    maxCount: z
      .int()
      .optional()
      .describe(
        'How many complete backups to keep for each cluster. One that was deleted and created again counts as another. Default: unlimited.',
      )
      .meta(
        validated(
          rule(
            'self >= 1 && self <= 1000',
            'retention.maxCount must be between 1 and 1000: to keep all backups, leave it out',
          ),
        ),
      ),
    maxAge: z
      .string()
      .max(16)
      .optional()
      .describe('The maximum age of backups in hours, days or weeks: 36h, 30d, 8w. Default: unlimited.')
      .meta(
        validated(
          rule(
            "self.matches('^[1-9][0-9]{0,4}[hdw]$')",
            'retention.maxAge must be hours, days or weeks, such as 36h, 30d or 8w',
          ),
        ),
      ),
  })
  .describe(
    'Which backups are deleted, with their snapshots. The newest complete backup of each cluster is always kept, and so is one that a new cluster still has to restore (spec.bootstrap.restore). All are kept where it is not set.',
  );

/** The manifest of repeated backups. */
export const coordinationBackupScheduleSpec = z.object({
  schedule: z
    .string()
    .max(256)
    .describe(
      'When to back up, in cron format: minute, hour, day of the month, month, day of the week; or @hourly, @daily, @weekly, @monthly.',
    )
    .meta(validated(...cronRules('schedule'))),
  timeZone: z
    .string()
    .max(64)
    .default('Etc/UTC')
    .describe('The time zone of the schedule, as named in the IANA database.')
    .meta(validated(...timeZoneRules('timeZone'))),
  suspend: z.boolean().default(false).describe('While true, no backup is created. Retention still applies.'),
  startingDeadlineSeconds: z
    .int()
    .default(3600)
    .describe(
      'How many seconds late a backup may start, for instance after the operator was down. Only the last missed one is made up for.',
    )
    .meta(
      validated(
        rule('self >= 1 && self <= 604800', 'startingDeadlineSeconds must be between 1 second and 604800 (a week)'),
      ),
    ),
  concurrencyPolicy: z
    .enum(['Forbid', 'Allow'])
    .default('Forbid')
    .describe(
      'Forbid: a backup is skipped while another one of this schedule is running. Allow: both run, but a backup is still skipped while another one with the same spec is Pending.',
    ),
  retention: retention.optional(),
  backupTemplate: z
    .object({
      ...backupTarget,
      activeDeadlineSeconds: templateDeadline,
      deletionPolicy: deletionPolicy
        .default('Delete')
        .describe('What happens to a stored snapshot when its CoordinationBackup is deleted, by retention or by hand.'),
    })
    .describe('The CoordinationBackups that are created.'),
});

const effectiveSchedule = z
  .object({
    schedule: z.string().describe('The value of spec.schedule.'),
    timeZone: z.string().describe('The value of spec.timeZone.'),
    since: timestamp.describe('Since when these values apply. Earlier times are not made up for.'),
  })
  .optional();

/** What the operator knows of a schedule. */
export const coordinationBackupScheduleStatus = z.object({
  observedGeneration: z.int().optional().describe('The generation of the manifest that this status is about.'),
  message: z
    .string()
    .optional()
    .describe('What is wrong and what to do about it; not set while backups succeed as the schedule says.'),
  lastScheduleTime: timestamp
    .optional()
    .describe('The last time for which a backup was created or deliberately skipped.'),
  nextScheduleTime: timestamp.optional().describe('The time of the next backup; not set while spec.suspend is true.'),
  effectiveSchedule: effectiveSchedule.describe('The schedule that the times follow.'),
  inForce: effectiveSchedule.describe('The former name of effectiveSchedule.'),
  lastBackup: z.string().optional().describe('The newest complete backup.'),
  lastSuccessfulTime: timestamp.optional().describe('When that backup started.'),
  backups: z.int().optional().describe('How many backups of this schedule exist, in any phase.'),
  conditions: conditionList.describe(
    'Active: True while backups are created as the schedule says, and the last one has not failed.',
  ),
});

/** {@link coordinationBackupScheduleSpec} with its defaults filled in. */
export type CoordinationBackupScheduleSpec = z.output<typeof coordinationBackupScheduleSpec>;
/** See {@link coordinationBackupScheduleStatus}. */
export type CoordinationBackupScheduleStatus = z.output<typeof coordinationBackupScheduleStatus>;

/** Backups at regular times. */
export interface CoordinationBackupSchedule extends KubeObject {
  readonly spec: CoordinationBackupScheduleSpec;
  readonly status?: CoordinationBackupScheduleStatus;
}

const validatedParts = z.object({
  spec: coordinationBackupScheduleSpec,
  status: coordinationBackupScheduleStatus.optional(),
});

/**
 * Reads an object that the API server sent.
 *
 * @throws z.ZodError if the object does not match the schema. The API server rejects such objects, unless its CRDs have another version.
 */
export function parseCoordinationBackupSchedule(object: KubeObject): CoordinationBackupSchedule {
  const { spec, status } = validatedParts.parse(object);
  const { apiVersion, kind, metadata } = object;
  return { apiVersion, kind, metadata, spec, ...(status === undefined ? {} : { status }) };
}
