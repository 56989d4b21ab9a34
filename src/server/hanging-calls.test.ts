import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { ZooKeeper } from '../client/zookeeper.ts';
import { freePorts } from '../common/testing/free-ports.ts';

const SCRAPES = 30;

/** Opening a pipe without a writer holds a thread of the pool. Each statfs and unlink does that, and eight more stand for a DNS server that is down. */
const HANGING_CALLS = `
  import { subscribe } from 'node:diagnostics_channel';
  import fs from 'node:fs/promises';
  import { syncBuiltinESMExports } from 'node:module';
  const hang = () => fs.open(process.env.PIPE);
  fs.statfs = hang;
  fs.unlink = (path) => (console.log('unlink hangs for', path), hang());
  syncBuiltinESMExports();
  let scrapes = 0;
  subscribe('http.server.request.start', () => {
    if (++scrapes <= 8) hang();
    if (scrapes === ${SCRAPES}) setImmediate(() => process.send('scraped'));
  });`;

test('a server logs writes while its other calls in the thread pool hang and are repeated', async (t) => {
  const [clientPort, metricsPort] = await freePorts(2);
  const directory = mkdtempSync(join(tmpdir(), 'hanging-'));
  const [file, pipe] = [join(directory, 'zoo.cfg'), join(directory, 'pipe')];
  execFileSync('mkfifo', [pipe]);
  const lines = [
    `dataDir=${directory}/data`,
    `clientPort=${clientPort}`,
    'clientPortAddress=127.0.0.1',
    'snapCount=10',
    'admin.enableServer=false',
    'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
    'metricsProvider.httpHost=127.0.0.1',
    `metricsProvider.httpPort=${metricsPort}`,
  ];
  writeFileSync(file, lines.join('\n'));
  const preload = `--import=data:text/javascript,${encodeURIComponent(HANGING_CALLS)}`;
  const child = spawn(process.execPath, [preload, join(import.meta.dirname, '../zabkeeper.ts'), 'server', file], {
    env: { PIPE: pipe },
    stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
  });
  const ended = once(child, 'close');
  t.after(async () => {
    child.kill('SIGKILL');
    await ended;
    rmSync(directory, { recursive: true });
  });
  let output = '';
  await new Promise<void>((resolve) => {
    child.stdout?.on('data', (chunk) => (output += String(chunk)).includes('"listening"') && resolve());
  });

  for (let count = 0; count < SCRAPES; count++) {
    void fetch(`http://127.0.0.1:${metricsPort}/metrics`).catch(() => undefined);
  }
  await once(child, 'message');
  const client = new ZooKeeper(`127.0.0.1:${clientPort}`, { signal: t.signal });
  for (let count = 0; !/unlink hangs for .*snapshot/.test(output); count++) await client.create(`/${count}`);
  await client.create('/written');
  assert.ok(await client.exists('/written'));
  await client.close();
});
