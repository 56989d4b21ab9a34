import { appendFile, mkdir } from 'node:fs/promises';
import { availableParallelism, loadavg } from 'node:os';
import { dirname, resolve } from 'node:path';

/** One measurement a line, tab-separated. `e2e/bench/kubernetes-timings.ts` renders a table of them. */
export const TIMINGS_FILE = resolve(import.meta.dirname, '../../../.cache/timings.tsv');

/** What is measured, with its target in milliseconds. A missed target does not fail a test, because machines differ. */
export const TARGETS_MS = {
  'three members Ready after kubectl apply, images present': 15_000,
  'rolling restart of three': 60_000,
  'pause of writes: rolling restart': 1_000,
  "pause of writes: the leader's pod is deleted": 1_000,
  "pause of writes: the leader's process is killed": 3_000,
  'take-over of three Apache servers in place': 180_000,
  'pause of writes: take-over': 3_000,
  'way back to Apache ZooKeeper': 180_000,
  'pause of writes: way back': 3_000,
  'complete take-over, with new names and TLS': 600_000,
  'pause of writes: complete take-over': 3_000,
  'take-over of three VMs, from the trial to TLS': 600_000,
  'pause of writes: take-over of VMs': 3_000,
} as const;

/** A key of {@link TARGETS_MS}. */
export type Timing = keyof typeof TARGETS_MS;

/** Prints a measurement, and appends it to {@link TIMINGS_FILE}. */
export async function recordTiming(what: Timing, durationMs: number): Promise<void> {
  const load = (loadavg()[0] ?? 0) / availableParallelism();
  process.stdout.write(
    `${what}: ${Math.round(durationMs)} ms (target ${TARGETS_MS[what]}; load ${load.toFixed(1)} per CPU)\n`,
  );
  await mkdir(dirname(TIMINGS_FILE), { recursive: true });
  await appendFile(
    TIMINGS_FILE,
    `${new Date().toISOString()}\t${what}\t${Math.round(durationMs)}\t${load.toFixed(1)}\n`,
  );
}
