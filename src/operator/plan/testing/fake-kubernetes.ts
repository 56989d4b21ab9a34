import assert from 'node:assert/strict';
import type { KubeObject } from '../../../api/objects.ts';
import type { ConfigMap, PodCondition, StatefulSet } from '../../resources/kubernetes.ts';
import { DATA_CLAIM, LOG_CLAIM, POD_CREATION_RETRY_ANNOTATION } from '../../resources/names.ts';
import { statefulClaims } from '../../resources/stateful-pod.ts';
import { FakeApiServer } from './fake-api-server.ts';
import { startContainers, waitsForSource } from './fake-containers.ts';
import { configurationIn, type FakeDisk, type FakeServer } from './fake-ensemble.ts';
import { containerStatusesOf, initContainerStatusesOf, serverId, statefulSetOf, type FakePod } from './fake-pod.ts';

/** For tests: what acts on the stored objects. The StatefulSet controller creates pods and claims, kubelets run them, and volumes fail. */
export class FakeKubernetes extends FakeApiServer {
  /** Ordinals of members that cannot run, because their node is down. */
  readonly nodesDown = new Set<number>();
  /** Ordinals of members whose node is frozen: neither server nor kubelet answers, and the status of the pod stays as it was. */
  readonly frozenNodes = new Set<number>();
  /** Names of claims whose volumes no node can use. */
  readonly unreachableClaims = new Set<string>();
  /** The operator lets the next voter read the volume of a restore while one lacks a node. If that one returns, both want it. */
  hasReturnedVolume = false;
  /** What a ResourceQuota allows. */
  podsMax = Infinity;
  /** Why pods could not be created, by their names. */
  readonly podCreationErrors = new Map<string, string>();
  /** The StatefulSets, as they were when a pod was rejected. The controller tries again only after a long time or a change. */
  readonly #rejected = new Map<string, string>();

