import { ZooKeeper } from '../../client/zookeeper.ts';
import { SUPER_USER } from '../../server/net/testing/secured-server.ts';
import { until } from '../../common/testing/until.ts';
import { keysOf } from './documented.ts';

const HOST = '127.0.0.1';
const VOTERS = 3;

/** The ports of one member. */
export type Ports = Readonly<Record<'client' | 'admin' | 'metrics' | 'quorum' | 'election', number>>;

/** The zoo.cfg of a member of an ensemble with three voters. Further members are observers. */
export function zooCfg(own: Ports, members: readonly Ports[], dataDir: string): string {
  const role = (index: number): string => (index < VOTERS ? 'participant' : 'observer');
  return [
    `dataDir=${dataDir}`,
    'initLimit=10',
    'syncLimit=5',
    'digest.enabled=true',
    SUPER_USER.zooCfg,
    `admin.serverAddress=${HOST}`,
    `admin.serverPort=${own.admin}`,
    'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
    `metricsProvider.httpHost=${HOST}`,
    `metricsProvider.httpPort=${own.metrics}`,
    ...members.map(
      ({ quorum, election, client }, index) =>
        `server.${index + 1}=${HOST}:${quorum}:${election}:${role(index)};${HOST}:${client}`,
    ),
  ].join('\n');
}

/** The routes of the admin port and the keys of their JSON, as the leader of a running ensemble answers them. */
export async function answeredInterface(members: readonly Ports[]): Promise<string[]> {
  const leader = await untilLeader(members);
  const client = new ZooKeeper(`${HOST}:${leader.client}`);
  try {
    await fillReports(client);
    const { commands } = (await (await ask(leader, '/commands')).json()) as { commands: string[] };
    const lines: string[] = [];
    for (const path of ['/livez', '/readyz', '/status', ...commands.map((name) => `/commands/${name}`)]) {
      const response = await ask(leader, path);
      const isJson = response.ok && response.headers.get('content-type')?.includes('json') === true;
      // The ids of the followers are part of some keys, and depend on the election.
      const text = (await response.text()).replaceAll(/\d+(?=_ack_latency)/g, 'N');
      // The keys of system_properties are those of zoo.cfg and of Node's libraries.
      const keys = isJson && !path.endsWith('system_properties') ? keysOf(JSON.parse(text), '') : [];
      lines.push(`route ${path}`, ...keys.map((key) => `json ${path} ${key}`));
    }
    return lines;
  } finally {
    await client.close();
  }
}

function ask({ admin }: Ports, path: string): Promise<Response> {
  return fetch(`http://${HOST}:${admin}${path}`, { headers: SUPER_USER.headers });
}

function untilLeader(members: readonly Ports[]): Promise<Ports> {
  return until('all members are synchronized with a leader', async () => {
    for (const member of members) {
      const { synced } = (await (await ask(member, '/status')).json()) as { synced?: number[] };
      if (synced?.length === members.length) return member;
    }
    return undefined;
  });
}

/** Some keys exist only with an ephemeral znode, a watch, or a digest, which is kept of every 128th transaction. */
async function fillReports(client: ZooKeeper): Promise<void> {
  await client.create('/a', null, { mode: 'ephemeral' });
  await Promise.all(Array.from({ length: 128 }, () => client.set('/a', null)));
  await client.get('/a', () => undefined);
}
