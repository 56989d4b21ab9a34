/** Reasons of the condition `Complete` of a CoordinationBackup, with what they mean and what to do. */
export const BACKUP_REASONS = {
  Verified: 'The snapshot is stored, and was read back without a fault.',
  ClusterNotFound:
    'spec.clusterRef names no CoordinationCluster of this namespace. Create it, or correct the name in a new backup.',
  ClusterUnsupported:
    'The cluster does not match the schema of this operator. Install the same version of the operator and its CRDs.',
  ClusterHibernated:
    'A snapshot needs a running member. The backup starts when spec.hibernated of the cluster is false.',
  ClusterNotAvailable: 'The cluster has no quorum. The backup starts when it is available.',
  NotAllowed:
    "The destination names something that the operator's restrictions do not allow. The message says what is allowed.",
  Running: 'A Job takes the snapshot and stores it.',
  PodCannotStart: 'The pod of the Job cannot start. The message says why; the Job continues once that is corrected.',
  ResultLost: 'The pod of a complete Job is gone before its result was read. Another Job verifies what was stored.',
  AttemptsFailed: 'Every attempt failed. Correct what the message names and create another CoordinationBackup.',
  DeadlineExceeded:
    'The backup was not complete within spec.activeDeadlineSeconds. Create another one after correcting what the message names.',
  StepRejected: 'The API server rejected a write of the operator. The message has its answer.',
  Removing: 'The CoordinationBackup was deleted, and a Job removes the stored snapshot.',
  StillNeeded: 'The stored snapshot is not removed yet, as a cluster is restoring it.',
  RemovalFailed:
    'The stored snapshot could not be removed. Correct what the message names, or set spec.deletionPolicy to Retain.',
} as const;

/** A key of {@link BACKUP_REASONS}. */
export type BackupReason = keyof typeof BACKUP_REASONS;

/** Reasons of the condition `Active` of a CoordinationBackupSchedule. */
export const SCHEDULE_REASONS = {
  Scheduled: 'Backups are created as the schedule says.',
  Suspended: 'No backup is created, because spec.suspend is true or an earlier backup waits for a hibernated cluster.',
  ClusterNotFound:
    'backupTemplate.clusterRef names no CoordinationCluster of this namespace. Create it, or correct the name.',
  LastBackupFailed: 'The newest finished backup has failed. Correct what the message names; the schedule continues.',
  BackupNotStarted: 'Backups are skipped, because an earlier one has not started. Correct what the message names.',
  ScheduleInvalid: 'spec.schedule or spec.timeZone cannot be used. The message says why.',
  NotAllowed: BACKUP_REASONS.NotAllowed,
  StepRejected: BACKUP_REASONS.StepRejected,
} as const;

/** A key of {@link SCHEDULE_REASONS}. */
export type ScheduleReason = keyof typeof SCHEDULE_REASONS;

/** Reasons of Events of the two kinds that belong to no condition. */
export const BACKUP_EVENT_REASONS = {
  BackupStarted: 'A Job was created that takes the snapshot.',
  BackupCompleted: 'The snapshot is stored and verified.',
  BackupFailed: 'The backup failed for good; no snapshot is stored.',
  BackupResumed: 'What kept the Job from running is corrected.',
  SnapshotRemoved: 'The stored snapshot was removed with its CoordinationBackup.',
  SnapshotRetained: 'The CoordinationBackup is gone, and its stored snapshot stays.',
  BackupScheduled: 'A backup was created as the schedule says.',
  BackupSkipped: 'A scheduled backup was not created. The message says why.',
  EarlierBackupsKept:
    'The cluster was deleted and created again. Retention counts the backups of the earlier one separately, and always keeps the newest.',
  BackupExpired: 'A backup was deleted, as spec.retention says.',
} as const;

/** A key of {@link BACKUP_EVENT_REASONS}. */
export type BackupEventReason = keyof typeof BACKUP_EVENT_REASONS;

/** Reasons of Events that any kind can have. */
export const RESOURCE_EVENT_REASONS = {
  UnsupportedSchema:
    'The resource does not match the schema of this operator. Install the same version of the operator and its CRDs.',
  StatusRejected:
    'The API server rejected the status, so the status shown is stale. Install the same version of the operator and its CRDs.',
} as const;

/** A key of {@link RESOURCE_EVENT_REASONS}. */
export type ResourceEventReason = keyof typeof RESOURCE_EVENT_REASONS;
