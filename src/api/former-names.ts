import type { Condition } from './common-schemas.ts';
import type { ClusterConditionType, ConditionValue } from './conditions.ts';
import type { CoordinationBackupScheduleStatus } from './coordination-backup-schedule.ts';
import type { CoordinationClusterSpec } from './coordination-cluster.ts';

// What the operator of version 0.1 offered under other names. Scripts and alerts may rely on it. The operator decides nothing by these
// conditions, and records no Events about them.

/** The former conditions of a CoordinationCluster with what they mean. For each of them False is the normal state. */
export const FORMER_CONDITIONS = {
  Scaling: 'Members are joining or leaving.',
  Degraded: 'A member that should serve does not.',
  DiskSpaceLow: 'The volume of a member is nearly full.',
  Hibernated: 'spec.hibernated is true, and no member runs any more.',
  Paused: 'spec.paused is true.',
} as const;

/** A key of {@link FORMER_CONDITIONS}. */
export type FormerConditionType = keyof typeof FORMER_CONDITIONS;

/** The former name of each alert that was renamed. */
export const FORMER_ALERTS: Readonly<Record<string, string>> = {
  ZabkeeperFrequentElections: 'ZabkeeperElectionsTooOften',
  ZabkeeperMemberCrashLooping: 'ZabkeeperMemberRestartsInALoop',
  ZabkeeperMembersNotReady: 'ZabkeeperMembersMissing',
  ZabkeeperOperatorApiErrors: 'ZabkeeperApiRequestsFail',
  ZabkeeperOperatorCrashLooping: 'ZabkeeperOperatorRestartsInALoop',
  ZabkeeperOperatorReconcileErrors: 'ZabkeeperReconciliationsFail',
  ZabkeeperOperatorReconcileSlow: 'ZabkeeperReconciliationsSlow',
  ZabkeeperScheduleInvalid: 'ZabkeeperScheduleNotUnderstood',
  ZabkeeperSnapshotsFailing: 'ZabkeeperSnapshotsFail',
  ZabkeeperSpecRejected: 'ZabkeeperManifestRefused',
};

/** The reasons in former conditions, by those of today. No later release had these conditions, so they keep their reasons too. */
const FORMER_REASONS: Readonly<Record<string, string>> = {
  AtDesiredScale: 'AsDeclared',
  ChangingMembership: 'MembersChange',
  Hibernating: 'MembersEnding',
  JoinBlocked: 'JoinStalled',
  NameConflict: 'NameTaken',
  NoUnexpectedAbsence: 'AllMembersServe',
  RebuildBlocked: 'RebuildingMember',
  ReconfigRejected: 'ReconfigurationRefused',
  ReconfigTimedOut: 'ReconfigurationInVain',
  StepRejected: 'StepRefused',
  UpdateBlocked: 'UpdateStopped',
  WaitingForBootstrap: 'FormingEnsemble',
  WaitingToRebuild: 'RebuildingMember',
};

type Explanation = Pick<Condition, 'reason' | 'message'>;

/** What the former conditions are derived from. */
export interface CurrentStatus {
  readonly spec: Pick<CoordinationClusterSpec, 'hibernated' | 'paused'>;
  readonly conditions: Readonly<Record<ClusterConditionType, ConditionValue>>;
  /** All findings: a condition shows only its first one. */
  readonly findings: readonly Explanation[];
  readonly hasPods: boolean;
}

/** Whether a condition is one of {@link FORMER_CONDITIONS}. */
export function isFormerCondition({ type }: Pick<Condition, 'type'>): boolean {
  return Object.hasOwn(FORMER_CONDITIONS, type);
}

/** The values of {@link FORMER_CONDITIONS}. As in version 0.1, none is ever Unknown. */
export function formerConditions(current: CurrentStatus): Record<FormerConditionType, ConditionValue> {
  const { AtDesiredScale: scale } = current.conditions;
  const nearlyFull = current.findings.find(({ reason }) => reason === 'VolumesNearlyFull');
  return {
    Scaling: former(scale.reason === 'ChangingMembership', scale),
    Degraded: degraded(current),
    DiskSpaceLow: nearlyFull
      ? former(true, nearlyFull)
      : former(false, { reason: 'EnoughSpace', message: 'No volume is known to be nearly full' }),
    Hibernated: hibernated(current),
    Paused: current.spec.paused
      ? former(true, { reason: 'SetInManifest', message: 'spec.paused is true' })
      : notSet('paused'),
  };
}

function degraded({ conditions: { MembersHealthy: members, Updated: updated } }: CurrentStatus): ConditionValue {
  if (members.status !== 'False') return former(false, members);
  if ((FORMER_REASONS[members.reason] ?? members.reason) === 'RebuildingMember') return former(true, members);
  return former(true, updated.reason === 'UpdateBlocked' ? updated : { ...members, reason: 'MembersNotReady' });
}

function hibernated({ spec, conditions, hasPods }: CurrentStatus): ConditionValue {
  if (!spec.hibernated) return notSet('hibernated');
  if (hasPods) return former(false, conditions.Ready);
  return former(true, { reason: 'AllMembersEnded', message: 'No member runs, and all volumes are kept' });
}

function notSet(field: keyof CurrentStatus['spec']): ConditionValue {
  return former(false, { reason: 'NotSet', message: `spec.${field} is false` });
}

function former(isTrue: boolean, { reason, message }: Explanation): ConditionValue {
  return { status: isTrue ? 'True' : 'False', reason: FORMER_REASONS[reason] ?? reason, message };
}

/** The status of a schedule with `inForce`, the former name of `effectiveSchedule`. */
export function withFormerScheduleFields(status: CoordinationBackupScheduleStatus): CoordinationBackupScheduleStatus {
  return status.effectiveSchedule === undefined ? status : { ...status, inForce: status.effectiveSchedule };
}
