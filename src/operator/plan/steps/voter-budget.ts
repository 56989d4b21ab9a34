import { disruptionBudget } from '../../resources/disruption-budget.ts';
import { isSameJson } from '../../resources/fingerprint.ts';
import type { PodDisruptionBudget } from '../../resources/kubernetes.ts';
import { memberSlots, type MemberSlot } from '../../resources/names.ts';
import type { Step } from '../model/result.ts';
import { apply, findObject } from '../shared/objects.ts';
import type { ClusterState } from '../state/cluster-state.ts';

/**
 * Applies the disruption budget of the voters, which must precede their StatefulSet. If only the surplus pods in it change, a rejection
 * does not stop the plan: without that change, the budget is too wide just until those pods terminate.
 *
 * @param pods The replicas that the StatefulSet is about to get.
 */
export function applyBudget({ cluster, members, setAside, observed }: ClusterState, pods: number): Step {
  const counted = new Set(memberSlots(cluster, { participant: pods, observer: 0 }).map(({ podName }) => podName));
  // Kubernetes expects the present replicas. Allowing for a pod beyond them would let a drain take a voter until the StatefulSet has grown.
  const presentPods = observed.statefulSet?.spec.replicas ?? 0;
  const { expected = [], awaited = [] } = Object.groupBy(
    setAside.flatMap(({ slot }) => (counted.has(slot.podName) ? slot : [])),
    ({ index }) => (presentPods === 0 || index < presentPods ? 'expected' : 'awaited'),
  );
  const budgetWithout = (names: readonly string[]): PodDisruptionBudget => {
    const surplus = names.filter((name) => !counted.has(name));
    // In a hibernation, all voters end, and the budget protects them until then.
    const uncounted = pods === 0 ? [] : [...namesOf(awaited), ...surplus];
    return disruptionBudget(cluster, pods, namesOf(expected), uncounted);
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

function namesOf(slots: readonly MemberSlot[]): string[] {
  return slots.map(({ podName }) => podName);
}
