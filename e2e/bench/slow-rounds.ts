import { count, round } from './figures.ts';
import { COLUMNS, detailOf, findRow, PEERS, valueOf, type Results } from './results.ts';

const SLOW_SHARE = 0.5;

export const SLOW_TEXT =
  "These rounds have less than half of their row's median rate. The waits are shares of the time of all cores. The row's medians are in brackets.";
export const SLOW_HEAD = [
  'workload',
  'server',
  'ops/s',
  'longest latency',
  'waiting for the disk',
  'taken by the hypervisor',
];

/** What else was unusual in each outlier. */
export function slowCells({ runs, subject }: Results): string[][] {
  const names = new Set(runs.flatMap(({ measurements }) => measurements.map(({ row }) => row)));
  return [...names].flatMap((name) =>
    COLUMNS.flatMap((column, at) => {
      const rounds = findRow(runs, name)[column];
      return rounds.flatMap(({ value, window }) => {
        if (window === undefined || value >= SLOW_SHARE * valueOf(rounds)) return [];
        const waits = (['diskWaitShare', 'stolenShare'] as const).map(
          (figure) => `${count(100 * window[figure])} % (${count(100 * detailOf(rounds, figure))})`,
        );
        const rate = `${round(value)} (${round(valueOf(rounds))})`;
        const latency = `${round(window.maxMs)} ms (${round(detailOf(rounds, 'maxMs'))})`;
        return [[name, [subject, ...PEERS][at] ?? '', rate, latency, ...waits]];
      });
    }),
  );
}
