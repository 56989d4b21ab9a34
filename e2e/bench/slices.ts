import type { LoadShape, LoadWindow } from './load.ts';

/*
 * The speed of a virtual machine changes from one second to the next, by more than the servers differ when they get one request at a time.
 * Such a load has no queues to fill, so the servers can take turns in short slices, and a round is the sum of its slices.
 */

export const SLICES_PER_ROUND = 10;
/** Of the window of other loads. */
export const SLICE_SHARE = 1 / 5;

export function isSliced({ sessions, outstanding }: LoadShape): boolean {
  return sessions * outstanding === 1;
}

/** The figures of all operations of the slices together. */
export function joinSlices(slices: readonly LoadWindow[]): LoadWindow {
  const sum = (of: (slice: LoadWindow) => number): number => slices.reduce((total, slice) => total + of(slice), 0);
  const [operations, seconds] = [sum((slice) => slice.operations), sum((slice) => slice.seconds)];
  // A slice without an operation has no time for one.
  const perOperation = (figure: 'serverCpuUs' | 'clientCpuUs'): number =>
    sum((slice) => (slice.operations === 0 ? 0 : slice[figure] * slice.operations)) / operations;
  const share = (figure: 'compilerShare' | 'diskWaitShare' | 'stolenShare'): number =>
    sum((slice) => slice[figure] * slice.seconds) / seconds;
  const sortedMs = slices.flatMap(({ latenciesMs = [] }) => latenciesMs).sort((a, b) => a - b);
  const msAt = (perMille: number): number => sortedMs[Math.floor(((sortedMs.length - 1) * perMille) / 1000)] ?? 0;
  return {
    operations,
    seconds,
    operationsPerSecond: operations / seconds,
    staleReads: sum(({ staleReads = 0 }) => staleReads),
    medianMs: msAt(500),
    p99Ms: msAt(990),
    p999Ms: msAt(999),
    maxMs: msAt(1000),
    serverCpuUs: perOperation('serverCpuUs'),
    clientCpuUs: perOperation('clientCpuUs'),
    compilerShare: share('compilerShare'),
    diskWaitShare: share('diskWaitShare'),
    stolenShare: share('stolenShare'),
  };
}
