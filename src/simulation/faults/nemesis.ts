import type { ServerId } from '../../common/types.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { hostOf } from '../cluster/network.ts';
import type { SimulatedClient } from '../workload/client.ts';
import { FaultInjector } from './fault-injector.ts';
import type { FaultDependencies } from './fault-injector.ts';

export type Fault =
  | 'crash'
  | 'crashes during election'
  | 'stale leader'
  | 'shutdown'
  | 'leadership transfer'
  | 'rolling restart'
  | 'power failure'
  | 'crash during write'
  | 'crashes during catch-up'
  | 'broken snapshot'
  | 'disk failure'
  | 'slow disk'
  | 'stalled disk'
  | 'crash loop'
  | 'pause'
  | 'clock jump'
  | 'isolation'
  | 'one-way partition'
  | 'partition'
  | 'rotating majorities'
  | 'flipped bit'
  | 'lost disk'
  | 'network conditions'
  | 'slow link'
  | 'client partition'
  | 'client migration'
  | 'client reconnect'
  | 'half-open connection'
  | 'flapping client'
  | 'frozen client'
  | 'slow reader'
  | 'moved clients'
  | 'clients move before an election';

/** Which faults a run has, and how often. */
export interface FaultSchedule {
  /** The weight of each fault: one with weight 4 is injected twice as often as one with weight 2. */
  readonly faults: Readonly<Partial<Record<Fault, number>>>;
  /** How often a fault follows the previous one within 250 ms: some bugs need a second fault before the first is handled. */
  readonly burstProbability: number;
}

/** Injects random faults, as Jepsen's nemesis does: single ones, and sequences that aim at a critical moment of the protocol. */
export class Nemesis extends FaultInjector {
  private readonly weightedFaults: readonly Fault[];
  private readonly burstProbability: number;
  private readonly inject: Readonly<Record<Fault, () => void>> = {
    crash: () => this.crash(this.pickServer()),
    'crashes during election': () => this.crashDuringElection(),
    'stale leader': () => this.isolatePausedLeader(),
    shutdown: () => this.shutDown(this.pickServer()),
    'leadership transfer': () => this.transferLeadership(this.pickServer()),
    'rolling restart': () => this.restartOneByOne(),
    'power failure': () => this.crashAll(),
    'crash during write': () => this.crashDuringWrite(this.pickServer()),
    'crashes during catch-up': () => this.crashDuringCatchUp(),
    'broken snapshot': () => this.breakSnapshot(),
    'disk failure': () => this.failDisk(this.pickServer()),
    'slow disk': () => this.slowDisk(this.pickServer()),
    'stalled disk': () => this.stallDisk(this.pickServer()),
    'crash loop': () => this.crashRepeatedly(),
    pause: () => this.pause(this.pickServer()),
    'clock jump': () => this.jumpClock(this.pickServer()),
    isolation: () => this.isolate(this.pickServer()),
    'one-way partition': () => this.blockOneWay(),
    partition: () => this.partition(),
    'rotating majorities': () => this.rotateMajorities(),
    'flipped bit': () => this.flipBit(this.pickServer()),
    'lost disk': () => this.loseDisk(this.pickServer()),
    'network conditions': () => this.changeNetworkConditions(),
    'slow link': () => this.slowLink(),
    'client partition': () => this.partitionClient(),
    'client migration': () => this.migrateClient(),
    'client reconnect': () => this.random.pick(this.clients).disconnect(),
    'half-open connection': () => this.abandonConnection(),
    'flapping client': () => this.flapClient(),
    'frozen client': () => this.freezeClient(),
    'slow reader': () => this.slowReader(),
    'moved clients': () => this.moveClients(this.pickServer()),
    'clients move before an election': () => this.moveClientsBeforeElection(),
  };

  constructor(
    cluster: Cluster,
    clients: readonly SimulatedClient[],
    { faults, burstProbability }: FaultSchedule,
    dependencies: FaultDependencies,
  ) {
    super(cluster, clients, dependencies);
    this.burstProbability = burstProbability;
    this.weightedFaults = Object.entries(faults).flatMap(([fault, weight]) =>
      Array.from({ length: weight }, () => fault as Fault),
    );
  }

  /** Injects faults until {@link stop}. */
  start(): void {
    if (this.weightedFaults.length === 0) return;
    const isBurst = this.random.chance(this.burstProbability);
    this.later(isBurst ? this.random.between(0, 250) : this.random.between(250, 3_000), () => {
      this.inject[this.random.pick(this.weightedFaults)]();
      this.start();
    });
  }

  /** Called when a reconfiguration starts. Sometimes partitions the servers, and crashes the leader before the partition heals. */
  partitionDuringReconfiguration(): void {
    if (!this.isActive || this.random.chance(0.7)) return;
    const leader = this.cluster.leader();
    const partitionMs = this.random.between(0, this.random.pick([8, 60]));
    this.later(partitionMs, () => this.partition());
    this.later(partitionMs + this.random.between(50, 4_500), () => {
      if (leader !== undefined && this.random.chance(0.7)) this.crash(leader);
      this.heal();
    });
  }

  /** Crashes all servers at once, as when a rack loses power: only what a quorum has synced to disk survives. */
  private crashAll(): void {
    const powerLoss = this.random.chance(0.8);
    for (const server of this.cluster.ids) this.crash(server, powerLoss);
  }

  /** Crashes some servers soon after each start, as a liveness probe with a too short timeout does. */
  private crashRepeatedly(): void {
    const servers = this.cluster.ids.filter(() => this.random.chance(0.4));
    const endMs = this.random.between(1_000, 5_000);
    for (const server of servers) {
      for (let atMs = 0; atMs < endMs; atMs += this.random.between(20, 700)) {
        this.later(atMs, () => this.crash(server, this.random.chance(0.3), 100));
      }
    }
  }

