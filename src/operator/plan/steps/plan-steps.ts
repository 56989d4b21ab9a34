import type { Ensemble } from '../../resources/ensemble.ts';
import { isSameJson } from '../../resources/fingerprint.ts';
import { archiverName, CLUSTER_FINALIZER } from '../../resources/names.ts';
import type { StatusFields } from '../duties/duty.ts';
import { recordedFields, type Outcome } from '../duties/run-duties.ts';
import type { Step } from '../model/result.ts';
import { addFinalizer, findObject, inBranch } from '../shared/objects.ts';
import { createSecret } from '../shared/prerequisites.ts';
import { isIn, type ClusterState } from '../state/cluster-state.ts';
import { ARCHIVED_STAGES, SERVING_STAGES } from '../state/stage.ts';
import { archiverSteps } from './archiver-objects.ts';
import { clusterObjects, deleteUnusedConfigMaps, replaceSet } from './cluster-objects.ts';
import { listenerSteps, trustSteps } from './network-objects.ts';
import { isRepeatedApply } from './repeated-applies.ts';

/**
 * The last part of the plan: all steps in the order in which they are safe. Each may be the last one before a crash.
 *
 * Volumes are expanded first, since a full disk may be what makes later steps fail. Then come the cluster's objects, and then what the
 * duties do to members. What the members do not need, or already have, comes last. While a duty runs alone, only its steps remain,
 * except for those that precede the replacement of a StatefulSet.
 */
export function planSteps(state: ClusterState, outcomes: readonly Outcome[]): readonly Step[] {
  const alone = outcomes.find(({ duty, result }) => duty.runs === 'alone' && result.report !== undefined);
  const only = outcomes.find(({ result }) => result.releasesResource === true) ?? alone;
  const replaced = only?.result.replacesSet;
  if (only !== undefined && replaced === undefined) return only.result.steps ?? [];
  const stepsOf = ({ result }: Outcome): readonly Step[] => result.steps ?? [];
  const { first = [], others = [] } = Object.groupBy(outcomes, ({ duty }) =>
    duty.actsFirst === true ? 'first' : 'others',
  );
  const sizes = outcomes.findLast(({ result }) => result.sizes !== undefined)?.result.sizes ?? state.currentSizes;
  const ensemble = { ...state.ensemble, sizes };
  const { cluster, observed } = state;
  // The webhook of cert-manager can hang, and the members must not be judged by an observation from before that.
  const { firstSteps = [], certificateRequests = [] } = Object.groupBy(first.flatMap(stepsOf), ({ branch }) =>
    branch === 'certManager' ? 'certificateRequests' : 'firstSteps',
  );
  const { changes = [], repeated = [] } = Object.groupBy(clusterObjects(state, ensemble), (step) =>
    isRepeatedApply(step, observed.existing) ? 'repeated' : 'changes',
  );
  const objects = [
    ...addFinalizer(cluster, CLUSTER_FINALIZER),
    ...firstSteps,
    ...createSecret(cluster, observed),
    ...(state.stage === 'Running' ? inBranch('listeners', trustSteps(state, ensemble)) : []),
    ...changes,
  ];
  if (replaced !== undefined) return replaceSet(state, ensemble, replaced, objects);
  // A duty creates the pods and claims of the StatefulSet that it has observed, which may be about to shrink.
  const isCurrent = (step: Step): boolean =>
    step.do !== 'create' ||
    !['Pod', 'PersistentVolumeClaim'].includes(step.kind) ||
    isSameJson(sizes, state.currentSizes);
  return [
    ...objects,
    ...untilStaleDeletion(others.flatMap(stepsOf).filter(isCurrent), firstSteps),
    ...certificateRequests,
    ...sideSteps(state, ensemble, recordedFields(outcomes)),
    ...inBranch('repeatedApplies', repeated),
  ];
}

/** What the members do not need. Its rejection holds up only a decision that relies on it. */
function sideSteps(state: ClusterState, ensemble: Ensemble, { takeOver, recovery }: StatusFields): readonly Step[] {
  const listeners = isIn(state, SERVING_STAGES) ? listenerSteps(state, ensemble) : [];
  const archiver = isIn(state, ARCHIVED_STAGES) ? archiverSteps(state, ensemble) : [];
  const hasArchiver = findObject(state.observed.existing, 'Deployment', archiverName(state.cluster)) !== undefined;
  return [
    // The old servers must stay until all clients can reach the members.
    ...(takeOver === undefined ? inBranch('listeners', listeners) : listeners),
    // A recovery must stop the archiver, which would store a timeline that can still be cancelled.
    ...(recovery !== undefined && hasArchiver ? archiver : inBranch('archiver', archiver)),
    ...inBranch('unusedConfigMaps', deleteUnusedConfigMaps(state, ensemble)),
  ];
}

/** A patch changes the version that the deletion of the same object requires. The next reconcile plans that and all after it again. */
function untilStaleDeletion(steps: readonly Step[], earlier: readonly Step[]): readonly Step[] {
  const patched = new Set(earlier.flatMap((step) => (step.do === 'patchMetadata' ? [step.uid] : [])));
  const stale = steps.findIndex(
    (step) => step.do === 'delete' && step.resourceVersion !== undefined && patched.has(step.uid),
  );
  return stale === -1 ? steps : steps.slice(0, stale);
}
