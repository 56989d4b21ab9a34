import { z } from 'zod';
import { validated } from './cel.ts';
import { timestamp } from './common-schemas.ts';
import { timeZoneRules } from './cron.ts';

/** As `Intl` abbreviates them in English. */
export const WEEKDAYS = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'] as const;

/** Days and a time instead of a cron expression, so that no window is valid that never opens. */
export const maintenanceWindow = z.object({
  days: z.array(z.enum(WEEKDAYS)).min(1).max(7).optional().describe('The days on which it opens. Default: every day.'),
  start: z
    .string()
    .max(5)
    .regex(/^([01][0-9]|2[0-3]):[0-5][0-9]$/)
    .describe('When it opens, such as "02:30".'),
  durationMinutes: z.int().min(15).max(1440).default(120).describe('How long it stays open.'),
  timeZone: z
    .string()
    .max(64)
    .default('Etc/UTC')
    .describe('The time zone of days and start.')
    .meta(validated(...timeZoneRules('maintenanceWindow.timeZone'))),
});

/** See {@link maintenanceWindow}. */
export type MaintenanceWindow = z.output<typeof maintenanceWindow>;

/** An update that a new operator has caused, and that has not begun. */
export const pendingUpdateStatus = z.object({
  template: z.string().describe('The hash of the pod template that the voters will get.'),
  notBefore: timestamp
    .optional()
    .describe('When the maintenance window opens. Not set while the update waits for those of other ensembles.'),
});

/** See {@link pendingUpdateStatus}. */
export type PendingUpdate = z.output<typeof pendingUpdateStatus>;
