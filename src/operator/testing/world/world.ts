import type { CoordinationClusterStatus } from '../../../api/cluster-status.ts';
import type { CoordinationClusterSpec } from '../../../api/coordination-cluster.ts';
import { listeners } from '../../../api/listeners.ts';
import type { SeededRandom } from '../../../common/testing/seeded-random.ts';
import type { Observed } from '../../plan/model/observed.ts';
import type { Step } from '../../plan/model/result.ts';
import { FakeCluster } from '../../plan/testing/fake-cluster.ts';
import type { FakeServer } from '../../plan/testing/fake-ensemble.ts';
import { serverId, type FakePod } from '../../plan/testing/fake-pod.ts';
import { BACKUP_CLAIM } from '../../plan/testing/fake-snapshot-checks.ts';
import type { Secret } from '../../resources/kubernetes.ts';
import type { SourceSet } from '../../resources/take-over/source-objects.ts';
import { DisruptionController } from './budget.ts';
import { Backups } from './backups.ts';
import { SimulatedKubernetes } from './kubernetes.ts';
import { CSI_NODE_LABEL, SimulatedNode } from './node.ts';
import { HOST_LABEL, ZONE_LABEL } from './scheduler.ts';
import { observeSource, SOURCE_ADDRESSES, sourceObjects, sourceServers } from './source.ts';
import type { SimulatedTenant } from './tenant.ts';

const ZONES = ['a', 'b', 'c'];
const AUTOSCALER_MS = 240_000;

/** Each member requests this much. */
export const RESOURCES = { requests: { memory: '1Gi' }, limits: { memory: '1Gi' } };

const CLIENT_PORT = { name: 'client', port: 2181 };

/** The two ways in which a manifest keeps strangers from the client port. */
export const WITH_PEERS = {
  listeners: listeners.parse([{ ...CLIENT_PORT, allowFrom: [{ podSelector: { matchLabels: { app: 'shop' } } }] }]),
  clientAuthentication: {},
};
export const WITH_LOGIN = {
  listeners: listeners.parse([{ ...CLIENT_PORT, authentication: ['sasl'] }]),
  clientAuthentication: { usersSecret: { name: 'users' } },
};

export const USERS_SECRET: Secret = {
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'users' },
  stringData: { shop: 'password' },
};

const labelSelector = { matchLabels: { 'app.kubernetes.io/instance': 'test' } };

