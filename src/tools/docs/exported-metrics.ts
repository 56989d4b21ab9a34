import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseCoordinationBackupSchedule } from '../../api/coordination-backup-schedule.ts';
import { parseCoordinationCluster } from '../../api/coordination-cluster.ts';
import type { KubeObject } from '../../api/objects.ts';
import { ArchiveService } from '../../history/archiver/archive-service.ts';
import { archiverMetrics } from '../../history/archiver/status-server.ts';
import { DirectoryObjects } from '../../history/stores/directory-objects.ts';
import { probeServer } from '../../client/probe.ts';
import { createTenant } from '../../client/tenants.ts';
import { ZooKeeper } from '../../client/zookeeper.ts';
import { digestIdentity } from '../../common/digest-hashes.ts';
import { TENANT_LIMITS } from '../../common/tenants.ts';
import { addGauges } from '../../operator/controllers/gauges.ts';
import { Metrics } from '../../operator/kube/metrics.ts';
import { createAuthority } from '../../security/certificates/issue.ts';
import type { ZooServer } from '../../server/net/server.ts';
import { freePorts } from '../../common/testing/free-ports.ts';
import { SILENT } from '../../common/testing/silent-logger.ts';
import { startServer } from '../../server/net/testing/start-server.ts';
import { until } from '../../common/testing/until.ts';

const HOST = '127.0.0.1';
const IDS = [1, 2, 3];
const SUPER_USER = 'super:metrics';

/** The id of a member, and its ports. */
type Member = Readonly<Record<'id' | 'client' | 'quorum' | 'election' | 'metrics', number>>;

/** What `/metrics` answers, in the text format of Prometheus. */
export interface ExportedMetrics {
  /** The leader, which has all metrics of a member. */
  readonly leader: string;
  readonly operator: string;
  readonly archiver: string;
}

/** Starts an ensemble and the metrics of an operator in this process, and reads them once every metric has a value. */
export async function readExportedMetrics(): Promise<ExportedMetrics> {
  const directory = await mkdtemp(join(tmpdir(), 'zabkeeper-metrics-'));
  const servers: ZooServer[] = [];
  try {
    const members = await Promise.all(IDS.map(withFreePorts));
    const store = await writeKeyStore(directory);
    await writeFile(join(directory, 'secret'), 'only for these metrics');
    for (const member of members) servers.push(await startServer(zooCfg(member, members, directory, store), member.id));
    return {
      leader: await readLeader(members),
      operator: await readOperator(),
      archiver: await readArchiver(directory),
    };
  } finally {
    await Promise.all(servers.map((server) => server.stop()));
    await rm(directory, { recursive: true });
  }
}

/** Some metrics exist only with a separate directory for the log, with quotas, with tenants, or with a certificate. No connection uses TLS. */
function zooCfg({ id, metrics }: Member, members: readonly Member[], directory: string, store: string): string {
  return [
    `dataDir=${directory}/data-${id}`,
    `dataLogDir=${directory}/log-${id}`,
    'initLimit=10',
    'syncLimit=5',
    'admin.enableServer=false',
    'enforceQuota=true',
    `sessionPassword.secretFile=${directory}/secret`,
    `DigestAuthenticationProvider.superDigest=${digestIdentity(SUPER_USER, 'SHA-1')}`,
    'portUnification=true',
    `ssl.quorum.keyStore.location=${store}`,
    `ssl.quorum.trustStore.location=${store}`,
    'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
    `metricsProvider.httpHost=${HOST}`,
    `metricsProvider.httpPort=${metrics}`,
    ...members.map((one) => `server.${one.id}=${HOST}:${one.quorum}:${one.election};${HOST}:${one.client}`),
  ].join('\n');
}

async function withFreePorts(id: number): Promise<Member> {
  const [client = 0, quorum = 0, election = 0, metrics = 0] = await freePorts(4);
  return { id, client, quorum, election, metrics };
}

