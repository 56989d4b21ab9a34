import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { RawConnection } from '../interop/raw/connection.ts';
import { worldAll } from '../interop/raw/records.ts';
import { killOnExit } from '../support/kill-on-exit.ts';
import { interopPaths, type Command } from '../support/server-programs.ts';
import { startCpuClock } from './process-usage.ts';

/** The requests of a workload. The Go clients support `mixed` and `create`. */
export type Workload =
  /** Reads and writes of the same znodes. */
  | { readonly kind: 'mixed'; readonly readShare: number }
  /** Creates znodes, or creates and deletes an ephemeral znode alternately. */
  | { readonly kind: 'create' | 'ephemeral' }
  /** Multis with this number of writes. */
  | { readonly kind: 'multi'; readonly parts: number };

export interface LoadShape {
  readonly workload: Workload;
  readonly payloadBytes: number;
  readonly sessions: number;
  /** Outstanding requests per session. */
  readonly outstanding: number;
}

/** Our generator, go-zookeeper, or the Go client of etcd. */
export type Client = 'ours' | 'go-zookeeper' | 'etcd';

/** The servers under load, and how to reach them. */
export interface LoadTarget {
  /** Session N connects to port N modulo their number. */
  readonly ports: readonly number[];
  /** The processes whose CPU time counts. */
  readonly pids: readonly number[];
  /** Default: ours. */
  readonly client?: Client;
  /** The certificates and the key of the sessions, in PEM. Only for our generator. */
  readonly tls?: { readonly ca: string; readonly cert: string; readonly key: string } | undefined;
}

/** The only argument of a load generator, as JSON. */
export interface LoadSpec extends LoadShape, LoadTarget {
  /** An existing znode without children, below which the workload creates its znodes. */
  readonly root: string;
}

/** A generator answers each line of its input with one line of JSON, about the time since the previous line. */
export interface LoadReport {
  readonly operations: number;
  readonly seconds: number;
  readonly p99Ms: number;
  readonly maxMs: number;
}

/** What happened in one measured window. */
export interface LoadWindow extends LoadReport {
  readonly operationsPerSecond: number;
  /** CPU time of all servers for one operation. */
  readonly serverCpuUs: number;
  readonly clientCpuUs: number;
}

export interface Timing {
  /** The shortest warm-up. It goes on while the rate rises, up to `warmUpMsMax`. */
  readonly warmUpMs: number;
  /** Default: `warmUpMs`. */
  readonly warmUpMsMax?: number;
  readonly measureMs: number;
}

const REPORT_TIMEOUT_MS = 60_000;
/** A rate is steady if it exceeds that of no earlier step of the warm-up by this factor. */
const STEADY_RISE_MAX = 1.05;

let loadCount = 0;

/** A load generator in a child process. It runs until `stop()`. Each method throws with its output if it has failed. */
export class Load {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #lines: AsyncIterator<string, undefined>;
  readonly #closed: Promise<unknown>;
  readonly #pids: readonly number[];
  #errors = '';

  private constructor(spec: LoadSpec) {
    const { program, args } = generatorCommand(spec.client ?? 'ours');
    this.#pids = spec.pids;
    this.#child = spawn(program, [...args, JSON.stringify(spec)]);
    killOnExit(this.#child);
    this.#closed = new Promise((resolve) => this.#child.once('close', resolve));
    this.#child.on('error', (error) => (this.#errors += error.message));
    this.#child.stderr.on('data', (chunk: Buffer) => (this.#errors += chunk.toString()));
    this.#child.stdin.on('error', () => undefined); // EPIPE: the next report fails with the reason
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]();
  }

  /** Resolves when all sessions send requests. */
  static async start(target: LoadTarget, shape: LoadShape): Promise<Load> {
    const root = `/load-${loadCount++}`;
    if (target.client !== 'etcd') await createRoot(target.ports, root);
    const load = new Load({ ...target, ...shape, root });
    await load.#report();
    return load;
  }

  /** Measures for this many milliseconds, or until the function has ended. */
  async window(during: number | (() => Promise<unknown>)): Promise<LoadWindow> {
    await this.#report();
    const [serverCpuMs, clientCpuMs] = [startCpuClock(this.#pids), startCpuClock([this.#child.pid ?? 0])];
    await (typeof during === 'number' ? delay(during) : during());
    const report = await this.#report();
    return {
      ...report,
      operationsPerSecond: report.operations / report.seconds,
      serverCpuUs: (1000 * serverCpuMs()) / report.operations,
      clientCpuUs: (1000 * clientCpuMs()) / report.operations,
    };
  }

  /** Waits in steps of `stepMs` until the rate has not risen for `steadySteps`, or for `msMax`. Returns whether it is steady. */
  async warmUp(stepMs: number, steadySteps: number, msMax: number): Promise<boolean> {
    let [best, steady] = [0, 0];
    for (let spentMs = 0; spentMs < msMax && steady < steadySteps; spentMs += stepMs) {
      const { operationsPerSecond } = await this.window(stepMs);
      steady = operationsPerSecond < best * STEADY_RISE_MAX ? steady + 1 : 0;
      best = Math.max(best, operationsPerSecond);
    }
    return steady === steadySteps;
  }

  /** Freezes the generator, for less than the timeout of its sessions. */
  pause(): void {
    this.#child.kill('SIGSTOP');
  }

  resume(): void {
    this.#child.kill('SIGCONT');
  }

  async stop(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#closed;
  }

  async #report(): Promise<LoadReport> {
    const timer = setTimeout(() => {
      this.#errors += `no report within ${REPORT_TIMEOUT_MS} ms`;
      this.#child.kill('SIGKILL');
    }, REPORT_TIMEOUT_MS);
    this.#child.stdin.write('\n');
    const { value: line } = await this.#lines.next();
    clearTimeout(timer);
    if (line !== undefined) return JSON.parse(line) as LoadReport;
    await this.#closed;
    throw new Error(`the load generator failed:\n${this.#errors}`);
  }
}

/** Starts a load, warms it up, and measures one window. */
export async function runLoad(target: LoadTarget, shape: LoadShape, timing: Timing): Promise<LoadWindow> {
  const load = await Load.start(target, shape);
  try {
    await load.warmUp(timing.warmUpMs / 2, 1, timing.warmUpMsMax ?? timing.warmUpMs);
    const window = await load.window(timing.measureMs);
    if (window.operations === 0) throw new Error(`no request was answered within ${timing.measureMs} ms`);
    return window;
  } finally {
    await load.stop();
  }
}

function generatorCommand(client: Client): Command {
  return client === 'ours'
    ? { program: process.execPath, args: [join(import.meta.dirname, 'load-process.ts')] }
    : { program: join(interopPaths.goPrograms, 'load'), args: [] };
}

/** Creates a znode, and waits until all members have it. */
async function createRoot(ports: readonly number[], root: string): Promise<void> {
  for (const [index, port] of ports.entries()) {
    const connection = await RawConnection.open({ port });
    await connection.do(
      index === 0 ? { op: 'create', path: root, data: null, acl: worldAll, flags: 0 } : { op: 'sync', path: root },
    );
    await connection.close();
  }
}
