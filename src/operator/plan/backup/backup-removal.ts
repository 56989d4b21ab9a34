import type { CoordinationBackup } from '../../../api/coordination-backup.ts';
import { backupUrl, originalUid, removalJob } from '../../resources/backup/backup-jobs.ts';
import { hasSameTemplate, type PodSettings } from '../../resources/backup/snapshot-job.ts';
import { BACKUP_FINALIZER } from '../../resources/names.ts';
import { REQUEUE, type PlannedEvent, type Step } from '../model/result.ts';
import { describeFailures, jobProgress, podProblem } from '../shared/job-progress.ts';
import { deleteByUid, hasFinalizer, removeFinalizer } from '../shared/objects.ts';
import { explain } from '../shared/pod-explanation.ts';
import { clusterBootstrappingFrom, qualifiedName, UNREADABLE_CLUSTER } from './backup-references.ts';
import { backupEvents, backupStatus, rejection, type BackupFinding } from './backup-status.ts';
import type { BackupPlan, ObservedBackup } from './model.ts';

const KEEP_SNAPSHOT = 'set spec.deletionPolicy to Retain to keep the snapshot';
const REMOVING = 'A Job is removing the stored snapshot';
const WAITING_FOR_JOB = { message: 'Waiting until the Job of the backup has ended', isExpected: true };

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
  const release = (reason: PlannedEvent['reason'], message: string | undefined): BackupPlan => ({
    steps: [
      removeFinalizer(
        backup,
        BACKUP_FINALIZER,
        message === undefined ? undefined : { type: 'Normal', reason, message },
      ),
    ],
    events: [],
  });
  if (backup.spec.deletionPolicy === 'Retain' || !isStored)
    return release(
      'SnapshotRetained',
      backup.status?.phase === 'Complete' ? `Retained ${backupUrl(backup)}` : undefined,
    );
  // After a drill, the original still offers the snapshot, in a Kubernetes cluster that this operator cannot see.
  if (originalUid(backup) !== backup.metadata.uid && removal === undefined) {
    const message = `Retained ${backupUrl(backup)}, because this CoordinationBackup is a copy of the one that stored it. If the original no longer exists, remove the snapshot with zabctl remove-backup`;
    return release('SnapshotRetained', message);
  }
  if (job !== undefined) {
    // A pod that is still storing would do so after the removal. startedAt is recorded before the Job is deleted: without it, nothing
    // would tell that a snapshot may be stored.
    const steps = backup.status?.startedAt === undefined ? [] : deleteByUid('Job', job);
    const startedAt = backup.status?.startedAt ?? job.metadata.creationTimestamp ?? now;
    return removing(backup, now, { ...WAITING_FOR_JOB, startedAt }, steps);
  }
  if (removal === undefined) {
    if (pods.length > 0) return removing(backup, now, WAITING_FOR_JOB);
    const needed = (why: string): BackupPlan =>
      removing(backup, now, { reason: 'StillNeeded', message: `The stored snapshot is not removed yet${why}` });
    if (observed.restoringClusters === undefined) return needed(`. ${UNREADABLE_CLUSTER}`);
    const cluster = clusterBootstrappingFrom(backup, observed.restoringClusters);
    const remedy = `Wait for the end of that restore, delete the cluster, or ${KEEP_SNAPSHOT}`;
    if (cluster !== undefined) return needed(`, because ${qualifiedName(cluster)} is restoring it. ${remedy}`);
    if (violation !== undefined)
      return removing(backup, now, { reason: 'NotAllowed', message: `${violation}, or ${KEEP_SNAPSHOT}` });
    const steps = [{ do: 'create', kind: 'Job', object: removalJob(backup, settings) }] as const;
    const statusIfRejected = rejection(backup, now, 'Deleting', `Correct this, or ${KEEP_SNAPSHOT}`);
    return { ...removing(backup, now, { message: REMOVING, isExpected: true }, steps), statusIfRejected };
  }
  switch (jobProgress(removal, pods)) {
    case 'complete':
      return release('SnapshotRemoved', `Removed ${backupUrl(backup)}`);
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
        // A Job cannot be changed, and this one has no deadline. So only another Job gets a correction of the cluster's manifest.
        const isOutdated = violation === undefined && !hasSameTemplate(removal, removalJob(backup, settings));
        const steps = isOutdated ? deleteByUid('Job', removal) : [];
        return removing(backup, now, { reason: 'PodCannotStart', message }, steps);
      }
      const failures = describeFailures(removal, pods);
      const isExpected = failures === '';
      return removing(backup, now, { message: isExpected ? REMOVING : `${REMOVING}. ${failures}`, isExpected });
    }
  }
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