async function writeKeyStore(directory: string): Promise<string> {
  const file = join(directory, 'store.pem');
  const { key, certificate } = await createAuthority({
    commonName: 'metrics',
    notBefore: new Date(NOON),
    notAfter: new Date(),
  });
  await writeFile(file, `${key}\n${certificate}`);
  return file;
}

async function readLeader(members: readonly Member[]): Promise<string> {
  // Some metrics exist only after a client has sent a request.
  for (const { id, client: port } of members) {
    await until(`server ${id} serves`, async () => (await probeServer(`${HOST}:${port}`, { timeoutMs: 1000 }))?.mode);
    const client = new ZooKeeper(`${HOST}:${port}`);
    await client.create(`/written-${id}`, new Uint8Array(1));
    await client.get(`/written-${id}`);
    if (id === 1) await exceedQuota(client);
    if (id === IDS.length) await addTenant(client);
    await client.close();
  }
  return until('the leader exports ack_latency', async () => {
    const texts = await Promise.all(
      members.map(async ({ metrics }) => (await fetch(`http://${HOST}:${metrics}/metrics`)).text()),
    );
    // This metric exists only after a follower has acknowledged a proposal.
    return texts.find((text) => text.includes('\nack_latency_count{'));
  });
}

/** The metrics of quotas exist only if there is one, and if it has rejected a write. */
async function exceedQuota(client: ZooKeeper): Promise<void> {
  const quota = '/zookeeper/quota/limited';
  await client.create(quota, new Uint8Array(0));
  await client.create(`${quota}/zookeeper_limits`, new TextEncoder().encode('count=-1,bytes=-1=;countHardLimit=0'));
  await client.create(`${quota}/zookeeper_stats`, new Uint8Array(0));
  await client.create('/limited', new Uint8Array(0)).catch(() => undefined);
}

function addTenant(client: ZooKeeper): Promise<void> {
  client.addAuth('digest', SUPER_USER);
  const limits = Object.fromEntries(TENANT_LIMITS.map((name) => [name, 100]));
  return createTenant(client, 'shop', { root: '/shop', passwordHashes: [], limits }, false);
}

/** An archiver has all its metrics before it runs. */
function readArchiver(directory: string): Promise<string> {
  const access = { servers: `${HOST}:8080`, auth: undefined, timeoutMs: 1 };
  const settings = { ...access, retentionMs: 1, baseIntervalMs: 1, ensembleId: undefined };
  return archiverMetrics(new ArchiveService(new DirectoryObjects(`${directory}/`), settings, SILENT)).metrics();
}

const NOON = '2026-01-01T12:00:00Z';

async function readOperator(): Promise<string> {
  const metrics = new Metrics();
  const cluster = parseCoordinationCluster({
    apiVersion: 'zabkeeper.dev/v1alpha1',
    kind: 'CoordinationCluster',
    metadata: { name: 'books', namespace: 'default' },
    status: {
      phase: 'Ready',
      tls: { mode: 'Required', renewalDeadline: NOON },
      conditions: [{ type: 'Ready', status: 'True', reason: 'Ready', message: '', lastTransitionTime: NOON }],
    },
  });
  const schedule = parseCoordinationBackupSchedule({
    apiVersion: cluster.apiVersion,
    kind: 'CoordinationBackupSchedule',
    metadata: { name: 'nightly', namespace: 'default' },
    spec: {
      schedule: '@daily',
      backupTemplate: { clusterRef: { name: 'books' }, destination: { s3: { bucket: 'backups' } } },
    },
    status: { lastScheduleTime: NOON, nextScheduleTime: NOON, lastSuccessfulTime: NOON },
  } as KubeObject);
  addGauges(metrics, {
    leads: () => true,
    queueDepths: () => ({ [cluster.kind]: 0 }),
    clusters: () => [cluster],
    schedules: () => [schedule],
  });
  metrics.reconciliations.inc({ kind: cluster.kind, result: 'success' });
  metrics.reconcileSeconds.observe({ kind: cluster.kind }, 1);
  metrics.observeRequest({ method: 'GET', path: '/' }, 200, 5);
  return metrics.registry.metrics();
}
