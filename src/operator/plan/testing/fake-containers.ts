import assert from 'node:assert/strict';
import type { KubeObject } from '../../../api/objects.ts';
import { BOOTSTRAPPED_VARIABLE, TIMELINE_EPOCH_VARIABLE } from '../../../common/environment-variables.ts';
import { mountsRestoreSource, RESTORE_CONTAINER } from '../../resources/backup/restore.ts';
import { STORE_VOLUME } from '../../resources/backup/snapshot-access.ts';
import type { ConfigMap, EnvVar, Pod, PodTemplate } from '../../resources/kubernetes.ts';
import { INITIALIZE_FLAG } from '../../resources/pod-template.ts';
import { MAY_ONLY_VOTE, type FakeDisk } from './fake-ensemble.ts';

/** The last write in the snapshot that a cluster is restored from. */
export const SNAPSHOT_WRITE = 5;

/** The containers of a pod, as its template had them when the pod was created. */
export interface FakeContainers {
  readonly initContainers?: readonly FakeContainer[];
  readonly containers: readonly FakeContainer[];
}

interface FakeContainer {
  readonly name: string;
  readonly image?: string;
  readonly args: readonly string[];
  readonly env?: readonly EnvVar[];
}

/**
 * For tests: what the containers do to the disk when they start. On an empty disk the restore container restores the snapshot, and a server
 * with the flag `--initialize` begins with an empty tree, unless the ensemble is marked as bootstrapped.
 */
export function startContainers(
  podName: string,
  disk: FakeDisk,
  { containers, initContainers = [] }: FakeContainers,
  objects: ReadonlyMap<string, KubeObject>,
): void {
  const [restore, server] = [initContainers[0], containers[0]];
  if (restore?.name === RESTORE_CONTAINER && !isBootstrapped(restore, objects)) prepare(podName, disk, restore.args);
  if (server?.args.includes(INITIALIZE_FLAG) === true && !isBootstrapped(server, objects)) disk.lastWrite ??= 0;
  const epoch = Number(server?.env?.find(({ name }) => name === TIMELINE_EPOCH_VARIABLE)?.value ?? 0);
  // The server refuses the data of an earlier timeline like damaged data.
  if (disk.lastWrite !== undefined && (disk.timelineEpoch ?? 0) < epoch) disk.isCorrupt = true;
}

/** Whether a pod needs the volume of a restore while one of the others has it. That volume may attach to only one node. */
export function waitsForSource({ volumes }: PodTemplate['spec'], scheduled: readonly Pod[]): boolean {
  return volumes.some(({ name }) => name === STORE_VOLUME) && scheduled.some(mountsRestoreSource);
}

/** The commands `restore`, `recover` and `reinstate` of zabctl. */
function prepare(podName: string, disk: FakeDisk, args: readonly string[]): void {
  const option = (name: string): string | undefined => (args.includes(name) ? args[args.indexOf(name) + 1] : undefined);
  const epoch = Number(option('--epoch') ?? 0);
  if (args.includes('--if-empty')) {
    disk.lastWrite ??= SNAPSHOT_WRITE;
  } else if (args[0] === 'reinstate') {
    while ((disk.timelineEpoch ?? 0) >= epoch && (args.includes('--force') || disk.hasServed !== true)) {
      assert.ok(disk.setAside, `${podName} has set its old data aside`);
      Object.assign(disk, { timelineEpoch: undefined, setAside: undefined, hasServed: false }, disk.setAside);
    }
  } else if ((disk.timelineEpoch ?? 0) < epoch) {
    const recovered = option('--survivor') === podName ? disk.lastWrite : MAY_ONLY_VOTE;
    const lastWrite = args[0] === 'restore' ? SNAPSHOT_WRITE : recovered;
    Object.assign(disk, {
      setAside: { ...disk },
      lastWrite,
      configuration: undefined,
      isCorrupt: false,
      timelineEpoch: epoch,
      hasServed: false,
    });
  }
}

/** Kubernetes resolves the reference of an environment variable each time the container starts. */
function isBootstrapped({ env = [] }: FakeContainer, objects: ReadonlyMap<string, KubeObject>): boolean {
  return env.some((variable) => {
    if (variable.name !== BOOTSTRAPPED_VARIABLE) return false;
    if (variable.valueFrom?.configMapKeyRef === undefined) return false;
    const { name, key } = variable.valueFrom.configMapKeyRef;
    const configMap = objects.get(`ConfigMap/${name}`) as ConfigMap | undefined;
    return configMap?.data[key] === 'true';
  });
}
