import { cpus } from 'node:os';
import { join } from 'node:path';
import type { MachineLimits } from './machine-limits.ts';
import type { Measurement, Unit } from './scenario.ts';

/** The page that has all measured figures. */
export const PERFORMANCE_PAGE = join(import.meta.dirname, '../../docs/explain/performance.md');

export interface Results {
  /** Measurements of the server under test. */
  readonly subject: readonly Measurement[];
  /** Measurements of Apache ZooKeeper. */
  readonly oracle: readonly Measurement[];
  readonly rounds: number;
  readonly limits: MachineLimits;
  readonly batchBytes: number;
}

interface Row {
  readonly name: string;
  readonly subject: string;
  readonly oracle: string;
  /** Below 1, zabkeeper is worse than Apache ZooKeeper. */
  readonly ratio: number;
  /** The same for the p99 latency. NaN without one. */
  readonly p99Ratio: number;
}

/** Renders the results as Markdown, with the worst ratio first. */
export function renderResults(results: Results): string {
  const { limits } = results;
  const names = [...new Set([...results.oracle, ...results.subject].map(({ row }) => row))];
  const rows = names.map((name) => rowOf(name, results)).sort((a, b) => a.ratio - b.ratio);
  const worse = rows.filter((row) => row.ratio < 1).map((row) => `${row.name} (${row.ratio.toFixed(2)} x)`);
  const slower = rows.filter((row) => row.p99Ratio < 1).map((row) => `${row.name} (${row.p99Ratio.toFixed(2)} x)`);
  return [
    `Medians of up to ${results.rounds} rounds [lowest - highest] on ${cpus().length} cores`,
    `(${cpus()[0]?.model ?? 'unknown'}), with the servers in alternation. Before the start, other`,
    `processes used ${Math.round(limits.busyShare * 100)}% of the CPU. zabkeeper ran from its ${process.env['BUNDLE'] ? 'bundle' : 'sources'}.`,
    worse.length === 0 ? 'No row is worse than Apache ZooKeeper.' : `Worse than Apache ZooKeeper: ${worse.join('; ')}.`,
    ...(slower.length === 0 ? [] : [`Higher p99 latency than Apache ZooKeeper: ${slower.join('; ')}.`]),
    '',
    '| workload | zabkeeper | Apache ZooKeeper 3.9 | ratio |',
    '|---|---|---|---|',
    ...rows.map((row) => `| ${row.name} | ${row.subject} | ${row.oracle} | ${row.ratio.toFixed(2)} |`),
    '',
    'The limits of this machine, which the members and the load generator share:',
    `${round(limits.smallSyncsPerSecond)} fdatasync/s of 256 B, ${round(limits.batchSyncsPerSecond)} fdatasync/s of`,
    `${Math.round(results.batchBytes / 1024)} KiB (all outstanding writes), ${round(limits.roundTripsPerSecond)} loopback`,
    'round trips/s of 100 B.',
  ].join('\n');
}

function rowOf(name: string, { subject, oracle }: Results): Row {
  const measured = subject.filter(({ row }) => row === name);
  const reference = oracle.filter(({ row }) => row === name);
  const ratio = median(measured.map(({ value }) => value)) / median(reference.map(({ value }) => value));
  const isThroughput = [...measured, ...reference].some(({ unit }) => unit === 'ops/s');
  return {
    name,
    subject: cell(measured),
    oracle: cell(reference),
    ratio: isThroughput ? ratio : 1 / ratio,
    p99Ratio: median(p99s(reference)) / median(p99s(measured)),
  };
}

function cell(measurements: readonly Measurement[]): string {
  const [first] = measurements;
  if (first === undefined) return 'not measured';
  const latencies = p99s(measurements);
  const p99 = latencies.length === 0 ? '' : `, p99 ${median(latencies).toFixed(1)} ms`;
  return `${spread(measurements.map(({ value }) => value))} ${first.unit satisfies Unit}${p99}`;
}

function p99s(measurements: readonly Measurement[]): number[] {
  return measurements.flatMap(({ p99Ms }) => p99Ms ?? []);
}

export function spread(values: readonly number[]): string {
  if (values.length === 1) return round(median(values));
  return `${round(median(values))} [${round(Math.min(...values))} - ${round(Math.max(...values))}]`;
}

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)] ?? Number.NaN;
}

/** Rounds to three significant digits below 100, and to integers above. */
export function round(value: number): string {
  return value.toLocaleString('en-US', value < 100 ? { maximumSignificantDigits: 3 } : { maximumFractionDigits: 0 });
}
