import type { CoordinationBackupStatus } from '../../../api/coordination-backup.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { Job, Pod } from '../../resources/kubernetes.ts';
import type { PlannedEvent, Step } from '../model/result.ts';

/** What to do about a resource: the steps in order, then status and Events. */
export interface ResourcePlan<Status> {
  readonly steps: readonly Step[];
  readonly events: readonly PlannedEvent[];
  /** Undefined if the resource is gone after the steps. */
  readonly status?: Status | undefined;
  /** The status if a step was rejected for good. @param error The answer of the API server. Unchanged if it is not set. */
  readonly statusIfRejected?: (error: string) => Status;
  /** When to reconcile again without a change that a watch reports; never if it is undefined. */
  readonly requeueAfterMs?: number | undefined;
}

export type BackupPlan = ResourcePlan<CoordinationBackupStatus>;

/** What was observed around one CoordinationBackup. */
export interface ObservedBackup {
  /** RFC 3339. */
  readonly now: string;
  readonly cluster?: CoordinationCluster | undefined;
  /** Why the cluster does not match the schema of this operator; `cluster` is undefined then. */
  readonly clusterSchemaErrors?: string | undefined;
  /** The namespace assigns user and group ids to pods, as on OpenShift. */
  readonly hasAssignedIds?: boolean;
  /** The Job that takes the backup. */
  readonly job?: Job | undefined;
  /** The Job that removes what it stored. */
  readonly removalJob?: Job | undefined;
  /** The pods of both Jobs. */
  readonly pods: readonly Pod[];
  /** Why Kubernetes creates no pod for the current Job, if an Event says so. */
  readonly podCreationError?: string | undefined;
  /**
   * The clusters of any namespace that restore a snapshot; undefined if one of them does not match the schema. Only read once the
   * backup is deleted.
   */
  readonly restoringClusters: readonly CoordinationCluster[] | undefined;
}
