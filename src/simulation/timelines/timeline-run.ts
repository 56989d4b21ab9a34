import type { Timeline } from '../../common/timeline.ts';
import type { ServerId } from '../../common/types.ts';
import { counterOf, epochOf, formatZxid } from '../../common/zxid.ts';
import { nextTimelineEpoch } from '../../common/first-epoch.ts';
import { readEpoch } from '../../state/storage/epoch-files.ts';
import { snapshotFiles } from '../../state/storage/formats/file-names.ts';
import { checkAgreement } from '../checkers/agreement.ts';
import { checkSessionGuarantees } from '../checkers/check-run.ts';
import type { CalmTime } from '../checkers/locks.ts';
import { checkTreeComparisons } from '../checkers/tree-comparisons.ts';
import { TICK_TIME_MS } from '../cluster/member-config.ts';
import { SimulatedDisk } from '../cluster/storage.ts';
import { Nemesis } from '../faults/nemesis.ts';
import { createClients, endFaults, type RunContext } from '../run-context.ts';
import type { SimulatedClient } from '../workload/client.ts';
import { WorkloadClient } from '../workload/workload-client.ts';
import { ExpectedTree } from './expected-tree.ts';
import { emptiedDisk, firstSnapshotOf, reachableZxids, restoredDisk } from './restored-disk.ts';

const TIMELINES = 2;
const FAULT_PHASE_MS = 6_000;
/** Longer than initLimit, after which a server accepts votes with an epoch far ahead of its own. */
const NO_QUORUM_PHASE_MS = 16 * TICK_TIME_MS;
/** Longer than the checker allows a silent session with the longest timeout. */
const CALM_PHASE_MS = 18_000;
const RECOVERY_TIMEOUT_MS = 90_000;
const POLL_INTERVAL_MS = 100;

/**
 * Restores or recovers a running ensemble several times, in the middle of faults. Each timeline has three phases: too few of its members
 * run for a quorum; a quorum runs with faults, and with old members beside it; the old members get empty disks, and all converge.
 *
 * @returns the violations.
 */
export function runTimelines(context: RunContext): readonly string[] {
  return new TimelineRun(context).run();
}

class TimelineRun {
  readonly #context: RunContext;
  readonly #voters: readonly ServerId[];
  readonly #quorum: number;
  readonly #clients: readonly SimulatedClient[];
  readonly #expected = new ExpectedTree();
  readonly #violations: string[] = [];
  #timeline: Timeline | undefined;
  #restoredMs = 0;
  /** The members that still have the data of an earlier timeline. */
  #old: readonly ServerId[] = [];
  /** Those of them that had never reached a leader. They have no data, and may join like any empty member. */
  #empty: readonly ServerId[] = [];
  /** One of them that was restored too, with the same first epoch, but to another point. */
  #stray: ServerId | undefined;

  constructor(context: RunContext) {
    this.#context = context;
    this.#voters = context.cluster.voters();
    this.#quorum = Math.floor(this.#voters.length / 2) + 1;
    this.#clients = createClients(context);
  }

  run(): readonly string[] {
    const { cluster, scenario, scheduler, random, history } = this.#context;
    const workload = this.#clients.map(
      (client) => new WorkloadClient(client, scenario, { scheduler, random: random.fork(), history }),
    );
    for (const client of this.#clients) client.isPatient = random.chance(0.25);
    for (const client of workload) client.start();
    for (let number = 1; number <= TIMELINES && this.#violations.length === 0; number++) {
      this.#runFaults();
      this.#runTimeline(`timeline-${number}`);
    }
    const calm = this.#runCalm(workload);
    return [
      ...this.#violations,
      ...checkAgreement(history, []),
      ...checkTreeComparisons(history),
      ...checkSessionGuarantees(history, cluster.hasLeases, calm),
    ];
  }

