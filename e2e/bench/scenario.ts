import { readFile } from 'node:fs/promises';
import type { Ensemble } from '../support/ensemble.ts';
import type { LoadTarget } from './load.ts';
import type { Member } from '../support/member.ts';
import type { ServerKind } from '../support/server-programs.ts';

/** For `ops/s`, higher is better. For all other units, lower is better. */
export type Unit = 'ops/s' | 'ms' | 's' | 'MiB' | '% of a core';

/** One result of one round. */
export interface Measurement {
  /** Name of the table row. */
  readonly row: string;
  readonly value: number;
  readonly unit: Unit;
  /** The 99th percentile of the latency, for throughputs. */
  readonly p99Ms?: number;
}

export interface ScenarioOptions {
  readonly kind: ServerKind;
  /** Parent of the data directories. */
  readonly directory: string;
  /** How long a workload runs before the measurement. */
  readonly warmUpMs: number;
  /** How long a workload is measured. */
  readonly measureMs: number;
  /** Whether a row was requested. A scenario may skip other rows. */
  readonly isWanted: (row: string) => boolean;
}

/** A part of the benchmark that starts its own servers. */
export interface Scenario {
  readonly name: string;
  readonly rows: readonly string[];
  /** The largest useful number of rounds. Slow scenarios with stable results need fewer. */
  readonly roundsMax: number;
  readonly measure: (conditions: ScenarioOptions) => Promise<readonly Measurement[]>;
}

/** The JVM flags of `zkServer.sh`, which sets only the heap size. */
export const jvmFlags = ['-Xmx1g'];
export const serverSettings = { tickTime: 2000, snapCount: 100_000 };

/** Total resident memory of the members, in MiB. */
export async function residentMib(members: readonly Member[]): Promise<number> {
  const each = await Promise.all(
    members.map(async ({ pid }) =>
      Number(/^VmRSS:\s+(\d+) kB$/m.exec(await readFile(`/proc/${pid}/status`, 'utf8'))?.[1]),
    ),
  );
  return each.reduce((sum, kilobytes) => sum + kilobytes, 0) / 1024;
}

/** The unit of CPU times in `/proc/PID/stat`. */
const CLOCK_TICK_MS = 10;

/** Total CPU time of the members since their start, in milliseconds. */
export async function cpuTimeMs(members: readonly Member[]): Promise<number> {
  const each = await Promise.all(
    members.map(async ({ pid }) => {
      const text = await readFile(`/proc/${pid}/stat`, 'utf8');
      // Fields 14 and 15 of proc_pid_stat(5) are utime and stime. The second one, the name, may contain spaces.
      const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
      return (Number(fields[11]) + Number(fields[12])) * CLOCK_TICK_MS;
    }),
  );
  return each.reduce((sum, ms) => sum + ms, 0);
}

/** The members as the target of a load. The leader is last, so that a single client always uses a follower, as most clients do. */
export async function targetOf(ensemble: Ensemble): Promise<LoadTarget> {
  const members = [...(await ensemble.followers()), await ensemble.leader()];
  return { ports: members.map(({ clientPort }) => clientPort), pids: members.map(({ pid }) => pid) };
}
