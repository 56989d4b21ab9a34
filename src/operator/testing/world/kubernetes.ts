import type { KubeObject } from '../../../api/objects.ts';
import { TLS_MODES } from '../../../api/tls.ts';
import type { SeededRandom } from '../../../common/testing/seeded-random.ts';
import { isTerminating, type Deletion } from '../../plan/shared/objects.ts';
import { schedulerMessage } from '../../plan/shared/pod-diagnosis.ts';
import { unchangedMs } from '../../plan/shared/pod-diagnosis.ts';
import { podNames } from '../../plan/state/stateful-sets.ts';
import { startContainers, waitsForSource } from '../../plan/testing/fake-containers.ts';
import type { FakeServer } from '../../plan/testing/fake-ensemble.ts';
import { FakeKubernetes } from '../../plan/testing/fake-kubernetes.ts';
import { statefulSetOf, type FakePod } from '../../plan/testing/fake-pod.ts';
import { isPodReady, type Pod, type PodTemplate, type StatefulSet } from '../../resources/kubernetes.ts';
import { DATA_CLAIM, LOG_CLAIM } from '../../resources/names.ts';
import { tlsModeOf } from '../../resources/tls/mode.ts';
import type { SimulatedNode } from './node.ts';
import { nextPodStatus } from './pod-status.ts';
import { demandOf, explainWaiting, feasibleNodes, NO_NODE, type Demand, type Placed } from './scheduler.ts';

// The defaults of kube-controller-manager, and of the tolerations that each pod gets.
const NODE_GRACE_MS = 50_000;
const EVICTION_MS = NODE_GRACE_MS + 300_000;
const POD_COLLECTION_MS = 60_000;
const FORCED_DETACH_MS = 360_000;

/** After this time the kubelet restarts a server that hangs. */
const LIVENESS_MS = 60_000;

/** A PersistentVolume. */
interface Volume {
  /** The label that a node needs to use the volume. */
  readonly affinity: readonly [key: string, value: string];
  attachedTo?: SimulatedNode | undefined;
}

/** Kubernetes with nodes: pods wait for a node and a volume, and end only when their kubelet confirms that. */
export class SimulatedKubernetes extends FakeKubernetes {
  /** Also the deleted ones. */
  readonly machines: SimulatedNode[] = [];
  /** The label of a node that its volumes are tied to. */
  readonly volumeTopology: string;
  /** The UIDs of claims whose disks complete no write. Their members answer the operator, but do not serve. */
  readonly hangingVolumes = new Set<string | undefined>();
  /** The names of the pods that a kubelet has rejected, until one with that name is admitted. */
  readonly rejectedNames = new Set<string>();
  /** By the UID of the claim, which is also the name of the volume. */
  readonly #volumes = new Map<string | undefined, Volume>();
  /** The UIDs of pods whose last Event is about a missing Secret. */
  readonly #failedMounts = new Set<string | undefined>();
  /** The UIDs of pods whose missing Secret has just been mounted. Their containers start in the next turn. */
  readonly #mounted = new Set<string | undefined>();
  readonly #random: SeededRandom;

  constructor(volumeTopology: string, random: SeededRandom) {
    super();
    this.volumeTopology = volumeTopology;
    this.#random = random;
  }

  get nodes(): SimulatedNode[] {
    return this.machines.filter(({ deletedAtMs }) => deletedAtMs === undefined);
  }

  override get runningServers(): FakeServer[] {
    // A pod that is two TLS modes behind the template cannot connect to the others.
    const rank = (pod: Pod | PodTemplate | undefined): number => (pod ? TLS_MODES.indexOf(tlsModeOf(pod)) : Number.NaN);
    const isCutOff = (name: string): boolean =>
      Math.abs(rank(this.pods.get(name)) - rank(this.statefulSet('test')?.spec.template)) > 1;
    return super.runningServers.filter(({ name }) => !this.hangs(name) && !isCutOff(name));
  }

  get sickServers(): FakeServer[] {
    return super.runningServers.filter(({ name }) => this.hangs(name));
  }

