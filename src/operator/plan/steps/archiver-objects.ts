import { archiver } from '../../resources/backup/archiver.ts';
import { hasDestination } from '../../resources/backup/snapshot-access.ts';
import type { Ensemble } from '../../resources/ensemble.ts';
import type { Kind } from '../../resources/kubernetes.ts';
import { archiverName } from '../../resources/names.ts';
import { archiverNetworkPolicy } from '../../resources/network-policy.ts';
import type { Step } from '../model/result.ts';
import { apply, deleteByUid, findObject } from '../shared/objects.ts';
import type { ClusterState } from '../state/cluster-state.ts';

/** Applies the archiver and its NetworkPolicy, or deletes them. What is stored stays. */
export function archiverSteps(state: ClusterState, ensemble: Ensemble): readonly Step[] {
  const { cluster, observed, recovery, toolImage, settings } = state;
  const { archive, networkPolicy, hibernated } = cluster.spec;
  const remove = (kind: Kind): readonly Step[] =>
    deleteByUid(kind, findObject(observed.existing, kind, archiverName(cluster)));
  if (archive === undefined) return [...remove('NetworkPolicy'), ...remove('Deployment')];
  if (!hasDestination(archive.destination)) return [];
  // It stores the last transactions of members that are stopping, but no timeline that may still be cancelled.
  const isIdle = recovery === undefined ? hibernated && observed.pods.length === 0 : recovery.stoppedAt !== undefined;
  const policy = archiverNetworkPolicy(cluster, settings.operatorNamespace, observed.archiver?.pods ?? []);
  return [
    ...(networkPolicy.enabled ? [apply(policy)] : remove('NetworkPolicy')),
    apply(archiver(ensemble, archive, toolImage, isIdle ? 0 : 1)),
  ];
}
