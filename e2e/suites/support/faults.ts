import { runProgram } from '../../support/run-program.ts';
import type { PodObject } from './cluster.ts';
import { get, kubectl } from './kubectl.ts';

/**
 * Sends SIGKILL to the process of a container, as the kernel does when memory runs out.
 *
 * @param container The first one of the pod where it is not set.
 */
export async function killProcess(pod: PodObject, container?: string): Promise<void> {
  try {
    await controlTask({ pod, container }, 'kill', '--signal', 'SIGKILL');
  } catch (error) {
    // The process has exited by itself, and the status of the pod does not show it yet.
    if (!(error instanceof Error) || !error.message.includes('no running task')) throw error;
  }
}

/** Freezes the process of a pod's first container, so that it seems to hang. */
export async function pauseProcess(pod: PodObject, container?: string): Promise<void> {
  await controlTask({ pod, container }, 'pause');
}

export async function resumeProcess(pod: PodObject, container?: string): Promise<void> {
  await controlTask({ pod, container }, 'resume');
}

/** Deletes the PersistentVolume of a member, as if its disk had failed, and its pod. */
export async function loseVolume(namespace: string, podName: string): Promise<void> {
  const { name } = await volumeOf(namespace, podName);
  await kubectl(['delete', 'pv', name, '--wait=false']);
  // A finalizer protects a volume that is in use.
  await kubectl(['patch', 'pv', name, '--type=merge', '-p', '{"metadata":{"finalizers":null}}']);
  await kubectl(['-n', namespace, 'delete', 'pod', podName, '--wait=false']);
}

/** Overwrites the middle of a member's transaction log with zeros, and kills the member so that it reads the log. */
export async function damageLog(namespace: string, podName: string): Promise<void> {
  const pod = await podOf(namespace, podName);
  const script =
    'cd version-2; log=$(ls -S log.* | head -1); dd if=/dev/zero of="$log" bs=1 seek=2000 count=500 conv=notrunc';
  await onVolume(namespace, podName, script);
  await killProcess(pod);
}

/** Damages the file `currentEpoch` of a member, which exists even where the log is short, and kills the member so that it reads the file. */
export async function damageEpoch(namespace: string, podName: string): Promise<void> {
  const pod = await podOf(namespace, podName);
  await onVolume(namespace, podName, 'echo damaged > version-2/currentEpoch');
  await killProcess(pod);
}

/** Deletes all files on a member's volume, and kills the member. Its pod and its claim stay. */
export async function wipeVolume(namespace: string, podName: string, { isPaused = false } = {}): Promise<void> {
  const pod = await podOf(namespace, podName);
  // A running member could write new files.
  if (!isPaused) await pauseProcess(pod);
  await onVolume(namespace, podName, 'shopt -s dotglob; rm -r *');
  await killProcess(pod);
}

/** A file system of its own in place of a member's volume. */
export interface FreezableDisk {
  /** Blocks every write. Not even SIGKILL ends a process that waits for it, so it thaws by itself after five minutes. */
  readonly freeze: () => Promise<void>;
  /** Thaws and unmounts it, if it is still mounted. */
  readonly remove: () => Promise<void>;
}

/** Mounts an empty file system over the volume of a member, which uses it from its next start. Volumes share the host's file system. */
export async function mountFreezableDisk(namespace: string, podName: string): Promise<FreezableDisk> {
  const [{ spec }, { name, path }] = await Promise.all([podOf(namespace, podName), volumeOf(namespace, podName)]);
  const run = async (script: string, ...options: string[]): Promise<void> =>
    void (await docker('exec', ...options, spec.nodeName ?? '', 'bash', '-ec', script));
  const image = `/var/${name}.img`;
  // On any other directory, fsfreeze would freeze the disk of the host.
  const ifMounted = `[[ $(findmnt --noheadings --output SOURCE --mountpoint ${path}) == /dev/loop* ]]`;
  await run(
    `truncate --size 512M ${image}; mkfs.ext4 -q -F ${image}; mount -o loop ${image} ${path}; rmdir ${path}/lost+found; chmod 777 ${path}`,
  );
  const thaw = `${ifMounted} || exit 0; fsfreeze --unfreeze ${path} || true`;
  return {
    freeze: async () => {
      await run(`sleep 300; ${thaw}`, '--detach');
      await run(`${ifMounted} || exit 1; fsfreeze --freeze ${path}`);
    },
    remove: () => run(`${thaw}; umount --lazy ${path}; rm ${image}`),
  };
}

/** Runs a script on the node of a pod, in the directory of its volume. */
export async function onVolume(namespace: string, podName: string, script: string): Promise<void> {
  const run = await volumeShell(namespace, podName);
  await run(script);
}

/** The same as a function, which still works after the pod has ended. */
export async function volumeShell(namespace: string, podName: string): Promise<(script: string) => Promise<string>> {
  const [pod, { path }] = await Promise.all([podOf(namespace, podName), volumeOf(namespace, podName)]);
  return (script) => docker('exec', pod.spec.nodeName ?? '', 'bash', '-ec', `cd ${path}; ${script}`);
}

async function podOf(namespace: string, podName: string): Promise<PodObject> {
  const pod = await get<PodObject>(namespace, 'pod', podName);
  if (pod === undefined) throw new Error(`pod ${podName} does not exist`);
  return pod;
}

/** The PersistentVolume of a member, and its directory on the node. */
async function volumeOf(namespace: string, podName: string): Promise<{ name: string; path: string }> {
  const claim = ['get', 'pvc', `data-${podName}`, '-o', 'jsonpath={.spec.volumeName}'];
  const name = await kubectl(['-n', namespace, ...claim]);
  const path = await kubectl(['get', 'pv', name, '-o', 'jsonpath={.spec.hostPath.path}{.spec.local.path}']);
  if (path === '') throw new Error(`PersistentVolume ${name} is not a directory on a node`);
  return { name, path };
}

/** Runs a `ctr tasks` command for a container on its node. */
async function controlTask(
  { pod, container }: { readonly pod: PodObject; readonly container?: string | undefined },
  command: string,
  ...options: string[]
): Promise<void> {
  const statuses = pod.status.containerStatuses ?? [];
  const status = container === undefined ? statuses[0] : statuses.find(({ name }) => name === container);
  const id = status?.containerID?.replace('containerd://', '') ?? '';
  await docker('exec', pod.spec.nodeName ?? '', 'ctr', '-n', 'k8s.io', 'tasks', command, ...options, id);
}

/** Runs docker and returns its output. The nodes of the cluster are containers. @throws Error with its output if it fails */
export async function docker(...args: string[]): Promise<string> {
  const { exitCode, output } = await runProgram({ program: 'docker', args, timeoutMs: 90_000 });
  if (exitCode !== 0) throw new Error(`docker ${args.join(' ')}: ${output}`);
  return output.trim();
}
