import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Ensemble } from '../support/ensemble.ts';
import { bundleOf } from './commit-bundle.ts';
import { Load, type LoadWindow } from './load.ts';
import { residentMib } from './process-usage.ts';
import { median, percent, round } from './figures.ts';
import { medianChange } from './paired-change.ts';
import { pidsOf, serverSettings, targetOf } from './servers.ts';
import { operatorSetup } from './setups.ts';
import {
  CREATE_LOAD,
  LARGE_LOADS,
  SMALL_LOADS,
  ZONE_LOADS,
  ZONE_LOCK_LOAD,
  ZOOKEEPER_LOADS,
  type NamedLoad,
} from './workloads.ts';
import { spreadOverZones } from './zones/delays.ts';

// `node e2e/bench/quick.ts` compares the bundle in dist/ with that of a commit. See README.md.

const { values: options } = parseArgs({
  options: {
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

const print = (line: string): boolean => process.stdout.write(`${line}\n`);

/** The windows of each ensemble. Only one load runs at a time, in the order A B B A, so that a drift hits both alike. */
async function alternate(ensembles: readonly Ensemble[], shape: NamedLoad): Promise<LoadWindow[][]> {
  const sides: { load: Load; windows: LoadWindow[] }[] = [];
  try {
    for (const ensemble of ensembles) {
      const load = await Load.start({ ...(await targetOf(ensemble)), client: 'go-zookeeper' }, shape);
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
  figure: 'serverCpuUs' | 'clientCpuUs' | 'operationsPerSecond' | 'p99Ms',
): string {
  const [before, after] = [base.map((window) => window[figure]), changed.map((window) => window[figure])];
  const ratios = after.map((value, index) => value / (before[index] ?? Number.NaN));
  const change = medianChange(ratios.filter((ratio) => !Number.isNaN(ratio)));
  const interval = `[${percent(change.low)} to ${percent(change.high)}]`;
  return `${round(median(before))} -> ${round(median(after))}, ${percent(change.median)} % ${interval}`;
}

const texts = options.only.split('|');
const others = options.only === '' ? [] : [...ZOOKEEPER_LOADS, ...LARGE_LOADS];
const offered = options.zones ? [...ZONE_LOADS, ZONE_LOCK_LOAD] : [...SMALL_LOADS, CREATE_LOAD, ...others];
const loads = offered.filter(({ name }) => texts.some((text) => name.includes(text)));
if (loads.length === 0) throw new Error(`--only='${options.only}' matches no row of workloads.ts`);

const directory = await mkdtemp(join(options.directory, 'zabkeeper-bench-'));
const settings = { ...serverSettings, ...operatorSetup({ kind: 'zabkeeper', directory }).settings };
const ensembles: Ensemble[] = [];
const relays = new AsyncDisposableStack();
const memory = (): string => ensembles.map((ensemble) => round(residentMib(pidsOf(ensemble)))).join(' -> ');
try {
  for (const bundle of [await bundleOf(options.base), join(REPOSITORY, 'dist/server.mjs')]) {
    const ensemble = await Ensemble.prepare({ kind: 'zabkeeper', bundle, settings, directory });
    ensembles.push(ensemble);
    if (options.zones) await spreadOverZones(ensemble, relays);
    await ensemble.startAll();
  }
  print(
    `${options.base} -> working tree: medians of ${options.rounds} rounds, and the change within a round [95 % confidence interval]`,
  );
  print(`MiB of a member at the start: ${memory()}`);
  for (const load of loads) {
    const windows = await alternate(ensembles, load);
    print(load.name);
    print(`  server CPU, µs  ${compare(windows, 'serverCpuUs')}`);
    print(`  client CPU, µs  ${compare(windows, 'clientCpuUs')}`);
    print(`  operations/s    ${compare(windows, 'operationsPerSecond')}`);
    print(`  p99, ms         ${compare(windows, 'p99Ms')}`);
  }
  print(`MiB of a member at the end: ${memory()}`);
} finally {
  await Promise.all(ensembles.map((ensemble) => ensemble.stop()));
  await relays.disposeAsync();
  await rm(directory, { recursive: true, force: true });
}
