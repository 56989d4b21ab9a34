import assert from 'node:assert/strict';
import { waitFor } from '../../support/wait-for.ts';
import { apply, get, kubectl, list } from './kubectl.ts';
import type { KubernetesObject } from './kubectl.ts';
import type { S3Server } from './s3-server.ts';

/** The part of a CoordinationBackup that tests read. */
export interface BackupObject extends KubernetesObject {
  readonly status?: {
    readonly phase?: string;
    readonly location?: string;
    readonly sizeBytes?: number;
    readonly sha256?: string;
    readonly zxid?: string;
    readonly znodes?: number;
    readonly digest?: string;
    readonly member?: string;
    readonly serverVersion?: string;
    readonly conditions?: readonly { type: string; status: string; reason: string; message: string }[];
  };
}

export async function createBackup(namespace: string, name: string, spec: object): Promise<void> {
  const metadata = { name, namespace };
  await apply({ apiVersion: 'zabkeeper.dev/v1alpha1', kind: 'CoordinationBackup', metadata, spec });
}

/** Reads a CoordinationBackup. */
export async function getBackup(namespace: string, name: string): Promise<BackupObject | undefined> {
  return get<BackupObject>(namespace, 'coordinationbackup', name);
}

/** Creates a claim for backups. Its volume can be mounted on one node at a time. */
export async function createBackupVolume(namespace: string, name: string, storage: string): Promise<void> {
  await apply({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name, namespace },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage } } },
  });
}

/** Waits until a backup is complete. */
export async function waitForBackup(namespace: string, name: string): Promise<Required<BackupObject>> {
  return waitFor(
    `backup ${name} is complete`,
    async () => {
      const object = await getBackup(namespace, name);
      return object?.status?.phase === 'Complete' ? { ...object, status: object.status } : undefined;
    },
    { timeoutMs: 300_000, intervalMs: 300, explain: () => describeBackups(namespace) },
  );
}

/** Waits until the status of a backup explains why it is not complete. */
export async function waitForObstacle(namespace: string, name: string, reason: string, message: RegExp): Promise<void> {
  await waitFor(
    `backup ${name} is not complete because of ${reason}: ${message.source}`,
    async () => {
      const { status } = (await getBackup(namespace, name)) ?? {};
      const complete = status?.conditions?.find(({ type }) => type === 'Complete');
      return complete?.status === 'False' && complete.reason === reason && message.test(complete.message);
    },
    { timeoutMs: 240_000, intervalMs: 300, explain: () => describeBackups(namespace) },
  );
}

/** The running pod that takes a backup. */
export async function backupPod(namespace: string, name: string): Promise<string | undefined> {
  const pods = await list<KubernetesObject & { status: { phase: string } }>(namespace, 'pods', podSelector(name));
  return pods.find(({ status, metadata }) => status.phase === 'Running' && metadata.deletionTimestamp === undefined)
    ?.metadata.name;
}

/** Whether a member is sending a snapshot, according to its log. */
export async function isSendingSnapshot(namespace: string, member: string): Promise<boolean> {
  const lines = (await kubectl(['-n', namespace, 'logs', member])).split('\n');
  const last = lines.findLast((line) =>
    /"(streaming a snapshot|streamed a snapshot|a snapshot download was aborted)/.test(line),
  );
  return last?.includes('"streaming a snapshot"') ?? false;
}

/** The role in which a member began to send the snapshot of a backup, according to its log. */
export async function senderRole(
  namespace: string,
  { member = '', zxid }: { member?: string; zxid?: string },
): Promise<string | undefined> {
  const lines = (await kubectl(['-n', namespace, 'logs', member])).split('\n');
  const starts = lines.filter((line) => line.includes('"streaming a snapshot"'));
  return starts.map((line) => JSON.parse(line) as { zxid: string; role: string }).find((start) => start.zxid === zxid)
    ?.role;
}

/** The termination messages of the failed pods of a backup. */
export async function failureMessages(namespace: string, name: string): Promise<string> {
  interface EndedPod extends KubernetesObject {
    readonly status: {
      readonly phase: string;
      readonly containerStatuses?: readonly { state?: { terminated?: { message?: string } } }[];
    };
  }
  const pods = await list<EndedPod>(namespace, 'pods', podSelector(name));
  return pods
    .filter(({ status }) => status.phase === 'Failed')
    .map(({ status }) => status.containerStatuses?.[0]?.state?.terminated?.message ?? '')
    .join('\n');
}

function podSelector(name: string): string {
  return `app.kubernetes.io/component=backup,app.kubernetes.io/instance=${name}`;
}

/**
 * Stalls the upload of a new backup halfway and injects a fault. Checks that no partial snapshot looks complete, and that the backup
 * completes afterwards with exactly one stored object.
 */
export async function verifyInterruptedBackup(
  s3: S3Server,
  { clusterName, name }: { readonly clusterName: string; readonly name: string },
  fault: () => Promise<unknown>,
): Promise<void> {
  const { namespace } = s3;
  await s3.stallUploads();
  await createBackup(namespace, name, {
    clusterRef: { name: clusterName },
    destination: s3.destination({ canStall: true }),
    deletionPolicy: 'Delete',
  });
  const uid = (await getBackup(namespace, name))?.metadata.uid;
  const key = `e2e/${namespace}/${clusterName}/${name}-${uid}.gz`;
  await waitFor('half of the snapshot is uploaded', async () => (await s3.incompleteUploadBytes(key)) > 0, {
    timeoutMs: 60_000,
    intervalMs: 300,
  });
  await fault();
  const storedDuringFault = (await s3.objects()).filter(({ path }) => path.includes(`/${name}-`));
  assert.deepEqual(storedDuringFault, [], 'no partial snapshot looks complete');
  assert.notEqual((await getBackup(namespace, name))?.status?.phase, 'Complete');
  await s3.resumeUploads();
  const { status } = await waitForBackup(namespace, name);
  const stored = (await s3.objects()).filter(({ path }) => path.includes(`/${name}-`) && path.endsWith('.gz'));
  assert.deepEqual(
    stored.map(({ sha256 }) => sha256),
    [status.sha256],
    'there is one object, with the checksum of the status',
  );
  assert.equal(await s3.incompleteUploadBytes(key), 0, 'the interrupted upload is removed');
}

/** Backups, pods and Events, for the error message of a test that waited too long. */
export async function describeBackups(namespace: string): Promise<string> {
  const parts = await Promise.all([
    kubectl(['-n', namespace, 'get', 'cb,cbs,jobs,pods', '-o', 'wide']),
    kubectl(['-n', namespace, 'get', 'cb', '-o', 'jsonpath={.items[*].status}']),
    kubectl(['-n', namespace, 'get', 'events', '--sort-by=.lastTimestamp']),
  ]);
  return parts.join('\n');
}
