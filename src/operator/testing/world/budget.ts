import { ApiError } from '../../kube/client/errors.ts';
import type { Step } from '../../plan/model/result.ts';
import { isTerminating } from '../../plan/shared/objects.ts';
import type { FakeKubernetes } from '../../plan/testing/fake-kubernetes.ts';
import { statefulSetOf, type FakePod } from '../../plan/testing/fake-pod.ts';
import { isPodReady, type PodDisruptionBudget } from '../../resources/kubernetes.ts';

const KEY = 'PodDisruptionBudget/test';

/** The disruption controller for the budget of the voters, after disruption.go. */
export class DisruptionController {
  readonly #kubernetes: FakeKubernetes;
  #last: PodDisruptionBudget['status'];

  constructor(kubernetes: FakeKubernetes) {
    this.#kubernetes = kubernetes;
  }

  /** The ready pods that the budget selects. */
  get healthyPods(): FakePod[] {
    const [, excluded] = this.#budget?.spec.selector.matchExpressions ?? [];
    return [...this.#kubernetes.pods.values()].filter((pod) => {
      const { name } = pod.metadata;
      return statefulSetOf(name) === 'test' && excluded?.values?.includes(name) !== true && isPodReady(pod);
    });
  }

  /** How many ready pods the API server would evict now. */
  get disruptionsAllowed(): number {
    const [budget, set] = [this.#budget, this.#kubernetes.statefulSet('test')];
    if (budget === undefined || set === undefined || isTerminating(set)) return 0;
    return Math.max(0, this.healthyPods.length - Math.max(0, set.spec.replicas - budget.spec.maxUnavailable));
  }

  /** @throws ApiError 429 for an eviction that the budget does not allow */
  admit(step: Step): void {
    if (step.do === 'delete' && step.isEviction === true && this.disruptionsAllowed === 0)
      throw new ApiError('eviction', 429, { details: { causes: [{ reason: 'DisruptionBudget' }] } });
  }

  /** Writes the status of the budget. */
  run(): void {
    const { objects, now } = this.#kubernetes;
    const { disruptionsAllowed } = this;
    if (this.#last?.disruptionsAllowed !== disruptionsAllowed)
      this.#last = { disruptionsAllowed, conditions: [{ lastTransitionTime: now }] };
    const budget = this.#budget;
    if (budget === undefined || budget.status === this.#last) return;
    const updated: PodDisruptionBudget = { ...budget, status: this.#last };
    objects.set(KEY, updated);
  }

  get #budget(): PodDisruptionBudget | undefined {
    return this.#kubernetes.objects.get(KEY) as PodDisruptionBudget | undefined;
  }
}
