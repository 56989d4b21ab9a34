import type { ClusterState } from '../state/cluster-state.ts';
import { sourceAccess } from '../../resources/backup/snapshot-access.ts';
import { deleteIfHeld } from '../shared/job-progress.ts';
import { deleteByUid } from '../shared/objects.ts';
import { elapsedMs } from '../shared/pod-diagnosis.ts';
import { hold, NOTHING_TO_DO, type DutyResult, type StatusFields } from './duty.ts';

const CHECK_INTERVAL_MS = 60_000;

/** Verifies the snapshot of `spec.bootstrap.restore` before any member is created with it. */
export function planRestore(state: ClusterState): DutyResult {
  const { bootstrapDecision, restore, cluster } = state;
  if (restore === undefined || bootstrapDecision === undefined || 'problem' in bootstrapDecision) return NOTHING_TO_DO;
  if (bootstrapDecision.latch.origin !== 'Fresh') {
    // The end of its own archive is what the volumes have too, so one manifest serves with and without them.
    const { archive } = cluster.spec.bootstrap?.restore ?? {};
    const { to = 'latest', allowEmpty: _, ...other } = archive ?? {};
    if (archive !== undefined && to === 'latest' && Object.keys(other).length === 0) return NOTHING_TO_DO;
    const message =
      'Volumes of an earlier cluster of this name exist, and a restore never replaces data. Remove spec.bootstrap.restore to continue with ' +
      'these volumes, which may have the only copy of what was written after the snapshot. To see the snapshot, restore it into a cluster with another name';
    return hold('RestoreSourceUnavailable', message);
  }
  return checkSource(state);
}

/** Has a Job read the source of a pending restore. Reports nothing once it has passed. */
export function checkSource({ restore, snapshotCheck, observed }: ClusterState): DutyResult {
  if (restore === undefined) return NOTHING_TO_DO;
  if ('problem' in restore) return { report: restore.problem };
  if (snapshotCheck === undefined || ['valid', 'empty'].includes(snapshotCheck.result.is)) return NOTHING_TO_DO;

  const { wantedJob, job, obsoleteJobs, result, source, problem } = snapshotCheck;
  const { url } = sourceAccess(source);
  const { report } =
    problem === undefined
      ? hold(
          restore.field === 'spec.restore' ? 'CheckingRestore' : 'CheckingSnapshot',
          `A Job is checking ${url} before any member restores it`,
        )
      : hold(
          'SnapshotUnusable',
          `${url} cannot be restored: ${problem}. Correct ${restore.field}, or the snapshot that the field names. The operator checks the snapshot again every minute`,
        );
  const cleanUp = obsoleteJobs.flatMap((one) => deleteByUid('Job', one));
  if (job === undefined) return { report, steps: [...cleanUp, { do: 'create', kind: 'Job', object: wantedJob }] };
  // Its result is lost: another Job has to read the snapshot again, under the same name.
  if (result.is === 'unchecked') return { report, steps: [...cleanUp, ...deleteByUid('Job', job)] };
  const isDue = elapsedMs(job.metadata.creationTimestamp ?? observed.now, observed.now) >= CHECK_INTERVAL_MS;
  return { report, steps: [...cleanUp, ...(isDue ? deleteIfHeld(job, observed.restoreCheck?.pods ?? []) : [])] };
}

/** Keeps the result of the last check while the snapshot is checked once more. */
export function restoreStatus({ cluster, snapshotCheck }: ClusterState): StatusFields {
  const [detail, observedGeneration] = [snapshotCheck?.problem, cluster.metadata.generation ?? 0];
  return detail === undefined ? {} : { snapshotProblem: { observedGeneration, detail } };
}
