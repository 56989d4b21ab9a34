import type { SnapshotLocation } from '../../../api/backup-destination.ts';
import type { CoordinationBackup } from '../../../api/coordination-backup.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { backupUrl } from '../../resources/backup/backup-jobs.ts';
import { activeRecovery } from '../../resources/backup/recovery-record.ts';
import { hasDestination, isNamespaced, snapshotAccess } from '../../resources/backup/snapshot-access.ts';
import { namespaceOf } from '../../resources/names.ts';
import { bootstrapLatch } from '../shared/bootstrap-latch.ts';
import { isRestorableIn, pendingRestore } from '../shared/recovery-requests.ts';
import { isTerminating } from '../shared/objects.ts';

// A stored snapshot is needed until the last member of a cluster that restores it has started. Until then the bootstrap may be retried
// with whatever the manifest names at that time.

/** Why no stored snapshot is removed while a cluster cannot be read. */
export const UNREADABLE_CLUSTER =
  'A cluster with spec.restore or spec.bootstrap.restore does not match the schema of this operator. Install the same version of the operator and its CRDs';

/** The cluster whose members are restoring the backup; undefined if there is none. */
export function clusterBootstrappingFrom(
  backup: CoordinationBackup,
  clusters: readonly CoordinationCluster[],
): CoordinationCluster | undefined {
  return clusters.find((cluster) => {
    const { phase, restoreFrom } = bootstrapLatch(cluster) ?? {};
    const source = phase === 'Started' ? restoreFrom : activeRecovery(cluster)?.restoreFrom;
    return !isTerminating(cluster) && isStoredAt(source, backup, cluster);
  });
}

/** The cluster whose members are restoring the backup, or will by its manifest; undefined if there is none. */
export function clusterReferencing(
  backup: CoordinationBackup,
  clusters: readonly CoordinationCluster[],
): CoordinationCluster | undefined {
  return clusterBootstrappingFrom(backup, clusters) ?? clusters.find((cluster) => willRestore(backup, cluster));
}

/** The cluster for a message, with its namespace: it may be in any. */
export function qualifiedName(cluster: CoordinationCluster): string {
  return `CoordinationCluster ${namespaceOf(cluster)}/${cluster.metadata.name}`;
}

function willRestore(backup: CoordinationBackup, cluster: CoordinationCluster): boolean {
  const { request: restore } = pendingRestore(cluster) ?? {};
  if (restore === undefined || restore.archive !== undefined || isTerminating(cluster)) return false;
  const own = namespaceOf(cluster);
  if (restore.backup === undefined) return isStoredAt(restore, backup, cluster);
  const { name, namespace = own } = restore.backup;
  return name === backup.metadata.name && namespace === namespaceOf(backup) && isRestorableIn(backup, own);
}

/** Compares bucket and key, not endpoints: one S3 server may have several names, and the key contains the backup's UID. */
function isStoredAt(
  location: SnapshotLocation | undefined,
  backup: CoordinationBackup,
  cluster: CoordinationCluster,
): boolean {
  if (location === undefined || !hasDestination(location)) return false;
  if (snapshotAccess(location).url !== backupUrl(backup)) return false;
  return !isNamespaced(location) || namespaceOf(cluster) === namespaceOf(backup);
}
