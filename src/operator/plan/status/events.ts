import { CLUSTER_REASONS, type ClusterReason, type HealthyReason } from '../../../api/cluster-reasons.ts';
import type { Condition } from '../../../api/common-schemas.ts';
import type { CoordinationClusterStatus } from '../../../api/cluster-status.ts';
import { isFormerCondition } from '../../../api/former-names.ts';
import type { PlannedEvent } from '../model/result.ts';

/** Every cluster begins with it, and nothing has happened by then. */
const INITIAL_REASON = 'NotBootstrapped' satisfies ClusterReason;

/**
 * The Events about a change of the status: one for each reason that no condition had before, and one for a new leader. The recovery of a
 * condition is an Event too, but not a condition that is True from the beginning.
 */
export function statusEvents(
  previous: CoordinationClusterStatus | undefined,
  next: CoordinationClusterStatus,
): readonly PlannedEvent[] {
  const before = new Map(conditionsOf(previous).map((condition) => [condition.type, condition]));
  const known = new Set(conditionsOf(previous).map(({ reason }) => reason)).add(INITIAL_REASON);
  const events: PlannedEvent[] = [];
  for (const { type, status, reason, message } of conditionsOf(next)) {
    // It repeats what another condition says.
    if (type === 'Progressing') continue;
    const isRecovery = status === 'True' && before.get(type)?.status === 'False';
    const isProblem = status === 'False' || reason === 'MembersUnreachable';
    if (known.has(reason) || (!isProblem && !isRecovery)) continue;
    known.add(reason);
    const isWarning = reason in CLUSTER_REASONS && CLUSTER_REASONS[reason as ClusterReason].isWarning;
    events.push({ type: isWarning ? 'Warning' : 'Normal', reason: reason as ClusterReason | HealthyReason, message });
  }
  if (next.leader === undefined || previous?.leader === next.leader) return events;
  const former = previous?.leader === undefined ? '' : `. The previous leader was ${previous.leader}`;
  return [...events, { type: 'Normal', reason: 'LeaderChanged', message: `${next.leader} is the leader${former}` }];
}

function conditionsOf(status: CoordinationClusterStatus | undefined): Condition[] {
  return (status?.conditions ?? []).filter((condition) => !isFormerCondition(condition));
}
