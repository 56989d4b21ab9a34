import type { SeededRandom } from '../../common/testing/seeded-random.ts';
import type { ServerId } from '../../common/types.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { HEALTHY, hostOf, type Host } from '../cluster/network.ts';

/** What a fault acts on. */
export interface Target {
  readonly cluster: Cluster;
  readonly random: SeededRandom;
  readonly leader: ServerId;
  /** In random order. */
  readonly followers: readonly [ServerId, ServerId, ...ServerId[]];
  readonly clients: readonly Host[];
  /** Runs an action after a delay, unless the fault has ended by then. */
  readonly later: (delayMs: number, action: () => void) => void;
}

/** A fault that lasts, and the bounds that the ensemble keeps meanwhile. Unless a fault says otherwise, no session may expire. */
export interface LastingFault {
  readonly name: string;
  /** By default three or five. */
  readonly voters?: readonly number[];
  /** @returns The servers that must have neither clients nor the leadership at the end of the fault. */
  readonly inject: (target: Target) => readonly ServerId[];
  /** The longest time in which no write of any client is answered. */
  readonly outageMaxMs: number;
  /** The same for each single client, in the second half of the fault. By default a second. */
  readonly clientOutageMaxMs?: number;
  /** The same for each client of a follower, during the whole fault. */
  readonly bystanderOutageMaxMs?: number;
  readonly electionsMax: number;
  /** No member that still runs at the end may have lost a client. */
  readonly keepsClients?: true;
  /** The clients have the shortest timeout that a server allows, and lose their sessions. */
  readonly expiresSessions?: true;
}

function cut({ cluster }: Target, a: Host, b: Host): void {
  cluster.network.setBlocked(a, b, true);
  cluster.network.setBlocked(b, a, true);
}

function cutFromServers(target: Target, server: ServerId): readonly ServerId[] {
  for (const other of target.cluster.ids) if (other !== server) cut(target, hostOf(server), hostOf(other));
  return [server];
}

function vanish(target: Target, server: ServerId): readonly ServerId[] {
  for (const client of target.clients) cut(target, hostOf(server), client);
  cutFromServers(target, server);
  target.cluster.crash(server, true);
  return [server];
}

/** Cuts every link between two voters, except those of one voter. */
function connectOnlyThrough(target: Target, hub: ServerId): readonly ServerId[] {
  const others = [target.leader, ...target.followers].filter((id) => id !== hub);
  for (const a of others) for (const b of others) if (a < b) cut(target, hostOf(a), hostOf(b));
  return [];
}

/** Blocks one direction between a server and all others. */
function blockOneWay({ cluster, random }: Target, server: ServerId): readonly ServerId[] {
  const isOutgoing = random.chance(0.5);
  for (const other of cluster.ids) {
    if (isOutgoing) cluster.network.setBlocked(hostOf(server), hostOf(other), true);
    else cluster.network.setBlocked(hostOf(other), hostOf(server), true);
  }
  return [server];
}

function stallDisk({ cluster }: Target, server: ServerId): readonly ServerId[] {
  cluster.stallDisk(server, true);
  return [server];
}

function losePackets({ cluster }: Target, server: ServerId): readonly ServerId[] {
  cluster.network.setLoss(hostOf(server), 0.3);
  return [server];
}

/** Pauses a server again and again, as a CPU limit or a busy host does. */
function starve(target: Target, server: ServerId, pauseMs: () => number, runMs: () => number): readonly ServerId[] {
  const pausedMs = pauseMs();
  target.cluster.pause(server, pausedMs);
  target.later(pausedMs + runMs(), () => starve(target, server, pauseMs, runMs));
  return [server];
}

/** Many short waits for a CPU, which only the server's own measurement shows. */
function reportStarvation(target: Target, server: ServerId): void {
  target.cluster.command(server, { type: 'cpuTimes', times: { ranMs: 100, waitedMs: 900 } });
  target.later(1_000, () => reportStarvation(target, server));
}

function runOneTenth(target: Target, server: ServerId): readonly ServerId[] {
  return starve(
    target,
    server,
    () => 900,
    () => 100,
  );
}

/** The only observer of a run has the greatest id. */
const observerOf = ({ cluster }: Target): ServerId => cluster.ids.length;

