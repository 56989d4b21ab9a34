import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { ZooKeeper } from '../../client/zookeeper.ts';
import { BOOTSTRAPPED_VARIABLE, STOP_DELAY_VARIABLE } from '../../common/environment-variables.ts';
import { listen, portOf, stopListening } from './tcp/listen.ts';
import { freePorts } from '../../common/testing/free-ports.ts';
import { SUPER_USER } from './testing/secured-server.ts';
import { until } from '../../common/testing/until.ts';

const MAIN = fileURLToPath(new URL('../main.ts', import.meta.url));

const directories: string[] = [];
const processes: ChildProcess[] = [];

after(async () => {
  for (const process of processes) process.kill('SIGKILL');
  await Promise.all(directories.map((directory) => rm(directory, { recursive: true })));
});

/** Creates a directory with a zoo.cfg for a standalone server. `lines` are appended to it. */
async function prepare(lines: readonly string[] = []) {
  const directory = await mkdtemp(join(tmpdir(), 'server-'));
  directories.push(directory);
  const [clientPort = 0, adminPort = 0, metricsPort = 0] = await freePorts(3);
  const file = join(directory, 'zoo.cfg');
  const own = [
    `dataDir=${join(directory, 'data')}`,
    `clientPort=${clientPort}`,
    'clientPortAddress=127.0.0.1',
    'admin.serverAddress=127.0.0.1',
    `admin.serverPort=${adminPort}`,
    'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
    'metricsProvider.httpHost=127.0.0.1',
    `metricsProvider.httpPort=${metricsPort}`,
    '4lw.commands.whitelist=*',
    SUPER_USER.zooCfg,
  ];
  await writeFile(file, [...own, ...lines].join('\n'));
  return { directory, file, clientPort, adminPort, metricsPort };
}

/** Starts the server program. `output` returns what it has printed so far. */
function start(...args: readonly string[]): ChildProcess & { readonly output: () => string } {
  const env = { ...process.env, POD_UID: 'uid-of-the-pod' };
  const child = spawn(process.execPath, [MAIN, ...args], { stdio: ['ignore', 'pipe', 'pipe'], env });
  processes.push(child);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (output += chunk.toString()));
  return Object.assign(child, { output: () => output });
}

async function exitCodeOf(child: ChildProcess): Promise<number | null> {
  if (child.exitCode === null) await once(child, 'exit');
  return child.exitCode;
}

/** The response to a GET request; undefined while the port is closed. */
async function get(port: number, path: string): Promise<{ status: number; text: string } | undefined> {
  try {
    const response = await fetch(`http://127.0.0.1:${port}${path}`, { headers: SUPER_USER.headers });
    return { status: response.status, text: await response.text() };
  } catch {
    return undefined;
  }
}

/** Sends bytes, such as a four-letter word, and returns the answer. */
async function send(port: number, bytes: string): Promise<string> {
  const socket = connect({ host: '127.0.0.1', port });
  let answer = '';
  socket.on('error', () => undefined).on('data', (chunk: Buffer) => (answer += chunk.toString()));
  socket.end(bytes);
  await until('the connection is closed', () => socket.closed);
  return answer;
}

