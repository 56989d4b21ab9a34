import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { RawConnection } from '../interop/raw/connection.ts';
import { worldAll } from '../interop/raw/records.ts';
import { killOnExit } from '../support/kill-on-exit.ts';
import { benchPrograms, type Command } from '../support/server-programs.ts';
import {
  JAVA_COMPILER_THREAD,
  startCpuClock,
  startMachineClock,
  untilIdle,
  V8_THREAD,
  type MachineWaits,
} from './process-usage.ts';

/** The requests of a workload. `go/load` describes them. Our generator supports `mixed` and `create`; the client of etcd also `stale` and `watch`. */
export type Workload =
  /** Reads and writes of the same znodes. */
  | { readonly kind: 'mixed'; readonly readShare: number }
  | { readonly kind: 'create' | 'ephemeral' | 'connect' | 'locks' | 'replication' | 'stale' | 'watch' }
  /** Multis with this number of writes. */
  | { readonly kind: 'multi'; readonly parts: number }
  | { readonly kind: 'list' | 'registry'; readonly children: number };

export interface LoadShape {
  readonly workload: Workload;
  readonly payloadBytes: number;
  readonly sessions: number;
  /** Outstanding requests per session. */
  readonly outstanding: number;
  /** Whether all requests of a session use one znode, instead of one each. Only for `mixed`, with our generator. */
  readonly hasOneZnode?: boolean;
  /** Further sessions, which receive an event for each write. Those of our generator do not ping, so they last 40 s. */
  readonly watchers?: number;
  /** Operations of all sessions in a second. Default: as many as the servers answer. Not for our generator. */
  readonly ratePerSecond?: number;
}

/** Our generator, go-zookeeper, or the Go client of etcd. */
type Client = 'ours' | 'go-zookeeper' | 'etcd';

/** The servers under load, and how to reach them. */
export interface LoadTarget {
  /** Session N connects to port N modulo their number. */
  readonly ports: readonly number[];
  /** The processes whose CPU time counts. */
  readonly pids: readonly number[];
  /** Default: ours. */
  readonly client?: Client;
  /** The certificates and the key of the sessions, in PEM. Only for go-zookeeper. */
  readonly tls?: { readonly ca: string; readonly cert: string; readonly key: string } | undefined;
  /** An existing znode for the load's own, and the `user:password` of its sessions. Only for go-zookeeper. */
  readonly home?: { readonly path: string; readonly login: string };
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
  /** Our generator does not report these. */
  readonly medianMs?: number;
  readonly p999Ms?: number;
  readonly staleReads?: number;
  /** Only from the Go generator, with one outstanding request. */
  readonly latenciesMs?: readonly number[];
}

/** What happened in one measured window. */
export interface LoadWindow extends LoadReport, MachineWaits {
  readonly operationsPerSecond: number;
  /** CPU time of all servers for one operation, without that of Java's compilers. */
  readonly serverCpuUs: number;
  readonly clientCpuUs: number;
  /** The share of a core that Java's compilers, or V8's threads, have used. */
  readonly compilerShare: number;
}

export interface Timing {
  /** The shortest warm-up. It goes on until the rate is steady, up to `warmUpMsMax`. */
  readonly warmUpMs: number;
  /** Default: `warmUpMs`. */
  readonly warmUpMsMax?: number;
  readonly measureMs: number;
}

const REPORT_TIMEOUT_MS = 60_000;
const STALL_MS_MAX = 3000;
const STEADY_RISE_MAX = 1.05;
const STEADY_COMPILER_SHARE_MAX = 0.1;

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
    const root = `${target.home?.path ?? ''}/load-${loadCount++}`;
    if (target.client !== 'etcd') await createRoot(target, root);
    const load = new Load({ ...target, ...shape, root });
    await load.#report();
    return load;
  }

  /** Measures for this many milliseconds, or until the function has ended. */
  async window(during: number | (() => Promise<unknown>)): Promise<LoadWindow> {
    await this.#report();
    const [serverCpuMs, clientCpuMs] = [startCpuClock(this.#pids), startCpuClock([this.#child.pid ?? 0])];
    const machineWaits = startMachineClock();
    await (typeof during === 'number' ? delay(during) : during());
    const report = await this.#report();
    const [allMs, clientMs, compilerMs] = [serverCpuMs(), clientCpuMs(), serverCpuMs(JAVA_COMPILER_THREAD)];
    return {
      ...report,
      ...machineWaits(),
      operationsPerSecond: report.operations / report.seconds,
      serverCpuUs: (1000 * (allMs - compilerMs)) / report.operations,
      clientCpuUs: (1000 * clientMs) / report.operations,
      compilerShare: (compilerMs + serverCpuMs(V8_THREAD)) / 1000 / report.seconds,
    };
  }

  /** Freezes the generator, for less than the timeout of its sessions. Resolves when the servers have done their remaining work. */
  async pause(): Promise<void> {
    this.#child.kill('SIGSTOP');
    await untilIdle(this.#pids);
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
    const reason = /^\w*Error: (.*)$/m.exec(this.#errors)?.[1] ?? this.#errors.trim().split('\n').at(-1);
    throw new Error(`the load generator failed: ${reason}\n${this.#errors}`);
  }
}

/**
 * Repeats a step, which measures one or more loads, until their rates are steady or `msMax` has passed. Steady means that the geometric
 * mean of the rates no longer rises. Java's compilers must be idle too, because the rate has plateaus while they work.
 */
export async function warmUp(step: () => Promise<readonly LoadWindow[]>, msMax: number): Promise<void> {
  const endMs = performance.now() + msMax;
  for (let bestRate = 0; performance.now() < endMs;) {
    const windows = await step();
    const mean = (figure: (window: LoadWindow) => number): number =>
      windows.reduce((sum, window) => sum + figure(window), 0) / windows.length;
    const rate = Math.exp(mean(({ operationsPerSecond }) => Math.log(operationsPerSecond)));
    if (rate < bestRate * STEADY_RISE_MAX && mean(({ compilerShare }) => compilerShare) < STEADY_COMPILER_SHARE_MAX)
      return;
    bestRate = Math.max(bestRate, rate);
  }
}

/** Starts a load, warms it up, and measures one window. */
export async function runLoad(target: LoadTarget, shape: LoadShape, timing: Timing): Promise<LoadWindow> {
  const load = await Load.start(target, shape);
  try {
    await warmUp(async () => [await load.window(timing.warmUpMs / 2)], timing.warmUpMsMax ?? timing.warmUpMs);
    const window = await load.window(timing.measureMs);
    if (window.operations > 0) return window;
    // A stall, such as that of a cold JVM, is no result. If it outlasts another window, the row has failed.
    const next = await load.window(STALL_MS_MAX);
    if (next.operations === 0) throw new Error(`no request was answered within ${STALL_MS_MAX} ms`);
    return next;
  } finally {
    await load.stop();
  }
}

function generatorCommand(client: Client): Command {
  return client === 'ours'
    ? { program: process.execPath, args: [join(import.meta.dirname, 'load-process.ts')] }
    : { program: join(benchPrograms, 'load'), args: [] };
}

/** Creates a znode, and waits until all members have it. */
async function createRoot({ ports, home }: LoadTarget, root: string): Promise<void> {
  for (const [index, port] of ports.entries()) {
    const connection = await RawConnection.open({ port });
    if (home !== undefined) await connection.do({ op: 'auth', scheme: 'digest', auth: Buffer.from(home.login) });
    await connection.do(
      index === 0 ? { op: 'create', path: root, data: null, acl: worldAll, flags: 0 } : { op: 'sync', path: root },
    );
    await connection.close();
  }
}