  /** Crashes the leader, and other servers while they write the epoch and history of the next one. */
  private crashDuringElection(): void {
    const leader = this.pickServer();
    this.crash(leader);
    for (const server of this.cluster.ids) {
      if (server === leader || this.random.chance(0.4)) continue;
      this.crashDuringWrite(server, 24, 1_500);
    }
  }

  /** Pauses the leader and isolates it from its followers. When it resumes, it believes that it still leads. */
  private isolatePausedLeader(): void {
    const server = this.cluster.leader() ?? this.pickServer();
    const pauseMs = this.random.between(2_500, 6_500);
    this.log(`server ${server} is isolated while it pauses`);
    this.blockPeers(server);
    this.pause(server, pauseMs);
    this.later(pauseMs + this.random.between(0, 1_000), () => this.heal());
  }

  /**
   * Clients leave their connections unnoticed while the leader does not receive their writes, or drops them for a
   * transfer. Their former servers still have those writes at the next election.
   */
  private moveClientsBeforeElection(): void {
    const leader = this.cluster.leader() ?? this.pickServer();
    const follower = this.random.pick(this.cluster.ids.filter((id) => id !== leader));
    const isTransfer = this.random.chance(0.5);
    const blockMs = this.random.between(0, 400);
    this.later(blockMs, () => {
      this.log(`messages from server ${follower} to server ${leader} are blocked`);
      this.cluster.network.setBlocked(hostOf(follower), hostOf(leader), true);
    });
    if (isTransfer) this.later(blockMs + 100, () => this.transferLeadership(leader, follower));
    for (const client of this.clients) {
      // After a first reconnect, both connections of a client that restarts its xids have the same ones.
      if (this.random.chance(0.5)) client.disconnect();
      this.later(blockMs + this.random.between(100, 500), () => this.abandonConnection(client));
    }
    this.later(blockMs + this.random.between(500, 1_200), () => {
      if (!isTransfer) this.crash(leader, false, 500);
      this.heal();
    });
  }

  /** Restarts one server after the other and the leader last, as a rolling update does. */
  private restartOneByOne(): void {
    const leader = this.cluster.leader();
    const servers = this.cluster.ids.filter((id) => id !== leader);
    if (leader !== undefined) servers.push(leader);
    let atMs = 0;
    for (const server of servers) {
      this.later(atMs, () => this.shutDown(server, 600));
      atMs += this.random.between(200, 1_500);
    }
  }

  /** Keeps a server down until it needs a snapshot from the leader, and crashes it while it installs that. */
  private crashDuringCatchUp(): void {
    const server = this.pickServer();
    this.log(`server ${server} is down for a while`);
    this.cluster.crash(server, this.random.chance(0.5));
    const rounds = this.random.between(1, 3);
    let atMs = this.random.between(1_500, 5_000);
    for (let round = 0; round < rounds; round++) {
      this.later(atMs, () => {
        this.restart(server);
        this.log(`server ${server} loses power while it catches up`);
        this.cluster.crashAfterDiskOperations(server, this.random.between(1, 40));
      });
      atMs += this.random.between(200, 1_500);
    }
    this.later(atMs, () => this.restart(server));
  }

  /** Keeps a server down until it needs a snapshot, which then breaks off. Often the server must then do without that leader. */
  private breakSnapshot(): void {
    const server = this.pickServer();
    this.log(`server ${server} is down for a while`);
    this.cluster.crash(server, this.random.chance(0.5));
    this.later(this.random.between(500, 5_000), () => {
      this.restart(server);
      this.cluster.network.onSnapshotBroken = (leader) => {
        this.log(`a snapshot from server ${leader} breaks off`);
        const dice = this.random.next();
        if (dice < 0.4) this.later(0, () => this.crash(leader));
        else if (dice < 0.7) this.later(0, () => this.isolate(server));
      };
    });
  }

  /**
   * Connects only the smallest possible majority of voters, then another one that shares a single server with it, and so on. That
   * server alone knows what the previous majority committed, and it crashes while it writes or when the majority changes.
   */
  private rotateMajorities(): void {
    const voters = this.shuffle(this.cluster.voters());
    const size = Math.floor(voters.length / 2) + 1;
    let atMs = 0;
    for (let round = 0; round < 4; round++) {
      const first = round * (size - 1);
      const majority = Array.from({ length: size }, (_, index) => voters[(first + index) % voters.length] ?? 0);
      const startMs = atMs;
      atMs += this.random.between(300, 3_500);
      this.later(startMs, () => this.connectOnly(majority));
      this.later(atMs - 1, () => this.failSharedServer(majority.at(-1) ?? 0));
    }
    this.later(atMs, () => this.cluster.network.heal());
  }

  private failSharedServer(server: ServerId): void {
    const dice = this.random.next();
    if (dice < 0.3) this.loseDisk(server, 300);
    else if (dice < 0.7) this.crash(server, true, 300);
  }

  private connectOnly(majority: readonly ServerId[]): void {
    this.log(`only servers ${majority.join(' ')} are connected`);
    this.cluster.network.heal();
    for (const a of this.cluster.ids) {
      for (const b of this.cluster.ids) {
        if (a < b && !(majority.includes(a) && majority.includes(b))) this.block(a, b);
      }
    }
    for (const server of majority) this.cluster.start(server);
    if (this.random.chance(0.7)) this.crashDuringWrite(majority.at(-1) ?? 0, 16, 5_000);
  }

  private shuffle(ids: readonly ServerId[]): readonly ServerId[] {
    return ids
      .map((id) => ({ id, key: this.random.next() }))
      .sort((a, b) => a.key - b.key)
      .map(({ id }) => id);
  }
}
