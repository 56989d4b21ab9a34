import { count, round, spread, table } from './figures.ts';
import { FRESHNESS_HEAD, FRESHNESS_ROWS, freshnessCells } from './freshness-report.ts';
import type { MachineLimits } from './machine-limits.ts';
import { PAIRED_HEAD, PAIRED_TEXT, pairedCells, rateRatio } from './paired-report.ts';
import {
  COLUMNS,
  detailOf,
  findRow,
  hypervisorText,
  repetitionText,
  known,
  PEERS,
  ratioCell,
  valueOf,
  type Results,
  type Row,
} from './results.ts';
import { REST_FACTOR } from './scenario.ts';
import { treeRow } from './scenarios/large-tree.ts';
import { TAIL_LATENCY } from './scenarios/snapshot-tail.ts';
import { IDLE_MEMORY, LARGE_MEMORY, WARM_UP_FACTOR_MAX } from './scenarios/throughput.ts';
import { SLOW_HEAD, SLOW_TEXT, slowCells } from './slow-rounds.ts';
import { LOOPBACK_LOADS, RATE_RATIO_MIN, ZONE_LOADS, ZONE_LOCK_LOAD, type NamedLoad } from './workloads.ts';
import { floorRow } from './zones/floor.ts';

const PAUSE_MS_MAX = 20;
/** Of Apache ZooKeeper's percentile. */
const TAIL_SHARE_MAX = 0.5;

/** The highest value that zabkeeper should have in a row, in the row's unit. */
const CEILINGS = new Map<string, number>([
  [IDLE_MEMORY, 80],
  [LARGE_MEMORY, 160],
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

  const zoneLoads = [...ZONE_LOADS, ZONE_LOCK_LOAD].filter(({ name }) => names.has(name));
  const zoneRows = zoneLoads.map((load) => zoneCells(rowOf(load.name), rowOf(floorRow(load.name)), load));
  if (names.has(TAIL_LATENCY)) zoneRows.push(tailCells(rowOf(TAIL_LATENCY)));
  const loads = LOOPBACK_LOADS.filter(({ name }) => names.has(name));
  const mainRows = loads.map((load) => [load.name].concat(cells(rowOf(load.name)), judgeLoad(rowOf(load.name), load)));
  const ceilingRows = [...CEILINGS]
    .filter(([name]) => names.has(name))
    .map(([name, ceiling]) => [name].concat(cells(rowOf(name)), judgeCeiling(rowOf(name), ceiling)));
  const judged = new Set([
    ...CEILINGS.keys(),
    ...FRESHNESS_ROWS,
    TAIL_LATENCY,
    ...[...zoneLoads, ...loads].flatMap(({ name }) => [name, floorRow(name)]),
  ]);
  const otherRows = [...names.difference(judged)].map((name) =>
    [name].concat(cells(rowOf(name)), ratioCell(rowOf(name))),
  );
  const limitRows = loads
    .filter(({ name }) => name in limits.rows)
    .map(({ name }) => limitCells(name, rowOf(name), limits));

  return [
    `Medians of the rounds [lowest - highest] on ${results.machine}, in windows of ${round(results.measureMs / 1000)} s, or in slices for one request at a time. A figure without a range ` +
      `is from one round. The first warm-up starts no new cycle after ${round((WARM_UP_FACTOR_MAX * warmUpMs) / 1000)} s, and a rest takes ` +
      `${round((REST_FACTOR * warmUpMs) / 1000)} s. Before the start, other processes used ${Math.round(limits.busyShare * 100)} % of the CPU. ` +
      `${hypervisorText(results)}${repetitionText(results)} ` +
      `zabkeeper ran from its ${results.isBundle ? 'bundle' : 'sources'}.`,
    ...runs.flatMap(({ scenario, column, failures }) =>
      failures.map(
        (failure) =>
          `Failed in \`${scenario}\` with ${column === 'subject' ? subject : column}: \`${failure.replaceAll('`', "'")}\``,
      ),
    ),
    ...section('Across zones', ['workload', 'floor', 'times the floor', ...head], zoneRows),
    ...section('Fresh reads', FRESHNESS_HEAD, freshnessCells(results)),
    ...section('On loopback', ['workload', ...head], mainRows),
    ...section('One request at a time', PAIRED_HEAD, pairedCells(results), [PAIRED_TEXT]),
    ...section('Memory and pauses', ['figure', ...head], ceilingRows),
    ...section('Rows without a target', ['figure', subject, ...PEERS, 'times better than Apache'], otherRows),
    ...section('Slow rounds', SLOW_HEAD, slowCells(results), [SLOW_TEXT]),
    ...section('The limit of each row', LIMIT_HEAD, limitRows, [describeLimits(limits)]),
  ].join('\n\n');
}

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

function zoneCells(row: Row, { subject: floor }: Row, load: NamedLoad): string[] {
  const ratio = valueOf(floor) / valueOf(row.subject);
  const [reached, ratioMax] = [known(ratio, ratio.toFixed(2)), load.floorRatioMax];
  const judgement =
    ratioMax === undefined
      ? judgeLoad(row, load)
      : [`${ratioMax} x the floor`, reached, verdict(ratio, ratio <= ratioMax)];
  return [
    load.name,
    known(ratio, `${spread(floor.map(({ value }) => value))} ops/s`),
    reached,
    ...cells(row),
    ...judgement,
  ];
}

function tailCells(row: Row): string[] {
  const share = valueOf(row.subject) / valueOf(row.apache);
  const judgement = [
    `${TAIL_SHARE_MAX} x Apache`,
    known(share, share.toFixed(2)),
    verdict(share, share <= TAIL_SHARE_MAX),
  ];
  return [TAIL_LATENCY, '', '', ...cells(row), ...judgement];
}

function judgeLoad(row: Row, load: NamedLoad): string[] {
  const { subject, apache } = row;
  const { rateRatioMin = RATE_RATIO_MIN, cpuShareMax, p99ShareMax } = load;
  const ratio = rateRatio(row, load);
  const [target, reached] = [`${rateRatioMin} x Apache`, ratio.toFixed(2)];
  const shareMax = cpuShareMax ?? p99ShareMax;
  if (shareMax === undefined) return [target, known(ratio, reached), verdict(ratio, ratio >= rateRatioMin)];
  const figure = cpuShareMax === undefined ? 'p99Ms' : 'serverCpuUs';
  const share = detailOf(subject, figure) / detailOf(apache, figure);
  return [
    `${target}, at ${shareMax} of its ${figure === 'p99Ms' ? 'p99' : 'CPU'}`,
    known(ratio, `${reached}, at ${share.toFixed(2)}`),
    verdict(ratio, ratio >= rateRatioMin && share <= shareMax),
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