test('a server answers commands and metrics, locks its data directory, and stops on SIGTERM', async () => {
  const { file, directory, clientPort, adminPort, metricsPort } = await prepare();
  const server = start(file);
  await until('the server is ready', async () => (await get(adminPort, '/readyz'))?.status === 200);

  assert.equal((await get(adminPort, '/livez'))?.status, 200);
  const status = JSON.parse((await get(adminPort, '/status'))?.text ?? '') as Record<string, unknown>;
  assert.equal(status['state'], 'standalone');
  assert.equal(status['serving'], true);
  assert.equal(status['leaderId'], 1);
  assert.equal(status['podUid'], 'uid-of-the-pod');
  assert.equal(status['streamingSnapshot'], false);
  assert.deepEqual(status['configuration'], { version: '0', servers: [] });
  assert.deepEqual([status['voting'], status['synced'], status['learners']], [true, [1], []]);
  const { bytes, freeBytes } = status['volume'] as { bytes: number; freeBytes: number };
  assert.ok(bytes >= freeBytes && freeBytes > 0);
  assert.match((await get(adminPort, '/commands/monitor'))?.text ?? '', /"server_state":"standalone"/);
  assert.equal((await get(adminPort, '/commands/nonsense'))?.status, 404);
  const metrics = await until('metrics', () => get(metricsPort, '/metrics'));
  assert.match(metrics.text, /^znode_count 5$/m);
  assert.match(metrics.text, /^fsynctime_count \d/m);
  const ports = `"clientPort":${clientPort},"adminPort":${adminPort},"metricsPort":${metricsPort}`;
  await until('the server reports its ports', () => server.output().includes(ports));

  assert.equal(await send(clientPort, 'ruok'), 'imok');
  assert.match(await send(clientPort, 'srvr\n'), /^Zookeeper version: .*\n(.*\n)*Mode: standalone\nNode count: 5\n$/);
  assert.match(await send(clientPort, 'mntr'), /^zk_version\t.*\nzk_server_state\tstandalone\n/);
  assert.equal(await send(clientPort, 'isro'), 'rw');
  assert.match(await send(clientPort, 'conf'), new RegExp(`^clientPort=${clientPort}\n`));
  assert.equal(await send(clientPort, 'abcd'), '');

  // Most of these request targets are no valid URLs. They must not end the server.
  for (const target of ['//', '//[', '/\\', 'http://[', 'http://a:99999/', '*', '///livez', '/%', 'x'.repeat(20_000)]) {
    for (const port of [adminPort, metricsPort]) {
      const answer = await send(port, `GET ${target} HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n`);
      assert.match(answer, /^HTTP\/1\.1 4\d\d /, target.slice(0, 20));
    }
  }
  assert.equal((await get(adminPort, '/livez'))?.status, 200);

  const second = start(file);
  assert.equal(await exitCodeOf(second), 4);
  assert.match(second.output(), /^ZK_DATA_IN_USE: .*is in use by another running server/m);

  server.kill('SIGTERM');
  assert.equal(await exitCodeOf(server), 0);
  assert.ok(existsSync(join(directory, 'data', 'version-2', 'currentEpoch')));
});

test('commands show sessions, ephemeral znodes and watches, and reset counters', async (t) => {
  const { file, clientPort, adminPort } = await prepare();
  start(file);
  await until('the server is ready', async () => (await get(adminPort, '/readyz'))?.status === 200);
  const client = new ZooKeeper(`127.0.0.1:${clientPort}`);
  t.after(() => client.close());
  await client.create('/mine', new Uint8Array(1), { mode: 'ephemeral' });
  await client.exists('/watched', () => undefined);
  const session = client.sessionId;
  const hex = `0x${session.toString(16)}`;

  const dump = await send(clientPort, 'dump');
  assert.match(
    dump,
    new RegExp(
      `^SessionTracker dump:\\nSession Sets \\(1\\)/\\(1\\):\\n1 expire at .* UTC 20..:\\n\\t${hex}\\nephemeral nodes`,
    ),
  );
  assert.match(
    dump,
    new RegExp(`Sessions with Ephemerals \\(1\\):\\n${hex}:\\n\\t/mine\\nConnections dump:\\nConnections Sets \\(1\\)`),
  );
  assert.equal(await send(clientPort, 'wchc'), `${hex}\n\t/watched\n\n`);
  assert.equal(await send(clientPort, 'wchp'), `/watched\n\t${hex}\n\n`);
  assert.match(await send(clientPort, 'hash'), /^this server keeps no digests of the tree: write digest.enabled=true/);
  assert.match(await send(clientPort, 'stmk'), /eight bytes/);
  assert.equal(await send(clientPort, 'gtmk'), '306');
  assert.equal(await send(clientPort, 'stmk\0\0\0\0\0\0\0 '), '32');
  assert.equal(await send(clientPort, 'gtmk'), '32');
  const command = async (name: string) =>
    JSON.parse((await get(adminPort, `/commands/${name}`))?.text ?? '') as Record<string, unknown>;
  assert.deepEqual((await command('watches'))['session_id_to_watched_paths'], { [String(session)]: ['/watched'] });
  assert.deepEqual((await command('wchp'))['path_to_session_ids'], { '/watched': [Number(session)] });
  assert.deepEqual((await command('dump'))['session_id_to_ephemeral_paths'], { [String(session)]: ['/mine'] });
  assert.equal((await command('observers'))['synced_observers'], 0);
  await client.create('/watched', new Uint8Array(1));
  const monitored = await command('monitor');
  assert.deepEqual([monitored['sum_node_created_watch_count'], monitored['cnt_startup_txns_loaded']], [1, 1]);
  assert.ok(Number(monitored['watch_bytes']) > 0 && Number(monitored['response_bytes']) > 0);
  assert.equal(monitored['cnt_propagation_latency'], 3, 'a session and two znodes');
  const { initial_configuration: configuration } = await command('icfg');
  assert.match(String(configuration), new RegExp(`^dataDir=.*\\nclientPort=${clientPort}\\n`));
  assert.equal((await command('sysp'))['zookeeper.clientPort'], String(clientPort));
  const { zxid, timestamp } = await command('lsnp');
  assert.deepEqual([zxid, Math.abs(Number(timestamp) - Date.now() / 1000) < 600], ['0', true]);

  assert.match(await send(clientPort, 'srvr'), /^Received: [1-9]/m);
  assert.equal(await send(clientPort, 'srst'), 'Server stats reset.\n');
  assert.match(await send(clientPort, 'srvr'), /^Latency min\/avg\/max: 0\/0\.0000\/0\nReceived: 0\n/m);
  assert.equal(await send(clientPort, 'crst'), 'Connection stats reset.\n');
  assert.match(await send(clientPort, 'cons'), new RegExp(`recved=0,sent=0,sid=${hex}`));
});

