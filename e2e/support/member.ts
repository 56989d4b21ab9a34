import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { serverMode, type ServerMode } from './four-letter.ts';
import { killOnExit } from './kill-on-exit.ts';
import { serverCommand, type ServerKind } from './server-programs.ts';
import { waitFor } from './wait-for.ts';

/** Keys of `zoo.cfg`, which extend or override the defaults of every member. */
export type Settings = Readonly<Record<string, string | number | boolean>>;

export interface MemberPorts {
  readonly client: number;
  readonly quorum: number;
  readonly election: number;
  readonly admin: number;
  readonly metrics: number;
}

export interface MemberSpec {
  readonly id: number;
  readonly kind: ServerKind;
  /** Contains the data directories, `zoo.cfg` and `server.log`. */
  readonly directory: string;
  readonly ports: MemberPorts;
  /** The `server.N=` lines of `zoo.cfg`. Empty for a standalone server. */
  readonly serverLines: readonly string[];
  readonly settings: Settings;
  /** JVM flags of an Apache ZooKeeper member. Default: `testJvmFlags`. */
  readonly jvm?: readonly string[];
  /** Selects another version of Apache ZooKeeper. Default: `javaClassPath()`. */
  readonly classPath?: string;
  /** Selects another build of zabkeeper: the path of its `server.mjs`. */
  readonly bundle?: string | undefined;
  /** The start of the command line, such as that of `nsenter`. It must keep the process id. */
  readonly launcher?: readonly string[];
}

export interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

/** One member of an ensemble: a server process with its own directories and ports. */
export class Member {
  readonly spec: MemberSpec;
  #process: ChildProcess | undefined;
  #exit: Promise<Exit> | undefined;

  constructor(spec: MemberSpec) {
    this.spec = spec;
  }

  get clientPort(): number {
    return this.spec.ports.client;
  }
  get dataDir(): string {
    return join(this.spec.directory, 'data');
  }
  get dataLogDir(): string {
    return join(this.spec.directory, 'log');
  }
  get zooCfg(): string {
    return join(this.spec.directory, 'zoo.cfg');
  }
  get logFile(): string {
    return join(this.spec.directory, 'server.log');
  }
  get isRunning(): boolean {
    return this.#process !== undefined;
  }
  /** The process id. @throws Error if the member is not running */
  get pid(): number {
    const pid = this.#process?.pid;
    if (pid === undefined) throw new Error(`member ${this.spec.id} is not running`);
    return pid;
  }

  /** Writes `zoo.cfg` and starts the process. Call `untilServing` before you connect clients. */
  async start(variables: Readonly<Record<string, string>> = {}): Promise<void> {
    if (this.#process !== undefined) throw new Error(`member ${this.spec.id} is already running`);
    await this.#writeFiles();
    const { kind, jvm, classPath, bundle, launcher = [] } = this.spec;
    const { program, args } =
      bundle === undefined
        ? serverCommand(kind, this.zooCfg, jvm, classPath)
        : { program: process.execPath, args: [bundle, this.zooCfg] };
    const log = openSync(this.logFile, 'a');
    const env = { ...process.env, ...variables };
    const [first = program, ...rest] = [...launcher, program, ...args];
    const child = spawn(first, rest, { stdio: ['ignore', log, log], cwd: this.spec.directory, env });
    closeSync(log);
    killOnExit(child);
    this.#process = child;
    this.#exit = new Promise((resolve, reject) => {
      child.once('error', reject);
      child.once('exit', (code, signal) => {
        if (this.#process === child) this.#process = undefined;
        resolve({ code, signal });
      });
    });
  }

  /** Sends SIGTERM and waits until the process exits. */
  async stop(): Promise<Exit | undefined> {
    return this.signal('SIGTERM', { untilExit: true });
  }

  /** Sends SIGKILL and waits until the process exits. */
  async kill(): Promise<Exit | undefined> {
    return this.signal('SIGKILL', { untilExit: true });
  }

  async signal(signal: NodeJS.Signals, { untilExit }: { untilExit: boolean }): Promise<Exit | undefined> {
    this.#process?.kill(signal);
    return untilExit ? this.untilExit() : undefined;
  }

  /** Waits until the process exits. Undefined if it was never started. */
  async untilExit(timeoutMs = 20_000): Promise<Exit | undefined> {
    if (this.#exit === undefined) return undefined;
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise<never>((_, reject) => {
      timer = setTimeout(
        () => reject(new Error(`member ${this.spec.id} did not exit within ${timeoutMs} ms`)),
        timeoutMs,
      );
    });
    return Promise.race([this.#exit, timeout]).finally(() => clearTimeout(timer));
  }

  /** Deletes the data directories. The member must be stopped. */
  async wipe(): Promise<void> {
    if (this.#process !== undefined) throw new Error(`member ${this.spec.id} is still running; stop it first`);
    await rm(this.dataDir, { recursive: true, force: true });
    await rm(this.dataLogDir, { recursive: true, force: true });
  }

  /** Waits until `srvr` reports a mode, which means that the member serves clients. */
  async untilServing(timeoutMs = 40_000): Promise<ServerMode> {
    const explain = (): Promise<string> => this.logTail();
    const mode = await waitFor(
      `member ${this.spec.id} (${this.spec.kind}) serves`,
      async () => (this.isRunning ? serverMode(this.clientPort) : 'exited'),
      { timeoutMs, explain },
    );
    if (mode === 'exited')
      throw new Error(`member ${this.spec.id} exited before it served clients:\n${await explain()}`);
    return mode;
  }

  /** The last lines of the server's log. */
  async logTail(lines = 30): Promise<string> {
    const text = await readFile(this.logFile, 'utf8').catch(() => '(no log)');
    return text.trimEnd().split('\n').slice(-lines).join('\n');
  }

  async #writeFiles(): Promise<void> {
    const { spec } = this;
    await mkdir(this.dataDir, { recursive: true });
    await mkdir(this.dataLogDir, { recursive: true });
    const settings: Settings = {
      tickTime: 2000,
      initLimit: 10,
      syncLimit: 5,
      dataDir: this.dataDir,
      dataLogDir: this.dataLogDir,
      clientPort: spec.ports.client,
      clientPortAddress: '127.0.0.1',
      maxClientCnxns: 0,
      '4lw.commands.whitelist': '*',
      'admin.serverPort': spec.ports.admin,
      // Jetty doubles the start-up time of Apache ZooKeeper, and few suites need its admin server.
      // Its exporter of metrics is a separate package, which is not installed.
      ...(spec.kind === 'apache'
        ? { 'admin.enableServer': false }
        : {
            'metricsProvider.className': 'org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
            'metricsProvider.httpPort': spec.ports.metrics,
          }),
      ...spec.settings,
    };
    const lines = Object.entries(settings).map(([key, value]) => `${key}=${value}`);
    await writeFile(this.zooCfg, [...lines, ...spec.serverLines, ''].join('\n'));
    if (spec.serverLines.length > 0) await writeFile(join(this.dataDir, 'myid'), `${spec.id}\n`);
  }
}