  /** Every request must get its reply, and then the session of a client that freezes must expire. */
  #runCalm(workload: readonly WorkloadClient[]): CalmTime {
    const { cluster, network, scheduler, random } = this.#context;
    const sinceMs = Math.max(scheduler.nowMs, cluster.allResumedAtMs, network.lastSlowArrivalMs);
    for (const client of workload) client.stop();
    this.#runUntil('a request has no reply, and its connection is open', () => workload.every(({ isIdle }) => isIdle));
    random.pick(this.#clients).freeze();
    scheduler.run(scheduler.nowMs + CALM_PHASE_MS);
    return { sinceMs, untilMs: scheduler.nowMs, restoredMs: this.#restoredMs };
  }

  #runTimeline(id: string): void {
    const { cluster, random, history, log } = this.#context;
    for (const server of cluster.ids) cluster.crash(server, true);
    this.#restoredMs = this.#context.scheduler.nowMs;
    const oldSessions = new Set(history.sessionOwners.keys());
    const oldZxids = new Set(history.appliedEntries.keys());
    const isRecovery = random.chance(0.5);
    const source = random.pick(this.#voters);
    const { timeline, snapshot } = this.#branch(id, source, isRecovery);
    log(`${isRecovery ? 'recovery' : 'restore'} from server ${source} at ${formatZxid(timeline.branchZxid)}: ${id}`);
    const join = (server: ServerId): void => {
      const isEmptied = isRecovery && server !== source;
      // A member with data finds the timeline in its tree.
      if (isEmptied) cluster.replaceDisk(server, emptiedDisk(random.fork()), timeline.firstEpoch);
      else cluster.replaceDisk(server, restoredDisk(timeline, snapshot, random.fork()));
      this.#old = this.#old.filter((other) => other !== server);
    };
    this.#old = cluster.ids;
    this.#empty = cluster.ids.filter((server) => this.#acceptedEpochOf(server) === 0);
    const others = this.#voters.filter((server) => server !== source);
    // An empty member could form a quorum with the stray one.
    this.#stray = !isRecovery && this.#empty.length === 0 && random.chance(0.4) ? others.at(-1) : undefined;
    if (this.#stray !== undefined) this.#restoreOtherPoint(this.#stray, timeline, source);
    for (const server of cluster.ids) cluster.leaveBehind(server);

    const withoutQuorum = isRecovery && random.chance(0.3) ? others : [source, ...others.slice(0, this.#quorum - 2)];
    for (const server of withoutQuorum) join(server);
    this.#runWithoutQuorum(withoutQuorum, source);

    for (const server of [source, ...others.slice(0, this.#quorum - 1)]) if (this.#old.includes(server)) join(server);
    for (const server of this.#old) if (random.chance(0.3)) join(server);
    for (const server of cluster.ids) cluster.start(server);
    log(`a quorum of ${id} runs, beside the old members ${this.#old.join(' ')}`);
    this.#runUntil('no leader serves', () => cluster.ids.some((server) => this.#servesTimeline(server)));
    this.#runFaults();
    this.#checkOldMembers();

    log('the old members get empty disks');
    for (const server of this.#old) cluster.replaceDisk(server, new SimulatedDisk(random.fork()));
    this.#old = [];
    endFaults(this.#context);
    this.#runUntil('not all members serve', () => cluster.ids.every((server) => this.#servesTimeline(server)));
    this.#runUntil('a client has no new session', () =>
      this.#clients.every(({ isReady, sessionId }) => isReady && !oldSessions.has(sessionId)),
    );
    const oldEpoch = Math.max(...[...oldZxids].map((zxid) => epochOf(zxid)));
    if (timeline.firstEpoch <= oldEpoch) {
      this.#violations.push(
        `${id} begins with epoch ${timeline.firstEpoch}, but zxids of epoch ${oldEpoch} were used before`,
      );
    }
  }

  /** A recovery takes all that the survivor has. A restore takes any state, from any of its snapshots. */
  #branch(id: string, source: ServerId, isRecovery: boolean): { timeline: Timeline; snapshot: readonly Uint8Array[] } {
    const { cluster, random, history } = this.#context;
    const disk = cluster.diskOf(source).files;
    const snapshots = snapshotFiles(disk.list());
    const base = random.pick(isRecovery ? snapshots.slice(0, 1) : snapshots);
    // The model knows only the entries that a server has applied.
    const zxids = reachableZxids(disk, base).filter(
      (zxid) => counterOf(zxid) === 0 || history.appliedEntries.has(zxid),
    );
    const branchZxid = random.pick(isRecovery ? zxids.slice(-1) : zxids);
    // A backup knows no later epoch than that of its zxid.
    const knownEpoch = Math.max(isRecovery ? (readEpoch(disk, 'acceptedEpoch') ?? 0) : 0, epochOf(branchZxid));
    const timeline = { id, parent: this.#timeline?.id, branchZxid, firstEpoch: nextTimelineEpoch(knownEpoch) };
    const snapshot = firstSnapshotOf(timeline, disk, base);
    this.#expected.branchAt(branchZxid, history);
    for (const difference of this.#expected.differences(snapshot)) {
      this.#violations.push(`the restore to ${formatZxid(branchZxid)} is not the tree at that zxid: ${difference}`);
    }
    this.#timeline = timeline;
    return { timeline, snapshot };
  }

  #restoreOtherPoint(server: ServerId, { parent, firstEpoch }: Timeline, source: ServerId): void {
    const { cluster, random, log } = this.#context;
    const disk = cluster.diskOf(source).files;
    const base = random.pick(snapshotFiles(disk.list()));
    const stray = { id: 'stray', parent, firstEpoch, branchZxid: random.pick(reachableZxids(disk, base)) };
    log(`server ${server} is restored to ${formatZxid(stray.branchZxid)} instead`);
    cluster.replaceDisk(server, restoredDisk(stray, firstSnapshotOf(stray, disk, base), random.fork()));
  }

  /** These members cannot elect a leader by themselves. Some old ones run too, perhaps a quorum of them. */
  #runWithoutQuorum(members: readonly ServerId[], source: ServerId): void {
    const { cluster, scheduler, random, log } = this.#context;
    const returning = this.#old.filter((server) => server !== source && random.chance(0.7));
    log(`servers ${members.join(' ')} start, and the old members ${returning.join(' ')}`);
    for (const server of [...members, ...returning]) cluster.start(server);
    const endMs = scheduler.nowMs + NO_QUORUM_PHASE_MS;
    const hasElected = (server: ServerId): boolean => cluster.statusOf(server)?.role.state !== 'looking';
    while (scheduler.nowMs < endMs && !members.some(hasElected)) scheduler.run(scheduler.nowMs + POLL_INTERVAL_MS);
    if (members.some(hasElected)) {
      this.#violations.push(`a leader was elected without a quorum that has the new timeline: ${cluster.describe()}`);
    }
    this.#checkOldMembers();
  }

  /** An old member that has accepted an epoch of the new timeline has counted for its leader, or is about to synchronize. */
  #checkOldMembers(): void {
    for (const server of this.#old) {
      const epoch = this.#acceptedEpochOf(server);
      const firstLeaderEpoch = (this.#timeline?.firstEpoch ?? 0) + (server === this.#stray ? 1 : 0);
      if (epoch < firstLeaderEpoch || this.#empty.includes(server)) continue;
      this.#violations.push(`the old member ${server} has accepted epoch ${epoch} of the new timeline`);
    }
  }

  #acceptedEpochOf(server: ServerId): number {
    return readEpoch(this.#context.cluster.diskOf(server).files, 'acceptedEpoch') ?? 0;
  }

  #runFaults(): void {
    const { cluster, scenario, scheduler, random, log } = this.#context;
    const nemesis = new Nemesis(cluster, this.#clients, scenario, { scheduler, random: random.fork(), log });
    nemesis.start();
    scheduler.run(scheduler.nowMs + FAULT_PHASE_MS);
    nemesis.stop();
    endFaults(this.#context);
  }

  #servesTimeline(server: ServerId): boolean {
    const status = this.#context.cluster.statusOf(server);
    if (status === undefined || status.role.state === 'looking') return false;
    return status.role.serving && status.timeline?.id === this.#timeline?.id;
  }

  #runUntil(violation: string, isDone: () => boolean): void {
    const { cluster, scheduler } = this.#context;
    const endMs = scheduler.nowMs + RECOVERY_TIMEOUT_MS;
    while (!isDone() && scheduler.nowMs < endMs) scheduler.run(scheduler.nowMs + POLL_INTERVAL_MS);
    if (!isDone()) this.#violations.push(`${violation} after ${RECOVERY_TIMEOUT_MS} ms: ${cluster.describe()}`);
  }
}
