import type { MemberSlot } from '../../resources/names.ts';
import { adviseNewVolume } from '../gate/rules.ts';
import type { Report } from '../model/result.ts';
import { elapsedMs, NOT_READY_TIMEOUT_MS, runningSince, unchangedMs, type Diagnosis } from '../shared/pod-diagnosis.ts';
import { explain } from '../shared/pod-explanation.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { listAbsent } from '../state/member-health.ts';
import { ABSENCE_GRACE_PERIOD_MS, type Member } from '../state/members.ts';
import { isAmong } from '../state/wanted-members.ts';
import { mixedTimelines, onOtherTimelines } from './mixed-timelines.ts';

/** An autoscaler may take this long to add a node (`--max-node-provision-time`), and a volume minutes to move to another one. */
const PROVISIONING_TIMEOUT_MS = 15 * 60_000;

/**
 * Why a joining member will not join without help, and what to do; undefined if it may just need time. The ensemble keeps serving, and
 * the member joins by itself once the cause is gone.
 */
export function diagnoseJoin(joiner: MemberSlot, state: ClusterState): Report | undefined {
  const { cluster, members, observed, now } = state;
  const member = members.find(({ slot }) => slot.podName === joiner.podName);
  const mixed = member && onOtherTimelines(state).includes(member) ? mixedTimelines(state) : undefined;
  if (mixed !== undefined) return { reason: 'JoinBlocked', message: `${joiner.podName} cannot join. ${mixed}` };
  // The leader gives up on a learner that does not synchronize within initLimit.
  const timeoutMs = NOT_READY_TIMEOUT_MS + cluster.spec.initLimitTicks * cluster.spec.tickTimeMs;
  const creationError = observed.podCreationErrors?.get(joiner.podName);
  let diagnosis: Diagnosis | undefined;
  if (member?.pod === undefined && creationError !== undefined)
    diagnosis = { problem: 'PodRejected', detail: creationError };
  if (member && hasJoinTimedOut(member, timeoutMs, now))
    diagnosis = member.diagnosis ?? { problem: 'NotReady', detail: '' };
  if (diagnosis === undefined) return undefined;
  const explanation = [explain(diagnosis, `pod/${joiner.podName}`, member), wayOut(joiner, state) ?? []]
    .flat()
    .join(', or ');
  const message = `${joiner.podName} cannot join: ${explanation}. The other members are not affected`;
  return { reason: 'JoinBlocked', message };
}

/** What these joining members wait for, as a clause. */
export function joinProgress({ members }: ClusterState, joiners: readonly MemberSlot[]): string {
  const started = members.filter(({ slot }) => isAmong(joiners, slot));
  if (started.length > 0) return `waiting for ${listAbsent(started)}`;
  return `waiting until ${joiners.length === 1 ? 'it has' : 'they have'} synchronized`;
}

/** How a person ends a change of `spec.replicas`; undefined if there is no such way. */
export function undoScaling({ cluster: { spec }, voters: { length } }: ClusterState): string | undefined {
  if (length % 2 === 0) return length < spec.replicas ? `lower spec.replicas (${spec.replicas})` : undefined;
  return length === spec.replicas ? undefined : `set spec.replicas back to ${length}`;
}

function wayOut({ role, serverId }: MemberSlot, state: ClusterState): string | undefined {
  const { cluster, members, wanted } = state;
  const newVolume = adviseNewVolume(state, serverId);
  if (newVolume !== undefined) return newVolume;
  const replaced = members.find((one) => one.isListed && one.slot.role === role && !isAmong(wanted, one.slot));
  if (replaced !== undefined)
    return replaced.isInSync ? undefined : `repair ${replaced.slot.podName}, so that no stand-in is needed`;
  if (role === 'observer') return `lower spec.observers.replicas (${cluster.spec.observers.replicas})`;
  if (state.voters.length > 0) return undoScaling(state);
  return 'check spec.bootstrap.join, and the network and certificates of both clusters';
}

/** Whether a joining member has failed, or has not synchronized within `timeoutMs`. */
function hasJoinTimedOut(
  { pod, hasLivePod, isInSync, diagnosis, podRejection }: Member,
  timeoutMs: number,
  now: string,
): boolean {
  if (podRejection !== undefined) return true;
  if (pod === undefined || isInSync) return false;
  if (!hasLivePod) return diagnosis !== undefined;
  const hasFailed =
    diagnosis !== undefined && !['NotReady', 'Unschedulable', 'MountFailed'].includes(diagnosis.problem);
  if (hasFailed) return unchangedMs(pod, now) >= ABSENCE_GRACE_PERIOD_MS;
  if (pod.status?.phase === 'Pending') return unchangedMs(pod, now) >= PROVISIONING_TIMEOUT_MS;
  const startedAt = runningSince(pod);
  return unchangedMs(pod, now) >= timeoutMs && (startedAt === undefined || elapsedMs(startedAt, now) >= timeoutMs);
}
