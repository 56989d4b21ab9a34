import { hash } from 'node:crypto';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { RawConnection } from '../interop/raw/connection.ts';
import { worldAll } from '../interop/raw/records.ts';
import type { Ensemble } from '../support/ensemble.ts';
import { replaceSection } from '../support/markdown-section.ts';
import { zabctlJson } from '../support/zabctl.ts';
import { machineName, median, percent, FEATURE_COSTS_PAGE, round, table } from './figures.ts';
import { Load, type LoadShape, type LoadTarget } from './load.ts';
import { pairedChange } from './paired-change.ts';
import { log, ScenarioRun } from './scenario.ts';
import { startEnsemble, targetOf } from './servers.ts';
import { operatorSetup } from './setups.ts';
import { startSteadyLoad } from './steady-load.ts';
import { PIPELINED, READS, WRITES } from './workloads.ts';

// `node e2e/bench/tenants.ts` measures a tenant beside one that floods, and the cost of the boundary. See README.md.

const { values: options } = parseArgs({
  options: {
    /** `floods` or `cost`. The page is written only if both are measured. */
    only: { type: 'string', default: '' },
    /** Pairs of new ensembles for the cost. Two processes of the same program differ by a few percent for as long as they run. */
    rounds: { type: 'string', default: '8' },
    /** How long each flood is measured. */
    'measure-ms': { type: 'string', default: '10000' },
    'print-only': { type: 'boolean', default: false },
  },
});

const SUPER_USER = 'super:benchmark';
const TIMELY_SHARE_MIN = 0.95;
const COST_MAX = 0.03;
const WARM_UP_MS = 3000;
const SETTLE_MS = 40;
const COST_WINDOW_MS = 250;
const COST_WINDOWS = 24;
const RUN_TIMEOUT_MS = 300_000;
const CALM_WRITERS = { sessions: 9, outstanding: 1, payloadBytes: 100, intervalMs: 100 };

type Row = LoadShape & { readonly name: string };
const FLOODS: readonly Row[] = [
  { name: '100 writes of 100 B', workload: WRITES, payloadBytes: 100, sessions: 100, outstanding: 100 },
  { name: '2 writes of 500 kB', workload: WRITES, payloadBytes: 500_000, sessions: 100, outstanding: 2 },
  { name: '100 reads of 100 B', workload: READS, payloadBytes: 100, sessions: 100, outstanding: 100 },
];
const COST_LOADS: readonly Row[] = [
  { name: 'writes, 100 B, 30 x 10', workload: WRITES, payloadBytes: 100, ...PIPELINED },
  { name: 'reads, 100 B, 30 x 10', workload: READS, payloadBytes: 100, ...PIPELINED },
];

type Application = LoadTarget & Required<Pick<LoadTarget, 'home'>> & { readonly client: 'go-zookeeper' };

/** An ensemble with two applications. They have the same paths and kind of login, whether they are tenants or not. */
async function startApplications(run: ScenarioRun, areTenants: boolean): Promise<[Application, Application]> {
  const superDigest = `super:${hash('sha1', SUPER_USER, 'base64')}`;
  const directory = await mkdtemp(join(run.options.directory, 'secrets-'));
  const settings = {
    ...operatorSetup({ kind: 'zabkeeper', directory }).settings,
    'DigestAuthenticationProvider.superDigest': superDigest,
  };
  const ensemble = await startEnsemble(run, { settings });
  const target = await targetOf(ensemble);
  const add = async (name: string): Promise<Application> => {
    const path = `/${name}`;
    const password = await (areTenants ? createTenant(ensemble, name, path) : createOpenRoot(ensemble, path));
    return { ...target, client: 'go-zookeeper', home: { path, login: `${name}:${password}` } };
  };
  return [await add('calm'), await add('busy')];
}

async function createTenant({ connectString }: Ensemble, name: string, root: string): Promise<string> {
  const access = ['--server', connectString, '--auth', `digest:${SUPER_USER}`];
  return String((await zabctlJson(...access, 'tenant', 'create', name, '--root', root))['password']);
}

async function createOpenRoot(ensemble: Ensemble, path: string): Promise<string> {
  const connection = await RawConnection.open({ port: ensemble.member(1).clientPort });
  await connection.do({ op: 'create', path, data: null, acl: worldAll, flags: 0 });
  await connection.close();
  return 'unchecked';
}

async function inRun(measure: (run: ScenarioRun) => Promise<void>): Promise<void> {
  const conditions = { directory: tmpdir(), warmUpMs: WARM_UP_MS, measureMs: 0, isWanted: () => true };
  const { failures } = await ScenarioRun.of(measure, { kind: 'zabkeeper', ...conditions }, RUN_TIMEOUT_MS);
  if (failures.length > 0) throw new Error(failures.join('; '));
}

