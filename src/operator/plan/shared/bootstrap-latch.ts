import type { BootstrapLatch } from '../../../api/cluster-status.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';

/**
 * The bootstrap latch of this cluster. A latch with the UID of another resource, copied by a backup tool for instance, says nothing about
 * the volumes of this one and is ignored.
 */
export function bootstrapLatch(cluster: CoordinationCluster): BootstrapLatch | undefined {
  const latch = cluster.status?.bootstrap;
  return latch?.id === cluster.metadata.uid ? latch : undefined;
}

/** Whether the ensemble has been formed once. From then on a member with an empty disk gets its data from the others. */
export function isBootstrapped(cluster: CoordinationCluster): boolean {
  return bootstrapLatch(cluster)?.phase === 'Completed';
}