  /** The servers whose processes have been running since before this moment. */
  get runningServers(): FakeServer[] {
    return [...this.pods.values()]
      .filter((pod) => pod.process === 'running' && pod.startedAt !== this.now && this.isUsable(pod.claimName))
      .filter(({ metadata }) => !this.#isFrozen(metadata.name))
      .map(({ metadata: { name, uid = '' }, claimName, initialConfiguration }) => ({
        name,
        id: serverId(name),
        podUid: uid,
        disk: this.disk(claimName),
        initialConfiguration,
      }));
  }

  /** Whether a server can start from the volume. */
  isUsable(claimName: string): boolean {
    return this.claims.get(claimName)?.status?.phase !== 'Lost' && !this.disk(claimName).isCorrupt;
  }

  disk(claimName: string): FakeDisk {
    const disk = this.disks.get(claimName);
    assert.ok(disk, `${claimName} has a disk`);
    return disk;
  }

  /** Names of the pods that differ from the template of their StatefulSet. */
  get outdated(): string[] {
    return this.statefulSets.flatMap((set) => {
      const wanted = Object.entries(set.spec.template.metadata.annotations ?? {});
      return [...this.pods.values()]
        .filter(({ metadata: { name } }) => statefulSetOf(name) === set.metadata.name)
        .filter(({ metadata }) => wanted.some(([key, value]) => metadata.annotations?.[key] !== value))
        .map(({ metadata }) => metadata.name);
    });
  }

  /** The volume is gone with its data, its claim and the pod that used it. */
  removeClaim(name: string): void {
    this.claims.delete(name);
    this.disks.delete(name);
    for (const [pod, { claimName }] of this.pods) if (claimName === name) this.pods.delete(pod);
  }

  /** The PersistentVolume behind a claim is gone. The claim stays in the phase Lost. */
  losePersistentVolume(claimName: string): void {
    const claim = this.claims.get(claimName);
    if (claim === undefined) return;
    this.claims.set(claimName, { ...claim, status: { phase: 'Lost' } });
    for (const [pod, { claimName: used }] of this.pods) if (used === claimName) this.removePod(pod);
  }

  /** An empty disk replaces that of a running pod, whose containers start again. */
  wipeDisk(podName: string): void {
    const pod = this.pods.get(podName);
    if (pod === undefined || pod.metadata.deletionTimestamp !== undefined) return;
    const disk: FakeDisk = { lastWrite: undefined, configuration: undefined, isCorrupt: false };
    this.disks.set(pod.claimName, disk);
    if (pod.process !== 'pending') startContainers(podName, disk, pod.containers, this.objects);
    this.pods.set(podName, {
      ...pod,
      process: pod.process === 'hung' ? 'running' : pod.process,
      startedAt: this.now,
    });
  }

  /** The StatefulSet controller creates missing pods and removes surplus ones. @param onScaleDown Called before a pod is removed. */
  runControllers(onScaleDown: (podName: string) => void): void {
    for (const set of this.statefulSets) this.#reconcileStatefulSet(set, onScaleDown);
  }

  /** The operator creates an object. Pods and claims are those of a StatefulSet. */
  create(object: KubeObject): void {
    const { name } = object.metadata;
    const set = this.statefulSets.find(({ metadata }) => statefulSetOf(name).endsWith(metadata.name));
    if (set !== undefined && object.kind === 'Pod') this.createPod(set, name, `${DATA_CLAIM}-${name}`);
    else if (set !== undefined && object.kind === 'PersistentVolumeClaim') this.createClaim(set, name);
    else this.apply(object);
  }

  /** The kubelets report the status of the pods. */
  updatePodStatuses(serving: readonly string[]): void {
    for (const pod of this.pods.values()) {
      if (this.#isFrozen(pod.metadata.name)) continue;
      const ready = serving.includes(pod.metadata.name) ? 'True' : 'False';
      const before = pod.status?.conditions?.find(({ type }) => type === 'Ready');
      const containerStatuses = containerStatusesOf(pod, this.disks.get(pod.claimName)?.isCorrupt ?? false);
      if (before?.status === ready && containerStatuses.length === pod.status?.containerStatuses?.length) continue;
      const lastTransitionTime = before?.status === ready ? (before.lastTransitionTime ?? this.now) : this.now;
      this.pods.set(pod.metadata.name, {
        ...pod,
        metadata: { ...pod.metadata, resourceVersion: this.nextVersion() },
        status: {
          phase: pod.process === 'pending' ? 'Pending' : 'Running',
          podIP: `10.0.0.${serverId(pod.metadata.name)}`,
          conditions: [{ type: 'Ready', status: ready, lastTransitionTime }, ...this.#schedulingCondition(pod)],
          containerStatuses,
          initContainerStatuses: initContainerStatusesOf(pod),
        },
      });
    }
  }

  #isFrozen(podName: string): boolean {
    return this.frozenNodes.has(serverId(podName) - 1);
  }

  #hasVolume(claimName: string): boolean {
    return this.claims.get(claimName)?.status?.capacity !== undefined && !this.unreachableClaims.has(claimName);
  }

  /** The scheduler waits for the volume of a pod. */
  #schedulingCondition({ claimName }: FakePod): PodCondition[] {
    if (this.#hasVolume(claimName)) return [];
    const message = '0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims.';
    return [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }];
  }

  #reconcileStatefulSet(set: StatefulSet, onScaleDown: (podName: string) => void): void {
    const { metadata } = set;
    const { name } = metadata;
    this.objects.set(`StatefulSet/${name}`, {
      ...set,
      status: { observedGeneration: set.metadata.generation ?? 0 },
    } as StatefulSet);
    const start = set.spec.ordinals?.start ?? 0;
    const version = `${metadata.generation} ${metadata.annotations?.[POD_CREATION_RETRY_ANNOTATION]}`;
    for (const pod of this.pods.keys()) {
      if (statefulSetOf(pod) !== name || serverId(pod) <= start + set.spec.replicas) continue;
      // On a lost node, it stays terminating.
      if (this.pods.get(pod)?.metadata.deletionTimestamp !== undefined) continue;
      onScaleDown(pod);
      this.removePod(pod);
    }
    for (let ordinal = start; ordinal < start + set.spec.replicas; ordinal++) {
      const podName = `${name}-${ordinal}`;
      const logClaim = statefulClaims(set, podName)[1]?.metadata.name;
      const mounted = this.pods.get(podName)?.spec?.volumes?.map((volume) => volume.name);
      if (logClaim !== undefined && !this.claims.has(logClaim)) this.createClaim(set, logClaim);
      // The controller fails to add a volume to a pod, and skips the higher ordinals.
      if (logClaim !== undefined && mounted?.includes(LOG_CLAIM) === false) return;
      if (this.pods.has(podName) || this.nodesDown.has(ordinal)) continue;
      const claimName = `${DATA_CLAIM}-${podName}`;
      if (!this.claims.has(claimName)) this.createClaim(set, claimName);
      if (this.claims.get(claimName)?.metadata.deletionTimestamp !== undefined) continue;
      if (this.#rejected.get(metadata.uid ?? '') === version) continue;
      if (this.pods.size >= this.podsMax) {
        this.#rejected.set(metadata.uid ?? '', version);
        this.podCreationErrors.set(podName, `pods "${podName}" is forbidden: exceeded quota: team`);
        continue;
      }
      this.podCreationErrors.delete(podName);
      this.createPod(set, podName, claimName);
    }
  }

