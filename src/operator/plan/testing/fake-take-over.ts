import { SERVER_EXIT_CODES } from '../../../common/exit-codes.ts';
import assert from 'node:assert/strict';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { TakeOver } from '../../../api/take-over.ts';
import { isDynamic, parseSourceConfiguration, type ServerProbe } from '../../../client/take-over/source-ensemble.ts';
import type { ConfigMap, Pod, StatefulSet } from '../../resources/kubernetes.ts';
import { superUser } from '../../resources/operator-secret.ts';
import { revisionOf } from '../../resources/take-over/interim-sets.ts';
import type { SourcePodSpec, SourceService } from '../../resources/take-over/source-objects.ts';
import type { MemberReport } from '../model/member-report.ts';
import type { Observed, ObservedSource } from '../model/observed.ts';
import type { Reconfiguration, Step } from '../model/result.ts';
import { isTerminating } from '../shared/objects.ts';
import { FakeCluster } from './fake-cluster.ts';
import { stageOf } from '../state/stage.ts';
import { isFinal } from '../state/take-over.ts';
import { serverId } from './fake-kubernetes.ts';
import { FakeNamespace } from './fake-namespace.ts';
import { SOURCE_PODS, sourceService, sourceSet } from './sources.ts';

/** Where the source runs. One elsewhere has dynamic reconfiguration, unless a test changes that. */
export type Situation = 'statefulSet' | 'servers';

const SOURCE_USER = superUser('of the source');
const podOf = (host: string): string => host.split('.')[0] ?? '';
const addressOf = (pod: string): string => `${pod}.zk-headless:2181`;

/** For tests: the source `zk`, the cluster `test`, and an operator whose writes are checked for safety. */
export class FakeTakeOver {
  readonly namespace = new FakeNamespace();
  /** Holds the CoordinationCluster. */
  readonly cluster: FakeCluster;
  configuration = parseSourceConfiguration(
    SOURCE_PODS.map((pod, index) => `server.${index + 1}=${pod}.zk-headless:2888:3888:participant;2181`).join('\n'),
  );
  leader: string | undefined = 'zk-1';
  /** The pods that the operator has deleted, in this order. */
  readonly restarted: string[] = [];
  /** Whether the server of a pod fails to start. */
  crashes: (pod: Pod) => boolean = () => false;
  /** Changes the answers of a server. */
  answers: (pod: string) => ServerProbe = () => ({});
  files: ObservedSource['files'] = {};
  /** The user that the kubelet reports for containers. */
  imageUser: number | undefined;
  unreachableHosts: readonly string[] = [];
  /** Why the operator cannot log in. No server is probed then. */
  storeProblem: string | undefined;
  readonly #situation: Situation;

  constructor(situation: Situation, goal: TakeOver['goal'], set = sourceSet()) {
    this.#situation = situation;
    const source = situation === 'statefulSet' ? { statefulSet: 'zk' } : { servers: SOURCE_PODS.map(addressOf) };
    this.cluster = new FakeCluster({ serverIdOffset: 10, bootstrap: { takeOver: { ...source, goal } } });
    if (situation === 'servers') this.configuration = { ...this.configuration, version: '1' };
    for (const object of [set, sourceService('zk'), sourceService('zk-headless')]) this.namespace.put(object);
    this.namespace.tick();
    this.tick();
  }

  get stage(): string | undefined {
    return this.cluster.status.takeOver?.stage;
  }

  get isFinal(): boolean {
    const { takeOver } = this.cluster.status;
    return takeOver !== undefined && isFinal(takeOver);
  }

  /** The pods of the voters. */
  get voters(): string[] {
    return this.configuration.servers.filter(({ role }) => role === 'participant').map(({ host }) => podOf(host));
  }

  setGoal(goal: TakeOver['goal']): void {
    this.cluster.edit({ bootstrap: { takeOver: { ...this.cluster.resource.spec.bootstrap?.takeOver, goal } } });
  }

  /** The PersistentVolume of a pod is gone, and its server with it. */
  loseVolume(podName: string): void {
    const claim = this.namespace.claim(podName);
    assert.ok(claim, `${podName} has a claim`);
    this.namespace.put(claim, { status: { phase: 'Lost' } });
    this.tick();
  }

  /** The operator crashes after the first write of a reconcile, then after the second of the next, until all steps are done. */
  crashRepeatedly(): void {
    for (let writes = 1; this.reconcile(writes) > writes + 1;) writes++;
  }

  /** Reconciles until a condition holds. */
  runUntil(isDone: () => boolean): void {
    for (let round = 0; !isDone(); round++) {
      assert.ok(round < 200, `stuck at: ${this.cluster.status.message}`);
      this.run(1);
    }
  }

