import { findCondition } from '../../../api/conditions.ts';
import type { CoordinationBackup } from '../../../api/coordination-backup.ts';
import { backupJob, backupUrl } from '../../resources/backup/backup-jobs.ts';
import { hasDestination } from '../../resources/backup/snapshot-access.ts';
import { hasSameTemplate, type PodSettings } from '../../resources/backup/snapshot-job.ts';
import type { Job, Pod } from '../../resources/kubernetes.ts';
import { BACKUP_FINALIZER } from '../../resources/names.ts';
import type { PlanSettings } from '../model/observed.ts';
import { REQUEUE, type Step } from '../model/result.ts';
import { clusterViolation, destinationViolation, trustedImage } from '../restrictions/violations.ts';
import {
  deleteIfHeld,
  describeFailures,
  hasExceededDeadline,
  hasStarted,
  isSuspendedPastDeadline,
  jobProgress,
  jobResult,
  podProblem,
  SUSPENDED,
  type SnapshotResult,
} from '../shared/job-progress.ts';
import { addFinalizer, deleteByUid, isTerminating } from '../shared/objects.ts';
import { explainPruned, explainSchemaErrors } from '../shared/pruned-field.ts';
import { type Diagnosis } from '../shared/pod-diagnosis.ts';
import { explain, explainBriefly } from '../shared/pod-explanation.ts';
import { planRemoval } from './backup-removal.ts';
import { backupEvents, backupStatus, rejection, type BackupFinding } from './backup-status.ts';
import type { BackupPlan, ObservedBackup } from './model.ts';

/**
 * What to do next for a backup. One Job, named by the backup's UID, takes it, however often this is planned: an operator that crashes
 * between any two steps finds the Job, its result, or what it stored.
 */
export function planBackup(backup: CoordinationBackup, observed: ObservedBackup, settings: PlanSettings): BackupPlan {
  const { destination } = backup.spec;
  const violation = hasDestination(destination)
    ? destinationViolation(backup, destination, settings)
    : explainPruned('spec.destination');
  if (isTerminating(backup)) return planRemoval(backup, observed, podSettings(observed, settings), violation);
  const { phase } = backup.status ?? {};
  const { job, pods } = observed;
  if (phase === 'Complete' || phase === 'Failed') {
    // A Job that was suspended at the deadline must not store a snapshot later.
    const isAbandoned = phase === 'Failed' && job !== undefined && jobProgress(job, pods) === 'running';
    return {
      steps: isAbandoned ? deleteByUid('Job', job) : deleteIfHeld(job, pods),
      events: [],
      status: backup.status,
    };
  }
  if (job === undefined && violation !== undefined) {
    return conclude(backup, observed.now, { phase: 'Pending', reason: 'NotAllowed', message: violation }, []);
  }
  return job === undefined ? startJob(backup, observed, settings) : followJob(backup, job, observed, settings);
}

function startJob(backup: CoordinationBackup, observed: ObservedBackup, settings: PlanSettings): BackupPlan {
  const { cluster, clusterSchemaErrors, now } = observed;
  const name = `CoordinationCluster ${backup.spec.clusterRef.name}`;
  const steps = addFinalizer(backup, BACKUP_FINALIZER);
  // The backup starts by itself as soon as it can.
  const pending = (reason: BackupFinding['reason'], message: string): BackupPlan =>
    conclude(backup, now, { phase: 'Pending', reason, message }, steps, REQUEUE.waitingMs);
  if (clusterSchemaErrors !== undefined)
    return pending('ClusterUnsupported', explainSchemaErrors(name, clusterSchemaErrors));
  if (cluster === undefined) {
    const message = `${name} does not exist in this namespace. Create it, or create another backup with the correct clusterRef`;
    return pending('ClusterNotFound', message);
  }
  if (cluster.spec.hibernated) {
    const message = `${name} is hibernated, and a snapshot needs a running member. Set spec.hibernated to false`;
    return pending('ClusterHibernated', message);
  }
  const { status, message = 'Its ensemble has not been formed yet' } =
    findCondition(cluster.status?.conditions, 'Available') ?? {};
  if (status !== 'True') return pending('ClusterNotAvailable', `${name} is not available. ${message}`);
  const object = backupJob(backup, cluster, podSettings(observed, settings));
  const statusIfRejected = rejection(backup, now, 'Pending', 'The backup starts by itself once this is corrected');
  const finding = { ...RUNNING, startedAt: startTime(backup, now) };
  return { ...conclude(backup, now, finding, [...steps, { do: 'create', kind: 'Job', object }]), statusIfRejected };
}

const RUNNING = {
  phase: 'Running',
  reason: 'Running',
  message: 'A Job is taking the snapshot',
  isExpected: true,
} as const;

