import { setTimeout as delay } from 'node:timers/promises';
import type { Ensemble } from '../../support/ensemble.ts';
import { startEtcd } from '../etcd.ts';
import { Load, runLoad, warmUp, type LoadTarget, type LoadWindow } from '../load.ts';
import { residentMib, untilIdle } from '../process-usage.ts';
import { REST_FACTOR, type Scenario, type ScenarioOptions, type ScenarioRun } from '../scenario.ts';
import { JVM_FLAGS, startEnsemble, targetOf } from '../servers.ts';
import { clientTlsSetup, loginSetup, operatorSetup, type Setup } from '../setups.ts';
import { isSliced, joinSlices, SLICE_SHARE, SLICES_PER_ROUND } from '../slices.ts';
import type { Turns } from '../turns.ts';
import {
  CREATE_LOAD,
  freshnessLoads,
  LARGE_LOADS,
  SMALL_LOADS,
  TLS_LOADS,
  WARM_UP_LOADS,
  ZONE_LOADS,
  ZONE_LOCK_LOAD,
  ZOOKEEPER_LOADS,
  type NamedLoad,
} from '../workloads.ts';
import { floorRow, measureFloor } from '../zones/floor.ts';

// The rows of the main table. All servers of a scenario run at once, and take turns, so that a drift of the machine hits them alike.

export const IDLE_MEMORY = 'memory of an idle member';
export const LOADED_MEMORY = 'memory of a member after the first six loads';
export const LARGE_MEMORY = 'memory of a member after the large values';
export const RESTED_MEMORY = 'memory of an idle member after a rest';
export const RESTED_LARGE_MEMORY = 'memory of a member after the large values and a rest';

/** In multiples of `warmUpMs`. */
export const WARM_UP_FACTOR_MAX = 40;
export const WINDOWS = 5;
/** Large writes saturate the disk, and one of its stalls can halve the rate of a window. */
export const LARGE_WINDOWS = 15;

/** After a change of turns, the queues of the next server fill. */
const SETTLE_MS = 150;
/** The request that was outstanding during the pause ends. */
const SLICE_SETTLE_MS = 30;

/** With the heap of `zkServer.sh`, Apache ZooKeeper runs out of memory under large writes. */
export const LARGE_JVM_FLAGS = [...JVM_FLAGS, '-Xmx4g'];

const namesOf = (loads: readonly NamedLoad[]): string[] => loads.map(({ name }) => name);

const ZONE_FRESHNESS = Object.values(freshnessLoads('zones'));
const LOOPBACK_FRESHNESS = Object.values(freshnessLoads('loopback'));

export const zones: Scenario = {
  name: 'zones',
  rows: namesOf([...ZONE_LOADS, ...ZONE_FRESHNESS]),
  roundsMax: 1,
  hasEtcd: true,
  takesTurns: true,
  measure: (run, turns) => measureZones(run, turns, operatorSetup, ZONE_LOADS, ZONE_FRESHNESS),
};

export const zoneLocks: Scenario = {
  name: 'zone-locks',
  rows: [ZONE_LOCK_LOAD.name],
  roundsMax: 1,
  takesTurns: true,
  measure: (run, turns) => measureZones(run, turns, loginSetup, [ZONE_LOCK_LOAD]),
};

export const smallValues: Scenario = {
  name: 'small',
  rows: [
    ...namesOf([...SMALL_LOADS, ...LOOPBACK_FRESHNESS, CREATE_LOAD, ...ZOOKEEPER_LOADS]),
    IDLE_MEMORY,
    LOADED_MEMORY,
  ],
  roundsMax: 1,
  hasEtcd: true,
  takesTurns: true,
  measure: async (run, turns) => {
    const target = await turns.take(async () => {
      const started = await startServers(run, operatorSetup);
      await delay(4 * run.options.warmUpMs);
      run.record(IDLE_MEMORY, residentMib(started.pids), 'MiB');
      await recordAfterRest(run, started, RESTED_MEMORY);
      return started;
    });
    await turns.take(() => warmUpServers(run.options, target));
    await measureRows(run, turns, target, SMALL_LOADS, LOADED_MEMORY);
    await measureRows(run, turns, target, LOOPBACK_FRESHNESS);
    await measureRows(run, turns, target, [CREATE_LOAD, ...(run.options.kind === 'etcd' ? [] : ZOOKEEPER_LOADS)]);
  },
};

export const largeValues: Scenario = {
  name: 'large',
  rows: [...namesOf(LARGE_LOADS), LARGE_MEMORY],
  roundsMax: 1,
  hasEtcd: true,
  takesTurns: true,
  measure: async (run, turns) => {
    const target = await turns.take(() => startServers(run, operatorSetup, { jvm: LARGE_JVM_FLAGS }));
    await turns.take(() => warmUpServers(run.options, target));
    await measureRows(run, turns, target, LARGE_LOADS, LARGE_MEMORY);
    if (run.options.isWanted(LARGE_MEMORY)) await recordAfterRest(run, target, RESTED_LARGE_MEMORY);
  },
};

