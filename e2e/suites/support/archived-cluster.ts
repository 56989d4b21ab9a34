import { waitFor } from '../../support/wait-for.ts';
import { ClientPod } from './client-pod.ts';
import type { ClusterUnderTest } from './cluster.ts';
import { runCommands } from './guide.ts';
import { apply } from './kubectl.ts';
import { recreateNamespace } from './namespaces.ts';
import { S3Server } from './s3-server.ts';

/**
 * For members that get transactions of 1,000 operations from clients with short sessions. The first one takes 0.4 s of CPU time,
 * which can last 8 s on a busy node with the default request of 50m.
 */
export const RESOURCES_FOR_BULK = { requests: { cpu: '250m', memory: '256Mi' }, limits: { memory: '1Gi' } };

/** Creates an ensemble with an archive in a bucket, and returns a pod for its clients. */
export async function startArchivedCluster(
  cluster: ClusterUnderTest,
  config: object,
  spec: object = {},
): Promise<ClientPod> {
  const { namespace } = cluster;
  await recreateNamespace(namespace);
  const [s3, client] = await Promise.all([S3Server.start(namespace), ClientPod.start(namespace)]);
  await apply(cluster.manifest({ config, archive: { destination: s3.destination() }, ...spec }));
  await cluster.waitUntilReady();
  return client;
}

/** What `zabctl archive status` prints in the archiver of a cluster. */
export async function archiveStatus({ namespace, name }: ClusterUnderTest): Promise<{
  completeUntil: string;
  gaps: object[];
  ranges: { timeline: string; fromZxid: string; fromTime: string }[];
}> {
  const status = await runCommands(namespace, `kubectl exec deploy/${name}-archiver -- zabctl archive status -o json`);
  return JSON.parse(status) as Awaited<ReturnType<typeof archiveStatus>>;
}

/** Waits until the archive has every write that was acknowledged before this call, and returns that time. */
export async function archivedNow(cluster: ClusterUnderTest): Promise<string> {
  const now = new Date().toISOString();
  await waitFor(
    `the archive is complete until ${now}`,
    async () => (await archiveStatus(cluster)).completeUntil > now,
    {
      timeoutMs: 90_000,
      intervalMs: 1000,
    },
  );
  return now;
}
