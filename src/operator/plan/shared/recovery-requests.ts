import type { CoordinationBackup } from '../../../api/coordination-backup.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { RestoreRequest } from '../../../api/restore.ts';
import { activeRecovery, recoveryRecord } from '../../resources/backup/recovery-record.ts';
import { fingerprint } from '../../resources/fingerprint.ts';
import { namespaceOf, RESTORABLE_IN_ANNOTATION } from '../../resources/names.ts';
import { bootstrapLatch, isBootstrapped } from './bootstrap-latch.ts';

/** The token that confirms the next `spec.restore` or `spec.recover`. Every request uses it up, and a new resource has another one. */
export function confirmationToken(cluster: CoordinationCluster): string {
  // After a lost status, the first token must not be valid once more.
  const { origin, startedAt } = bootstrapLatch(cluster) ?? {};
  const last = recoveryRecord(cluster)?.token ?? (origin === 'ExistingVolumes' ? startedAt : undefined);
  // With a letter first, YAML never reads it as a number.
  return `t${fingerprint([cluster.metadata.uid, last]).slice(0, 8)}`;
}

/** Identifies the request in the manifest; undefined if there is none. */
export function requestHash({ spec: { restore, recover } }: CoordinationCluster): string | undefined {
  return (restore ?? recover) && fingerprint({ restore, recover });
}

/** A request to restore whose source has to be read. */
export interface PendingRestore {
  readonly request: RestoreRequest;
  readonly field: 'spec.bootstrap.restore' | 'spec.restore';
}

/** What the manifest asks to restore, unless that is done, under way in place, or not confirmed. */
export function pendingRestore(cluster: CoordinationCluster): PendingRestore | undefined {
  const { bootstrap, restore } = cluster.spec;
  if (!isBootstrapped(cluster))
    return bootstrap?.restore && { request: bootstrap.restore, field: 'spec.bootstrap.restore' };
  if (restore?.confirm !== confirmationToken(cluster) || activeRecovery(cluster) !== undefined) return undefined;
  return { request: restore, field: 'spec.restore' };
}

/** Whether clusters of a namespace may be bootstrapped from the backup. */
export function isRestorableIn(backup: CoordinationBackup, namespace: string): boolean {
  if (namespace === namespaceOf(backup)) return true;
  const annotation = backup.metadata.annotations?.[RESTORABLE_IN_ANNOTATION] ?? '';
  const allowed = new Set(annotation.split(',').map((name) => name.trim()));
  return allowed.has(namespace) || allowed.has('*');
}
