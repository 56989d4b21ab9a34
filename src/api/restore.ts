import { z } from 'zod';
import { backupDestination, DESTINATIONS, snapshotLocation } from './backup-destination.ts';
import { exactlyOneOf, rule, validated, type ValidationRule } from './cel.ts';
import { objectName } from './common-schemas.ts';

/** A zxid as a regular expression, also for CEL. */
export const ZXID_PATTERN = '0x[0-9a-f]{1,16}';

const TIME_PATTERN = '[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}([.][0-9]{1,9})?(Z|[-+][0-9]{2}:[0-9]{2})';

const sha256 = z
  .string()
  .max(64)
  .meta(
    validated(
      rule(
        "self.matches('^[0-9a-f]{64}$')",
        'sha256 must be 64 hexadecimal digits in lower case, as sha256sum prints them',
      ),
    ),
  );

const snapshot = {
  ...snapshotLocation.shape,
  sha256: sha256.optional().describe('The SHA-256 of the file in hexadecimal; another file is rejected.'),
};

const target = {
  to: z
    .string()
    .max(40)
    .optional()
    .describe(
      'The point of the archive to restore: a time with its zone, or a zxid in quotes. Default: the last archived transaction.',
    )
    .meta(
      validated(
        rule(
          `self.matches('^(latest|${ZXID_PATTERN}|${TIME_PATTERN})$')`,
          'to must be a time with its zone, such as 2026-05-04T14:02:00Z or 2026-05-04T16:02:00+02:00, a zxid such as 0x300000005, or latest',
        ),
      ),
    ),
  timeline: z
    .string()
    .max(64)
    .optional()
    .describe('The timeline of the archive, from status.archive.ranges. Default: the one that was archived last.')
    .meta(
      validated(
        rule("self.matches('^[A-Za-z0-9][-_A-Za-z0-9]*$')", 'timeline must be an id from status.archive.ranges'),
      ),
    ),
};

const allowEmpty = z
  .boolean()
  .optional()
  .describe('If nothing is archived yet, a new ensemble begins with an empty tree. For the first start under GitOps.');

/** What the operator has made of a request to restore: one stored snapshot or one archive, and the result of its check. */
export const restoreSource = z.object({
  ...snapshot,
  archive: z
    .object({ ...target, allowEmpty })
    .optional()
    .describe('Set if key or file is the directory of an archive: the point that the manifest asks for.'),
  checked: z
    .object({
      epoch: z.int().describe('The first epoch of the new timeline.'),
      zxid: z.string().describe('The last transaction that is restored.'),
      timeline: z.string().optional().describe('The timeline of the archive that has it.'),
    })
    .optional()
    .describe('What the check of the source found. Every member restores exactly this.'),
});

/** The fields that name what is restored. @param field Where they are in the manifest, for messages. */
export function restoreRequest(field: string) {
  return z.object({
    ...snapshot,
    backup: z
      .object({
        name: objectName(`${field}.backup.name`, 63).describe('The name of the CoordinationBackup.'),
        namespace: objectName(`${field}.backup.namespace`, 63)
          .optional()
          .describe(
            'Its namespace. Default: that of the cluster. A backup of another namespace must allow this one in its annotation zabkeeper.dev/restorable-in, and the Secret with the credentials must exist in this namespace too.',
          ),
      })
      .optional()
      .describe('A complete CoordinationBackup.'),
    archive: z
      .object({
        destination: backupDestination.optional().describe('Default: spec.archive.destination.'),
        clusterName: objectName(`${field}.archive.clusterName`, 63)
          .optional()
          .describe('The cluster that wrote it. Default: this one.'),
        clusterNamespace: objectName(`${field}.archive.clusterNamespace`, 63)
          .optional()
          .describe('The namespace of that cluster. Default: this one.'),
        ...target,
        allowEmpty,
      })
      .optional()
      .describe('A point of an archive. Write {} for the end of the archive of spec.archive.'),
    // Half of FIRST_EPOCH_MAX, which leaves room for later restores.
    minEpoch: z.int().min(1).max(500_000).optional().describe('The lowest first epoch of the new timeline.'),
  });
}

/** The rules of {@link restoreRequest}. */
export function restoreRules(field: string): ValidationRule[] {
  return [
    exactlyOneOf(field, { backup: 'a CoordinationBackup', archive: 'a point in time', ...DESTINATIONS }),
    rule('!has(self.archive) || !has(self.sha256)', `${field}.sha256 is the checksum of one file: an archive has none`),
  ];
}

/** See {@link restoreSource}. */
export type RestoreSource = z.output<typeof restoreSource>;
/** See {@link restoreRequest}. */
export type RestoreRequest = z.output<ReturnType<typeof restoreRequest>>;
