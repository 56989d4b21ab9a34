import { pairedChange } from './paired-change.ts';
import { findRow, type Results } from './results.ts';
import { isSliced } from './slices.ts';
import { freshnessLoads, LOOPBACK_LOADS, PROFILES, ZONE_LOADS } from './workloads.ts';

export const PAIRED_TEXT =
  'Each round is compared with the round of Apache ZooKeeper whose slices alternated with its own. Above 1, Apache ZooKeeper is slower.';
export const PAIRED_HEAD = ['workload', 'figure', 'times as fast as Apache', '95 % confidence interval', 'verdict'];

/** The rows in which the servers can be close enough for the noise to decide. */
export function pairedCells({ runs }: Results): string[][] {
  const loads = [...ZONE_LOADS, ...LOOPBACK_LOADS, ...PROFILES.map((profile) => freshnessLoads(profile).watch)];
  return loads.filter(isSliced).flatMap(({ name, workload }) => {
    const { subject, apache } = findRow(runs, name);
    if (subject.length < 2 || subject.length !== apache.length) return [];
    // The rate of this load also counts the wait for the reply, and the next watch.
    const isWatch = workload.kind === 'watch';
    const speeds = (rounds: typeof subject): number[] =>
      rounds.map(({ value, window }) => (isWatch ? 1 / (window?.medianMs ?? Number.NaN) : value));
    const theirs = speeds(apache);
    const { mean, low, high } = pairedChange(speeds(subject).map((speed, at) => speed / (theirs[at] ?? Number.NaN)));
    const times = (change: number): string => (1 + change).toFixed(2);
    const verdict = low > 0 ? 'ahead' : high < 0 ? '**behind**' : 'no clear difference';
    return [[name, isWatch ? 'median time' : 'rate', times(mean), `${times(low)} to ${times(high)}`, verdict]];
  });
}
