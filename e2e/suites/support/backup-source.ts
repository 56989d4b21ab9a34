import { waitFor } from '../../support/wait-for.ts';
import { ClientPod } from './client-pod.ts';
import type { ClusterUnderTest, PodObject } from './cluster.ts';
import { kubectl, list } from './kubectl.ts';
import { S3Server } from './s3-server.ts';
import { Writer } from './writer.ts';

/** Creates an ensemble with incompressible data and a client that writes, and an S3 server with a certificate of a private authority. */
export async function startBackupSource(cluster: ClusterUnderTest): Promise<{ s3: S3Server; writer: Writer }> {
  // By default a member sends one snapshot every five minutes.
  await cluster.create({ config: { 'admin.rateLimiterIntervalInMS': 100 } });
  const [client, s3] = await Promise.all([
    ClientPod.start(cluster.namespace),
    S3Server.start(cluster.namespace, { tls: true }),
    cluster.waitUntilReady(),
  ]);
  // More data than the buffers between a member and the S3 server can hold: when an upload stalls, the member is still sending.
  await client.run('populate', cluster.address, '/bulk', '40', '900000');
  await untilMembersResolve(cluster);
  return { s3, writer: await Writer.start(client, cluster.address, '/written') };
}

/**
 * Members look each other up before their pods exist, and each replica of CoreDNS keeps the answer "no such name" for 30 s. Until then
 * a Job may find only the leader.
 */
async function untilMembersResolve({ namespace, name }: ClusterUnderTest): Promise<void> {
  const servers = (await list<PodObject>('kube-system', 'pods', 'k8s-app=kube-dns')).map(({ status }) => status.podIP);
  const hosts = [0, 1, 2].map((ordinal) => `${name}-${ordinal}.${name}-peers.${namespace}.svc.cluster.local`);
  const script = `
    for (const server of ${JSON.stringify(servers)}) {
      const resolver = new dns.promises.Resolver();
      resolver.setServers([server]);
      for (const host of ${JSON.stringify(hosts)}) resolver.resolve4(host);
    }`;
  await waitFor(
    'each replica of CoreDNS knows each member',
    () => kubectl(['-n', namespace, 'exec', `${name}-0`, '--', 'node', '-e', script]).then(() => true),
    { timeoutMs: 90_000, intervalMs: 2000 },
  );
}

/** Deletes the backups while their S3 server still runs, and then the namespace. */
export async function removeBackupSource(cluster: ClusterUnderTest): Promise<void> {
  await kubectl(['-n', cluster.namespace, 'delete', 'cbs,cb', '--all', '--timeout=120s'], { timeoutMs: 130_000 });
  await cluster.remove();
}