  /** A claim of a StorageClass named `missing...` never gets a volume. */
  protected createClaim(set: StatefulSet, name: string): void {
    const template = set.spec.volumeClaimTemplates.find(({ metadata }) => name.startsWith(metadata.name));
    assert.ok(template);
    const { storageClassName, resources } = template.spec;
    const { storage } = resources.requests;
    const hasVolume = !storageClassName?.includes('missing');
    const labels = template.metadata.labels ?? {};
    this.unreachableClaims.delete(name);
    this.claims.set(name, {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name, uid: this.newUid(), resourceVersion: this.nextVersion(), creationTimestamp: this.now, labels },
      spec: {
        ...(storageClassName === undefined ? {} : { storageClassName }),
        resources: { requests: { storage } },
      },
      ...(hasVolume ? { status: { capacity: { storage } } } : {}),
    });
    this.disks.set(name, { lastWrite: undefined, configuration: undefined, isCorrupt: false });
  }

  /** An image named `missing...` is never pulled, and one named `crashing...` does not keep running. */
  protected createPod(set: StatefulSet, name: string, claimName: string): void {
    const { template } = set.spec;
    const { image } = template.spec.containers[0];
    const scheduled = [...this.pods.values()].filter(({ process }) => process !== 'pending');
    const waits = this.#hasVolume(claimName) && waitsForSource(template.spec, scheduled);
    assert.ok(!waits || this.hasReturnedVolume, `${name} needs a volume that another pod has mounted`);
    const isPending = !this.#hasVolume(claimName) || waits || image.includes('missing');
    const process = isPending ? 'pending' : image.includes('crashing') ? 'crashing' : 'running';
    if (!isPending) startContainers(name, this.disk(claimName), template.spec, this.objects);
    this.pods.set(name, { ...this.newPod(set, name, claimName), process });
  }

  protected newPod(set: StatefulSet, name: string, claimName: string): FakePod {
    const { template } = set.spec;
    const config = this.objects.get(
      `ConfigMap/${template.spec.volumes.find(({ configMap }) => configMap)?.configMap?.name ?? ''}`,
    ) as ConfigMap | undefined;
    assert.ok(config, `the ConfigMap that ${name} mounts exists`);
    const initialConfiguration = configurationIn(config.data['zoo.cfg'] ?? '');
    const { voters, observers } = initialConfiguration;
    assert.ok([...voters, ...observers].includes(serverId(name)), `the zoo.cfg of ${name} lists the server itself`);
    return {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: {
        name,
        uid: this.newUid(),
        resourceVersion: this.nextVersion(),
        creationTimestamp: this.now,
        labels: template.metadata.labels ?? {},
        ...(template.metadata.annotations === undefined ? {} : { annotations: template.metadata.annotations }),
      },
      spec: {
        containers: template.spec.containers,
        topologySpreadConstraints: template.spec.topologySpreadConstraints,
        ...(template.spec.initContainers && { initContainers: template.spec.initContainers }),
        volumes: [
          ...template.spec.volumes,
          ...set.spec.volumeClaimTemplates.map(({ metadata }) => ({ name: metadata.name })),
        ],
      },
      claimName,
      process: 'pending',
      startedAt: this.now,
      containers: template.spec,
      initialConfiguration,
    };
  }
}
