import { disruptionBudget } from '../../resources/disruption-budget.ts';
import { isSameJson } from '../../resources/fingerprint.ts';
import type { PodDisruptionBudget } from '../../resources/kubernetes.ts';
import { memberSlots } from '../../resources/names.ts';
import type { Step } from '../model/result.ts';
import { apply, findObject } from '../shared/objects.ts';
import type { ClusterState } from '../state/cluster-state.ts';

/**
 * Applies the disruption budget of the voters, which must precede their StatefulSet. If only the surplus pods in it change, a rejection
 * does not stop the plan: without that change, the budget is too wide just until those pods terminate.
 *
 * @param pods The replicas that the StatefulSet is about to get.
 */
export function applyBudget(state: ClusterState, pods: number): Step {
  const { cluster, members, setAside, setAsideSlots, observed } = state;
  // Kubernetes expects the present replicas until the StatefulSet has grown. A budget for more would let a drain take a second voter.
  // Without any replica, there is no voter to protect yet.
  const presentPods = observed.statefulSet?.spec.replicas ?? 0;
  const participant = presentPods === 0 ? pods : Math.min(pods, presentPods);
  const slots = memberSlots(cluster, { participant, observer: 0 });
  const counted = new Set(slots.map(({ podName }) => podName));
  // Kubernetes also expects the pod of a member that is set aside while that pod is missing.
  const withoutVote = setAsideSlots.map(({ podName }) => podName).filter((name) => counted.has(name));
  const budgetWithout = (names: readonly string[]): PodDisruptionBudget => {
    const surplus = names.filter((name) => !counted.has(name));
    // In a hibernation, all voters end, and the budget protects them until then.
    return disruptionBudget(cluster, pods, withoutVote, pods === 0 ? [] : surplus);
  };
  const running = [...members, ...setAside].flatMap(({ slot, hasLivePod, pod }) =>
    slot.role === 'participant' && hasLivePod && pod?.status?.phase === 'Running' ? slot.podName : [],
  );
  const budget = budgetWithout(running);
  const { spec } = (findObject(observed.existing, 'PodDisruptionBudget', budget.metadata.name) ??
    {}) as Partial<PodDisruptionBudget>;
  const excluded = spec?.selector.matchExpressions?.[1]?.values ?? [];
  const isOptional = isSameJson(spec, budgetWithout(excluded).spec);
  return isOptional ? { ...apply(budget), branch: 'surplusPods' } : apply(budget);
}
