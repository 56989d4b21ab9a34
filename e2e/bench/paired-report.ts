import type { LoadShape } from './load.ts';
import { pairedChange, type Change } from './paired-change.ts';
import { findRow, valueOf, type Results, type Row } from './results.ts';
import type { Measurement } from './scenario.ts';
import { isSliced } from './slices.ts';
import { freshnessLoads, LOOPBACK_LOADS, PROFILES, ZONE_LOADS } from './workloads.ts';

export const PAIRED_TEXT =
  'Each round is compared with the round of Apache ZooKeeper whose slices alternated with its own. Above 1, Apache ZooKeeper is slower.';
export const PAIRED_HEAD = ['workload', 'figure', 'times as fast as Apache', '95 % confidence interval', 'verdict'];

/** The rows in which the servers can be close enough for the noise to decide. */
export function pairedCells({ runs }: Results): string[][] {
  const loads = [...ZONE_LOADS, ...LOOPBACK_LOADS, ...PROFILES.map((profile) => freshnessLoads(profile).watch)];
  return loads.flatMap((load) => {
    const lead = pairedLead(findRow(runs, load.name), load);
    if (lead === undefined) return [];
    const { mean, low, high } = lead;
    const verdict = low > 0 ? 'ahead' : high < 0 ? '**behind**' : 'no clear difference';
    const figure = load.workload.kind === 'watch' ? 'median time' : 'rate';
    return [[load.name, figure, times(mean), `${times(low)} to ${times(high)}`, verdict]];
  });
}

/** The subject's rate as a multiple of Apache ZooKeeper's. Two medians can come from rounds with different speeds of the machine. */
export function rateRatio(row: Row, load: LoadShape): number {
  const lead = pairedLead(row, load);
  return lead === undefined ? valueOf(row.subject) / valueOf(row.apache) : 1 + lead.mean;
}

/** Undefined unless the rounds of both servers are made of slices, and complete. */
function pairedLead({ subject, apache }: Row, load: LoadShape): Change | undefined {
  if (!isSliced(load) || subject.length < 2 || subject.length !== apache.length) return undefined;
  // The rate of the watches also counts the wait for the reply, and the setting of the next watch.
  const speedOf = ({ value, window }: Measurement): number =>
    load.workload.kind === 'watch' ? 1 / (window?.medianMs ?? Number.NaN) : value;
  const theirs = apache.map(speedOf);
  return pairedChange(subject.map((round, at) => speedOf(round) / (theirs[at] ?? Number.NaN)));
}

function times(change: number): string {
  return (1 + change).toFixed(2);
}
