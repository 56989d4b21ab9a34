import assert from 'node:assert/strict';
import { exec, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { promisify } from 'node:util';
import { probeServer } from '../../client/probe.ts';
import { ZooKeeper } from '../../client/zookeeper.ts';
import { listen, stopListening } from '../../server/net/tcp/listen.ts';
import { freePorts } from '../../common/testing/free-ports.ts';
import { until } from '../../common/testing/until.ts';
import { findBusyPort } from './prepare.ts';
import { HOST } from './settings.ts';

/** One run of the program, in a process group of its own, as in a terminal. */
class Run {
  static readonly all: Run[] = [];
  output = '';
  readonly exitCode: Promise<unknown>;
  readonly #pid: number;

  constructor(port: number, data: string) {
    const env = { ...process.env, PORT: String(port), DATA: data };
    const child = spawn(process.execPath, [join(import.meta.dirname, 'main.ts')], { env, detached: true });
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (this.output += String(chunk)));
    this.exitCode = once(child, 'close').then(([code]: unknown[]) => code);
    assert.ok(child.pid !== undefined);
    this.#pid = child.pid;
    Run.all.push(this);
  }

  /** The processes of the members, in the order of their starts. */
  get members(): number[] {
    return [...this.output.matchAll(/runs as process (\d+)/g)].map(([, pid]) => Number(pid));
  }

  async connectString(): Promise<string> {
    return until('the connect string', () => /Connect string: +(\S+)[^]* ls \/\n/.exec(this.output)?.[1]);
  }

  async end(signal: NodeJS.Signals): Promise<unknown> {
    if (isRunning(this.#pid)) process.kill(-this.#pid, signal);
    return this.exitCode;
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

async function freeRange(): Promise<number> {
  for (;;) {
    const [port = 0] = await freePorts(1);
    if ((await findBusyPort(port)) === undefined) return port;
  }
}

async function withClient<T>(run: Run, use: (client: ZooKeeper) => Promise<T>): Promise<T> {
  const client = new ZooKeeper(await run.connectString());
  try {
    return await use(client);
  } finally {
    await client.close();
  }
}

describe('the local ensemble', () => {
  let data: string;
  let port: number;
  let run: Run;
  before(async () => {
    data = await mkdtemp(join(tmpdir(), "it's local ü\\"));
    port = await freeRange();
    run = new Run(port, data);
  });
  after(async () => {
    await Promise.all(Run.all.map((each) => each.end('SIGTERM')));
    await rm(data, { recursive: true });
  });

  test('prints a connect string, and a command that works in any directory', async () => {
    assert.equal(await run.connectString(), `${HOST}:${port},${HOST}:${port + 1},${HOST}:${port + 2}`);
    await withClient(run, (client) => client.create('/greeting', Buffer.from('hello')));
    const command = /^.* ls \/$/m.exec(run.output)?.[0] ?? '';
    assert.match((await promisify(exec)(command, { cwd: tmpdir() })).stdout, /^zookeeper$/m);
  });

  test('prints a command with which the console has the history and the identities of clients', async (t) => {
    const command = await until('the command', () => /^.* console .*$/m.exec(run.output)?.[0]);
    const child = spawn('sh', ['-c', `exec env ${command} --no-open`], { cwd: tmpdir() });
    t.after(() => child.kill());
    const { origin, hash } = new URL(/http:\S+/.exec(String(await once(child.stdout, 'data')))?.[0] ?? '');
    const headers = { authorization: `Bearer ${hash.replace('#token=', '')}` };
    const read = async (route: string) => await (await fetch(`${origin}/api/${route}`, { headers })).text();
    assert.match(await read('changes?source=directory'), /"path":"\/greeting"/);
    assert.match(await read('sessions'), /"notes":\[\]/);
  });

  test('the printed login of the super user creates a tenant', async () => {
    const zabctl = await until('the command', () => /^(.*) console .*$/m.exec(run.output)?.[1]);
    assert.match((await promisify(exec)(`${zabctl} tenant create shop`)).stdout, /^root: \/tenants\/shop$/m);
  });

  test('a second start on the same data is rejected, and changes no file', async () => {
    const zooCfg = (): Promise<string> => readFile(join(data, 'member-1/zoo.cfg'), 'utf8');
    const original = await zooCfg();
    const second = new Run(await freeRange(), data);
    assert.equal(await second.exitCode, 1);
    assert.match(second.output, /^ZK_DATA_IN_USE: .* another DATA and PORT\n$/);
    assert.equal(await zooCfg(), original);
  });

  test('a member that is killed starts again', async () => {
    const [victim] = run.members;
    assert.ok(victim !== undefined);
    process.kill(victim, 'SIGKILL');
    await until('a new process', () => run.members.length === 4);
    const id = Number(/Member (\d) has ended with SIGKILL/.exec(run.output)?.[1]);
    await until('it serves', async () => (await probeServer(`${HOST}:${port + id - 1}`, { timeoutMs: 5000 }))?.mode);
  });

  test('Ctrl-C leaves no process', async () => {
    assert.equal(await run.end('SIGINT'), 0);
    assert.deepEqual(run.members.filter(isRunning), []);
    assert.doesNotMatch(run.output, /failed/);
  });

  test('the data are there at the next start, also on other ports', async () => {
    port = await freeRange();
    run = new Run(port, data);
    const { data: value } = await withClient(run, (client) => client.get('/greeting'));
    assert.equal(new TextDecoder().decode(value ?? undefined), 'hello');
  });

  test('the members end if the program is killed', async () => {
    // They share its standard error, which closes only after the last of them.
    await run.end('SIGKILL');
    assert.equal(await findBusyPort(port), undefined);
  });

  test('a member that cannot start stops the others, with its error', async () => {
    await writeFile(join(data, 'member-2/version-2/currentEpoch'), 'damaged');
    run = new Run(port, data);
    assert.equal(await run.exitCode, 1);
    assert.match(run.output, /^ZK_EPOCH_CORRUPT: [^]*^Member 2 has failed with exit code 65/m);
    assert.deepEqual(run.members.filter(isRunning), []);
  });

  test('a port in use is named, with a command for free ones', async (t) => {
    const other = createServer();
    await listen(other, { host: HOST, port: port + 4 }, 'the test');
    t.after(() => stopListening(other));
    run = new Run(port, data);
    assert.equal(await run.exitCode, 1);
    assert.match(run.output, new RegExp(`^ZK_LISTEN_FAILED: port ${port + 4} .* make local PORT=\\d+\n$`));
  });

  test('DATA that is a file is rejected', async () => {
    run = new Run(port, join(data, 'member-1/myid'));
    assert.equal(await run.exitCode, 1);
    assert.match(run.output, /^ZK_STORAGE_FAILED: .* DATA=directory\n$/);
  });
});
