import { SERVER_EXIT_CODES } from '../../../common/exit-codes.ts';
import type { ContainerStatus, Pod, PodTemplate } from '../../resources/kubernetes.ts';
import type { FakeConfiguration } from './fake-ensemble.ts';

/** What the server's process in a pod does. Pending: it has not started, since its volume or image is missing. */
type ProcessState = 'running' | 'hung' | 'crashing' | 'pending';

/** A pod with facts that the API server does not show. */
export interface FakePod extends Pod {
  readonly claimName: string;
  readonly process: ProcessState;
  readonly startedAt: string;
  readonly containers: PodTemplate['spec'];
  /** The servers in its zoo.cfg. */
  readonly initialConfiguration: FakeConfiguration;
}

/** The id of the server in a pod. */
export function serverId(podName: string): number {
  return Number(podName.slice(podName.lastIndexOf('-') + 1)) + 1;
}

export function statefulSetOf(podName: string): string {
  return podName.slice(0, podName.lastIndexOf('-'));
}

export function initContainerStatusesOf({ process, containers: { initContainers = [] } }: FakePod): ContainerStatus[] {
  return process === 'pending'
    ? []
    : initContainers.map(({ name }) => ({ name, state: { terminated: { exitCode: 0 } } }));
}

export function containerStatusesOf({ process, containers }: FakePod, isCorrupt: boolean): ContainerStatus[] {
  const [{ name, image }] = containers.containers;
  if (process === 'pending' && image.includes('missing')) {
    const waiting = { reason: 'ImagePullBackOff', message: `Back-off pulling image "${image}"` };
    return [{ name, image, state: { waiting } }];
  }
  const state = { waiting: { reason: 'CrashLoopBackOff' } };
  if (isCorrupt && process === 'running') {
    const message = 'ZK_LOG_CORRUPT: /data/version-2/log.1 has a damaged record';
    return [{ name, state, lastState: { terminated: { exitCode: SERVER_EXIT_CODES.dataCorrupt, message } } }];
  }
  return process === 'crashing' ? [{ name, state }] : [];
}
