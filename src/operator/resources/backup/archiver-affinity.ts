import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { ARCHIVER_COMPONENT, archiverLabels } from '../names.ts';
import type { SnapshotAccess } from './snapshot-access.ts';

// An archiver keeps its volume attached to its node. The scheduler does not consider that, and a pod with the same claim on another node
// would wait for the volume for ever.

type Affinity = NonNullable<CoordinationCluster['spec']['scheduling']['affinity']>;

const topologyKey = 'kubernetes.io/hostname';

/** Whether the archive of the cluster is on the volume of this store. */
export function sharesArchiveVolume(cluster: CoordinationCluster | undefined, { volumes }: SnapshotAccess): boolean {
  const claimName = cluster?.spec.archive?.destination.volume?.claimName;
  return volumes.some(({ persistentVolumeClaim }) => persistentVolumeClaim.claimName === claimName);
}

/** Adds a preference for the nodes of the archivers of the namespace, any of which may have the volume. */
export function preferArchivers(affinity: Affinity | undefined): Affinity {
  const matchLabels = { 'app.kubernetes.io/name': 'zabkeeper', 'app.kubernetes.io/component': ARCHIVER_COMPONENT };
  const preferredDuringSchedulingIgnoredDuringExecution = [
    ...(affinity?.podAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []),
    { weight: 100, podAffinityTerm: { topologyKey, labelSelector: { matchLabels } } },
  ];
  return { ...affinity, podAffinity: { ...affinity?.podAffinity, preferredDuringSchedulingIgnoredDuringExecution } };
}

/** Adds the node of the cluster's archiver as a requirement, which no node meets while the archiver has none. */
export function requireArchiver(affinity: Affinity | undefined, cluster: CoordinationCluster): Affinity {
  const requiredDuringSchedulingIgnoredDuringExecution = [
    ...(affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    { topologyKey, labelSelector: { matchLabels: archiverLabels(cluster) } },
  ];
  return { ...affinity, podAffinity: { ...affinity?.podAffinity, requiredDuringSchedulingIgnoredDuringExecution } };
}
