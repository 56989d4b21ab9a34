import type { LoadShape, Workload } from './load.ts';

/** A load with the name of its row. */
export interface NamedLoad extends LoadShape {
  readonly name: string;
}

/** What zabkeeper should reach: a multiple of the better peer's rate, or a share of Apache ZooKeeper's CPU time per operation. */
export type LoadGoal = { readonly rateRatioMin: number } | { readonly cpuShareMax: number };

export const WRITES: Workload = { kind: 'mixed', readShare: 0 };
export const READS: Workload = { kind: 'mixed', readShare: 1 };
export const MOSTLY_READS: Workload = { kind: 'mixed', readShare: 0.9 };
const CREATES: Workload = { kind: 'create' };

export const PIPELINED = { sessions: 30, outstanding: 10 };
export const ONE_CLIENT = { sessions: 1, outstanding: 1 };
const MANY_CLIENTS = { sessions: 100, outstanding: 1 };

/** Make a runtime compile its hot code. A JVM discards compiled code when a new kind of load takes a new branch, so they alternate. */
export const WARM_UP_LOADS: readonly LoadShape[] = [
  { workload: WRITES, payloadBytes: 1024, ...PIPELINED },
  { workload: { kind: 'mixed', readShare: 0.5 }, payloadBytes: 100, ...MANY_CLIENTS },
  { workload: MOSTLY_READS, payloadBytes: 1024, ...PIPELINED },
];

/** The rows that have a target. The creates are last, so that the other rows find a tree of the same size in every server. */
export const MAIN_LOADS: readonly (NamedLoad & { readonly goal: LoadGoal })[] = [
  { name: 'writes, 1 KiB, 30 x 10', workload: WRITES, payloadBytes: 1024, ...PIPELINED, goal: { rateRatioMin: 4 } },
  { name: 'set, 100 B, 100 x 1', workload: WRITES, payloadBytes: 100, ...MANY_CLIENTS, goal: { rateRatioMin: 2 } },
  { name: 'set, 100 B, one client', workload: WRITES, payloadBytes: 100, ...ONE_CLIENT, goal: { rateRatioMin: 1.3 } },
  {
    name: '90 % reads, 1 KiB, 30 x 10',
    workload: MOSTLY_READS,
    payloadBytes: 1024,
    ...PIPELINED,
    goal: { rateRatioMin: 3.5 },
  },
  { name: 'reads, 1 KiB, 30 x 10', workload: READS, payloadBytes: 1024, ...PIPELINED, goal: { cpuShareMax: 0.25 } },
  { name: 'get, 100 B, 100 x 1', workload: READS, payloadBytes: 100, ...MANY_CLIENTS, goal: { cpuShareMax: 0.4 } },
  { name: 'create, 100 B, 30 x 10', workload: CREATES, payloadBytes: 100, ...PIPELINED, goal: { rateRatioMin: 2.5 } },
];

/** Further rows, for the servers with ZooKeeper's protocol. */
export const OTHER_LOADS: readonly NamedLoad[] = [
  { name: 'get, 100 B, one client', workload: READS, payloadBytes: 100, ...ONE_CLIENT },
  { name: 'create, 100 B, one client', workload: CREATES, payloadBytes: 100, ...ONE_CLIENT },
  {
    name: 'create and delete ephemerals, 100 B, 30 x 10',
    workload: { kind: 'ephemeral' },
    payloadBytes: 100,
    ...PIPELINED,
  },
  { name: 'multi of 5 sets, 100 B, 30 x 10', workload: { kind: 'multi', parts: 5 }, payloadBytes: 100, ...PIPELINED },
];

/** The rows with TLS for clients. */
export const TLS_LOADS: readonly NamedLoad[] = MAIN_LOADS.filter(({ name }) => /^writes|^reads|one client$/.test(name));
