import { readFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { replaceSection } from '../support/markdown-section.ts';
import { TARGETS_MS, TIMINGS_FILE, type Timing } from '../suites/support/timings.ts';
import { PERFORMANCE_PAGE } from './figures.ts';

// `node e2e/bench/kubernetes-timings.ts` writes the measurements of the latest `make e2e-timed` runs to the page about performance.

/** The number of latest measurements that the table includes. */
const RUNS_MAX = 10;

interface Measurement {
  readonly what: string;
  readonly ms: number;
  readonly load: number;
}

function row(what: Timing, all: readonly Measurement[]): string {
  const latest = all.filter((one) => one.what === what).slice(-RUNS_MAX);
  const times = latest.map(({ ms }) => ms).toSorted((a, b) => a - b);
  const median = times[Math.floor(times.length / 2)];
  if (median === undefined) return `| ${what} | not measured | | |`;
  if (times.length === 1) return `| ${what} | ${seconds(median)} | one run | ${latest[0]?.load} |`;
  const spread = `${seconds(times[0] ?? median)} to ${seconds(times.at(-1) ?? median)}`;
  const loads = latest.map(({ load }) => load);
  const busy = `${Math.min(...loads).toFixed(1)} to ${Math.max(...loads).toFixed(1)}`;
  return `| ${what} | ${seconds(median)} | ${spread} (${times.length}) | ${busy} |`;
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}

const text = await readFile(TIMINGS_FILE, 'utf8');
const measurements = text
  .trim()
  .split('\n')
  .map((line): Measurement => {
    const [, what = '', ms = '', load = ''] = line.split('\t');
    return { what, ms: Number(ms), load: Number(load) };
  });
const rows = (Object.keys(TARGETS_MS) as Timing[]).map((what) => row(what, measurements));
const table = [
  `On a kind cluster of four nodes on one machine of ${availableParallelism()} CPUs; the load is the machine's, for each CPU.`,
  '',
  '| what | median | lowest to highest (runs) | load |',
  '|---|---|---|---|',
  ...rows,
].join('\n');
process.stdout.write(`${table}\n`);
await replaceSection(PERFORMANCE_PAGE, 'timings', table);
