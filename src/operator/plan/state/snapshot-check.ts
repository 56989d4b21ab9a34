import type { RestoreSource } from '../../../api/restore.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { InspectOutput } from '../../../common/job-results.ts';
import type { Unchecked } from '../../../common/types.ts';
import { restoreCheckJob } from '../../resources/backup/restore-check-job.ts';
import type { Job } from '../../resources/kubernetes.ts';
import type { Observed } from '../model/observed.ts';
import { jobOutputs, jobProgress, lastFailure, podProblem } from '../shared/job-progress.ts';
import { explain } from '../shared/pod-diagnosis.ts';
import { isTerminating } from '../shared/objects.ts';

/**
 * What is known of the snapshot that a new ensemble restores. A Job reads it first, in the way in which the members will: with their
 * image, credentials and volume. So a wrong location or Secret shows while the manifest can still be corrected.
 */
export interface SnapshotCheck {
  readonly source: RestoreSource;
  /** The Job that checks it, as it is to be created. */
  readonly wantedJob: Job;
  /** The same Job as observed. */
  readonly job: Job | undefined;
  /** Jobs that checked what an earlier manifest named. */
  readonly obsoleteJobs: readonly Job[];
  /** unchecked: no Job has run yet, or its result is lost. */
  readonly result:
    | { readonly is: 'unchecked' }
    | { readonly is: 'running' }
    /** `source` with what the check found, such as the checksum: a file that is replaced afterwards is rejected. */
    | { readonly is: 'valid'; readonly source: RestoreSource }
    /** An archive with nothing in it, which the manifest allows. */
    | { readonly is: 'empty' }
    | { readonly is: 'unusable'; readonly why: string };
}

/** Reads the result of the Jobs that check the snapshot. */
export function snapshotCheck(
  cluster: CoordinationCluster,
  source: RestoreSource,
  image: string,
  observed: Observed,
): SnapshotCheck {
  const { jobs, pods, creationError } = observed.restoreCheck ?? { jobs: [], pods: [] };
  const isArchiverScheduled = observed.archiver?.pods.some(({ spec }) => spec?.nodeName !== undefined);
  const wantedJob = restoreCheckJob(cluster, source, image, {
    hasAssignedIds: observed.hasAssignedIds,
    isArchiverScheduled,
  });
  const job = jobs.find(({ metadata }) => metadata.name === wantedJob.metadata.name);
  const obsoleteJobs = jobs.filter((one) => one !== job);
  const known = { source, wantedJob, job, obsoleteJobs };
  const unusable = (why: string): SnapshotCheck => ({ ...known, result: { is: 'unusable', why } });

  if (job === undefined || isTerminating(job)) return { ...known, result: { is: 'unchecked' } };
  switch (jobProgress(job, pods)) {
    case 'running': {
      const problem = podProblem(job, pods, creationError, observed.now);
      return problem === undefined
        ? { ...known, result: { is: 'running' } }
        : unusable(explain(problem, `job/${job.metadata.name}`));
    }
    case 'failed':
      return unusable(lastFailure(job, pods) ?? 'the pod that read it failed');
    case 'complete':
      return { ...known, result: resultOf(source, jobOutputs<InspectOutput>(job, pods)[0] ?? {}) };
  }
}

function resultOf(source: RestoreSource, output: Unchecked<InspectOutput>): SnapshotCheck['result'] {
  const { empty, zxid, sha256, nextEpoch: epoch, timeline } = output;
  if (empty === true && source.archive?.allowEmpty === true) return { is: 'empty' };
  if (typeof zxid !== 'string') return { is: 'unchecked' };
  if (source.archive !== undefined) {
    if (typeof epoch !== 'number' || typeof timeline !== 'string') return { is: 'unchecked' };
    return { is: 'valid', source: { ...source, checked: { epoch, zxid, timeline } } };
  }
  if (typeof sha256 !== 'string') return { is: 'unchecked' };
  if (source.sha256 !== undefined && source.sha256 !== sha256) {
    return { is: 'unusable', why: `the file has SHA-256 ${sha256}, but ${source.sha256} is required` };
  }
  return { is: 'valid', source: { ...source, sha256, ...(typeof epoch === 'number' && { checked: { epoch, zxid } }) } };
}
