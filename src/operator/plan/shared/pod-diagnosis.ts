import type { PodProblem } from '../../../api/cluster-reasons.ts';
import { SERVER_EXIT_CODES } from '../../../common/exit-codes.ts';
import { SERVER_CONTAINER } from '../../resources/names.ts';
import {
  isPodReady,
  type ContainerState,
  type ContainerStatus,
  type Pod,
  type PodCondition,
} from '../../resources/kubernetes.ts';

/** A pod that has not become ready within this time, in milliseconds, has a problem even if nothing says which. */
export const NOT_READY_TIMEOUT_MS = 60_000;

/** A container that has run this long, in milliseconds, is in no crash loop. The startup probe ends a run after ten minutes. */
const STABLE_RUN_MS = 15 * 60_000;

/** A new pod reaches a kubelet in this time, even after the longest backoff of the scheduler (`podMaxBackoffSeconds`). */
const ADMISSION_TIMEOUT_MS = 20_000;

/** The maximum length of a quoted message of Kubernetes or of a process, in characters. */
const DETAIL_LENGTH_MAX = 300;

/** A special case of a problem, with its own words. The problems are part of the API, and these are not. */
export type Obstacle = 'SchedulingGate' | 'Finalizer' | 'Kubelet' | 'Suspension';

/** The result of {@link diagnosePod}. A status keeps `problem` and `detail`, so that a later reconcile can report them again. */
export interface Diagnosis {
  readonly problem: PodProblem;
  /** The message of Kubernetes or of the process, shortened; for people only. Empty if there is none. */
  readonly detail: string;
  readonly obstacle?: Obstacle;
}

/** What {@link diagnosePod} needs to know beside the pod. */
export interface DiagnosisContext {
  /** The container that does the pod's work. */
  readonly container: string;
  /** Whether it runs zabkeeper's server, whose exit codes have a meaning. By default its name tells. */
  readonly isServer?: boolean;
  /** Why Kubernetes did not create the pod, if an Event says so. */
  readonly creationError?: string | undefined;
  /** Why its kubelet cannot attach or mount a volume, if an Event says so. */
  readonly mountError?: string | undefined;
  /** Why a kubelet has failed the previous pod with this name. */
  readonly lastRejection?: string | undefined;
  /** RFC 3339. */
  readonly now: string;
}

/** Reasons of a waiting container that are part of an ordinary start. */
const STARTING: ReadonlySet<string> = new Set(['ContainerCreating', 'PodInitializing']);

/** Reasons of a waiting container whose image is missing; see `pkg/kubelet/images/types.go` of Kubernetes. */
const IMAGE_REASONS: ReadonlySet<string> = new Set([
  'ErrImageNeverPull',
  'ErrImagePull',
  'ImageInspectError',
  'ImagePullBackOff',
  'InvalidImageName',
  'RegistryUnavailable',
  'SignatureValidationFailed',
]);

const PROBLEMS_BY_EXIT_CODE: Readonly<Record<number, PodProblem>> = {
  [SERVER_EXIT_CODES.configInvalid]: 'ServerConfigInvalid',
  [SERVER_EXIT_CODES.dataCorrupt]: 'DataCorrupt',
  [SERVER_EXIT_CODES.diskFull]: 'DiskFull',
};

/** Why a pod, or one that Kubernetes should have created, will not become ready without help; undefined if it may just need time. */
export function diagnosePod(pod: Pod | undefined, context: DiagnosisContext): Diagnosis | undefined {
  const { container, creationError, mountError, now } = context;
  const rejection = (pod && diagnoseRejection(pod)) ?? recallRejection(pod, context);
  if (pod === undefined) return creationError === undefined ? rejection : diagnosis('PodRejected', creationError);
  const { deletionTimestamp } = pod.metadata;
  if (deletionTimestamp !== undefined) {
    // The grace period is part of the timestamp: kubelet should have ended the pod by then.
    const isOverdue = elapsedMs(deletionTimestamp, now) >= NOT_READY_TIMEOUT_MS;
    if (!isOverdue) return rejection;
    if (!isHeldByFinalizer(pod)) return diagnosis('PodStuckTerminating', pod.spec?.nodeName);
    const finalizers = pod.metadata.finalizers?.map((name) => `finalizer ${name}`);
    return { ...diagnosis('PodStuckTerminating', finalizers?.join(', ')), obstacle: 'Finalizer' };
  }
  if (isPodReady(pod)) return undefined;
  const overdue = diagnosis(mountError === undefined ? 'NotReady' : 'MountFailed', mountError);
  return (
    rejection ??
    diagnoseContainer(pod, container, now, context.isServer) ??
    diagnoseSidecars(pod, now) ??
    diagnoseScheduling(pod, now) ??
    (unchangedMs(pod, now) >= NOT_READY_TIMEOUT_MS ? overdue : undefined)
  );
}

