import { median } from './figures.ts';
import type { LoadWindow } from './load.ts';
import type { MachineLimits } from './machine-limits.ts';
import type { Measurement } from './scenario.ts';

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
  /** The scenarios that were measured again after the run, with `--render --only`. */
  readonly repeated?: readonly string[];
}

export type Row = Readonly<Record<Column, readonly Measurement[]>>;

export const COLUMNS = ['subject', 'apache', 'etcd'] as const;
export const PEERS = ['Apache ZooKeeper 3.9', 'etcd 3.7'];

export function findRow(runs: readonly RunResult[], name: string): Row {
  const of = (column: Column): Measurement[] =>
    runs.flatMap((run) => (run.column === column ? run.measurements.filter(({ row }) => row === name) : []));
  return { subject: of('subject'), apache: of('apache'), etcd: of('etcd') };
}

export const valueOf = (measurements: readonly Measurement[]): number => median(measurements.map(({ value }) => value));

export const detailOf = (measurements: readonly Measurement[], figure: keyof LoadWindow): number =>
  median(measurements.flatMap(({ window }) => window?.[figure] ?? []));

const DISTURBED_PERCENT = 10;

function stolenPercent(measurements: readonly Measurement[]): number {
  const shares = measurements.flatMap(({ window }) => window?.stolenShare ?? []);
  return Math.round((100 * shares.reduce((sum, share) => sum + share, 0)) / Math.max(shares.length, 1));
}

/** Names the scenarios whose figures are not from the same run as the others. */
export function repetitionText({ repeated = [] }: Results): string {
  return repeated.map((name) => ` The scenario "${name}" was measured again after the others.`).join('');
}

/** Says how much of the cores' time went to other machines, and names the disturbed rows, which the mean would hide. */
export function hypervisorText({ runs }: Results): string {
  const all = runs.flatMap(({ measurements }) => measurements);
  const disturbed = [...Map.groupBy(all, ({ row }) => row)].flatMap(([row, rounds]) => {
    const percent = stolenPercent(rounds);
    return percent < DISTURBED_PERCENT ? [] : [`${percent} % in the row "${row}"`];
  });
  const rows =
    disturbed.length > 0
      ? new Intl.ListFormat('en').format(disturbed)
      : `below ${DISTURBED_PERCENT} % in every row that compares rates`;
  return `During the rounds, the hypervisor gave ${stolenPercent(all)} % of the cores' time to other machines. That share was ${rows}.`;
}

/** The text, unless the value is missing. */
export const known = (value: number, text: string): string => (Number.isNaN(value) ? '' : text);

/** How many times better than Apache ZooKeeper the subject is. */
export function ratioCell({ subject, apache }: Row): string {
  const ratio = (valueOf(subject) / valueOf(apache)) ** (subject[0]?.unit === 'ops/s' ? 1 : -1);
  return known(ratio, ratio.toFixed(2));
}
