import type { ClusterPhase } from './cluster-status.ts';

/** A cluster is only Ready while there is no finding. */
type FindingPhase = Exclude<ClusterPhase, 'Ready'>;

/** What a reason of a condition means for the cluster. */
export interface ReasonInfo {
  /** The phase of a cluster while this is its first finding. */
  readonly phase: FindingPhase;
  /**
   * - working: the operator is changing something.
   * - waiting: it continues by itself once something else has happened.
   * - blocked: a person has to change something.
   * - suspended: the manifest asks for it; nothing happens until it changes.
   */
  readonly progress: 'working' | 'waiting' | 'blocked' | 'suspended';
  /** Its Event is a warning. */
  readonly isWarning: boolean;
  /** For the reference documentation: what happened and what to do. */
  readonly help: string;
}

const working = (phase: FindingPhase, help: string) =>
  ({ phase, progress: 'working', isWarning: false, help }) as const;
const waiting = (phase: FindingPhase, help: string) =>
  ({ phase, progress: 'waiting', isWarning: false, help }) as const;
const degraded = (help: string) => ({ phase: 'Degraded', progress: 'waiting', isWarning: true, help }) as const;
const blocked = (phase: FindingPhase, help: string) => ({ phase, progress: 'blocked', isWarning: true, help }) as const;
const suspended = (phase: FindingPhase, help: string) =>
  ({ phase, progress: 'suspended', isWarning: false, help }) as const;

