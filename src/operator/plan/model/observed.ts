import type { CoordinationBackup } from '../../../api/coordination-backup.ts';
import type { KubeObject } from '../../../api/objects.ts';
import type { Restrictions } from '../../../api/restrictions.ts';
import type { ServerProbe } from '../../../client/take-over/source-ensemble.ts';
import type { ArchiveStatus } from '../../../common/archive-status.ts';
import type { ConfigMap, Job, PersistentVolumeClaim, Pod, StatefulSet } from '../../resources/kubernetes.ts';
import type { DerivedSecrets, SuperUser } from '../../resources/operator-secret.ts';
import type { SourceService, SourceSet } from '../../resources/take-over/source-objects.ts';
import type { Certificate } from '../../resources/tls/cert-manager.ts';
import type { Purpose } from '../../resources/tls/identities.ts';
import type { Credentials } from '../../resources/tls/secrets.ts';
import type { MemberReport } from './member-report.ts';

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
export type ArchiverReport = Pick<
  ArchiveStatus,
  'timeline' | 'ranges' | 'lagMs' | 'failure' | 'warnings' | 'verifiedAt' | 'outageToleranceMs'
>;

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
  /** Whether the Secrets of `spec.clientAuthentication` and `spec.multiCluster` exist and have what they are named for. */
  readonly clientSecrets?:
    | {
        readonly hasUsers: boolean;
        readonly hasCa: boolean;
        readonly hasKeytab?: boolean;
        /** The keytab has only keys of other services. */
        readonly lacksServiceKey?: boolean;
        /** `spec.multiCluster.sessionSecret` names a Secret that is missing, or that the server would reject. */
        readonly lacksSessionSecret?: boolean;
        /** A clause about a line of krb5.conf that is too long. */
        readonly longKrb5Line?: string;
      }
    | undefined;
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
  /** By the name of a pod without a node: the nodes that can use its bound volumes, and are neither cordoned nor down. */
  readonly nodesOfVolumes?: ReadonlyMap<string, readonly NodePlace[]> | undefined;
  /** The nodes of members that are down or gone. Only read while a restore is pending, and if the operator may list nodes. */
  readonly unreadyNodes?: ReadonlySet<string> | undefined;
  /** Why Kubernetes could not create pods, by the pod's name. */
  readonly podCreationErrors?: ReadonlyMap<string, string> | undefined;
  /** Why kubelets cannot attach or mount the volumes of pods, by the pod's name. */
  readonly mountErrors?: ReadonlyMap<string, string> | undefined;
  /** By the pod's name; a member that did not answer is missing. */
  readonly reports: ReadonlyMap<string, MemberReport>;
  readonly tls: ObservedTls;
  readonly topology?: Topology | undefined;
  /** The operator updates as many other ensembles as it may at a time. */
  readonly areOthersUpdating?: boolean;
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

/** What can fail as a whole. */
export type Level = 'node' | 'zone';

/** Where the members run, and where else they could. */
export interface Topology {
  /** By the name of the pod. A pod is missing if it has no node, or if that could not be read. */
  readonly places: ReadonlyMap<string, Readonly<Record<Level, string | undefined>>>;
  /** The levels with a place that has no voter, and that the manifest allows. Only looked for if voters share a place. */
  readonly vacant: ReadonlySet<Level>;
}

/** A node, with its zone if that is known. */
export interface NodePlace {
  readonly name: string;
  readonly zone?: string | undefined;
  /** The volume in question is on this node, so no future node could use it. */
  readonly holdsVolume?: boolean;
}

/** The labels of a node that name its places. */
export const PLACE_LABELS: Readonly<Record<Level, string>> = {
  node: 'kubernetes.io/hostname',
  zone: 'topology.kubernetes.io/zone',
};
