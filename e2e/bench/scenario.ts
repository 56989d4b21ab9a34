import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ServerKind } from '../support/server-programs.ts';
import { RESULTS_FOLDER, round } from './figures.ts';
import type { LoadWindow } from './load.ts';
import type { Turns } from './turns.ts';

/** For `ops/s`, higher is better. For all other units, lower is better. */
export type Unit = 'ops/s' | 'ms' | 's' | 'MiB' | '% of a core';

/** One result of one round. */
export interface Measurement {
  /** Name of the table row. */
  readonly row: string;
  readonly value: number;
  readonly unit: Unit;
  /** The details of a rate. */
  readonly window?: LoadWindow;
}

export interface ScenarioOptions {
  readonly kind: ServerKind | 'etcd';
  /** Parent of the data directories. */
  readonly directory: string;
  /** The shortest warm-up of a workload. The other waits are multiples of it. */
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
  /** Whether it can measure etcd too. */
  readonly hasEtcd?: boolean;
  /** Whether the runs of all servers begin together. They must then do all their work in `turns`. */
  readonly takesTurns?: boolean;
  readonly measure: (run: ScenarioRun, turns: Turns) => Promise<void>;
}

/** How long servers are left alone before their memory is read again, in multiples of `warmUpMs`. */
export const REST_FACTOR = 8;

export function log(text: string): void {
  process.stderr.write(`${`${Math.round(performance.now() / 1000)} s`.padStart(6)}  ${text}\n`);
}

/** One scenario with one server program. What it has recorded stays if it fails later. */
export class ScenarioRun {
  readonly options: ScenarioOptions;
  readonly measurements: Measurement[] = [];
  readonly failures: string[] = [];
  /** Stops the processes of the run at its end, also if it fails or hangs. */
  readonly cleanUp = new AsyncDisposableStack();

  private constructor(options: ScenarioOptions) {
    this.options = options;
  }

  /** Runs `measure` with a directory of its own. An error or a timeout ends in `failures`. */
  static async of(
    measure: (run: ScenarioRun) => Promise<void>,
    options: ScenarioOptions,
    timeoutMs: number,
  ): Promise<ScenarioRun> {
    const directory = await mkdtemp(join(options.directory, 'zabkeeper-bench-'));
    const run = new ScenarioRun({ ...options, directory });
    run.cleanUp.defer(() => rm(directory, { recursive: true, force: true }));
    const { promise: aborted, reject } = Promise.withResolvers<never>();
    const timer = setTimeout(() => reject(new Error(`not finished within ${round(timeoutMs / 1000)} s`)), timeoutMs);
    process.on('uncaughtException', reject);
    await Promise.race([measure(run), aborted]).catch((error: unknown) => run.fail(error));
    clearTimeout(timer);
    await run.cleanUp.disposeAsync().catch((error: unknown) => run.fail(error));
    process.off('uncaughtException', reject);
    return run;
  }

  record(row: string, value: number, unit: Unit): void {
    this.measurements.push({ row, value, unit });
    log(`  ${this.options.kind}, ${row}: ${round(value)} ${unit}`);
  }

  recordRate(row: string, window: LoadWindow): void {
    this.measurements.push({ row, value: window.operationsPerSecond, unit: 'ops/s', window });
    log(
      `  ${this.options.kind}, ${row}: ${round(window.operationsPerSecond)} ops/s, ${round(window.serverCpuUs)} µs, p99 ${round(window.p99Ms)} ms`,
    );
  }

  fail(error: unknown): void {
    const message = error instanceof Error ? error.message : String(error);
    this.failures.push(message.split('\n')[0] ?? '');
    log(`  FAILED: ${message}`);
    process.exitCode = 1;
  }
}

/** Writes raw results to .cache/bench/NAME.json. */
export async function saveResults(name: string, results: object): Promise<void> {
  await mkdir(RESULTS_FOLDER, { recursive: true });
  await writeFile(join(RESULTS_FOLDER, `${name}.json`), `${JSON.stringify(results, undefined, 1)}\n`);
}

export async function loadResults(name: string): Promise<unknown> {
  return JSON.parse(await readFile(join(RESULTS_FOLDER, `${name}.json`), 'utf8'));
}
