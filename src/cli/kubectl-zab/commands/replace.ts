import { holdsPlace } from '../../../api/replacement.ts';
import { CodedError } from '../../../common/errors.ts';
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
  const uid = await claimUid(target);
  await annotate(target, replaceAnnotation(name), uid);
  const otherwise = `the request stays; follow it with kubectl zab status ${nameOf(cluster)}, or withdraw it with kubectl zab replace ${name} --cancel`;
  if (wait) await waitUntilDone({ kubectl, timeoutMs, otherwise }, () => pendingReplacement(target, uid));
  return {
    text: wait
      ? `A stand-in has taken the place of ${name}, which returns with a new volume`
      : `The replacement of ${name} is requested`,
    data: { ...data, requested: true, complete: wait },
  };
}

async function claimUid({ kubectl, member }: MemberTarget): Promise<string> {
  return (await kubectl.get('persistentvolumeclaim', `${DATA_CLAIM}-${member.name}`)).metadata.uid ?? '';
}

/** @throws CodedError ZK_OPERATION_REJECTED if the replacement has ended although the member still has this claim */
async function pendingReplacement(target: MemberTarget, uid: string): Promise<string | undefined> {
  const { kubectl, cluster, member } = target;
  const earlier = (cluster.status?.replacements ?? []).findLast((one) => one.member === member.name);
  const { metadata, status } = (await findCluster(kubectl, nameOf(cluster))).cluster;
  const record = status?.replacements?.findLast((one) => one.member === member.name);
  // A record that had released the member before this request is that of an earlier replacement.
  const isEarlier = earlier !== undefined && !holdsPlace(earlier) && record?.startedAt === earlier.startedAt;
  if (record?.phase === 'SetAside') return undefined;
  const hasEnded = record !== undefined && record.phase !== 'Replacing' && !isEarlier;
  const isRequested = metadata.annotations?.[replaceAnnotation(member.name)] === uid;
  if (isRequested && !hasEnded) return status?.message ?? 'Waiting for the operator';
  if ((await claimUid(target)) !== uid) return undefined;
  throw new CodedError(
    'ZK_OPERATION_REJECTED',
    `${member.name} keeps its volume, because the request was withdrawn or the cluster was scaled down. See kubectl zab status ${nameOf(cluster)}`,
  );
}
