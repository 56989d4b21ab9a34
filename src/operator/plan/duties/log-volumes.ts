import type { KubeObject } from '../../../api/objects.ts';
import { fingerprint } from '../../resources/fingerprint.ts';
import type { Pod, StatefulSet } from '../../resources/kubernetes.ts';
import { LOG_CLAIM, LOG_SETTINGS_LABEL, logClaimName, type MemberSlot } from '../../resources/names.ts';
import { statefulPod } from '../../resources/stateful-pod.ts';
import type { Observed } from '../model/observed.ts';
import type { Step } from '../model/result.ts';
import { deleteIfUnchanged, isTerminating } from '../shared/objects.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { observedSet, observedSets, podNames } from '../state/stateful-sets.ts';
import { hold, NOTHING_TO_DO, type DutyResult } from './duty.ts';

/**
 * Claim templates are immutable. When `spec.storage.transactionLog` is added or changed, the StatefulSets are therefore replaced, one
 * after the other. The rollout then restarts the members, and each moves its own log.
 */
export function replaceSetsForLog({ cluster, observed }: ClusterState): DutyResult {
  const wanted = cluster.spec.storage.transactionLog;
  if (wanted === undefined) return NOTHING_TO_DO;
  const outdated = observedSets(observed).find((set) => logSettings(set) !== fingerprint(wanted));
  if (outdated === undefined) return NOTHING_TO_DO;
  const foreign = [...(observed.foreignClaims ?? [])].filter((name) => name.startsWith(`${LOG_CLAIM}-`));
  if (foreign.length > 0) {
    const message = `The claims ${foreign.join(', ')} have the names that the log volumes need, but do not belong to this cluster. Delete these claims if nothing needs them`;
    return hold('NameConflict', message);
  }
  const message = `Replacing StatefulSet ${outdated.metadata.name} for spec.storage.transactionLog. The pods keep running`;
  return { report: { reason: 'Updating', message }, replacesSet: outdated };
}

/** Corrects the log claims that were created before such a replacement. */
export function correctLogClaims({ observed }: ClusterState): DutyResult {
  const sets = observedSets(observed).filter((set) => logSettings(set) !== undefined && !isTerminating(set));
  return { steps: sets.flatMap((set) => deleteUnboundClaims(set, observed)) };
}

/** A claim with a wrong class or size never gets a volume, so it has no data. It makes room for the corrected one. */
function deleteUnboundClaims(set: StatefulSet, { claims }: Observed): readonly Step[] {
  const names = new Set(podNames(set).map((podName) => logClaimName({ podName })));
  return claims.flatMap((claim) => {
    const { metadata, spec, status } = claim;
    if (!names.has(metadata.name) || spec.volumeName !== undefined || status?.capacity !== undefined) return [];
    const isCurrent = metadata.labels?.[LOG_SETTINGS_LABEL] === logSettings(set);
    return isCurrent ? [] : deleteIfUnchanged('PersistentVolumeClaim', claim);
  });
}

/**
 * The pod that the operator itself may have to create if this member is deleted; see `pod-creation.ts`. What a webhook adds to it can
 * violate the admission policy, which applies to no pod that the StatefulSet controller creates.
 */
export function ownSuccessors(observed: Observed, { role, podName }: MemberSlot): readonly KubeObject[] {
  const set = observedSet(observed, role);
  if (set === undefined || logSettings(set) === undefined) return [];
  const names = podNames(set);
  const earlier = new Set(names.slice(0, names.indexOf(podName)));
  const isSkipped = observed.pods.some((pod) => earlier.has(pod.metadata.name) && lacksLogVolume(pod));
  return isSkipped ? [statefulPod(set, podName)] : [];
}

/**
 * The member to restart next so that the operator need not create a pod: the controller creates the first one without a log volume itself.
 * Undefined unless a webhook adds to the pods, because this order can cost a leadership transfer for each member.
 */
export function nextWithoutOwnPod(observed: Observed, { role }: MemberSlot): string | undefined {
  const set = observedSet(observed, role);
  if (set === undefined || logSettings(set) === undefined) return undefined;
  const pods = podNames(set).flatMap((name) => observed.pods.filter(({ metadata }) => metadata.name === name));
  return pods.some((pod) => isInjected(pod, set)) ? pods.find(lacksLogVolume)?.metadata.name : undefined;
}

/** Whether a pod has containers or volumes that its StatefulSet does not ask for. */
function isInjected({ spec: actual = {} }: Pod, { spec: { template, volumeClaimTemplates } }: StatefulSet): boolean {
  const namesOf = ({ containers = [], initContainers = [], volumes = [] }: NonNullable<Pod['spec']>) =>
    [...containers, ...initContainers, ...volumes].map(({ name }) => name);
  const wanted = new Set([...namesOf(template.spec), ...volumeClaimTemplates.map(({ metadata }) => metadata.name)]);
  return namesOf(actual).some((name) => !wanted.has(name));
}

/** Whether the pod exists, and has no volume for the transaction log. */
export function lacksLogVolume(pod: Pod | undefined): boolean {
  return pod !== undefined && pod.spec?.volumes?.some(({ name }) => name === LOG_CLAIM) !== true;
}

/** The hash of `spec.storage.transactionLog` that a StatefulSet was created for; undefined if it has no log volumes. */
function logSettings({ spec }: StatefulSet): string | undefined {
  return spec.volumeClaimTemplates.find(({ metadata }) => metadata.name === LOG_CLAIM)?.metadata.labels?.[
    LOG_SETTINGS_LABEL
  ];
}
