import { drawBars } from './chart.ts';
import { round, spread, table } from './figures.ts';
import { FRESHNESS_HEAD, freshnessCells } from './freshness-report.ts';
import { rateRatio } from './paired-report.ts';
import {
  COLUMNS,
  detailOf,
  findRow,
  hypervisorText,
  known,
  PEERS,
  repetitionText,
  valueOf,
  type Results,
} from './results.ts';
import type { Measurement } from './scenario.ts';
import { FAILOVER_PAUSE } from './scenarios/failover.ts';
import { treeRow } from './scenarios/large-tree.ts';
import { TAIL_LATENCY } from './scenarios/snapshot-tail.ts';
import {
  IDLE_MEMORY,
  LARGE_MEMORY,
  LARGE_WINDOWS,
  LOADED_MEMORY,
  RESTED_LARGE_MEMORY,
  RESTED_MEMORY,
  WINDOWS,
} from './scenarios/throughput.ts';
import { LOOPBACK_LOADS, ZONE_LOADS, ZONE_LOCK_LOAD, type NamedLoad } from './workloads.ts';
import { floorRow } from './zones/floor.ts';

// The results of `make bench` for users, without targets.

export const SUMMARY_PICTURE = 'performance-rates.svg';
const TITLE = 'Operations a second, each row scaled to its fastest server';

const ZONE_ROWS = [...ZONE_LOADS, ZONE_LOCK_LOAD];

/** Each label, and the name of its measurement. */
const OTHER_ROWS: readonly (readonly [string, string])[] = [
  [TAIL_LATENCY, TAIL_LATENCY],
  [IDLE_MEMORY, IDLE_MEMORY],
  [RESTED_MEMORY, RESTED_MEMORY],
  [LOADED_MEMORY, LOADED_MEMORY],
  [LARGE_MEMORY, LARGE_MEMORY],
  [RESTED_LARGE_MEMORY, RESTED_LARGE_MEMORY],
  ['memory with 1,000,000 znodes', treeRow(1_000_000, 'filled')],
  ['start with 1,000,000 znodes', treeRow(1_000_000, 'start')],
  ['pause of writes when the leader is killed', FAILOVER_PAUSE],
];

const spreadOf = (rounds: readonly Measurement[]): string =>
  known(valueOf(rounds), spread(rounds.map(({ value }) => value)));

/** The text of each section of the page, by the name of its markers. */
export function renderSummary(results: Results): Record<string, string> {
  const { runs, subject, machine } = results;
  const head = ['workload', subject, ...PEERS, 'times Apache'];
  const rateCells = (load: NamedLoad): string[] => {
    const row = findRow(runs, load.name);
    const ratio = rateRatio(row, load);
    const cell = (rounds: readonly Measurement[]): string =>
      known(valueOf(rounds), `${spreadOf(rounds)}, ${round(detailOf(rounds, 'p99Ms'))} ms`);
    return [load.name, ...COLUMNS.map((column) => cell(row[column])), known(ratio, ratio.toFixed(2))];
  };
  const zones = ZONE_ROWS.map((load) => [...rateCells(load), spreadOf(findRow(runs, floorRow(load.name)).subject)]);
  const shared = LOOPBACK_LOADS.filter(({ name }) => findRow(runs, name).etcd.length > 0);
  const others = OTHER_ROWS.map(([label, name]) => {
    const all = COLUMNS.map((column) => findRow(runs, name)[column]);
    return [label].concat(all.map((each) => known(valueOf(each), `${round(valueOf(each))} ${each[0]?.unit}`)));
  });
  return {
    method: [
      `![${TITLE}](${SUMMARY_PICTURE})`,
      `The rates are operations a second on ${machine}: the median of ${WINDOWS} rounds, or of ${LARGE_WINDOWS} for large values. ` +
        'The lowest and the highest round are in brackets. The time after them is the 99th percentile of the latency.',
      hypervisorText(results) + repetitionText(results),
    ].join('\n\n'),
    zones: table([...head, 'floor'], zones),
    freshness: table(FRESHNESS_HEAD, freshnessCells(results)),
    loopback: table(
      head,
      shared.map((load) => rateCells(load)),
    ),
    figures: table(['figure', subject, ...PEERS], others),
  };
}

export function drawSummary({ runs, subject }: Results): string {
  const groups = [...ZONE_ROWS, ...LOOPBACK_LOADS].map(({ name }) => {
    // Only etcd, the last column, lacks rows.
    const rates = COLUMNS.map((column) => valueOf(findRow(runs, name)[column])).filter(
      (rate, at) => at < 2 || rate > 0,
    );
    const best = Math.max(...rates.filter((rate) => rate > 0));
    return { label: name, bars: rates.map((rate) => ({ share: rate / best || 0, text: known(rate, round(rate)) })) };
  });
  return drawBars(TITLE, [subject, ...PEERS], groups);
}
