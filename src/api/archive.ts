import { z } from 'zod';
import { backupDestination, describeUrls } from './backup-destination.ts';
import { rule, validated } from './cel.ts';
import { timestamp } from './common-schemas.ts';
import { resourceAmounts } from './jobs.ts';

/** How many ranges the status lists. A resource is limited in size, and `zabctl archive status` has all of them. */
export const STATUS_RANGES_MAX = 16;

function duration(field: string): z.ZodString {
  return z
    .string()
    .max(8)
    .meta(
      validated(
        rule(
          "self.matches('^[1-9][0-9]{0,3}[mhd]$')",
          `archive.${field} must be a number of minutes, hours or days, such as 30m, 24h or 7d`,
        ),
      ),
    );
}

/** `spec.archive` of a CoordinationCluster. */
export const archiveSpec = z
  .object({
    destination: backupDestination.describe(
      'Where the archive is kept: in NAMESPACE/NAME/archive/ of a bucket, or in NAME/archive/ of a volume.',
    ),
    retention: duration('retention').default('7d').describe('For how long every point in time stays restorable.'),
    baseInterval: duration('baseInterval')
      .default('24h')
      .describe('The time between two base snapshots. A restore replays at most the transactions of this long.'),
    kmsKeyId: z
      .string()
      .min(1)
      .max(2048)
      .optional()
      .describe('The KMS key with which S3 encrypts the objects. Default: the encryption of the bucket.'),
    resources: z
      .object({
        requests: resourceAmounts.optional().describe('Default: cpu 50m, memory 128Mi.'),
        limits: resourceAmounts.optional().describe('Default: the memory limit of the members.'),
      })
      .optional()
      .describe(
        'CPU and memory of the archiver. Its proof of the archive, and reading the past in its pod, need memory for the tree.',
      ),
  })
  .meta(
    validated(
      rule(
        '!has(self.kmsKeyId) || has(self.destination.s3)',
        'archive.kmsKeyId applies only to a bucket: remove it, and encrypt the volume through its StorageClass',
      ),
    ),
  )
  .optional()
  .describe(
    'A continuous archive of all committed transactions. A pod beside the members writes it; it has the labels, annotations, scheduling and proxy of spec.jobs. Removing this field keeps what is stored.',
  );

/** What the archiver last reported. */
export const archiveStatus = z.object({
  location: z.string().describe(`Where the archive is, as ${describeUrls('archive')}.`),
  ranges: z
    .array(
      z.object({
        timeline: z.string().describe('The id of its timeline.'),
        fromTime: timestamp.describe('The first time that can be restored.'),
        toTime: timestamp.describe('The last time that can be restored.'),
        fromZxid: z.string().describe('The first zxid that can be restored.'),
        toZxid: z.string().describe('The last zxid that can be restored.'),
      }),
    )
    .max(STATUS_RANGES_MAX)
    .describe(`What can be restored, oldest first; at most the last ${STATUS_RANGES_MAX} ranges.`),
  lagSeconds: z.int().describe('How far the archive was behind the ensemble. Updated about once a minute.'),
  verifiedAt: timestamp
    .optional()
    .describe('When the archiver last proved that the ranges of the current timeline restore.'),
  outageToleranceSeconds: z
    .int()
    .optional()
    .describe(
      'An estimate of how long the archiver or the store may be away without a gap, at the rate of writes of the last hour. At most 30 days.',
    ),
});

/** See {@link archiveSpec}. */
export type ArchiveSpec = NonNullable<z.output<typeof archiveSpec>>;
