import type { KubeObject } from '../../../api/objects.ts';
import { BOOTSTRAPPED_VARIABLE } from '../../../common/environment-variables.ts';
import { RESTORE_CONTAINER } from '../../resources/backup/restore.ts';
import type { ConfigMap, EnvVar } from '../../resources/kubernetes.ts';
import { INITIALIZE_FLAG } from '../../resources/pod-template.ts';
import type { FakeDisk } from './fake-ensemble.ts';

/** The last write in the snapshot that a cluster is restored from. */
const SNAPSHOT_WRITE = 5;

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
  disk: FakeDisk,
  { containers, initContainers = [] }: FakeContainers,
  objects: ReadonlyMap<string, KubeObject>,
): void {
  const [restore, server] = [initContainers[0], containers[0]];
  if (restore?.name === RESTORE_CONTAINER && !isBootstrapped(restore, objects)) disk.lastWrite ??= SNAPSHOT_WRITE;
  if (server?.args.includes(INITIALIZE_FLAG) === true && !isBootstrapped(server, objects)) disk.lastWrite ??= 0;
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
