import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { TakeOverStatus } from '../../../api/take-over.ts';
import { activeRecovery } from '../../resources/backup/recovery-record.ts';
import { takeOverRecord } from '../../resources/take-over/member-config.ts';
import { bootstrapLatch } from '../shared/bootstrap-latch.ts';
import { isTerminating } from '../shared/objects.ts';

/** Where a cluster is in its life cycle. It decides which duties run. */
export type Stage = ReturnType<typeof stageOf>;

/** The stage follows from the resource alone, so it is known before anything else is observed. */
export function stageOf(cluster: CoordinationCluster) {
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

/** What holds in a stage. Each field defines one of the lists below, by which the plan chooses duties, objects and conditions. */
interface Traits {
  /**
   * - own: the cluster has, or forms, an ensemble of its own.
   * - shared: in a take-over, members of the cluster may run beside the servers of the source.
   * - source: in a take-over, the members have not joined yet, or leave.
   */
  readonly ensemble: 'own' | 'shared' | 'source';
  /** The bootstrap is completed. */
  readonly isFormed: boolean;
  /** The members have a client Service, and are expected to serve. */
  readonly isServing: boolean;
  /** The archiver of `spec.archive` is kept up to date. */
  readonly isArchived: boolean;
}

/** The stages of a take-over have the names of `status.takeOver.stage`, which also shows the progress within one. */
const STAGES = {
  // The bootstrap is not decided, and no object exists.
  New: { ensemble: 'own', isFormed: false, isServing: false, isArchived: false },
  // Members may begin with an empty disk, and no client is admitted.
  Forming: { ensemble: 'own', isFormed: false, isServing: false, isArchived: false },
  // A member with an empty disk gets its data from the others. A cluster never returns to an earlier stage.
  Running: { ensemble: 'own', isFormed: true, isServing: true, isArchived: true },
  // All members stop and start again for `spec.restore` or `spec.recover`, and no client is admitted. The next stage is Running.
  Recovering: { ensemble: 'own', isFormed: true, isServing: false, isArchived: true },
  // The source is examined, and nothing of it has changed. There is no `status.takeOver` yet.
  Assessing: { ensemble: 'source', isFormed: false, isServing: false, isArchived: false },
  // The pods of a StatefulSet change to zabkeeper. Members join afterwards, if the goal is Complete.
  Replacing: { ensemble: 'shared', isFormed: false, isServing: true, isArchived: false },
  // Members join an ensemble elsewhere.
  Joining: { ensemble: 'shared', isFormed: false, isServing: true, isArchived: false },
  // Members follow an ensemble that does not list them, for as long as the goal is Attach.
  Attached: { ensemble: 'shared', isFormed: false, isServing: true, isArchived: true },
  // The way back is closed: the members get the votes, and the old servers leave the configuration.
  Moving: { ensemble: 'shared', isFormed: false, isServing: true, isArchived: false },
  // The old servers stop. The next stage is Running.
  Retiring: { ensemble: 'shared', isFormed: false, isServing: true, isArchived: false },
  // The members leave, and the source gets its servers back.
  Reverting: { ensemble: 'source', isFormed: false, isServing: false, isArchived: false },
  // The goal is Revert, and nothing is left to revert.
  Reverted: { ensemble: 'source', isFormed: false, isServing: false, isArchived: false },
} as const satisfies Record<Stage, Traits>;

export const ALL_STAGES = Object.keys(STAGES) as readonly Stage[];
export const OWN_STAGES = stagesWhere('ensemble', 'own');
export const SHARED_STAGES = stagesWhere('ensemble', 'shared');
export const TAKE_OVER_STAGES = stagesWhere('ensemble', 'shared', 'source');
export const FORMED_STAGES = stagesWhere('isFormed', true);
export const SERVING_STAGES = stagesWhere('isServing', true);
export const ARCHIVED_STAGES = stagesWhere('isArchived', true);

/** The stages in which a trait has this value. */
export type StageWhere<Trait extends keyof Traits, Value> = {
  [S in Stage]: (typeof STAGES)[S][Trait] extends Value ? S : never;
}[Stage];

/** One of {@link TAKE_OVER_STAGES}. */
export type TakeOverStage = (typeof TAKE_OVER_STAGES)[number];

/** The stages in which `status.takeOver` has the servers of the source. */
export type StartedStage = Exclude<TakeOverStage, 'Assessing' | 'Reverted'>;

/** Whether the stage is one of these. */
export function isOneOf<S extends Stage>(stages: readonly S[], stage: Stage): stage is S {
  return stages.some((one) => one === stage);
}

function stagesWhere<Trait extends keyof Traits, const Value extends Traits[Trait]>(
  trait: Trait,
  ...values: readonly Value[]
): readonly StageWhere<Trait, Value>[] {
  const wanted: readonly unknown[] = values;
  return ALL_STAGES.filter((stage): stage is StageWhere<Trait, Value> => wanted.includes(STAGES[stage][trait]));
}
