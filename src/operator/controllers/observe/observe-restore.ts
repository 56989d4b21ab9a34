import { parseCoordinationBackup } from '../../../api/coordination-backup.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { KubeObject } from '../../../api/objects.ts';
import { isForbidden } from '../../kube/client/errors.ts';
import type { KubeClient } from '../../kube/client/kube-client.ts';
import type { Observed } from '../../plan/model/observed.ts';
import { jobProgress, podsOf } from '../../plan/shared/job-progress.ts';
import { pendingRestore } from '../../plan/shared/recovery-requests.ts';
import { restoreCheckLabels } from '../../resources/backup/restore-check-job.ts';
import { KINDS, type Job, type PersistentVolumeClaim, type Pod } from '../../resources/kubernetes.ts';
import { labelSelector, namespaceOf } from '../../resources/names.ts';
import { parseResource } from '../loop/parse-resource.ts';
import { jobPodCreationError } from './pod-creation-errors.ts';

type Client = Pick<KubeClient, 'get' | 'list'>;

type ObservedBackupSource = Pick<Observed, 'restoreBackup' | 'restoreBackupSchemaErrors' | 'isRestoreBackupForbidden'>;

/** Reads what a pending restore names, and the Jobs that check it, from the API server itself. */
export async function observeRestore(
  cluster: CoordinationCluster,
  client: Client,
): Promise<ObservedBackupSource & Pick<Observed, 'restoreClaim' | 'restoreCheck'>> {
  const { request } = pendingRestore(cluster) ?? {};
  if (request === undefined) return {};
  const { backup, archive } = request;
  const { volume } = archive === undefined ? request : (archive.destination ?? cluster.spec.archive?.destination ?? {});
  const own = namespaceOf(cluster);
  const source = backup === undefined ? {} : await readBackup(backup.namespace ?? own, backup.name, client);
  const claimName = (source.restoreBackup?.spec.destination.volume ?? volume)?.claimName;
  const restoreClaim =
    claimName === undefined
      ? undefined
      : await client.get<PersistentVolumeClaim>(KINDS.PersistentVolumeClaim, own, claimName);
  return { ...source, restoreClaim, restoreCheck: await readCheckJobs(cluster, client) };
}

async function readBackup(namespace: string, name: string, client: Client): Promise<ObservedBackupSource> {
  try {
    const object = await client.get<KubeObject>(KINDS.CoordinationBackup, namespace, name);
    if (object === undefined) return {};
    const result = parseResource(object, parseCoordinationBackup);
    return 'resource' in result
      ? { restoreBackup: result.resource }
      : { restoreBackupSchemaErrors: result.schemaErrors };
  } catch (error) {
    if (isForbidden(error)) return { isRestoreBackupForbidden: true };
    throw error;
  }
}

async function readCheckJobs(
  cluster: CoordinationCluster,
  client: Client,
): Promise<NonNullable<Observed['restoreCheck']>> {
  const scope = { namespace: namespaceOf(cluster), labelSelector: labelSelector(restoreCheckLabels(cluster)) };
  const [{ items: jobs }, { items: pods }] = await Promise.all([
    client.list<Job>(KINDS.Job, scope),
    client.list<Pod>(KINDS.Pod, scope),
  ]);
  const waiting = jobs.find((job) => jobProgress(job, pods) === 'running' && podsOf(job, pods).length === 0);
  const creationError = waiting === undefined ? undefined : await jobPodCreationError(waiting, client);
  return { jobs, pods, creationError };
}
