import type { Restrictions } from '../../../api/restrictions.ts';

/** What the operator was started with. */
export interface PlanSettings {
  /** The server's image for clusters that name none. */
  readonly defaultImage: string;
  /** What manifests may name. */
  readonly restrictions?: Restrictions | undefined;
  /** The namespace of the operator's pods, which NetworkPolicies admit. */
  readonly operatorNamespace: string;
  /** The DNS domain of the operator's own pod, if it runs in one. */
  readonly clusterDomain?: string | undefined;
}
