import type { KubeObject, ResourceType } from '../../../api/objects.ts';
import { isForbidden } from '../../kube/client/errors.ts';
import type { KubeClient } from '../../kube/client/kube-client.ts';
import { PLACE_LABELS, type NodePlace, type Observed } from '../../plan/model/observed.ts';
import { isUnschedulable } from '../../plan/shared/pod-diagnosis.ts';
import { isPodReady, type PersistentVolumeClaim, type Pod } from '../../resources/kubernetes.ts';
import { SELECTED_NODE_ANNOTATION } from '../../resources/names.ts';
import { NODE, type Node } from './node-reader.ts';

const PERSISTENT_VOLUME: ResourceType = {
  group: '',
  version: 'v1',
  plural: 'persistentvolumes',
  kind: 'PersistentVolume',
};

type Reader = Pick<KubeClient, 'get' | 'list'>;

/** Selects nodes; see core/v1 of Kubernetes. */
interface NodeSelectorTerm {
  readonly matchExpressions?: readonly MatchExpression[];
}

interface MatchExpression {
  readonly key: string;
  readonly operator: string;
  readonly values?: readonly string[];
}

/** A PersistentVolume, reduced to the nodes that can use it. */
interface PersistentVolume extends KubeObject {
  readonly spec?: {
    readonly nodeAffinity?: { readonly required?: { readonly nodeSelectorTerms?: readonly NodeSelectorTerm[] } };
  };
}

/** The present nodes that may be able to use a volume. If there are none, a future one may, unless the volume's own node is gone. */
type VolumeLocation = readonly (Node & { readonly holdsVolume: boolean })[] | 'anywhere' | 'onLostNode';

/** The node controller sets these while a node is down. */
const UNREADY_TAINTS = ['node.kubernetes.io/unreachable', 'node.kubernetes.io/not-ready'];
const CORDON_TAINT = 'node.kubernetes.io/unschedulable';

/** So many nodes show whether a label names its node. */
const SAMPLE_SIZE = 20;

/**
 * Finds the nodes that can use the volumes of unschedulable pods. A volume that no node can use is on a node that no longer exists, or in a
 * zone without nodes. A node that is down still exists. Both sets are empty if the operator may not read volumes and nodes.
 */
export async function observeUnusableClaims(
  claims: readonly PersistentVolumeClaim[],
  pods: readonly Pod[],
  { client }: { readonly client: Reader },
): Promise<Pick<Observed, 'claimsOnLostNodes' | 'unreachableClaims' | 'nodesOfVolumes'>> {
  const waiting = new Set(pods.filter(isUnschedulable).map(({ metadata }) => metadata.name));
  const result = {
    claimsOnLostNodes: new Set<string>(),
    unreachableClaims: new Set<string>(),
    nodesOfVolumes: new Map<string, NodePlace[]>(),
  };
  const unpinned = new Set<string>();
  for (const claim of claims) {
    const { name, annotations } = claim.metadata;
    const podName = name.slice(name.indexOf('-') + 1);
    if (!waiting.has(podName) || claim.spec.volumeName === undefined || claim.status?.phase === 'Lost') continue;
    const selectedNode = annotations?.[SELECTED_NODE_ANNOTATION];
    const location = await unlessForbidden(locateVolume(claim.spec.volumeName, selectedNode, client));
    if (location === 'onLostNode') result.claimsOnLostNodes.add(name);
    else if (location === 'anywhere') unpinned.add(podName);
    else if (location !== undefined) {
      if (location.length === 0) result.unreachableClaims.add(name);
      pin(result.nodesOfVolumes, podName, openPlaces(location));
    } else if (selectedNode !== undefined) pin(result.nodesOfVolumes, podName, [{ name: selectedNode }]);
  }
  const occupied = pods.flatMap(({ spec }) => (spec?.nodeName === undefined ? [] : { name: spec.nodeName }));
  for (const podName of unpinned) result.nodesOfVolumes.getOrInsert(podName, occupied);
  return result;
}

/** The volumes of data and log may be of different classes. The one that fewer nodes can use decides, or else a local one. */
function pin(nodesOfVolumes: Map<string, NodePlace[]>, podName: string, places: NodePlace[]): void {
  const { length } = nodesOfVolumes.getOrInsert(podName, places);
  const isLocal = places.some(({ holdsVolume }) => holdsVolume);
  if (places.length < length || (places.length === length && isLocal)) nodesOfVolumes.set(podName, places);
}

