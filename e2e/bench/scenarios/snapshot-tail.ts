import { setTimeout as delay } from 'node:timers/promises';
import { Load, runLoad } from '../load.ts';
import type { Scenario } from '../scenario.ts';
import { startEnsemble } from '../servers.ts';
import { operatorSetup } from '../setups.ts';
import { PIPELINED, WRITES } from '../workloads.ts';
import { createTree, metricOf } from './large-tree.ts';
import { goTargetOf, warmUpServers } from './throughput.ts';

export const TAIL_RATE = 'zones, 1,000,000 znodes: writes, 100 B, 30 x 10';
export const TAIL_LATENCY = "zones, 1,000,000 znodes: 99.9th percentile across snapshots, at half of Apache's rate";

const ZNODES = 1_000_000;
const SHAPE = { workload: WRITES, payloadBytes: 100, ...PIPELINED };
const SNAPSHOTS_MIN = 2;

/** Apache ZooKeeper runs first, and sets the rate for both servers. */
let ratePerSecond: number | undefined;

/** The slowest writes at a fixed rate, until each member has taken some snapshots of a large tree. */
export const snapshotTail: Scenario = {
  name: 'snapshot-tail',
  rows: [TAIL_RATE, TAIL_LATENCY],
  roundsMax: 1,
  measure: async (run) => {
    const { warmUpMs, measureMs } = run.options;
    const ensemble = await startEnsemble(run, { settings: operatorSetup(run.options).settings ?? {}, hasZones: true });
    const target = await goTargetOf(ensemble);
    await warmUpServers(run.options, target);
    await createTree((await ensemble.leader()).clientPort, ZNODES);
    const highest = await runLoad(target, SHAPE, { warmUpMs, warmUpMsMax: 4 * warmUpMs, measureMs: 3 * measureMs });
    run.recordRate(TAIL_RATE, highest);
    ratePerSecond ??= Math.round(highest.operationsPerSecond / 2);
    const load = await Load.start(target, { ...SHAPE, ratePerSecond });
    run.cleanUp.defer(() => load.stop());
    await delay(warmUpMs);
    const snapshots = (): Promise<number[]> =>
      Promise.all(target.ports.map((port) => metricOf(port, 'cnt_snapshottime')));
    const before = await snapshots();
    const { p999Ms = Number.NaN } = await load.window(async () => {
      do await delay(2 * measureMs);
      while ((await snapshots()).some((count, at) => count < (before[at] ?? 0) + SNAPSHOTS_MIN));
    });
    run.record(TAIL_LATENCY, p999Ms, 'ms');
  },
};
