import type { LoadShape, Workload } from './load.ts';

/** A row of the main table. */
export interface NamedLoad extends LoadShape {
  readonly name: string;
  /** What zabkeeper should reach, as a multiple of Apache ZooKeeper's rate. Default: {@link RATE_RATIO_MIN}. */
  readonly rateRatioMin?: number;
  /** The same for the CPU time of an operation. */
  readonly cpuShareMax?: number;
  /** The same for the 99th percentile of the latency. */
  readonly p99ShareMax?: number;
  /** How many times as long as the floor an operation may take. It replaces the target for the rate. */
  readonly floorRatioMax?: number;
}

export const RATE_RATIO_MIN = 1.1;

export const WRITES: Workload = { kind: 'mixed', readShare: 0 };
export const READS: Workload = { kind: 'mixed', readShare: 1 };
export const MOSTLY_READS: Workload = { kind: 'mixed', readShare: 0.9 };
const CREATES: Workload = { kind: 'create' };

const waiting = (sessions: number): Pick<LoadShape, 'sessions' | 'outstanding'> => ({ sessions, outstanding: 1 });
export const PIPELINED = { sessions: 30, outstanding: 10 };
export const ONE_CLIENT = waiting(1);

/** Make a runtime compile its hot code. A JVM discards compiled code when a new kind of load takes a new branch, so they alternate. */
export const WARM_UP_LOADS: readonly LoadShape[] = [
  { workload: WRITES, payloadBytes: 1024, ...PIPELINED },
  { workload: { kind: 'mixed', readShare: 0.5 }, payloadBytes: 100, ...waiting(100) },
  { workload: MOSTLY_READS, payloadBytes: 1024, ...PIPELINED },
];

/** These leave a tree of the same size in every server. */
export const SMALL_LOADS: readonly NamedLoad[] = [
  {
    name: 'writes, 1 KiB, 30 x 10',
    workload: WRITES,
    payloadBytes: 1024,
    ...PIPELINED,
    rateRatioMin: 2.5,
    p99ShareMax: 0.5,
  },
  { name: 'set, 100 B, 100 x 1', workload: WRITES, payloadBytes: 100, ...waiting(100), rateRatioMin: 2 },
  { name: 'set, 100 B, one client', workload: WRITES, payloadBytes: 100, ...ONE_CLIENT, rateRatioMin: 1 },
  { name: '90 % reads, 1 KiB, 30 x 10', workload: MOSTLY_READS, payloadBytes: 1024, ...PIPELINED },
  { name: 'reads, 1 KiB, 30 x 10', workload: READS, payloadBytes: 1024, ...PIPELINED },
  { name: 'get, 100 B, 100 x 1', workload: READS, payloadBytes: 100, ...waiting(100) },
];

export const CREATE_LOAD: NamedLoad = {
  name: 'create, 100 B, 30 x 10',
  workload: CREATES,
  payloadBytes: 100,
  ...PIPELINED,
};

/** Only for the servers with ZooKeeper's protocol. */
export const ZOOKEEPER_LOADS: readonly NamedLoad[] = [
  { name: 'get, 100 B, one client', workload: READS, payloadBytes: 100, ...ONE_CLIENT },
  { name: 'create and delete ephemerals, 30 x 10', workload: { kind: 'ephemeral' }, payloadBytes: 100, ...PIPELINED },
  { name: 'multi of 5 sets, 100 B, 30 x 10', workload: { kind: 'multi', parts: 5 }, payloadBytes: 100, ...PIPELINED },
  {
    name: 'list 5,000 children, 6 x 1',
    workload: { kind: 'list', children: 5000 },
    payloadBytes: 0,
    ...waiting(6),
    cpuShareMax: 0.5,
  },
  { name: 'connect, read and close, 6 x 1', workload: { kind: 'connect' }, payloadBytes: 0, ...waiting(6) },
  {
    name: 'registry of 500 members, 30 watchers',
    workload: { kind: 'registry', children: 500 },
    payloadBytes: 100,
    ...ONE_CLIENT,
    watchers: 30,
  },
  { name: '3 locks, 10 sessions each', workload: { kind: 'locks' }, payloadBytes: 0, ...waiting(30) },
  {
    name: 'replication of 10 tables, 3 replicas each',
    workload: { kind: 'replication' },
    payloadBytes: 200,
    ...waiting(10),
    watchers: 2,
  },
];

export const LARGE_LOADS: readonly NamedLoad[] = [
  {
    name: 'get, 900 kB, 6 x 1',
    workload: READS,
    payloadBytes: 900_000,
    ...waiting(6),
    rateRatioMin: 1.2,
    cpuShareMax: 0.6,
  },
  { name: 'set, 900 kB, 6 x 1', workload: WRITES, payloadBytes: 900_000, ...waiting(6), rateRatioMin: 2 },
  { name: 'set, 100 kB, 30 x 1', workload: WRITES, payloadBytes: 100_000, ...waiting(30), rateRatioMin: 2.5 },
];

/** For clients with TLS. */
export const TLS_LOADS: readonly NamedLoad[] = [
  { name: 'TLS: writes, 1 KiB, 30 x 10', workload: WRITES, payloadBytes: 1024, ...PIPELINED },
  { name: 'TLS: reads, 1 KiB, 30 x 10', workload: READS, payloadBytes: 1024, ...PIPELINED },
  { name: 'TLS: get, 100 B, 100 x 1', workload: READS, payloadBytes: 100, ...waiting(100) },
];

export const ZONE_LOADS: readonly NamedLoad[] = [
  { name: 'zones: set, 100 B, one client', workload: WRITES, payloadBytes: 100, ...ONE_CLIENT, floorRatioMax: 1.25 },
  { name: 'zones: set, 100 B, 10 x 1', workload: WRITES, payloadBytes: 100, ...waiting(10), rateRatioMin: 1.7 },
  { name: 'zones: set, 100 B, 100 x 1', workload: WRITES, payloadBytes: 100, ...waiting(100), rateRatioMin: 2.5 },
  { name: 'zones: writes, 1 KiB, 30 x 10', workload: WRITES, payloadBytes: 1024, ...PIPELINED, rateRatioMin: 3.5 },
];

export const ZONE_LOCK_LOAD: NamedLoad = {
  name: 'zones: one lock, 10 sessions with TLS and logins',
  workload: { kind: 'locks' },
  payloadBytes: 0,
  ...waiting(10),
  rateRatioMin: 1.5,
};

export const PROFILES = ['zones', 'loopback'] as const;

/** How soon a write at the leader is visible at a follower. */
export function freshnessLoads(profile: (typeof PROFILES)[number]): { stale: NamedLoad; watch: NamedLoad } {
  return {
    stale: { name: `${profile}: stale reads`, workload: { kind: 'stale' }, payloadBytes: 100, ...ONE_CLIENT },
    watch: { name: `${profile}: write to watch`, workload: { kind: 'watch' }, payloadBytes: 100, ...ONE_CLIENT },
  };
}

export const LOOPBACK_LOADS: readonly NamedLoad[] = [
  ...SMALL_LOADS,
  CREATE_LOAD,
  ...ZOOKEEPER_LOADS,
  ...LARGE_LOADS,
  ...TLS_LOADS,
];
