import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { Ensemble } from '../../resources/ensemble.ts';
import { PORTS, TEMPLATE_HASH_ANNOTATION } from '../../resources/names.ts';
import { templateFingerprint } from '../../resources/pod-template.ts';
import { clientService } from '../../resources/services.ts';
import type { Step } from '../model.ts';
import { deleteByUid } from '../shared/deletions.ts';
import { isTerminating } from '../shared/objects.ts';
import { isVolumeOf } from '../shared/ownership.ts';
import { ensembleOf } from '../state/cluster-state.ts';
import { isObservedByKubernetes } from '../state/stateful-sets.ts';
import { clusterObjects } from '../steps/cluster-objects.ts';
import { listenerSteps } from '../steps/network-objects.ts';
import { hold, proceed, type Action } from './model.ts';
import { restartNext } from './restarts.ts';
import { awaitServing, hasOriginalData, type TakeOverState } from './state.ts';

/** The cluster as it runs beside the source, which has none of its certificates. Listeners that depend on TLS open afterwards. */
export function withoutTls(cluster: CoordinationCluster): CoordinationCluster {
  const { spec } = cluster;
  const listeners = spec.listeners
    .filter(({ tls, authentication }) => tls !== 'Required' && !authentication.includes('x509'))
    .map((listener) => Object.assign({}, listener, { tls: 'Disabled' } as const));
  return { ...cluster, spec: { ...spec, tls: { ...spec.tls, enabled: false }, listeners } };
}

/** What the objects of the joining members are built from. */
export function joiningEnsemble({ own, record }: TakeOverState): Ensemble {
  return ensembleOf(own, { participant: record.replicas, observer: 0 });
}

/**
 * Adds the objects of the cluster's own members to some steps. Without a latch, the members get no permission to begin with an empty tree.
 * Services for clients outside come last, so that a node port that is taken blocks nothing else.
 */
export function withMemberObjects(state: TakeOverState, steps: readonly Step[] = []): readonly Step[] {
  const { own } = state;
  const ensemble = joiningEnsemble(state);
  return [
    ...clusterObjects(own, ensemble),
    { do: 'apply', kind: 'Service', object: clientService(own.cluster, true) },
    ...steps,
    ...listenerSteps(own, ensemble),
  ];
}

/** Waits until the own members have synchronized, and restarts those that differ from the manifest. */
export function synchronizeMembers(state: TakeOverState): Action | undefined {
  const { own, newServers } = state;
  const { statefulSet: set } = own.observed;
  const wanted = templateFingerprint(joiningEnsemble(state), 'participant');
  if (set?.spec.template.metadata.annotations?.[TEMPLATE_HASH_ANNOTATION] !== wanted || !isObservedByKubernetes(set)) {
    return proceed('Applying the StatefulSet of the new members');
  }
  const outdated = newServers.filter(
    ({ pod }) => pod !== undefined && pod.metadata.annotations?.[TEMPLATE_HASH_ANNOTATION] !== wanted,
  );
  return (
    restartNext(state, outdated, 'with the current manifest', () => true) ??
    awaitServing(state, newServers) ??
    awaitAddresses(state)
  );
}

/** A learner only connects to the leader. So a wrong address would show first when the last old server has left, as an outage. */
function awaitAddresses({ source: { unreachableHosts = [] } }: TakeOverState): Action | undefined {
  if (unreachableHosts.length === 0) return undefined;
  return hold(
    'TakeOverStalled',
    `No member answers at port ${PORTS.admin} of ${unreachableHosts.join(', ')}. Check these DNS names, and that their load balancers and spec.networkPolicy.members admit the pods of this Kubernetes cluster`,
  );
}

/** Deletes own members that the configuration does not list. Their volumes are deleted only while the source proves to have the data. */
export function removeMembers(state: TakeOverState): Action | undefined {
  const { cluster, observed } = state.own;
  const message = 'Deleting the new members and their volumes';
  if (observed.statefulSet !== undefined) return proceed(message, deleteByUid('StatefulSet', observed.statefulSet));
  const claims = observed.claims.filter((claim) => isVolumeOf(cluster, claim));
  if (claims.length + observed.pods.length === 0) return undefined;
  if (!hasOriginalData(state)) return isTerminating(cluster) ? undefined : awaitServing(state, []);
  return proceed(
    message,
    claims.flatMap((claim) => deleteByUid('PersistentVolumeClaim', claim)),
  );
}
