import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Ensemble } from '../support/ensemble.ts';
import { bundleOf } from './commit-bundle.ts';
import { Load, type LoadTarget, type LoadWindow } from './load.ts';
import { residentMib } from './process-usage.ts';
import { median, percent, round } from './figures.ts';
import { medianChange } from './paired-change.ts';
import { goTargetOf, LARGE_JVM_FLAGS, warmUpServers } from './scenarios/throughput.ts';
import { JVM_FLAGS, serverSettings } from './servers.ts';
import { clientTlsSetup, loginSetup, operatorSetup } from './setups.ts';
import {
  CREATE_LOAD,
  freshnessLoads,
  LARGE_LOADS,
  SMALL_LOADS,
  TLS_LOADS,
  ZONE_LOADS,
  ZONE_LOCK_LOAD,
  ZOOKEEPER_LOADS,
  type NamedLoad,
} from './workloads.ts';
import { spreadOverZones } from './zones/delays.ts';

// `node e2e/bench/quick.ts` compares the bundle in dist/ with that of a commit, or with Apache ZooKeeper. See README.md.

const { values: options } = parseArgs({
  options: {
    /** A commit, or `apache`. */
    base: { type: 'string', default: 'HEAD' },
    /** Runs the rows with one of these texts in their names, separated by `|`. Default: the first seven rows. */
    only: { type: 'string', default: '' },
    rounds: { type: 'string', default: '40' },
    'measure-ms': { type: 'string', default: '200' },
    'warm-up-ms': { type: 'string', default: '2500' },
    /** Measures the rows of the zones, with their delays. */
    zones: { type: 'boolean', default: false },
    directory: { type: 'string', default: tmpdir() },
  },
});

const REPOSITORY = join(import.meta.dirname, '../..');
/** After a change of sides, the ensemble fills its queues. */
const SETTLE_MS = 100;
/** For each load of the first warm-up, as in `main.ts`. */
const FIRST_WARM_UP_MS = 1000;

type Program =
  | { readonly kind: 'apache'; readonly jvm: readonly string[] }
  | { readonly kind: 'zabkeeper'; readonly bundle: string };

const print = (line: string): boolean => process.stdout.write(`${line}\n`);

/** The windows of each ensemble. Only one load runs at a time, in the order A B B A, so that a drift hits both alike. */
async function alternate(targets: readonly LoadTarget[], shape: NamedLoad): Promise<LoadWindow[][]> {
  const sides: { load: Load; windows: LoadWindow[] }[] = [];
  try {
    for (const target of targets) {
      const load = await Load.start(target, shape);
      sides.push({ load, windows: [] });
      await delay(Number(options['warm-up-ms']));
      await load.pause();
    }
    for (let count = 0; count < Number(options.rounds); count++) {
      for (const { load, windows } of count % 2 === 0 ? sides : sides.toReversed()) {
        load.resume();
        await delay(SETTLE_MS);
        windows.push(await load.window(Number(options['measure-ms'])));
        await load.pause();
      }
    }
    return sides.map(({ windows }) => windows);
  } finally {
    await Promise.all(sides.map(({ load }) => load.stop()));
  }
}

/** The medians of both sides, and the median change within a round. A round in which both sides stall has no ratio. */
function compare(
  [base = [], changed = []]: LoadWindow[][],
  figure: 'serverCpuUs' | 'clientCpuUs' | 'operationsPerSecond' | 'medianMs' | 'p99Ms',
): string {
  const valueOf = (window: LoadWindow): number => window[figure] ?? Number.NaN;
  const [before, after] = [base.map(valueOf), changed.map(valueOf)];
  const ratios = after.map((value, index) => value / (before[index] ?? Number.NaN));
  const change = medianChange(ratios.filter((ratio) => !Number.isNaN(ratio)));
  const interval = `[${percent(change.low)} to ${percent(change.high)}]`;
  return `${round(median(before))} -> ${round(median(after))}, ${percent(change.median)} % ${interval}`;
}

type SetupOf = typeof loginSetup;

function setupFor(load: NamedLoad): SetupOf {
  if (load === ZONE_LOCK_LOAD) return loginSetup;
  return TLS_LOADS.includes(load) ? clientTlsSetup : operatorSetup;
}

async function start(program: Program, setupOf: SetupOf, cleanUp: AsyncDisposableStack): Promise<LoadTarget> {
  const directory = await mkdtemp(join(options.directory, 'zabkeeper-bench-'));
  cleanUp.defer(() => rm(directory, { recursive: true, force: true }));
  const { settings, access } = setupOf({ kind: program.kind, directory });
  const ensemble = await Ensemble.prepare({ ...program, settings: { ...serverSettings, ...settings }, directory });
  cleanUp.defer(() => ensemble.stop());
  if (options.zones) await spreadOverZones(ensemble, cleanUp);
  await ensemble.startAll();
  return { ...(await goTargetOf(ensemble)), ...access };
}

async function measure(programs: readonly Program[], setupOf: SetupOf, loads: readonly NamedLoad[]): Promise<void> {
  const cleanUp = new AsyncDisposableStack();
  const targets: LoadTarget[] = [];
  const memory = (): string => targets.map(({ pids }) => round(residentMib(pids))).join(' -> ');
  try {
    for (const program of programs) targets.push(await start(program, setupOf, cleanUp));
    print(`MiB of a member at the start: ${memory()}`);
    for (const target of targets) await warmUpServers({ warmUpMs: FIRST_WARM_UP_MS }, target);
    for (const load of loads) {
      const windows = await alternate(targets, load);
      print(load.name);
      print(`  server CPU, µs  ${compare(windows, 'serverCpuUs')}`);
      print(`  client CPU, µs  ${compare(windows, 'clientCpuUs')}`);
      print(`  operations/s    ${compare(windows, 'operationsPerSecond')}`);
      print(`  median, ms      ${compare(windows, 'medianMs')}`);
      print(`  p99, ms         ${compare(windows, 'p99Ms')}`);
    }
    print(`MiB of a member at the end: ${memory()}`);
  } finally {
    await cleanUp.disposeAsync();
  }
}

const texts = options.only.split('|');
const others =
  options.only === '' ? [] : [...ZOOKEEPER_LOADS, ...LARGE_LOADS, ...TLS_LOADS, freshnessLoads('loopback').watch];
const offered = options.zones
  ? [...ZONE_LOADS, freshnessLoads('zones').watch, ZONE_LOCK_LOAD]
  : [...SMALL_LOADS, CREATE_LOAD, ...others];
const selected = offered.filter(({ name }) => texts.some((text) => name.includes(text)));
if (selected.length === 0) throw new Error(`--only='${options.only}' matches no row of workloads.ts`);

const jvm = selected.some((load) => LARGE_LOADS.includes(load)) ? LARGE_JVM_FLAGS : JVM_FLAGS;
const compared: readonly Program[] = [
  options.base === 'apache' ? { kind: 'apache', jvm } : { kind: 'zabkeeper', bundle: await bundleOf(options.base) },
  { kind: 'zabkeeper', bundle: join(REPOSITORY, 'dist/server.mjs') },
];
print(
  `${options.base} -> working tree: medians of ${options.rounds} rounds, and the change within a round [95 % confidence interval]`,
);
for (const [setupOf, loads] of Map.groupBy(selected, setupFor)) await measure(compared, setupOf, loads);