  run(rounds: number): void {
    for (let round = 0; round < rounds; round++) {
      this.reconcile();
      this.tick();
    }
  }

  /** @param writesMax The operator crashes after this many writes. @returns how many it planned */
  reconcile(writesMax = Infinity): number {
    // From the stage Running on, the fake cluster is the better model.
    if (this.cluster.isGone || stageOf(this.cluster.resource) === 'Running') return 0;
    const { steps, status } = this.cluster.plan(this.#observe());
    for (const step of steps.slice(0, writesMax)) this.#perform(step);
    if (status !== undefined && steps.length < writesMax) this.#update({ status });
    return steps.length + 1;
  }

  /** Pods start, and the voters elect a leader. */
  tick(): void {
    this.namespace.tick();
    const running = this.voters.filter((name) => this.#isRunning(name));
    if (running.length <= this.voters.length / 2) this.leader = undefined;
    else if (!running.includes(this.leader ?? '')) this.leader = running.at(-1);
    for (const pod of this.namespace.list<Pod>('Pod')) {
      const { name, creationTimestamp: startedAt } = pod.metadata;
      const conditions = [
        { type: 'Ready', status: this.#isRunning(name) && this.leader !== undefined ? 'True' : 'False' },
      ];
      const exitCode = SOURCE_PODS.includes(name) ? SERVER_EXIT_CODES.dataCorrupt : SERVER_EXIT_CODES.failed;
      const container = this.crashes(pod)
        ? {
            state: { waiting: { reason: 'CrashLoopBackOff' } },
            lastState: { terminated: { exitCode, message: 'cannot read snapshot.5' } },
          }
        : { state: { running: { startedAt } } };
      const user = this.imageUser === undefined ? {} : { linux: { uid: this.imageUser } };
      const containerStatuses = [{ name: (pod.spec as SourcePodSpec).containers[0]?.name, ...container, user }];
      this.namespace.put(pod, { status: { podIP: name, conditions, containerStatuses } });
    }
  }

  #update(change: Partial<CoordinationCluster>): void {
    this.cluster.resource = { ...this.cluster.resource, ...change };
  }

  #isRunning(name: string): boolean {
    const pod = this.namespace.pod(name);
    return (
      pod !== undefined &&
      !isTerminating(pod) &&
      !this.crashes(pod) &&
      this.namespace.claim(name)?.status?.phase !== 'Lost' &&
      pod.metadata.creationTimestamp !== this.namespace.now
    );
  }

  #allowsReconfig(name: string): boolean {
    const pod = this.namespace.pod(name);
    if (revisionOf(pod) === undefined) return name.startsWith('test') || this.#situation === 'servers';
    const [configMap] = this.namespace.list<ConfigMap>('ConfigMap', pod?.spec?.volumes?.[0]?.configMap?.name);
    return configMap?.data['zoo.cfg']?.includes('reconfigEnabled=true') === true;
  }

  #observe(): Observed {
    const { namespace, storeProblem } = this;
    return {
      ...this.cluster.observe(),
      now: namespace.now,
      statefulSet: namespace.list<StatefulSet>('StatefulSet', 'test')[0],
      pods: namespace.list('Pod', 'test'),
      claims: namespace.list('PersistentVolumeClaim', 'data-test'),
      reports: new Map(namespace.list<Pod>('Pod', 'test').flatMap((pod) => this.#report(pod))),
      source: { ...this.#observeSource(), ...(storeProblem !== undefined && { storeProblem, probes: new Map() }) },
    };
  }

  /** What a member answers on its admin port. */
  #report({ metadata: { name, uid = '' } }: Pod): [string, MemberReport][] {
    if (!this.#isRunning(name)) return [];
    const serving = this.leader !== undefined;
    const role = this.voters.includes(name) ? 'follower' : 'observer';
    const report: MemberReport = {
      serverId: serverId(name),
      state: name === this.leader ? 'leader' : serving ? role : 'looking',
      serving,
      epoch: 2,
      lastZxid: '0x200000000',
      version: 'test',
      podUid: uid,
      configuration: { version: this.configuration.version, servers: [] },
    };
    return [[name, report]];
  }

  #observeSource(): ObservedSource {
    const { namespace, leader, configuration, files } = this;
    const isElsewhere = this.#situation === 'servers';
    const probes = new Map<string, ServerProbe>();
    for (const { name } of namespace.list('Pod').map(({ metadata }) => metadata)) {
      if (!this.#isRunning(name)) continue;
      const mode = name === leader ? 'leader' : 'follower';
      const probe = {
        version: '3.9.5',
        mode,
        zxid: 2 ** 33,
        configuration,
        acceptsCredentials: true,
        ...this.answers(name),
      } as const;
      probes.set(isElsewhere && SOURCE_PODS.includes(name) ? addressOf(name) : name, leader === undefined ? {} : probe);
    }
    if (isElsewhere)
      return {
        pods: [],
        services: [],
        configMaps: [],
        files,
        probes,
        credentials: SOURCE_USER,
        unreachableHosts: this.unreachableHosts,
      };
    return {
      set: namespace.set('zk'),
      pods: namespace.list('Pod', 'zk'),
      services: namespace.list('Service'),
      configMaps: namespace.list('ConfigMap', 'test-take-over'),
      files,
      probes,
    };
  }

  #perform(step: Step): void {
    const { namespace } = this;
    if (step.do === 'reconfigure') this.#reconfigure(step);
    else if (step.do === 'delete') this.#delete(step);
    else if (step.do === 'expandClaim') this.#expand(step);
    else if (step.do === 'patchService') {
      const selector = { 'app.kubernetes.io/instance': 'test' };
      namespace.put(sourceService(step.name), { spec: { ...step.spec, selector } });
    } else if ('object' in step && step.kind !== 'Secret') {
      assert.ok(!JSON.stringify(step.object).includes('--initialize'), 'no member may begin with an empty tree');
      if (step.do === 'create') assert.equal(namespace.set(step.object.metadata.name), undefined);
      namespace.put(step.object);
      if (step.do === 'create') this.#checkSourceSet();
    } else this.cluster.perform(step);
  }

  #expand({ name, size: storage }: Extract<Step, { do: 'expandClaim' }>): void {
    assert.ok(!name.startsWith('data-zk'), 'the volumes of the source stay as they are');
    const [claim] = this.namespace.list('PersistentVolumeClaim', name);
    assert.ok(claim, `${name} exists`);
    this.namespace.put(claim, { spec: { resources: { requests: { storage } } }, status: { capacity: { storage } } });
  }

