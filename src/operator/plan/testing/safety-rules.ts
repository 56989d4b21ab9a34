import assert from 'node:assert/strict';
import { CLUSTER_REASONS, type ClusterReason } from '../../../api/cluster-reasons.ts';
import type { CoordinationClusterStatus } from '../../../api/cluster-status.ts';
import { VOTERS_MAX, type CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { isFormerCondition } from '../../../api/former-names.ts';
import type { KubeObject } from '../../../api/objects.ts';
import { activeRecovery } from '../../resources/backup/recovery-record.ts';
import { mountsRestoreSource } from '../../resources/backup/restore.ts';
import type { StatefulSet } from '../../resources/kubernetes.ts';
import { DATA_CLAIM, LOG_CLAIM, isFenced } from '../../resources/names.ts';
import { isLarger } from '../shared/quantity.ts';
import { majorityOf } from '../state/members.ts';
import { replacedPods } from '../state/wanted-members.ts';
import { serverId, type FakePod } from './fake-pod.ts';
import type { FaultyCluster } from './faulty-cluster.ts';

// For tests: what the operator must never do. Each rule is checked before the write that it is about.

/** What the rules need to know of a cluster. */
interface CheckedCluster extends Pick<
  FaultyCluster,
  | 'kubernetes'
  | 'ensemble'
  | 'foreignServers'
  | 'claims'
  | 'ownClaims'
  | 'pods'
  | 'statefulSet'
  | 'outdated'
  | 'serving'
  | 'endpoints'
  | 'voters'
  | 'leader'
> {
  readonly resource: CoordinationCluster;
  readonly hasInjector: boolean;
}

/** The ensemble is bootstrapped once, the API server accepts the status, and its fields do not contradict each other. */
export function checkStatus(
  { ownClaims, pods, statefulSet }: CheckedCluster,
  { metadata, spec, status: previous }: CoordinationCluster,
  status: CoordinationClusterStatus,
): void {
  checkConsistency(status);
  const { volumeSize = '0' } = status;
  assert.ok(
    !isLarger(volumeSize, spec.storage.size),
    'status.volumeSize is at most spec.storage.size, as the API server demands',
  );
  const [before, latch] = [previous?.bootstrap, status.bootstrap];
  if (before === undefined || before.id !== metadata.uid) return;
  assert.ok(latch?.id === before.id, 'the latch is kept');
  if (before.phase === 'Completed') assert.deepEqual(latch, before, 'a completed bootstrap stays as it is');
  if (latch.startedAt === before.startedAt && latch.replicas === before.replicas) return;
  const existing = [...ownClaims.map((claim) => claim.metadata.name), ...pods.keys()];
  assert.deepEqual(existing, [], 'a bootstrap is decided anew only where nothing exists');
  assert.equal(statefulSet, undefined, 'a bootstrap is decided anew only where nothing exists');
}

/** No condition contradicts the phase, and there is a message exactly where the cluster is not ready. */
export function checkConsistency({
  phase,
  message,
  conditions: all = [],
  bootstrap,
  recovery,
}: CoordinationClusterStatus): void {
  const conditions = all.filter((condition) => !isFormerCondition(condition));
  const statusOf = (type: string) => conditions.find((condition) => condition.type === type)?.status;
  const shown = JSON.stringify({ phase, message, conditions: conditions.map(({ type, status }) => [type, status]) });
  const isReady = statusOf('Ready') === 'True';
  assert.equal(phase === 'Ready', isReady, `phase Ready if and only if the condition is True: ${shown}`);
  assert.equal(message === undefined, isReady, `a message exactly where the cluster is not ready: ${shown}`);
  if (isReady)
    assert.ok(
      all.every((condition) => condition.status === (isFormerCondition(condition) ? 'False' : 'True')),
      `all is well: ${shown}`,
    );
  if (phase === 'Blocked') assert.equal(statusOf('Accepted'), 'False', shown);
  const isStopped = phase === 'Recovering' && recovery?.phase !== 'Stopping';
  if (phase === 'Unavailable' || phase === 'Bootstrapping' || isStopped)
    assert.equal(statusOf('Available'), 'False', shown);
  if (phase === 'Degraded') assert.equal(statusOf('Available'), 'True', shown);
  if (statusOf('Bootstrapped') === 'True') assert.equal(bootstrap?.phase, 'Completed', shown);
  const reasons = conditions.filter(({ status }) => status === 'False').map(({ reason }) => reason as ClusterReason);
  const isBlocked = reasons.some((reason) => CLUSTER_REASONS[reason].progress === 'blocked' && reason !== 'NoQuorum');
  assert.equal(statusOf('Progressing') === 'False', isBlocked, shown);
}

/** A pod is deleted only for a reason, and only where that does not endanger the ensemble. Returns whether it served clients. */
export function checkPodDeletion(cluster: CheckedCluster, name: string): boolean {
  const { resource, statefulSet, claims, serving, outdated } = cluster;
  const pod = cluster.pods.get(name);
  assert.ok(pod, `${name} exists`);
  if (resource.metadata.deletionTimestamp !== undefined) {
    assert.equal(statefulSet, undefined, 'in a deletion the StatefulSet goes first');
    return false;
  }
  const claim = claims.get(pod.claimName);
  const isRebuilt = claim === undefined || claim.metadata.deletionTimestamp !== undefined;
  const { initContainerStatuses = [] } = pod.status ?? {};
  const cannotStart = initContainerStatuses.some(({ state }) => state?.waiting !== undefined);
  assert.ok(
    isRebuilt ||
      cannotStart ||
      mountsRestoreSource(pod) ||
      outdated.includes(name) ||
      hasOldBootstrapConfig(cluster, pod),
    `${name} is deleted without a reason`,
  );
  const isReader = activeRecovery(resource) !== undefined && mountsRestoreSource(pod);
  if (!serving.includes(name) || isBootstrapRetried(cluster) || isReader) return false;
  const isVoter = cluster.voters.includes(serverId(name));
  assert.ok(!isVoter || everyVoterServes(cluster), `${name} is restarted while another voter is down`);
  const isLeader = cluster.leader === serverId(name);
  // The one exception to the leader being last: see nextWithoutOwnPod in log-volumes.ts.
  const keepsOrdinalOrder =
    cluster.hasInjector && resource.spec.storage.transactionLog !== undefined && name === outdated.toSorted()[0];
  assert.ok(
    !isLeader ||
      outdated.every((other) => other === name || replacedPods(resource.status?.replacements).includes(other)) ||
      keepsOrdinalOrder,
    `the leader ${name} is restarted before ${outdated.join()}`,
  );
  return true;
}

/** Only a voter that is down may leave while another one is down. @param before The voters before the reconfiguration. */
export function checkReconfiguration(
  { kubernetes, foreignServers, voters }: CheckedCluster,
  before: readonly number[],
): void {
  const running = [...kubernetes.runningServers, ...foreignServers];
  const isUp = (voter: number): boolean => running.some(({ id, disk }) => id === voter && disk.lastWrite !== undefined);
  const joined = voters.filter((id) => !before.includes(id));
  const left = before.filter((id) => !voters.includes(id));
  assert.ok(joined.length <= 1 && left.length <= 1, 'only one voter joins, leaves or is exchanged at a time');
  assert.ok(joined.length === 0 || voters.every(isUp), `server ${joined.join()} joins while a voter is down`);
  assert.ok(!left.some(isUp) || voters.every(isUp), `server ${left.join()} leaves while another voter is down`);
}

/** No ConfigMap is deleted that a pod uses, nor the one that marks the ensemble as bootstrapped. */
export function checkConfigMapDeletion({ outdated }: CheckedCluster, name: string): void {
  assert.deepEqual(outdated, [], `no pod uses ${name}`);
  assert.notEqual(name, 'test-bootstrapped', 'the mark of a bootstrapped ensemble is kept');
}

/** A volume is deleted only with its cluster, after its member has left, or where it is unusable and a quorum of others has the data. */
export function checkVolumeDeletion(
  { resource, ensemble, kubernetes, serving }: CheckedCluster,
  claimName: string,
): void {
  const { metadata, spec, status } = resource;
  // No client has written to it yet.
  if (status?.bootstrap?.phase !== 'Completed') return;
  if (claimName.startsWith(LOG_CLAIM) && kubernetes.claims.get(claimName)?.status === undefined) return;
  if (metadata.deletionTimestamp !== undefined) {
    assert.equal(spec.storage.whenDeleted, 'Delete', `${claimName} is retained`);
    return;
  }
  const id = serverId(claimName.slice(`${DATA_CLAIM}-`.length));
  const { voters = [], observers = [] } = ensemble.committed ?? {};
  const others = serving.map(serverId).filter((one) => one !== id && voters.includes(one));
  if (!voters.includes(id) && !observers.includes(id)) {
    const replaced = replacedPods(resource.status?.replacements);
    const isSetAside = replaced.some((podName) => claimName.endsWith(podName));
    const freeIds = VOTERS_MAX - replaced.filter((podName) => !podName.includes('-observer-')).length;
    const isCopied =
      !isSetAside || spec.storage.whenScaled === 'Delete' || others.length >= Math.min(spec.replicas, freeIds);
    assert.ok(isCopied, `${claimName} is set aside, and deleted while too few voters have the data`);
    return;
  }
  assert.ok(!kubernetes.isUsable(claimName), `${claimName} is deleted although its member can use it`);
  if (activeRecovery(resource) !== undefined) {
    assert.equal(
      kubernetes.claims.get(claimName)?.status?.phase,
      'Lost',
      `${claimName} has files, which a recovery keeps`,
    );
    return;
  }
  assert.ok(others.length >= majorityOf(voters.length), `${claimName} is deleted without a quorum of others`);
}

/** Only a fence or a replacement takes a member that serves out of the client Service. @param before The endpoints before the change. */
export function checkEndpoints({ endpoints, serving, resource }: CheckedCluster, before: readonly string[]): void {
  const removed = before.filter(
    (name) =>
      serving.includes(name) &&
      !endpoints.includes(name) &&
      !isFenced(resource, name) &&
      !replacedPods(resource.status?.replacements).includes(name),
  );
  assert.deepEqual(removed, [], 'members that serve stay in the client Service');
  assert.ok(before.length === 0 || endpoints.length > 0, 'the client Service keeps an endpoint');
}

/** What belongs to something else is neither changed nor deleted. @param key `Kind/name` */
export function checkOwner(cluster: CheckedCluster, key: string): void {
  const { ownerReferences: owners = [] } = cluster.kubernetes.objects.get(key)?.metadata ?? {};
  // A schedule deletes its backups, which have no owner, also when the cluster is gone.
  const isForeign = owners.length > 0 && !owners.some(({ uid }) => uid === cluster.resource.metadata.uid);
  assert.ok(!isForeign, `${key} belongs to ${owners[0]?.kind} ${owners[0]?.name}`);
}

/** Only hibernation and recovery leave the voters without replicas. */
export function checkStatefulSetSize({ resource, statefulSet }: CheckedCluster, object: KubeObject): void {
  if (object.kind !== 'StatefulSet' || object.metadata.name !== statefulSet?.metadata.name) return;
  const { replicas } = (object as StatefulSet).spec;
  const isStopped = resource.spec.hibernated || activeRecovery(resource) !== undefined;
  assert.ok(replicas > 0 || isStopped, 'only hibernation and recovery leave the voters without replicas');
}

/** The StatefulSet removes the pod of a voter only in a hibernation. */
export function checkScaleDown({ resource, statefulSet, voters }: CheckedCluster, podName: string): void {
  // Kubernetes may still be terminating pods when the manifest has changed again.
  const isHibernated = resource.spec.hibernated || statefulSet?.spec.replicas === 0;
  const isVoter = voters.includes(serverId(podName));
  assert.ok(isHibernated || !isVoter, `the pod of ${podName} is removed while it is a voter`);
}

function isBootstrapRetried({ resource, ownClaims }: CheckedCluster): boolean {
  const isForming = resource.status?.bootstrap?.phase === 'Started';
  return isForming && ownClaims.every(({ metadata }) => metadata.deletionTimestamp !== undefined);
}

/** While the ensemble is being bootstrapped, a pod with an old zoo.cfg waits for other members than the manifest asks for. */
function hasOldBootstrapConfig({ resource, statefulSet }: CheckedCluster, { spec }: FakePod): boolean {
  const { volumes } = statefulSet?.spec.template.spec ?? {};
  const isForming = resource.status?.bootstrap?.phase === 'Started';
  return isForming && spec?.volumes?.[0]?.configMap?.name !== volumes?.[0]?.configMap?.name;
}

function everyVoterServes({ serving, voters }: CheckedCluster): boolean {
  const ids = new Set(serving.map(serverId));
  return voters.every((id) => ids.has(id));
}
