import { findCondition } from '../../../api/conditions.ts';
import type { BootstrapLatch, ClusterOperation } from '../../../api/cluster-status.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { PendingUpdate } from '../../../api/maintenance.ts';
import type { RecoveryStatus } from '../../../api/recovery.ts';
import { activeRecovery } from '../../resources/backup/recovery-record.ts';
import type { Ensemble } from '../../resources/ensemble.ts';
import type { StatefulSet } from '../../resources/kubernetes.ts';
import { allMemberSlots, type MemberRole, type MemberSlot, type SetSizes } from '../../resources/names.ts';
import { superDigest, superUser, type SuperUser } from '../../resources/operator-secret.ts';
import { activeReplicas } from '../../resources/stateful-set.ts';
import type { Observed, PlanSettings } from '../model/observed.ts';
import { clusterViolation, trustedImage } from '../restrictions/violations.ts';
import { bootstrapLatch } from '../shared/bootstrap-latch.ts';
import { isTerminating } from '../shared/objects.ts';
import { isOfEarlierCluster, isOrphaned, isOwnedBy } from '../shared/ownership.ts';
import { planCertificates, type CertificatePlan } from '../tls/certificates.ts';
import { bootstrapChange, decideBootstrap, voterClaims, type BootstrapDecision } from './bootstrap-decision.ts';
import { withClusterDomain } from './cluster-domain.ts';
import { reportedMembers, type Members } from './members.ts';
import { observeMembers } from './observed-member.ts';
import { pendingUpdate } from './pending-update.ts';
import { restoreSource, type RestoreSourceState } from './restore-source.ts';
import { nextApachePasswords } from './session-passwords.ts';
import { snapshotCheck, type SnapshotCheck } from './snapshot-check.ts';
import {
  FORMED_STAGES,
  isOneOf,
  SERVING_STAGES,
  stageOf,
  startedTakeOver,
  TAKE_OVER_STAGES,
  type Stage,
  type StartedStage,
  type TakeOverStage,
} from './stage.ts';
import {
  deriveSource,
  probedMembers,
  sharedEnsemble,
  withoutTls,
  type SharedEnsemble,
  type Source,
} from './take-over.ts';
import { needsCertificates, nextTlsMode } from './tls-mode.ts';
import { withRoster, type Roster } from './wanted-members.ts';

/** Everything that the duties decide on, derived once from the manifest and from what was observed. */
export interface ClusterState extends Members, Roster {
  readonly stage: Stage;
  /** With the DNS domain in use. In the stages of a take-over, with TLS turned off. */
  readonly cluster: CoordinationCluster;
  readonly observed: Observed;
  /**
   * A foreign StatefulSet that has the name of this cluster's set of observers, for instance that of a cluster `zoo-observer`. It
   * is missing in `observed`: only the observers of this cluster are concerned.
   */
  readonly foreignObserverSet: StatefulSet | undefined;
  readonly settings: PlanSettings;
  /** RFC 3339. */
  readonly now: string;
  /** What the Kubernetes objects of the cluster are built from, with the current sizes. */
  readonly ensemble: Ensemble;
  /** The image of pods that get credentials which the members do not have. */
  readonly toolImage: string;
  /** A present or future member uses certificates. */
  readonly needsCertificates: boolean;
  readonly certificates: CertificatePlan;
  /** The ensemble's super user; a new one if the Secret does not exist yet. */
  readonly superUser: SuperUser;
  /** How the ensemble was bootstrapped, or is being bootstrapped; undefined before that is decided. */
  readonly latch: BootstrapLatch | undefined;
  /** Set in the stage Recovering. */
  readonly recovery: RecoveryStatus | undefined;
  /** Set in the stages of a take-over. */
  readonly source: Source | undefined;
  /** Set in those of them in which the servers of the source are recorded. */
  readonly takeOver: SharedEnsemble | undefined;
  /** Why the installer's restrictions do not allow the manifest; undefined if they do. */
  readonly violation: string | undefined;
  /** How the ensemble is to be bootstrapped. Only set while it has no objects that an earlier decision created. */
  readonly bootstrapDecision: BootstrapDecision | undefined;
  /** What a pending restore names, at the bootstrap or in place. */
  readonly restore: RestoreSourceState | undefined;
  /** The check of that snapshot; only until the decision to restore it is recorded. */
  readonly snapshotCheck: SnapshotCheck | undefined;
  /** How many pods the two StatefulSets have by earlier decisions, whether the ensemble is hibernated or not. */
  readonly currentSizes: SetSizes;
  /** How many they need for every listed member to have a pod. */
  readonly requiredSizes: SetSizes;
  /** No member is meant to run: the StatefulSet of the voters has no replicas, or does not exist yet and will have none. */
  readonly isHibernated: boolean;
  /** The operation in the last recorded status, for which members were stopped or started. Absences that it caused are no fault. */
  readonly operation: ClusterOperation | undefined;
  /** The outdated members keep running for now. */
  readonly pendingUpdate: PendingUpdate | undefined;
}

