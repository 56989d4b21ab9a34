import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { TakeOverStatus } from '../../../api/take-over.ts';
import { activeRecovery } from '../../resources/backup/recovery-record.ts';
import { takeOverRecord } from '../../resources/take-over/member-config.ts';
import { bootstrapLatch } from '../shared/bootstrap-latch.ts';
import { isTerminating } from '../shared/objects.ts';

/** The stages in which the cluster has, or forms, an ensemble of its own. */
export const OWN_STAGES = [
  // The bootstrap is not decided, and no object exists.
  'New',
  // Members may begin with an empty disk, and no client is admitted.
  'Forming',
  // A member with an empty disk gets its data from the others. A cluster never returns to an earlier stage.
  'Running',
  // All members stop and start again for `spec.restore` or `spec.recover`, and no client is admitted. The next stage is Running.
  'Recovering',
] as const;

/** The stages after the bootstrap. */
export const FORMED_STAGES = ['Running', 'Recovering'] as const;

/** The stages of a take-over in which members of the cluster may run beside the servers of the source. */
export const SHARED_STAGES = [
  // The pods of a StatefulSet change to zabkeeper. Members join afterwards, if the goal is Complete.
  'Replacing',
  // Members join an ensemble elsewhere.
  'Joining',
  // Members follow an ensemble that does not list them, for as long as the goal is Attach.
  'Attached',
  // The way back is closed: the members get the votes, and the old servers leave the configuration.
  'Moving',
  // The old servers stop. The next stage is Running.
  'Retiring',
] as const;

/** All stages of a take-over. */
export const TAKE_OVER_STAGES = [
  // The source is examined, and nothing of it has changed.
  'Assessing',
  ...SHARED_STAGES,
  // The members leave, and the source gets its servers back.
  'Reverting',
  // The goal is Revert, and nothing is left to revert.
  'Reverted',
] as const;

/** The stages in which members have a client Service, and are expected to serve. */
export const SERVING_STAGES = ['Running', ...SHARED_STAGES] as const;

/** Every stage. */
export const ALL_STAGES = [...OWN_STAGES, ...TAKE_OVER_STAGES] as const;

/** Where a cluster is in its life cycle. It decides which duties run. */
export type Stage = (typeof ALL_STAGES)[number];

/** One of {@link TAKE_OVER_STAGES}. */
export type TakeOverStage = (typeof TAKE_OVER_STAGES)[number];

/** The stages in which `status.takeOver` has the servers of the source. */
export type StartedStage = Exclude<TakeOverStage, 'Assessing' | 'Reverted'>;

/** Whether the stage is one of these. */
export function isOneOf(stages: readonly Stage[], stage: Stage): boolean {
  return stages.includes(stage);
}

/** The stage follows from the resource alone, so it is known before anything else is observed. */
export function stageOf(cluster: CoordinationCluster): Stage {
  const phase = bootstrapLatch(cluster)?.phase;
  if (phase === 'Completed') return activeRecovery(cluster) === undefined ? 'Running' : 'Recovering';
  const request = cluster.spec.bootstrap?.takeOver;
  if (request === undefined) return phase === 'Started' ? 'Forming' : 'New';
  // Deleting the manifest must not delete members that the quorum of the source depends on.
  const isReverting = request.goal === 'Revert' || isTerminating(cluster);
  const record = startedTakeOver(cluster);
  if (record === undefined) return isReverting ? 'Reverted' : 'Assessing';
  if (record.stage === 'Moving' || record.stage === 'Retiring') return record.stage;
  if (isReverting) return 'Reverting';
  if (record.attachOnly) return 'Attached';
  return record.statefulSet === undefined ? 'Joining' : 'Replacing';
}

/** The record of a take-over that has started and was not reverted. */
export function startedTakeOver(cluster: CoordinationCluster): TakeOverStatus | undefined {
  const record = takeOverRecord(cluster);
  return record?.stage === 'Reverted' ? undefined : record;
}
