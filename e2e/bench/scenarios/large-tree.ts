import { setTimeout as delay } from 'node:timers/promises';
import { RawConnection } from '../../interop/raw/connection.ts';
import type { Ensemble } from '../../support/ensemble.ts';
import { fourLetterWord } from '../../support/four-letter.ts';
import { createZnodes, ZNODES_PER_MULTI } from '../../interop/support/create-znodes.ts';
import { count } from '../figures.ts';
import { Load, type LoadWindow } from '../load.ts';
import { residentMib } from '../process-usage.ts';
import { REST_FACTOR, type Scenario, type ScenarioRun } from '../scenario.ts';
import { pidsOf, startEnsemble, targetOf, timeStart } from '../servers.ts';
import { PIPELINED, WRITES } from '../workloads.ts';

const FIGURES = {
  filled: 'memory just after filling',
  rested: 'memory after a rest',
  restarted: 'memory after a restart',
  start: 'start from snapshot and log',
  writes: 'writes, 100 B, 30 x 10',
  pause: 'longest pause during writes',
  snapshotWrites: 'writes during snapshots, 100 B, 30 x 10',
  snapshotPause: 'longest pause during writes and snapshots',
  snapshot: 'duration of a snapshot during writes',
} as const;
export type TreeFigure = keyof typeof FIGURES;

/** A pause is rare, so its window is this many times as long as that of a rate. */
const WINDOW_FACTOR = 5;
const CHILDREN = 1000;
/** With this `snapCount`, writes cause one snapshot after another. */
const SNAP_COUNT_MIN = 20_000;
const SNAP_COUNT_NEVER = 1_000_000_000;

export function treeRow(znodes: number, figure: TreeFigure): string {
  return `${count(znodes)} znodes: ${FIGURES[figure]}`;
}

/** Standalone servers with large trees. */
export const largeTree: Scenario = {
  name: 'large-tree',
  rows: [100_000, 1_000_000].flatMap((znodes) =>
    Object.keys(FIGURES).map((figure) => treeRow(znodes, figure as TreeFigure)),
  ),
  roundsMax: 1,
  measure: async (run) => {
    const small = await fillTree(run, 100_000);
    await restart(run, small, 100_000);
    await small.stop();
    const large = await fillTree(run, 1_000_000);
    await delay(REST_FACTOR * run.options.warmUpMs);
    run.record(treeRow(1_000_000, 'rested'), residentMib(pidsOf(large)), 'MiB');
    await measureTree(run, large, 1_000_000);
  },
};

/** Starts a standalone server, and creates znodes of 100 B. */
export async function fillTree(run: ScenarioRun, znodes: number): Promise<Ensemble> {
  // A snapshot is due after half of snapCount at the earliest, so the filling causes none.
  const snapCount = Math.max(SNAP_COUNT_MIN, Math.ceil((3 * znodes) / ZNODES_PER_MULTI));
  const ensemble = await startEnsemble(run, { size: 1, settings: { snapCount } });
  await createTree(ensemble.member(1).clientPort, znodes);
  run.record(treeRow(znodes, 'filled'), residentMib(pidsOf(ensemble)), 'MiB');
  return ensemble;
}

export async function createTree(port: number, znodes: number): Promise<void> {
  await createZnodes(port, Math.ceil(znodes / CHILDREN), (index) => `/p${index}`);
  await createZnodes(port, znodes, (index) => `/p${Math.floor(index / CHILDREN)}/c${index % CHILDREN}`);
}

export async function metricOf(port: number, name: string): Promise<number> {
  return Number(new RegExp(`^zk_${name}\t(.+)$`, 'm').exec(await fourLetterWord(port, 'mntr', 30_000))?.[1]);
}

/** Writes during snapshots, a restart, and writes without snapshots. */
export async function measureTree(run: ScenarioRun, ensemble: Ensemble, znodes: number): Promise<void> {
  const { warmUpMs, measureMs } = run.options;
  const { clientPort } = ensemble.member(1);
  const metric = (name: string): Promise<number> => metricOf(clientPort, name);
  const snapshotsBefore = await metric('cnt_snapshottime');
  // Without a warm-up, which would hide the start of the first snapshot.
  const [snapshotWrites, snapshotPauseMs] = await writeAndProbe(ensemble, 0, async () => {
    do await delay(WINDOW_FACTOR * measureMs);
    while ((await metric('cnt_snapshottime')) === snapshotsBefore);
  });
  run.recordRate(treeRow(znodes, 'snapshotWrites'), snapshotWrites);
  run.record(treeRow(znodes, 'snapshotPause'), snapshotPauseMs, 'ms');
  run.record(treeRow(znodes, 'snapshot'), (await metric('max_snapshottime')) / 1000, 's');
  await restart(run, ensemble, znodes);
  const [writes, pauseMs] = await writeAndProbe(ensemble, warmUpMs, () => delay(WINDOW_FACTOR * measureMs));
  run.recordRate(treeRow(znodes, 'writes'), writes);
  run.record(treeRow(znodes, 'pause'), pauseMs, 'ms');
}

/** Afterwards the server takes no more snapshots. */
async function restart(run: ScenarioRun, ensemble: Ensemble, znodes: number): Promise<void> {
  await ensemble.member(1).kill();
  const startMs = await timeStart(ensemble.configure(1, { snapCount: SNAP_COUNT_NEVER }));
  run.record(treeRow(znodes, 'start'), startMs / 1000, 's');
  run.record(treeRow(znodes, 'restarted'), residentMib(pidsOf(ensemble)), 'MiB');
}

/** Writes at full speed while another session reads once a millisecond. Returns the longest wait of that session too, in ms. */
async function writeAndProbe(
  ensemble: Ensemble,
  warmUpMs: number,
  during: () => Promise<void>,
): Promise<[LoadWindow, number]> {
  const probe = await RawConnection.open({ port: ensemble.member(1).clientPort });
  const load = await Load.start(await targetOf(ensemble), { workload: WRITES, payloadBytes: 100, ...PIPELINED });
  const over = new AbortController();
  const longestWaitMs = async (): Promise<number> => {
    let longestMs = 0;
    while (!over.signal.aborted) {
      const sentMs = performance.now();
      await probe.do({ op: 'getData', path: '/p0', watch: false });
      longestMs = Math.max(longestMs, performance.now() - sentMs);
      await delay(1);
    }
    await probe.close();
    return longestMs;
  };
  try {
    await delay(warmUpMs);
    // The probe runs only inside the window, because this process is busy with /proc at its ends.
    let pauseMs = 0;
    const window = await load.window(async () => {
      [pauseMs] = await Promise.all([longestWaitMs(), during().finally(() => over.abort())]);
    });
    return [window, pauseMs];
  } finally {
    await load.stop();
  }
}
