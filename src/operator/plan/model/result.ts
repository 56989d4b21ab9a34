import type {
  BackupEventReason,
  BackupReason,
  ResourceEventReason,
  ScheduleReason,
} from '../../../api/backup-reasons.ts';
import type { ClusterReason, HealthyReason } from '../../../api/cluster-reasons.ts';
import type { EventReason } from '../../../api/event-reasons.ts';
import type { CoordinationClusterStatus } from '../../../api/cluster-status.ts';
import type { KubeObject, OwnerReference } from '../../../api/objects.ts';
import type { TenantReason } from '../../../api/tenant-reasons.ts';
import type { PeerAddresses } from '../../../common/admin-api.ts';
import type { Kind } from '../../resources/kubernetes.ts';
import type { SuperUser } from '../../resources/operator-secret.ts';
import type { CertificateOrder } from '../../resources/tls/secrets.ts';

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

/** One write. It is safe for it to be the last one before a crash. */
export type Step = Write & {
  /** If the step is rejected for good, only the rest of its branch is left out. All else goes on, and decisions are recorded. */
  readonly branch?: Branch;
};

/** Work that no other step depends on, so that its failure must not prevent the repair of the members. */
export type Branch =
  | 'certManager'
  | 'listeners'
  | 'archiver'
  | 'unusedConfigMaps'
  | 'retiredClaims'
  | 'retainedObjects'
  | 'rivalPods'
  | 'surplusPods'
  | 'repeatedApplies';

type Write =
  /** Server-side apply of the whole object. With a resource version, only over that version. */
  | { readonly do: 'apply'; readonly kind: Kind; readonly object: KubeObject }
  /** Fails where the object exists: for objects that are written once. */
  | { readonly do: 'create'; readonly kind: Kind; readonly object: KubeObject }
  | {
      readonly do: 'delete';
      readonly kind: Kind;
      readonly name: string;
      readonly uid: string;
      /** Where it is set, the deletion fails if the object has changed since. */
      readonly resourceVersion?: string | undefined;
      /** Of a pod: it stays if its PodDisruptionBudget allows no eviction. */
      readonly isEviction?: boolean;
      /** As `kubectl delete --cascade=orphan`. */
      readonly keepsDependents?: boolean;
      /** Objects that later steps may create in its place. Nothing is deleted if one would be rejected. */
      readonly successors?: readonly KubeObject[];
      /** Recorded before the deletion: a crash in between repeats the Event, which Kubernetes merges; otherwise it could be lost. */
      readonly announce?: PlannedEvent;
    }
  /**
   * Rejected where the StorageClass does not allow expansion; the steps after it are carried out all the same. The UID is enough as a
   * precondition: volumes never shrink.
   */
  | { readonly do: 'expandClaim'; readonly name: string; readonly uid: string; readonly size: string }
  /** Adds or changes labels and annotations of an existing object, or replaces its owners. The steps after it do not depend on it. */
  | {
      readonly do: 'patchMetadata';
      readonly kind: Kind;
      readonly name: string;
      readonly uid: string;
      /** Where it is set, the patch fails if the object has changed since. */
      readonly resourceVersion?: string | undefined;
      readonly labels?: Readonly<Record<string, string>>;
      readonly annotations?: Readonly<Record<string, string>>;
      readonly ownerReferences?: readonly OwnerReference[];
      /** Recorded before, as with a deletion. */
      readonly announce?: PlannedEvent;
    }
  /** Keeps the present owners, so it needs no precondition. Kubernetes removes the reference to an owner that is gone. */
  | {
      readonly do: 'addOwners';
      readonly kind: 'Secret' | 'ConfigMap';
      readonly name: string;
      readonly owners: readonly OwnerReference[];
    }
  /** Creates keys and certificates, and writes them into the Secret: over its resource version, or else as a new object. */
  | { readonly do: 'issueCertificates'; readonly secret: KubeObject; readonly order: CertificateOrder }
  /** A JSON merge patch of a Service that is not the operator's. */
  | {
      readonly do: 'patchService';
      readonly name: string;
      readonly resourceVersion: string | undefined;
      readonly spec: { readonly selector: object };
      readonly announce: PlannedEvent;
    }
  | Reconfiguration
  | MemberRequest
  | {
      readonly do: 'setFinalizers';
      readonly finalizers: readonly string[];
      /** Recorded before, as with a deletion. */
      readonly announce?: PlannedEvent;
    };

/** Asks the leader to change the configuration. Its outcome may stay unknown: the next plan uses the configuration that is reported then. */
export interface Reconfiguration {
  readonly do: 'reconfigure';
  /** The pod of the member that takes the request, and its client port as `host:port`. */
  readonly through: { readonly podName: string; readonly address: string };
  /** The `server.N=...` lines of the members that join or change, separated by commas. */
  readonly joining?: string;
  /** The id of the member that leaves. */
  readonly leaving?: number;
  /** Default: the super user of the cluster. */
  readonly user?: SuperUser;
  /** The reconfiguration fails unless this is the current version of the configuration. */
  readonly version: string;
  /** Recorded before. */
  readonly announce?: PlannedEvent | readonly PlannedEvent[];
}

/** A request to the admin port of a member. A failure is only logged: the next plan sees whether it had an effect. */
export interface MemberRequest {
  readonly do: 'askMember';
  readonly podName: string;
  /** The id of the next leader, a number of clients, or where the other members are. */
  readonly request:
    | { readonly transferLeadershipTo: number }
    | { readonly moveClients: number }
    | { readonly peerAddresses: PeerAddresses };
  /** Recorded before. */
  readonly announce?: PlannedEvent;
}

/** Why a step was not carried out, although the request reached its receiver. */
export interface StepFailure {
  readonly reason:
    'StepRejected' | 'VolumeExpansionRejected' | 'ReconfigRejected' | 'ReconfigTimedOut' | 'CertManagerUnavailable';
  readonly message: string;
  /** The steps after it were not carried out either. */
  readonly stopsPlan: boolean;
}

/** The Events to record before the step. */
export function announcementsOf(step: Step): readonly PlannedEvent[] {
  return 'announce' in step ? [step.announce ?? []].flat() : [];
}

/** What to record after the steps. */
export interface Conclusion {
  readonly events: readonly PlannedEvent[];
  /** Undefined if the resource is gone after the steps. */
  readonly status?: CoordinationClusterStatus | undefined;
}

/** What to do now: the steps in order, then what they lead to. */
export interface Plan extends Conclusion {
  readonly steps: readonly Step[];
  /** Replaces status and Events where steps failed for good. */
  readonly afterFailures: (failures: readonly StepFailure[]) => Conclusion;
  /** When to reconcile again without a change that a watch reports; never where it is undefined. */
  readonly requeueAfterMs?: number;
  /** The steps only apply the cluster's objects, and the status stays as it is, except for the zxids. */
  readonly isSettled?: boolean;
}

/** When to reconcile again, in milliseconds. */
export const REQUEUE = {
  nowMs: 0,
  /** Members are starting: the operator asks them itself, before Kubernetes learns of it. */
  workingMs: 500,
  /** Something is missing that Kubernetes or a person provides. */
  waitingMs: 2_000,
  /** Only to notice what no watch reports, such as a new leader or a frozen node. Electing another leader takes as long. */
  idleMs: 10_000,
} as const;