test('a server exits on SIGTERM while it starts', async () => {
  const { file } = await prepare();
  const server = start(file);
  await until('the start', () => server.output().includes('"starting"'));
  server.kill('SIGTERM');
  assert.equal(await exitCodeOf(server), 0, 'process 1 of a container must handle the signal itself');
});

test('an invalid zoo.cfg is reported in one line, with exit code 2', async () => {
  const { file } = await prepare(['tickTime=fast']);
  const server = start(file);
  assert.equal(await exitCodeOf(server), 2);
  assert.match(
    server.output(),
    /^ZK_CONFIG_INVALID: .*zoo\.cfg line 11: tickTime is 'fast': write a whole number from 1 to 2147483647 \(default 3000\)\n$/,
  );
  const missing = start('/nowhere/zoo.cfg');
  assert.equal(await exitCodeOf(missing), 2);
  assert.match(missing.output(), /^ZK_CONFIG_INVALID: cannot read \/nowhere\/zoo\.cfg/);
  assert.equal(await exitCodeOf(start()), 2);
});

test('an invalid environment variable is reported like an invalid zoo.cfg, and --help lists the variables', async () => {
  const { file } = await prepare();
  process.env[STOP_DELAY_VARIABLE] = '3s';
  const server = start(file);
  delete process.env[STOP_DELAY_VARIABLE];
  assert.equal(await exitCodeOf(server), 2);
  assert.match(server.output(), /^ZK_CONFIG_INVALID: ZABKEEPER_STOP_DELAY_MS is '3s': write a number of milliseconds/);
  const help = start('--help');
  assert.equal(await exitCodeOf(help), 0);
  for (const name of [STOP_DELAY_VARIABLE, BOOTSTRAPPED_VARIABLE]) assert.ok(help.output().includes(name));
});

test('a server exits with code 4 if its client port is in use', async () => {
  const taken = createServer();
  await listen(taken, { host: '127.0.0.1', port: 0 }, 'tests');
  const directory = await mkdtemp(join(tmpdir(), 'server-'));
  directories.push(directory);
  const file = join(directory, 'zoo.cfg');
  await writeFile(
    file,
    `dataDir=${directory}\nclientPort=${portOf(taken)}\nclientPortAddress=127.0.0.1\nadmin.enableServer=false\n`,
  );
  const server = start(file);
  assert.equal(await exitCodeOf(server), 4);
  assert.match(server.output(), /^ZK_LISTEN_FAILED: cannot listen on 127\.0\.0\.1:\d+ for clients/m);
  await stopListening(taken);
});

