import assert from 'node:assert/strict';
import type { KubeObject } from '../../../api/objects.ts';
import {
  isPodReady,
  type PersistentVolumeClaim,
  type Pod,
  type Service,
  type StatefulSet,
} from '../../resources/kubernetes.ts';
import { DATA_CLAIM } from '../../resources/names.ts';
import { FakeEnsemble, type FakeServer } from './fake-ensemble.ts';
import type { FakeKubernetes } from './fake-kubernetes.ts';
import { serverId } from './fake-pod.ts';
import { FakeSnapshotChecks } from './fake-snapshot-checks.ts';

const NAMESAKE_SET = 'StatefulSet/test-observer';
const NAMESAKE_UID = 'uid-of-test-observer';

/** For tests: Kubernetes with an ensemble named `test`, and the faults that can happen to them. Member `test-N` runs on node N. */
export class FaultyCluster {
  readonly kubernetes: FakeKubernetes;
  readonly snapshotChecks: FakeSnapshotChecks;
  /** The running servers of the ensemble that are no members of the cluster. */
  readonly foreignServers: FakeServer[] = [];
  readonly ensemble = new FakeEnsemble(() => [...this.kubernetes.runningServers, ...this.foreignServers]);

  constructor(kubernetes: FakeKubernetes) {
    this.kubernetes = kubernetes;
    this.snapshotChecks = new FakeSnapshotChecks(kubernetes.objects, () => kubernetes.now);
  }

  get objects(): Map<string, KubeObject> {
    return this.kubernetes.objects;
  }

  get pods() {
    return this.kubernetes.pods;
  }

  get claims() {
    return this.kubernetes.claims;
  }

  /** Without those that the source of a take-over has left behind. */
  get ownClaims(): PersistentVolumeClaim[] {
    return [...this.claims.values()].filter(({ metadata }) => metadata.name.includes('test'));
  }

  get disks() {
    return this.kubernetes.disks;
  }

