import type { RestoreSource } from '../../../api/restore.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { highestFirstEpoch } from '../../../common/first-epoch.ts';
import type { InspectOutput } from '../../../common/job-results.ts';
import type { Unchecked } from '../../../common/types.ts';
import { restoreCheckJob } from '../../resources/backup/restore-check-job.ts';
import type { Job } from '../../resources/kubernetes.ts';
import type { Observed } from '../model/observed.ts';
import { jobOutputs, jobProgress, lastFailure, podProblem } from '../shared/job-progress.ts';
import { explain } from '../shared/pod-explanation.ts';
import { isTerminating } from '../shared/objects.ts';
import { pendingRestore } from '../shared/recovery-requests.ts';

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
  /** Why the snapshot cannot be restored. While it is checked once more, the result of the last check is valid. */
  readonly problem: string | undefined;
}

/** Reads the result of the Jobs that check the snapshot. */
export function snapshotCheck(
  cluster: CoordinationCluster,
  source: RestoreSource,
  image: string,
  observed: Observed,
): SnapshotCheck {
  const { jobs = [] } = observed.restoreCheck ?? {};
  const isArchiverScheduled = observed.archiver?.pods.some(({ spec }) => spec?.nodeName !== undefined);
  const wantedJob = restoreCheckJob(cluster, source, image, {
    hasAssignedIds: observed.hasAssignedIds,
    isArchiverScheduled,
  });
  const job = jobs.find(({ metadata }) => metadata.name === wantedJob.metadata.name);
  const obsoleteJobs = jobs.filter((one) => one !== job);
  const found = job === undefined || isTerminating(job) ? UNCHECKED : jobResult(job, source, observed);
  const result = found.is === 'valid' ? withFirstEpoch(found.source, pendingRestore(cluster)?.request.minEpoch) : found;
  const { snapshotProblem: last } = cluster.status ?? {};
  const isRepeated =
    ['unchecked', 'running'].includes(result.is) && last?.observedGeneration === cluster.metadata.generation;
  const problem = result.is === 'unusable' ? result.why : isRepeated ? last?.detail : undefined;
  return { source, wantedJob, job, obsoleteJobs, result, problem };
}

const UNCHECKED = { is: 'unchecked' } as const;

function jobResult(job: Job, source: RestoreSource, { restoreCheck, now }: Observed): SnapshotCheck['result'] {
  const { pods = [], creationError } = restoreCheck ?? {};
  const progress = jobProgress(job, pods);
  if (progress === 'complete') return resultOf(source, jobOutputs<InspectOutput>(job, pods)[0] ?? {});
  if (progress === 'failed') return { is: 'unusable', why: lastFailure(job, pods) ?? 'the pod that read it failed' };
  const problem = podProblem(job, pods, creationError, now);
  return problem === undefined
    ? { is: 'running' }
    : { is: 'unusable', why: explain(problem, `job/${job.metadata.name}`) };
}

function resultOf(source: RestoreSource, output: Unchecked<InspectOutput>): SnapshotCheck['result'] {
  const { empty, zxid, sha256, nextEpoch: epoch, timeline } = output;
  if (empty === true && source.archive?.allowEmpty === true) return { is: 'empty' };
  if (typeof zxid !== 'string') return UNCHECKED;
  if (source.archive !== undefined) {
    if (typeof epoch !== 'number' || typeof timeline !== 'string') return UNCHECKED;
    return { is: 'valid', source: { ...source, checked: { epoch, zxid, timeline } } };
  }
  if (typeof sha256 !== 'string') return UNCHECKED;
  if (source.sha256 !== undefined && source.sha256 !== sha256) {
    return { is: 'unusable', why: `the file has SHA-256 ${sha256}, but ${source.sha256} is required` };
  }
  return { is: 'valid', source: { ...source, sha256, ...(typeof epoch === 'number' && { checked: { epoch, zxid } }) } };
}

/** The members would reject an epoch that is too high, but only after they have all stopped. */
function withFirstEpoch(source: RestoreSource, minEpoch = 0): SnapshotCheck['result'] {
  const { checked } = source;
  if (checked === undefined) {
    const why = "the members' image is too old for minEpoch. Remove spec.image, or set a newer image";
    return minEpoch === 0 ? { is: 'valid', source } : { is: 'unusable', why };
  }
  const epoch = Math.max(checked.epoch, minEpoch);
  const highest = highestFirstEpoch(Number(checked.zxid));
  if (epoch <= highest) return { is: 'valid', source: { ...source, checked: { ...checked, epoch } } };
  const marks = source.archive === undefined ? 'the mark *.restored beside it' : 'its directory restores/';
  return {
    is: 'unusable',
    why: `earlier restores have used up the epochs up to ${highest}. Delete ${marks}, and set minEpoch above the epochs that your applications have seen`,
  };
}
