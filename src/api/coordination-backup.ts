import { z } from 'zod';
import { backupDestination, describeUrls } from './backup-destination.ts';
import { POD_PROBLEMS } from './cluster-reasons.ts';
import { immutable, rule, validated } from './cel.ts';
import { conditionList, objectName, timestamp } from './common-schemas.ts';
import { CLUSTER_NAME_LENGTH_MAX } from './coordination-cluster.ts';
import type { KubeObject, ResourceType } from './objects.ts';

/** How the API server names the kind. */
export const COORDINATION_BACKUP = {
  group: 'zabkeeper.dev',
  version: 'v1alpha1',
  plural: 'coordinationbackups',
  kind: 'CoordinationBackup',
} as const satisfies ResourceType;

/** The name is the value of a label. */
export const BACKUP_NAME_LENGTH_MAX = 63;

/** Fields that a backup shares with the template of a schedule. */
export const backupTarget = {
  clusterRef: z
    .object({
      name: objectName('clusterRef.name', CLUSTER_NAME_LENGTH_MAX).describe('A CoordinationCluster of this namespace.'),
    })
    .describe('The cluster to back up.'),
  destination: backupDestination.describe('Where the snapshot is stored.'),
};

const activeDeadlineSeconds = z
  .int()
  .default(3600)
  .describe(
    'How long the backup may take in seconds, with all attempts and the time that a pod needs to start. After that it fails.',
  );

const deadlineRange = rule(
  'self >= 10 && self <= 604800',
  'activeDeadlineSeconds must be between 10 seconds and 604800 (a week)',
);

/** `activeDeadlineSeconds` in the template of a schedule, where it can be changed. */
export const templateDeadline = activeDeadlineSeconds.meta(validated(deadlineRange));

/** What happens to the stored snapshot when the resource is deleted. */
export const deletionPolicy = z.enum(['Retain', 'Delete']);

/** The manifest of one backup. */
export const coordinationBackupSpec = z
  .object({
    clusterRef: backupTarget.clusterRef.meta(
      validated(immutable('clusterRef cannot be changed: create another CoordinationBackup')),
    ),
    destination: backupTarget.destination,
    activeDeadlineSeconds: activeDeadlineSeconds.meta(
      validated(deadlineRange, immutable('activeDeadlineSeconds cannot be changed: create another CoordinationBackup')),
    ),
    deletionPolicy: deletionPolicy
      .default('Retain')
      .describe('What happens to the stored snapshot when this resource is deleted. Can be changed at any time.'),
  })
  .meta(
    validated(
      rule(
        'self.destination == oldSelf.destination',
        'destination cannot be changed: it says where the snapshot is; create another CoordinationBackup',
        '.destination',
      ),
    ),
  );

/** The progress of a backup in one word. */
export const BACKUP_PHASES = ['Pending', 'Running', 'Complete', 'Failed', 'Deleting'] as const;

/** What the operator knows of a backup. */
export const coordinationBackupStatus = z.object({
  observedGeneration: z.int().optional().describe('The generation of the manifest that this status is about.'),
  phase: z.enum(BACKUP_PHASES).optional().describe('The progress in one word.'),
  message: z
    .string()
    .optional()
    .describe('What is wrong and what to do about it; not set while the backup goes as it should.'),
  startedAt: timestamp.optional().describe('When the first attempt started.'),
  completedAt: timestamp.optional().describe('When the stored snapshot was verified.'),
  location: z
    .string()
    .optional()
    .describe(`Where the snapshot is: ${describeUrls('snapshot')}.`),
  sizeBytes: z.int().optional().describe('The size of the stored file, which is compressed.'),
  sha256: z.string().optional().describe('The SHA-256 of the stored file in hexadecimal.'),
  zxid: z.string().optional().describe('The last transaction in the snapshot, such as 0x300000005.'),
  znodes: z.int().optional().describe('The number of znodes.'),
  digest: z.string().optional().describe("ZooKeeper's digest of the tree (version 2)."),
  clusterUid: z
    .string()
    .optional()
    .describe('The UID of the cluster. Retention counts the backups of each UID separately.'),
  serverVersion: z.string().optional().describe('The version of the server that sent the snapshot.'),
  member: z.string().optional().describe('The member that sent the snapshot.'),
  podProblem: z
    .object({
      problem: z.enum(POD_PROBLEMS).describe('What is wrong, as one CamelCase word.'),
      detail: z.string().max(1024).describe('The words of Kubernetes.'),
    })
    .optional()
    .describe('Why the pod that takes the snapshot cannot start.'),
  conditions: conditionList.describe('Complete: True once the stored snapshot is verified.'),
});

/** {@link coordinationBackupSpec} with its defaults filled in. */
export type CoordinationBackupSpec = z.output<typeof coordinationBackupSpec>;
/** See {@link coordinationBackupStatus}. */
export type CoordinationBackupStatus = z.output<typeof coordinationBackupStatus>;
/** One of {@link BACKUP_PHASES}. */
export type BackupPhase = (typeof BACKUP_PHASES)[number];

/** A snapshot of an ensemble, stored somewhere else. */
export interface CoordinationBackup extends KubeObject {
  readonly spec: CoordinationBackupSpec;
  readonly status?: CoordinationBackupStatus;
}

const validatedParts = z.object({ spec: coordinationBackupSpec, status: coordinationBackupStatus.optional() });

/**
 * Reads an object that the API server sent.
 *
 * @throws z.ZodError if the object does not match the schema. The API server rejects such objects, unless its CRDs have another version.
 */
export function parseCoordinationBackup(object: KubeObject): CoordinationBackup {
  const { spec, status } = validatedParts.parse(object);
  const { apiVersion, kind, metadata } = object;
  return { apiVersion, kind, metadata, spec, ...(status === undefined ? {} : { status }) };
}
