import { setTimeout as delay } from 'node:timers/promises';
import { startEtcd } from '../etcd.ts';
import { runLoad, warmUp, type Client, type LoadTarget, type LoadWindow } from '../load.ts';
import { residentMib } from '../process-usage.ts';
import { REST_FACTOR, type Scenario, type ScenarioRun } from '../scenario.ts';
import { startEnsemble, targetOf } from '../servers.ts';
import { operatorSetup, tlsSetup, type Setup } from '../setups.ts';
import { MAIN_LOADS, OTHER_LOADS, TLS_LOADS, WARM_UP_LOADS, type NamedLoad } from '../workloads.ts';

/** What precedes the name of a main row in each of its variants. */
export const VARIANTS = { plain: '', operator: 'operator: ', goZooKeeper: 'go-zookeeper: ' } as const;

export const IDLE_MEMORY = 'memory of an idle member';
export const LOADED_MEMORY = 'memory of a member after the seven loads';
const RESTED_MEMORY = 'memory of a member after the seven loads and a rest';
const WARM_UP_TIME = 'warm-up until the rate is steady';

/** In multiples of `warmUpMs`. */
export const WARM_UP_FACTOR_MAX = 40;

type Row = NamedLoad & { readonly client?: Client };

const prefixed = (prefix: string, loads: readonly NamedLoad[], more: Partial<Row> = {}): Row[] =>
  loads.map((load) => ({ ...load, ...more, name: prefix + load.name }));
const namesOf = (rows: readonly Row[]): string[] => rows.map(({ name }) => name);

/** The main rows and the memory around them, on an ensemble of three. */
function mainScenario(name: string, prefix: string, setupOf: (run: ScenarioRun) => Setup): Scenario {
  const rows = prefixed(prefix, MAIN_LOADS);
  const memoryRows = [prefix + IDLE_MEMORY, prefix + LOADED_MEMORY];
  const hasRest = prefix === VARIANTS.plain;
  return {
    name,
    rows: [...namesOf(rows), ...memoryRows, ...(hasRest ? [RESTED_MEMORY] : [])],
    roundsMax: Infinity,
    hasEtcd: true,
    measure: async (run) => {
      const { warmUpMs, round, isWanted } = run.options;
      const target = await startServers(run, setupOf(run));
      await delay(4 * warmUpMs);
      run.record(prefix + IDLE_MEMORY, residentMib(target.pids), 'MiB');
      const needsAll = isWanted(prefix + LOADED_MEMORY) || (hasRest && isWanted(RESTED_MEMORY));
      await measureRows(run, target, prefix, needsAll ? rows : rows.filter((row) => isWanted(row.name)));
      if (!needsAll) return;
      run.record(prefix + LOADED_MEMORY, residentMib(target.pids), 'MiB');
      if (!hasRest || round > 1) return;
      await delay(REST_FACTOR * warmUpMs);
      run.record(RESTED_MEMORY, residentMib(target.pids), 'MiB');
    },
  };
}

/** Rows for the servers with ZooKeeper's protocol. */
function furtherScenario(
  name: string,
  prefix: string,
  rows: readonly Row[],
  setupOf: (run: ScenarioRun) => Setup,
): Scenario {
  return {
    name,
    rows: namesOf(rows),
    roundsMax: 1,
    measure: async (run) => {
      const wanted = rows.filter((row) => run.options.isWanted(row.name));
      await measureRows(run, await startServers(run, setupOf(run)), prefix, wanted);
    },
  };
}

export const throughput = mainScenario('throughput', VARIANTS.plain, () => ({}));
export const operatorThroughput = mainScenario('operator', VARIANTS.operator, (run) => operatorSetup(run.options));
export const tlsThroughput = furtherScenario('tls', 'TLS: ', prefixed('TLS: ', TLS_LOADS), (run) =>
  tlsSetup(run.options),
);
/** The main rows with go-zookeeper share their ensemble with the other requests, to save a warm-up. */
export const otherThroughput = furtherScenario(
  'others',
  VARIANTS.goZooKeeper,
  [...OTHER_LOADS, ...prefixed(VARIANTS.goZooKeeper, MAIN_LOADS, { client: 'go-zookeeper' })],
  () => ({}),
);

async function startServers(run: ScenarioRun, { settings = {}, etcdFlags, access }: Setup): Promise<LoadTarget> {
  if (run.options.kind === 'etcd') return await startEtcd(run, etcdFlags);
  return { ...(await targetOf(await startEnsemble(run, { settings }))), ...access };
}

/** A row that fails does not stop the others. */
async function measureRows(run: ScenarioRun, target: LoadTarget, prefix: string, rows: readonly Row[]): Promise<void> {
  if (rows.length === 0) return;
  const { warmUpMs, measureMs } = run.options;
  const cycle = async (): Promise<LoadWindow[]> => {
    const windows = [];
    for (const shape of WARM_UP_LOADS) windows.push(await runLoad(target, shape, { warmUpMs: 0, measureMs: warmUpMs }));
    return windows;
  };
  const startedMs = performance.now();
  await warmUp(cycle, WARM_UP_FACTOR_MAX * warmUpMs);
  run.record(prefix + WARM_UP_TIME, (performance.now() - startedMs) / 1000, 's');
  for (const { name, client = target.client ?? 'ours', ...shape } of rows) {
    if (run.cleanUp.disposed) return;
    try {
      run.recordRate(
        name,
        await runLoad({ ...target, client }, shape, { warmUpMs, warmUpMsMax: 4 * warmUpMs, measureMs }),
      );
    } catch (error) {
      run.fail(error);
    }
  }
}
