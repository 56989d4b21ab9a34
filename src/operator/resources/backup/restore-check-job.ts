import type { RestoreSource } from '../../../api/restore.ts';
import { COORDINATION_CLUSTER, type CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { fingerprint } from '../fingerprint.ts';
import type { Job } from '../kubernetes.ts';
import { preferArchivers, requireArchiver, sharesArchiveVolume } from './archiver-affinity.ts';
import { targetOptions } from './restore.ts';
import { sourceAccess } from './snapshot-access.ts';
import { snapshotJob } from './snapshot-job.ts';
import { withMemoryForTree } from './zabctl-resources.ts';

/** Value of the label `app.kubernetes.io/component` of the Jobs that check a snapshot before a restore. */
export const RESTORE_CHECK_COMPONENT = 'restore-check';

/** How long a finished Job is kept, in seconds. After that, a snapshot that could not be used is checked again. */
const TTL_SECONDS_AFTER_FINISHED = 30;

/** Labels of the Jobs that check the snapshot of a cluster, and of their pods. */
export function restoreCheckLabels({ metadata }: CoordinationCluster): Record<string, string> {
  return {
    'app.kubernetes.io/name': 'zabkeeper',
    'app.kubernetes.io/instance': metadata.name,
    'app.kubernetes.io/component': RESTORE_CHECK_COMPONENT,
  };
}

/**
 * The Job that reads a snapshot completely, as every member will during the restore, and reports its size and contents.
 *
 * Its name contains a hash of its spec: the same manifest never creates a second Job, and a corrected manifest creates
 * a new one.
 *
 * @param isArchiverScheduled The archiver of the cluster has a node.
 */
export function restoreCheckJob(
  cluster: CoordinationCluster,
  source: RestoreSource,
  image: string,
  { hasAssignedIds = false, isArchiverScheduled = false } = {},
): Job {
  const snapshot = sourceAccess(source);
  const { archive = {} } = source;
  const target = [...targetOptions(archive), ...(archive.allowEmpty === true ? ['--allow-empty'] : [])];
  const { imagePullPolicy } = cluster.spec;
  const identity = { name: '', labels: restoreCheckLabels(cluster), ownerType: COORDINATION_CLUSTER };
  const options = source.archive === undefined ? cluster.spec.jobs : withMemoryForTree(cluster, cluster.spec.jobs);
  const isHeld = isArchiverScheduled && sharesArchiveVolume(cluster, snapshot);
  const { affinity } = options?.scheduling ?? {};
  const scheduling = {
    ...options?.scheduling,
    affinity: isHeld ? requireArchiver(affinity, cluster) : preferArchivers(affinity),
  };
  const settings = {
    image,
    imagePullPolicy,
    cluster,
    hasAssignedIds,
    options: snapshot.volumes.length === 0 ? options : { ...options, scheduling },
  };
  const job = snapshotJob(cluster, identity, settings, {
    snapshot,
    args: [
      'inspect',
      snapshot.zabctlLocation,
      ...target,
      '--result-file',
      '/dev/termination-log',
      ...snapshot.zabctlOptions,
    ],
    env: [],
    backoffLimit: 0,
    ttlSecondsAfterFinished: TTL_SECONDS_AFTER_FINISHED,
  });
  const name = `check-${cluster.metadata.uid ?? ''}-${fingerprint(job.spec)}`;
  return { ...job, metadata: { ...job.metadata, name } };
}
