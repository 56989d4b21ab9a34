import { holdsPlace } from '../../../api/replacement.ts';
import { isPodReady } from '../../../operator/resources/kubernetes.ts';
import { RESTART_ANNOTATION } from '../../../operator/resources/names.ts';
import {
  annotate,
  findCluster,
  listPods,
  membersOf,
  nameOf,
  rejected,
  requireActive,
  type Target,
} from '../clusters.ts';
import type { Result } from '../format.ts';
import { waitUntilDone, type WaitOptions } from '../wait.ts';

/** `kubectl zab restart`. The operator restarts the members, because it knows when the quorum can spare one. */
export async function restart(target: Target, { wait, timeoutMs }: WaitOptions): Promise<Result> {
  requireActive(target.cluster);
  const name = nameOf(target.cluster);
  const restartedAt = new Date().toISOString();
  await annotate(target, RESTART_ANNOTATION, restartedAt);
  const otherwise = `the restart continues; follow it with kubectl zab status ${name}`;
  if (wait) await waitUntilDone({ kubectl: target.kubectl, timeoutMs, otherwise }, () => pendingRestart(target));
  return {
    text: wait ? `All members of ${name} are restarted` : `The restart of ${name} is requested`,
    data: { cluster: name, restartedAt, complete: wait },
  };
}

/** An annotation does not change the generation, so only the pods tell whether the status is about this restart. */
async function pendingRestart(target: Target): Promise<string | undefined> {
  const { cluster } = await findCluster(target.kubectl, nameOf(target.cluster));
  const pending = cluster.status?.message ?? 'Waiting for the operator';
  if (cluster.status?.operation !== undefined) return pending;
  const requested = cluster.metadata.annotations?.[RESTART_ANNOTATION];
  // A later restart replaces the value, and includes this one.
  if (requested === undefined || requested === target.cluster.metadata.annotations?.[RESTART_ANNOTATION])
    throw rejected('the request was removed, perhaps by a GitOps tool, so not all members may have restarted');
  const restarted = (await listPods(target))
    .filter((pod) => isPodReady(pod) && pod.metadata.annotations?.[RESTART_ANNOTATION] === requested)
    .map(nameOf);
  // The pod of a member that is set aside may never restart.
  const setAside = (cluster.status?.replacements ?? []).filter(holdsPlace).map(({ member }) => member);
  return restarted.length > 0 && membersOf(cluster).every(({ name }) => [...restarted, ...setAside].includes(name))
    ? undefined
    : pending;
}