  #checkSourceSet(): void {
    const { replicas, updateStrategy } = this.namespace.set('zk')?.spec ?? {};
    if (replicas === 0) {
      assert.ok(!SOURCE_PODS.some((name) => this.voters.includes(name)), 'no voter is stopped');
      assert.equal(this.namespace.list<SourceService>('Service', 'zk')[0]?.spec.selector?.['app'], undefined);
    }
    const hasZabkeeper = this.namespace.list('Pod', 'zk').some((pod) => revisionOf(pod) !== undefined);
    if (hasZabkeeper) assert.deepEqual(updateStrategy, { type: 'OnDelete' }, 'Kubernetes restarts no server');
  }

  #delete({ kind, name, keepsDependents }: Extract<Step, { do: 'delete' }>): void {
    const { namespace } = this;
    assert.ok(!name.startsWith('data-zk'), 'the volumes of the source stay');
    if (kind === 'PersistentVolumeClaim') {
      assert.ok(!this.#isRunning(name.slice('data-'.length)), 'no volume is deleted under a running server');
      assert.ok(this.leader, 'a quorum has the data of a deleted volume');
    }
    if (kind === 'Pod') {
      assert.ok(namespace.set(name.replace(/-\d+$/, '')), 'a StatefulSet creates the pod again');
      if (this.#isRunning(name))
        assert.ok(
          this.voters.every((voter) => this.#isRunning(voter)),
          'one voter at a time is down',
        );
      this.restarted.push(name);
    }
    if (kind === 'StatefulSet' && keepsDependents !== true) {
      for (const { metadata } of namespace.list('Pod', name)) {
        assert.ok(
          !this.configuration.servers.some(({ host }) => podOf(host) === metadata.name),
          'no listed server is deleted',
        );
        namespace.delete('Pod', metadata.name);
      }
    }
    namespace.delete(kind, name);
  }

  #reconfigure({ joining = '', leaving, version, user, through }: Reconfiguration): void {
    const leader = this.leader ?? '';
    assert.equal(podOf(through.podName), leader);
    assert.equal(version, this.configuration.version);
    assert.equal(user === SOURCE_USER, this.#situation === 'servers' && SOURCE_PODS.includes(leader));
    assert.ok(
      this.voters.every((name) => !this.#isRunning(name) || this.#allowsReconfig(name)),
      'all voters apply it',
    );
    assert.ok(
      this.isFinal || (isDynamic(this.configuration) && (leaving ?? Infinity) > SOURCE_PODS.length),
      'the way back stays open',
    );
    const added = parseSourceConfiguration(joining).servers;
    const kept = this.configuration.servers.filter(({ id }) => id !== leaving && id !== added[0]?.id);
    this.configuration = { version: String(Number(version) + 1), servers: [...kept, ...added], otherLines: [] };
    assert.ok(this.voters.filter((name) => this.#isRunning(name)).length > this.voters.length / 2, 'a quorum remains');
  }
}