/** The state in some stages, with the fields that are certain to be set in all of them. */
export type StateIn<S extends Stage> = ClusterState & { readonly stage: S } & Certain<
    S,
    'Forming' | 'Running' | 'Recovering',
    'latch'
  > &
  Certain<S, 'Recovering', 'recovery'> &
  Certain<S, TakeOverStage, 'source'> &
  Certain<S, StartedStage, 'takeOver'>;

type Certain<S, Stages, Field extends keyof ClusterState> = [S] extends [Stages]
  ? { readonly [Key in Field]: NonNullable<ClusterState[Key]> }
  : unknown;

/** Whether the cluster is in one of these stages. */
export function isIn<S extends Stage>(state: ClusterState, stages: readonly S[]): state is StateIn<S> {
  return isOneOf(stages, state.stage);
}

/** The first part of the plan. */
export function deriveState(stored: CoordinationCluster, all: Observed, settings: PlanSettings): ClusterState {
  const resource = withClusterDomain(stored, settings.clusterDomain);
  const stage = stageOf(resource);
  const { observed, foreignObserverSet } = separateForeignSet(resource, all);
  const source = isOneOf(TAKE_OVER_STAGES, stage) ? deriveSource(resource, observed) : undefined;
  const cluster = source === undefined ? resource : withoutTls(resource);
  const record = source && startedTakeOver(cluster);
  const latch = bootstrapLatch(cluster);
  const image = cluster.spec.image ?? settings.defaultImage;
  const administrator = observed.superUser ?? superUser(observed.derivedSecrets.password);
  const recovery = stage === 'Recovering' ? activeRecovery(cluster) : undefined;
  const currentSizes = recovery
    ? { participant: recovery.replicas, observer: recovery.observers }
    : sizesOf(cluster, stage, (record ?? latch ?? cluster.spec).replicas, observed);
  const tlsMode = nextTlsMode(cluster, stage, observed);
  const ensemble: Ensemble = {
    cluster,
    sizes: currentSizes,
    foreignServers: [],
    image,
    tlsMode,
    apachePasswords: nextApachePasswords(cluster, stage, observed),
    hasSeparateSessionSecret: observed.hasSeparateSessionSecret,
    superDigest: superDigest(cluster, administrator),
    hasAssignedIds: observed.hasAssignedIds,
  };
  const candidates = observeMembers(ensemble, stage, observed);
  const takeOver = source && record && sharedEnsemble(cluster, record, source, candidates, observed);
  const members = withRoster(
    cluster,
    stage,
    currentSizes,
    source === undefined
      ? reportedMembers(cluster, latch, candidates, observed)
      : probedMembers(cluster, takeOver, candidates),
    observed.now,
  );
  const { voters, observers } = members.membership;
  const listed = allMemberSlots(cluster).filter(({ serverId }) => [...voters, ...observers].includes(serverId));
  const requiredSizes = takeOver === undefined ? sizesFor(listed) : currentSizes;
  const usesCertificates = needsCertificates(cluster, tlsMode, observed);

  const restore = restoreSource(cluster, observed);
  const isUndecided = stage === 'New' || (stage === 'Forming' && isDecisionVoid(cluster, latch, restore, observed));
  const bootstrapDecision = isUndecided ? decideBootstrap(cluster, observed) : undefined;
  const named = restore !== undefined && 'source' in restore ? restore.source : undefined;
  const isChecked = (isUndecided || stage === 'Running') && named !== undefined;
  // A recorded decision keeps its source even if the CoordinationBackup that the manifest names is deleted or replaced.
  const snapshots = [(isOneOf(FORMED_STAGES, stage) ? recovery : latch)?.restoreFrom, named];
  const basis = { cluster, observed, now: observed.now };
  return {
    ...basis,
    ...members,
    currentSizes,
    requiredSizes,
    stage,
    foreignObserverSet,
    settings,
    ensemble: { ...ensemble, foreignServers: members.foreignServers },
    superUser: administrator,
    needsCertificates: usesCertificates,
    certificates: planCertificates({ ...basis, members: members.members }, usesCertificates),
    toolImage: trustedImage(cluster, settings),
    latch,
    recovery,
    source,
    takeOver,
    violation: clusterViolation(
      cluster,
      snapshots.filter((one) => one !== undefined),
      settings,
    ),
    bootstrapDecision,
    restore,
    snapshotCheck: isChecked ? snapshotCheck(cluster, named, image, observed) : undefined,
    isHibernated: stage === 'Running' && hasHibernated(cluster, observed),
    operation: isOneOf(SERVING_STAGES, stage) ? cluster.status?.operation : undefined,
    pendingUpdate: stage === 'Running' ? pendingUpdate(ensemble, members.members, observed, settings) : undefined,
  };
}