/** Whether a terminating pod waits for nothing but its finalizers. One that was deleted by force on a lost node may still run. */
export function isHeldByFinalizer(pod: Pod): boolean {
  const { finalizers = [], deletionGracePeriodSeconds } = pod.metadata;
  return (
    finalizers.length > 0 && deletionGracePeriodSeconds === 0 && (hasEnded(pod) || pod.spec?.nodeName === undefined)
  );
}

/** Whether no container of the pod will run again. */
export function hasEnded({ status }: Pod): boolean {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}

/** Why the kubelet has failed the pod. A StatefulSet recreates such a pod at once, so no timeout would ever pass. */
export function diagnoseRejection({ spec, status }: Pod): Diagnosis | undefined {
  if (status?.phase !== 'Failed' || status.reason === undefined) return undefined;
  const node = spec?.nodeName === undefined ? '' : ` on node ${spec.nodeName}`;
  const message = status.message === undefined ? '' : `: ${status.message.replaceAll('\n', ' ')}`;
  return { ...diagnosis('PodRejected', `${status.reason}${node}${message}`), obstacle: 'Kubelet' };
}

/** What a status keeps of a diagnosis, as the `lastRejection` of the next pod. */
export function rejectionOf(found: Diagnosis | undefined): string | undefined {
  return found?.obstacle === 'Kubelet' ? found.detail : undefined;
}

/** A rejection also holds for the next pod, until a kubelet has had time to decide on it. One that admits a pod reports its containers. */
function recallRejection(pod: Pod | undefined, { lastRejection, now }: DiagnosisContext): Diagnosis | undefined {
  const isUndecided =
    pod === undefined || (pod.status?.containerStatuses === undefined && unchangedMs(pod, now) < ADMISSION_TIMEOUT_MS);
  return lastRejection !== undefined && isUndecided
    ? { problem: 'PodRejected', detail: lastRejection, obstacle: 'Kubelet' }
    : undefined;
}

/** A pod is not ready while any of its containers fails. */
function diagnoseSidecars(pod: Pod, now: string): Diagnosis | undefined {
  for (const { name } of pod.status?.containerStatuses ?? []) {
    const found = diagnoseContainer(pod, name, now);
    if (found !== undefined) return diagnosis(found.problem, `container ${name}: ${found.detail}`);
  }
  return undefined;
}

/** Why the container of a pod that is not ready cannot start, or ended with an error; undefined if it did neither. */
export function diagnoseContainer(
  pod: Pod,
  name: string,
  now: string,
  isServer = name === SERVER_CONTAINER,
): Diagnosis | undefined {
  if (isPodReady(pod)) return undefined;
  const container = blockingContainer(pod, name);
  const { reason = '', message } = container?.state?.waiting ?? {};
  // Checked before the end of an earlier run, which is not what keeps the container from starting now.
  if (IMAGE_REASONS.has(reason))
    return diagnosis('ImageUnavailable', message ?? `${reason}: ${container?.image ?? ''}`);
  // A kubelet waits only a second for a Secret or ConfigMap, and then tries again.
  if (reason === 'CreateContainerConfigError')
    return /^failed to sync \w+ cache/.test(message ?? '') ? undefined : diagnosis('PodConfigInvalid', message);
  const ended = lastFailedState(container);
  if (ended !== undefined && !hasRecovered(pod, container, now)) {
    if (ended.reason === 'OOMKilled') return diagnosis('OutOfMemory', terminationDetail(ended));
    const problem =
      (isServer && container?.name === name ? PROBLEMS_BY_EXIT_CODE[ended.exitCode] : undefined) ?? 'ContainerFailed';
    return diagnosis(problem, terminationDetail(ended));
  }
  return isStartBlocked(container) ? diagnosis('ContainerFailed', message ?? reason) : undefined;
}

/** The container that decides whether the pod starts: an init container that fails, else the named one. */
export function blockingContainer(pod: Pod, name: string): ContainerStatus | undefined {
  return failedInitContainer(pod) ?? containerStatus(pod, name);
}

/** The status of a container of the pod. */
export function containerStatus({ status }: Pod, name: string): ContainerStatus | undefined {
  return status?.containerStatuses?.find((container) => container.name === name);
}

/** Since when the server of the pod runs, in RFC 3339; undefined if it does not. On a lost node, that is the last report. */
export function runningSince(pod: Pod | undefined): string | undefined {
  const running = pod && containerStatus(pod, SERVER_CONTAINER)?.state?.running;
  return running && (running.startedAt ?? '');
}

/** Kubernetes keeps the end of the previous run for ever. It explains nothing once the pod was ready again, or the present run is long. */
function hasRecovered(pod: Pod, container: ContainerStatus | undefined, now: string): boolean {
  const startedAt = container?.state?.running?.startedAt;
  if (startedAt === undefined) return false;
  const notReadySince = podCondition(pod, 'Ready')?.lastTransitionTime ?? startedAt;
  return elapsedMs(startedAt, notReadySince) > 0 || elapsedMs(startedAt, now) >= STABLE_RUN_MS;
}

