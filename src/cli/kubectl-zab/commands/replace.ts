import { holdsPlace } from '../../../api/replacement.ts';
import { DATA_CLAIM, replaceAnnotation } from '../../../operator/resources/names.ts';
import { annotate, findCluster, nameOf, requireActive, type MemberTarget } from '../clusters.ts';
import type { Result } from '../format.ts';
import { waitUntilDone, type WaitOptions } from '../wait.ts';

/** Options of {@link replace}. */
export interface ReplaceOptions extends WaitOptions {
  readonly cancel?: boolean;
}

/**
 * `kubectl zab replace`. It waits only until a stand-in has the place of the member: the pod of a member on a lost node may never end.
 */
export async function replace(target: MemberTarget, { wait, timeoutMs, cancel }: ReplaceOptions): Promise<Result> {
  const { kubectl, cluster, member } = target;
  const { name } = member;
  const data = { cluster: nameOf(cluster), member: name };
  if (cancel === true) {
    await annotate(target, replaceAnnotation(name), null);
    return { text: `No replacement of ${name} is requested`, data: { ...data, requested: false, complete: false } };
  }
  requireActive(cluster);
  const { uid = '' } = (await kubectl.get('persistentvolumeclaim', `${DATA_CLAIM}-${name}`)).metadata;
  await annotate(target, replaceAnnotation(name), uid);
  const otherwise = `the request stays; follow it with kubectl zab status ${nameOf(cluster)}, or withdraw it with kubectl zab replace ${name} --cancel`;
  if (wait) await waitUntilDone({ kubectl, timeoutMs, otherwise }, () => pendingReplacement(target));
  return {
    text: wait
      ? `A stand-in has taken the place of ${name}, which returns with a new volume`
      : `The replacement of ${name} is requested`,
    data: { ...data, requested: true, complete: wait },
  };
}

async function pendingReplacement({ kubectl, cluster, member }: MemberTarget): Promise<string | undefined> {
  const earlier = (cluster.status?.replacements ?? []).findLast((one) => one.member === member.name);
  const { status } = (await findCluster(kubectl, nameOf(cluster))).cluster;
  const record = status?.replacements?.findLast((one) => one.member === member.name);
  // A record that had released the member before this request is that of an earlier replacement.
  const isEarlier = earlier !== undefined && !holdsPlace(earlier) && record?.startedAt === earlier.startedAt;
  const isDone = record?.phase === 'SetAside' || (record !== undefined && record.phase !== 'Replacing' && !isEarlier);
  return isDone ? undefined : (status?.message ?? 'Waiting for the operator');
}
