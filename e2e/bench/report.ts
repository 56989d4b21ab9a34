import { count, median, round, spread, table } from './figures.ts';
import type { LoadWindow } from './load.ts';
import type { MachineLimits } from './machine-limits.ts';
import { REST_FACTOR, type Measurement } from './scenario.ts';
import { FAILOVER_PAUSE } from './scenarios/failover.ts';
import { treeRow } from './scenarios/large-tree.ts';
import { IDLE_MEMORY, LOADED_MEMORY, VARIANTS, WARM_UP_FACTOR_MAX } from './scenarios/throughput.ts';
import { MAIN_LOADS, type LoadGoal } from './workloads.ts';

/** The subject is zabkeeper, unless Apache ZooKeeper is compared with itself. */
export type Column = 'subject' | 'apache' | 'etcd';

/** One scenario with one server in one round. */
export interface RunResult {
  readonly scenario: string;
  readonly column: Column;
  readonly measurements: readonly Measurement[];
  readonly failures: readonly string[];
}

/** All that the page needs. */
export interface Results {
  readonly machine: string;
  readonly subject: string;
  readonly isBundle: boolean;
  readonly warmUpMs: number;
  readonly measureMs: number;
  readonly limits: MachineLimits;
  readonly runs: readonly RunResult[];
}

type Row = Readonly<Record<Column, readonly Measurement[]>>;

const COLUMNS = ['subject', 'apache', 'etcd'] as const;
const PEERS = ['Apache ZooKeeper 3.9', 'etcd 3.6'];
const PAUSE_MS_MAX = 20;

/** The highest value that zabkeeper should have in a row, in the row's unit. */
const CEILINGS = new Map<string, number | 'etcd'>([
  [IDLE_MEMORY, 55],
  [LOADED_MEMORY, 'etcd'],
  [VARIANTS.operator + IDLE_MEMORY, 55],
  [VARIANTS.operator + LOADED_MEMORY, 'etcd'],
  [treeRow(100_000, 'filled'), 130],
  [treeRow(1_000_000, 'filled'), 300],
  [treeRow(1_000_000, 'pause'), PAUSE_MS_MAX],
  [treeRow(1_000_000, 'snapshotPause'), PAUSE_MS_MAX],
]);

const MAIN_TABLES = [
  ['Without TLS', VARIANTS.plain],
  ["With the operator's settings", VARIANTS.operator],
  ['With go-zookeeper as the client', VARIANTS.goZooKeeper],
] as const;

/** The rows for users: each label, and the name of its measurement. */
const SUMMARY: readonly (readonly [string, string])[] = [
  ...MAIN_LOADS.map(({ name }) => [name, VARIANTS.operator + name] as const),
  ['memory of an idle member', VARIANTS.operator + IDLE_MEMORY],
  ['memory of a member after these loads', VARIANTS.operator + LOADED_MEMORY],
  ['memory with 1,000,000 znodes', treeRow(1_000_000, 'filled')],
  ['start with 1,000,000 znodes', treeRow(1_000_000, 'start')],
  ['pause of writes when the leader is killed', FAILOVER_PAUSE],
];

function findRow(runs: readonly RunResult[], name: string): Row {
  const of = (column: Column): Measurement[] =>
    runs.flatMap((run) => (run.column === column ? run.measurements.filter(({ row }) => row === name) : []));
  return { subject: of('subject'), apache: of('apache'), etcd: of('etcd') };
}

/** One table of medians, without targets. */
export function renderSummary({ runs, subject, machine }: Results): string {
  const cell = (all: readonly Measurement[]): string => known(valueOf(all), `${round(valueOf(all))} ${all[0]?.unit}`);
  const rows = SUMMARY.map(([label, name]) =>
    [label].concat(COLUMNS.map((column) => cell(findRow(runs, name)[column]))),
  );
  return `On ${machine}.\n\n${table(['figure', subject, ...PEERS], rows)}`;
}

