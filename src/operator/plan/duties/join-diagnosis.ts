import type { MemberSlot } from '../../resources/names.ts';
import type { Report } from '../model/report.ts';
import { explain, NOT_READY_TIMEOUT_MS, type Diagnosis } from '../shared/pod-diagnosis.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { hasJoinTimedOut } from '../state/member-health.ts';

/**
 * Why a joining member will not join without help, and what to do; undefined if it may just need time. The ensemble keeps serving, and
 * the member joins by itself once the cause is gone.
 *
 * @param wayOut What a person can do instead. Default: undo the scaling.
 */
export function diagnoseJoin(
  joiner: MemberSlot,
  state: ClusterState,
  wayOut = undo(joiner, state),
): Report | undefined {
  const { cluster, members, observed, now } = state;
  const member = members.find(({ slot }) => slot.podName === joiner.podName);
  const creationError = observed.podCreationErrors?.get(joiner.podName);
  let diagnosis: Diagnosis | undefined;
  if (member?.pod === undefined) {
    diagnosis = creationError === undefined ? undefined : { problem: 'PodRejected', detail: creationError };
  } else {
    // The leader gives up on a learner that does not synchronize within initLimit.
    const initLimitMs = cluster.spec.initLimitTicks * cluster.spec.tickTimeMs;
    if (hasJoinTimedOut(member, NOT_READY_TIMEOUT_MS + initLimitMs, now)) {
      diagnosis = member.diagnosis ?? { problem: 'NotReady', detail: '' };
    }
  }
  if (diagnosis === undefined) return undefined;
  const explanation = explain(diagnosis, `pod/${joiner.podName}`);
  const message = `${joiner.podName} cannot join: ${explanation}, or ${wayOut}. The other members are not affected`;
  return { reason: 'JoinBlocked', message };
}

function undo({ role }: MemberSlot, { cluster: { spec }, members }: ClusterState): string {
  if (role === 'observer') return `lower spec.observers.replicas (${spec.observers.replicas})`;
  const { length } = members.filter(({ isVoter }) => isVoter);
  if (length === 0) return 'check spec.bootstrap.join, and the network and certificates of both clusters';
  return length % 2 === 1 ? `set spec.replicas back to ${length}` : `lower spec.replicas (${spec.replicas})`;
}
