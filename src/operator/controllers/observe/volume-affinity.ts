import type { KubeObject, ResourceType } from '../../../api/objects.ts';
import type { KubeClient } from '../../kube/client/kube-client.ts';
import { isForbidden } from '../../kube/client/errors.ts';
import type { Observed } from '../../plan/model/observed.ts';
import type { PersistentVolumeClaim, Pod } from '../../resources/kubernetes.ts';
import { NODE } from './node-reader.ts';

const PERSISTENT_VOLUME: ResourceType = {
  group: '',
  version: 'v1',
  plural: 'persistentvolumes',
  kind: 'PersistentVolume',
};

/** The label by which local volumes name their node. */
const HOST_NAME_LABEL = 'kubernetes.io/hostname';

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

/** Why no node can use a volume: its own node is gone, or no present node fits but a future one may. */
type VolumeLocation = 'onLostNode' | 'unreachable';

/**
 * Finds the claims whose volume no node can use: it is on a node that no longer exists, or in a zone without nodes. Only claims of
 * unschedulable pods are looked up. A node that is down still exists. Both sets are empty if the operator may not read volumes and
 * nodes.
 */
export async function observeUnusableClaims(
  claims: readonly PersistentVolumeClaim[],
  pods: readonly Pod[],
  { client }: { readonly client: Reader },
): Promise<Pick<Observed, 'claimsOnLostNodes' | 'unreachableClaims'>> {
  const waiting = new Set(pods.filter(isUnschedulable).map(({ metadata }) => metadata.name));
  const asked = claims.filter(({ metadata: { name } }) => waiting.has(name.slice(name.indexOf('-') + 1)));
  const found = await Promise.all(asked.map(async (claim) => await locateVolume(claim, client)));
  const namesOf = (where: VolumeLocation): ReadonlySet<string> =>
    new Set(asked.filter((_, index) => found[index] === where).map(({ metadata }) => metadata.name));
  return { claimsOnLostNodes: namesOf('onLostNode'), unreachableClaims: namesOf('unreachable') };
}

function isUnschedulable({ status }: Pod): boolean {
  return status?.conditions?.some(({ type, status: value }) => type === 'PodScheduled' && value === 'False') ?? false;
}

/** Undefined if a present node may be able to use the volume. */
async function locateVolume(
  { spec: { volumeName } }: PersistentVolumeClaim,
  client: Reader,
): Promise<VolumeLocation | undefined> {
  if (volumeName === undefined) return undefined;
  try {
    const volume = await client.get<PersistentVolume>(PERSISTENT_VOLUME, undefined, volumeName);
    const terms = volume?.spec?.nodeAffinity?.required?.nodeSelectorTerms ?? [];
    if (terms.length === 0) return undefined;
    for (const term of terms) if (await mayMatchNode(term, client)) return undefined;
    for (const term of terms) if (!(await namesLostNodes(term, client))) return 'unreachable';
    return 'onLostNode';
  } catch (error) {
    if (isForbidden(error)) return undefined;
    throw error;
  }
}

/** False only if certainly no node matches: expressions with other operators may match any. */
async function mayMatchNode({ matchExpressions = [] }: NodeSelectorTerm, client: Reader): Promise<boolean> {
  const understood = matchExpressions.flatMap(toLabelSelector);
  return understood.length === 0 || (await hasNode(understood.join(','), client));
}

/** A term that does not name nodes may match a future one, for instance in the same zone. */
async function namesLostNodes({ matchExpressions = [] }: NodeSelectorTerm, client: Reader): Promise<boolean> {
  const named = matchExpressions.find(({ key, operator }) => key === HOST_NAME_LABEL && operator === 'In');
  const [hosts] = named === undefined ? [] : toLabelSelector(named);
  return hosts !== undefined && !(await hasNode(hosts, client));
}

/** Lists matching nodes only: there may be thousands, and this runs in every reconcile of a cluster with an unschedulable pod. */
async function hasNode(labelSelector: string, client: Reader): Promise<boolean> {
  return (await client.list(NODE, { labelSelector })).items.length > 0;
}

/** The expression as part of a label selector; empty for operators that volumes do not use. */
function toLabelSelector({ key, operator, values = [] }: MatchExpression): string[] {
  if (operator === 'In' && values.length > 0) return [`${key} in (${values.join(',')})`];
  return operator === 'Exists' ? [key] : [];
}