/** Every reason why a condition of a CoordinationCluster is not True. An Event with the same reason is recorded when it begins. */
export const CLUSTER_REASONS = {
  // Asked for by a person.
  Deleting: waiting(
    'Deleting',
    'The cluster was deleted. Its members end, then its volumes are deleted where spec.storage says so.',
  ),
  Paused: suspended('Paused', 'spec.paused is true. The operator observes the cluster and changes nothing.'),
  Hibernating: waiting('Hibernated', 'spec.hibernated is true, and pods are still terminating.'),
  Hibernated: suspended('Hibernated', 'spec.hibernated is true. No member runs, all volumes are kept.'),

  // Taking over a running ensemble.
  TakingOver: working(
    'TakingOver',
    'The operator carries out spec.bootstrap.takeOver. The message names the current step.',
  ),
  OnTrial: suspended(
    'TakingOver',
    'zabkeeper serves the data of the source. Set spec.bootstrap.takeOver.goal to Complete or Revert.',
  ),
  TakeOverReverted: suspended(
    'TakingOver',
    'The source runs as before the take-over. Delete the cluster, or set another goal.',
  ),
  Attached: suspended(
    'Attached',
    'The members observe another ensemble, which does not list them. The condition Ready is True with this reason.',
  ),
  ConsentMissing: blocked(
    'Blocked',
    'The StatefulSet or Secret of a take-over needs the annotation zabkeeper.dev/take-over-by with the name of the cluster.',
  ),
  CredentialsRejected: blocked(
    'Blocked',
    'A server of the source does not let the user of credentialsSecret reconfigure. Correct the Secret, or add the lines of the message to its zoo.cfg.',
  ),
  ManifestUnlikeSource: blocked(
    'Blocked',
    'The manifest lacks settings that the source has. Nothing was changed. Set the fields that the message names.',
  ),
  SourceUnsupported: blocked(
    'Blocked',
    'The source has a version, feature or layout that cannot be taken over, or credentials that the manifest does not name. Nothing was changed. The message says what to change.',
  ),
  SourceInconsistent: blocked(
    'Blocked',
    'The servers do not form one ensemble, or no longer the one that the take-over began with. Correct the list of servers, or revert.',
  ),
  SourceClaimed: blocked(
    'Blocked',
    'Another take-over of the same source is in progress. Complete or revert one of them.',
  ),
  SourceRecreated: blocked(
    'Blocked',
    'Helm, an operator or a GitOps tool has written the StatefulSet of the source during the take-over. Suspend it, then delete the StatefulSet with --cascade=orphan.',
  ),
  SourceUnavailable: blocked(
    'TakingOver',
    'A server does not serve. The take-over changes nothing until it does, and then continues by itself.',
  ),
  SourceNeedsConfiguration: blocked(
    'TakingOver',
    'The source does not allow reconfiguration. Add the lines of the message to zoo.cfg of the server that it names, and restart that server.',
  ),
  TakeOverStalled: blocked(
    'Blocked',
    'A pod cannot start, an advertised address does not work, the saved manifest or the status is missing, or the cluster was deleted too late. The other servers keep serving. Follow the message.',
  ),
  OldServersRunning: blocked(
    'TakingOver',
    'The old servers have left the ensemble. Move their clients and stop them; then the members switch to TLS.',
  ),

  ClientServiceDiverted: blocked(
    'Degraded',
    'A client Service of the source no longer selects the members, usually because the old manifest was applied again. No member is restarted meanwhile. The operator repairs it, at most every 30 seconds, while the namespace has the label zabkeeper.dev/take-over. Remove the Service from the old manifest.',
  ),
  ClientServiceRepaired: degraded(
    'A client Service of the source was redirected again. Restarts wait for 30 seconds, in case the old manifest is applied once more.',
  ),

  // The manifest cannot be carried out.
  NotAllowed: blocked(
    'Blocked',
    "The manifest names something that the operator's restrictions do not allow, or combines its own code with a credential. Running members keep serving, but the operator changes nothing until the manifest or the restrictions are changed.",
  ),
  ImageUnsupported: blocked(
    'Blocked',
    'spec.image names a server of version 0.1, which cannot run under this operator, or one before 0.4 while the ensemble has tenants. The members keep running as they are. Remove spec.image, or set a newer image with another tag.',
  ),
  AuthToLocalInvalid: blocked(
    'Blocked',
    'A member could not start with a rule of spec.clientAuthentication.kerberos.authToLocal. Running members keep serving, but the operator does not update or repair the ensemble meanwhile. Correct the rule that the message names.',
  ),
  NameConflict: blocked(
    'Blocked',
    'Something else has an object with a name that this cluster needs; the message names it with its owner. Create the cluster again under another name, or delete the object if nothing needs it. If only observers need the name, the voters are not affected.',
  ),
  AdoptingObjects: working(
    'Updating',
    'Objects with the labels of this cluster have no owner, as after a deletion with --cascade=orphan or a restore by Velero, or were retained with its volumes. The cluster becomes their owner.',
  ),
  WaitingForEarlierCluster: waiting(
    'Bootstrapping',
    'Kubernetes is still deleting the objects of an earlier cluster of the same name.',
  ),
  SecretDamaged: blocked(
    'Blocked',
    'The Secret NAME-operator has no password. Delete it; the operator creates it again.',
  ),
  HibernationBlocked: blocked(
    'Blocked',
    'Volume claims of running members were deleted, and their volumes would be deleted with the pods. The ensemble keeps running. Set spec.hibernated to false, then keep the data as described under VolumeTerminating.',
  ),
  StepRejected: blocked(
    'Blocked',
    'The Kubernetes API server rejected a write of the operator. The message has its answer: often a quota, an admission policy, a webhook that is down or missing permissions. Correct that; the operator tries again. If the write concerns only an external Service, the archiver or a clean-up, the operator still repairs, updates and scales the members. It also does so if the write would leave a Service, NetworkPolicy, ServiceAccount or disruption budget as it is. However, a take-over waits for its external Services, and a restore or recovery waits until an existing archiver can be changed.',
  ),
  RestoreSourceUnavailable: blocked(
    'Blocked',
    'The backup, bucket or volume that spec.bootstrap.restore names cannot be used. The message says why. Correct the field or what it names.',
  ),
  WaitingForBackup: waiting('Bootstrapping', 'The CoordinationBackup to restore is not complete yet.'),
  SnapshotUnusable: blocked(
    'Blocked',
    'The snapshot to restore could not be read to its end, is another file than the one asked for, or cannot begin a timeline with the required epoch. No member was created or stopped. Correct the request or what it names.',
  ),
  CheckingSnapshot: working('Bootstrapping', 'A Job reads the snapshot before any member restores it.'),

  // The ensemble is being formed.
  ExistingVolumesUnusable: blocked(
    'Blocked',
    'Volumes of an earlier cluster of this name exist, and the cluster cannot continue with them safely. Restore the missing volumes or correct the manifest, as the message says. They may have the only copy of the data: for an empty ensemble, choose another name.',
  ),
  WaitingForVolumeDeletion: waiting('Bootstrapping', 'Volumes of an earlier cluster of this name are being deleted.'),
  BootstrapStarted: working(
    'Bootstrapping',
    'The operator has decided how the ensemble is formed and creates its members.',
  ),
  RetryingBootstrap: working(
    'Bootstrapping',
    'The ensemble could not be formed. Members and empty volumes of the first attempt are deleted, then the bootstrap starts again.',
  ),
  BootstrapBlocked: blocked(
    'Blocked',
    'The ensemble cannot be formed, and its volumes may hold data of value, so the operator does not delete them. The message says what to do.',
  ),
  WaitingForMembers: working('Bootstrapping', 'The members of the new ensemble are starting.'),
  AdmittingClients: working('Bootstrapping', 'All members of the new ensemble serve; the client Service is created.'),
  WaitingForBootstrap: waiting(
    'Bootstrapping',
    'spec.replicas changed while the ensemble was being formed; it is scaled afterwards.',
  ),

  // A member is absent.
  PodRejected: blocked(
    'Degraded',
    'Kubernetes does not create a pod, often because of a ResourceQuota or an admission policy. The message has its answer. Correct what prevents the pod; it is created within ten seconds. The reason has two more causes. If a kubelet keeps rejecting or evicting the pod, repair or cordon its node. If a scheduling gate has held the pod for a minute, check the controller of that gate.',
  ),
  PodStuckTerminating: blocked(
    'Degraded',
    'A pod does not terminate, because its node is lost. Bring the node back, or switch it off for good and remove it with `kubectl delete node`. If the message names a finalizer instead, the pod has ended: leave the node alone, and check the controller of that finalizer.',
  ),
  Unschedulable: blocked(
    'Degraded',
    'No node can run a pod: resources are missing, spec.scheduling is too strict, its volume is bound to another node, or its claim gets no volume. Add a node, free resources, or correct spec.scheduling or spec.resources. If the StorageClass of the claim was deleted, create one with the same name. If the claim names no class, mark a StorageClass as the default.',
  ),
  ImageUnavailable: blocked(
    'Degraded',
    'The image of a pod cannot be pulled. Correct spec.image or spec.imagePullSecrets.',
  ),
  PodConfigInvalid: blocked(
    'Degraded',
    'A container cannot be created, because a Secret, ConfigMap or key is missing. Create it.',
  ),
  ServerConfigInvalid: blocked(
    'Degraded',
    'A server rejects its configuration, or spec.image is another program. Correct spec.config or spec.image.',
  ),
  DataCorrupt: blocked(
    'Degraded',
    'The data of a member are damaged. The operator rebuilds it from the others once a quorum of them is in sync. Bring absent members back.',
  ),
  DiskFull: blocked(
    'Degraded',
    'The volume of a member is full. Raise spec.storage.size, or spec.storage.transactionLog.size for the volume of the log, above the present size that the message names. The StorageClass must allow expansion.',
  ),
  OutOfMemory: blocked(
    'Degraded',
    'A container was killed because it exceeded its memory. Raise spec.resources.limits.memory.',
  ),
  MountFailed: blocked(
    'Degraded',
    'A volume of a pod has not been attached or mounted for over a minute. Create the Secret or ConfigMap that the message names, or check the storage driver.',
  ),
  ContainerFailed: blocked('Degraded', 'A container does not keep running. `kubectl logs POD --previous` shows why.'),
  NotReady: blocked(
    'Degraded',
    'A member has not been ready for over a minute. `kubectl describe pod POD` and `kubectl logs POD` show why.',
  ),
  MemberSick: degraded(
    'A member runs, but its disk, CPU or network is too slow. The member has disconnected its clients, and returns by itself. If this lasts, see the runbook of the alert ZabkeeperMemberSick.',
  ),
  MembersNotReady: degraded('A member is absent; usually it restarts and returns by itself.'),
  MembersUnreachable: {
    ...waiting(
      'Unknown',
      'Kubernetes counts members as ready that do not answer the operator, so clients may be served. The operator changes no member meanwhile. If this lasts, give the operator more CPU, and allow it to connect to port 8080 of the pods.',
    ),
    isWarning: true,
  },
  FreeingNode: degraded(
    'A pod without a vote runs on a node that a voter needs. The operator ends that pod, so that the voter gets the node.',
  ),
  WakingUp: working(
    'WakingUp',
    'The members start with their volumes: after a hibernation, or as a new cluster that continues with the volumes of an earlier one.',
  ),
  RebuildingMember: {
    ...working(
      'Degraded',
      'A member cannot continue with its data and gets a new volume, which it fills from the others.',
    ),
    isWarning: true,
  },
  WaitingToRebuild: degraded('A member has lost its data. It is rebuilt as soon as the others are ready for it.'),
  RebuildBlocked: blocked(
    'Degraded',
    'A member has lost its data, and no quorum of others has them. Bring other members back, or create the cluster again from a backup.',
  ),
  VolumeUnreachable: blocked(
    'Degraded',
    'No node can use the volume of a member, for example because its zone has no nodes, or another voter occupies its node. Add a node there, or make room. Delete the claim only if the message offers that: the operator then rebuilds the member from a quorum of others.',
  ),
  ReplacingMember: {
    ...working(
      'Degraded',
      'A stand-in synchronizes and takes the place of a member, because of spec.replacement or `kubectl zab replace`.',
    ),
    isWarning: true,
  },
  ReplacementBlocked: blocked(
    'Degraded',
    'A member is due to be replaced, but other members have failed too, the daily limit is reached, or no stand-in is possible. The message says what to do.',
  ),

  // The manifest changed.
  Updating: working('Updating', 'Members are restarted one at a time, the leader last, to match the current manifest.'),
  UpdateQueued: waiting(
    'Updating',
    'A new operator updates a limited number of ensembles at a time, and this one waits for its turn. All members serve.',
  ),
  SecuringSessions: waiting(
    'Updating',
    'An ensemble of version 0.1 changes to secret session passwords. The last restart waits for the longest session timeout, so that every client has reconnected.',
  ),
  UpdateBlocked: blocked(
    'Degraded',
    'An update waits for a member that does not come back by itself, or would leave the znodes too little memory. Correct the manifest or what it needs; the update continues by itself.',
  ),
  ChangingMembership: working('Scaling', 'Members are joining or leaving, one at a time.'),
  QuorumEndangered: blocked(
    'Blocked',
    'Adding or removing a member now could cost the quorum or acknowledged writes, as another member is absent. Bring that one back.',
  ),
  JoinBlocked: blocked(
    'Blocked',
    'A new member cannot start or synchronize, or has waited for a node or a volume for 15 minutes. The other members are not affected. Correct what the message names, or set spec.replicas back.',
  ),
  ReconfigRejected: blocked(
    'Blocked',
    'The leader rejected a reconfiguration. Correct what its answer in the message names; the operator tries again.',
  ),
  ReconfigTimedOut: blocked(
    'Blocked',
    'The leader did not answer several reconfigurations in a row. Allow the operator to connect to port 2182 of the pods.',
  ),

  // Listeners need attention.
  ClientSecretUnusable: blocked(
    'Blocked',
    'A Secret of spec.clientAuthentication is missing, or has no users, no CA certificate or no Kerberos key of the service, or spec.multiCluster.sessionSecret is missing or too short, or a store or JAAS file of spec.bootstrap.takeOver cannot be used, or the operator cannot log in with Kerberos during a take-over. Create or correct it. No member is restarted until then.',
  ),
  WaitingForAddress: waiting(
    'Updating',
    'A Service of a listener has no external address yet. If this lasts, see its Events; a cluster without load balancers needs type NodePort.',
  ),

  // TLS.
  IssuingCertificates: working('Updating', 'The operator creates keys and certificates in the Secret NAME-ca.'),
  LoadingCertificates: waiting('Updating', 'Members load new certificates, without a restart.'),
  RotatingCa: waiting(
    'Updating',
    'The CA is replaced in three passes, without a restart. Each pass waits for the members that the message names. A host name that is added meanwhile waits for the new CA.',
  ),
  ChangingTlsMode: waiting('Updating', 'spec.tls.enabled has changed. Every member restarts three times.'),
  WaitingForIssuer: waiting(
    'Degraded',
    'cert-manager has not issued a Certificate yet. Members keep their certificates. If this persists, check that cert-manager runs and the issuer is ready.',
  ),
  CertManagerUnavailable: blocked(
    'Degraded',
    'A Certificate cannot be written: cert-manager is not installed, or its webhook fails. Repair it, or remove spec.tls.issuerRef.',
  ),
  CertificateInvalid: blocked(
    'Degraded',
    'A new certificate has expired, is not valid yet, lacks a name, or comes without its CA. Members keep their certificates. Correct the issuer or the clocks.',
  ),
  CertificateExpiring: blocked(
    'Degraded',
    'cert-manager has not renewed a certificate or its CA in time. Repair it, or remove spec.tls.issuerRef.',
  ),
  TlsHandshakeFailed: degraded(
    'A member is absent because of the certificate that the message names. The operator replaces its own certificates. Check the issuer and the clocks of the nodes.',
  ),

  // The ensemble has servers outside this cluster.
  JoiningEnsemble: waiting(
    'Bootstrapping',
    'The first member is connecting to a running ensemble. If this lasts, check the addresses of its servers, the network and the certificates on both sides.',
  ),
  ServerIdConflict: blocked(
    'Blocked',
    'A server of another cluster has an id in the range of this one. Running members keep serving. Delete the newer part, and create it again with another spec.serverIdOffset.',
  ),
  ForeignVotersAbsent: degraded(
    'Voters that belong to another cluster do not serve. Bring back that cluster or the network to it; this operator never changes them.',
  ),

  // Volumes need attention.
  VolumesNearlyFull: blocked(
    'Degraded',
    'Less than 15% of a volume is free. Raise spec.storage.size. If the StorageClass does not allow expansion, restore a backup into a cluster with larger volumes.',
  ),
  DataNearLimit: blocked(
    'Degraded',
    'The znodes use 90% of their limit or more. At the limit, writes that add to them fail. Raise spec.resources.limits.memory (or dataMebibytesMax, if spec.config has it), or delete znodes.',
  ),
  MajorityLostData: blocked(
    'Degraded',
    'So many voters have lost their data that the others cannot form a quorum. Keep the volumes that the message names: they may have the only copy. Bring a lost volume back, or save the data and restore them.',
  ),
  VolumesCopied: blocked(
    'Degraded',
    'Volumes have the data of an ensemble with another name or namespace. Their members contact no other server, because they would disturb the original. To serve the data as a separate ensemble, run kubectl zab recover.',
  ),
  VolumeTerminating: blocked(
    'Degraded',
    'A volume claim was deleted while its member runs, and Kubernetes deletes the volume when the pod ends. With three or more voters, delete the pod while all members serve: the operator rebuilds the member from the others. With one voter, take a backup and set spec.replicas to 3 first.',
  ),
  VolumesExpanding: waiting('Updating', 'Volumes have been asked to grow and have not done so yet.'),
  VolumeExpansionRejected: blocked(
    'Blocked',
    'The API server rejected the expansion of a volume, usually because the StorageClass does not allow it. Set the size in spec.storage back, or allow expansion in the StorageClass.',
  ),

  // The archive.
  ArchiverStarting: waiting('Updating', 'The pod that writes spec.archive starts, or stores its first base snapshot.'),
  ArchiveFailing: degraded(
    'The archiver does not run, cannot store, or is far behind. Clients are not affected. It catches up once the cause in the message is gone, and records a gap if the members have purged their logs by then.',
  ),
  ArchiveDamaged: degraded(
    'Objects of the archive are lost or damaged, and status.archive.ranges leaves out what depends on them. The archiver takes a new base snapshot if the newest state needs one. Find out what deletes or changes objects. The reason ends an hour after the archiver has found the damage, or when the objects are back. For objects in an offline tier, it lasts until they can be read again.',
  ),
  ArchiveShared: degraded(
    'Another ensemble writes to the same archive location, for example a copy of this cluster in a drill. Change spec.archive.destination of one of them. Until then, a restore must name its timeline.',
  ),
  ArchiveClocksDiffer: degraded(
    'The clock of a member or of the archiver is wrong. Transactions are still archived, but restoring to a time and retention may be suspended. Synchronize the clocks of the nodes.',
  ),

  // A restore in place, or the recovery of a lost quorum.
  RecoveryRejected: blocked(
    'Blocked',
    'spec.restore or spec.recover has a stale token, or does not fit the state of the ensemble. Nothing was changed. Remove the request, or correct it and confirm it with status.confirmationToken.',
  ),
  CheckingRestore: working(
    'Updating',
    'A Job reads the source of spec.restore, or the restore waits for the members that the message names. No member is stopped meanwhile.',
  ),
  RecoveryAccepted: working('Recovering', 'The operator has recorded the request, and stops all members next.'),
  StoppingMembers: working('Recovering', 'All members stop, so that none continues the old timeline.'),
  WaitingForSessions: waiting(
    'Recovering',
    'No member runs. The operator waits for maxSessionTimeout, so that no client still relies on a lock of the old timeline.',
  ),
  StartingTimeline: working('Recovering', 'The members set their old data aside and start on a new timeline.'),
  RecoveryBlocked: blocked(
    'Recovering',
    'A member does not end or cannot start during a restore in place or a recovery. The old data is kept. Correct the cause, or remove the request to return to the old data.',
  ),
  RecoveryCompleted: working('Recovering', 'A majority serves on the new timeline, and clients are admitted.'),
  CancellingRecovery: working(
    'Recovering',
    'The request was removed or changed before it was completed. The members start again with their old data.',
  ),
  RecoveryCancelled: working(
    'Recovering',
    'The request is cancelled, and no member starts with the data of the request.',
  ),

  // Clients are not served.
  Recovering: waiting(
    'Recovering',
    'Clients are admitted again when spec.restore or spec.recover has been carried out.',
  ),
  NotBootstrapped: waiting('Bootstrapping', 'The ensemble has not been formed yet.'),
  NoQuorum: blocked(
    'Unavailable',
    'No majority of the voters serves, so clients can neither read nor write. Bring back the members that the message names.',
  ),
  ElectingLeader: working(
    'Updating',
    'An update or a take-over has restarted the leader, and the voters elect another one. After ten seconds this becomes NoQuorum.',
  ),
  RestartingOnlyVoter: working(
    'Updating',
    'The ensemble has one voter, and it restarts: clients wait until it is back.',
  ),
} as const satisfies Readonly<Record<string, ReasonInfo>>;

