import type {
  BackupEventReason,
  BackupReason,
  ResourceEventReason,
  ScheduleReason,
} from '../../../api/backup-reasons.ts';
import type { ClusterReason, HealthyReason } from '../../../api/cluster-reasons.ts';
import type { EventReason } from '../../../api/event-reasons.ts';
import type { TenantReason } from '../../../api/tenant-reasons.ts';

/** Why a goal is not reached yet. */
export interface Report {
  /** For programs and for the reference; see {@link CLUSTER_REASONS}. */
  readonly reason: ClusterReason;
  /** For people: what is wrong, with which object, and what to do. */
  readonly message: string;
}

/** An Event, as `kubectl describe` and `kubectl events` show it. */
export interface PlannedEvent {
  readonly type: 'Normal' | 'Warning';
  readonly reason:
    | ClusterReason
    | HealthyReason
    | EventReason
    | BackupReason
    | BackupEventReason
    | ScheduleReason
    | TenantReason
    | ResourceEventReason;
  readonly message: string;
  /** The object has at most one Event with this message. See `EventContent`. */
  readonly isUnique?: boolean;
}
