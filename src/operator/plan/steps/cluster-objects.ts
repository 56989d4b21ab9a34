import { awaitsReader, recoveryRecord } from '../../resources/backup/recovery-record.ts';
import { recoveredConfigMap, withRecovery, withReinstatement } from '../../resources/backup/recovery.ts';
import { withRestore } from '../../resources/backup/restore.ts';
import { bootstrappedConfigMap } from '../../resources/bootstrapped.ts';
import { configMap } from '../../resources/config-map.ts';
import type { Ensemble } from '../../resources/ensemble.ts';
import type { ConfigMap, Service, StatefulSet } from '../../resources/kubernetes.ts';
import {
  bootstrappedConfigMapName,
  CLIENT_TRAFFIC_LABEL,
  clientServiceName,
  memberSlots,
  OBSERVER_LABEL,
  recoveredConfigMapName,
  REQUESTED_STORAGE_ANNOTATION,
  type MemberRole,
} from '../../resources/names.ts';
import { ownServiceAccount } from '../../resources/service-account.ts';
import { clientService, peerService } from '../../resources/services.ts';
import { requestedStorageHash, statefulSet, storageHash } from '../../resources/stateful-set.ts';
import type { Step } from '../model/result.ts';
import { apply, deleteByUid, deleteIfUnchanged, findObject } from '../shared/objects.ts';
import { isIn, type ClusterState } from '../state/cluster-state.ts';
import { mounts } from '../state/observed-member.ts';
import { FORMED_STAGES, SERVING_STAGES } from '../state/stage.ts';
import { isObservedByKubernetes, observedSets } from '../state/stateful-sets.ts';
import { memberServiceSteps } from './network-objects.ts';
import { networkPolicySteps } from './network-policy.ts';
import { applyBudget } from './voter-budget.ts';

/**
 * The Kubernetes objects of the cluster, in the order in which they must exist. During the bootstrap, members may begin with an empty disk
 * and no client is admitted. Afterwards it is the other way round: first the ConfigMap that ends the permission for existing pods, then
 * the client Service. Members that join the source of a take-over never have the permission, and admit clients at once.
 */
export function clusterObjects(state: ClusterState, ensemble: Ensemble): readonly Step[] {
  const { cluster, observed } = state;
  const account = ownServiceAccount(cluster);
  return [
    apply(peerService(cluster)),
    ...networkPolicySteps(state),
    ...memberServiceSteps(state, ensemble).beforePods,
    apply(configMap(ensemble)),
    ...(account === undefined ? [] : [apply(account)]),
    applyBudget(state, ensemble.sizes.participant),
    ...marks(state).map(apply),
    apply(memberSet(state, ensemble, 'participant', observed.statefulSet)),
    ...observerSet(state, ensemble),
    ...(isIn(state, SERVING_STAGES) ? [apply(clientService(cluster, isTrafficLabelled(state)))] : []),
  ];
}

/**
 * Ends the steps for the objects at this StatefulSet, and deletes it without its pods. No pod that ends is created again until the
 * StatefulSet is back. So all that precedes it is written first, and the API server must accept its successor.
 */
export function replaceSet(
  state: ClusterState,
  ensemble: Ensemble,
  set: StatefulSet,
  steps: readonly Step[],
): readonly Step[] {
  const index = steps.findIndex(
    (step) => step.do === 'apply' && step.kind === 'StatefulSet' && step.object.metadata.name === set.metadata.name,
  );
  // The last observer has left, and its StatefulSet needs no successor.
  if (index === -1) return steps;
  const role = set === state.observed.statefulSet ? 'participant' : 'observer';
  const successors = [memberSet(state, ensemble, role, undefined)];
  const deletion = deleteIfUnchanged('StatefulSet', set).map((step) =>
    Object.assign(step, { keepsDependents: true, successors }),
  );
  return [...steps.slice(0, index), ...deletion];
}

function memberSet(
  state: ClusterState,
  ensemble: Ensemble,
  role: MemberRole,
  existing: StatefulSet | undefined,
): StatefulSet {
  const set =
    role === 'participant'
      ? voterSet(state, ensemble, existing)
      : statefulSet(ensemble, role, { initialize: false, existing });
  return onlyOver(existing, inRecovery(state, ensemble, role, set));
}

/** The ConfigMaps that end the permissions of the pods that formed, restored or recovered the ensemble, and keep the used epochs. */
function marks(state: ClusterState): ConfigMap[] {
  const { cluster, stage, observed } = state;
  const present = (name: string): ConfigMap | undefined =>
    findObject(observed.existing, 'ConfigMap', name) as ConfigMap;
  const mark = bootstrappedConfigMap(cluster);
  // The pods of the bootstrap read the key of the cluster that created them, so an adopted mark keeps its data. One of version 0.4 or
  // earlier is immutable, which cannot be undone.
  const { data = mark.data, immutable = false } = (present(mark.metadata.name) ?? mark) as Partial<ConfigMap>;
  const record = isIn(state, FORMED_STAGES) ? recoveryRecord(cluster) : undefined;
  return [
    ...(stage === 'Running' ? [{ ...mark, data, immutable }] : []),
    ...(record === undefined ? [] : [recoveredConfigMap(cluster, record, present(recoveredConfigMapName(cluster)))]),
  ];
}