/** The pod of the leader. A foreign one is `server.N`, unless a take-over knows its pod or address. */
export function leaderName({ leader, leaderId, takeOver }: ClusterState): string | undefined {
  return leader?.slot.podName ?? takeOver?.leader?.name ?? (leaderId === undefined ? undefined : `server.${leaderId}`);
}

function separateForeignSet(
  cluster: CoordinationCluster,
  observed: Observed,
): Pick<ClusterState, 'observed' | 'foreignObserverSet'> {
  const { observerSet: set } = observed;
  // The pods of an orphaned set have the labels of this cluster, so it concerns more than the observers.
  if (set === undefined || [isOwnedBy, isOfEarlierCluster, isOrphaned].some((matches) => matches(cluster, set)))
    return { observed, foreignObserverSet: undefined };
  const existing = observed.existing.filter(
    ({ kind, metadata }) => kind !== set.kind || metadata.name !== set.metadata.name,
  );
  return { observed: { ...observed, observerSet: undefined, existing }, foreignObserverSet: set };
}

/** Whether a started bootstrap has no objects, and the manifest now asks for a different one. */
function isDecisionVoid(
  cluster: CoordinationCluster,
  latch: BootstrapLatch | undefined,
  restore: RestoreSourceState | undefined,
  observed: Observed,
): boolean {
  const { statefulSet, pods } = observed;
  if (latch === undefined || statefulSet !== undefined || pods.length > 0) return false;
  return voterClaims(cluster, observed).length === 0 && bootstrapChange(cluster, latch, restore) !== undefined;
}

/** @param replicas How many voters the ensemble begins with. Only a running one is scaled. */
function sizesOf(
  cluster: CoordinationCluster,
  stage: Stage,
  replicas: number,
  { statefulSet, observerSet, pods }: Observed,
): SetSizes {
  if (stage !== 'Running') return { participant: replicas, observer: 0 };
  // A StatefulSet may have been deleted without its pods.
  const live = new Set(pods.flatMap((pod) => (isTerminating(pod) ? [] : pod.metadata.name)));
  const orphans = sizesFor(allMemberSlots(cluster).filter(({ podName }) => live.has(podName)));
  return {
    participant: statefulSet === undefined ? Math.max(replicas, orphans.participant) : activeReplicas(statefulSet),
    observer: observerSet === undefined ? orphans.observer : activeReplicas(observerSet),
  };
}

/** The smallest sizes that include these slots. */
export function sizesFor(slots: readonly MemberSlot[]): SetSizes {
  const sizeFor = (role: MemberRole): number => (slots.findLast((slot) => slot.role === role)?.index ?? -1) + 1;
  return { participant: sizeFor('participant'), observer: sizeFor('observer') };
}

/** Whether the members were stopped for a hibernation, and have not all returned yet. */
export function isHibernating(operation: ClusterOperation | undefined): boolean {
  return operation === 'Hibernate' || operation === 'WakeUp';
}

/**
 * A blocked or paused operator does not hibernate an ensemble, whatever its manifest says. A StatefulSet that another tool has scaled to
 * zero is an outage.
 */
function hasHibernated({ spec, status }: CoordinationCluster, { statefulSet, pods }: Observed): boolean {
  if (statefulSet === undefined) return spec.hibernated && pods.length === 0;
  // A blocked cluster has no operation in its status.
  const wasHibernated = findCondition(status?.conditions, 'Available')?.reason === 'Hibernated';
  const isIntended = spec.hibernated || spec.paused || wasHibernated || isHibernating(status?.operation);
  return isIntended && statefulSet.spec.replicas === 0;
}
