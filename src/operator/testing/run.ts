import assert from 'node:assert/strict';
import type { CoordinationClusterStatus } from '../../api/cluster-status.ts';
import { SeededRandom } from '../../common/testing/seeded-random.ts';
import { backupKind, scheduleKind } from '../controllers/backup/backup-kinds.ts';
import { FakeClusterApi, type WriteOutcome } from '../controllers/testing/fake-cluster-api.ts';
import { ApiError } from '../kube/client/errors.ts';
import type { Step } from '../plan/model/result.ts';
import { isTerminating } from '../plan/shared/objects.ts';
import { INITIAL_VERSION } from '../plan/state/membership.ts';
import type { FakePod } from '../plan/testing/fake-pod.ts';
import { checkStatus } from '../plan/testing/safety-rules.ts';
import { SOURCE_PODS } from '../plan/testing/sources.ts';
import { isPodReady } from '../resources/kubernetes.ts';
import { followAdvice, followLastResort } from './administrator.ts';
import {
  checkBudget,
  checkClientPort,
  checkDecisions,
  checkQuorum,
  checkRestart,
  checkSuccessor,
  checkTemplates,
  checkVolumes,
  checkWaitingBackups,
  displacedVoter,
  isMeantToServe,
} from './checkers/no-harm.ts';
import { checkAtRest, isBeyondRepair } from './checkers/settles.ts';
import { checkRejections, checkSchedule, checkTimeline, checkTruth } from './checkers/true-status.ts';
import {
  admitFreedVoter,
  evictBefore,
  FAULTS,
  fillNode,
  loseUsers,
  reconnectOperator,
  repairNode,
  returnUsers,
} from './faults.ts';
import { applyAgain, correctManifest, OPERATIONS, requireLogin, setGoal, type Action } from './operations.ts';
import { Trace } from './trace.ts';
import { World } from './world/world.ts';

const ACTIONS: readonly Action[] = [...OPERATIONS, ...FAULTS, [8, followAdvice] as const].flatMap(([weight, action]) =>
  Array.from({ length: weight }, () => action),
);

const FAILED_WRITES: readonly WriteOutcome[] = [
  'conflict',
  'tooManyRequests',
  'serverError',
  'answerLost',
  'crashBefore',
  'crashAfter',
];

/** The clock advances by this much while anything changes, and ever faster while nothing does. */
const STEP_MS = 3_000;

/** Longer than any wait of Kubernetes or of the operator. */
const QUIET_MS = 20 * 60_000;

/** Enough to change the TLS mode of seven members, with everything else that a seed can leave undone. */
const SETTLING_ROUNDS_MAX = 500;

/** In so many reconciles in a row, a pod without a vote may keep a voter from its node. */
const DISPLACED_ROUNDS_MAX = 10;

/** The remainder of a seed by this number turns on a feature, so that the other seeds draw what they would without it. */
const SEED_CLASSES = 20;

/** Clients log in, and the Secret of the users comes and goes between the events. */
const LOST_USERS_REMAINDER = 0;

/** A schedule takes backups during the random events. */
const SCHEDULE_REMAINDER = 14;

/** A drain tries to evict a voter each time that the operator is about to end another one. */
const RACING_DRAIN_REMAINDER = 7;

/** A kubelet begins to reject all pods, shortly before the last events. With its own divisor, that meets each of the features above. */
const FULL_NODE_CLASSES = 21;
const FULL_NODE_REMAINDER = 2;

/** A policy begins to reject all StatefulSets, at the same moment. */
const STRICT_POLICY_CLASSES = 18;
const STRICT_POLICY_REMAINDER = 11;

/** Each restore has a `minEpoch`. */
const MIN_EPOCH_CLASSES = 3;
const MIN_EPOCH_REMAINDER = 0;

const LAST_EVENTS = 3;

/** What policies and webhooks do to the operator's writes. */
interface Admission {
  /** These are rejected during the random events. */
  forbidden?: RegExp | undefined;
  /** Each takes so long, during the whole run. */
  readonly writeMs?: number;
}

