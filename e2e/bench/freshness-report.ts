import { count, round } from './figures.ts';
import { COLUMNS, detailOf, findRow, PEERS, type Results } from './results.ts';
import type { Measurement } from './scenario.ts';
import { freshnessLoads, PROFILES } from './workloads.ts';

export const FRESHNESS_ROWS = PROFILES.flatMap((profile) =>
  Object.values(freshnessLoads(profile)).map(({ name }) => name),
);
export const FRESHNESS_HEAD = ['profile', 'server', 'stale reads', 'write to watch, median', '99th percentile'];

/** One row for each profile and server. The stale reads are those of all rounds. */
export function freshnessCells({ runs, subject }: Results): string[][] {
  return PROFILES.flatMap((profile) => {
    const loads = freshnessLoads(profile);
    const [stale, watch] = [findRow(runs, loads.stale.name), findRow(runs, loads.watch.name)];
    return COLUMNS.flatMap((column, at) => {
      if (stale[column].length === 0 && watch[column].length === 0) return [];
      const delays = (['medianMs', 'p99Ms'] as const).map((figure) => `${round(detailOf(watch[column], figure))} ms`);
      return [[profile, [subject, ...PEERS][at] ?? '', staleCell(stale[column]), ...delays]];
    });
  });
}

function staleCell(rounds: readonly Measurement[]): string {
  const sum = (figure: 'staleReads' | 'operations'): number =>
    rounds.reduce((total, { window }) => total + (window?.[figure] ?? 0), 0);
  return `${count(sum('staleReads'))} of ${count(sum('operations'))}`;
}