function openPlaces(nodes: Exclude<VolumeLocation, string>): NodePlace[] {
  return nodes
    .filter((node) => !hasTaint(node, [...UNREADY_TAINTS, CORDON_TAINT]))
    .map(({ metadata, holdsVolume }) => ({
      name: metadata.name,
      zone: metadata.labels?.[PLACE_LABELS.zone],
      holdsVolume,
    }));
}

/** Those nodes of pods that are not ready which are down or gone. Undefined if the operator may not list nodes. */
export async function observeUnreadyNodes(pods: readonly Pod[], client: Reader): Promise<Observed['unreadyNodes']> {
  const unready = new Set<string>();
  for (const name of pods.flatMap((pod) => (isPodReady(pod) ? [] : (pod.spec?.nodeName ?? [])))) {
    const found = await unlessForbidden(client.list<Node>(NODE, { fieldSelector: `metadata.name=${name}` }));
    if (found === undefined) return undefined;
    if (found.items.every((node) => hasTaint(node, UNREADY_TAINTS))) unready.add(name);
  }
  return unready;
}

function hasTaint({ spec }: Node, keys: readonly string[]): boolean {
  return spec?.taints?.some(({ key }) => keys.includes(key)) ?? false;
}

async function unlessForbidden<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (isForbidden(error)) return undefined;
    throw error;
  }
}

/** Lists matching nodes only, because there may be thousands. Undefined if the affinity has only operators that are not understood. */
async function locateVolume(
  name: string,
  selectedNode: string | undefined,
  client: Reader,
): Promise<VolumeLocation | undefined> {
  const volume = await client.get<PersistentVolume>(PERSISTENT_VOLUME, undefined, name);
  const terms = volume?.spec?.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  if (terms.length === 0) return volume && 'anywhere';
  const selectors = terms.map(({ matchExpressions = [] }) => matchExpressions.flatMap(toLabelSelector).join(','));
  if (selectors.includes('')) return undefined;
  const lists = await Promise.all(selectors.map((labelSelector) => client.list<Node>(NODE, { labelSelector })));
  const nodes = lists.flatMap(({ items }) => items);
  if (nodes.length > 0)
    return nodes.map((node) => Object.assign({}, node, { holdsVolume: terms.every((term) => namesOnly(term, node)) }));
  for (const term of terms) if (!(await namesLostNodes(term, selectedNode, client))) return [];
  return 'onLostNode';
}

function namesOnly({ matchExpressions = [] }: NodeSelectorTerm, { metadata: { name, labels = {} } }: Node): boolean {
  const names = new Set([name, labels[PLACE_LABELS.node]]);
  return matchExpressions.some(({ operator, values = [] }) => operator === 'In' && names.has(values.join()));
}

/** A term that does not name nodes may match a future one, for instance in the same zone. */
async function namesLostNodes(
  { matchExpressions = [] }: NodeSelectorTerm,
  selectedNode: string | undefined,
  client: Reader,
): Promise<boolean> {
  for (const expression of matchExpressions.filter(({ operator }) => operator === 'In')) {
    const { key, values = [] } = expression;
    const namesNodes = key === PLACE_LABELS.node || values.join() === selectedNode || (await isNameLabel(key, client));
    if (!namesNodes) continue;
    // A node that has just registered lacks the label of a CSI driver until that driver has started.
    const scopes = [
      { labelSelector: toLabelSelector(expression).join() },
      ...values.map((value) => ({ fieldSelector: `metadata.name=${value}` })),
    ];
    const lists = await Promise.all(scopes.map((scope) => client.list(NODE, scope)));
    return lists.every(({ items }) => items.length === 0);
  }
  return false;
}

/** A local CSI driver has a topology key of its own, whose value is the name of the node. */
async function isNameLabel(key: string, client: Reader): Promise<boolean> {
  const { items } = await client.list(NODE, { labelSelector: key, itemsMax: SAMPLE_SIZE });
  return (
    items.length > 0 &&
    items.every(({ metadata: { name, labels = {} } }) => [name, labels[PLACE_LABELS.node]].includes(labels[key]))
  );
}

/** The expression as part of a label selector; empty for operators that volumes do not use. */
function toLabelSelector({ key, operator, values = [] }: MatchExpression): string[] {
  if (operator === 'In' && values.length > 0) return [`${key} in (${values.join(',')})`];
  return operator === 'Exists' ? [key] : [];
}
