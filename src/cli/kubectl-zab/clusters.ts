import type { MemberStatus } from '../../api/cluster-status.ts';
import { COORDINATION_CLUSTER, type CoordinationCluster } from '../../api/coordination-cluster.ts';
import type { KubeObject, ResourceType } from '../../api/objects.ts';
import { invalidArgument } from '../command-line/arguments.ts';
import { CodedError } from '../../common/errors.ts';
import type { Pod } from '../../operator/resources/kubernetes.ts';
import { selectorString } from '../../operator/resources/names.ts';
import type { Kubectl } from './kubectl.ts';

/** The cluster that a command is about. */
export interface Target {
  readonly kubectl: Kubectl;
  readonly cluster: CoordinationCluster;
}

/** The member that a command is about. */
export interface MemberTarget extends Target {
  readonly member: MemberStatus;
}

/** The name of a kind for kubectl. Short names such as `cc` can belong to several groups. */
export function resourceName({ plural, group }: ResourceType): string {
  return `${plural}.${group}`;
}

/** The clusters of the namespace. They are not validated, so that the plugin also works with a newer operator. */
export function listClusters(kubectl: Kubectl): Promise<CoordinationCluster[]> {
  return kubectl.list(resourceName(COORDINATION_CLUSTER));
}

/** The cluster with this name; without a name, the only one of the namespace. */
export async function findCluster(kubectl: Kubectl, name: string | undefined): Promise<Target> {
  if (name !== undefined) return { kubectl, cluster: await kubectl.get(resourceName(COORDINATION_CLUSTER), name) };
  const clusters = await listClusters(kubectl);
  const [cluster] = clusters;
  if (cluster === undefined)
    throw invalidArgument('the namespace has no CoordinationCluster; choose another one with --namespace');
  if (clusters.length === 1) return { kubectl, cluster };
  throw invalidArgument(`the namespace has several clusters; name one of ${clusters.map(nameOf).join(', ')}`);
}

/** The member with this pod name, which is unique in a namespace. */
export async function findMember(kubectl: Kubectl, name: string): Promise<MemberTarget> {
  const all = (await listClusters(kubectl)).flatMap((cluster) =>
    membersOf(cluster).map((member) => ({ kubectl, cluster, member })),
  );
  const found = all.find(({ member }) => member.name === name);
  if (found !== undefined) return found;
  const remedy =
    all.length === 0
      ? 'choose another one with --namespace'
      : `name one of ${all.map(({ member }) => member.name).join(', ')}`;
  throw invalidArgument(`the namespace has no member ${name}; ${remedy}`);
}

/** The members as the operator last observed them. */
export function membersOf({ status }: CoordinationCluster): readonly MemberStatus[] {
  return status?.members ?? [];
}

/** The name of an object. */
export function nameOf({ metadata }: KubeObject): string {
  return metadata.name;
}

/** The pods of the members. */
export function listPods({ kubectl, cluster }: Target): Promise<Pod[]> {
  return kubectl.list('pods', `--selector=${selectorString(cluster)}`);
}

/** Sets an annotation of the cluster; null removes it. */
export async function annotate({ kubectl, cluster }: Target, key: string, value: string | null): Promise<void> {
  const patch = JSON.stringify({ metadata: { annotations: { [key]: value } } });
  await kubectl.run(['patch', resourceName(COORDINATION_CLUSTER), nameOf(cluster), '--type=merge', `--patch=${patch}`]);
}

/** Rejects a request that the operator would carry out only at some later time, when it is no longer expected. */
export function requireActive(cluster: CoordinationCluster): void {
  for (const field of ['paused', 'hibernated'] as const) {
    if (cluster.spec[field]) throw rejected(`${nameOf(cluster)} is ${field}; set spec.${field} to false first`);
  }
}

/** The error for an operation that the state of the cluster does not permit. */
export function rejected(message: string): CodedError {
  return new CodedError('ZK_OPERATION_REJECTED', message);
}
