import { configMap } from '../../resources/config-map.ts';
import type { Pod } from '../../resources/kubernetes.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { mounts } from '../state/observed-member.ts';
import { observedSets } from '../state/stateful-sets.ts';

/** Of the pods that may lack a new login or TLS: they run with earlier settings, or a StatefulSet would still create them so. */
export function outdatedSpecs({ members, setAside, observed, ensemble }: ClusterState): Pod['spec'][] {
  // A pod that is set aside may terminate for ever.
  const outdated = [...members, ...setAside.filter(({ hasLivePod }) => hasLivePod)].filter(
    ({ isOutdated }) => isOutdated,
  );
  const templates = observedSets(observed).map(({ spec }) => spec.template.spec);
  const { name } = configMap(ensemble).metadata;
  return [...outdated.map(({ pod }) => pod?.spec), ...templates.filter((spec) => !mounts(spec, name))];
}