  /** The last write on each disk, by the names of the members. */
  get lastWrites(): (number | undefined)[] {
    return [...this.disks].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, { lastWrite }]) => lastWrite);
  }

  /** Names of the pods that differ from the template of their StatefulSet. */
  get outdated(): string[] {
    return this.kubernetes.outdated;
  }

  get now(): string {
    return this.kubernetes.now;
  }

  get statefulSet(): StatefulSet | undefined {
    return this.kubernetes.statefulSet('test');
  }

  /** Whether there is a client Service. */
  get clientsMayConnect(): boolean {
    return this.objects.has('Service/test-client');
  }

  /** Names of the pods that serve clients. */
  get serving(): string[] {
    return this.ensemble.serving;
  }

  /** The id of the leader; undefined while there is no quorum. */
  get leader(): number | undefined {
    return this.ensemble.leader;
  }

  /** Ids of the servers that vote. */
  get voters(): readonly number[] {
    return this.ensemble.committed?.voters ?? [];
  }

  /** A client writes. Returns whether the write was acknowledged. */
  write(): boolean {
    return this.clientsMayConnect && this.ensemble.write();
  }

  /** A cluster `test-observer` is created, unless `test` has observers. It is hibernated, so that its StatefulSet has no pods. */
  createNamesake(): void {
    const { objects, statefulSet: set } = this;
    if (set === undefined || objects.has(NAMESAKE_SET)) return;
    const name = 'test-observer';
    const owner = { apiVersion: 'zabkeeper.dev/v1alpha1', kind: 'CoordinationCluster', name, uid: NAMESAKE_UID };
    const labels = { ...set.metadata.labels, 'app.kubernetes.io/instance': name };
    const metadata = { name, uid: this.kubernetes.newUid(), labels, ownerReferences: [owner] };
    const foreign: StatefulSet = { ...set, metadata, spec: { ...set.spec, replicas: 0 } };
    objects.set(NAMESAKE_SET, foreign);
  }

  /** The cluster `test-observer` is deleted. */
  deleteNamesake(): void {
    const owners = this.objects.get(NAMESAKE_SET)?.metadata.ownerReferences ?? [];
    if (owners.some(({ uid }) => uid === NAMESAKE_UID)) this.objects.delete(NAMESAKE_SET);
  }

  /** Names of the pods that the client Service forwards to. */
  get endpoints(): string[] {
    const { selector = {} } = (this.objects.get('Service/test-client') as Service | undefined)?.spec ?? {};
    const isSelected = (pod: Pod): boolean =>
      Object.entries(selector).every(([key, value]) => pod.metadata.labels?.[key] === value);
    const pods = this.clientsMayConnect ? [...this.pods.values()] : [];
    return pods.filter((pod) => isPodReady(pod) && isSelected(pod)).map(({ metadata }) => metadata.name);
  }

  /** A node freezes. Kubernetes notices nothing for a while. */
  freezeNode(ordinal: number): void {
    this.kubernetes.frozenNodes.add(ordinal);
    this.elect();
  }

  /** A node freezes, and Kubernetes notices that: it counts the pod as not ready, although that may still run. */
  disconnectNode(ordinal: number): void {
    this.freezeNode(ordinal);
    for (const [name, pod] of this.pods) {
      if (serverId(name) !== ordinal + 1 || !isPodReady(pod)) continue;
      const conditions = [{ type: 'Ready', status: 'False', lastTransitionTime: this.now }];
      this.pods.set(name, { ...pod, status: { ...pod.status, conditions } });
    }
  }

  /** A frozen node continues. */
  unfreezeNode(ordinal: number): void {
    this.kubernetes.frozenNodes.delete(ordinal);
    this.elect();
  }

  /** A node goes down, and its pod is gone. */
  stopNode(ordinal: number): void {
    this.kubernetes.nodesDown.add(ordinal);
    for (const name of this.pods.keys()) if (serverId(name) === ordinal + 1) this.killPod(name);
  }

  /** A node is up again. Its kubelet ends the pods that were to terminate. */
  startNode(ordinal: number): void {
    this.kubernetes.nodesDown.delete(ordinal);
    for (const [name, { metadata }] of this.pods) {
      if (serverId(name) === ordinal + 1 && metadata.deletionTimestamp !== undefined) this.killPod(name);
    }
  }

  /** A node is lost: its pods do not run any more, and stay in the state Terminating until the node is back. */
  loseNode(ordinal: number): void {
    for (const [name, pod] of this.pods) {
      if (serverId(name) !== ordinal + 1 || pod.metadata.deletionTimestamp !== undefined) continue;
      const metadata = { ...pod.metadata, deletionTimestamp: this.now };
      const spec = { ...pod.spec, nodeName: `node-${ordinal}` };
      this.pods.set(name, { ...pod, process: 'hung', metadata, spec });
    }
    this.elect();
  }

  /** The pod is gone; the StatefulSet creates another one. */
  killPod(name: string): void {
    this.kubernetes.removePod(name);
    this.elect();
  }

  /** The server's process hangs. */
  hang(name: string): void {
    const pod = this.pods.get(name);
    if (pod !== undefined && pod.process === 'running') this.pods.set(name, { ...pod, process: 'hung' });
    this.elect();
  }

  /** `kubectl delete pvc`. The claim is terminating as long as a pod uses it. */
  deleteClaim(name: string): void {
    const claim = this.claims.get(name);
    assert.ok(claim, `${name} exists`);
    this.claims.set(name, { ...claim, metadata: { ...claim.metadata, deletionTimestamp: this.now } });
  }

  /** A volume is gone with its data, its claim and the pod that used it. */
  loseVolume(claimName: string): void {
    this.kubernetes.removeClaim(claimName);
    this.elect();
  }

  /** A PersistentVolume is gone with its data. Its claim stays. */
  losePersistentVolume(claimName: string): void {
    this.kubernetes.losePersistentVolume(claimName);
    this.elect();
  }

  /** The zone of a member's volume loses all its nodes, or has one again. */
  setVolumeReachable(podName: string, isReachable: boolean): void {
    const { unreachableClaims } = this.kubernetes;
    const claimName = `${DATA_CLAIM}-${podName}`;
    if (unreachableClaims.has(claimName) !== isReachable) return;
    if (isReachable) unreachableClaims.delete(claimName);
    else unreachableClaims.add(claimName);
    this.kubernetes.hasReturnedVolume ||= isReachable;
    this.killPod(podName);
  }

  /** An empty disk replaces that of a running pod. */
  wipeDisk(podName: string): void {
    this.kubernetes.wipeDisk(podName);
    this.elect();
  }

  /** The server finds its data damaged and cannot start from them. */
  corruptData(podName: string): void {
    const disk = this.disks.get(`${DATA_CLAIM}-${podName}`);
    if (disk !== undefined) disk.isCorrupt = true;
    this.elect();
  }

  /** The members react to what has changed. */
  elect(): void {
    this.ensemble.elect();
    this.kubernetes.updatePodStatuses(this.serving);
  }
}
