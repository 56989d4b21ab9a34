import assert from 'node:assert/strict';
import { waitFor } from '../../support/wait-for.ts';
import type { ClientPod } from './client-pod.ts';
import type { ClusterUnderTest } from './cluster.ts';
import { get, type KubernetesObject } from './kubectl.ts';

/** A certificate with its key, from FILE.crt and FILE.key of a Secret. Empty if there is none. */
export async function readKeyPair({ namespace }: ClusterUnderTest, secret: string, file = 'tls'): Promise<string> {
  const { data = {} } =
    (await get<KubernetesObject & { data: Record<string, string> }>(namespace, 'secret', secret)) ?? {};
  return atob(data[`${file}.crt`] ?? '') + atob(data[`${file}.key`] ?? '');
}

/** Which attempts of `python/stranger.py` the leader answers. */
export async function answeredAttempts(cluster: ClusterUnderTest, pod: ClientPod, identity: string): Promise<string[]> {
  const leader = await cluster.leader();
  // DNS caches may still deny the name of a new pod, or have its former address.
  const { podIP = '' } = (await cluster.pod(leader)).status;
  const host = `${leader}.${cluster.name}-peers.${cluster.namespace}.svc.cluster.local`;
  return (await pod.run('stranger', host, podIP, identity)).match(/\w+/g) ?? [];
}

/** Makes a change, waits until the members use new certificates of the same or of another CA, and checks that none has restarted. */
export async function verifyNewCertificates(
  cluster: ClusterUnderTest,
  ca: 'same CA' | 'new CA',
  change: () => Promise<unknown>,
): Promise<void> {
  const containers = async () => (await cluster.pods()).map(({ status }) => status.containerStatuses?.[0]?.containerID);
  const before = { containers: await containers(), tls: (await cluster.status()).tls };
  await change();
  const isDone = async (): Promise<boolean> => {
    const { phase, tls } = await cluster.status();
    if (phase !== 'Ready' || tls?.authorities?.length !== 1 || tls.expiresAt === before.tls?.expiresAt) return false;
    return (tls.authorities[0]?.fingerprint === before.tls?.authorities?.[0]?.fingerprint) === (ca === 'same CA');
  };
  await waitFor(`the members use new certificates (${ca})`, isDone, {
    timeoutMs: 300_000,
    intervalMs: 1_000,
    explain: () => cluster.describe(),
  });
  assert.deepEqual(await containers(), before.containers, 'no member has restarted');
}