/** The share of the calm application's usual writes that succeed within 250 ms. */
async function timelyShare(calm: Application, busy: Application, flood: LoadShape): Promise<number> {
  const { client, ports, home } = calm;
  const root = `${home.path}/steady`;
  const writers = await startSteadyLoad({ ...CALM_WRITERS, client, ports, root, login: home.login });
  const load = await Load.start(busy, flood);
  try {
    await delay(WARM_UP_MS);
    writers.beginWindow();
    const { seconds, operationsPerSecond } = await load.window(Number(options['measure-ms']));
    const timelyWrites = (await writers.endWindow()).reduce((sum, report) => sum + report.timelyWrites, 0);
    log(`  the flood got ${round(operationsPerSecond)} ops/s`);
    return Math.min(1, timelyWrites / ((CALM_WRITERS.sessions * 1000 * seconds) / CALM_WRITERS.intervalMs));
  } finally {
    await writers[Symbol.asyncDispose]();
    await load.pause();
    await load.stop();
  }
}

async function measureFloods(): Promise<string> {
  const [asTenants, without]: [number[], number[]] = [[], []];
  for (const shares of [asTenants, without]) {
    await inRun(async (run) => {
      const [calm, busy] = await startApplications(run, shares === asTenants);
      for (const flood of FLOODS) shares.push(await timelyShare(calm, busy, flood));
    });
  }
  const cell = (share = Number.NaN): string => `${Math.floor(100 * share)} %`;
  return table(
    ['outstanding on each connection', 'as tenants', 'without tenants', `at least ${cell(TIMELY_SHARE_MIN)}`],
    FLOODS.map(({ name }, row) => {
      const isMet = (asTenants[row] ?? 0) >= TIMELY_SHARE_MIN;
      return [name, cell(asTenants[row]), cell(without[row]), isMet ? 'yes' : '**no**'];
    }),
  );
}

/** The members' CPU time for an operation in each window of each application, in the order A B B A. */
async function alternate(run: ScenarioRun, applications: readonly Application[], shape: Row): Promise<number[][]> {
  const sides: { load: Load; cpuUs: number[] }[] = [];
  for (const application of applications) {
    const load = await Load.start(application, shape);
    run.cleanUp.defer(() => load.stop());
    sides.push({ load, cpuUs: [] });
    await delay(WARM_UP_MS);
    await load.pause();
  }
  for (let count = 0; count < COST_WINDOWS; count++) {
    for (const { load, cpuUs } of count % 2 === 0 ? sides : sides.toReversed()) {
      load.resume();
      await delay(SETTLE_MS);
      cpuUs.push((await load.window(COST_WINDOW_MS)).serverCpuUs);
      await load.pause();
    }
  }
  await Promise.all(sides.map(({ load }) => load.stop()));
  return sides.map(({ cpuUs }) => cpuUs);
}

async function measureCost(): Promise<string> {
  const rows = COST_LOADS.map((shape) => ({ shape, plainUs: [] as number[], ratios: [] as number[] }));
  for (let count = 0; count < Number(options.rounds); count++) {
    await inRun(async (run) => {
      const [, plain] = await startApplications(run, false);
      const [, tenant] = await startApplications(run, true);
      for (const { shape, plainUs, ratios } of rows) {
        const [before = [], after = []] = await alternate(run, [plain, tenant], shape);
        plainUs.push(...before);
        ratios.push(...after.map((cpuUs, window) => cpuUs / (before[window] ?? Number.NaN)));
        log(`  ${shape.name}: ${round(median(before))} µs without tenants, ${round(median(after))} µs as a tenant`);
      }
    });
  }
  return table(
    ['workload', 'CPU without tenants', 'as a tenant', `under ${100 * COST_MAX} %`],
    rows.map(({ shape, plainUs, ratios }) => {
      const { mean, low, high } = pairedChange(ratios);
      const change = `${percent(mean)} % [${percent(low)} to ${percent(high)}]`;
      return [shape.name, `${round(median(plainUs))} µs`, change, mean < COST_MAX ? 'yes' : '**no**'];
    }),
  );
}

const parts = Object.entries({ floods: measureFloods, cost: measureCost }).filter(([name]) =>
  name.includes(options.only),
);
if (parts.length === 0) throw new Error(`--only must be 'floods' or 'cost'`);
const sections = [`One run on ${machineName()}.`];
for (const [, measure] of parts) sections.push(await measure());
const text = sections.join('\n\n');
process.stdout.write(`${text}\n`);
if (!options['print-only'] && options.only === '') await replaceSection(FEATURE_COSTS_PAGE, 'tenants', text);