function podCondition({ status }: Pod, type: 'Ready' | 'PodScheduled'): PodCondition | undefined {
  return status?.conditions?.find((condition) => condition.type === type);
}

/** How a container ended with an error, now or before its last restart. */
function lastFailedState(container: ContainerStatus | undefined): ContainerState['terminated'] | undefined {
  const ended = container?.state?.terminated ?? container?.lastState?.terminated;
  return ended === undefined || ended.exitCode === 0 ? undefined : ended;
}

/**
 * Why a container ended, as far as it is known. A process that was killed left no explanation, and Kubernetes has its last log lines
 * instead, which are JSON and do not say why.
 */
function terminationDetail({ exitCode, reason, message = '' }: NonNullable<ContainerState['terminated']>): string {
  const explanation = lastLine(message);
  if (explanation !== '' && !explanation.startsWith('{')) return explanation;
  return reason === undefined || reason === 'Error' ? `exit code ${exitCode}` : `${reason}, exit code ${exitCode}`;
}

/** Whether Kubernetes does not start the container for now: its image is missing, or it ended too often. */
export function isStartBlocked(container: ContainerStatus | undefined): boolean {
  const reason = container?.state?.waiting?.reason;
  return reason !== undefined && !STARTING.has(reason);
}

/**
 * The init container that keeps the others from starting: it failed, or it is a sidecar (restart policy `Always`, for instance the proxy
 * of a service mesh) that does not start.
 */
export function failedInitContainer({ spec, status }: Pod): ContainerStatus | undefined {
  const sidecars = new Set(
    spec?.initContainers?.filter(({ restartPolicy }) => restartPolicy === 'Always').map(({ name }) => name),
  );
  return status?.initContainerStatuses?.find((container) => {
    const { name, state } = container;
    if (state?.terminated?.exitCode === 0) return false;
    // A sidecar that runs again does not hold up the others, however it ended before.
    if (sidecars.has(name) && state?.running !== undefined) return false;
    return isStartBlocked(container) || lastFailedState(container) !== undefined;
  });
}

function diagnoseScheduling(pod: Pod, now: string): Diagnosis | undefined {
  if (isUnschedulable(pod)) return diagnosis('Unschedulable', schedulerMessage(pod));
  // A controller usually removes its gate within seconds.
  if (!isGated(pod) || unchangedMs(pod, now) < NOT_READY_TIMEOUT_MS) return undefined;
  const gates = pod.spec?.schedulingGates?.map(({ name }) => `scheduling gate ${name}`);
  return { ...diagnosis('PodRejected', gates?.join(', ')), obstacle: 'SchedulingGate' };
}

/** Whether the scheduler has tried the pod, and found no node. */
export function isUnschedulable(pod: Pod): boolean {
  return podCondition(pod, 'PodScheduled')?.status === 'False' && !isGated(pod);
}

/** Why the pod has no node, in the words of the scheduler; empty if it gives no reason. */
export function schedulerMessage(pod: Pod | undefined): string {
  return (pod && podCondition(pod, 'PodScheduled')?.message) ?? '';
}

/** Whether a scheduling gate has kept the scheduler from trying the pod. A free node would not help it. */
export function isGated(pod: Pod | undefined): boolean {
  return pod !== undefined && podCondition(pod, 'PodScheduled')?.reason === 'SchedulingGated';
}

/**
 * For how long the pod has been ready, or not ready, in milliseconds; infinite if Kubernetes does not say. The clock of its kubelet may be
 * behind, so the count begins no earlier than the API server has created the pod and bound it to its node.
 */
export function unchangedMs(pod: Pod, now: string): number {
  const scheduled = podCondition(pod, 'PodScheduled');
  const times = [
    podCondition(pod, 'Ready')?.lastTransitionTime,
    scheduled?.status === 'True' ? scheduled.lastTransitionTime : undefined,
    pod.metadata.creationTimestamp,
  ];
  return Math.min(...times.map((since) => (since === undefined ? Infinity : elapsedMs(since, now))));
}

/** From one time to another, both RFC 3339, in milliseconds. */
export function elapsedMs(since: string, now: string): number {
  return Date.parse(now) - Date.parse(since);
}

/** A termination message has the last lines of a log: the last one says why. Without its period it fits into a sentence. */
function diagnosis(problem: PodProblem, detail = ''): Diagnosis {
  return { problem, detail: lastLine(detail).replace(/\.$/, '').slice(0, DETAIL_LENGTH_MAX) };
}

export function lastLine(text: string): string {
  return text.trim().split('\n').at(-1) ?? '';
}
