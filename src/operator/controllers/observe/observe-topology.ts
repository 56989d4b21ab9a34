import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { PLACE_LABELS, type Level, type Topology } from '../../plan/model/observed.ts';
import type { Pod } from '../../resources/kubernetes.ts';
import { allMemberSlots } from '../../resources/names.ts';
import type { NodeReader, Taint } from './node-reader.ts';

type Scheduling = CoordinationCluster['spec']['scheduling'];

/** Reads where the members run, and whether voters that share a node or zone have an alternative. */
export async function observeTopology(
  cluster: CoordinationCluster,
  pods: readonly Pod[],
  nodes: Pick<NodeReader, 'find'>,
): Promise<Topology> {
  const entries = await Promise.all(
    pods.map(async ({ metadata, spec }) => {
      const [node] =
        spec?.nodeName === undefined ? [] : await nodes.find({ fieldSelector: `metadata.name=${spec.nodeName}` });
      return (
        node &&
        ([metadata.name, { node: node.labels[PLACE_LABELS.node], zone: node.labels[PLACE_LABELS.zone] }] as const)
      );
    }),
  );
  const places = new Map(entries.filter((entry) => entry !== undefined));
  const voters = allMemberSlots(cluster).filter(({ role }) => role === 'participant');
  const vacant = new Set<Level>();
  for (const level of ['node', 'zone'] as const) {
    const taken = voters.flatMap(({ podName }) => places.get(podName)?.[level] ?? []);
    const distinct = [...new Set(taken)].sort();
    if (distinct.length === taken.length) continue;
    const elsewhere = `${PLACE_LABELS[level]},${PLACE_LABELS[level]} notin (${distinct.join(',')})`;
    if (await hasAllowedNode(cluster.spec.scheduling, elsewhere, nodes)) vacant.add(level);
  }
  return { places, vacant };
}

/** A node that is cordoned or not ready has a taint for that. */
async function hasAllowedNode(
  { nodeSelector = {}, affinity, tolerations = [] }: Scheduling,
  elsewhere: string,
  nodes: Pick<NodeReader, 'find'>,
): Promise<boolean> {
  const selected = Object.entries(nodeSelector).map(([key, value]) => `${key}=${value}`);
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [{}];
  const isTolerated = (taint: Taint): boolean =>
    taint.effect === 'PreferNoSchedule' ||
    tolerations.some(
      ({ key = '', operator, value = '', effect = taint.effect }) =>
        effect === taint.effect &&
        (key === '' || key === taint.key) &&
        (operator === 'Exists' || value === (taint.value ?? '')),
    );
  // A term with fields names its nodes, so the manifest has chosen the places.
  for (const { matchExpressions = [] } of terms.filter(({ matchFields }) => matchFields === undefined)) {
    const required = matchExpressions.map(({ key, operator, values = [] }) =>
      SELECTORS[operator](key, values.join(',')),
    );
    const found = await nodes.find({ labelSelector: [elsewhere, ...selected, ...required].join(',') });
    if (found.some(({ taints }) => taints.every(isTolerated))) return true;
  }
  return false;
}

/** The operators of a node affinity, in the syntax of label selectors. */
const SELECTORS = {
  In: (key, values) => `${key} in (${values})`,
  NotIn: (key, values) => `${key} notin (${values})`,
  Exists: (key) => key,
  DoesNotExist: (key) => `!${key}`,
  Gt: (key, value) => `${key}>${value}`,
  Lt: (key, value) => `${key}<${value}`,
} satisfies Record<string, (key: string, values: string) => string>;
