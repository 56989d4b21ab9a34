import { parseQuantity } from '../../plan/shared/quantity.ts';
import type { PodTemplate } from '../../resources/kubernetes.ts';

// The filters of kube-scheduler that the operator's pods can meet. All pods are members of one ensemble, so each label
// selector matches all of them. e2e/interop/scheduler.test.ts compares the decisions with those of a real scheduler.

export const HOST_LABEL = 'kubernetes.io/hostname';
export const ZONE_LABEL = 'topology.kubernetes.io/zone';

/** What the scheduler knows of a node. */
export interface Candidate {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  /** It is cordoned or not ready. */
  readonly isTainted: boolean;
  readonly memoryBytes: number;
}

/** What a pod requires of its node. */
export interface Demand {
  readonly memoryBytes: number;
  /** The topology keys of its required anti-affinity. */
  readonly antiAffinity: readonly string[];
  /** Its constraints with `DoNotSchedule`. */
  readonly spread: readonly { readonly key: string; readonly maxSkew: number; readonly honorsTaints: boolean }[];
  /** From its node selector, and from the affinities of its volumes. */
  readonly labels: readonly (readonly [key: string, value: string])[];
}

/** A pod that has a node. */
export interface Placed {
  readonly nodeName: string;
  readonly demand: Demand;
  /** It keeps its memory and its anti-affinity, but does not count for the spread. */
  readonly isTerminating: boolean;
}

/** What the template of a pod requires, without its volumes. */
export function demandOf({
  containers,
  affinity,
  topologySpreadConstraints = [],
  nodeSelector = {},
}: PodTemplate['spec']): Demand {
  const terms = affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  return {
    memoryBytes: parseQuantity(String(containers[0].resources.requests?.['memory'] ?? '0')),
    antiAffinity: terms.map(({ topologyKey }) => topologyKey),
    spread: topologySpreadConstraints
      .filter(({ whenUnsatisfiable }) => whenUnsatisfiable === 'DoNotSchedule')
      .map(({ topologyKey: key, maxSkew, nodeTaintsPolicy }) => ({
        key,
        maxSkew,
        honorsTaints: nodeTaintsPolicy === 'Honor',
      })),
    labels: Object.entries(nodeSelector),
  };
}

/** The nodes that can run the pod. */
export function feasibleNodes<Node extends Candidate>(
  demand: Demand,
  nodes: readonly Node[],
  placed: readonly Placed[],
): Node[] {
  const objection = firstObjection(demand, nodes, placed);
  return nodes.filter((node) => objection(node) === undefined);
}

/** The message of the condition `PodScheduled` of a pod without a node. Only the rules about other pods have their real words. */
export function explainWaiting(demand: Demand, nodes: readonly Candidate[], placed: readonly Placed[]): string {
  const objections = new Set(nodes.map(firstObjection(demand, nodes, placed)));
  const rules = [NOT_SPREAD, NOT_APART].filter((rule) => objections.has(rule));
  return [NO_NODE, ...rules].join(', ');
}

export const NO_NODE = 'no nodes are available';
const NOT_SPREAD = "node(s) didn't match pod topology spread constraints";
const NOT_APART = "node(s) didn't match pod anti-affinity rules";

/** Names the first filter that rejects a node, in the order of kube-scheduler. */
function firstObjection<Node extends Candidate>(
  demand: Demand,
  nodes: readonly Node[],
  placed: readonly Placed[],
): (node: Node) => string | undefined {
  const podsOn = (hosts: readonly Node[]): Placed[] =>
    placed.filter(({ nodeName }) => hosts.some(({ name }) => name === nodeName));
  const beside = (node: Node, key: string, among = nodes): Placed[] =>
    podsOn(among.filter(({ labels }) => labels[key] === node.labels[key]));
  const hasRoom = (node: Node): boolean =>
    podsOn([node]).reduce((sum, pod) => sum + pod.demand.memoryBytes, demand.memoryBytes) <= node.memoryBytes;
  // The anti-affinity of the pods that run counts too.
  const isApart = (node: Node): boolean =>
    placed.every((pod) =>
      [...demand.antiAffinity, ...pod.demand.antiAffinity].every((key) => !beside(node, key).includes(pod)),
    );
  const isSpread = (node: Node): boolean =>
    demand.spread.every(({ key, maxSkew, honorsTaints }) => {
      const counted = nodes.filter(({ isTainted }) => !honorsTaints || !isTainted);
      const count = (one: Node): number => beside(one, key, counted).filter((pod) => !pod.isTerminating).length;
      return count(node) + 1 - Math.min(...counted.map(count)) <= maxSkew;
    });
  return (node) => {
    const fits = !node.isTainted && demand.labels.every(([key, value]) => node.labels[key] === value) && hasRoom(node);
    if (!fits) return 'the node does not fit';
    if (!isSpread(node)) return NOT_SPREAD;
    return isApart(node) ? undefined : NOT_APART;
  };
}
