import { COORDINATION_CLUSTER } from '../../../api/coordination-cluster.ts';
import type { KubeObject } from '../../../api/objects.ts';
import { mayBootstrap } from '../../resources/backup/restore.ts';
import { recoveredConfigMapName } from '../../resources/names.ts';
import { ownerReference } from '../../resources/owner-reference.ts';
import { listNames } from '../shared/objects.ts';
import { isLeftBehind, setOwners } from '../shared/ownership.ts';
import { isIn, type ClusterState } from '../state/cluster-state.ts';
import { FORMED_STAGES } from '../state/stage.ts';
import { hold, NOTHING_TO_DO, type DutyResult } from './duty.ts';

/**
 * The objects that an earlier cluster of this name has left behind, and that this one can continue with. Secrets and the used epochs
 * always qualify. The other objects qualify only for an ensemble that has its data already: their pods could not take part in another
 * bootstrap.
 */
export function adoptable(state: ClusterState, objects: readonly KubeObject[]): readonly KubeObject[] {
  const { cluster, bootstrapDecision: decision, observed } = state;
  const isLatched = isIn(state, FORMED_STAGES);
  const hasData = isLatched || (decision !== undefined && 'latch' in decision && decision.latch.phase === 'Completed');
  const isFormed =
    hasData && (isLatched || !(observed.statefulSet && mayBootstrap(observed.statefulSet.spec.template)));
  const isLasting = ({ kind, metadata }: KubeObject): boolean =>
    kind === 'Secret' || (kind === 'ConfigMap' && metadata.name === recoveredConfigMapName(cluster));
  return objects.filter((object) => isLeftBehind(cluster, object) && (isFormed || isLasting(object)));
}

/** Makes the cluster their owner, but only after the latch: a cluster that is blocked and deleted again must not take them with it. */
export function adopt({ cluster, stage, operation }: ClusterState, objects: readonly KubeObject[]): DutyResult {
  if (objects.length === 0 || stage === 'New') return NOTHING_TO_DO;
  const owner = ownerReference(COORDINATION_CLUSTER, cluster);
  const { report } = hold(
    'AdoptingObjects',
    `Adopting the objects of an earlier cluster of this name: ${listNames(objects)}`,
  );
  // The members that start afterwards are still expected to be absent.
  return {
    report,
    steps: objects.flatMap((object) => setOwners(object, [owner, ...(object.metadata.ownerReferences ?? [])])),
    records: { operation },
  };
}