export const SICK_DISKS: readonly LastingFault[] = [
  {
    name: "the leader's disk hangs",
    inject: (target) => stallDisk(target, target.leader),
    outageMaxMs: 1_000,
    electionsMax: 1,
  },
  {
    name: "a follower's disk hangs",
    inject: (target) => stallDisk(target, target.followers[0]),
    outageMaxMs: 500,
    electionsMax: 0,
  },
  {
    name: "an observer's disk hangs",
    inject: (target) => stallDisk(target, observerOf(target)),
    outageMaxMs: 500,
    electionsMax: 0,
  },
  {
    name: "the leader's disk takes seconds for each write",
    inject: ({ cluster, leader }) => {
      cluster.setDiskLatency(leader, 8_000);
      // The member returns whenever its disk has caught up.
      return [];
    },
    outageMaxMs: 1_000,
    clientOutageMaxMs: 2_500,
    electionsMax: 1,
  },
  {
    name: 'the leader crashes, and the disk of its successor hangs',
    voters: [5],
    inject: (target) => {
      target.cluster.crash(target.leader, false);
      return stallDisk(target, Math.max(...target.followers));
    },
    outageMaxMs: 4_500,
    electionsMax: 1,
  },
];

export const CUT_LINKS: readonly LastingFault[] = [
  {
    name: "the leader's node vanishes",
    inject: (target) => vanish(target, target.leader),
    outageMaxMs: 3_500,
    electionsMax: 1,
  },
  {
    name: "the leader's node vanishes, and no follower has to truncate its log",
    voters: [3],
    inject: (target) => vanish(target, target.leader),
    outageMaxMs: 3_500,
    bystanderOutageMaxMs: 1_800,
    electionsMax: 1,
  },
  {
    name: 'the leader is cut from all members',
    inject: (target) => cutFromServers(target, target.leader),
    outageMaxMs: 3_000,
    electionsMax: 1,
  },
  {
    name: 'the leader is cut from all members in one direction',
    inject: (target) => blockOneWay(target, target.leader),
    outageMaxMs: 3_000,
    electionsMax: 1,
  },
  {
    name: 'the leader is cut from one follower',
    inject: (target) => {
      const [follower] = target.followers;
      cut(target, hostOf(target.leader), hostOf(follower));
      return [follower];
    },
    outageMaxMs: 3_000,
    electionsMax: 0,
  },
  {
    name: 'a follower is cut from all members in one direction',
    inject: (target) => blockOneWay(target, target.followers[0]),
    outageMaxMs: 4_000,
    electionsMax: 0,
  },
  {
    name: 'only one of five voters reaches all others',
    voters: [5],
    inject: (target) => connectOnlyThrough(target, target.followers[0]),
    outageMaxMs: 8_000,
    electionsMax: 1,
  },
  {
    name: 'only one of five voters reaches all others, and it loses the votes',
    voters: [5],
    inject: (target) => {
      const { cluster, clients, followers, later } = target;
      // Without writes all logs become equal, so the greatest id wins.
      const blockClients = (isBlocked: boolean): void => {
        for (const client of clients)
          for (const id of cluster.ids) cluster.network.setBlocked(client, hostOf(id), isBlocked);
      };
      blockClients(true);
      later(300, () => connectOnlyThrough(target, Math.min(...followers)));
      later(2_000, () => blockClients(false));
      return [];
    },
    outageMaxMs: 10_000,
    electionsMax: 1,
  },
  {
    name: 'a leader that has become patient is cut off with its clients',
    voters: [3],
    inject: (target) => {
      const { cluster, leader, followers, clients, later } = target;
      const [follower] = followers;
      for (const client of clients) for (const id of cluster.ids) if (id !== leader) cut(target, client, hostOf(id));
      // Only the leader sees this delay, so it waits much longer for its followers than they wait for it.
      cluster.network.setBlocked(hostOf(follower), hostOf(leader), true);
      later(3_000, () => cluster.network.setBlocked(hostOf(follower), hostOf(leader), false));
      later(4_000, () => cutFromServers(target, leader));
      return [leader];
    },
    outageMaxMs: Infinity,
    clientOutageMaxMs: Infinity,
    electionsMax: 1,
    expiresSessions: true,
  },
  {
    name: 'a follower that has become patient is cut off with its clients',
    inject: (target) => {
      const { cluster, followers, clients, later } = target;
      const [follower] = followers;
      for (const client of clients) for (const id of cluster.ids) if (id !== follower) cut(target, client, hostOf(id));
      cluster.pause(follower, 1_600);
      later(target.random.between(2_000, 7_000), () => cutFromServers(target, follower));
      return [follower];
    },
    outageMaxMs: Infinity,
    clientOutageMaxMs: Infinity,
    electionsMax: 0,
    expiresSessions: true,
  },
];

