import { DESTINATION_KINDS } from '../../../api/backup-destination.ts';
import type { RestoreRequest, RestoreSource } from '../../../api/restore.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { backupLocation } from '../../resources/backup/backup-jobs.ts';
import { archiveLocation, hasDestination, isNamespaced, pickLocation } from '../../resources/backup/snapshot-access.ts';
import { namespaceOf, RESTORABLE_IN_ANNOTATION } from '../../resources/names.ts';
import type { Observed } from '../model/observed.ts';
import type { Report } from '../model/result.ts';
import { isTerminating } from '../shared/objects.ts';
import { explainPruned, explainSchemaErrors } from '../shared/pruned-field.ts';
import { isRestorableIn, pendingRestore, type PendingRestore } from '../shared/recovery-requests.ts';

type Resolution = { readonly source: RestoreSource } | { readonly problem: Report };

/** What a pending restore names, or why it cannot be used at present. */
export type RestoreSourceState = Resolution & Pick<PendingRestore, 'field'>;

/**
 * Resolves a pending restore to one file or archive. The status records the result, so that every member restores the same, whatever
 * happens to the CoordinationBackup meanwhile.
 *
 * @returns undefined if nothing is to be restored
 */
export function restoreSource(cluster: CoordinationCluster, observed: Observed): RestoreSourceState | undefined {
  const pending = pendingRestore(cluster);
  if (pending === undefined) return undefined;
  const { field, request } = pending;
  const resolved = request.backup
    ? fromBackup(cluster, field, request.backup, observed)
    : fromLocation(cluster, request);
  if ('source' in resolved && !hasDestination(resolved.source)) return { field, ...unavailable(explainPruned(field)) };
  const claimName = 'source' in resolved ? resolved.source.volume?.claimName : undefined;
  if (claimName === undefined || observed.restoreClaim !== undefined) return { field, ...resolved };
  return { field, ...unavailable(`PersistentVolumeClaim ${claimName} does not exist. Create it, or correct ${field}`) };
}

function fromLocation(cluster: CoordinationCluster, request: RestoreRequest): Resolution {
  const { sha256, archive } = request;
  if (archive === undefined) return { source: { ...pickLocation(request), ...(sha256 && { sha256 }) } };
  const {
    destination = cluster.spec.archive?.destination ?? {},
    clusterNamespace = namespaceOf(cluster),
    clusterName = cluster.metadata.name,
    ...point
  } = archive;
  return { source: { ...archiveLocation(destination, clusterNamespace, clusterName), archive: point } };
}

function fromBackup(
  cluster: CoordinationCluster,
  field: string,
  reference: { readonly name: string; readonly namespace?: string | undefined },
  { restoreBackup: backup, restoreBackupSchemaErrors: schemaErrors, isRestoreBackupForbidden }: Observed,
): Resolution {
  const own = namespaceOf(cluster);
  const { name, namespace = own } = reference;
  const shown = `CoordinationBackup ${namespace}/${name}`;
  if (isRestoreBackupForbidden === true) {
    return unavailable(
      `The operator has no permission to read ${shown}. If the operator watches only some namespaces, name the location of the snapshot in ` +
        `${field}.${DESTINATION_KINDS.join(' or .')} instead`,
    );
  }
  const isForeign = namespace !== own;
  // Whether a backup exists is not revealed to a namespace that may not restore it.
  if (isForeign && (backup === undefined || !isRestorableIn(backup, own))) {
    return unavailable(
      `${shown} does not exist, or does not allow clusters of namespace ${own} to restore it. Correct the name, or run: ` +
        `kubectl -n ${namespace} annotate coordinationbackup ${name} ${RESTORABLE_IN_ANNOTATION}=${own}`,
    );
  }
  if (schemaErrors !== undefined) return unavailable(explainSchemaErrors(shown, schemaErrors));
  if (backup === undefined) {
    return unavailable(`${shown} does not exist. Create it, or correct ${field}.backup`);
  }
  const { status } = backup;
  if (status?.phase === 'Failed') {
    return unavailable(`${shown} failed and has no snapshot. Name another backup in ${field}.backup`);
  }
  if (isTerminating(backup)) {
    return unavailable(
      `${shown} is being deleted. Name another backup. If the snapshot of this backup is retained, you can name its location instead`,
    );
  }
  if (status?.phase !== 'Complete') {
    return { problem: { reason: 'WaitingForBackup', message: `Waiting for ${shown} to complete` } };
  }
  const location = backupLocation(backup);
  if (isForeign && isNamespaced(location)) {
    return unavailable(
      `${shown} is stored on a volume, which pods of another namespace cannot mount. Restore in namespace ${namespace}, or back up to a bucket`,
    );
  }
  return { source: { ...location, ...(status.sha256 === undefined ? {} : { sha256: status.sha256 }) } };
}

function unavailable(message: string): Resolution {
  return { problem: { reason: 'RestoreSourceUnavailable', message } };
}
