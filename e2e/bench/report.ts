import { count, median, round, spread, table } from './figures.ts';
import type { LoadWindow } from './load.ts';
import type { MachineLimits } from './machine-limits.ts';
import { COLUMNS, findRow, known, PEERS, ratioCell, valueOf, type Results, type Row } from './results.ts';
import { REST_FACTOR, type Measurement } from './scenario.ts';
import { treeRow } from './scenarios/large-tree.ts';
import { IDLE_MEMORY, WARM_UP_FACTOR_MAX } from './scenarios/throughput.ts';
import { MAIN_LOADS, RATE_RATIO_MIN, type NamedLoad } from './workloads.ts';

const PAUSE_MS_MAX = 20;

/** The highest value that zabkeeper should have in a row, in the row's unit. */
const CEILINGS = new Map<string, number>([
  [IDLE_MEMORY, 55],
  [treeRow(100_000, 'filled'), 130],
  [treeRow(1_000_000, 'filled'), 300],
  [treeRow(1_000_000, 'pause'), PAUSE_MS_MAX],
  [treeRow(1_000_000, 'snapshotPause'), PAUSE_MS_MAX],
]);

/** Renders the results as Markdown. A table without measurements is left out. */
export function renderResults(results: Results): string {
  const { runs, subject, warmUpMs, limits } = results;
  const rowOf = (name: string): Row => findRow(runs, name);
  const names = new Set(runs.flatMap(({ measurements }) => measurements.map(({ row }) => row)));
  const section = (title: string, head: readonly string[], rows: readonly string[][], text: string[] = []): string[] =>
    rows.length === 0 ? [] : [`### ${title}`, ...text, table(head, rows)];
  const head = [subject, ...PEERS, 'target', 'reached', 'met'];

  const loads = MAIN_LOADS.filter(({ name }) => names.has(name));
  const mainRows = loads.map((load) => [load.name].concat(cells(rowOf(load.name)), judgeLoad(rowOf(load.name), load)));
  const ceilingRows = [...CEILINGS]
    .filter(([name]) => names.has(name))
    .map(([name, ceiling]) => [name].concat(cells(rowOf(name)), judgeCeiling(rowOf(name), ceiling)));
  const judged = new Set([...CEILINGS.keys(), ...loads.map(({ name }) => name)]);
  const otherRows = [...names.difference(judged)].map((name) =>
    [name].concat(cells(rowOf(name)), ratioCell(rowOf(name))),
  );
  const limitRows = loads
    .filter(({ name }) => name in limits.rows)
    .map(({ name }) => limitCells(name, rowOf(name), limits));

  return [
    `Medians of the rounds [lowest - highest] on ${results.machine}, in windows of ${round(results.measureMs / 1000)} s. A figure without a range ` +
      `is from one round. The first warm-up starts no new cycle after ${round((WARM_UP_FACTOR_MAX * warmUpMs) / 1000)} s, and a rest takes ` +
      `${round((REST_FACTOR * warmUpMs) / 1000)} s. Before the start, other processes used ${Math.round(limits.busyShare * 100)} % of the CPU. ` +
      `zabkeeper ran from its ${results.isBundle ? 'bundle' : 'sources'}.`,
    ...runs.flatMap(({ scenario, column, failures }) =>
      failures.map(
        (failure) =>
          `Failed in \`${scenario}\` with ${column === 'subject' ? subject : column}: \`${failure.replaceAll('`', "'")}\``,
      ),
    ),
    ...section('The main table', ['workload', ...head], mainRows),
    ...section('Memory and pauses', ['figure', ...head], ceilingRows),
    ...section('Rows without a target', ['figure', subject, ...PEERS, 'times better than Apache'], otherRows),
    ...section('The limit of each row', LIMIT_HEAD, limitRows, [describeLimits(limits)]),
  ].join('\n\n');
}

const detailOf = (measurements: readonly Measurement[], figure: keyof LoadWindow): number =>
  median(measurements.flatMap(({ window }) => window?.[figure] ?? []));

function cells(row: Row): string[] {
  return COLUMNS.map((column) => {
    const measurements = row[column];
    const [first] = measurements;
    if (first === undefined) return '';
    const value = `${spread(measurements.map((each) => each.value))} ${first.unit}`;
    if (first.window === undefined) return value;
    return `${value}, ${round(detailOf(measurements, 'serverCpuUs'))} µs, p99 ${round(detailOf(measurements, 'p99Ms'))} ms`;
  });
}

function verdict(reached: number, isMet: boolean): string {
  if (Number.isNaN(reached)) return 'not measured';
  return isMet ? 'yes' : '**no**';
}

function judgeLoad({ subject, apache }: Row, { rateRatioMin = RATE_RATIO_MIN, cpuShareMax }: NamedLoad): string[] {
  const ratio = valueOf(subject) / valueOf(apache);
  const [target, reached] = [`${rateRatioMin} x Apache`, ratio.toFixed(2)];
  if (cpuShareMax === undefined) return [target, known(ratio, reached), verdict(ratio, ratio >= rateRatioMin)];
  const share = detailOf(subject, 'serverCpuUs') / detailOf(apache, 'serverCpuUs');
  return [
    `${target}, at ${cpuShareMax} of its CPU`,
    known(ratio, `${reached}, at ${share.toFixed(2)}`),
    verdict(ratio, ratio >= rateRatioMin && share <= cpuShareMax),
  ];
}

function judgeCeiling({ subject }: Row, ceiling: number): string[] {
  const share = valueOf(subject) / ceiling;
  return [
    `at most ${ceiling} ${subject[0]?.unit ?? ''}`,
    known(share, `${share.toFixed(2)} of it`),
    verdict(share, share <= 1),
  ];
}

const LIMIT_HEAD = [
  'workload',
  'limit by waiting',
  'CPU of ideal members',
  'CPU of go-zookeeper',
  'limit by CPU',
  'share of the lower limit reached',
  "CPU of etcd's client",
];

function limitCells(name: string, { subject, etcd }: Row, { rows, cores }: MachineLimits): string[] {
  const { waitingRateMax = Number.NaN, serverCpuUs = Number.NaN } = rows[name] ?? {};
  const generatorUs = detailOf(subject, 'clientCpuUs');
  const cpuRateMax = (1e6 * cores) / (serverCpuUs + generatorUs);
  const share = valueOf(subject) / Math.min(waitingRateMax, cpuRateMax);
  const microseconds = (us: number): string => known(us, `${round(us)} µs`);
  const rate = (value: number): string => known(value, `${count(Number(value.toPrecision(3)))} ops/s`);
  return [
    name,
    rate(waitingRateMax),
    microseconds(serverCpuUs),
    microseconds(generatorUs),
    rate(cpuRateMax),
    known(share, `${count(100 * share)} %`),
    microseconds(detailOf(etcd, 'clientCpuUs')),
  ];
}

function describeLimits({ sync, loopback }: MachineLimits): string {
  return (
    `On this machine, a small write with its fdatasync takes ${round(sync.durationUs)} µs, of which ${round(sync.cpuUs)} µs are CPU time. ` +
    `A round trip over loopback takes ${round(loopback.roundTripUs)} µs, and sending and receiving a small message ${round(loopback.messageCpuUs)} µs of CPU time.`
  );
}
