import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import type { Condition } from '../../../api/common-schemas.ts';
import type { ClusterConditionType } from '../../../api/conditions.ts';
import type { CoordinationClusterStatus } from '../../../api/cluster-status.ts';
import { parseCoordinationCluster, type CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { Restrictions } from '../../../api/restrictions.ts';
import { unreachable } from '../../../common/errors.ts';
import type { PersistentVolumeClaim, Pod } from '../../resources/kubernetes.ts';
import { KUBECTL_RESTART_ANNOTATION, ORPHAN_FINALIZER } from '../../resources/names.ts';
import { superUser } from '../../resources/operator-secret.ts';
import type { MemberReport } from '../model/member-report.ts';
import type { Observed } from '../model/observed.ts';
import { announcementsOf, type MemberRequest, type Plan, type PlannedEvent, type Step } from '../model/result.ts';
import { planCluster } from '../plan.ts';
import { isOwnedBy } from '../shared/ownership.ts';
import { isClaim, withOwners } from './fake-api-server.ts';
import type { FakeServer } from './fake-ensemble.ts';
import { FakeKubernetes } from './fake-kubernetes.ts';
import { issueFakes } from './fake-pki.ts';
import { FakeTls } from './fake-tls.ts';
import { FaultyCluster } from './faulty-cluster.ts';
import {
  checkConfigMapDeletion,
  checkEndpoints,
  checkOwner,
  checkPodDeletion,
  checkReconfiguration,
  checkScaleDown,
  checkStatefulSetSize,
  checkStatus,
  checkVolumeDeletion,
} from './safety-rules.ts';

/**
 * For tests: a CoordinationCluster named `test` with everything around it, and an operator that executes the plans. Each write of the
 * operator is checked against `safety-rules.ts`.
 */
export class FakeCluster extends FaultyCluster {
  /** Pods that served when the operator deleted them, in this order. */
  readonly restarted: string[] = [];
  /** How many of the next reconfigurations do not reach the leader. */
  lostReconfigurations = 0;
  /** Names of pods that the operator cannot reach, although others can. */
  readonly unreachable = new Set<string>();
  /** What the operator has asked of members, in this order. */
  readonly requests: MemberRequest[] = [];
  /** The image that came with the operator. */
  operatorImage = 'zabkeeper:test';
  /** The DNS domain that the operator has detected. */
  operatorDomain: string | undefined;
  /** Stands for the key from which the operator derives secrets. */
  operatorKey = 'the first key';
  /** What the installer allows. */
  restrictions: Restrictions = {};
  /** The claim that a restore names. */
  restoreClaim: PersistentVolumeClaim | undefined;
  /** A webhook adds an init container to each pod. */
  hasInjector = false;
  readonly tls = new FakeTls(this.kubernetes);
  #resource: CoordinationCluster | undefined;
  #override = (observed: Observed): Observed => observed;

  /** What members report besides or instead of the usual, such as a sickness; by the names of their pods. */
  readonly reportChanges = new Map<string, Partial<MemberReport>>();

  constructor(spec: object = {}, kubernetes = new FakeKubernetes()) {
    super(kubernetes);
    this.create(spec);
  }

  /** The CoordinationCluster as the API server has it. */
  get resource(): CoordinationCluster {
    assert.ok(this.#resource, 'the CoordinationCluster exists');
    return this.#resource;
  }

  set resource(resource: CoordinationCluster) {
    this.#resource = resource;
  }

  /** Whether the CoordinationCluster is deleted. */
  get isGone(): boolean {
    return this.#resource === undefined;
  }

  get status(): CoordinationClusterStatus {
    return this.resource.status ?? {};
  }

  /** The condition of a type, as the operator recorded it. */
  condition(type: ClusterConditionType): Condition {
    return conditionOf(this.status, type);
  }

  /** `kubectl apply` of a new cluster. */
  create(spec: object): void {
    // Without any volume, the data of an earlier cluster were deleted on purpose.
    if (this.claims.size + this.foreignServers.length === 0) this.ensemble.reset();
    const uid = this.kubernetes.newUid();
    this.resource = parseCoordinationCluster({
      apiVersion: 'zabkeeper.dev/v1alpha1',
      kind: 'CoordinationCluster',
      metadata: { name: 'test', namespace: 'default', uid, generation: 1, resourceVersion: '1' },
      spec,
    });
  }

  /** `kubectl edit`. */
  edit(change: Partial<CoordinationCluster['spec']>): void {
    const { metadata, spec } = this.resource;
    const generation = (metadata.generation ?? 0) + 1;
    this.resource = { ...this.resource, metadata: { ...metadata, generation }, spec: { ...spec, ...change } };
  }

  /** Edits fields of `spec.storage`. */
  editStorage(change: Partial<CoordinationCluster['spec']['storage']>): void {
    this.edit({ storage: { ...this.resource.spec.storage, ...change } });
  }

  /** `kubectl annotate`. */
  annotate(key: string, value: string): void {
    const { metadata } = this.resource;
    const annotations = { ...metadata.annotations, [key]: value };
    this.resource = { ...this.resource, metadata: { ...metadata, annotations } };
  }

  /** `kubectl delete`. */
  delete(): void {
    this.#setMetadata({ deletionTimestamp: this.now });
    this.#collectGarbage();
  }

  /** `kubectl delete --cascade=foreground`, if Kubernetes deletes the dependents before the operator acts. */
  deleteInForeground(): void {
    this.#deleteDependents();
    this.delete();
  }

  /** `kubectl delete --cascade=orphan`, before Kubernetes does its part in {@link FakeCluster.orphanObjects}. */
  deleteWithOrphans(): void {
    const finalizers = [...(this.resource.metadata.finalizers ?? []), ORPHAN_FINALIZER];
    this.#setMetadata({ deletionTimestamp: this.now, finalizers });
  }

  /** Kubernetes removes the owner references of all objects, then its own finalizer. */
  orphanObjects(): void {
    for (const [key, object] of this.objects) {
      this.objects.set(key, withOwners(object, this.kubernetes.owningClaims(object)));
    }
    const { finalizers = [] } = this.resource.metadata;
    this.#setMetadata({ finalizers: finalizers.filter((name) => name !== ORPHAN_FINALIZER) });
    this.#collectGarbage();
  }

  /** `kubectl delete secret test-operator`. */
  deleteSecret(): void {
    this.objects.delete('Secret/test-operator');
  }

  /** `kubectl rollout restart statefulset test`. */
  rolloutRestart(): void {
    const set = this.statefulSet;
    if (set === undefined) return;
    const { template } = set.spec;
    const annotations = { ...template.metadata.annotations, [KUBECTL_RESTART_ANNOTATION]: this.now };
    const metadata = { ...template.metadata, annotations };
    this.kubernetes.applyStatefulSet({ ...set, spec: { ...set.spec, template: { ...template, metadata } } });
  }

  /** Time passes: Kubernetes creates pods and volumes, members start, elect a leader and synchronize. */
  tick(): void {
    this.kubernetes.nowMs += 1000;
    this.snapshotChecks.run();
    this.kubernetes.runControllers((podName) => checkScaleDown(this, podName));
    this.tls.updateVolumes();
    this.elect();
  }

  /** What the operator observes. */
  observe(): Observed {
    const { kubernetes, ensemble } = this;
    const { secret } = kubernetes;
    const reachable = kubernetes.runningServers.filter(({ name }) => !this.unreachable.has(name));
    const reportOf = (server: FakeServer): MemberReport => ({
      ...ensemble.report(server),
      ...this.reportChanges.get(server.name),
    });
    return this.#override({
      now: this.now,
      statefulSet: this.statefulSet,
      observerSet: kubernetes.statefulSet('test-observer'),
      superUser: secret === undefined ? undefined : superUser(secret.stringData?.['password'] ?? ''),
      hasSeparateSessionSecret: secret !== undefined && secret.stringData?.['sessionSecret'] === undefined,
      derivedSecrets: { password: `password of ${this.operatorKey}`, sessionSecret: `secret of ${this.operatorKey}` },
      existing: [...this.objects.values()].filter(({ metadata }) => !/-(ca|tls|issued-\w+)$/.test(metadata.name)),
      pods: [...this.pods.values()].map((pod) => (this.hasInjector ? injected(pod) : pod)),
      podCreationErrors: new Map(kubernetes.podCreationErrors),
      claims: [...this.claims.values()],
      claimsOnLostNodes: new Set(),
      restoreClaim: this.restoreClaim,
      restoreCheck: this.snapshotChecks.observe(),
      unreachableClaims: new Set(kubernetes.unreachableClaims),
      ...this.tls.observe(new Map(reachable.map((server) => [server.name, reportOf(server)]))),
    });
  }

  /** Changes what the operator observes from now on; without an argument, it observes again what is there. */
  overrideObserved(override: (observed: Observed) => Observed = (observed) => observed): void {
    this.#override = override;
  }

  plan(observed: Observed = this.observe()): Plan {
    return planCluster(this.resource, observed, {
      defaultImage: this.operatorImage,
      operatorNamespace: 'zabkeeper-system',
      clusterDomain: this.operatorDomain,
      restrictions: this.restrictions,
    });
  }

  /**
   * The operator reconciles once.
   *
   * @param writesMax It crashes after this many writes.
   * @returns the Events that it recorded
   */
  reconcile(writesMax = Infinity): readonly PlannedEvent[] {
    if (this.isGone) return [];
    const { steps, events, status } = this.plan();
    const recorded: PlannedEvent[] = [];
    let writes = 0;
    for (const step of steps) {
      if (writes++ >= writesMax) return recorded;
      recorded.push(...announcementsOf(step));
      this.perform(step);
      if (this.isGone) return recorded;
    }
    if (status === undefined || writes >= writesMax) return recorded;
    this.recordStatus(status);
    // Kubernetes merges Events with the same content about the same version of a resource.
    return [...recorded, ...events.filter((event) => !recorded.some((one) => isDeepStrictEqual(one, event)))];
  }

  /** The operator reconciles every second. Returns the Events that it recorded. */
  run(seconds = 30): readonly PlannedEvent[] {
    const events: PlannedEvent[] = [];
    for (let second = 0; second < seconds; second++) {
      events.push(...this.reconcile());
      this.tick();
    }
    return events;
  }

  /** The same, while a client writes. */
  runUnderWrites(seconds = 40): readonly PlannedEvent[] {
    const events: PlannedEvent[] = [];
    for (let second = 0; second < seconds; second++) {
      events.push(...this.run(1));
      this.write();
    }
    return events;
  }

  /** The operator writes the status. */
  recordStatus(status: CoordinationClusterStatus): void {
    const before = this.resource;
    this.resource = { ...before, status };
    checkStatus(this, before, status);
  }

  /** The operator executes a step. */
  perform(step: Step): void {
    const before = this.endpoints;
    if (step.do === 'delete') this.#checkDeletion(step);
    const voters = this.voters;
    this.execute(step);
    if (step.do === 'reconfigure') checkReconfiguration(this, voters);
    if (step.do === 'apply' || step.do === 'patchMetadata') checkEndpoints(this, before);
  }

  protected execute(step: Step): void {
    switch (step.do) {
      case 'apply':
        checkStatefulSetSize(this, step.object);
        checkOwner(this, `${step.kind}/${step.object.metadata.name}`);
        this.kubernetes.apply(step.object);
        return;
      case 'create':
        assert.ok(!this.objects.has(`${step.kind}/${step.object.metadata.name}`), 'an existing object is not created');
        this.kubernetes.create(step.object);
        return;
      case 'issueCertificates': {
        const object = { ...step.secret, stringData: issueFakes(step.order) };
        this.execute({ do: 'apply', kind: 'Secret', object });
        return;
      }
      case 'delete':
        this.#deleteObject(step);
        return;
      case 'expandClaim':
        this.kubernetes.expand(step.name, step.size);
        return;
      case 'patchMetadata':
        // As in the real operator, a pod that is gone is no failure.
        if (step.kind !== 'Pod' || this.pods.has(step.name)) this.kubernetes.patchMetadata(step);
        return;
      case 'addOwners':
        this.kubernetes.addOwners(`${step.kind}/${step.name}`, step.owners);
        return;
      case 'reconfigure':
        if (this.lostReconfigurations-- > 0) return;
        this.lostReconfigurations = 0;
        this.ensemble.reconfigure(step);
        this.kubernetes.updatePodStatuses(this.serving);
        return;
      case 'askMember':
        this.requests.push(step);
        if ('transferLeadershipTo' in step.request) this.ensemble.leader = step.request.transferLeadershipTo;
        this.elect();
        return;
      case 'patchService':
        this.kubernetes.patchService(step);
        return;
      case 'setFinalizers':
        this.#setMetadata({ finalizers: step.finalizers });
        this.#collectGarbage();
        return;
      default:
        unreachable(step, 'step');
    }
  }

  #checkDeletion({ kind, name }: Extract<Step, { do: 'delete' }>): void {
    if (kind === 'Pod' && checkPodDeletion(this, name)) this.restarted.push(name);
    if (kind === 'PersistentVolumeClaim') checkVolumeDeletion(this, name);
    if (kind === 'ConfigMap') checkConfigMapDeletion(this, name);
  }

  #deleteObject(step: Extract<Step, { do: 'delete' }>): void {
    const { kind, name } = step;
    if (kind !== 'Job') checkOwner(this, `${kind}/${name}`);
    this.kubernetes.delete(step);
    // The bootstrap is retried: nothing of the first attempt is left.
    if (this.claims.size === 0 && !this.clientsMayConnect) this.ensemble.reset();
    this.elect();
  }

  #setMetadata(change: Partial<CoordinationCluster['metadata']>): void {
    this.resource = { ...this.resource, metadata: { ...this.resource.metadata, ...change } };
  }

  /** Once it has no finalizers, a deleted resource is gone, with all objects that it owns. */
  #collectGarbage(): void {
    const { deletionTimestamp, finalizers = [] } = this.resource.metadata;
    if (deletionTimestamp === undefined || finalizers.length > 0) return;
    this.#deleteDependents();
    this.#resource = undefined;
  }

  /** An object stays as long as one of its owners does. */
  #deleteDependents(): void {
    for (const [key, object] of this.objects) {
      if (!isOwnedBy(this.resource, object) && !object.metadata.ownerReferences?.some(isClaim)) continue;
      const owners = this.kubernetes.owningClaims(object);
      if (owners.length === 0) this.objects.delete(key);
      else this.objects.set(key, withOwners(object, owners));
    }
    if (this.statefulSet !== undefined) return;
    for (const name of this.pods.keys()) if (name.startsWith('test-')) this.kubernetes.removePod(name);
    this.ensemble.elect();
  }
}

/** A cluster whose ensemble has been formed and serves clients. */
export function readyCluster(spec: object = {}): FakeCluster {
  const cluster = new FakeCluster(spec);
  cluster.run(12);
  assert.equal(cluster.condition('Ready').status, 'True', cluster.condition('Ready').message);
  return cluster;
}

/** The condition of a type, which must be in the status. */
export function conditionOf(status: CoordinationClusterStatus | undefined, type: ClusterConditionType): Condition {
  const condition = status?.conditions?.find((one) => one.type === type);
  assert.ok(condition, `the status has the condition ${type}`);
  return condition;
}

function injected(pod: Pod): Pod {
  const initContainers = [{ name: 'istio-init' }, ...(pod.spec?.initContainers ?? [])];
  return { ...pod, spec: { ...pod.spec, initContainers } };
}