function followJob(backup: CoordinationBackup, job: Job, observed: ObservedBackup, settings: PlanSettings): BackupPlan {
  const { pods, now } = observed;
  const startedAt = startTime(backup, now, job);
  const steps = addFinalizer(backup, BACKUP_FINALIZER);
  // The Job is deleted only after its result is recorded.
  const cleanUpMs = deleteIfHeld(job, pods).length > 0 ? REQUEUE.waitingMs : undefined;
  switch (jobProgress(job, pods)) {
    case 'complete': {
      const result = jobResult(job, pods);
      if (result === undefined) {
        const message =
          'The pod of the Job was deleted before the operator read its result. Another Job is verifying the stored snapshot';
        const finding = { phase: 'Running', reason: 'ResultLost', message, startedAt } as const;
        return conclude(backup, now, finding, deleteByUid('Job', job), REQUEUE.waitingMs);
      }
      return conclude(backup, now, { ...verified(backup, result, observed), startedAt }, steps, cleanUpMs);
    }
    case 'failed':
      return conclude(backup, now, { ...failed(backup, job, observed), startedAt }, steps, cleanUpMs);
    case 'running': {
      if (isSuspendedPastDeadline(job, now)) {
        const finding = { ...missedDeadline(backup, job, pods, SUSPENDED), startedAt };
        return conclude(backup, now, finding, steps, REQUEUE.waitingMs);
      }
      const problem = podProblem(job, pods, observed.podCreationError, now);
      if (problem !== undefined) return waitForPod(backup, job, observed, settings, problem);
      // Between two pods, and while Kubernetes ends one at the deadline, the last problem is still the one to report.
      if (backup.status?.podProblem !== undefined && !hasStarted(job, pods)) {
        return { steps, events: [], status: backup.status, requeueAfterMs: REQUEUE.waitingMs };
      }
      const failures = describeFailures(job, pods);
      const finding =
        failures === ''
          ? RUNNING
          : { ...RUNNING, message: `${RUNNING.message}. ${failures}; Kubernetes tries again`, isExpected: false };
      return conclude(backup, now, { ...finding, startedAt }, steps, REQUEUE.idleMs);
    }
  }
}

function verified(
  backup: CoordinationBackup,
  snapshot: SnapshotResult,
  { cluster, now }: ObservedBackup,
): BackupFinding {
  const { bytes, member, version, ...contents } = snapshot;
  const message = `The snapshot is stored and verified. It has ${contents.znodes} znodes at zxid ${contents.zxid}, in ${bytes} bytes`;
  const result = {
    ...contents,
    completedAt: now,
    location: backupUrl(backup),
    sizeBytes: bytes,
    member: member?.split('.')[0],
    serverVersion: version,
    // Not the cluster at the start: a later attempt may have reached its successor.
    clusterUid: cluster?.metadata.uid,
  };
  return { phase: 'Complete', reason: 'Verified', message, isExpected: true, result };
}

const TRY_AGAIN = 'Correct the cause and create another CoordinationBackup';

function failed(backup: CoordinationBackup, job: Job, { pods }: ObservedBackup): BackupFinding {
  // Kubernetes has deleted the pod that could not start, so the status has to tell why.
  if (hasExceededDeadline(job)) return missedDeadline(backup, job, pods, backup.status?.podProblem);
  const message = `No snapshot is stored: ${describeFailures(job, pods)}. ${TRY_AGAIN}`;
  return { phase: 'Failed', reason: 'AttemptsFailed', message };
}

function missedDeadline(
  backup: CoordinationBackup,
  job: Job,
  pods: readonly Pod[],
  lastProblem: Diagnosis | undefined,
): BackupFinding {
  const failures = describeFailures(job, pods);
  const deadline = `The backup was not complete within spec.activeDeadlineSeconds (${backup.spec.activeDeadlineSeconds} s)`;
  const message =
    lastProblem === undefined
      ? `${deadline}${failures === '' ? '' : `: ${failures}`}. ${TRY_AGAIN}`
      : `${deadline}, because its pod could not start: ${explain(lastProblem, `job/${job.metadata.name}`)}, then create another CoordinationBackup`;
  return { phase: 'Failed', reason: 'DeadlineExceeded', message };
}

/** When the first Job was created: what it stored is from then, whichever Job verifies it afterwards. */
function startTime({ status }: CoordinationBackup, now: string, job?: Job): string {
  return status?.startedAt ?? job?.metadata.creationTimestamp ?? now;
}

/** Kubernetes keeps trying until the deadline. A Job cannot be changed: if the cluster's manifest was corrected, another one replaces it. */
function waitForPod(
  backup: CoordinationBackup,
  job: Job,
  observed: ObservedBackup,
  settings: PlanSettings,
  problem: Diagnosis,
): BackupPlan {
  const { cluster, pods, now } = observed;
  const startedAt = startTime(backup, now, job);
  const finding = { phase: 'Running', reason: 'PodCannotStart', podProblem: problem, startedAt } as const;
  const canBuild = cluster !== undefined && hasDestination(backup.spec.destination);
  if (canBuild && !hasSameTemplate(job, backupJob(backup, cluster, podSettings(observed, settings)))) {
    const message = `The pod could not start: ${explainBriefly(problem)}. The manifest of the cluster has changed since, so the operator creates another Job`;
    return conclude(backup, now, { ...finding, message }, deleteByUid('Job', job), REQUEUE.waitingMs);
  }
  const failures = describeFailures(job, pods);
  const message = `The pod cannot start: ${explain(problem, `job/${job.metadata.name}`)}${failures === '' ? '' : `. Before that, ${failures}`}`;
  return conclude(backup, now, { ...finding, message }, addFinalizer(backup, BACKUP_FINALIZER), REQUEUE.waitingMs);
}

function conclude(
  backup: CoordinationBackup,
  now: string,
  finding: BackupFinding,
  steps: readonly Step[],
  requeueAfterMs?: number,
): BackupPlan {
  const status = backupStatus(backup, now, finding);
  return { steps, events: backupEvents(backup.status, status), status, requeueAfterMs };
}

function podSettings({ cluster, hasAssignedIds }: ObservedBackup, settings: PlanSettings): PodSettings {
  return {
    cluster,
    hasAssignedIds,
    options: cluster && clusterViolation(cluster, [], settings) === undefined ? cluster.spec.jobs : undefined,
    image: trustedImage(cluster, settings),
    imagePullPolicy: cluster?.spec.imagePullPolicy ?? 'IfNotPresent',
  };
}
