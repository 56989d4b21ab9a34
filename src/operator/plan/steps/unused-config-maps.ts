import { recoveryRecord } from '../../resources/backup/recovery-record.ts';
import { configMap } from '../../resources/config-map.ts';
import type { Ensemble } from '../../resources/ensemble.ts';
import {
  bootstrappedConfigMapName,
  clientServiceName,
  memberSlots,
  recoveredConfigMapName,
} from '../../resources/names.ts';
import type { Step } from '../model/step.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { mounts } from '../state/observed-member.ts';
import { isObservedByKubernetes, observedSets } from '../state/stateful-sets.ts';

/**
 * Deletes the ConfigMaps with former versions of zoo.cfg once every member uses the current one. The ConfigMaps that mark the ensemble as
 * bootstrapped or recovered and the one for clients stay as long as the cluster.
 */
export function deleteUnusedConfigMaps(state: ClusterState, ensemble: Ensemble): readonly Step[] {
  const { cluster, observed, isComplete, members, setAside } = state;
  const { existing, pods } = observed;
  const slots = memberSlots(cluster, ensemble.sizes);
  const hasAllPods = slots.every(({ podName }) => pods.some(({ metadata }) => metadata.name === podName));
  if (!isComplete || !hasAllPods || [...members, ...setAside].some(({ isOutdated }) => isOutdated)) return [];
  const { name: current } = configMap(ensemble).metadata;
  // A pod that dies now is created from the template that Kubernetes has observed.
  const sets = observedSets(observed);
  if (!sets.every((set) => isObservedByKubernetes(set) && mounts(set.spec.template.spec, current))) return [];
  const mounted = pods.flatMap(({ spec }) => spec?.volumes?.map((volume) => volume.configMap?.name) ?? []);
  const used = new Set([current, bootstrappedConfigMapName(cluster), clientServiceName(cluster), ...mounted]);
  if (recoveryRecord(cluster) !== undefined) used.add(recoveredConfigMapName(cluster));
  return existing.flatMap(({ kind, metadata: { name, uid } }): readonly Step[] =>
    kind !== 'ConfigMap' || used.has(name) || uid === undefined ? [] : [{ do: 'delete', kind, name, uid }],
  );
}
