import type { PodProblem } from '../../../api/cluster-reasons.ts';
import type { PersistentVolumeClaim } from '../../resources/kubernetes.ts';
import type { Diagnosis, Obstacle } from './pod-diagnosis.ts';

/** What is wrong, as a clause that follows the name of a member or `The pod cannot start:`. */
const CLAUSES: Readonly<Record<PodProblem, string>> = {
  PodRejected: 'Kubernetes does not create the pod',
  PodStuckTerminating: 'the pod does not terminate, probably because its node is lost',
  Unschedulable: 'no node can run the pod',
  ImageUnavailable: 'the image cannot be pulled',
  PodConfigInvalid: 'the container cannot be created',
  ServerConfigInvalid: 'the server rejects its configuration',
  DataCorrupt: 'the data on its volume are damaged',
  DiskFull: 'its volume is full',
  OutOfMemory: 'the container has run out of memory',
  MountFailed: 'a volume cannot be mounted',
  ContainerFailed: 'the container does not keep running',
  NotReady: 'it has not been ready for over a minute',
};

/** A node that is only cut off keeps running its pods after it is deleted. */
const END_STUCK_POD = 'Bring the node back, or switch it off for good and remove it with kubectl delete node';

/** The only Deployment of a cluster is its archiver. */
function resourcesField(target: string): string {
  if (target.startsWith('deployment/')) return 'spec.archive.resources';
  return target.startsWith('job/') ? 'spec.jobs.resources' : 'spec.resources';
}

/** The claims of a member: that of its data, and all of them. */
interface Volumes {
  readonly claim?: PersistentVolumeClaim | undefined;
  readonly claims: readonly PersistentVolumeClaim[];
}

/** A volume may be larger than the manifest asks for, as after an autoresizer. A size up to its own would then change nothing. */
function sizesToRaise(volumes: Volumes | undefined): string {
  const sizes = volumes?.claims.flatMap((one) => {
    const field = one === volumes.claim ? 'size' : 'transactionLog.size';
    const present = one.status?.capacity?.storage;
    return present === undefined ? [] : `spec.storage.${field} above ${present}`;
  });
  return sizes?.join(' or ') || 'spec.storage.size';
}

/** What a person can do about it, as one instruction. @param target The argument for kubectl, such as `pod/zoo-1`. */
const REMEDIES: Readonly<Record<PodProblem, (target: string, volumes: Volumes | undefined) => string>> = {
  PodRejected: () => 'Correct the cause, such as a ResourceQuota or an admission policy',
  PodStuckTerminating: () => END_STUCK_POD,
  Unschedulable: (target) =>
    target.startsWith('pod/')
      ? 'Add a node, free resources, create the StorageClass if it is missing, or correct spec.scheduling or spec.resources'
      : `Add a node, free resources, or correct spec.jobs.scheduling or ${resourcesField(target)}`,
  ImageUnavailable: () => 'Correct spec.image or spec.imagePullSecrets, or give the nodes access to the registry',
  PodConfigInvalid: () => 'Create the missing Secret, ConfigMap or key',
  ServerConfigInvalid: () => 'Correct spec.config or spec.image',
  DataCorrupt: () => 'Bring the other members back. The operator then rebuilds this member from them',
  DiskFull: (_, volumes) => `Raise ${sizesToRaise(volumes)} (the StorageClass must allow expansion)`,
  OutOfMemory: (target) => `Raise ${resourcesField(target)}.limits.memory`,
  MountFailed: () => 'Create the missing Secret or ConfigMap, or check the storage driver',
  ContainerFailed: (target) => `See kubectl logs ${target} --previous`,
  NotReady: (target) => `See kubectl describe ${target} and kubectl logs ${target}`,
};

const OBSTACLES: Readonly<Record<Obstacle, { readonly clause: string; readonly remedy: string }>> = {
  SchedulingGate: {
    clause: 'Kubernetes may not schedule the pod yet',
    remedy: 'Check the controller that has to remove the gate, such as a queueing tool',
  },
  Finalizer: {
    clause: 'the pod has ended, but Kubernetes may not remove it yet',
    remedy: 'Check the controller that has to remove the finalizer, or remove the finalizer with kubectl edit pod',
  },
  Kubelet: {
    clause: 'the kubelet has rejected or evicted the pod',
    remedy: 'If this repeats, repair the node or free resources there, or cordon the node',
  },
  Suspension: {
    clause: CLAUSES.PodRejected,
    remedy: 'Check the queueing tool that has to resume the Job',
  },
};

/**
 * The diagnosis as a clause and an instruction: `its volume is full (no space left on device). Raise spec.storage.size`.
 *
 * @param target The argument for kubectl, such as `pod/zoo-1`.
 * @param volumes If the pod is that of a member.
 */
export function explain(diagnosis: Diagnosis, target: string, volumes?: Volumes): string {
  const { problem, detail, obstacle } = diagnosis;
  const remedy = obstacle === undefined ? REMEDIES[problem](target, volumes) : OBSTACLES[obstacle].remedy;
  return `${clauseOf(diagnosis)}${detail === '' ? '' : ` (${detail})`}. ${remedy}`;
}

/** What is wrong, without a remedy: for lists of several pods. */
export function explainBriefly(diagnosis: Diagnosis): string {
  return diagnosis.detail === '' ? clauseOf(diagnosis) : `${clauseOf(diagnosis)}: ${diagnosis.detail}`;
}

function clauseOf({ problem, obstacle }: Diagnosis): string {
  return obstacle === undefined ? CLAUSES[problem] : OBSTACLES[obstacle].clause;
}

/** What a person can do about pods that do not end, as one instruction. A finalizer comes first: removing it costs no node. */
export function stuckPodRemedy(stuck: readonly { readonly diagnosis?: Diagnosis | undefined }[]): string {
  return stuck.some((one) => one.diagnosis?.obstacle === 'Finalizer') ? OBSTACLES.Finalizer.remedy : END_STUCK_POD;
}