/** Renders the results as Markdown. A table without measurements is left out. */
export function renderResults(results: Results): string {
  const { runs, subject, warmUpMs, limits } = results;
  const rowOf = (name: string): Row => findRow(runs, name);
  const names = new Set(runs.flatMap(({ measurements }) => measurements.map(({ row }) => row)));
  const section = (title: string, head: readonly string[], rows: readonly string[][], text: string[] = []): string[] =>
    rows.length === 0 ? [] : [`### ${title}`, ...text, table(head, rows)];
  const head = [subject, ...PEERS, 'target', 'reached', 'met'];

  const mainTables = MAIN_TABLES.flatMap(([title, prefix]) => {
    const rows = MAIN_LOADS.filter(({ name }) => names.has(prefix + name)).map(({ name, goal }) => {
      // etcd is always measured with its Go client.
      const row = { ...rowOf(prefix + name), ...(prefix === VARIANTS.goZooKeeper && { etcd: rowOf(name).etcd }) };
      return [name].concat(cells(row), judgeLoad(row, goal));
    });
    return section(title, ['workload', ...head], rows);
  });
  const ceilingRows = [...CEILINGS]
    .filter(([name]) => names.has(name))
    .map(([name, ceiling]) => [name].concat(cells(rowOf(name)), judgeCeiling(rowOf(name), ceiling)));
  const judged = new Set([
    ...CEILINGS.keys(),
    ...MAIN_TABLES.flatMap(([, prefix]) => MAIN_LOADS.map(({ name }) => prefix + name)),
  ]);
  const otherRows = [...names.difference(judged)].map((name) =>
    [name].concat(cells(rowOf(name)), ratioCell(rowOf(name))),
  );
  const limitRows = MAIN_LOADS.filter(({ name }) => names.has(name)).map(({ name }) =>
    limitCells(name, rowOf(name), limits),
  );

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
    ...mainTables,
    ...section('Memory and pauses', ['figure', ...head], ceilingRows),
    ...section('Rows without a target', ['figure', subject, ...PEERS, 'times better than Apache'], otherRows),
    ...section('The limit of each row', LIMIT_HEAD, limitRows, [describeLimits(limits)]),
  ].join('\n\n');
}

const valueOf = (measurements: readonly Measurement[]): number => median(measurements.map(({ value }) => value));
const detailOf = (measurements: readonly Measurement[], figure: keyof LoadWindow): number =>
  median(measurements.flatMap(({ window }) => window?.[figure] ?? []));
/** The text, unless the value is missing. */
const known = (value: number, text: string): string => (Number.isNaN(value) ? '' : text);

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

function judgeLoad({ subject, apache, etcd }: Row, goal: LoadGoal): string[] {
  if ('rateRatioMin' in goal) {
    const ratio = valueOf(subject) / Math.max(valueOf(apache), valueOf(etcd));
    return [
      `${goal.rateRatioMin} x the better rate`,
      known(ratio, ratio.toFixed(2)),
      verdict(ratio, ratio >= goal.rateRatioMin),
    ];
  }
  const share = detailOf(subject, 'serverCpuUs') / detailOf(apache, 'serverCpuUs');
  return [
    `${goal.cpuShareMax} of Apache's CPU`,
    known(share, share.toFixed(2)),
    verdict(share, share <= goal.cpuShareMax),
  ];
}

function judgeCeiling({ subject, etcd }: Row, ceiling: number | 'etcd'): string[] {
  const share = valueOf(subject) / (ceiling === 'etcd' ? valueOf(etcd) : ceiling);
  const target = ceiling === 'etcd' ? 'no more than etcd' : `at most ${ceiling} ${subject[0]?.unit ?? ''}`;
  return [target, known(share, `${share.toFixed(2)} of it`), verdict(share, share <= 1)];
}

function ratioCell({ subject, apache }: Row): string {
  const ratio = (valueOf(subject) / valueOf(apache)) ** (subject[0]?.unit === 'ops/s' ? 1 : -1);
  return known(ratio, ratio.toFixed(2));
}

const LIMIT_HEAD = [
  'workload',
  'limit by waiting',
  'CPU of ideal members',
  'CPU of our generator',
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