/** Why a pod does not become ready without help. */
export const POD_PROBLEMS = [
  'PodRejected',
  'PodStuckTerminating',
  'Unschedulable',
  'ImageUnavailable',
  'PodConfigInvalid',
  'ServerConfigInvalid',
  'DataCorrupt',
  'DiskFull',
  'OutOfMemory',
  'MountFailed',
  'ContainerFailed',
  'NotReady',
] as const satisfies readonly (keyof typeof CLUSTER_REASONS)[];

/** One of {@link POD_PROBLEMS}. */
export type PodProblem = (typeof POD_PROBLEMS)[number];

/** A key of {@link CLUSTER_REASONS}. */
export type ClusterReason = keyof typeof CLUSTER_REASONS;

/** Reasons of conditions that are True; each is an Event too when the condition recovers. */
export const HEALTHY_REASONS = {
  AllMembersServe: 'Every member serves, runs what the manifest says, and there is nothing left to do.',
  QuorumServes: 'A majority of the voters serves clients.',
  Idle: 'The operator has nothing to do.',
  SpecAccepted: 'The operator can carry out the manifest.',
  EnsembleFormed: 'The ensemble has been formed. This is final.',
  NoUnexpectedAbsence: 'Every member serves, or the operator itself stopped it and starts it again.',
  UpToDate: 'Every pod matches the current manifest.',
  UpdateScheduled: 'A new operator has an update for the members, which waits for the maintenance window.',
  AtDesiredScale: 'The ensemble has the members that the manifest asks for.',
  CertificatesCurrent: 'Members use mutual TLS with current certificates.',
  TlsDisabled: 'spec.tls.enabled is false: members do not authenticate each other.',
  ArchiveCurrent: 'The archive has all but the last seconds of writes.',
  ArchiveDisabled: 'spec.archive is not set.',
  EnoughSpace: 'No volume is nearly full, expanding or marked for deletion.',
} as const;

/** A key of {@link HEALTHY_REASONS}. */
export type HealthyReason = keyof typeof HEALTHY_REASONS;
