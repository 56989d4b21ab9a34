import type { BackupEventReason, BackupReason, ResourceEventReason, ScheduleReason } from '../../api/backup-reasons.ts';
import type { ClusterReason, EventReason, HealthyReason } from '../../api/cluster-reasons.ts';
import type { CoordinationBackup } from '../../api/coordination-backup.ts';
import type { CoordinationClusterStatus } from '../../api/coordination-cluster.ts';
import type { KubeObject, OwnerReference } from '../../api/objects.ts';
import type { Restrictions } from '../../api/restrictions.ts';
import type { AdminStatus } from '../../common/admin-api.ts';
import type { ArchiveStatus } from '../../common/archive-status.ts';
import type { ServerProbe } from '../../client/take-over/source-ensemble.ts';
import type { TlsStoreStatus } from '../../common/tls-status.ts';
import type { ConfigMap, Job, Kind, PersistentVolumeClaim, Pod, StatefulSet } from '../resources/kubernetes.ts';
import type { DerivedSecrets, SuperUser } from '../resources/operator-secret.ts';
import type { SourceService, SourceSet } from '../resources/take-over/source-objects.ts';
import type { Certificate } from '../resources/tls/cert-manager.ts';
import type { Purpose } from '../resources/tls/identities.ts';
import type { CertificateOrder, Credentials } from '../resources/tls/secrets.ts';

/** The fields of a member's `GET /status` that the plan uses. Members of all releases have them. */
export interface MemberReport extends Pick<
  AdminStatus,
  'serverId' | 'podUid' | 'state' | 'serving' | 'epoch' | 'lastZxid' | 'version' | 'configuration' | 'volume'
> {
  /** Undefined instead of null. */
  readonly leaderId?: NonNullable<AdminStatus['leaderId']> | undefined;
  readonly learners?: readonly Pick<NonNullable<AdminStatus['learners']>[number], 'id' | 'lag'>[] | undefined;
  readonly voting?: AdminStatus['voting'] | undefined;
  /** Servers of version 0.1 do not report it. */
  readonly dataSize?: AdminStatus['dataSize'] | undefined;
  readonly tls?: ReportedTls | undefined;
}

type TlsStatus = NonNullable<AdminStatus['tls']>;

export interface ReportedTls {
  readonly stores: { readonly [Name in keyof TlsStatus['stores']]: ReportedStore | undefined };
  readonly failures: readonly ReportedTlsFailure[];
}

/** The certificates that a member has loaded for some of its ports. */
export interface ReportedStore {
  readonly certificate: Pick<TlsStoreStatus['certificate'], 'fingerprint'>;
  readonly trusted: readonly Pick<TlsStoreStatus['trusted'][number], 'fingerprint'>[];
  readonly reloadError?: TlsStoreStatus['reloadError'];
}

type TlsFailure = TlsStatus['failures'][number];

/** A recent failed handshake of a member. */
export interface ReportedTlsFailure extends Pick<TlsFailure, 'port' | 'direction' | 'address' | 'lastAt'> {
  /** Newer members may report further reasons. */
  readonly reason: TlsFailure['reason'] | (string & {});
  readonly certificate?: Pick<NonNullable<TlsFailure['certificate']>, 'names' | 'notBefore' | 'notAfter'> | undefined;
}

/** A Secret with its parsed contents. */
export interface StoredCredentials extends KubeObject, Credentials {}

/** A Certificate of cert-manager and its Secret. */
export interface IssuedCertificate {
  readonly certificate?: Certificate | undefined;
  readonly secret?: StoredCredentials | undefined;
}

/** The certificates of a cluster; see `resources/tls/secrets.ts`. */
export interface ObservedTls {
  readonly ca?: StoredCredentials | undefined;
  readonly members?: StoredCredentials | undefined;
  readonly admin?: StoredCredentials | undefined;
  readonly issued: Readonly<Partial<Record<Purpose, IssuedCertificate>>>;
  /** Why the operator's own TLS connection to a member failed, by the pod's name. */
  readonly handshakeErrors: ReadonlyMap<string, string>;
}

/** What was observed of the source of a take-over. Nothing in it comes from a cache. */
export interface ObservedSource {
  /** The StatefulSet that has the source's name at present. */
  readonly set?: SourceSet | undefined;
  /** The pods with its names, with or without an owner. */
  readonly pods: readonly Pod[];
  readonly services: readonly SourceService[];
  /** The ConfigMaps that the take-over has created. */
  readonly configMaps: readonly ConfigMap[];
  /** The content of the ConfigMaps that the source refers to. Only read before the take-over starts. */
  readonly files: Readonly<Record<string, string>>;
  /** From `credentialsSecret`, if that consents. */
  readonly credentials?: SuperUser | undefined;
  /** Why the operator cannot use the stores of `clientTls`, or the keytab. */
  readonly storeProblem?: string | undefined;
  /** The servers of the source and of the cluster that answered, by the name of the pod or by address. */
  readonly probes: ReadonlyMap<string, ServerProbe>;
  /** The advertised hosts of `spec.multiCluster` at which no member answered. */
  readonly unreachableHosts?: readonly string[];
}

/** The fields of the archiver's `GET /status` that the plan uses. */
export type ArchiverReport = Pick<ArchiveStatus, 'ranges' | 'lagMs' | 'failure'>;

/** What was observed of the Deployment of `spec.archive`. */
export interface ObservedArchiver {
  readonly pods: readonly Pod[];
  /** Of its newest pod; undefined if that does not answer. */
  readonly report?: ArchiverReport | undefined;
  /** Why Kubernetes creates no pod for it. */
  readonly creationError?: string | undefined;
}

