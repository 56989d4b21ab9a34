import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { ZooKeeper } from '../../../client/zookeeper.ts';
import { freePorts } from '../../../common/testing/free-ports.ts';
import { until } from '../../../common/testing/until.ts';
import { SUPER_USER } from '../testing/secured-server.ts';
import { startServer } from '../testing/start-server.ts';

const PORT_NAMES = ['client', 'admin', 'metrics', 'quorum', 'election'];

/** A single server runs standalone. */
async function startServers(t: TestContext, ids: readonly number[]) {
  const ports = await freePorts(ids.length * PORT_NAMES.length);
  const portOf = (id: number, name: string) => ports[(id - 1) * PORT_NAMES.length + PORT_NAMES.indexOf(name)];
  const directory = await mkdtemp(join(tmpdir(), 'ensemble-report-'));
  const lineOf = (id: number) =>
    `server.${id}=127.0.0.1:${portOf(id, 'quorum')}:${portOf(id, 'election')};127.0.0.1:${portOf(id, 'client')}`;
  const zooCfg = (id: number) => [
    `dataDir=${directory}/${id}`,
    `admin.serverPort=${portOf(id, 'admin')}`,
    'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
    `metricsProvider.httpPort=${portOf(id, 'metrics')}`,
    SUPER_USER.zooCfg,
    ...(ids.length === 1
      ? [`clientPort=${portOf(id, 'client')}`]
      : ['initLimit=10', 'syncLimit=5', 'reconfigEnabled=true', ...ids.map(lineOf)]),
  ];
  const servers = await Promise.all(ids.map((id) => startServer(zooCfg(id).join('\n'), id)));
  const get = (id: number, port: string, path: string) => fetch(`http://127.0.0.1:${portOf(id, port)}${path}`);
  const client = new ZooKeeper(`127.0.0.1:${portOf(1, 'client')}`);
  t.after(async () => {
    await client.close();
    await Promise.all(servers.map((server) => server.stop()));
    await rm(directory, { recursive: true });
  });
  for (const id of ids) await until(`server ${id} serves`, async () => (await get(id, 'admin', '/readyz')).ok);
  const isVoting = async (id: number, path: string) =>
    ((await (await get(id, 'admin', path)).json()) as { voting: boolean }).voting;
  const votesOf = async (id: number) => ({
    status: await isVoting(id, '/status'),
    zabstate: await isVoting(id, '/commands/zabstate'),
    metric: /^zabkeeper_voter (\d)$/m.exec(await (await get(id, 'metrics', '/metrics')).text())?.[1],
  });
  return { client, votesOf };
}

test('a member that was removed from the configuration reports everywhere that it does not vote', async (t) => {
  const { client, votesOf } = await startServers(t, [1, 2, 3]);
  assert.deepEqual(await votesOf(2), { status: true, zabstate: true, metric: '1' });
  client.addAuth('digest', SUPER_USER.credentials);
  await client.reconfig({ leaving: [2] });
  await until('server 2 has the new configuration', async () => !(await votesOf(2)).status);
  assert.deepEqual(await votesOf(2), { status: false, zabstate: false, metric: '0' });
});

test('a standalone server votes, except in zabstate, as in ZooKeeper', async (t) => {
  const { votesOf } = await startServers(t, [1]);
  assert.deepEqual(await votesOf(1), { status: true, zabstate: false, metric: '1' });
});
