import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { createBackup, waitForBackup } from './support/backups.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { eventMessages } from './support/events.ts';
import { commandsOf, runCommands } from './support/guide.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import { S3Server } from './support/s3-server.ts';

// The commands of docs/guide/look-back.md, as they stand there.

const cluster = new ClusterUnderTest('e2e-look-back', 'example');
const { namespace } = cluster;
const times: Record<string, string> = {};

const shell = (commands: string): Promise<string> => runCommands(namespace, commands);
const guide = async (heading: string): Promise<string> => shell(await commandsOf('look-back.md', heading, times));
const zabctl = (...lines: string[]): Promise<string> =>
  shell(lines.map((line) => `kubectl exec example-0 -c server -- zabctl ${line}`).join('\n'));

/** Waits until the archive has every write that was acknowledged before this call, and returns that time. */
async function archivedNow(): Promise<string> {
  const now = new Date().toISOString();
  const isArchived = async (): Promise<boolean> => {
    const status = await shell('kubectl exec deploy/example-archiver -- zabctl archive status -o json');
    return (JSON.parse(status) as { completeUntil: string }).completeUntil > now;
  };
  await waitFor(`the archive is complete until ${now}`, isArchived, { timeoutMs: 90_000, intervalMs: 1000 });
  return now;
}

before(async () => {
  await recreateNamespace(namespace);
  const s3 = await S3Server.start(namespace, { tls: true });
  await S3Server.createCredentials(namespace, 'backup-credentials');
  await apply(
    cluster.manifest({
      replicas: 1,
      archive: { destination: s3.destination() },
    }),
  );
  await cluster.waitUntilReady();
  await zabctl(
    'create /app',
    'create /app/config v1',
    'create /app/queue',
    'create /app/queue/item- -m persistentSequential',
  );
  await createBackup(namespace, 'example-1', { clusterRef: { name: cluster.name }, destination: s3.destination() });
  await waitForBackup(namespace, 'example-1');
  times['2026-05-04T14:02:00Z'] = await archivedNow();
  await zabctl('-a digest:deploy:pw set /app/config v2', 'delete /app/queue/item-0000000000', 'delete /app/queue');
  times['2026-05-04T14:04:00Z'] = await archivedNow();
});

after(async () => {
  await kubectl(['-n', namespace, 'delete', 'cb', '--all', '--timeout=120s'], { timeoutMs: 130_000 });
  await cluster.remove();
});

test('history names the user, and the past is read from the archive', async () => {
  const hasUser = async () => /setData {2}\/app\/config .* user=digest:deploy /.test(await guide('Find the mistake'));
  await waitFor('the origin is archived', hasUser, { timeoutMs: 30_000, intervalMs: 1000 });
  const output = await guide('Read the past');
  for (const expected of [/^v1/m, /^queue$/m, /└── item-0{10}/, /^version = 0$/m, /^- \/app\/queue$/m]) {
    assert.match(output, expected);
  }
  assert.match(await guide('Follow changes'), /"type":"delete","path":"\/app\/queue"/);
});

test('text stays an argument, and an error sets the exit status', async () => {
  await assert.rejects(shell(`kubectl zab get '/$(id); x'`), /noNode: \/\$\(id\); x/);
  await assert.rejects(shell(`kubectl zab undo /app --to ${times['2026-05-04T14:02:00Z']}`), /ZK_NOT_CONFIRMED/);
});

test('a backup is read in a pod that is deleted again, and a data directory in its own', async () => {
  assert.match(await guide('Other sources'), /^~ \/app\/config {2}data "v1" -> "v2"$[^]*user=unknown/m);
  const isGone = async () => !(await shell('kubectl get pods -o name')).includes('-zabctl-');
  await waitFor('the temporary pod is gone', isGone, { timeoutMs: 30_000, intervalMs: 1000 });
  assert.match(await shell('kubectl zab diff /app --member example-0 --since latest -o json'), /^Reading \/data /);
});

test('undo brings back a subtree, a value, and the changes of a period', async () => {
  assert.match(await guide('Undo'), /Create: 2[^]*Done; conflicts: 1/);
  assert.match(await zabctl('create /app/queue/item- -m persistentSequential'), /item-0*[1-9]/);
  assert.match(await guide('Only a period'), /Replace the data: 1/);
  await zabctl('set /app/config v3');
  await guide('A wrong value');
  assert.equal(await zabctl('get /app/config'), 'v1');
});

test('a changed key reaches the archiver without a restart', async () => {
  const pods = () => shell('kubectl get pods -l app.kubernetes.io/component=archiver -o jsonpath={..containerID}');
  const running = await pods();
  assert.notEqual(running, '');
  const rotate = async (secretAccessKey: string): Promise<void> => {
    await apply({
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 's3', namespace },
      stringData: { accessKeyId: 'me', secretAccessKey },
    });
    // A change of the pod makes the kubelet update its files at once.
    await shell(`kubectl annotate pods -l app.kubernetes.io/component=archiver --overwrite key=${secretAccessKey}`);
    await zabctl('create /app/rotated- -m persistentSequential');
  };
  await rotate('revoked');
  await cluster.waitForCondition('ArchiveHealthy', { reason: 'ArchiveFailing', message: /credentials/ }, 240_000);
  await rotate('a-secret-key');
  await cluster.waitUntilReady(240_000);
  assert.equal(await pods(), running);
});

test('the archive of a hibernated cluster can be read, and waking it raises no alarm', async () => {
  const hibernate = (hibernated: boolean) =>
    shell(`kubectl patch cc example --type=merge -p '{"spec":{"hibernated":${hibernated}}}'`);
  const alarms = await eventMessages(namespace, 'ArchiveFailing');
  await hibernate(true);
  await shell(
    'kubectl wait --for=delete pods -l app.kubernetes.io/instance=example,app.kubernetes.io/component!=backup --timeout=50s',
  );
  assert.match(
    await shell(
      `kubectl zab get /app/config --at '${new Date(Date.parse(times['2026-05-04T14:04:00Z'] ?? '') + 1000).toUTCString()}'`,
    ),
    /^v[12]/m,
  );
  await assert.rejects(shell('kubectl zab undo /app --to -1m --yes'), /example is hibernated/);
  await hibernate(false);
  await cluster.waitUntilReady();
  assert.equal(await eventMessages(namespace, 'ArchiveFailing'), alarms);
});
