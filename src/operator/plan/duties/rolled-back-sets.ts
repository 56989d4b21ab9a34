import { hasForeignRestore } from '../../resources/backup/restore.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { observedSets } from '../state/stateful-sets.ts';
import { NOTHING_TO_DO, type DutyResult } from './duty.ts';

/**
 * After a restore, `kubectl rollout undo` brings back the init container that restores. That container then belongs to kubectl, so no apply
 * removes it, and it would prevent every update and rebuild. A new StatefulSet adopts the running pods.
 */
export function replaceRolledBackSets({ observed }: ClusterState): DutyResult {
  const set = observedSets(observed).find(hasForeignRestore);
  if (set === undefined) return NOTHING_TO_DO;
  const message = `Replacing StatefulSet ${set.metadata.name}, because something has rolled its template back to that of a restore. The pods keep running, and their data stays`;
  return { report: { reason: 'Updating', message }, replacesSet: set };
}