function inRecovery(state: ClusterState, ensemble: Ensemble, role: MemberRole, set: StatefulSet): StatefulSet {
  const { cluster, recovery } = state;
  // The `zabctl` of this image has every option that the operator uses.
  const operatorImage = state.settings.defaultImage;
  if (recovery === undefined) {
    const ended = recoveryRecord(cluster);
    return ended?.toReinstate === undefined ? set : withReinstatement(set, ended, ensemble, operatorImage);
  }
  const readers = role === 'participant' ? readerCount(state) : 0;
  const replicas = awaitsReader(recovery) ? Math.min(set.spec.replicas, readers) : set.spec.replicas;
  return withRecovery({ ...set, spec: { ...set.spec, replicas } }, recovery, ensemble, operatorImage);
}

/** The first voter reads the volume of a restore. If no node can mount both its volume and that one, the next voter tries too. */
function readerCount({ members, observed }: ClusterState): number {
  const able = members.find((member) => member.isVoter && !member.lacksNode);
  return Math.max((able?.slot.index ?? Infinity) + 1, observed.statefulSet?.spec.replicas ?? 0);
}

/**
 * Whether the client Service may require the label for client traffic. Pods of an earlier version of the operator lack it: they get it
 * first, and the Service selects by it only after Kubernetes has shown it on every pod. Otherwise an upgrade would interrupt clients.
 */
function isTrafficLabelled({ cluster, observed: { existing, pods } }: ClusterState): boolean {
  const service = findObject(existing, 'Service', clientServiceName(cluster)) as Service | undefined;
  const { selector = {} } = service?.spec ?? {};
  return (
    CLIENT_TRAFFIC_LABEL in selector || pods.every(({ metadata }) => CLIENT_TRAFFIC_LABEL in (metadata.labels ?? {}))
  );
}

function voterSet(
  { cluster, stage, latch }: ClusterState,
  ensemble: Ensemble,
  existing: StatefulSet | undefined,
): StatefulSet {
  if (stage !== 'Forming') return statefulSet(ensemble, 'participant', { initialize: false, existing });
  const restoreFrom = latch?.restoreFrom;
  // A member that restores a snapshot has data, so it needs no permission to begin without.
  const plain = statefulSet(ensemble, 'participant', { initialize: restoreFrom === undefined, existing });
  const storage = existing === undefined ? storageHash(cluster.spec.storage) : requestedStorageHash(existing);
  const annotations = { ...plain.metadata.annotations, [REQUESTED_STORAGE_ANNOTATION]: storage };
  const set = { ...plain, metadata: { ...plain.metadata, annotations } };
  return restoreFrom === undefined ? set : withRestore(set, restoreFrom, ensemble);
}

/** The StatefulSet of the observers exists while there are any. */
function observerSet(state: ClusterState, ensemble: Ensemble): readonly Step[] {
  const { observed, foreignObserverSet } = state;
  if (foreignObserverSet !== undefined) return [];
  const { observerSet: existing, pods } = observed;
  if (ensemble.sizes.observer === 0) {
    // Pods without a StatefulSet need one too, which adopts and ends them.
    const hasPods = pods.some(({ metadata }) => metadata.labels?.[OBSERVER_LABEL.key] !== undefined);
    if (!hasPods) return deleteIfUnchanged('StatefulSet', existing);
  }
  return [apply(memberSet(state, ensemble, 'observer', existing))];
}

/** Applies the StatefulSet only if it is still the observed version: a decision on an old state must not overwrite a newer one. */
function onlyOver(existing: StatefulSet | undefined, set: StatefulSet): StatefulSet {
  const resourceVersion = existing?.metadata.resourceVersion;
  return resourceVersion === undefined ? set : { ...set, metadata: { ...set.metadata, resourceVersion } };
}

/**
 * Deletes the ConfigMaps with former versions of zoo.cfg once every member uses the current one. The ConfigMaps that mark the ensemble as
 * bootstrapped or recovered and the one for clients stay at least as long as the cluster.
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
  const lasting = [bootstrappedConfigMapName(cluster), recoveredConfigMapName(cluster), clientServiceName(cluster)];
  const used = new Set([current, ...lasting, ...mounted]);
  return existing.flatMap((one) =>
    one.kind === 'ConfigMap' && !used.has(one.metadata.name) ? deleteByUid('ConfigMap', one) : [],
  );
}
