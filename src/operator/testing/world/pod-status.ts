import { containerStatusesOf, initContainerStatusesOf, serverId, type FakePod } from '../../plan/testing/fake-pod.ts';
import type { Pod, PodCondition } from '../../resources/kubernetes.ts';
import type { SimulatedNode } from './node.ts';

/** What the scheduler, the kubelet and the node controller know of a pod. */
export interface PodFacts {
  readonly node: SimulatedNode | undefined;
  readonly isServing: boolean;
  readonly isCorrupt: boolean;
  /** Its mounts have succeeded after a wait. */
  readonly isAboutToStart: boolean;
  readonly whyWaiting: () => string;
  readonly now: string;
}

/** The next status of a pod. On a dead node the last one stays, except for the condition Ready. */
export function nextPodStatus(pod: FakePod, facts: PodFacts): NonNullable<Pod['status']> {
  const { node, isServing, isCorrupt, isAboutToStart, now } = facts;
  const condition = (type: string, isTrue: boolean): PodCondition => {
    const status = isTrue ? 'True' : 'False';
    const known = pod.status?.conditions?.find((one) => one.type === type && one.status === status);
    return known ?? { type, status, lastTransitionTime: now };
  };
  if (pod.status?.phase === 'Failed') return pod.status;
  const scheduled = condition('PodScheduled', node !== undefined);
  if (node === undefined) return { phase: 'Pending', conditions: [{ ...scheduled, message: facts.whyWaiting() }] };
  if (!node.isUp) {
    const ready = pod.status?.conditions?.filter(({ type }) => type === 'Ready') ?? [];
    const conditions = [scheduled, ...ready.map((last) => (node.isReady ? last : condition('Ready', false)))];
    return { phase: 'Pending', ...pod.status, conditions };
  }
  if (node.rejectsPods && pod.status?.containerStatuses === undefined)
    return { phase: 'Pending', conditions: [scheduled] };
  const isPending = pod.process === 'pending';
  const mounted = isAboutToStart ? [condition('PodReadyToStartContainers', true)] : [];
  const state = isPending ? { waiting: { reason: 'ContainerCreating' } } : { running: { startedAt: pod.startedAt } };
  return {
    phase: isPending ? 'Pending' : 'Running',
    ...(!isPending && { podIP: `10.0.0.${serverId(pod.metadata.name)}` }),
    conditions: [scheduled, condition('Ready', isServing), ...mounted],
    containerStatuses: [containerStatusesOf(pod, isCorrupt)[0] ?? { name: pod.containers.containers[0].name, state }],
    initContainerStatuses: initContainerStatusesOf(pod),
  };
}
