import type { ClusterState } from '../state/cluster-state.ts';
import { NOTHING_TO_DO, type DutyResult } from './duty.ts';

/** Keeps the operator from changing anything while `spec.paused` is set. */
export function planPause({ cluster, isComplete, operation, source, takeOver }: ClusterState): DutyResult {
  if (!cluster.spec.paused) return NOTHING_TO_DO;
  const isSourceOrphaned = takeOver?.record.statefulSet !== undefined && source?.set === undefined;
  const danger =
    '. Continue soon: the pods of the source have no StatefulSet at the moment, so Kubernetes does not replace a lost pod';
  const message = `spec.paused is true: the operator observes this cluster and changes nothing. Set spec.paused to false to continue${isSourceOrphaned ? danger : ''}`;
  // Members that it was restarting return by themselves.
  return { report: { reason: 'Paused', message }, records: { operation: isComplete ? undefined : operation } };
}
