import type { TakeOverStatus } from '../../../api/take-over.ts';
import type { ServerProbe } from '../../../common/source-ensemble.ts';
import type { ConfigMap, Pod } from '../../resources/kubernetes.ts';
import type { SuperUser } from '../../resources/operator-secret.ts';
import type { SourceService, SourceSet } from '../../resources/take-over/source-objects.ts';
import type { Report, Step } from '../model.ts';

/** What was observed of the source. Nothing in it comes from a cache. */
export interface ObservedSource {
  /** The StatefulSet that has the source's name at present. */
  readonly set?: SourceSet | undefined;
  /** The pods with its names, with or without an owner. */
  readonly pods: readonly Pod[];
  readonly services: readonly SourceService[];
  /** The ConfigMaps that the take-over has created. */
  readonly configMaps: readonly ConfigMap[];
  /** The content of the ConfigMaps that the source refers to. Only read before the take-over starts. */
  readonly files: Readonly<Record<string, string>>;
  /** From `credentialsSecret`, if that consents. */
  readonly credentials?: SuperUser | undefined;
  /** The servers of the source and of the cluster that answered, by the name of the pod or by address. */
  readonly probes: ReadonlyMap<string, ServerProbe>;
  /** The advertised hosts of `spec.multiCluster` at which no member answered. */
  readonly unreachableHosts?: readonly string[];
}

/** The next action towards a goal. Functions that return one return undefined once their goal is reached. */
export interface Action {
  readonly report: Report;
  readonly steps?: readonly Step[];
}

/** An action with what to record after it. */
export interface Decision extends Action {
  readonly record?: TakeOverStatus | undefined;
}

/** An action that needs no person. */
export function proceed(message: string, steps: readonly Step[] = []): Action {
  return { report: { reason: 'TakingOver', message }, steps };
}

/** No action, and why. */
export function hold(reason: Report['reason'], message: string): Action {
  return { report: { reason, message } };
}
