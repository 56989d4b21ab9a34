import { SUCCESSOR_PARAMETER, TRANSFER_LEADERSHIP } from '../../../common/admin-api.ts';
import { isFenced } from '../../../operator/resources/names.ts';
import { membersOf, nameOf, rejected, type MemberTarget } from '../clusters.ts';
import type { Result } from '../format.ts';
import { askMember, readLiveStatus, readSuperUser } from '../member-admin.ts';
import { waitUntilDone, type WaitOptions } from '../wait.ts';

/** `kubectl zab promote`. It asks the leader directly: the leadership is not a desired state that the operator should restore. */
export async function promote(target: MemberTarget, { timeoutMs }: WaitOptions): Promise<Result> {
  const { cluster, member } = target;
  const { name, id } = member;
  if (isFenced(cluster, name)) throw rejected(`${name} is fenced; run kubectl zab unfence ${name} first`);
  if (member.voting === false) throw rejected(`${name} does not vote, so it cannot lead; choose a follower`);
  const before = await readLiveStatus(target, name);
  const leader = membersOf(cluster).find((one) => one.id === before.leaderId);
  if (before.sickness !== undefined) {
    throw rejected(`${name} is sick: ${before.sickness.evidence}; choose another member, or wait until it is ready`);
  }
  if (!before.serving) {
    throw rejected(`${name} is not synchronized with a leader; wait until kubectl zab status shows it as ready`);
  }
  if (leader === undefined) {
    throw rejected(
      `server ${before.leaderId} leads, and is not a member of ${nameOf(cluster)}; if it runs zabkeeper, send POST /commands/${TRANSFER_LEADERSHIP}?${SUCCESSOR_PARAMETER}=${id} to its admin port`,
    );
  }
  const data = { cluster: nameOf(cluster), leader: name, previousLeader: leader.name };
  if (leader.id === id) return { text: `${name} is already the leader`, data };
  await askMember(target, leader.name, (admin) => admin.transferLeadership(id), await readSuperUser(target));
  const otherwise = `the election continues; see its result with kubectl zab status ${nameOf(cluster)}`;
  await waitUntilDone({ kubectl: target.kubectl, timeoutMs, otherwise }, async () => {
    const { serving, epoch, leaderId } = await readLiveStatus(target, name);
    if (!serving || epoch === before.epoch) return 'Waiting for the election';
    if (leaderId === id) return undefined;
    throw rejected(
      `another member than ${name} won the election; check its lag with kubectl zab status, and try again`,
    );
  });
  return { text: `${name} has taken over the leadership from ${leader.name}`, data };
}