/** What was observed around one cluster. Absent means that the API server has no such object. */
export interface Observed {
  /** RFC 3339. */
  readonly now: string;
  /** The StatefulSet of the voters. */
  readonly statefulSet?: StatefulSet | undefined;
  readonly observerSet?: StatefulSet | undefined;
  /** Every object that has a name which the cluster needs, also foreign ones, and all ConfigMaps and Services that the cluster owns. */
  readonly existing: readonly KubeObject[];
  /** The super user in the operator's Secret; undefined if there is no Secret, or no password in it. */
  readonly superUser?: SuperUser | undefined;
  /** That Secret exists without a session secret, which therefore needs one of its own. */
  readonly hasSeparateSessionSecret?: boolean;
  /** What the Secret is created with if it does not exist. */
  readonly derivedSecrets: DerivedSecrets;
  /** The namespace assigns user and group ids to pods, as on OpenShift. */
  readonly hasAssignedIds?: boolean;
  /** The CoordinationBackup that a pending restore names. */
  readonly restoreBackup?: CoordinationBackup | undefined;
  /** What of that backup does not match the schema of this operator; `restoreBackup` is undefined then. */
  readonly restoreBackupSchemaErrors?: string | undefined;
  /** The operator has no permission to read that backup. */
  readonly isRestoreBackupForbidden?: boolean | undefined;
  /** The claim with the snapshot to restore. */
  readonly restoreClaim?: PersistentVolumeClaim | undefined;
  /** The Jobs that check the snapshot, their pods, and why Kubernetes creates no pod for one, where an Event says so. */
  readonly restoreCheck?:
    | { readonly jobs: readonly Job[]; readonly pods: readonly Pod[]; readonly creationError?: string | undefined }
    | undefined;
  readonly archiver?: ObservedArchiver | undefined;
  /** The ids of voters in other clusters that failed a readiness probe. */
  readonly unreadyForeignVoters?: ReadonlySet<number> | undefined;
  /** Whether the Secrets of `spec.clientAuthentication` exist and have what they are named for. */
  readonly clientSecrets?:
    { readonly hasUsers: boolean; readonly hasCa: boolean; readonly hasKeytab?: boolean } | undefined;
  /** Of the Secrets with the credentials of a source. */
  readonly sourceSecrets?:
    | {
        /** Their entries as `SECRET/KEY`. */
        readonly files: ReadonlySet<string>;
        /** Whether `quorumJaas` has a section for clients. */
        readonly hasClientLogins: boolean;
        /** Whether its sections for the servers have Kerberos. */
        readonly hasKerberosPeers?: boolean;
        /** Those in the keytab of `quorumKerberos`. */
        readonly principals?: readonly string[];
      }
    | undefined;
  readonly pods: readonly Pod[];
  readonly claims: readonly PersistentVolumeClaim[];
  /**
   * Names of claims that are named as the members' are but lack their labels, so that their contents are unknown. Complete where the claims
   * were read from the API server; the cache has only those of other clusters.
   */
  readonly foreignClaims?: ReadonlySet<string> | undefined;
  /** Names of claims whose volume is on a node that no longer exists. */
  readonly claimsOnLostNodes: ReadonlySet<string>;
  /** Names of claims whose volume no present node can use, though a future one may, for instance in a zone without nodes. */
  readonly unreachableClaims: ReadonlySet<string>;
  /** Why Kubernetes could not create pods, by the pod's name. */
  readonly podCreationErrors?: ReadonlyMap<string, string> | undefined;
  /** Why kubelets cannot attach or mount the volumes of pods, by the pod's name. */
  readonly mountErrors?: ReadonlyMap<string, string> | undefined;
  /** By the pod's name; a member that did not answer is missing. */
  readonly reports: ReadonlyMap<string, MemberReport>;
  readonly tls: ObservedTls;
  /** After a take-over: those client Services of the source that still exist. */
  readonly redirectedServices?: readonly SourceService[] | undefined;
  /** Only in the stages of a take-over, which need it. */
  readonly source?: ObservedSource | undefined;
}

/** What the operator was started with. */
export interface PlanSettings {
  /** The server's image for clusters that name none. */
  readonly defaultImage: string;
  /** What manifests may name. */
  readonly restrictions?: Restrictions | undefined;
  /** The namespace of the operator's pods, which NetworkPolicies admit. */
  readonly operatorNamespace: string;
  /** The DNS domain of the operator's own pod, if it runs in one. */
  readonly clusterDomain?: string | undefined;
}

/** Why a goal is not reached yet. */
export interface Report {
  /** For programs and for the reference; see {@link CLUSTER_REASONS}. */
  readonly reason: ClusterReason;
  /** For people: what is wrong, with which object, and what to do. */
  readonly message: string;
}

/** One write. It is safe for it to be the last one before a crash. */
export type Step =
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
  /** Creates keys and certificates, and writes them into the Secret: over its resource version, or else as a new object. */
  | { readonly do: 'issueCertificates'; readonly secret: KubeObject; readonly order: CertificateOrder }
  /** A JSON merge patch of a Service that is not the operator's. */
  | {
      readonly do: 'patchService';
      readonly name: string;
      readonly resourceVersion: string | undefined;
      readonly spec: object;
      readonly announce: PlannedEvent;
    }
  | Reconfiguration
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
  readonly announce?: PlannedEvent;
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
    | ResourceEventReason;
  readonly message: string;
  /** The object has at most one Event with this message. See `EventContent`. */
  readonly isUnique?: boolean;
}

/** Why a step was not carried out, although the request reached its receiver. */
export interface StepFailure {
  readonly reason:
    'StepRejected' | 'VolumeExpansionRejected' | 'ReconfigRejected' | 'ReconfigTimedOut' | 'CertManagerUnavailable';
  readonly message: string;
  /** The steps after it were not carried out either. */
  readonly stopsPlan: boolean;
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
