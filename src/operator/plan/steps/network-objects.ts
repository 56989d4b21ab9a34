import type { KubeObject } from '../../../api/objects.ts';
import type { Ensemble } from '../../resources/ensemble.ts';
import type { Service } from '../../resources/kubernetes.ts';
import { connectionDetails } from '../../resources/listeners/connection-details.ts';
import { externalServices } from '../../resources/listeners/external-services.ts';
import { clientServiceName, memberSlots, peerServiceName } from '../../resources/names.ts';
import { networkPolicy } from '../../resources/network-policy.ts';
import { multiClusterServices } from '../../resources/services.ts';
import { caBundle } from '../../resources/tls/secrets.ts';
import type { Step } from '../model.ts';
import { deleteIfUnchanged } from '../shared/deletions.ts';
import type { ClusterState } from '../state/cluster-state.ts';

/** Applies the NetworkPolicy, or deletes it if the manifest has turned it off. */
export function networkPolicySteps({ cluster, observed, operatorNamespace }: ClusterState): readonly Step[] {
  if (cluster.spec.networkPolicy.enabled) {
    return [{ do: 'apply', kind: 'NetworkPolicy', object: networkPolicy(cluster, operatorNamespace) }];
  }
  return deleteIfUnchanged(
    'NetworkPolicy',
    observed.existing.find(({ kind }) => kind === 'NetworkPolicy'),
  );
}

/**
 * The connection details, and the Services for clients outside. Services that are no longer needed are deleted first, which frees their
 * node ports.
 */
export function listenerSteps(state: ClusterState, ensemble: Ensemble): readonly Step[] {
  const {
    cluster,
    observed: { existing, tls },
  } = state;
  const slots = memberSlots(cluster, ensemble.sizes);
  const services = externalServices(cluster, slots);
  const needed = new Set([
    peerServiceName(cluster),
    clientServiceName(cluster),
    ...[...services, ...multiClusterServices(cluster, slots)].map(({ metadata }) => metadata.name),
  ]);
  const unused = existing.filter(({ kind, metadata }) => kind === 'Service' && !needed.has(metadata.name));
  // A port that gets TLS or authentication together with its Service is still open on the members that have not restarted.
  const isUpdating = state.members.some(({ isOutdated }) => isOutdated);
  const published = services.filter((service) => !isUpdating || !widensAccess(service, existing));
  return [
    {
      do: 'apply',
      kind: 'ConfigMap',
      object: connectionDetails(ensemble, existing, tls.members && caBundle(tls.members.trusted)),
    },
    ...unused.flatMap((service) => deleteIfUnchanged('Service', service)),
    ...published.map((object) => ({ do: 'apply', kind: 'Service', object }) as const),
  ];
}

/** Whether the Service is new, or becomes reachable from outside the Kubernetes cluster. */
function widensAccess(service: Service, existing: readonly KubeObject[]): boolean {
  const before = existing.find(
    ({ kind, metadata }) => kind === 'Service' && metadata.name === service.metadata.name,
  ) as Service | undefined;
  return before === undefined || (before.spec.type === 'ClusterIP' && service.spec.type !== 'ClusterIP');
}
