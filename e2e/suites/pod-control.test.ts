import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { createBackup, createBackupVolume, waitForBackup } from './support/backups.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { verifyRollingUpdate } from './support/rolling-update.ts';
import { Writer } from './support/writer.ts';

const cluster = new ClusterUnderTest('e2e-pod-control');
const { namespace } = cluster;
const storage = { size: '256Mi', whenDeleted: 'Delete', transactionLog: { size: '128Mi' } };
let client: ClientPod;

before(async () => {
  await cluster.createReady();
  client = await ClientPod.start(namespace);
});

after(async () => {
  await cluster.remove();
  await kubectl(['delete', 'priorityclass', namespace, '--ignore-not-found']);
});

/** Evaluates JavaScript in the server's container. */
async function evaluate(expression: string, pod = 'zoo-0'): Promise<string> {
  return (await kubectl(['-n', namespace, 'exec', pod, '--', 'node', '-p', expression])).trim();
}

async function field(object: string, path: string): Promise<string> {
  return kubectl(['-n', namespace, 'get', object, '-o', `jsonpath={${path}}`]);
}

test('a log volume, a ServiceAccount, a Secret, a priority and a spread are added under writes', async () => {
  await kubectl(['-n', namespace, 'create', 'secret', 'generic', 'team', '--from-literal=name=books']);
  await apply({
    apiVersion: 'scheduling.k8s.io/v1',
    kind: 'PriorityClass',
    metadata: { name: namespace },
    value: 7,
    preemptionPolicy: 'Never',
  });
  const spread = { maxSkew: 2, topologyKey: 'kubernetes.io/hostname', whenUnsatisfiable: 'ScheduleAnyway' };
  const manifest = cluster.manifest({
    storage,
    serviceAccount: { annotations: { role: 'reader' } },
    env: [{ name: 'TEAM', valueFrom: { secretKeyRef: { name: 'team', key: 'name' } } }],
    scheduling: { priorityClassName: namespace, topologySpreadConstraints: [spread] },
  });
  const claims = await cluster.claims();
  await verifyRollingUpdate('a log volume', cluster, client, () => apply(manifest));
  for (const [name, uid] of claims) assert.equal((await cluster.claims()).get(name), uid, `${name} is not rebuilt`);
  const hasLogs =
    "['/data', '/txnlog'].map((at) => fs.readdirSync(at + '/version-2').some((name) => name.startsWith('log.'))).join()";
  for (const { metadata } of await cluster.pods()) assert.equal(await evaluate(hasLogs, metadata.name), 'false,true');
  assert.equal(await evaluate('process.env.TEAM'), 'books');
  assert.equal(await field('pod/zoo-0', ".spec['serviceAccountName','priority']"), 'zoo-member 7');
  assert.equal(await field('pod/zoo-0', '.spec.topologySpreadConstraints[*].maxSkew'), '2');
  assert.equal(await field('serviceaccount/zoo-member', '.metadata.annotations.role'), 'reader');
});

test('a sidecar and an init container share a volume with the server, and the former ServiceAccount is gone from the pods', async () => {
  const volumeMounts = [{ name: 'shared', mountPath: '/mnt/shared' }];
  const python = (name: string, then: string): object => ({
    name,
    image: 'zabkeeper-e2e-client:dev',
    command: ['python3', '-c', `import signal, sys; open('/mnt/shared/${name}', 'w'); ${then}`],
    volumeMounts,
  });
  const manifest = cluster.manifest({
    storage,
    volumes: [{ name: 'shared', emptyDir: {} }],
    volumeMounts,
    initContainers: [python('first', 'pass')],
    sidecars: [python('watcher', 'signal.signal(signal.SIGTERM, lambda *_: sys.exit()); signal.pause()')],
  });
  await verifyRollingUpdate('a sidecar', cluster, client, () => apply(manifest));
  assert.equal(await evaluate("fs.readdirSync('/mnt/shared').join()"), 'first,watcher');
  assert.equal(await field('pod/zoo-0', '.spec.serviceAccountName'), 'default');
});

test('a member that loses its log volume is rebuilt on two new volumes', async () => {
  const writer = await Writer.start(client, cluster.address, '/lost-log');
  const data = (await cluster.claims()).get('data-zoo-1');
  await kubectl(['-n', namespace, 'delete', 'pvc/txnlog-zoo-1', 'pod/zoo-1', '--wait=false']);
  await waitFor(
    'the snapshots are replaced too',
    async () => ((await cluster.claims()).get('data-zoo-1') ?? data) !== data,
    {
      timeoutMs: 180_000,
      intervalMs: 1_000,
      explain: () => cluster.describe(),
    },
  );
  await cluster.waitUntilReady();
  await writer.stopAndVerify();
});

test('the log volume cannot be removed', async () => {
  await assert.rejects(apply(cluster.manifest()), /transactionLog cannot be removed/);
});

test('both volumes are deleted with the cluster, and its backup can be removed afterwards', async () => {
  await createBackupVolume(namespace, 'backups', '64Mi');
  const destination = { volume: { claimName: 'backups' } };
  await createBackup(namespace, 'last', { clusterRef: { name: cluster.name }, destination, deletionPolicy: 'Delete' });
  await waitForBackup(namespace, 'last');
  for (const kind of ['cc', 'cb']) await kubectl(['-n', namespace, 'delete', kind, '--all'], { timeoutMs: 120_000 });
  assert.equal((await cluster.claims()).size, 0);
});
