import { z } from 'zod';
import { DESTINATIONS, snapshotLocation } from './backup-destination.ts';
import { exactlyOneOf, rule, validated } from './cel.ts';
import { objectName } from './common-schemas.ts';
import { takeOver } from './take-over.ts';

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

/** One stored snapshot, with its expected checksum if that is known. */
export const restoreSource = z.object({
  ...snapshotLocation.shape,
  sha256: sha256.optional().describe('The SHA-256 of the file in hexadecimal; another file is rejected.'),
});

const serverLine = z
  .string()
  .max(280)
  .meta(
    validated(
      rule(
        "self.matches('^server[.][0-9]{1,3}=[-a-z0-9.]+:[0-9]{1,5}:[0-9]{1,5}$')",
        'bootstrap.join.servers must have lines such as server.1=zk-0.east.example.com:2888:3888, without role and client port',
      ),
    ),
  );

const join = z
  .object({
    servers: z
      .array(serverLine)
      .min(1)
      .max(16)
      .describe('Its voters, each as server.1=zk-0.east.example.com:2888:3888.'),
  })
  .describe(
    'A running ensemble that the members join instead of forming one. serverIdOffset must keep their ids apart from its ids.',
  );

/** What a new ensemble begins with. */
export const bootstrap = z
  .object({
    restore: restoreSource
      .extend({
        backup: z
          .object({
            name: objectName('bootstrap.restore.backup.name', 63).describe('The name of the CoordinationBackup.'),
            namespace: objectName('bootstrap.restore.backup.namespace', 63)
              .optional()
              .describe(
                'Its namespace. Default: that of the cluster. A backup of another namespace must allow this one in its annotation zabkeeper.dev/restorable-in, and the Secret with the credentials must exist in this namespace too.',
              ),
          })
          .optional()
          .describe('A complete CoordinationBackup.'),
      })
      .meta(validated(exactlyOneOf('bootstrap.restore', { backup: 'a CoordinationBackup', ...DESTINATIONS })))
      .describe('The snapshot that every member restores before it starts. Sessions and ephemeral znodes are left out.')
      .optional(),
    join: join.optional(),
    takeOver: takeOver.optional(),
  })
  .meta(
    validated(
      exactlyOneOf('bootstrap', { restore: 'a snapshot', join: 'a running ensemble', takeOver: 'one to replace' }),
    ),
  )
  .describe('What a new ensemble begins with. Default: an empty tree. Has no effect once the ensemble is formed.');

/** See {@link restoreSource}. */
export type RestoreSource = z.output<typeof restoreSource>;
