import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { TakeOverStatus } from '../../../api/take-over.ts';
import { activeRecovery } from '../../resources/backup/recovery-record.ts';
import { takeOverRecord } from '../../resources/take-over/member-config.ts';
import { bootstrapLatch } from '../shared/bootstrap-latch.ts';
import { isTerminating } from '../shared/objects.ts';

/** The cluster has, or forms, an ensemble of its own. */
export const OWN_STAGES = ['New', 'Forming', 'Running', 'Recovering'] as const;
/** In a take-over, members of the cluster may run beside the servers of the source. */
export const SHARED_STAGES = ['Replacing', 'Joining', 'Attached', 'Moving', 'Retiring'] as const;
export const TAKE_OVER_STAGES = ['Assessing', ...SHARED_STAGES, 'Reverting', 'Reverted'] as const;
export const ALL_STAGES = [...OWN_STAGES, ...TAKE_OVER_STAGES] as const;
/** The bootstrap is completed. */
export const FORMED_STAGES = ['Running', 'Recovering'] as const;
/** The members have a client Service, and are expected to serve. */
export const SERVING_STAGES = ['Running', ...SHARED_STAGES] as const;
/** The archiver of `spec.archive` is kept up to date. */
export const ARCHIVED_STAGES = [...FORMED_STAGES, 'Attached'] as const;

/** Where a cluster is in its life cycle, see `operator/lifecycle.md`. It decides which duties run. */
export type Stage = (typeof ALL_STAGES)[number];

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

/** One of {@link TAKE_OVER_STAGES}. */
export type TakeOverStage = (typeof TAKE_OVER_STAGES)[number];

/** The stages in which `status.takeOver` has the servers of the source. */
export type StartedStage = Exclude<TakeOverStage, 'Assessing' | 'Reverted'>;

/** Whether the stage is one of these. */
export function isOneOf<S extends Stage>(stages: readonly S[], stage: Stage): stage is S {
  return stages.some((one) => one === stage);
}
