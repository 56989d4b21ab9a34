import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { JobOptions } from '../../../api/jobs.ts';
import { parseQuantity } from '../../../common/quantity.ts';

// Kubernetes rejects a request above its limit. So each default yields to the amount that the manifest has on the other side.

type Resources = NonNullable<NonNullable<JobOptions>['resources']>;
type Amount = string | number;

/** CPU and memory of a container that runs `zabctl`. */
export function zabctlResources({ requests, limits }: Resources = {}, defaultMemoryLimit: Amount = '512Mi'): Resources {
  return {
    requests: {
      cpu: requests?.cpu ?? atMost('50m', limits?.cpu),
      memory: requests?.memory ?? atMost('128Mi', limits?.memory),
    },
    limits: { ...limits, memory: limits?.memory ?? atLeast(defaultMemoryLimit, requests?.memory) },
  };
}

/** Options whose default memory limit is that of the members. A snapshot is streamed, but the replay of an archive holds the tree. */
export function withMemoryForTree({ spec }: CoordinationCluster, options: JobOptions): JobOptions {
  return { ...options, resources: zabctlResources(options?.resources, spec.resources.limits?.['memory']) };
}

function atMost(amount: Amount, bound: Amount = amount): Amount {
  return exceeds(amount, bound) ? bound : amount;
}

function atLeast(amount: Amount, bound: Amount = amount): Amount {
  return exceeds(bound, amount) ? bound : amount;
}

function exceeds(amount: Amount, other: Amount): boolean {
  return parseQuantity(String(amount)) > parseQuantity(String(other));
}