test('a member without a quorum is alive, but not ready', async () => {
  const [own = 0, ownElection = 0, other = 0, otherElection = 0] = await freePorts(4);
  const { file, directory, adminPort, clientPort } = await prepare([
    'initLimit=10',
    'syncLimit=5',
    'db.autocreate=false',
    `server.1=127.0.0.1:${own}:${ownElection}`,
    `server.2=127.0.0.1:${other}:${otherElection}`,
  ]);
  await mkdir(join(directory, 'data'));
  await writeFile(join(directory, 'data', 'myid'), '1\n');
  const server = start('--initialize', file);
  const readiness = await until('an answer', () => get(adminPort, '/readyz'));
  assert.equal(readiness.status, 503);
  assert.match(readiness.text, /"ready":false,"reason":"looking for a leader/);
  assert.equal((await get(adminPort, '/livez'))?.status, 200);
  assert.match(await send(clientPort, 'srvr'), /^This ZooKeeper instance is not currently serving requests/);
  assert.ok(existsSync(join(directory, 'data', 'initialize')), '--initialize permits the bootstrap');
  server.kill('SIGTERM');
  assert.equal(await exitCodeOf(server), 0);
});

test('after SIGTERM a server keeps serving for the stop delay', async () => {
  const { file, clientPort } = await prepare(['tickTime=2000']);
  process.env[STOP_DELAY_VARIABLE] = '1500';
  const server = start(file);
  delete process.env[STOP_DELAY_VARIABLE];
  await until(
    'it serves',
    async () => /listening/.test(server.output()) && (await send(clientPort, 'ruok')) === 'imok',
  );
  server.kill('SIGTERM');
  await until('the signal is handled', () => /"msg":"stopping"/.test(server.output()));
  assert.equal(await send(clientPort, 'ruok'), 'imok');
  assert.equal(await exitCodeOf(server), 0);
  assert.match(server.output(), /"msg":"stopped"/);
});

test('a member whose data was deleted does not bootstrap a new ensemble, even with --initialize', async () => {
  const [quorum = 0, election = 0] = await freePorts(2);
  const { file, directory, adminPort } = await prepare([
    'initLimit=10',
    'syncLimit=5',
    'db.autocreate=false',
    'standaloneEnabled=false',
    'reconfigEnabled=true',
    `server.1=127.0.0.1:${quorum}:${election}`,
  ]);
  const dataDir = join(directory, 'data');
  await mkdir(dataDir);
  await writeFile(join(dataDir, 'myid'), '1\n');
  const first = start('--initialize', file);
  await until('the server is ready', async () => (await get(adminPort, '/readyz'))?.status === 200);
  first.kill('SIGKILL');
  await exitCodeOf(first);
  await rm(join(dataDir, 'version-2'), { recursive: true });
  const mayVote = async (): Promise<unknown> => {
    const status = await until('an answer', () => get(adminPort, '/status'));
    return (JSON.parse(status.text) as Record<string, unknown>)['voting'];
  };
  const second = start('--initialize', file);
  assert.equal(await mayVote(), false);
  assert.match(second.output(), /ignoring --initialize: this server has been a member before/);
  assert.ok(!existsSync(join(dataDir, 'initialize')));
  second.kill('SIGTERM');
  assert.equal(await exitCodeOf(second), 0);

  for (const variable of [BOOTSTRAPPED_VARIABLE, 'ZABKEEPER_FORMED']) {
    await rm(dataDir, { recursive: true });
    await mkdir(dataDir);
    await writeFile(join(dataDir, 'myid'), '1\n');
    process.env[variable] = 'true';
    const third = start('--initialize', file);
    delete process.env[variable];
    assert.equal(await mayVote(), false);
    assert.match(third.output(), /ignoring --initialize: this server is a member of a bootstrapped ensemble/);
    assert.ok(!existsSync(join(dataDir, 'initialize')));
    third.kill('SIGTERM');
    assert.equal(await exitCodeOf(third), 0);
  }
});

test('a server that only the saved configuration lists uses that configuration', async () => {
  const [quorum = 0, election = 0, other = 0, otherElection = 0] = await freePorts(4);
  const { file, directory, adminPort, clientPort } = await prepare([
    'initLimit=10',
    'syncLimit=5',
    'reconfigEnabled=true',
    'standaloneEnabled=false',
    `server.1=127.0.0.1:${other}:${otherElection}`,
  ]);
  const dataDir = join(directory, 'data');
  await mkdir(dataDir);
  await writeFile(join(dataDir, 'myid'), '2\n');
  const refused = start(file);
  assert.equal(await exitCodeOf(refused), 2);
  assert.match(refused.output(), /myid says 2, but .*zoo\.cfg only lists servers 1/);
  const address = `127.0.0.1:${quorum}:${election}:participant;127.0.0.1:${clientPort}`;
  await writeFile(join(dataDir, 'zoo.cfg.dynamic.100000005'), `server.2=${address}\n`);
  const server = start(file);
  await until('the server is ready', async () => (await get(adminPort, '/readyz'))?.status === 200);
  const status = JSON.parse((await get(adminPort, '/status'))?.text ?? '') as Record<string, unknown>;
  assert.deepEqual(status['configuration'], {
    version: '100000005',
    servers: [{ id: 2, address, role: 'participant' }],
  });
  server.kill('SIGTERM');
  assert.equal(await exitCodeOf(server), 0);
});