  hangs(podName: string): boolean {
    return this.hangingVolumes.has(this.claims.get(`${DATA_CLAIM}-${podName}`)?.metadata.uid);
  }

  /** Whether a kubelet would wait for the Secret of the users. The operator's own Secrets are taken to return in time. */
  lacksSecret({ volumes }: PodTemplate['spec']): boolean {
    return !this.objects.has('Secret/users') && volumes.some(({ name }) => name === 'zabkeeper-client-users');
  }

  awaitsSecret(pod: FakePod): boolean {
    return pod.process === 'pending' && this.nodeOf(pod)?.isUp === true && this.lacksSecret(pod.containers);
  }

  isAboutToStart(pod: FakePod): boolean {
    return this.#mounted.has(pod.metadata.uid) && this.nodeOf(pod)?.isUp === true;
  }

  nodeOf({ spec }: Pod): SimulatedNode | undefined {
    return this.machines.find(({ name }) => name === spec?.nodeName);
  }

  /** The nodes that could run a pod, if only these other pods existed. */
  nodesFor(pod: FakePod, others: readonly FakePod[] = [...this.pods.values()]): SimulatedNode[] {
    return this.#lacksClaim(pod) ? [] : feasibleNodes(...this.#request(pod, others));
  }

  #lacksClaim(pod: FakePod): boolean {
    const claims = claimNamesOf(pod).map((name) => this.claims.get(name));
    return claims.some((claim) => !claim || isTerminating(claim) || claim.status?.phase === 'Lost');
  }

  /** The loss of a claim does not make the scheduler try again, so its last message stays. */
  #whyWaiting(pod: FakePod): string {
    if (this.#lacksClaim(pod)) return schedulerMessage(pod) || NO_NODE;
    return explainWaiting(...this.#request(pod, [...this.pods.values()]));
  }

  /** What the scheduler is asked. */
  #request(pod: FakePod, others: readonly FakePod[]): [Demand, readonly SimulatedNode[], Placed[]] {
    const demand = demandOf(pod.containers);
    const labels = [...demand.labels, ...this.#volumesOf(pod).map(({ affinity }) => affinity)];
    // The pods of a source have other labels, and memory of their own.
    const rivals = others.filter((other) => other !== pod && isOfSource(other) === isOfSource(pod));
    return [{ ...demand, labels }, this.nodes, placementOf(rivals)];
  }

  override isUsable(claimName: string): boolean {
    return !this.isLost(claimName) && super.isUsable(claimName);
  }

  /** A local volume is lost with its node. */
  isLost(claimName: string): boolean {
    const claim = this.claims.get(claimName);
    if (claim === undefined || claim.status?.phase === 'Lost') return true;
    const [, place] = this.#volumes.get(claim.metadata.uid)?.affinity ?? [];
    return this.machines.some(({ name, deletedAtMs }) => name === place && deletedAtMs !== undefined);
  }

  /** The machine loses power. */
  stop(node: SimulatedNode): void {
    node.diedAtMs ??= this.nowMs;
    for (const [name, pod] of this.pods)
      if (this.nodeOf(pod) === node) this.pods.set(name, { ...pod, process: 'pending' });
  }

  /** The pod terminates. One without a node is gone at once. */
  override removePod(name: string): void {
    const pod = this.pods.get(name);
    if (pod?.spec?.nodeName === undefined) return super.removePod(name);
    if (isTerminating(pod)) return;
    const process = pod.process === 'running' ? 'hung' : pod.process;
    this.#update({ ...pod, process, metadata: { ...pod.metadata, deletionTimestamp: this.now } });
  }

  override delete(step: Deletion): void {
    const backup = step.kind === 'CoordinationBackup' ? this.objects.get(`${step.kind}/${step.name}`) : undefined;
    // It waits for its finalizer.
    if (backup) return this.apply({ ...backup, metadata: { deletionTimestamp: this.now, ...backup.metadata } });
    super.delete(step);
    if (step.keepsDependents !== true) return;
    for (const pod of this.pods.values()) if (ownerOf(pod) === step.uid) this.#update(withOwner(pod, undefined));
  }

  /** A pod that has been waiting gets a free node before the StatefulSet controller has created the next pod. */
  override runControllers(onScaleDown: (podName: string) => void): void {
    for (const node of this.machines) node.isReady = this.nowMs - (node.diedAtMs ?? Infinity) < NODE_GRACE_MS;
    for (const pod of this.pods.values()) this.#runKubelet(pod);
    this.#schedule();
    for (const set of this.statefulSets) this.#control(set, onScaleDown);
    this.#schedule();
  }

  override updatePodStatuses(serving: readonly string[]): void {
    const { now } = this;
    for (const [name, pod] of this.pods) {
      const isCorrupt = this.disks.get(pod.claimName)?.isCorrupt ?? false;
      const facts = { node: this.nodeOf(pod), isServing: serving.includes(name), isCorrupt, now };
      const status = nextPodStatus(pod, {
        ...facts,
        isAboutToStart: this.isAboutToStart(pod),
        whyWaiting: () => this.#whyWaiting(pod),
      });
      if (JSON.stringify(status) !== JSON.stringify(pod.status)) this.#update({ ...pod, status });
    }
  }

  override readOnlyObjects(plural: string): readonly KubeObject[] {
    if (plural === 'nodes') return this.nodes.map(({ object }) => object);
    if (plural === 'persistentvolumes')
      return [...this.#volumes].map(([name = '', volume]) => volumeObject(name, volume));
    if (plural !== 'events') return [];
    const rejections = [...this.podCreationErrors].flatMap(([name, error]) => {
      const set = this.statefulSet(statefulSetOf(name));
      const message = `create Pod ${name} in StatefulSet ${statefulSetOf(name)} failed error: ${error}`;
      return set === undefined ? [] : [eventAbout(set, 'FailedCreate', message)];
    });
    const waiting = [...this.pods.values()].filter((pod) => this.#awaitsDetach(pod));
    const unmounted = [...this.pods.values()].filter(
      ({ process, metadata }) => process === 'pending' && this.#failedMounts.has(metadata.uid),
    );
    return [
      ...rejections,
      ...waiting.map((pod) => eventAbout(pod, 'FailedAttachVolume', 'Multi-Attach error')),
      ...unmounted.map((pod) => eventAbout(pod, 'FailedMount', 'MountVolume.SetUp failed: secret "users" not found')),
    ];
  }

  /** The StorageClass has the mode WaitForFirstConsumer. */
  protected override createClaim(set: StatefulSet, name: string): void {
    super.createClaim(set, name);
    const claim = this.claims.get(name);
    if (claim !== undefined) this.claims.set(name, { ...claim, status: { phase: 'Pending' } });
  }

  protected override createPod(set: StatefulSet, name: string, claimName: string): void {
    this.podCreationErrors.delete(name);
    this.pods.set(name, withOwner(this.newPod(set, name, claimName), set));
  }

  /** Only a pod with a node protects its claims. */
  protected override removeUnusedClaims(): void {
    const used = new Set(
      [...this.pods.values()].flatMap((pod) => (pod.spec?.nodeName === undefined ? [] : claimNamesOf(pod))),
    );
    for (const [name, claim] of this.claims) {
      if (!isTerminating(claim) || used.has(name)) continue;
      this.claims.delete(name);
      this.disks.delete(name);
    }
  }

  /** As stateful_set_control.go: the first error ends the pass, before higher ordinals and before surplus pods. */
  #control(set: StatefulSet, onScaleDown: (podName: string) => void): void {
    const { name: setName, uid, generation = 0 } = set.metadata;
    const seen: StatefulSet = { ...set, status: { observedGeneration: generation } };
    if (set.status?.observedGeneration !== generation) this.objects.set(`StatefulSet/${setName}`, seen);
    for (const [name, pod] of this.pods) {
      const isOrphan = statefulSetOf(name) === setName && ownerOf(pod) === undefined && !isTerminating(pod);
      if (isOrphan) this.#update(withOwner(pod, set));
    }
    const names = podNames(set);
    if (!names.every((name) => this.#providePod(set, name))) return;
    for (const [name, pod] of this.pods) {
      if (ownerOf(pod) !== uid || names.includes(name) || isTerminating(pod)) continue;
      onScaleDown(name);
      this.removePod(name);
    }
  }

  /** Returns false after an error. */
  #providePod(set: StatefulSet, name: string): boolean {
    const pod = this.pods.get(name);
    const templates = new Set(set.spec.volumeClaimTemplates.map(({ metadata }) => metadata.name));
    const claimNames = [DATA_CLAIM, LOG_CLAIM].flatMap((one) => (templates.has(one) ? `${one}-${name}` : []));
    const isCurrent =
      pod !== undefined && ownerOf(pod) === set.metadata.uid && claimNamesOf(pod).length === claimNames.length;
    if (isCurrent && pod.status?.phase === 'Failed' && this.#random.chance(0.5)) this.removePod(name);
    if (isCurrent && pod.status?.phase !== 'Pending') return true;
    for (const claimName of claimNames) if (!this.claims.has(claimName)) this.createClaim(set, claimName);
    if (claimNames.some((one) => this.claims.get(one)?.metadata.deletionTimestamp !== undefined)) return false;
    if (pod !== undefined) return isCurrent;
    // The operator sees every moment of that cycle, also the one without a pod.
    if (this.rejectedNames.has(name) && this.#random.chance(0.3)) return true;
    if (this.pods.size < this.podsMax) this.createPod(set, name, `${DATA_CLAIM}-${name}`);
    else this.podCreationErrors.set(name, `pods "${name}" is forbidden: exceeded quota: team`);
    return this.pods.has(name);
  }

  #schedule(): void {
    for (const pod of this.pods.values()) {
      const feasible = pod.spec?.nodeName === undefined ? this.nodesFor(pod) : [];
      if (feasible.length === 0) continue;
      const empty = feasible.filter((one) => ![...this.pods.values()].some((other) => this.nodeOf(other) === one));
      const node = this.#random.pick(empty.length > 0 ? empty : feasible);
      for (const name of claimNamesOf(pod)) this.#bind(name, node);
      this.#update({ ...pod, spec: { ...pod.spec, nodeName: node.name } });
    }
  }

  #bind(claimName: string, node: SimulatedNode): void {
    const claim = this.claims.get(claimName);
    if (claim === undefined || claim.spec.volumeName !== undefined) return;
    const { uid = '' } = claim.metadata;
    this.#volumes.set(uid, { affinity: [this.volumeTopology, node.labels[this.volumeTopology] ?? ''] });
    const annotations = { 'volume.kubernetes.io/selected-node': node.name };
    this.claims.set(claimName, {
      ...claim,
      metadata: { ...claim.metadata, annotations, resourceVersion: this.nextVersion() },
      spec: { ...claim.spec, volumeName: uid },
      status: { phase: 'Bound', capacity: claim.spec.resources?.requests ?? {} },
    });
  }

  /** An image named `missing...` is never pulled, and one named `crashing...` does not keep running. */
  #runKubelet(pod: FakePod): void {
    const [{ name }, node] = [pod.metadata, this.nodeOf(pod)];
    if (node === undefined) return;
    this.#mounted.delete(pod.metadata.uid);
    if (this.nowMs - (node.deletedAtMs ?? Infinity) >= POD_COLLECTION_MS) return super.removePod(name);
    if (this.nowMs - (node.diedAtMs ?? Infinity) >= EVICTION_MS) return this.removePod(name);
    if (!node.isUp) return;
    if (isTerminating(pod)) {
      for (const volume of this.#volumesOf(pod)) if (volume.attachedTo === node) volume.attachedTo = undefined;
      return super.removePod(name);
    }
    if (pod.status?.phase === 'Failed') return;
    const isNew = pod.status?.containerStatuses === undefined;
    if (isNew && node.rejectsPods) return this.#reject(pod);
    this.rejectedNames.delete(name);
    const { image } = pod.containers.containers[0];
    const failsLiveness = pod.process === 'hung' && !isPodReady(pod) && unchangedMs(pod, this.now) >= LIVENESS_MS;
    if ((pod.process !== 'pending' && !failsLiveness) || image.includes('missing') || this.#awaitsDetach(pod)) return;
    if (this.awaitsSecret(pod)) return void this.#failedMounts.add(pod.metadata.uid);
    if (this.#failedMounts.delete(pod.metadata.uid)) return void this.#mounted.add(pod.metadata.uid);
    const elsewhere = [...this.pods.values()].filter((one) => one.process !== 'pending' && this.nodeOf(one) !== node);
    if (waitsForSource(pod.containers, elsewhere)) return;
    for (const volume of this.#volumesOf(pod)) volume.attachedTo = node;
    startContainers(name, this.disk(pod.claimName), pod.containers, this.objects);
    const startedAt = new Date(this.nowMs - 1).toISOString();
    this.#update({ ...pod, process: image.includes('crashing') ? 'crashing' : 'running', startedAt });
  }

  #reject(pod: FakePod): void {
    this.rejectedNames.add(pod.metadata.name);
    this.#update({ ...pod, status: { phase: 'Failed', reason: 'OutOfmemory', message: 'Pod was rejected' } });
  }

  #awaitsDetach(pod: FakePod): boolean {
    const isHeld = ({ attachedTo }: Volume): boolean =>
      this.nowMs < (attachedTo?.deletedAtMs ?? -Infinity) + POD_COLLECTION_MS + FORCED_DETACH_MS;
    return this.nodeOf(pod)?.isUp === true && this.#volumesOf(pod).some(isHeld);
  }

  #volumesOf(pod: FakePod): Volume[] {
    return claimNamesOf(pod).flatMap((name) => this.#volumes.get(this.claims.get(name)?.metadata.uid) ?? []);
  }

  #update(pod: FakePod): void {
    this.pods.set(pod.metadata.name, { ...pod, metadata: { ...pod.metadata, resourceVersion: this.nextVersion() } });
  }
}

/** The pods that have a node, as the scheduler sees them: it does not watch those that have failed. */
export function placementOf(pods: readonly FakePod[]): Placed[] {
  return pods.flatMap((pod) => {
    const { nodeName } = pod.spec ?? {};
    return nodeName === undefined || pod.status?.phase === 'Failed'
      ? []
      : { nodeName, demand: demandOf(pod.containers), isTerminating: isTerminating(pod) };
  });
}

export function isOfSource({ metadata }: Pod): boolean {
  return statefulSetOf(metadata.name) === 'zk';
}

function claimNamesOf({ metadata, spec, claimName }: FakePod): string[] {
  const hasLog = spec?.volumes?.some(({ name }) => name === LOG_CLAIM) === true;
  return hasLog ? [claimName, `${LOG_CLAIM}-${metadata.name}`] : [claimName];
}

function ownerOf({ metadata }: Pod): string | undefined {
  return metadata.ownerReferences?.[0]?.uid;
}

function withOwner(pod: FakePod, set: StatefulSet | undefined): FakePod {
  const { name = '', uid } = set?.metadata ?? {};
  const ownerReferences = uid === undefined ? [] : [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name, uid }];
  return { ...pod, metadata: { ...pod.metadata, ownerReferences } };
}

function volumeObject(name: string, { affinity: [key, value] }: Volume): KubeObject & { readonly spec: object } {
  const nodeSelectorTerms = [{ matchExpressions: [{ key, operator: 'In', values: [value] }] }];
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name },
    spec: { nodeAffinity: { required: { nodeSelectorTerms } } },
  };
}

function eventAbout({ kind, metadata: { name, uid } }: KubeObject, reason: string, message: string): KubeObject {
  const event = { apiVersion: 'v1', kind: 'Event', metadata: { name }, involvedObject: { kind, uid }, reason, message };
  return event;
}
