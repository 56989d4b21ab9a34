import type { CoordinationBackup, CoordinationBackupStatus } from '../../../api/coordination-backup.ts';
import { backupUrl, removalJob } from '../../resources/backup/backup-jobs.ts';
import type { PodSettings } from '../../resources/backup/snapshot-job.ts';
import { BACKUP_FINALIZER } from '../../resources/names.ts';
import type { PlannedEvent } from '../model/report.ts';
import { REQUEUE } from '../model/result.ts';
import type { Step } from '../model/step.ts';
import { describeFailures, jobProgress, podProblem } from '../shared/job-progress.ts';
import { deleteByUid, hasFinalizer, removeFinalizer } from '../shared/objects.ts';
import { explain } from '../shared/pod-diagnosis.ts';
import { clusterBootstrappingFrom, qualifiedName, UNREADABLE_CLUSTER } from './backup-references.ts';
import { backupEvents, backupStatus, type BackupFinding } from './backup-status.ts';
import type { ObservedBackup, ResourcePlan } from './model.ts';

type BackupPlan = ResourcePlan<CoordinationBackupStatus>;

const KEEP_SNAPSHOT = 'set spec.deletionPolicy to Retain to keep the snapshot';

/** Removes the stored snapshot of a deleted backup where `spec.deletionPolicy` says so, then the finalizer. */
export function planRemoval(
  backup: CoordinationBackup,
  observed: ObservedBackup,
  settings: PodSettings,
  violation: string | undefined,
): BackupPlan {
  if (!hasFinalizer(backup, BACKUP_FINALIZER)) return { steps: [], events: [] };
  const { job, removalJob: removal, pods, podCreationError, now } = observed;
  const isStored = job !== undefined || removal !== undefined || backup.status?.startedAt !== undefined;
  if (backup.spec.deletionPolicy === 'Retain' || !isStored) return release(backup, retained(backup));
  if (job !== undefined) {
    // A pod that is still storing would do so after the removal. startedAt is recorded before the Job is deleted: without it, nothing
    // would tell that a snapshot may be stored.
    const steps = backup.status?.startedAt === undefined ? [] : deleteByUid('Job', job);
    const startedAt = backup.status?.startedAt ?? job.metadata.creationTimestamp ?? now;
    return removing(backup, now, { ...waitingForJob(), startedAt }, steps);
  }
  if (removal === undefined) {
    if (pods.length > 0) return removing(backup, now, waitingForJob());
    const need = stillNeeded(backup, observed.restoringClusters);
    if (need !== undefined) return removing(backup, now, { reason: 'StillNeeded', message: need });
    if (violation !== undefined)
      return removing(backup, now, { reason: 'NotAllowed', message: `${violation}, or ${KEEP_SNAPSHOT}` });
    const object = removalJob(backup, settings);
    return {
      ...removing(backup, now, { message: 'A Job is removing the stored snapshot', isExpected: true }, [
        { do: 'create', kind: 'Job', object },
      ]),
      statusIfRejected: (error) =>
        backupStatus(backup, now, {
          phase: 'Deleting',
          reason: 'StepRejected',
          message: `${error}. Correct this, or ${KEEP_SNAPSHOT}`,
        }),
    };
  }
  switch (jobProgress(removal, pods)) {
    case 'complete': {
      const message = `Removed ${backupUrl(backup)}`;
      return release(backup, { type: 'Normal', reason: 'SnapshotRemoved', message });
    }
    case 'failed': {
      const message =
        `The stored snapshot could not be removed: ${describeFailures(removal, pods)}. Correct this and delete Job ` +
        `${removal.metadata.name} to try again, or ${KEEP_SNAPSHOT}`;
      return removing(backup, now, { reason: 'RemovalFailed', message });
    }
    case 'running': {
      const problem = podProblem(removal, pods, podCreationError, now);
      if (problem !== undefined) {
        const message = `The pod that removes the stored snapshot cannot start: ${explain(problem, `job/${removal.metadata.name}`)}, or ${KEEP_SNAPSHOT}`;
        return removing(backup, now, { reason: 'PodCannotStart', message });
      }
      const failures = describeFailures(removal, pods);
      return removing(backup, now, {
        message: `A Job is removing the stored snapshot${failures === '' ? '' : `. ${failures}`}`,
        isExpected: failures === '',
      });
    }
  }
}

function waitingForJob(): Pick<BackupFinding, 'message' | 'isExpected'> {
  return { message: 'Waiting until the Job of the backup has ended', isExpected: true };
}

function stillNeeded(backup: CoordinationBackup, clusters: ObservedBackup['restoringClusters']): string | undefined {
  if (clusters === undefined) return `The stored snapshot is not removed yet. ${UNREADABLE_CLUSTER}`;
  const cluster = clusterBootstrappingFrom(backup, clusters);
  if (cluster === undefined) return undefined;
  return (
    `The stored snapshot is not removed yet, because ${qualifiedName(cluster)} is restoring it. Wait for the end of that restore, delete ` +
    `the cluster, or ${KEEP_SNAPSHOT}`
  );
}

function removing(
  backup: CoordinationBackup,
  now: string,
  finding: Pick<BackupFinding, 'message'> & Partial<BackupFinding>,
  steps: readonly Step[] = [],
): BackupPlan {
  const status = backupStatus(backup, now, { phase: 'Deleting', reason: 'Removing', ...finding });
  const events = backupEvents({ ...backup.status, startedAt: status.startedAt }, status);
  return { steps, events, status, requeueAfterMs: REQUEUE.waitingMs };
}

function release(backup: CoordinationBackup, announce: PlannedEvent | undefined): BackupPlan {
  return { steps: [removeFinalizer(backup, BACKUP_FINALIZER, announce)], events: [] };
}

function retained(backup: CoordinationBackup): PlannedEvent | undefined {
  if (backup.status?.phase !== 'Complete') return undefined;
  return { type: 'Normal', reason: 'SnapshotRetained', message: `Retained ${backupUrl(backup)}` };
}