/** The rules of docs/guide/production.md and docs/guide/configure.md. */
const ONE_PER_NODE = {
  affinity: {
    podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: HOST_LABEL, labelSelector }] },
  },
};
const EVEN_ZONES = {
  topologySpreadConstraints: [
    { topologyKey: ZONE_LABEL, maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule', labelSelector },
  ],
};

/** Sees each write of the operator. */
export interface Witness {
  /** @param execute Carries out the step. */
  readonly step: (step: Step, execute: () => void) => void;
  readonly status: (status: CoordinationClusterStatus) => void;
  /** The StatefulSet controller is about to end this pod. */
  readonly scaleDown: (podName: string) => void;
}

/** Nodes, a CoordinationCluster and its ensemble, as a seed has drawn them. */
export class World extends FakeCluster {
  declare readonly kubernetes: SimulatedKubernetes;
  readonly random: SeededRandom;
  readonly hasAutoscaler: boolean;
  readonly backups = new Backups(this);
  readonly budget: DisruptionController;
  /** The uids of the claims that a scale-down with `whenScaled: Delete` has given up, until their member is a wanted voter again. */
  readonly releasedClaims = new Set<string | undefined>();
  tenant: SimulatedTenant | undefined;
  /** The servers of a source outside Kubernetes that were not stopped for good. `foreignServers` has those that run. */
  source: readonly FakeServer[] = [];
  /** What was applied last. */
  manifest: CoordinationClusterSpec;
  /** The operator reaches no member. */
  isOperatorCutOff = false;
  /** The applications keep zxids as fencing tokens, so each restore has a `minEpoch`. */
  needsRisingZxids = false;
  witness: Witness | undefined;
  readonly #nodeMemoryBytes: number;
  #hasTakenOver = false;

  /** @param script What a test chooses instead of the seed. */
  constructor(random: SeededRandom, script?: { readonly spec: object; readonly sourceSet: SourceSet }) {
    const topology = random.pick([HOST_LABEL, CSI_NODE_LABEL, ZONE_LABEL, ZONE_LABEL]);
    super(script?.spec ?? drawManifest(random), new SimulatedKubernetes(topology, random.fork()));
    this.random = random;
    this.budget = new DisruptionController(this.kubernetes);
    this.manifest = this.resource.spec;
    this.hasAutoscaler = random.chance(0.25);
    this.#nodeMemoryBytes = random.pick([1, 2, 4]) * 2 ** 30;
    const nodes = Math.max(3, this.manifest.replicas) + random.pick([0, 0, 1, 3]);
    for (let index = 0; index < nodes; index++) this.addNode(ZONES[index % ZONES.length]);
    this.snapshotChecks.outcome = { sha256: 'ab'.repeat(32), nextEpoch: 1001 };
    this.restrictions = { trustedNamespaces: ['default'] };
    this.restoreClaim = BACKUP_CLAIM;
    this.kubernetes.apply(USERS_SECRET);
    const { servers, statefulSet } = this.manifest.bootstrap?.takeOver ?? {};
    if (servers !== undefined) this.source = sourceServers();
    if (statefulSet !== undefined) {
      for (const object of sourceObjects(!script && random.chance(0.3), script?.sourceSet))
        this.kubernetes.apply(object);
      this.advance(0);
      for (const disk of this.disks.values()) disk.lastWrite = 1;
    }
    this.foreignServers.push(...this.source);
    this.elect();
  }

  /** The source of a take-over has not been retired. */
  get isTakingOver(): boolean {
    return this.manifest.bootstrap?.takeOver !== undefined && !this.#hasTakenOver;
  }

  /** The ids of the voters that run and have data. */
  get votersUp(): number[] {
    const running = [...this.kubernetes.runningServers, ...this.foreignServers];
    const isUp = ({ disk: { lastWrite, timelineEpoch = 0 } }: FakeServer): boolean =>
      lastWrite !== undefined && timelineEpoch === this.ensemble.timelineEpoch;
    return this.voters.filter((voter) => running.some((server) => server.id === voter && isUp(server)));
  }

  /** How many more voters may fail; negative without a quorum. */
  get margin(): number {
    return this.votersUp.length - Math.floor(this.voters.length / 2) - 1;
  }

  isVoter(podName: string): boolean {
    return this.voters.includes(serverId(podName));
  }

  addNode(zone = this.random.pick(ZONES)): void {
    const { machines } = this.kubernetes;
    machines.push(new SimulatedNode(`node-${machines.length}${zone}`, zone, this.#nodeMemoryBytes));
  }

  /** Adds a node to each zone. */
  addNodes(): void {
    for (const zone of ZONES) this.addNode(zone);
  }

  /** The machine is switched off for good, and `kubectl delete node` runs. */
  deleteNode(node: SimulatedNode): void {
    this.kubernetes.stop(node);
    node.deletedAtMs ??= this.kubernetes.nowMs;
  }

  /** A person stops the old servers for good. */
  stopSource(): void {
    this.source = [];
    this.foreignServers.length = 0;
    this.kubernetes.delete({ do: 'delete', kind: 'StatefulSet', name: 'zk', uid: '' });
  }

  /** `kubectl delete pvc`. */
  override deleteClaim(name: string): void {
    const { uid, deletionTimestamp } = this.claims.get(name)?.metadata ?? {};
    if (uid === undefined || deletionTimestamp !== undefined) return;
    this.kubernetes.delete({ do: 'delete', kind: 'PersistentVolumeClaim', name, uid });
  }

  /** The zone in which a new node could run this waiting pod. */
  zoneFor(pod: FakePod): string | undefined {
    return ZONES.find((zone) => {
      this.addNode(zone);
      const fits = this.kubernetes.nodesFor(pod).length > 0;
      this.kubernetes.machines.pop();
      return fits;
    });
  }

  /** Time passes for everything but the operator. */
  advance(durationMs: number): void {
    const { kubernetes } = this;
    kubernetes.nowMs += durationMs;
    this.snapshotChecks.run();
    this.backups.advance();
    for (const pod of this.pods.values()) {
      const waitedMs = kubernetes.nowMs - Date.parse(pod.metadata.creationTimestamp ?? '');
      const isDue = this.hasAutoscaler && pod.spec?.nodeName === undefined && waitedMs >= AUTOSCALER_MS;
      // An autoscaler adds nothing for a pod that fits on an existing node.
      const zone = isDue && kubernetes.nodesFor(pod).length === 0 ? this.zoneFor(pod) : undefined;
      if (zone !== undefined) this.addNode(zone);
    }
    kubernetes.runControllers((podName) => this.witness?.scaleDown(podName));
    // The bootstrap is retried: nothing of the first attempt is left.
    const isEmpty = [...this.disks].every(([name, disk]) => name.startsWith('data-zk') || !disk.configuration);
    if (isEmpty && !this.isGone && this.status.bootstrap?.phase === 'Started') this.ensemble.reset();
    this.tls.updateVolumes();
    this.elect();
    this.budget.run();
    for (const { metadata } of this.claims.values())
      if (this.#isWanted(metadata.name) && this.isVoter(metadata.name)) this.releasedClaims.delete(metadata.uid);
  }

  override edit(change: Partial<CoordinationClusterSpec>): void {
    super.edit(change);
    this.manifest = this.resource.spec;
    if (change.replicas === undefined || this.manifest.storage.whenScaled !== 'Delete') return;
    for (const { metadata } of this.claims.values())
      if (!this.#isWanted(metadata.name)) this.releasedClaims.add(metadata.uid);
  }

  #isWanted(claimName: string): boolean {
    return serverId(claimName) <= this.manifest.serverIdOffset + this.manifest.replicas;
  }

  override observe(): Observed {
    const all = super.observe();
    const sickness = { state: 'looking', serving: false, sickness: { cause: 'slowDisk' } } as const;
    const sick = this.kubernetes.sickServers.map(
      (server) => [server.name, { ...this.ensemble.report(server), ...sickness }] as const,
    );
    const observed = { ...all, reports: new Map(this.isOperatorCutOff ? [] : [...all.reports, ...sick]) };
    if (this.manifest.bootstrap?.takeOver === undefined || this.status.bootstrap !== undefined) return observed;
    const reachable = this.kubernetes.runningServers.filter(({ name }) => observed.reports.has(name));
    return { ...observed, source: observeSource(this, [...reachable, ...this.foreignServers]) };
  }

  override perform(step: Step): void {
    // A backup outlives its cluster.
    if (this.isGone) this.execute(step);
    else this.witness?.step(step, () => this.execute(step));
  }

  override recordStatus(status: CoordinationClusterStatus): void {
    this.witness?.status(status);
    const knowsEpoch = (this.status.recovery?.epoch ?? 0) > 0;
    if (!knowsEpoch && status.recovery?.phase === 'Stopping') this.#forgetUnknownTimelines();
    this.resource = { ...this.resource, status };
    if (status.bootstrap !== undefined) [this.#hasTakenOver, this.source] = [true, []];
  }

  /** If neither the status nor the volume of a voter knows an earlier timeline, a restore without `minEpoch` may use its epoch again. */
  #forgetUnknownTimelines(): void {
    if (this.needsRisingZxids) return;
    const kept = [...this.disks].filter(
      ([name, disk]) => disk.lastWrite !== undefined && !this.kubernetes.isLost(name),
    );
    const known = kept.flatMap(([name, disk]) => (name.includes('-observer-') ? [] : (disk.timelineEpoch ?? 0)));
    const newest = Math.max(0, ...known);
    if (known.length === 0) this.ensemble.reset();
    else this.ensemble.forgetTimelinesAfter(newest);
    // Real servers tell the two timelines apart by their ids. Here, the epoch is the id.
    for (const [, disk] of kept)
      if (disk.timelineEpoch !== undefined && disk.timelineEpoch > newest) disk.timelineEpoch++;
  }
}

function drawManifest(random: SeededRandom): object {
  const source = random.pick([{ servers: SOURCE_ADDRESSES }, { statefulSet: 'zk' }]);
  const takeOver = { ...source, goal: random.pick(['Trial', 'Complete']) };
  return {
    replicas: random.pick([1, 3, 3, 3, 3, 5]),
    resources: RESOURCES,
    ...WITH_PEERS,
    tenants: { namespaces: [{ name: 'team' }] },
    scheduling: random.pick([{}, ONE_PER_NODE, ONE_PER_NODE, EVEN_ZONES, { ...ONE_PER_NODE, ...EVEN_ZONES }]),
    storage: { whenScaled: random.pick(['Retain', 'Delete']), whenDeleted: random.chance(0.15) ? 'Delete' : 'Retain' },
    ...(random.chance(0.8) && { replacement: { afterSeconds: random.pick([300, 300, 15]) } }),
    ...(random.chance(0.12) && { replicas: 3, serverIdOffset: 10, bootstrap: { takeOver } }),
  };
}