export const tlsClients: Scenario = {
  name: 'tls',
  rows: namesOf(TLS_LOADS),
  roundsMax: 1,
  takesTurns: true,
  measure: async (run, turns) => {
    const target = await turns.take(() => startServers(run, clientTlsSetup));
    await turns.take(() => warmUpServers(run.options, target));
    await measureRows(run, turns, target, TLS_LOADS);
  },
};

type SetupOf = (options: ScenarioOptions) => Setup;

/** A runtime returns the garbage of its start, or of a load, only after some calm seconds. */
async function recordAfterRest(run: ScenarioRun, { pids }: LoadTarget, row: string): Promise<void> {
  await delay(REST_FACTOR * run.options.warmUpMs);
  run.record(row, residentMib(pids), 'MiB');
}

async function measureZones(
  run: ScenarioRun,
  turns: Turns,
  setupOf: SetupOf,
  withFloor: readonly NamedLoad[],
  others: readonly NamedLoad[] = [],
): Promise<void> {
  const target = await turns.take(() => startServers(run, setupOf, { hasZones: true }));
  await turns.take(() => warmUpServers(run.options, target));
  await measureRows(run, turns, target, [...withFloor, ...others]);
  if (run.options.kind !== 'zabkeeper') return;
  for (const load of withFloor.filter(({ name }) => run.options.isWanted(name))) {
    const rates = await turns.take(() => measureFloor(load, run.options, WINDOWS));
    for (const rate of rates) run.record(floorRow(load.name), rate, 'ops/s');
  }
}

async function startServers(
  run: ScenarioRun,
  setupOf: SetupOf,
  { jvm = JVM_FLAGS, hasZones = false } = {},
): Promise<LoadTarget> {
  const { settings = {}, etcdFlags, access } = setupOf(run.options);
  if (run.options.kind === 'etcd') return await startEtcd(run, etcdFlags, hasZones);
  return { ...(await goTargetOf(await startEnsemble(run, { settings, jvm, hasZones }))), ...access };
}

export async function goTargetOf(ensemble: Ensemble): Promise<LoadTarget> {
  return { ...(await targetOf(ensemble)), client: 'go-zookeeper' };
}

export async function warmUpServers(
  { warmUpMs }: Pick<ScenarioOptions, 'warmUpMs'>,
  target: LoadTarget,
): Promise<void> {
  const cycle = async (): Promise<LoadWindow[]> => {
    const windows = [];
    for (const shape of WARM_UP_LOADS) windows.push(await runLoad(target, shape, { warmUpMs: 0, measureMs: warmUpMs }));
    return windows;
  };
  await warmUp(cycle, WARM_UP_FACTOR_MAX * warmUpMs);
  await untilIdle(target.pids);
}

/** A row that fails does not stop the others. The memory is recorded only after all of the loads. */
async function measureRows(
  run: ScenarioRun,
  turns: Turns,
  target: LoadTarget,
  loads: readonly NamedLoad[],
  memoryRow?: string,
): Promise<void> {
  const { isWanted } = run.options;
  const needsMemory = memoryRow !== undefined && isWanted(memoryRow);
  for (const load of loads.filter(({ name }) => needsMemory || isWanted(name))) {
    if (run.cleanUp.disposed) return;
    await measureRow(run, turns, target, load).catch((error: unknown) => run.fail(error));
  }
  if (needsMemory) run.record(memoryRow, residentMib(target.pids), 'MiB');
}

async function measureRow(run: ScenarioRun, turns: Turns, target: LoadTarget, shape: NamedLoad): Promise<void> {
  const { warmUpMs, measureMs } = run.options;
  const load = await turns.take(async () => {
    const started = await Load.start(target, shape);
    run.cleanUp.defer(() => started.stop());
    await warmUp(async () => [await started.window(warmUpMs / 2)], 4 * warmUpMs);
    await started.pause();
    return started;
  });
  const measure = (settleMs: number, windowMs: number): Promise<LoadWindow> =>
    turns.take(async () => {
      load.resume();
      await delay(settleMs);
      const window = await load.window(windowMs);
      await load.pause();
      return window;
    });
  const measureInSlices = async (): Promise<LoadWindow> => {
    const slices = [];
    while (slices.length < SLICES_PER_ROUND) slices.push(await measure(SLICE_SETTLE_MS, SLICE_SHARE * measureMs));
    return joinSlices(slices);
  };
  const windows = LARGE_LOADS.includes(shape) ? LARGE_WINDOWS : WINDOWS;
  for (let count = 0; count < windows; count++) {
    run.recordRate(shape.name, await (isSliced(shape) ? measureInSlices() : measure(SETTLE_MS, measureMs)));
  }
  await load.stop();
}
