import type { DutyCondition } from '../../../api/conditions.ts';
import type { CoordinationClusterStatus } from '../../../api/cluster-status.ts';
import type { StatefulSet } from '../../resources/kubernetes.ts';
import type { SetSizes } from '../../resources/names.ts';
import type { Report, Step } from '../model/result.ts';
import type { ClusterState, StateIn } from '../state/cluster-state.ts';
import type { Stage } from '../state/stage.ts';

/** Some fields of the status. */
export type StatusFields = {
  readonly [Key in keyof CoordinationClusterStatus]?: CoordinationClusterStatus[Key] | undefined;
};

/** What a duty decides. An empty result: its goal is reached, or it does not concern this cluster. */
export interface DutyResult {
  /** Why its goal is not reached yet; phase, conditions and Events are derived from it. */
  readonly report?: Report | undefined;
  /** The next safe steps towards it. */
  readonly steps?: readonly Step[];
  /** It restarts, rebuilds or stops members now: other duties that take a member out of service must wait. */
  readonly occupiesMembers?: boolean;
  /** For a duty that runs alone: this StatefulSet is deleted without its pods, and a later reconcile creates it again. */
  readonly replacesSet?: StatefulSet;
  /** How many pods the StatefulSets are to have; only scaling decides that. */
  readonly sizes?: SetSizes;
  /**
   * Decisions that later reconciles need, such as the latch. They are written to the status only after the steps, and not if a step
   * stopped the plan. Of two duties that record the same field, the higher one wins.
   */
  readonly records?: StatusFields;
  /** The steps release the resource: it is gone after them and has no status any more. */
  readonly releasesResource?: boolean;
}

/** The result of a duty whose goal is reached. */
export const NOTHING_TO_DO: DutyResult = {};

/** No step, and why. */
export function hold(reason: Report['reason'], message: string): { readonly report: Report } {
  return { report: { reason, message } };
}

/** One responsibility of the operator for a cluster: a row of the duty table. */
export interface Duty {
  /** Pure: it decides on the state alone and remembers nothing. */
  readonly run: (state: ClusterState) => DutyResult;
  /** In other stages it does not run, and contributes nothing to the status. */
  readonly stages: readonly Stage[];
  /**
   * Which other duties may act at the same time.
   * - alone: none below, as long as this one reports something. The objects of the cluster are not applied either.
   *   With `replacesSet`, the objects before that StatefulSet are applied, and the rows with `actsFirst` act.
   * - members: all, but this one waits while one above occupies the members. Only one server may be down at a time.
   * - inTurn: all below, but this one runs only once no duty above reports anything. Such rows form a sequence.
   * - together: all.
   */
  readonly runs: 'alone' | 'members' | 'inTurn' | 'together';
  /** The condition that is False while the duty reports something; see `status/conditions.ts`. */
  readonly condition?: DutyCondition;
  /** The fields of the status that describe its subject. They are written even while the duty has to wait. */
  readonly status?: (state: ClusterState) => StatusFields;
  /** Its steps come before the cluster's objects are applied. */
  readonly actsFirst?: true;
}

/** Makes a row. The compiler checks that each of the stages has the fields of the state that `run` requires. */
export function duty<const S extends Stage>(
  run: (state: StateIn<NoInfer<S>>) => DutyResult,
  stages: readonly S[],
  runs: Duty['runs'],
  options: Pick<Duty, 'condition' | 'status' | 'actsFirst'> = {},
): Duty {
  // `runDuties` calls it only in these stages.
  return { run: run as Duty['run'], stages, runs, ...options };
}