export const SLOW_MEMBERS: readonly LastingFault[] = [
  {
    name: 'the leader loses 30 % of its packets',
    inject: (target) => losePackets(target, target.leader),
    outageMaxMs: 6_000,
    electionsMax: 1,
  },
  {
    name: 'the leader runs for 0.1 s of each second',
    inject: (target) => runOneTenth(target, target.leader),
    outageMaxMs: 3_000,
    electionsMax: 1,
  },
  {
    name: "the leader's node vanishes while a follower is starved",
    inject: (target) => {
      reportStarvation(target, target.followers[0]);
      return vanish(target, target.leader);
    },
    voters: [3],
    outageMaxMs: 3_500,
    bystanderOutageMaxMs: 1_800,
    electionsMax: 1,
  },
  {
    name: 'a follower loses 30 % of its packets',
    inject: (target) => losePackets(target, target.followers[0]),
    outageMaxMs: 3_000,
    electionsMax: 0,
  },
  {
    name: 'a follower runs for 0.1 s of each second',
    inject: (target) => runOneTenth(target, target.followers[0]),
    outageMaxMs: 1_500,
    electionsMax: 0,
  },
];

/** Trouble that no other leader would cure. */
export const SHARED_TROUBLE: readonly LastingFault[] = [
  {
    name: 'all disks hang',
    inject: ({ cluster }) => {
      for (const id of cluster.ids) cluster.stallDisk(id, true);
      return [];
    },
    outageMaxMs: Infinity,
    clientOutageMaxMs: Infinity,
    electionsMax: 0,
  },
  {
    name: 'all disks are slow',
    inject: ({ cluster }) => {
      for (const id of cluster.ids) cluster.setDiskLatency(id, 1_000);
      return [];
    },
    outageMaxMs: 4_000,
    clientOutageMaxMs: 4_000,
    electionsMax: 0,
  },
  {
    name: 'messages take 150 ms',
    inject: ({ cluster }) => {
      cluster.network.conditions = { ...HEALTHY, delayMinMs: 140, delayMaxMs: 160 };
      return [];
    },
    outageMaxMs: 1_500,
    clientOutageMaxMs: 1_500,
    electionsMax: 0,
  },
  {
    name: 'the host of all members is overloaded',
    inject: (target) => {
      const { cluster, random, later } = target;
      // The load rises for ten seconds, until pauses are longer than the silence that a calm ensemble accepts.
      let pauseMaxMs = 600;
      for (let second = 1; second <= 10; second++) later(second * 1_000, () => (pauseMaxMs += 80));
      const pauseMs = (): number => random.between(pauseMaxMs / 2, pauseMaxMs);
      for (const id of cluster.ids) starve(target, id, pauseMs, () => random.between(50, 400));
      return [];
    },
    outageMaxMs: 10_000,
    clientOutageMaxMs: Infinity,
    electionsMax: 0,
  },
  {
    name: 'all members are starved, and the leader has long tasks',
    inject: (target) => {
      const { cluster, leader, random, later } = target;
      for (const id of cluster.ids) reportStarvation(target, id);
      for (const atMs of [500, 6_000, 12_000]) later(atMs, () => cluster.pause(leader, random.between(1_200, 2_500)));
      return [];
    },
    outageMaxMs: 3_000,
    electionsMax: 0,
  },
  {
    name: 'the host of all members freezes for seconds',
    inject: ({ cluster, random, later }) => {
      for (const atMs of [0, 8_000]) {
        const pauseMs = random.between(1_500, 4_000);
        for (const id of cluster.ids) later(atMs, () => cluster.pause(id, pauseMs));
      }
      return [];
    },
    outageMaxMs: 4_500,
    electionsMax: 0,
  },
  {
    name: 'the leader pauses once for half a second',
    inject: ({ cluster, leader }) => {
      cluster.pause(leader, 500);
      return [];
    },
    outageMaxMs: 1_000,
    electionsMax: 0,
  },
];