/** One simulation run: the real controller of clusters in a world that the seed draws. */
export class Run {
  readonly #world: World;
  readonly #api: FakeClusterApi;
  readonly #admission: Admission;
  readonly #losesUsers: boolean;
  readonly #fillsNode: boolean;
  readonly #rejectsSets: boolean;
  readonly #trace: Trace | undefined;
  readonly #usedTokens = new Set<string>();
  #writes = 0;
  #steps = 0;
  #quietMs = 0;
  #displacedRounds = 0;
  #isSettling = false;

  /** @param print Receives the lines of the trace. */
  constructor(seed: number, print?: (line: string) => void, admission: Readonly<Admission> = {}) {
    const world = new World(new SeededRandom(seed));
    this.#world = world;
    this.#losesUsers = seed % SEED_CLASSES === LOST_USERS_REMAINDER;
    this.#fillsNode = seed % FULL_NODE_CLASSES === FULL_NODE_REMAINDER;
    this.#rejectsSets = seed % STRICT_POLICY_CLASSES === STRICT_POLICY_REMAINDER;
    world.needsRisingZxids = seed % MIN_EPOCH_CLASSES === MIN_EPOCH_REMAINDER;
    if (seed % SEED_CLASSES === SCHEDULE_REMAINDER) world.backups.createSchedule();
    this.#admission = { ...admission };
    this.#api = new FakeClusterApi(world, this.#admission);
    this.#trace = print && new Trace(world, print);
    world.witness = {
      step: (step, execute) => {
        if (seed % SEED_CLASSES === RACING_DRAIN_REMAINDER) this.#drainBefore(step);
        world.budget.admit(step);
        if (this.#isSettling) this.#act(admitFreedVoter(step));
        if (!renewsRejectedPod(world, step)) this.#writes++;
        this.#steps++;
        this.#trace?.step(step);
        checkVolumes(world, step);
        checkRestart(world, step);
        checkSuccessor(world, step, this.#admission.forbidden);
        checkQuorum(world, step, () => checkBudget(world, step, this.#admission.forbidden, execute));
        checkTemplates(world);
      },
      status: (status) => {
        this.#writes++;
        this.#trace?.status(status);
        checkDecisions(world, status, this.#usedTokens);
        if (!world.isTakingOver) checkStatus(world, world.resource, status);
      },
      scaleDown: (podName) =>
        assert.ok(!isMeantToServe(world) || !world.isVoter(podName), 'harm: a voter is scaled away'),
    };
  }

  /**
   * @param events How many operations and faults follow each other. By default, the seed draws a few.
   * @throws AssertionError at the first violation
   */
  async play(events?: number): Promise<void> {
    const world = this.#world;
    const { random } = world;
    if (this.#losesUsers) this.#act(requireLogin);
    await this.#pass(random.chance(0.9) ? 21_000 : random.between(0, 15_000));
    for (let left = events ?? random.between(3, 9); left > 0; left--) {
      if (this.#losesUsers) this.#act(random.pick([requireLogin, loseUsers, loseUsers, returnUsers]));
      if (this.#fillsNode && left === LAST_EVENTS) this.#act(fillNode);
      if (this.#rejectsSets && left === LAST_EVENTS) this.#act(this.#rejectSets);
      while (!this.#act(random.pick(ACTIONS)));
      await this.#pass(1000 * random.pick([0, 3, 9, 20, 70, 420, 800]));
    }
    if (!(await this.#settleWithFaults()) || !(await this.#helpUntil(() => world.status.phase === 'Ready'))) return;
    assert.ok(world.backups.active.length === 0, 'unsettled: a backup does not end');
    world.tenant?.checkLogins();
  }

  /** The manifest is right and the operator is well, but the dead nodes stay dead. */
  async #settleWithFaults(): Promise<boolean> {
    const world = this.#world;
    this.#trace?.note('nothing changes any more');
    this.#isSettling = true;
    world.kubernetes.podsMax = Infinity;
    this.#admission.forbidden = undefined;
    world.deleteNamesake();
    world.backups.deleteSchedule();
    this.#act(reconnectOperator);
    this.#act(returnUsers);
    if (!world.isGone && isTerminating(world.resource)) {
      await this.#settle();
      if (!(await this.#helpUntil(() => world.isGone))) return false;
    }
    for (const action of [applyAgain, correctManifest, setGoal('Complete')]) this.#act(action);
    world.edit({ hibernated: false, paused: false });
    await this.#settle();
    checkAtRest(world);
    return true;
  }

  /** The advice helps: a person who follows it, and else repairs the machines, reaches the goal. False if nothing could. */
  async #helpUntil(isDone: () => boolean): Promise<boolean> {
    for (let attempt = 0; !isDone(); attempt++) {
      if (isBeyondRepair(this.#world)) return false;
      assert.ok(attempt < 16, 'unsettled: neither the advice nor working nodes help');
      if (attempt % 4 === 3 || !this.#act(attempt < 8 ? followAdvice : followLastResort)) this.#act(repairMachines);
      await this.#settle();
    }
    return true;
  }

  readonly #rejectSets: Action = () => {
    const { forbidden } = this.#admission;
    this.#admission.forbidden = new RegExp(['apply StatefulSet', forbidden?.source ?? []].flat().join('|'));
    return 'a policy rejects all StatefulSets';
  };

  #act(action: Action): boolean {
    // A person reads the status just before following it.
    const done = action === followAdvice && this.#quietMs === 0 ? undefined : action(this.#world);
    if (done === undefined) return false;
    this.#trace?.note(done);
    this.#world.elect();
    this.#quietMs = 0;
    return true;
  }

  /** @throws ApiError 409 if the eviction has changed the pod that the step deletes */
  #drainBefore(step: Step): void {
    if (step.do !== 'delete' || !this.#act(evictBefore(step))) return;
    // The step may now be rejected, but the world has changed all the same.
    this.#steps++;
    const { resourceVersion } = this.#world.pods.get(step.name)?.metadata ?? {};
    if ((step.resourceVersion ?? resourceVersion) !== resourceVersion) throw new ApiError('delete', 409, {});
  }

  /** Clients write meanwhile, and the operator has bad moments. */
  async #pass(durationMs: number): Promise<void> {
    const world = this.#world;
    const endMs = world.kubernetes.nowMs + durationMs;
    while (world.kubernetes.nowMs < endMs) {
      await this.#round(world.random.chance(0.12), endMs - world.kubernetes.nowMs);
      if (this.#quietMs === 0 && world.endpoints.length > 0 && world.write()) world.elect();
    }
  }

  async #settle(): Promise<void> {
    this.#quietMs = 0;
    for (let round = 0, wasQuiet = false; !wasQuiet || this.#quietMs === 0; round++) {
      wasQuiet = this.#quietMs >= QUIET_MS;
      assert.ok(round < SETTLING_ROUNDS_MAX, 'unsettled: the operator keeps writing');
      await this.#round(false, QUIET_MS - this.#quietMs);
    }
  }

  /** One reconcile, and then Kubernetes and the members take their turn. */
  async #round(isDisturbed: boolean, leftMs: number): Promise<void> {
    const world = this.#world;
    const { random } = world;
    const [writes, steps, pods] = [this.#writes, this.#steps, lastingPods(world)];
    const outcomes = isDisturbed
      ? [...Array<WriteOutcome>(random.between(0, 5)).fill('done'), random.pick(FAILED_WRITES)]
      : [];
    if (!isDisturbed || random.chance(0.5)) this.#api.updateCaches();
    const previous = world.isGone ? {} : world.status;
    await this.#api.reconcile(outcomes);
    if (!isDisturbed && !world.isGone) this.#check(previous, steps === this.#steps);
    await this.#reconcileBackups(outcomes);
    if (world.tenant?.advance(isDisturbed) === true) this.#writes++;
    const isQuiet = !isDisturbed && writes === this.#writes;
    const durationMs = isQuiet ? Math.max(STEP_MS, Math.min(3 * (this.#quietMs + STEP_MS), leftMs)) : STEP_MS;
    world.advance(durationMs);
    checkTimeline(world);
    checkClientPort(world);
    this.#trace?.pods();
    const isSame =
      pods.length === lastingPods(world).length && pods.every((pod) => world.pods.get(pod.metadata.name) === pod);
    this.#quietMs = isQuiet && isSame ? this.#quietMs + durationMs : 0;
  }

  async #reconcileBackups(outcomes: readonly WriteOutcome[]): Promise<void> {
    const world = this.#world;
    const { schedule } = world.backups;
    if (schedule !== undefined) {
      if (await this.#api.reconcileWith(scheduleKind, schedule, outcomes)) this.#writes++;
      checkWaitingBackups(world);
      if (outcomes.length === 0) checkSchedule(world);
    }
    for (const backup of world.backups.active)
      if (await this.#api.reconcileWith(backupKind, backup, outcomes)) this.#writes++;
  }

  #check(previous: CoordinationClusterStatus, isWorldUnchanged: boolean): void {
    const world = this.#world;
    checkRejections(world, previous);
    if (isWorldUnchanged) checkTruth(world);
    const canAct =
      isMeantToServe(world) && !world.manifest.paused && !world.isOperatorCutOff && world.unreachable.size === 0;
    // On the volumes of an earlier cluster, only a running server with the configuration can tell which pods vote. So it is if the leader
    // has died right after it removed a voter.
    const { version = INITIAL_VERSION, voters = [] } = world.status.membership ?? {};
    const listsFormerVoter = voters.some((id) => world.ensemble.committed?.voters.includes(id) === false);
    const canKnowVoters =
      (version !== INITIAL_VERSION && !listsFormerVoter) ||
      world.kubernetes.runningServers.some(
        ({ disk }) => disk.configuration?.version === world.ensemble.committed?.version,
      );
    // Until Kubernetes notices that the nodes of a majority have died, their pods only seem unreachable.
    const isInDoubt =
      world.condition('Available').status === 'Unknown' &&
      [...world.pods.values()].some((pod) => isPodReady(pod) && world.kubernetes.nodeOf(pod)?.isUp === false);
    const isDisplaced = canAct && canKnowVoters && !isInDoubt && displacedVoter(world) !== undefined;
    this.#displacedRounds = isDisplaced ? this.#displacedRounds + 1 : 0;
    // In the first round, the scheduler has not yet seen the step that has made room for the voter.
    const isLasting = this.#displacedRounds > (this.#quietMs > 60_000 ? 1 : DISPLACED_ROUNDS_MAX);
    assert.ok(!isLasting, 'harm: a pod without a vote keeps a voter from its node');
  }
}

/** Without those that a kubelet rejects: they come and go for ever, and the operator must come to rest nevertheless. */
function lastingPods({ pods, kubernetes }: World): FakePod[] {
  return [...pods.values()].filter(({ metadata }) => !kubernetes.rejectedNames.has(metadata.name));
}

/** Each successor of a rejected pod needs its labels. While the StatefulSet controller is stuck, the operator also replaces those pods. */
function renewsRejectedPod({ pods, kubernetes: { rejectedNames } }: World, step: Step): boolean {
  if (step.do === 'create') return step.kind === 'Pod' && rejectedNames.has(step.object.metadata.name);
  if (step.do === 'patchMetadata') return step.kind === 'Pod' && rejectedNames.has(step.name);
  return step.do === 'delete' && step.kind === 'Pod' && pods.get(step.name)?.status?.phase === 'Failed';
}

const repairMachines: Action = (world) => {
  world.kubernetes.nodes.forEach(repairNode);
  world.kubernetes.hangingVolumes.clear();
  world.addNodes();
  const isOnFullNode = (name: string): boolean => {
    const pod = world.pods.get(name);
    const isWaiting = pod !== undefined && pod.spec?.nodeName === undefined;
    return isWaiting && world.leader !== undefined && world.kubernetes.nodesFor(pod).length === 0;
  };
  // The operator never touches a volume of the source.
  for (const name of SOURCE_PODS.filter((one) => !world.kubernetes.isUsable(`data-${one}`) || isOnFullNode(one))) {
    world.deleteClaim(`data-${name}`);
    world.killPod(name);
  }
  world.foreignServers.splice(0, Infinity, ...world.source);
  return 'all machines are repaired, and each zone gets another node';
};
